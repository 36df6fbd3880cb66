//! Joins episodes of one check and subject that different sources saw. The earlier source gives the id, and the
//! result has the narrowest times and the best explanation. At the moment of an epoch, its replies win.

use std::collections::BTreeMap;

use crate::check::Check;
use crate::engine::episode::{Episode, Span, Target, millis};
use crate::report::{Evidence, Subject};

/// The replies of an epoch arrive up to this long after its start.
const EPOCH_MS: i64 = 15_000;

/// How far back an event may lie that the first epoch reports.
const RECENT_MS: i64 = 3_600_000;

/// Facts of a later source that stand before the others, so that a short list has both.
const LEADING: usize = 3;

/// Facts beyond these are not compared, so that merging takes linear time.
const COMPARED: usize = 100;

/// The episodes so far.
#[derive(Default)]
pub(in crate::engine) struct Episodes {
    all: Vec<Episode>,
    /// Their positions, by check and subject.
    positions: BTreeMap<&'static str, BTreeMap<Subject, Vec<usize>>>,
}

impl Episodes {
    pub(in crate::engine) fn all(&self) -> &[Episode] {
        &self.all
    }

    /// An episode of a check and subject that is not over, and has this kind or none.
    pub(in crate::engine) fn open(
        &self,
        check: &Check,
        subject: &Subject,
        kind: &str,
    ) -> Option<&Episode> {
        let same = self.positions.get(check.code)?.get(subject)?;
        same.iter().map(|at| &self.all[*at]).find(|it| {
            it.span.closed.is_none() && ["", kind].contains(&it.circumstances().kind.as_str())
        })
    }

    pub(super) fn into_all(self) -> Vec<Episode> {
        self.all
    }

    pub(super) fn extend(&mut self, episodes: Vec<Episode>) {
        for (at, episode) in (self.all.len()..).zip(&episodes) {
            let of_check = self.positions.entry(episode.check.code).or_default();
            of_check.entry(episode.subject.clone()).or_default().push(at);
        }
        // The first list is by far the largest, and a copy would double its memory.
        if self.all.is_empty() {
            self.all = episodes;
        } else {
            self.all.extend(episodes);
        }
    }

    /// The positions of those that a further episode belongs to.
    pub(in crate::engine) fn targets(&self, part: &Episode) -> Vec<usize> {
        let Some(of_check) = self.positions.get(part.check.code) else { return Vec::new() };
        let mut targets = match (part.merging.target, of_check.get(&part.subject)) {
            (Target::AnySubject, None) => of_check.values().flatten().copied().collect(),
            (_, same) => same.cloned().unwrap_or_default(),
        };
        targets.retain(|at| match part.merging.target {
            Target::None => false,
            Target::SameId => self.all[*at].id == part.id,
            Target::SameSubject | Target::AnySubject => holds(&self.all[*at], &part.span),
        });
        targets
    }

    /// Adds an episode to those that it belongs to, and returns whether there are any.
    pub(super) fn merge(&mut self, part: &Episode) -> bool {
        let targets = self.targets(part);
        // An address cannot say which of several servers it is.
        if targets.len() == 1 || part.merging.target != Target::AnySubject {
            for at in &targets {
                absorb(&mut self.all[*at], part);
            }
        }
        !targets.is_empty()
    }
}

/// Whether the brackets of an episode hold a span, or overlap it.
fn holds(whole: &Episode, part: &Span) -> bool {
    let (span, is_event) = (&whole.span, whole.claim.is_event());
    let opened = millis(&span.opened.moment.time);
    let end = part.closed_ms().unwrap_or_else(|| part.last_seen_ms());
    let has_begun = match span.last_good_ms() {
        Some(good) => end >= good,
        None if is_event => end >= opened - RECENT_MS,
        None => part.exact_end_ms().is_none_or(|end| end >= opened),
    };
    let latest = match &span.closed {
        _ if is_event => span.last_seen_ms() + EPOCH_MS,
        Some(closed) => millis(&closed.moment.time),
        None => span.last_seen_ms() + 4 * EPOCH_MS,
    };
    has_begun && part.opened_ms() <= latest
}

fn absorb(whole: &mut Episode, part: &Episode) {
    let is_worse = part.merging.stands_alone && part.worst_severity() > whole.worst_severity();
    // One event does not describe a condition that lasts.
    let explains = part.merging.explains && (whole.claim.is_event() || !part.claim.is_event());
    let is_better = (is_worse || explains) && part.merging.target != Target::AnySubject;
    if part.merging.target == Target::SameId {
        // The answer of a source is built on the claim that it was asked about.
        let timing = whole.circumstances().timing;
        whole.claim = part.claim.clone();
        whole.claim.circumstances_mut().timing = timing;
        add_details(whole, part);
        whole.evidence.extend_from_slice(&part.evidence);
    } else {
        if is_better {
            take_claim(whole, part);
        }
        narrow(whole, &part.span);
        add_evidence(&mut whole.evidence, &part.evidence);
    }
    if is_better {
        whole.first_claim = None;
        whole.summary.clear();
    }
    if is_worse {
        whole.set_severity(part.worst_severity());
    }
}

fn take_claim(whole: &mut Episode, part: &Episode) {
    // The kind of a lasting condition says what the peers saw, and stays true whatever the cause was.
    let keeps_kind = !part.claim.is_event()
        && part.trouble() == whole.trouble()
        && !whole.circumstances().kind.is_empty();
    let kind = if keeps_kind { &*whole } else { part }.circumstances().kind.clone();
    whole.claim = part.claim.clone().instead_of(&whole.claim);
    add_details(whole, part);
    if let Some(details) = whole.details.as_object_mut() {
        details.insert("kind".to_owned(), kind.as_str().into());
    }
    whole.claim.circumstances_mut().kind = kind;
}

fn add_details(whole: &mut Episode, part: &Episode) {
    if let (Some(details), Some(further)) =
        (whole.details.as_object_mut(), part.details.as_object())
    {
        details.extend(further.clone());
    }
}

/// Takes the exact times that lie within the brackets.
fn narrow(whole: &mut Episode, part: &Span) {
    let span = &mut whole.span;
    let brackets = span.last_good_ms().unwrap_or(i64::MIN)..=span.opened_ms() + EPOCH_MS;
    if span.opened.moment.at.is_none() && brackets.contains(&part.opened_ms()) {
        span.opened.moment.at.clone_from(&part.opened.moment.at);
    }
    let (Some(end), Some(exact)) = (part.exact_end_ms(), &part.closed) else { return };
    if end < span.last_seen_ms() || whole.claim.is_event() {
        return;
    }
    match &mut span.closed {
        Some(closed) if end <= millis(&closed.moment.time) + EPOCH_MS => {
            closed.moment.at.clone_from(&exact.moment.at);
        }
        // It ended after the last epoch.
        None if end > millis(&exact.moment.time) + EPOCH_MS => span.closed = Some(exact.clone()),
        _ => {}
    }
}

fn add_evidence(evidence: &mut Vec<Evidence>, further: &[Evidence]) {
    for fact in further {
        if evidence.iter().take(COMPARED).any(|known| known == fact) {
            continue;
        }
        match evidence.iter().take(LEADING).position(|known| known.endpoint != fact.endpoint) {
            Some(at) => evidence.insert(at, fact.clone()),
            None => evidence.push(fact.clone()),
        }
    }
}
