//! Looks up checks and thresholds by name, and suggests a name for a misspelt one.

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::registry::Rules;
pub(crate) use nats_hindsight_analyzer::registry::unknown;
use nats_hindsight_analyzer::settings::Threshold;

/// The same as [`checks_in`], for the rules of the process.
pub fn checks(name: &str) -> Result<Vec<&'static Check>, String> {
    checks_in(&Rules::of_process(), name)
}

/// Finds the checks of a name: one by code or slug, or all that an alias stands for.
///
/// # Errors
/// A sentence with the most similar name.
pub fn checks_in(rules: &Rules, name: &str) -> Result<Vec<&'static Check>, String> {
    rules.named(name).map_err(|near| match near {
        Some(known) => format!("there is no check `{name}`; did you mean `{known}`?"),
        None => format!("there is no check `{name}`; `hindsight checks` lists them"),
    })
}

/// Finds the only check of a name.
pub(crate) fn check(rules: &Rules, name: &str) -> Result<&'static Check, String> {
    let found = checks_in(rules, name)?;
    let [check] = found[..] else {
        let codes: Vec<&str> = found.iter().map(|check| check.code).collect();
        return Err(format!("`{name}` stands for {}; name one of them", codes.join(", ")));
    };
    Ok(check)
}

/// Finds a threshold by its key.
pub(crate) fn threshold(check: &'static Check, key: &str) -> Result<&'static Threshold, String> {
    let found = check.thresholds.iter().find(|threshold| threshold.key == key);
    found.copied().ok_or_else(|| {
        let keys: Vec<&str> = check.thresholds.iter().map(|threshold| threshold.key).collect();
        unknown(&format!("threshold of {}", check.code), key, &keys)
    })
}
