//! The story of the worst event: cause, effect, state at the end, and how certain that is. Every sentence is made
//! from what checks claim and from the links between their findings.

use super::caveat::{Caveat, joined};
use super::events::are_mild;
use super::says::sources;
use super::told::{Clause, Told};
use super::{good, headline, plan, since};
use crate::report::{Finding, Sentence, Severity, Story, SystemReport};
use crate::words::{count, is_unknown};

/// Most causes, and most effects, that get a sentence.
const CLAUSES: usize = 3;
/// Most further events that get a sentence.
const OTHERS: usize = 2;

/// `events` are in the order of the report.
pub(super) fn story(report: &SystemReport, events: &[Told<'_>], caveat: &Caveat) -> Story {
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
    let Some((lead, rest)) = events.split_first().filter(|(lead, _)| !lead.is_advice) else {
        return story;
    };
    Story {
        cause: lead.offline_clause().map_or_else(|| sentences(&lead.causes), |it| it.text(".")),
        began: began(lead, report),
        effect: sentences(&lead.effects),
        also: also(rest),
        at_end: since::at_end(lead, report.end()),
        doubt: doubt(lead),
        sources: sources(lead.findings().flat_map(|finding| &finding.evidence)),
        ..story
    }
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

/// One sentence for each of the first clauses. The findings of the others are counted.
fn sentences(clauses: &[Clause<'_>]) -> Sentence {
    let told = clauses.iter().take(CLAUSES).map(|clause| clause.long().capitalized().text("."));
    let told = told.fold(Sentence::default(), |all, next| joined(all, &next));
    match clauses.iter().skip(CLAUSES).map(|clause| clause.findings.len()).sum() {
        0 => told,
        more => {
            let more = count(more, "more finding is", "more findings are");
            joined(told, &format!("{more} listed below.").into())
        }
    }
}

fn also(events: &[Told<'_>]) -> Sentence {
    let serious = events.iter().filter(|event| event.severity > Severity::Info);
    let told = serious.take(OTHERS).map(|event| event.sentence().capitalized().text("."));
    told.fold(Sentence::default(), |all, next| joined(all, &next))
}

fn doubt(lead: &Told<'_>) -> Sentence {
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
