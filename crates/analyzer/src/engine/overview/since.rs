//! When the findings of the headline began, and what is known of their end.

use super::names::Names;
use crate::report::{Finding, Sentence, Subject};
use crate::words::{is_unknown, second_beside};

/// Most times that are named; further findings are counted.
const TIMES: usize = 2;

/// `findings` are all open or all over, and `end` is the time of the last epoch. Only a finding of
/// that epoch is still so at the end.
pub(super) fn since(findings: &[&Finding], end: &str) -> Sentence {
    if is_unknown(end) {
        return "unknown: the input does not say when it was made".into();
    }
    let ending = |finding: &Finding| ending(finding, end);
    let is_mixed = findings
        .windows(2)
        .any(|pair| pair[0].closed.is_none() && ending(pair[0]) != ending(pair[1]));
    let mut brackets: Vec<(String, Vec<&Subject>)> = Vec::new();
    for finding in findings {
        let bracket = match (is_mixed, finding.is_current()) {
            (false, _) => began(finding, end),
            (true, true) => {
                format!("{}, still so at {}", began(finding, end), second_beside(end, end))
            }
            (true, false) => format!("{}, {}", began(finding, end), ending(finding)),
        };
        match brackets.iter_mut().find(|(known, _)| *known == bracket) {
            Some((_, subjects)) => subjects.push(&finding.subject),
            None => brackets.push((bracket, vec![&finding.subject])),
        }
    }
    let began = listed(&brackets);
    // With a single epoch there is no later time at which it could still be so.
    let is_single = |finding: &&Finding| {
        finding.opened.last_good.is_none() && finding.opened.moment.time == end
    };
    let last =
        findings.iter().max_by_key(|finding| finding.closed.as_ref().map(|end| end.moment.epoch));
    match last {
        _ if findings.iter().all(is_single) => began,
        Some(last) if !is_mixed => began.text("; ").text(&ending(last)),
        _ => began,
    }
}

/// The first few brackets, each with its subjects if there are several.
fn listed(brackets: &[(String, Vec<&Subject>)]) -> Sentence {
    let mut listed = Sentence::default();
    for (at, (bracket, subjects)) in brackets.iter().take(TIMES).enumerate() {
        listed = listed.text(if at == 0 { "" } else { "; " });
        if brackets.len() > 1 {
            listed = listed.then(&Names::default().of(subjects)).text(": ");
        }
        listed = listed.text(bracket);
    }
    match brackets.iter().skip(TIMES).map(|(_, subjects)| subjects.len()).sum() {
        0_usize => listed,
        more => listed.text(&format!("; {more} more at other times")),
    }
}

/// The times between which a finding began, beside the end of the recording.
fn began(finding: &Finding, end: &str) -> String {
    let first = second_beside(&finding.opened.moment.time, end);
    match &finding.opened.last_good {
        Some(good) => format!("between {} and {first}", second_beside(&good.time, end)),
        None => format!("at or before {first}"),
    }
}

fn ending(finding: &Finding, end: &str) -> String {
    match &finding.closed {
        Some(closed) => format!("over by {}", second_beside(&closed.moment.time, end)),
        None if finding.is_current() => format!("still so at the end, {}", second_beside(end, end)),
        None => format!("last seen at {}", second_beside(&finding.last_seen.time, end)),
    }
}
