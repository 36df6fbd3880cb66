//! The steps of the story. The first is about the event of the headline, and its command only reads.

use nats_hindsight_checks::causes::how_to_revert;

use super::caveat::Caveat;
use super::news::leading_change;
use super::says::subjects;
use super::steps;
use super::timeless::{has_only_files, is_reported, is_standing};
use super::told::{Clause, Told, lasts};
use crate::internal::Relation;
use crate::report::{
    Finding, Invocation, Piece, Sentence, Severity, Step, Subject, SystemReport, Unproven,
};

/// Most steps.
pub(super) const STEPS: usize = 3;

/// `events` are in the order of the report.
pub(super) fn steps(report: &SystemReport, events: &[Told<'_>], caveat: &Caveat) -> Vec<Step> {
    let end = report.end();
    let serious = events.iter().take_while(|event| event.severity > Severity::Info).count();
    let (serious, mild) = events.split_at(serious);
    let mut all: Vec<Step> = Vec::new();
    if let Some(change) = leading_change(events).filter(|it| !it.planned) {
        all.push(Step { says: change.step.clone(), run: change.command.clone(), finding: None });
    }
    if let Some((lead, rest)) = serious.split_first() {
        let (mut urgent, over): (Vec<_>, Vec<_>) = rest.iter().partition(|event| event.is_urgent());
        // A lost server often is the cause of what no link ties to it.
        urgent.sort_by_key(|event| {
            event.offline.is_empty() && !event.findings().any(|it| caveat.names(it))
        });
        all.extend(first_steps(lead, report));
        let own = all.len();
        all.extend(urgent.into_iter().take(STEPS).filter_map(|event| named_step(event, report)));
        // A later step follows those of its own event, or it would be read as one of another.
        if all.len() < STEPS && root_step(lead).is_none() {
            all.splice(own..own, further_steps(lead, end));
        }
        all.extend(over.into_iter().take(STEPS).filter_map(|event| named_step(event, report)));
    }
    // Somebody who quotes an error asks what to do about it, however mild it is.
    if let ([], [lead, ..]) = (serious, mild)
        && lead.findings().any(|it| is_reported(it) || it.claim.circumstances().meaning.is_some())
    {
        all.extend(first_steps(lead, report));
    }
    let is_urgent = serious.first().is_some_and(|lead| lead.open);
    let mut suspicions: Vec<&Unproven> = report.unproven.iter().collect();
    // One second look settles all consumers of a pasted report.
    if !caveat.judged.is_empty() {
        suspicions.dedup_by(|next, first| next.code == first.code && next.proof == first.proof);
    }
    for one in suspicions.into_iter().take(if is_urgent { 1 } else { STEPS }) {
        all.push(confirm(one, !all.is_empty()));
    }
    let has_cause = serious.first().is_some_and(|lead| {
        lead.findings().any(|it| {
            it.claim.circumstances().meaning.as_ref().is_some_and(|it| it.specificity > 1)
        })
    });
    let is_told = events.iter().flat_map(Told::findings).any(|finding| caveat.names(finding));
    if report.lacks_nats() || !(is_urgent || is_told || has_cause || has_only_files(report)) {
        all.extend(caveat.first_step());
    }
    if all.is_empty() {
        let open = mild.iter().filter(|event| event.findings().any(lasts));
        all.extend(open.take(STEPS).filter_map(|event| named_step(event, report)));
    }
    let mut steps: Vec<Step> = Vec::new();
    for step in all {
        if steps.len() < STEPS && !steps.iter().any(|known| known.says == step.says) {
            steps.push(step);
        }
    }
    steps
}

/// The step that would confirm a suspicion. Unless the headline is about that, it says what is suspected.
fn confirm(one: &Unproven, says_what: bool) -> Step {
    let says =
        if says_what { one.says.clone().text(": ").then(&one.proof) } else { one.proof.clone() };
    Step {
        says,
        run: one.subjects.first().and_then(steps::look_at).unwrap_or_default(),
        finding: None,
    }
}

/// A cause that lasts is the one thing to mend. Once it is over, what it left behind comes first, and then the
/// search for the reason.
fn first_steps(event: &Told<'_>, report: &SystemReport) -> Vec<Step> {
    let end = report.end();
    let lasting = |clauses: &[Clause<'_>]| -> Vec<Step> {
        let goes_on = |it: &Finding| lasts(it) || (!it.momentary && is_cut_short(it, report));
        let steps =
            clauses.iter().filter_map(|clause| step(event, &those(clause, goes_on), 0, end));
        steps.collect()
    };
    // The line to correct is worth more than what a log can advise.
    if !event.causes.is_empty() && event.has_standing_origin() {
        return lasting(&event.causes);
    }
    // A known cause is worth more than any search for one.
    let known = event.findings().find(|finding| finding.claim.has_cause()).filter(|it| {
        !event
            .origin()
            .iter()
            .any(|cause| cause.claim.has_cause() || (lasts(cause) && cause.subject != it.subject))
    });
    if let Some(step) = known.and_then(|finding| step(event, &[finding], 0, end)) {
        return vec![step];
    }
    if let Some(first) = root_step(event) {
        let next = event.first_effect().and_then(|clause| step(event, &clause.findings, 0, end));
        return [first].into_iter().chain(next).collect();
    }
    if let [cause] = event.causes.as_slice()
        && cause.first().momentary
        && cause.first().claim.has_cause()
    {
        return step(event, &cause.findings, 0, end).into_iter().collect();
    }
    let causes = lasting(&event.causes);
    if !causes.is_empty() {
        return causes;
    }
    let is_unseen = |finding: &Finding| {
        let is_logged_event = finding.momentary && finding.last_seen.at.is_some();
        finding.closed.is_none()
            && !finding.is_current()
            && !is_logged_event
            && !is_cut_short(finding, report)
    };
    let unseen: Vec<&Finding> = event.findings().filter(|finding| is_unseen(finding)).collect();
    let left =
        lasting(&event.effects).into_iter().next().or_else(|| look_again(event, &unseen, report));
    let over = event.causes.iter().map(|clause| those(clause, |finding| !is_unseen(finding)));
    left.into_iter().chain(over.filter_map(|findings| step(event, &findings, 0, end))).collect()
}

/// Whether a finding is out of sight only because the last epochs are incomplete, as when the collector was stopped.
fn is_cut_short(finding: &Finding, report: &SystemReport) -> bool {
    let later = report.epochs.get(finding.last_seen.epoch + 1..).unwrap_or_default();
    finding.closed.is_none()
        && (1..=2).contains(&later.len())
        && later.iter().all(|epoch| !epoch.complete)
}

/// The first step for an event that began with a trigger or a change. Planned work needs none itself.
fn root_step(event: &Told<'_>) -> Option<Step> {
    let first = event.findings().next()?;
    let (says, run) = match event.trigger {
        Some(trigger) if trigger.planned => return None,
        Some(trigger) => (trigger.step.clone(), trigger.command.clone()),
        None if event.effects.is_empty()
            || first.claim.circumstances().related_by(Relation::Affects).next().is_none() =>
        {
            return None;
        }
        None => (how_to_revert(first.trouble)?.into(), command(first, 0)),
    };
    Some(Step { says, run, finding: Some(first.id.clone()) })
}

/// The later steps of what lasts. They may change the system.
fn further_steps(event: &Told<'_>, end: &str) -> Vec<Step> {
    // Nothing shows that the trouble behind a message is over.
    let may_last = |it: &Finding| {
        lasts(it)
            || (it.closed.is_none()
                && it.explained_by.is_none()
                && it.claim.circumstances().meaning.is_some())
    };
    let has_line = event.has_standing_origin();
    let lasting = event
        .clauses()
        .filter(|it| !has_line || is_standing(it.first()))
        .map(|clause| those(clause, may_last));
    lasting.filter_map(|findings| step(event, &findings, 1, end)).take(1).collect()
}

/// The first step of another event than that of the headline. It has to say what it is about.
fn named_step(event: &Told<'_>, report: &SystemReport) -> Option<Step> {
    let step = first_steps(event, report).into_iter().next()?;
    let finding = event.findings().find(|finding| step.finding.as_ref() == Some(&finding.id))?;
    if Subject::is_stand_in(finding.subject.short_name()) && is_reported(finding) {
        return Some(step);
    }
    if step.says.pieces().iter().any(|piece| matches!(piece, Piece::Name(_))) {
        return Some(step);
    }
    let is_alike = |it: &&Finding| {
        it.code == finding.code
            && it.subject.kind() == finding.subject.kind()
            && it.steps.first() == finding.steps.first()
            && it.commands.first() == finding.commands.first()
    };
    let alike: Vec<&Finding> = event.findings().filter(is_alike).collect();
    let about = Sentence::from("for ").then(&event.names.with_kind(&subjects(&alike)));
    Some(Step { says: about.text(", ").then(&step.says), ..step })
}

fn those<'a>(clause: &Clause<'a>, are: impl Fn(&Finding) -> bool) -> Vec<&'a Finding> {
    clause.findings.iter().copied().filter(|finding| are(finding)).collect()
}

