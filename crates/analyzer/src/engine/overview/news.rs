//! What happened in a recording whose warnings were all there from the start.

use std::collections::BTreeSet;

use nats_hindsight_checks::causes::CHANGES;

use super::chain::Chains;
use super::told::Told;
use crate::report::{Root, Sentence, Severity, Trigger};
use crate::words::quantity;

/// The event that the story tells: the first one, unless that was there all along and something has happened since.
pub(super) fn leading<'t, 'a>(events: &'t [Told<'a>]) -> Option<&'t Told<'a>> {
    let first = events.first().filter(|event| !event.is_advice)?;
    let is_news = |event: &&Told<'_>| {
        !event.is_advice
            && !event.is_background()
            && (event.trigger.is_some() || !event.effects.is_empty())
    };
    if is_old_warning(first) { events.iter().find(is_news).or(Some(first)) } else { Some(first) }
}

/// A change that gave no finding, but left a consumer behind to the end. The one with the largest backlog counts.
fn with_backlog<'a>(chains: &Chains<'a>) -> Option<&'a Trigger> {
    let lasting =
        chains.diagnosis.triggers.iter().filter(|it| it.backlog.is_some() && it.until.is_none());
    let rooted = lasting
        .filter_map(|it| Some((it.backlog, chains.trigger(chains.causes(&it.what.id).last()?)?)));
    rooted
        .filter(|(_, root)| CHANGES.contains(&root.what.kind))
        .max_by_key(|(backlog, _)| *backlog)
        .map(|(_, root)| root)
}

/// The change that the story tells instead of an old warning, although it gave no finding.
pub(super) fn leading_change<'a>(events: &[Told<'a>]) -> Option<&'a Trigger> {
    let lead = leading(events).filter(|lead| is_old_warning(lead))?;
    with_backlog(lead.chains)
        .or_else(|| lead.chains.diagnosis.triggers.iter().rfind(|it| it.planned))
}

/// A change in words, with the largest backlog that it caused.
pub(super) fn with_effect(change: &Trigger, chains: &Chains<'_>) -> Sentence {
    let effects = chains.triggers_from(&BTreeSet::from([change.what.id.as_str()]));
    match effects
        .into_iter()
        .filter_map(|it| Some((it.backlog?, it)))
        .max_by_key(|(backlog, _)| *backlog)
    {
        Some((backlog, effect)) => change
            .what
            .says
            .clone()
            .text(", so ")
            .then(&effect.what.says)
            .text(&format!(" ({})", quantity(backlog, "message", "messages"))),
        None => change.what.says.clone(),
    }
}

/// What the headline says before a first event that is not new.
pub(super) fn before_first(events: &[Told<'_>]) -> Option<Sentence> {
    let lead = leading(events)?;
    if !std::ptr::eq(lead, events.first()?) {
        return Some(lead.sentence());
    }
    leading_change(events).map(|change| with_effect(change, lead.chains))
}

/// The root of what the headline begins with.
pub(super) fn root(events: &[Told<'_>]) -> Option<Root> {
    match leading_change(events) {
        Some(change) => Some(change.what.clone()),
        None => leading(events)?.root(),
    }
}

fn is_old_warning(event: &Told<'_>) -> bool {
    event.is_background() && event.severity < Severity::Critical
}
