//! The first lines: what was read, which time it covers, what was found, and what is missing.

use std::collections::{BTreeMap, BTreeSet};

use super::canvas::{COLUMNS, Canvas, Tone, wrap};
use nats_hindsight_analyzer::pace::Pace;
use nats_hindsight_analyzer::report::{
    EpochRow, FileState, Finding, Input, Report, SystemReport, runs,
};
use nats_hindsight_analyzer::words::{
    at_the_end, between, clock, count, duration_ms, epochs, is_unknown, severities,
};

/// Ends the list of missing data if it does not fit.
const MORE: &str = " ... (more below)";

/// The caveats of the headlines, then what was read and found, how much was checked, and what is missing.
pub(super) fn draw(canvas: &mut Canvas, report: &Report) {
    for system in &report.systems {
        let label =
            if report.systems.len() > 1 { format!("{}: ", system.system) } else { String::new() };
        let upgrade = system.diagnosis.upgrade.iter().map(|it| &it.says);
        for says in upgrade.chain([&system.headline.caveat]).filter(|it| !it.is_empty()) {
            canvas.wrapped(0, Tone::Strong, &format!("{label}{says}"));
        }
    }
    canvas.paragraph(0, &inputs(report));
    canvas.paragraph(0, &time_range(report));
    if report.systems.is_empty() {
        return;
    }
    canvas.wrapped(0, Tone::Strong, &findings(report));
    for system in &report.systems {
        canvas.paragraph(0, &system.overview.says.to_string());
        for note in &system.overview.notes {
            canvas.paragraph(0, &crate::overview::whole(note).to_string());
        }
    }
    counts(canvas, report);
    let not_seen = format!("Not seen: {}.", not_seen(report).join("; "));
    let mut lines = wrap(&not_seen, COLUMNS);
    if lines.len() > 2 {
        let mut second = wrap(&lines.swap_remove(1), COLUMNS - MORE.len());
        second.truncate(1);
        lines.truncate(1);
        lines.push(second.concat() + MORE);
    }
    for line in &lines {
        canvas.line(0, &[(Tone::Plain, line)]);
    }
}

/// The counts of verdicts, and of files unless all were read.
fn counts(canvas: &mut Canvas, report: &Report) {
    for system in report.systems.iter().filter(|system| !system.headline.judged.is_empty()) {
        let of =
            if report.systems.len() > 1 { format!(" in {}", system.system) } else { String::new() };
        canvas.paragraph(0, &format!("Checked{of}: {}.", system.headline.judged));
    }
    if let Some(files) = crate::files::counts(&report.inputs) {
        canvas.paragraph(0, &format!("Files: {files}."));
    }
}

fn inputs(report: &Report) -> String {
    let epochs = report
        .systems
        .iter()
        .flat_map(|system| &system.epochs)
        .filter(|epoch| epoch.from.is_none());
    let (total, collectors) =
        (epochs.clone().count(), epochs.map(|epoch| epoch.collector.as_str()));
    let collectors: BTreeSet<&str> = collectors.collect();
    let system = match report.systems.as_slice() {
        [] => "of no system".to_owned(),
        [only] => format!("of system {}", only.system),
        several => format!("of {} systems", several.len()),
    };
    let files = report.inputs.iter().flat_map(Input::files);
    let read =
        files.filter(|file| matches!(file.outcome.state, FileState::Read | FileState::PartlyRead));
    let files = count(read.count(), "file", "files");
    let logs = report.systems.iter().flat_map(|system| &system.logs);
    let logs = logs.clone().next().map(|_| crate::logs::counted(logs));
    if let Some(logs) = logs.as_ref().filter(|_| total == 0) {
        let is_unnamed = report.systems.iter().all(|it| it.overview.clusters.is_empty());
        let system = if is_unnamed { String::new() } else { format!(" {system}") };
        return format!("Read {files}: {logs}{system}.");
    }
    let logs = logs.map(|logs| format!("{logs}, and ")).unwrap_or_default();
    let text = format!("Read {files}: {logs}{} {system}, by", count(total, "epoch", "epochs"));
    match collectors.first() {
        None => format!("{text} no collector."),
        Some(only) if collectors.len() == 1 => format!("{text} collector {only}."),
        Some(_) => format!("{text} {} collectors.", collectors.len()),
    }
}

fn time_range(report: &Report) -> String {
    let times = || report.systems.iter().flat_map(|system| &system.epochs).map(|epoch| &epoch.time);
    let mut zones =
        report.systems.iter().map(SystemReport::zone).collect::<BTreeSet<_>>().into_iter();
    let zone =
        zones.next().filter(|_| zones.len() == 0).unwrap_or_else(|| "by several clocks".to_owned());
    match (times().filter(|time| !is_unknown(time)).min(), times().max()) {
        (_, Some(to)) if is_unknown(to) => "At an unknown time.".to_owned(),
        (Some(from), Some(to)) if from == to => format!("At {} {zone}.", clock(from)),
        (Some(from), Some(to)) => {
            let duration =
                between(from, to).map_or_else(String::new, |ms| format!(", {}", duration_ms(ms)));
            format!("From {} to {} {zone}{duration}.", clock(from), clock(to))
        }
        _ => "Nothing to judge.".to_owned(),
    }
}

