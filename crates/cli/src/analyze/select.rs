//! Selects the checks to run: all except those disabled in the configuration. Options override the
//! configuration.

use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_settings::names;

use crate::error::CliError;

/// Disables the checks that are not to run. They stay among the rules, so the digest of the report
/// does not depend on the selection.
pub(super) fn apply(
    rules: &Rules,
    only: &[String],
    skip: &[String],
    settings: &mut Settings,
) -> Result<(), CliError> {
    if !only.is_empty() {
        let only = codes(rules, only)?;
        let all = rules.checks().iter().map(|check| check.code.to_owned());
        settings.disabled = all.filter(|code| !only.contains(code)).collect();
    }
    settings.disabled.extend(codes(rules, skip)?);
    if enabled(rules, settings).is_empty() {
        return Err(CliError::Usage(
            "no check is left to run; change --check, --skip or `enabled` in the configuration"
                .into(),
        ));
    }
    Ok(())
}

/// Codes of the checks that are not disabled.
pub(super) fn enabled(rules: &Rules, settings: &Settings) -> Vec<&'static str> {
    let all = rules.checks().iter().map(|check| check.code);
    all.filter(|code| !settings.disabled.contains(*code)).collect()
}

fn codes(rules: &Rules, names: &[String]) -> Result<Vec<String>, CliError> {
    let found: Result<Vec<_>, _> = names.iter().map(|name| names::checks_in(rules, name)).collect();
    Ok(found.map_err(CliError::Usage)?.concat().iter().map(|check| check.code.to_owned()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn codes(only: &[&str], skip: &[&str], disabled: &[&str]) -> Result<Vec<&'static str>, String> {
        let own = |list: &[&str]| list.iter().map(ToString::to_string).collect::<Vec<_>>();
        let mut settings =
            Settings { disabled: own(disabled).into_iter().collect(), ..Settings::default() };
        let rules = Rules::default();
        apply(&rules, &own(only), &own(skip), &mut settings)
            .map(|()| enabled(&rules, &settings))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn options_override_the_configuration() {
        assert_eq!(codes(&["server-lost", "HINT_001"], &[], &["HINT_001"]).unwrap(), ["HINT_001"]);
        assert!(!codes(&[], &[], &["HINT_001"]).unwrap().contains(&"HINT_001"));
        assert!(!codes(&[], &["server-lost"], &[]).unwrap().contains(&"HINT_001"));
        assert!(codes(&["HINT_001"], &["HINT_001"], &[]).unwrap_err().contains("no check is left"));
        assert_eq!(codes(&["nats-audit:SERVER_008"], &[], &[]).unwrap(), ["HINT_006"]);
        let limits = codes(&["nats-audit:JETSTREAM_003"], &["JETSTREAM_003"], &[]).unwrap();
        assert!(limits.contains(&"JETSTREAM_010") && !limits.contains(&"JETSTREAM_003"));
        assert!(codes(&["HINT_01"], &[], &[]).unwrap_err().contains("did you mean `HINT_001`"));
    }
}
