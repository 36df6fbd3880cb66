//! What the recording does not show, so that no reader takes silence for good news.

use crate::report::{EpochRow, Sentence, Subject, SystemReport};
use std::collections::BTreeSet;

use crate::verdict::{Reason, Why};
use crate::words::{count, duration_ms, is_unknown, second_beside};

/// Most names of silent servers.
const NAMES: usize = 3;

/// `is_clear` says that the headline has no caveat.
pub(super) fn not_seen(report: &SystemReport, is_clear: bool) -> Vec<Sentence> {
    let mut all = Vec::new();
    if report.epochs.len() == 1 {
        all.push("only one epoch, so changes over time cannot be seen".into());
    }
    all.extend(incomplete_epochs(report));
    all.extend(servers(report, Why::NotIncluded, " not included").map(|(_, servers)| servers));
    let end = report.epochs.last().map_or("", |epoch| epoch.time.as_str());
    if let Some(pause) = report.pauses.iter().max_by_key(|pause| pause.ms) {
        let after = report.epochs.get(pause.after).map_or("", |epoch| epoch.time.as_str());
        let longest = match report.pauses.len() {
            1 => String::new(),
            several => format!(", the longest of {several} pauses"),
        };
        let (ms, after) = (duration_ms(pause.ms), second_beside(after, end));
        let text = format!("{ms} without a recording after {after}{longest}");
        all.push(text.into());
    }
    let missing = missing(report);
    if missing > 0 {
        let made: usize = report.checks.iter().map(|check| check.ok + check.finding).sum();
        // The totals of the checks count all epochs, also those outside a time range.
        let of =
            if report.range.is_some() { String::new() } else { format!(" of {}", made + missing) };
        let text = format!("{missing}{of} judgements are missing{}", why(report));
        all.push(text.into());
    }
    all.extend(unproven_logins(report));
    if all.is_empty() && is_clear {
        all.push("nothing that was asked for is missing".into());
    }
    let unasked = report.blind.iter().filter(|blind| blind.was_not_asked());
    let unasked: BTreeSet<&str> = unasked.flat_map(|blind| &blind.checks).copied().collect();
    // Where nothing was found, a reader should know how much was looked at.
    if (report.findings.is_empty() || all.is_empty()) && !unasked.is_empty() {
        let checks = count(unasked.len(), "check needs", "checks need");
        all.push(format!("{checks} requests that were not made; see `hindsight inspect`").into());
    }
    if all.is_empty() {
        all.push("nothing beyond what the headline says".into());
    }
    all
}

/// This is no gap in the recording, but a server that is open to everybody must not pass in silence.
fn unproven_logins(report: &SystemReport) -> Option<Sentence> {
    let blind = report.blind.iter().find(|blind| blind.reason == Reason::LoginUnproven.name())?;
    let names: Vec<&str> = blind.subjects.iter().map(Subject::short_name).collect();
    let text = Sentence::from("whether clients of ").names(&names, NAMES);
    Some(text.text(" need a login; see `hindsight explain SERVER_007`"))
}

/// Judgements that lack something that was asked for.
pub(super) fn missing(report: &SystemReport) -> usize {
    let gaps = report.unknowns.iter().filter(|unknown| unknown.is_gap());
    let epochs = |runs: &[[usize; 2]]| runs.iter().map(|[from, to]| to - from + 1).sum::<usize>();
    gaps.map(|unknown| unknown.count * epochs(&unknown.epochs)).sum()
}

/// The reason for most of the missing judgements, unless it is a missing server, which is named anyway.
fn why(report: &SystemReport) -> String {
    let named = [Why::SILENT.text(), Why::NotIncluded.text()];
    let mut gaps = report.blind.iter().filter(|blind| blind.is_gap());
    match (gaps.next(), gaps.next()) {
        (Some(most), _) if named.contains(&most.text.as_str()) && most.by.is_some() => {
            String::new()
        }
        (Some(most), None) => format!(" because {}", most.text),
        (Some(most), Some(_)) => format!(", most because {}", most.text),
        (None, _) => String::new(),
    }
}

/// Incomplete epochs, and the servers that were silent. Those may be silent in other epochs, too.
fn incomplete_epochs(report: &SystemReport) -> Vec<Sentence> {
    let incomplete = report.epochs.iter().filter(|epoch| !epoch.complete).count();
    let are = if incomplete == 1 { "is" } else { "are" };
    let epochs = count(report.epochs.len(), "epoch", "epochs");
    let text = Sentence::from(format!("{incomplete} of {epochs} {are} incomplete"));
    let silent = servers(report, Why::SILENT, " did not answer");
    let is_complete = |epoch: usize| report.epochs.get(epoch).is_some_and(|epoch| epoch.complete);
    match (incomplete, silent) {
        (0, None) => Vec::new(),
        (0, Some((_, silent))) => vec![silent],
        (_, None) => vec![text],
        (_, Some(([from, to], silent))) if (from..=to).any(is_complete) => vec![text, silent],
        (_, Some((_, silent))) => vec![text.text(": ").then(&silent)],
    }
}

/// The servers that were missing most for one reason, and the first epochs in which they were.
fn servers(report: &SystemReport, why: Why, words: &str) -> Option<([usize; 2], Sentence)> {
    let silent = report.blind.iter().filter(|blind| blind.text == why.text());
    let silent: Vec<(&Subject, &[[usize; 2]])> = silent
        .filter_map(|blind| Some((blind.by.as_ref()?, blind.epochs.as_slice())))
        .filter(|(by, _)| matches!(by, Subject::Server { .. }))
        .collect();
    let (_, epochs) = silent.first()?;
    let [from, to] = *epochs.first()?;
    let together = silent.iter().filter(|(_, of_other)| of_other == epochs);
    let names: Vec<&str> = together.map(|(server, _)| server.short_name()).collect();
    let at = |epoch: usize| report.epochs.get(epoch).map_or("", |epoch: &EpochRow| &epoch.time);
    let end = at(report.epochs.len().saturating_sub(1));
    let (first, last) = (second_beside(at(from), end), second_beside(at(to), end));
    let when = match from == to {
        _ if is_unknown(end) => String::new(),
        true => format!(" at {first}"),
        false => format!(" from {first} to {last}"),
    };
    let again = if epochs.len() > 1 { " and later" } else { "" };
    let others = match silent.len() - names.len() {
        0 => String::new(),
        others => format!(", {} at other times", count(others, "more server", "more servers")),
    };
    let when = format!("{words}{when}{again}{others}");
    Some(([from, to], Sentence::default().names(&names, NAMES).text(&when)))
}
