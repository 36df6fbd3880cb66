//! Pages about checks in Markdown: the declaration of the check, then its own text.

use std::fmt::Write as _;

use nats_hindsight_snapshot::Endpoint;

use nats_hindsight_analyzer::aliases;
use nats_hindsight_analyzer::check::{Check, Scan};
use nats_hindsight_analyzer::settings::Setting;
use nats_hindsight_analyzer::words::capital;
use nats_hindsight_model::logs::CATALOGUE;

/// The page of one check.
pub fn check(check: &Check) -> String {
    let mut page = format!("# {} {}\n\n{}.\n\n", check.code, check.slug, capital(check.title));
    for (name, value) in facts(check) {
        let _ = writeln!(page, "- {name}: {value}");
    }
    page.push_str(&thresholds(check));
    page.push('\n');
    page.push_str(check.page.trim());
    page.push('\n');
    page
}

/// The table of all checks, each with a link to its page beside it.
pub fn index(checks: &[&Check]) -> String {
    let mut page = String::from(
        "# Checks\n\n`hindsight explain CODE` shows each page. A check is named by its code or its slug, \
         everywhere.\n\n| code | slug | severity | category | reports |\n|---|---|---|---|---|\n",
    );
    for check in checks {
        let _ = writeln!(
            page,
            "| [{code}]({code}.md) | {} | {} | {} | {} |",
            check.slug,
            check.severity.as_str(),
            check.category,
            check.title,
            code = check.code,
        );
    }
    page
}

fn facts(check: &Check) -> Vec<(&'static str, String)> {
    let scan = match check.scan {
        _ if check.platform_rule().is_some() => "Kubernetes objects",
        _ if check.error_rule().is_some() => "the errors that texts quote",
        _ if check.config_rule().is_some() && !check.reads_epochs() => {
            "the configuration of servers"
        }
        _ if check.reads_only_logs() => "the lines of server logs",
        Scan::Epoch(_) => "each epoch by itself",
        Scan::Follow(_) => "the sequence of epochs; a single epoch shows only part of it",
    };
    let mut facts = vec![
        ("Severity", format!("{} by default", check.severity.as_str())),
        ("Category", check.category.to_owned()),
        ("Judges", judges(check)),
        ("Looks at", scan.to_owned()),
        ("Requires", required(check)),
        ("Also uses", names(check.enriching, ", ")),
    ];
    facts.retain(|(label, _)| check.reads_epochs() || !["Requires", "Also uses"].contains(label));
    let kinds = CATALOGUE.iter().filter(|entry| entry.feeds.contains(&check.code));
    let kinds: Vec<String> = kinds.map(|entry| entry.name.to_owned()).collect();
    if check.log_rule().is_some() {
        facts.push(("In logs", kinds.join(", ")));
    }
    let aliases = aliases::of(check.code);
    if !aliases.is_empty() {
        facts.push(("Alias", aliases.join(", ")));
    }
    facts
}

fn judges(check: &Check) -> String {
    let kinds: Vec<String> =
        check.kinds().iter().map(|kind| format!("each {}", kind.subject)).collect();
    kinds.join(", ")
}

/// The required endpoints, for each kind of subject if there are several.
fn required(check: &Check) -> String {
    let kinds = check.kinds();
    if kinds.iter().all(|kind| kind.required == check.required) {
        return groups(check.required);
    }
    let kinds: Vec<String> = kinds
        .iter()
        .map(|kind| format!("for a {}: {}", kind.subject, groups(kind.required)))
        .collect();
    kinds.join("; and ")
}

/// Required groups in words. One endpoint of a group is enough.
fn groups(required: &[&[Endpoint]]) -> String {
    let groups: Vec<String> = required
        .iter()
        .map(|group| names(group, " or "))
        .filter(|text| text != "nothing")
        .collect();
    if groups.is_empty() { "nothing".to_owned() } else { groups.join("; ") }
}

fn names(endpoints: &[Endpoint], between: &str) -> String {
    if endpoints.is_empty() {
        return "nothing".to_owned();
    }
    endpoints.iter().map(Endpoint::as_str).collect::<Vec<_>>().join(between)
}

fn thresholds(check: &Check) -> String {
    if check.thresholds.is_empty() {
        return String::new();
    }
    let mut text = String::from("\n| threshold | unit | default | meaning |\n|---|---|---|---|\n");
    for threshold in check.thresholds {
        let unit = match threshold.default {
            Setting::Count(_) => "count",
            Setting::Duration(_) => "time",
            Setting::Percent(_) => "percent",
            Setting::Bytes(_) => "size",
            Setting::PerSecond(_) => "rate",
        };
        let default = threshold.default;
        let _ =
            writeln!(text, "| `{}` | {unit} | `{default}` | {} |", threshold.key, threshold.doc);
    }
    let example = check.thresholds[0];
    let _ = writeln!(
        text,
        "\nSet one with `--set {}.{}={}` or in `hindsight.toml`.",
        check.code, example.key, example.default
    );
    text
}

/// A threshold of the report in larger units: `86400s` becomes `24h`.
pub(super) fn setting_in_words(text: &str) -> String {
    let (number, unit) = match text.strip_suffix("ms") {
        Some(number) => (number, 1),
        None => (text.strip_suffix('s').unwrap_or("-"), 1_000),
    };
    let millis = number.parse::<i64>().ok().and_then(|number| number.checked_mul(unit));
    millis.map_or_else(|| text.to_owned(), |millis| Setting::Duration(millis).to_string())
}

#[cfg(test)]
mod tests {
    #[test]
    fn settings_are_shown_as_they_are_written() {
        for (report, shown) in [
            ("86400s", "24h"),
            ("3600s", "1h"),
            ("5400s", "1h30min"),
            ("250ms", "250ms"),
            ("7", "7"),
        ] {
            assert_eq!(super::setting_in_words(report), shown);
        }
    }
}