/// A step of findings with the same claim. It is said of all whose step reads like that of the first.
fn step(event: &Told<'_>, findings: &[&Finding], at: usize, end: &str) -> Option<Step> {
    let first = findings.first()?;
    let words =
        |finding: &Finding| steps::of(finding, &Sentence::default(), "").into_iter().nth(at);
    let own = words(first)?;
    let is_alike = |finding: &&Finding| words(finding).as_ref() == Some(&own);
    let alike: Vec<&Finding> = findings.iter().copied().filter(is_alike).collect();
    let named = event.names.of(&subjects(&alike));
    let says = steps::of(first, &named, &steps::when(&alike, end)).into_iter().nth(at)?;
    Some(Step { says, run: command(first, at), finding: Some(first.id.clone()) })
}

fn look_again(event: &Told<'_>, unseen: &[&Finding], report: &SystemReport) -> Option<Step> {
    let first = unseen.first()?;
    if let Some(one) = report.unproven.iter().find(|one| one.subjects.contains(&first.subject)) {
        return Some(Step { finding: Some(first.id.clone()), ..confirm(one, true) });
    }
    let end = if report.ends_early() { "last epoch read" } else { "end of the recording" };
    let says = Sentence::from("check whether ")
        .then(&event.names.with_kind(&subjects(unseen)))
        .text(&format!(" recovered, which the {end} does not show"));
    Some(Step { says, run: command(first, 0), finding: Some(first.id.clone()) })
}

fn command(finding: &Finding, at: usize) -> Invocation {
    finding.commands.get(at).cloned().unwrap_or_default()
}
