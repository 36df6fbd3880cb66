//! What the recording does not show and could change the answer, so that no reader takes silence for good news. The
//! full report lists every gap.

use std::collections::BTreeSet;

use super::names::Names;
use super::{logs, totals};
use crate::report::{BlindSpot, Pause, Sentence, Subject, SystemReport};
use crate::verdict::{Reason, Why};
use crate::words::{count, duration_ms, is_unknown, second_beside};

/// Most names of servers.
const NAMES: usize = 3;
/// Fewest checks without their endpoints that are worth a sentence. Every archive lacks those of a few.
const UNASKED: usize = 10;

/// `has_answer` says that there is a warning or worse. Small gaps could only add to that, and are left out.
pub(super) fn not_seen(report: &SystemReport, has_answer: bool) -> Vec<Sentence> {
    let mut all = Vec::new();
    all.extend(totals::selection(report).map(|checks| format!("only {checks} ran").into()));
    all.extend(logs::not_seen(report));
    all.extend(platform(report));
    all.extend(report.sources.iter().flat_map(|source| source.gaps.clone()));
    if report.lacks_state() {
        return all;
    }
    if report.epochs.len() == 1 && report.logs.is_empty() && report.skipped.is_none() {
        all.push("the input shows one moment, so restarts and growth cannot be seen".into());
    }
    let silent = servers(report, Why::SILENT, " did not answer");
    let unscraped = servers(report, Why::NotScraped, " could not be scraped");
    let incomplete =
        report.epochs.iter().filter(|it| !it.complete && covers(report, it.index)).count();
    if silent.is_none() && unscraped.is_none() && incomplete > 0 {
        all.push(match report.epochs.len() {
            1 => "some replies are missing".into(),
            epochs => format!("replies are missing in {incomplete} of {epochs} epochs").into(),
        });
    }
    // With one epoch, the headline has named them.
    if report.epochs.len() > 1 {
        all.extend(silent);
        all.extend(unscraped);
        all.extend(servers(report, Why::NotIncluded, " was not included"));
    }
    all.extend(longest_pause(report));
    if !has_answer {
        all.extend(gap_at_end(report));
        all.extend(unproven_logins(report));
        let unasked = report
            .blind
            .iter()
            .filter(|blind| blind.was_not_asked() && blind.reason != Why::NotInMetrics.name());
        if unasked.flat_map(|blind| &blind.checks).collect::<BTreeSet<_>>().len() >= UNASKED {
            all.push("not all monitoring endpoints were recorded; see `hindsight inspect`".into());
        }
    }
    all
}

/// Why Kubernetes objects explain nothing, or not the end of the recording.
fn platform(report: &SystemReport) -> Option<Sentence> {
    let platform = report.platform.as_ref()?;
    let last =
        report.epochs.get(platform.epoch).filter(|_| platform.epoch + 1 < report.epochs.len());
    Some(match last {
        _ if !platform.kinds.iter().any(|kind| kind == "Pod") => "the Kubernetes objects include no pods".into(),
        _ if platform.foreign => "the Kubernetes objects are of another system or time, because no server matches its pod".into(),
        _ if platform.pods.is_empty() && platform.joins.is_empty() => "none of the Kubernetes objects could be joined to a server or a service".into(),
        Some(last) => format!("the Kubernetes objects show nothing after {}", second_beside(&last.time, report.end())).into(),
        None => return None,
    })
}

/// Whether the time range of a report has an epoch.
fn covers(report: &SystemReport, epoch: usize) -> bool {
    let has = |runs: &Vec<[usize; 2]>| runs.iter().any(|[from, to]| (*from..=*to).contains(&epoch));
    report.range.as_ref().is_none_or(has)
}

fn longest_pause(report: &SystemReport) -> Option<Sentence> {
    let is_inside = |pause: &&Pause| covers(report, pause.after) && covers(report, pause.before);
    let pauses: Vec<&Pause> = report.pauses.iter().filter(is_inside).collect();
    let pause = pauses.iter().max_by_key(|pause| pause.ms)?;
    let after = second_beside(&report.epochs.get(pause.after)?.time, report.end());
    let longest = match pauses.len() {
        1 => String::new(),
        several => format!(", the longest of {several} pauses"),
    };
    Some(
        format!("nothing was recorded for {} after {after}{longest}", duration_ms(pause.ms)).into(),
    )
}

/// The largest gap of the last epoch that is not a missing server, which is named anyway.
fn gap_at_end(report: &SystemReport) -> Option<Sentence> {
    let last = report.epochs.len().checked_sub(1)?;
    let is_server = |blind: &BlindSpot| {
        blind.by.is_some()
            && [Why::SILENT, Why::NotIncluded, Why::NotScraped]
                .map(Why::text)
                .contains(&&*blind.text)
    };
    let blind = report.blind.iter().find(|blind| {
        let is_at_end = blind.epochs.last().is_some_and(|[_, to]| *to == last);
        blind.is_gap()
            && is_at_end
            && !is_server(blind)
            && blind.reason != Reason::ClockUnseen.name()
    })?;
    if blind.reason == Reason::AppVersionUnseen.name() {
        return Some("service versions are not in the input".into());
    }
    let named = Names::among(&blind.subjects).with_kind(&blind.subjects.iter().collect::<Vec<_>>());
    let kinds: BTreeSet<&str> = blind.subjects.iter().map(Subject::kind).collect();
    let named = if blind.count > blind.subjects.len() || named.is_empty() || kinds.len() > 2 {
        "parts of the system".into()
    } else {
        named
    };
    Some(named.text(" could not be fully checked: ").text(&blind.text))
}

/// This is no gap in the recording, but a server that is open to everybody must not pass in silence.
fn unproven_logins(report: &SystemReport) -> Option<Sentence> {
    let blind = report.blind.iter().find(|blind| blind.reason == Reason::LoginUnproven.name())?;
    let names: Vec<&str> = blind.subjects.iter().map(Subject::short_name).collect();
    let text = Sentence::from("whether clients of ").names(&names, NAMES);
    Some(text.text(" need a login; see `hindsight explain SERVER_007`"))
}

/// The servers that were missing most for one reason, and when they first were.
fn servers(report: &SystemReport, why: Why, words: &str) -> Option<Sentence> {
    let silent = report.blind.iter().filter(|blind| blind.text == why.text());
    let silent: Vec<(&Subject, &[[usize; 2]])> = silent
        .filter_map(|blind| Some((blind.by.as_ref()?, blind.epochs.as_slice())))
        .filter(|(by, _)| matches!(by, Subject::Server { .. }))
        .collect();
    let (_, epochs) = silent.first()?;
    let together = silent.iter().filter(|(_, of_other)| of_other == epochs);
    let names: Vec<&str> = together.map(|(server, _)| server.short_name()).collect();
    let at = |epoch: usize| Some(second_beside(&report.epochs.get(epoch)?.time, report.end()));
    let words = if names.len() > 1 { words.replace(" was ", " were ") } else { words.to_owned() };
    let when = match *epochs.first()? {
        _ if is_unknown(report.end()) => String::new(),
        [from, to] if from == to => format!(" at {}", at(from)?),
        [from, to] => format!(" from {} to {}", at(from)?, at(to)?),
    };
    let again = if epochs.len() > 1 { " and later" } else { "" };
    let others = match silent.len() - names.len() {
        0 => String::new(),
        others => format!(", and {} at other times", count(others, "more server", "more servers")),
    };
    Some(Sentence::default().names(&names, NAMES).text(&format!("{words}{when}{again}{others}")))
}