fn findings(report: &Report) -> String {
    let all: Vec<_> = report.systems.iter().flat_map(|system| &system.findings).collect();
    if all.is_empty() && report.systems.iter().any(|system| !system.headline.caveat.is_empty()) {
        return "No findings in the part that could be checked.".to_owned();
    }
    if all.is_empty() {
        return "No problems found.".to_owned();
    }
    let words = severities(&all.iter().map(|finding| finding.severity).collect::<Vec<_>>());
    let (events, lasting): (Vec<&Finding>, Vec<_>) = all.iter().partition(|one| one.momentary);
    let open = lasting.iter().filter(|finding| finding.is_current()).count();
    let closed = lasting.iter().filter(|finding| finding.closed.is_some()).count();
    let unseen = match lasting.len() - open - closed {
        0 => String::new(),
        unseen => format!(" {unseen} last seen earlier,"),
    };
    let events = match events.len() {
        0 => String::new(),
        events => format!(", {}", count(events, "event", "events")),
    };
    let end = at_the_end(report.systems.iter().any(SystemReport::ends_early));
    format!("Found {words}; {open} open {end},{unseen} {closed} closed{events}.")
}

/// What is missing, so that no reader takes silence for good news.
fn not_seen(report: &Report) -> Vec<String> {
    let mut parts = Vec::new();
    for system in &report.systems {
        let of_system = not_seen_of(system).into_iter();
        if report.systems.len() > 1 {
            parts.extend(of_system.map(|text| format!("{}: {text}", system.system)));
        } else {
            parts.extend(of_system);
        }
    }
    if !report.problems.is_empty() {
        parts.push(format!("{} below", count(report.problems.len(), "problem", "problems")));
    }
    if parts.is_empty() {
        let is_clear = report.systems.iter().all(|system| system.headline.caveat.is_empty());
        parts.push(
            if is_clear { "nothing that was asked for is missing" } else { "see above" }.to_owned(),
        );
    }
    parts
}

fn not_seen_of(system: &SystemReport) -> Vec<String> {
    if system.lacks_state() {
        return system.headline.not_seen.iter().map(ToString::to_string).collect();
    }
    let mut parts = Vec::new();
    if system.range.is_some() {
        // The headline puts the range first.
        parts.extend(system.headline.not_seen.first().map(ToString::to_string));
    }
    if system.epochs.len() == 1 {
        parts.push("one epoch only, so changes over time cannot be seen".to_owned());
    }
    let incomplete: BTreeSet<usize> =
        system.epochs.iter().filter(|epoch| !epoch.complete).map(|epoch| epoch.index).collect();
    if !incomplete.is_empty() {
        parts.push(format!("{} incomplete", epochs(&runs(&incomplete))));
    }
    let unknown: usize = system.checks.iter().map(|check| check.unknown).sum();
    if unknown > 0 {
        parts.push(format!("{} missing", count(unknown, "verdict", "verdicts")));
    }
    parts.extend(longest_gap(system));
    let idle: Vec<&str> =
        system.checks.iter().filter(|check| check.subjects == 0).map(|check| check.code).collect();
    if !idle.is_empty() {
        parts.push(format!("nothing to judge for {}", idle.join(", ")));
    }
    parts
}

/// The longest of the unusually long steps between two epochs of a collector.
fn longest_gap(system: &SystemReport) -> Option<String> {
    let mut tracks: BTreeMap<&str, Vec<&EpochRow>> = BTreeMap::new();
    for epoch in &system.epochs {
        tracks.entry(&epoch.collector).or_default().push(epoch);
    }
    let mut gaps: Vec<(i64, usize)> = Vec::new();
    for epochs in tracks.values() {
        let steps: Vec<(i64, usize)> = epochs
            .windows(2)
            .filter_map(|pair| Some((between(&pair[0].time, &pair[1].time)?, pair[0].index)))
            .collect();
        let pace = Pace::of(steps.iter().map(|(step, _)| *step).collect());
        gaps.extend(steps.into_iter().filter(|(step, _)| pace.is_gap(*step)));
    }
    let (longest, after) = *gaps.iter().max()?;
    let rank = if gaps.len() > 1 {
        format!(", the longest of {} such gaps", gaps.len())
    } else {
        String::new()
    };
    Some(format!("{} without a recording after epoch {after}{rank}", duration_ms(longest)))
}
