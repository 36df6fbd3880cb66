//! Fills in what older reports lack, from what they have. Nothing is judged again, and nothing is made up.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::minor;
use crate::report::{
    BlindSpot, Event, FileState, Finding, Headline, Input, Invocation, Line, Mark, Report,
    Sentence, SourceCoverage, Step, SystemReport, Unknown, VerdictRun,
};
use crate::words::{began, count};

pub(super) fn report(report: &mut Report) {
    let version = minor(report.version);
    for system in &mut report.systems {
        if version < Some(1) {
            to_1_1(system);
        }
        if version < Some(2) {
            to_1_2(system);
        }
        if system.sources.is_empty() {
            add_sources(system);
        }
    }
    if version < Some(2) {
        report.inputs.iter_mut().for_each(outcome);
    }
    if version > minor(Report::VERSION) {
        // The fields of the later version are gone.
        report.version = Report::VERSION;
    }
    // Outputs show the systems that this list names, so it has to name each one, once.
    let mut left: BTreeSet<&String> = report.systems.iter().map(|system| &system.system).collect();
    report.worst_first.retain(|label| left.remove(label));
    report.worst_first.extend(left.into_iter().cloned());
}

/// Version 1.0 has findings with a summary, and no overview.
fn to_1_1(system: &mut SystemReport) {
    for finding in system.findings.iter_mut().filter(|finding| finding.says.is_empty()) {
        let subject = Sentence::from(finding.subject.kind()).text(" ");
        finding.says = subject.name(finding.subject.short_name()).text(": ").text(&finding.summary);
        finding.opened.last_good.clone_from(&finding.opened.last_ok);
        finding.verdicts = verdicts(finding, system.epochs.len());
    }
    if system.blind.is_empty() {
        system.blind = system.unknowns.iter().map(blind_spot).collect();
    }
    let mut findings: Vec<&Finding> = system.findings.iter().collect();
    findings.sort_by_key(|finding| Reverse((finding.weight(), finding.closed.is_none())));
    if system.events.is_empty() {
        system.events = findings.iter().copied().map(event).collect();
    }
    if system.headline.says.is_empty() {
        system.headline = headline(system, findings.first().copied());
    }
}

/// The verdicts that the interval of a finding proves. The others are `omitted`.
fn verdicts(finding: &Finding, epochs: usize) -> Vec<VerdictRun> {
    let (first, last) = (finding.opened.moment.epoch, finding.last_seen.epoch);
    // Each verdict holds from its epoch up to the next one. A later entry for an epoch replaces an earlier one.
    let mut starts = vec![(0, "omitted")];
    starts.extend(finding.opened.last_ok.as_ref().map(|ok| (ok.epoch, "ok")));
    let gaps = finding.gaps.iter().filter(|gap| gap.reason != "not_recorded" && gap.to < last);
    starts.extend(gaps.clone().map(|gap| (gap.to + 1, "finding")));
    starts.extend(gaps.map(|gap| (gap.from, "unknown")));
    starts.extend([(first, "finding"), (last + 1, "omitted")]);
    let closed = finding.closed.iter().map(|closed| closed.moment.epoch);
    starts.extend(closed.flat_map(|epoch| [(epoch, "ok"), (epoch + 1, "omitted")]));
    let starts: BTreeMap<usize, _> = starts.into_iter().filter(|(at, _)| *at < epochs).collect();
    let ends = starts.keys().skip(1).chain([&epochs]);
    starts
        .iter()
        .zip(ends)
        .map(|((from, verdict), end)| VerdictRun(*from, end - 1, verdict))
        .collect()
}

fn blind_spot(unknown: &Unknown) -> BlindSpot {
    BlindSpot {
        reason: unknown.reason,
        by: unknown.hides.first().cloned(),
        text: unknown.text.clone(),
        cure: unknown.cure.clone(),
        epochs: unknown.epochs.clone(),
        checks: vec![unknown.code],
        // At least one for each subject; the report does not say in how many epochs.
        judgements: unknown.count,
        count: unknown.count,
        subjects: unknown.subjects.clone(),
    }
}

