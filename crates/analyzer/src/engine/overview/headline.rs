//! The headline: the worst event from its cause to its effects, or that the system is healthy.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::caveat::{Caveat, joined};
use super::events::{are_mild, is_advice};
use super::told::{Told, lasts};
use super::{logs, news, not_seen, pasted, since, timeless, totals};
use crate::report::{
    Certainty, Finding, Headline, Line, Mark, Sentence, Severity, Story, Subject, SystemReport,
    Unproven,
};
use crate::words::{count, second_beside};

/// Most clusters that an all-clear names.
const CLUSTERS: usize = 3;

/// `events` are in the order of the report, and `story` tells the first of them.
pub(super) fn headline(
    report: &SystemReport,
    events: &[Told<'_>],
    story: &Story,
    of_input: &Caveat,
) -> Headline {
    let lead = events.first().filter(|event| !event.is_advice);
    let is_judged = report.checks.iter().any(|check| check.ok + check.finding > 0);
    let has_nothing = !is_judged
        && report.unproven.is_empty()
        && !report.lacks_state()
        && !of_input.has_troubles();
    let nothing = Sentence::from(if has_nothing { "Nothing could be checked." } else { "" });
    let is_urgent = lead.is_some_and(|lead| lead.open && lead.severity > Severity::Info);
    // What is only suspected need not qualify what is proven and urgent.
    let before =
        joined(if is_urgent { Sentence::default() } else { unproven(report, of_input) }, &nothing);
    let caveat = joined(before.clone(), &of_input.sentences(&[]));
    let is_clear = caveat.is_empty() && report.unproven.is_empty();
    let is_suggestion = |id: &String| {
        events.iter().any(|it| it.is_advice && it.findings().any(|one| one.id == *id))
    };
    let step = story.steps.first().filter(|step| !step.finding.as_ref().is_some_and(is_suggestion));
    Headline {
        says: match lead {
            Some(lead) if report.lacks_nats() => {
                joined(lead.sentence().capitalized().text("."), &caveat)
            }
            Some(lead) if is_urgent => with_lead(
                events,
                lead,
                &unconfirmed_outage(report, lead, of_input),
                of_input,
                false,
            ),
            Some(lead) => {
                with_lead(events, lead, &before, of_input, is_clear && are_mild(&report.findings))
            }
            None if is_clear => all_clear(report),
            None if report.unproven.is_empty() && !of_input.has_troubles() => {
                let state = joined(of_input.pasted.consumers(&of_input.judged), &caveat);
                joined(state, &without_findings(report, of_input))
            }
            None => joined(caveat.clone(), &without_findings(report, of_input)),
        },
        also: joined(also(events, report, of_input, is_clear), &known(report)),
        severity: lead.map(|lead| lead.severity),
        open: lead.is_some_and(|lead| lead.open),
        since: lead.map(|lead| since::since(lead, report)).unwrap_or_default(),
        sure: lead.and_then(sure),
        first_step: step.map(|step| step.says.clone()).unwrap_or_default(),
        not_seen: not_seen::not_seen(report, lead.is_some_and(|it| it.severity > Severity::Info)),
        complete: is_clear
            && report.epochs.iter().all(|epoch| epoch.complete)
            && totals::missing(report) == 0,
        looked_at: totals::looked_at(report, &of_input.judged),
        judged: totals::judged(report),
        caveat,
    }
}

/// The event and the caveat, which does not repeat the servers that events name.
fn with_lead(
    events: &[Told<'_>],
    lead: &Told<'_>,
    before: &Sentence,
    of_input: &Caveat,
    is_healthy: bool,
) -> Sentence {
    // The caveat says more of a hung server than its finding does without the detail.
    if lead.severity > Severity::Info
        && lead.trigger.is_none()
        && lead.findings().all(|finding| of_input.tells(finding))
    {
        return joined(of_input.sentences(&[]), before);
    }
    let says = match news::before_first(events) {
        Some(news) => news.capitalized().text(". As before, ").then(&lead.sentence()),
        None => lead.sentence_after_change().capitalized(),
    }
    .text(".");
    let worst_effect = lead.effects.iter().take(1).flat_map(|clause| &clause.findings).copied();
    let named = lead
        .origin()
        .into_iter()
        .chain(worst_effect)
        .filter(|finding| of_input.names(finding))
        .map(|it| &it.subject);
    let mut said: Vec<&Subject> = named.chain(lead.offline.iter().copied()).collect();
    // A server behind a cut link is not missing.
    said.extend(
        lead.trigger
            .filter(|it| it.until.is_none())
            .into_iter()
            .flat_map(|it| &it.what.subjects)
            .filter(|it| matches!(it, Subject::Server { .. }) && of_input.misses(it)),
    );
    let names_server = !said.is_empty();
    // That a server is not included says less than that its peers report it as offline.
    said.extend(events.iter().flat_map(|event| &event.offline).filter(|it| !of_input.misses(it)));
    let caveat = joined(before.clone(), &of_input.sentences(&said));
    if lead.severity > Severity::Info
        || names_server
        || (!is_healthy && lead.findings().all(|it| it.last_seen.at.is_some()))
    {
        joined(says, &caveat)
    } else if is_healthy {
        joined("No warnings.".into(), &says)
    } else {
        joined(caveat, &says)
    }
}

fn all_clear(report: &SystemReport) -> Sentence {
    // A server without a cluster is filed under its own name.
    let (alone, clustered): (Vec<_>, Vec<_>) =
        report.servers.iter().partition(|one| one.cluster.is_empty() || one.cluster == one.server);
    let clusters: BTreeSet<&str> = clustered.iter().map(|one| one.cluster.as_str()).collect();
    let clusters: Vec<&str> = clusters.into_iter().collect();
    let by = totals::selection(report).map(|checks| format!(" by {checks}"));
    let says = Sentence::from(Headline::ALL_CLEAR).text(&by.unwrap_or_default());
    match (clusters.as_slice(), alone.as_slice()) {
        ([only], []) => says.text(" in cluster ").name(only),
        ([_, ..], []) => says.text(" in clusters ").names(&clusters, CLUSTERS),
        ([], [only]) => says.text(" on server ").name(&only.server),
        _ => says,
    }
    .text(".")
}

/// What was checked, if that was only streams and consumers.
fn without_findings(report: &SystemReport, of_input: &Caveat) -> Sentence {
    if !report.logs.is_empty() && report.lacks_state() && are_mild(&report.findings) {
        return logs::without_findings(report);
    }
    if timeless::has_only_files(report)
        && are_mild(&report.findings)
        && report.exceptions.is_empty()
    {
        let is_judged = report.checks.iter().any(|check| check.ok > 0);
        return if is_judged {
            "No problem was found in them."
        } else {
            "They show too little to judge."
        }
        .into();
    }
    if of_input.is_only_about_metrics()
        && are_mild(&report.findings)
        && report.unproven.is_empty()
        && report.checks.iter().any(|check| check.ok > 0)
    {
        return "Those checks gave no warning.".into();
    }
    if of_input.judged.is_empty() || !report.findings.is_empty() || !report.unproven.is_empty() {
        return Sentence::default();
    }
    of_input.pasted.others(&of_input.judged)
}

/// The first suspicion. Of pasted consumers that one check suspects, those with the largest backlogs.
fn unproven(report: &SystemReport, of_input: &Caveat) -> Sentence {
    let Some(first) = report.unproven.first() else { return Sentence::default() };
    let backlog = |one: &Unproven| of_input.pasted.backlog(one.subjects.first()?);
    let mut told = vec![first];
    if !of_input.judged.is_empty() {
        told.extend(report.unproven.iter().skip(1).filter(|one| backlog(one).is_some()));
        told.sort_by_key(|one| (one.code != first.code, backlog(one).map(Reverse)));
        told.truncate(pasted::CONSUMERS);
    }
    let mut says = Sentence::from("Unconfirmed");
    for (at, one) in told.iter().enumerate() {
        says = says.text(if at == 0 { ": " } else { "; " }).then(&one.says);
    }
    match report.unproven.len() - told.len() {
        0 => says.text("."),
        more => says.text(&format!(", and {more} more.")),
    }
}

/// A missing meta leader that the input cannot confirm. It could be worse than anything that is confirmed.
/// The state of a pasted consumer is told as well, because that is the question.
fn unconfirmed_outage(report: &SystemReport, lead: &Told<'_>, of_input: &Caveat) -> Sentence {
    let mut suspects = report.unproven.iter().flat_map(|one| &one.subjects);
    if !of_input.judged.is_empty() && suspects.any(|it| of_input.pasted.backlog(it).is_some()) {
        return unproven(report, of_input);
    }
    let first = report.unproven.first().and_then(|one| one.subjects.first());
    let is_new = |subject: &&Subject| lead.findings().all(|finding| finding.subject != **subject);
    match first.filter(is_new) {
        Some(Subject::MetaGroup { .. }) => unproven(report, of_input),
        _ => Sentence::default(),
    }
}

/// How many findings of the last epoch a baseline or the configuration keeps out of the report.
fn known(report: &SystemReport) -> Sentence {
    let last = report.epochs.len().saturating_sub(1);
    let hidden = report.exceptions.iter().filter(|one| {
        ["baseline", "accepted"].contains(&one.kind)
            && one.epochs.last().is_some_and(|[_, to]| *to == last)
    });
    match hidden.count() {
        0 => Sentence::default(),
        number => {
            format!("{} still open.", count(number, "known finding is", "known findings are"))
                .into()
        }
    }
}

/// The second line: the next event that matters, and how many others there are. That nothing is open is an
/// all-clear too, so it needs `is_clear`.
fn also(events: &[Told<'_>], report: &SystemReport, of_input: &Caveat, is_clear: bool) -> Sentence {
    let Some((lead, rest)) = events.split_first().filter(|(lead, _)| !lead.is_advice) else {
        return suggestions(events);
    };
    let counts = |event: &&Told<'_>| {
        !event.is_advice
            && (lead.is_background() || !event.is_background())
            && (event.severity > Severity::Info || lead.severity == Severity::Info)
    };
    let is_in_caveat = |event: &&Told<'_>| event.findings().all(|finding| of_input.names(finding));
    let mut others: Vec<&Told<'_>> =
        rest.iter().filter(|it| counts(it) && !is_in_caveat(it)).collect();
    let is_open =
        |event: &Told<'_>| event.findings().any(|it| it.closed.is_none() && !it.momentary);
    let open = others.iter().position(|event| is_open(event)).filter(|_| !is_open(lead));
    let mut lines = report.events.iter().flat_map(|event| &event.lines);
    let is_calm = is_clear
        && report.range.is_none()
        && report.skipped.is_none()
        && known(report).is_empty()
        && !lines
            .any(|line| (line.open && !line.momentary && !is_advice(line)) || is_recurring(line));
    let calm = Sentence::from(if is_calm { "Nothing is open at the end." } else { "" });
    if others.is_empty() {
        return if lead.severity > Severity::Info {
            joined(calm, &suggestions(events))
        } else {
            suggestions(events)
        };
    }
    let next = others.remove(open.unwrap_or(0));
    let seen = next.findings().map(|finding| finding.last_seen.when()).max();
    let label = match open {
        None => "Also, ".to_owned(),
        Some(_) if next.findings().any(lasts) => "Still open: ".to_owned(),
        Some(_) => {
            format!("Last seen at {}: ", second_beside(seen.unwrap_or_default(), report.end()))
        }
    };
    let critical = others.iter().filter(|event| event.severity == Severity::Critical).count();
    let more = match (others.len(), critical) {
        (0, _) => String::new(),
        (1, 1) => " There is 1 more critical problem.".to_owned(),
        (all, 0) if lead.severity == Severity::Info => format!(" And {all} more."),
        (1, _) => " There is 1 more problem.".to_owned(),
        (all, 0) => format!(" There are {all} more problems."),
        (all, _) if all == critical => format!(" There are {all} more critical problems."),
        (all, _) => format!(" There are {all} more problems, {critical} of them critical."),
    };
    let also = Sentence::from(label).then(&next.sentence()).text(".").text(&more);
    joined(joined(also, &calm), &suggestions(events))
}

/// Whether something that is counted between epochs was a problem in each of the last three.
fn is_recurring(line: &Line) -> bool {
    let is_bad = |mark: &Mark| ["warning", "critical"].contains(&mark.2);
    line.momentary && line.marks.last().is_some_and(|mark| is_bad(mark) && mark.1 - mark.0 >= 2)
}

fn suggestions(events: &[Told<'_>]) -> Sentence {
    match events.iter().filter(|event| event.is_advice && event.open).count() {
        0 => Sentence::default(),
        1 => "There is 1 suggestion.".into(),
        several => format!("There are {}.", count(several, "suggestion", "suggestions")).into(),
    }
}

/// How sure the cause is. Of several findings the least sure one counts.
pub(super) fn sure(lead: &Told<'_>) -> Option<Certainty> {
    let rank = |finding: &&Finding| {
        let levels = ["in_part", "concluded"];
        levels.iter().position(|level| *level == finding.sure.level).unwrap_or(levels.len())
    };
    lead.origin()
        .into_iter()
        .chain(lead.earliest())
        .min_by_key(rank)
        .map(|finding| finding.sure.clone())
}
