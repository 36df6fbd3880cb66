//! The story of the worst event: cause, effect, state at the end, and how certain that is. Every sentence is made
//! from what checks claim and from the links between their findings.

use std::collections::BTreeSet;

use super::caveat::{Caveat, joined};
use super::chain::Chains;
use super::events::are_mild;
use super::news::{leading, leading_change, with_effect};
use super::says::{sources, with_detail};
use super::sentence::after;
use super::told::{Clause, Told};
use super::{good, headline, impact, plan, since};
use crate::report::{Finding, Sentence, Severity, Story, SystemReport, Trigger};
use crate::words::{count, is_unknown, second_beside};
use nats_hindsight_checks::causes::CHANGES;

/// Most causes, and most effects, that get a sentence.
const CLAUSES: usize = 3;
/// Most further events that get a sentence.
const OTHERS: usize = 2;

/// `events` are in the order of the report.
pub(super) fn story(
    report: &SystemReport,
    events: &[Told<'_>],
    chains: &Chains<'_>,
    caveat: &Caveat,
) -> Story {
    let steps = plan::steps(report, events, caveat);
    let is_healthy = are_mild(&report.findings)
        && report.unproven.is_empty()
        && caveat.sentences(&[]).is_empty();
    let good = if is_healthy { good::good(report) } else { Vec::new() };
    // A note is for those who got no answer; beside an outage it only distracts.
    let has_answer = events.first().is_some_and(|lead| lead.severity > Severity::Info);
    let notes = if has_answer || !report.unproven.is_empty() {
        Vec::new()
    } else {
        report.overview.notes.clone()
    };
    let story = Story { good, notes, steps, ..Story::default() };
    let Some(lead) = leading(events) else {
        return Story { changed: routine(report, chains), ..story };
    };
    if let Some(change) = leading_change(events) {
        let effects = chains.triggers_from(&BTreeSet::from([change.what.id.as_str()]));
        return Story {
            cause: of_trigger(change).text("."),
            began: trigger_began(change, report),
            impact: impact::backlog(lead, effects)
                .map(|it| it.capitalized().text("."))
                .unwrap_or_default(),
            ..story
        };
    }
    let others = events
        .iter()
        .filter(|event| event.severity > Severity::Info && !std::ptr::eq(*event, lead));
    let (chronic, rest): (Vec<_>, Vec<_>) =
        others.partition(|event| event.is_background() && !lead.is_background());
    let trigger = lead.trigger.map(of_trigger);
    Story {
        cause: trigger
            .or_else(|| lead.offline_clause())
            .map_or_else(|| sentences(&lead.causes, &[]), |it| it.text(".")),
        began: lead.trigger.map_or_else(|| began(lead, report), |it| trigger_began(it, report)),
        means: meaning(lead),
        impact: impact::impact(lead),
        changed: if lead.is_background() { routine(report, chains) } else { precedents(lead) },
        background: if events[0].is_background() {
            Sentence::default()
        } else {
            background(&chronic)
        },
        effect: sentences(&lead.effects, &lead.causes),
        also: also(&rest),
        at_end: since::at_end(lead, report),
        doubt: doubt(lead),
        sources: sources(lead.findings().flat_map(|finding| &finding.evidence)),
        ..story
    }
}

/// The findings that get a sentence as the cause.
pub(super) fn told_as_cause<'a>(events: &[Told<'a>]) -> Vec<&'a Finding> {
    let lead =
        leading(events).filter(|it| it.trigger.is_none() && leading_change(events).is_none());
    let clauses = lead.into_iter().flat_map(|it| &it.causes).take(CLAUSES);
    clauses.flat_map(|it| &it.findings).copied().collect()
}

fn meaning(lead: &Told<'_>) -> Sentence {
    let known = lead.origin().into_iter().find_map(|it| it.claim.circumstances().meaning.as_ref());
    match known {
        Some(known) if lead.trigger.is_none() => {
            format!("{} Usual causes: {}", known.means, known.causes).into()
        }
        _ => Sentence::default(),
    }
}

fn of_trigger(trigger: &Trigger) -> Sentence {
    with_detail(trigger.what.says.capitalized(), &trigger.detail)
}

