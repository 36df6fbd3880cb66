//! What applications felt of an event, and for how long.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use nats_hindsight_checks::causes::FELT;

use super::caveat::joined;
use super::says::subjects;
use super::told::Told;
use crate::internal::Trouble;
use crate::report::{Finding, Sentence, Subject, Trigger};
use crate::words::{between, duration_ms, quantity};

/// Most sentences.
const SENTENCES: usize = 3;

pub(super) fn impact(event: &Told<'_>) -> Sentence {
    let mut all = Vec::new();
    for felt in FELT {
        let is_felt = |it: &&Finding| {
            it.trouble == felt.trouble
                && it.subject.kind() == felt.subject
                && !it.background
                && felt.kind.is_none_or(|kind| it.claim.circumstances().kind == kind)
        };
        let findings: Vec<&Finding> = event.members.iter().copied().filter(is_felt).collect();
        if let Some(duration) = duration(&findings) {
            let is_hidden = findings.iter().any(|it| it.claim.circumstances().is_out_of_sight);
            let words =
                if is_hidden { "could not be reached across the cut link" } else { felt.words };
            all.push(
                event.names.with_kind(&subjects(&findings)).text(&format!(" {words} {duration}")),
            );
        }
    }
    let mut triggers = event.chains.triggers_from(&event.root_ids());
    let concerned: BTreeSet<&Subject> = event.findings().map(|it| &it.subject).collect();
    triggers.extend(event.chains.diagnosis.triggers.iter().filter(|it| {
        it.backlog.is_some()
            && it.until.is_none()
            && it.what.subjects.iter().any(|own| concerned.contains(own))
    }));
    all.extend(backlog(event, triggers.clone()));
    all.extend(
        triggers
            .iter()
            .filter(|it| it.what.kind == Trouble::Elections && event.trigger != Some(it))
            .map(|it| it.what.says.clone()),
    );
    all.dedup();
    all.iter()
        .take(SENTENCES)
        .fold(Sentence::default(), |text, next| joined(text, &next.capitalized().text(".")))
}

/// How long the longest of some findings lasted, as far as the epochs around it show.
fn duration(findings: &[&Finding]) -> Option<String> {
    let lengths = findings.iter().filter_map(|finding| {
        let end = finding.closed.as_ref().map_or(&finding.last_seen, |closed| &closed.moment);
        let worst = finding
            .changes
            .iter()
            .skip(1)
            .find(|change| change.severity > finding.changes[0].severity);
        between(worst.map_or(&finding.opened.moment, |change| &change.moment).when(), end.when())
    });
    let longest = lengths.max().filter(|ms| *ms >= 1000)?;
    if let [only] = findings
        && let Some(most) = longest_possible(only).filter(|most| *most > 3 * longest)
    {
        return Some(format!("for up to {}", duration_ms((most + 999) / 1000 * 1000)));
    }
    let bound = match findings {
        [only] if only.closed.is_some() => "about",
        [_] => "at least",
        _ => "up to",
    };
    let lasts = findings.len() > 1 && findings.iter().any(|it| it.closed.is_none());
    Some(format!(
        "for {bound} {}{}",
        duration_ms(longest / 1000 * 1000),
        if lasts { " so far" } else { "" }
    ))
}

/// From the last good epoch to the end, which includes the epochs in which the check could not tell.
fn longest_possible(finding: &Finding) -> Option<i64> {
    between(finding.opened.last_good.as_ref()?.when(), finding.closed.as_ref()?.moment.when())
}

pub(super) fn backlog(event: &Told<'_>, mut triggers: Vec<&Trigger>) -> Option<Sentence> {
    triggers.retain(|trigger| trigger.backlog.is_some());
    triggers.sort_by_key(|trigger| Reverse(trigger.backlog));
    let worst = triggers.first()?;
    let consumers: BTreeSet<&Subject> = triggers.iter().flat_map(|it| &it.what.subjects).collect();
    let behind = quantity(worst.backlog?, "message", "messages");
    let rest = match consumers.len() {
        1 => format!(" fell {behind} behind"),
        all => format!(" and {} more fell up to {behind} behind", all - 1),
    };
    Some(event.names.with_kind(&[worst.what.subjects.first()?]).text(&rest))
}