/// An event of one finding, since version 1.0 does not link causes and effects.
fn event(finding: &Finding) -> Event {
    let mark = |&VerdictRun(from, to, verdict): &VerdictRun| match verdict {
        "finding" => Mark(from, to, finding.worst_severity.as_str()),
        "ok" => Mark(from, to, "ok"),
        _ => Mark(from, to, "unknown"),
    };
    let line = Line {
        says: finding.says.clone(),
        code: finding.code,
        severity: finding.weight(),
        open: finding.closed.is_none(),
        momentary: false,
        last_seen: None,
        times: 1,
        since: finding.opened.moment.clone(),
        last_good: finding.opened.last_good.clone(),
        until: finding.closed.as_ref().map(|closed| closed.moment.clone()),
        marks: finding.verdicts.iter().map(mark).collect(),
        advice: None,
    };
    let root = finding.id.clone();
    Event { rows: vec![vec![root.clone()]], root, lines: vec![line], causes: 1 }
}

fn headline(system: &SystemReport, worst: Option<&Finding>) -> Headline {
    let incomplete = system.epochs.iter().filter(|epoch| !epoch.complete).count();
    let incomplete =
        (incomplete > 0).then(|| count(incomplete, "incomplete epoch", "incomplete epochs"));
    let gaps = system.unknowns.iter().filter(|unknown| unknown.is_gap());
    let gaps: BTreeSet<String> = gaps.map(|unknown| unknown.text.clone()).collect();
    let not_seen: Vec<Sentence> = incomplete.into_iter().chain(gaps).map(Sentence::from).collect();
    let headline = Headline { complete: not_seen.is_empty(), not_seen, ..Headline::default() };
    let Some(worst) = worst else {
        return Headline { says: "The saved report has no findings.".into(), ..headline };
    };
    let open = worst.closed.is_none();
    Headline {
        says: Sentence::from(if open { "" } else { "resolved: " })
            .then(&worst.says)
            .capitalized()
            .text("."),
        severity: Some(worst.weight()),
        open,
        since: began(&worst.opened).into(),
        sure: Some(worst.sure.clone()),
        first_step: format!("see `hindsight explain {}`", worst.code).into(),
        ..headline
    }
}

/// Version 1.1 has its times and its first step in the headline, and calls every finding without an end open.
fn to_1_2(system: &mut SystemReport) {
    let findings: BTreeMap<&str, &Finding> =
        system.findings.iter().map(|finding| (finding.id.as_str(), finding)).collect();
    for event in &mut system.events {
        for (row, line) in event.rows.iter().zip(&mut event.lines).filter(|(_, line)| line.open) {
            let of_row = row.iter().filter_map(|id| findings.get(id.as_str()));
            let latest = of_row.max_by_key(|one| (one.is_current(), one.last_seen.epoch));
            line.last_seen =
                latest.filter(|one| !one.is_current()).map(|one| one.last_seen.clone());
        }
    }
    let (headline, story) = (&system.headline, &mut system.story);
    let first = system.events.first().and_then(|event| event.lines.first());
    if let Some(first) = first.filter(|_| story.cause.is_empty() && headline.severity.is_some()) {
        story.cause = first.says.capitalized().text(".");
        story.began = headline.since.capitalized().text(".");
    }
    if let Some(sure) =
        headline.sure.as_ref().filter(|sure| matches!(sure.level, "concluded" | "in_part"))
    {
        story.doubt = Sentence::from(sure.because.as_str()).capitalized().text(".");
    }
    if story.steps.is_empty() && !headline.first_step.is_empty() {
        let says = headline.first_step.clone();
        story.steps.push(Step { says, run: Invocation::default(), finding: None });
    }
}

/// Before version 1.3, the kinds of evidence follow from the parts that a report has.
fn add_sources(system: &mut SystemReport) {
    if !system.has_only_logs() {
        system.sources.push(SourceCoverage::of_epochs(system.epochs.len()));
    }
    if !system.logs.is_empty() {
        system.sources.push(SourceCoverage::of_logs(system.logs.len()));
    }
    if let Some(platform) = &system.platform {
        system.sources.push(SourceCoverage::of_pods(platform.pods.len()));
    }
}

fn outcome(input: &mut Input) {
    if input.outcome.what.is_empty() {
        input.outcome.what.clone_from(&input.kind);
        if ["foreign", "empty"].contains(&input.kind.as_str()) {
            input.outcome.state = FileState::Ignored;
        }
    }
}