fn trigger_began(trigger: &Trigger, report: &SystemReport) -> Sentence {
    Sentence::from("It began ").then(&since::of_trigger(trigger, report.end())).text(".")
}

fn began(lead: &Told<'_>, report: &SystemReport) -> Sentence {
    let origin = lead.earliest();
    let is_timed = |finding: &&Finding| match &finding.opened.moment.at {
        Some(at) => !is_unknown(at),
        None => report.epochs.len() > 1 && !is_unknown(report.end()),
    };
    if !origin.iter().any(is_timed) {
        return Sentence::default();
    }
    let verb = if origin.iter().all(|finding| finding.momentary) { "happened" } else { "began" };
    let earlier = origin.iter().map(|finding| finding.flaps).max().unwrap_or(0);
    let when = since::began(&origin, lead.names, report.end());
    let when = match earlier {
        0 => Sentence::from(format!("It {verb} ")).then(&when),
        _ => Sentence::from(format!("It occurred {} times, and last {verb} ", earlier + 1))
            .then(&when),
    };
    when.text(".")
}

/// One sentence for each of the first clauses. The findings of the others are counted, and a detail of their
/// `causes` is not repeated.
fn sentences(clauses: &[Clause<'_>], causes: &[Clause<'_>]) -> Sentence {
    let detail =
        |clause: &Clause<'_>| clause.first().claim.detail_about(&Sentence::default(), false);
    let words = |clause: &Clause<'_>| {
        if clause.first().claim.has_cause()
            && causes.iter().any(|cause| detail(cause) == detail(clause))
        {
            clause.short()
        } else {
            clause.long()
        }
    };
    let told = clauses.iter().take(CLAUSES).map(|clause| words(clause).capitalized().text("."));
    let told = told.fold(Sentence::default(), |all, next| joined(all, &next));
    match clauses.iter().skip(CLAUSES).map(|clause| clause.findings.len()).sum() {
        0 => told,
        more => {
            let more = count(more, "more finding is", "more findings are");
            joined(told, &format!("{more} listed below.").into())
        }
    }
}

fn precedents(lead: &Told<'_>) -> Sentence {
    let mut all: Vec<Sentence> = lead.precedents().into_iter().map(after).collect();
    all.dedup();
    if all.is_empty() {
        return Sentence::default();
    }
    Sentence::from("It began ")
        .list(&all, CLAUSES, Sentence::then)
        .text(". Only the time connects them.")
}

/// The last changes of a recording without a new problem.
fn routine(report: &SystemReport, chains: &Chains<'_>) -> Sentence {
    let changes = report.diagnosis.triggers.iter().filter(|it| CHANGES.contains(&it.what.kind));
    let at = |it: &Trigger| {
        Sentence::from(format!("By {}, ", second_beside(&it.by, report.end())))
            .then(&with_effect(it, chains))
            .text(".")
    };
    changes.rev().take(OTHERS).fold(Sentence::default(), |later, it| joined(at(it), &later))
}

fn background(events: &[&Told<'_>]) -> Sentence {
    let all: Vec<Sentence> = events.iter().filter_map(|event| Some(event.root()?.says)).collect();
    match all.as_slice() {
        [] => Sentence::default(),
        [only] => only.capitalized().text("."),
        [first, rest @ ..] => first.capitalized().text(&format!(", and {} more.", rest.len())),
    }
}

fn also(events: &[&Told<'_>]) -> Sentence {
    let told = events.iter().take(OTHERS).map(|event| event.sentence().capitalized().text("."));
    told.fold(Sentence::default(), |all, next| joined(all, &next))
}

fn doubt(lead: &Told<'_>) -> Sentence {
    if lead.trigger.is_some() {
        return Sentence::default();
    }
    if !lead.offline.is_empty() {
        let names = lead.names.of(&lead.offline);
        return Sentence::from("The input has no reply from ")
            .then(&names)
            .text(", so a stop or a crash cannot be told from a network partition.");
    }
    match headline::sure(lead) {
        Some(sure) if sure.level == "concluded" => {
            format!("This is inferred: {}.", sure.because).into()
        }
        Some(sure) if sure.level == "in_part" => {
            format!("Not certain, because {}.", sure.because).into()
        }
        _ => Sentence::default(),
    }
}
