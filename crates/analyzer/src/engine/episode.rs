//! What every source of evidence produces: something that was wrong with one subject for a span of time.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::intake::UNKNOWN_TIME;
use nats_hindsight_verdict::internal::{Circumstances, Timing, Trouble};
use serde_json::Value;

use crate::check::Check;
use crate::report::{
    Change, Closed, EpochRow, Evidence, Gap, Measure, Moment, Opened, Severity, Subject,
    VerdictRun, digest, fingerprint, rfc3339,
};
use crate::verdict::{Claim, UNKNOWN};

/// A time of a report in milliseconds since 1970.
pub(super) fn millis(time: &str) -> i64 {
    time.parse().map_or(0, Timestamp::as_millisecond)
}

/// The draft of a finding, or of a part of one. Accounts and users are still known by their ids.
#[derive(Clone)]
pub(super) struct Episode {
    pub(super) check: &'static Check,
    pub(super) subject: Subject,
    /// The id of the finding that it becomes, unless it is merged into another episode.
    pub(super) id: String,
    pub(super) span: Span,
    /// When its symptom began, if a trigger shows that better than its check.
    pub(super) onset: Option<Period>,
    pub(super) merging: Merging,
    /// Its words, its kind and its relations.
    pub(super) claim: Claim,
    pub(super) first_claim: Option<Box<Claim>>,
    pub(super) summary: String,
    /// Its severity and key fields when it began, and whenever they changed.
    pub(super) changes: Vec<Change>,
    pub(super) details: Value,
    pub(super) evidence: Vec<Evidence>,
    pub(super) measure: Option<Measure>,
    pub(super) verdicts: Vec<VerdictRun>,
    pub(super) gaps: Vec<Gap>,
    /// The number of earlier episodes of its kind.
    pub(super) flaps: usize,
}

/// When an episode began and ended. Epochs give wide brackets, and log lines exact times.
#[derive(Clone)]
pub(super) struct Span {
    pub(super) opened: Opened,
    pub(super) last_seen: Moment,
    pub(super) closed: Option<Closed>,
    /// The server by whose clock its times are, if they cannot be compared with the others.
    pub(super) clock: Option<String>,
}

/// What a source without times declares instead of a span.
#[derive(Clone, Copy)]
pub(super) struct Undated<'a> {
    pub(super) timing: Timing,
    /// The last epoch, for which its episodes count.
    pub(super) last: &'a EpochRow,
}

/// When something began and ended, in milliseconds since 1970.
#[derive(Clone, Copy)]
pub(super) struct Period {
    /// It had not begun at this time; `i64::MIN` if no such time is known.
    pub(super) after: i64,
    /// It had begun by this time.
    pub(super) by: i64,
    /// It was over by this time; `i64::MAX` if nothing shows an end.
    pub(super) until: i64,
}

impl Period {
    /// How long something that is over or out of sight is remembered as a possible cause.
    pub(super) const MEMORY_MS: i64 = 900_000;

    pub(super) const fn overlaps(self, other: Self) -> bool {
        self.after <= other.until && other.after <= self.until
    }

    /// From the earlier beginning to the later end.
    pub(super) fn joined(self, other: Self) -> Self {
        Self {
            after: self.began().min(other.began()),
            by: self.by.min(other.by),
            until: self.until.max(other.until),
        }
    }

    /// The earliest known time at which it may have begun.
    pub(super) const fn began(self) -> i64 {
        if self.after == i64::MIN { self.by } else { self.after }
    }
}

/// The last sign of life that a check names as an onset may lie this long before the trouble.
const ONSET_SLACK_MS: i64 = 5_000;

/// What an episode has to do with those of earlier sources.
#[derive(Clone, Copy)]
pub(super) struct Merging {
    pub(super) target: Target,
    /// Whether it is enough for a finding if it belongs to none of them.
    pub(super) stands_alone: bool,
    /// Whether it knows the cause, so that its claim replaces theirs.
    pub(super) explains: bool,
}

/// The episodes of the same check that an episode may belong to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    None,
    /// Those about its subject that it overlaps.
    SameSubject,
    /// Those that it overlaps, because it knows its subject only by an address.
    AnySubject,
    /// The one with its id, which the source was asked about.
    SameId,
}

impl Merging {
    pub(super) const ALONE: Self =
        Self { target: Target::None, stands_alone: true, explains: false };
}

impl Span {
    /// What is known of one moment only.
    pub(super) fn at(moment: Moment) -> Self {
        let opened =
            Opened { moment: moment.clone(), last_ok: None, last_good: None, at_or_before: false };
        Self { opened, last_seen: moment, closed: None, clock: None }
    }

