//! Finds the findings that `--finding` stands for: one by the start of its id, or all of a check.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::Report;
use nats_hindsight_settings::names;

use crate::error::CliError;

/// Most ids that an error suggests.
const SUGGESTED: usize = 5;

/// The names by which a finding can be selected.
#[derive(Clone, Copy)]
pub(crate) struct Named<'a> {
    pub(crate) id: &'a str,
    pub(crate) code: &'a str,
    /// A saved report may have findings of checks that this run does not know.
    pub(crate) slug: Option<&'a str>,
}

/// The ids of the selected findings of a report, in its order.
pub(crate) fn in_report<'a>(
    wanted: &str,
    report: &'a Report,
    rules: &Rules,
) -> Result<Vec<&'a str>, CliError> {
    let findings = report.systems.iter().flat_map(|system| &system.findings);
    let named = findings.map(|one| Named { id: &one.id, code: one.code, slug: Some(one.slug) });
    resolve(wanted, &named.collect::<Vec<_>>(), rules)
}

/// The ids of the selected findings, in the given order. There is at least one.
pub(crate) fn resolve<'a>(
    wanted: &str,
    findings: &[Named<'a>],
    rules: &Rules,
) -> Result<Vec<&'a str>, CliError> {
    let checks = names::checks_in(rules, wanted).unwrap_or_default();
    let is_of_check = |one: &&Named<'_>| {
        one.code == wanted
            || one.slug == Some(wanted)
            || checks.iter().any(|check| check.code == one.code)
    };
    let of_check: Vec<&str> = findings.iter().filter(is_of_check).map(|one| one.id).collect();
    if !of_check.is_empty() {
        return Ok(of_check);
    }
    let ids: BTreeSet<&str> =
        findings.iter().map(|one| one.id).filter(|id| id.starts_with(wanted)).collect();
    let ids: Vec<&str> = ids.into_iter().collect();
    let text = match ids[..] {
        // Most likely a variable of a script that is not set.
        [] | [_] if wanted.is_empty() => {
            "the id of the finding is empty; `hindsight analyze` lists the ids".to_owned()
        }
        [_] => return Ok(ids),
        [] if !checks.is_empty() => format!("check {wanted} has no finding here"),
        [] => format!(
            "no finding has an id that starts with `{wanted}`, and no check has that name; \
             `hindsight analyze` lists the ids"
        ),
        _ => format!(
            "{} findings have an id that starts with `{wanted}`; give more of it, such as {}",
            ids.len(),
            ids[..ids.len().min(SUGGESTED)].join(" or ")
        ),
    };
    Err(CliError::Usage(text))
}