    pub(super) fn opened_ms(&self) -> i64 {
        millis(self.opened.moment.when())
    }

    pub(super) fn last_good_ms(&self) -> Option<i64> {
        self.opened.last_good.as_ref().map(|good| millis(&good.time))
    }

    pub(super) fn last_seen_ms(&self) -> i64 {
        millis(self.last_seen.when())
    }

    pub(super) fn closed_ms(&self) -> Option<i64> {
        self.closed.as_ref().map(|closed| millis(closed.moment.when()))
    }

    /// The end, if it is known more exactly than by an epoch.
    pub(super) fn exact_end_ms(&self) -> Option<i64> {
        self.closed.as_ref()?.moment.at.as_deref().map(millis)
    }

    /// Whether all its times are exact.
    pub(super) const fn is_exact(&self) -> bool {
        self.last_seen.at.is_some()
    }
}

impl Episode {
    /// An episode of one severity, without an id, details or evidence.
    pub(super) fn new(
        check: &'static Check,
        subject: Subject,
        span: Span,
        severity: Severity,
        claim: Claim,
    ) -> Self {
        let face = BTreeMap::from([("kind", claim.circumstances().kind.as_str().into())]);
        Self {
            check,
            subject,
            id: String::new(),
            changes: vec![Change { moment: span.opened.moment.clone(), severity, face }],
            span,
            onset: None,
            merging: Merging::ALONE,
            first_claim: Some(Box::new(claim.clone())),
            claim,
            summary: String::new(),
            details: Value::Null,
            evidence: Vec::new(),
            measure: None,
            verdicts: Vec::new(),
            gaps: Vec::new(),
            flaps: 0,
        }
    }

    /// An episode from evidence without a time. `key` tells it from others about its subject.
    pub(super) fn timeless(
        check: &'static Check,
        subject: Subject,
        severity: Severity,
        mut claim: Claim,
        key: &str,
        Undated { timing, last }: Undated<'_>,
    ) -> Self {
        claim.circumstances_mut().timing = timing;
        let epoch = last.index;
        let moment = Moment { epoch, time: last.time.clone(), at: Some(rfc3339(UNKNOWN_TIME)) };
        let earlier = epoch.checked_sub(1).map(|last| VerdictRun(0, last, UNKNOWN));
        Self {
            id: digest(&[&fingerprint(check.code, &subject), key]),
            verdicts: earlier.into_iter().chain([VerdictRun(epoch, epoch, "finding")]).collect(),
            ..Self::new(check, subject, Span::at(moment), severity, claim)
        }
    }

    pub(super) const fn circumstances(&self) -> &Circumstances {
        self.claim.circumstances()
    }

    pub(super) fn trouble(&self) -> Trouble {
        let known = self.circumstances();
        known.trouble.unwrap_or_else(|| self.check.profile().trouble_of(&known.kind))
    }

    pub(super) fn worst_severity(&self) -> Severity {
        self.changes.iter().map(|change| change.severity).max().unwrap_or(Severity::Info)
    }

    pub(super) fn is_advice(&self) -> bool {
        self.check.profile().role.advises(self.worst_severity())
    }

    /// From its onset to its end. What was there from the start begins anew when it gets worse.
    pub(super) fn period(&self) -> Period {
        let span = &self.span;
        let (opened, is_exact) = (span.opened_ms(), span.is_exact());
        let until = match &span.closed {
            Some(closed) => {
                millis(if is_exact { closed.moment.when() } else { &closed.moment.time })
            }
            None if is_exact && self.claim.is_event() => span.last_seen_ms(),
            None => i64::MAX,
        };
        let after = if is_exact { opened } else { span.last_good_ms().unwrap_or(i64::MIN) };
        if let Some(onset) = self.onset {
            return Period { until, ..onset };
        }
        if let Some(onset) = self.circumstances().onset.map(Timestamp::as_millisecond) {
            return Period {
                after: after.min(onset),
                by: opened.min(onset + ONSET_SLACK_MS),
                until,
            };
        }
        let by = self
            .escalation()
            .filter(|_| after == i64::MIN)
            .map_or(opened, |change| millis(&change.moment.time));
        Period { after, by, until }
    }

    /// When a warning became critical.
    fn escalation(&self) -> Option<&Change> {
        let mut serious = self.changes.iter().filter(|change| change.severity > Severity::Info);
        let first = serious.next()?;
        serious.find(|change| change.severity > first.severity)
    }

    /// Gives it one severity from its beginning to its end.
    pub(super) fn set_severity(&mut self, severity: Severity) {
        self.changes.iter_mut().for_each(|change| change.severity = severity);
        self.changes.dedup_by(|later, earlier| later.face == earlier.face);
    }
}
