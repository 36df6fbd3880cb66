//! Findings and triggers, as the two ends of a link.

use jiff::Timestamp;

use nats_hindsight_analyzer::report::{Finding, Moment, Sentence, Severity, SystemReport, Trigger};
use nats_hindsight_analyzer::words::{is_unknown, minute_beside};

/// A cause or an effect.
#[derive(Clone, Copy)]
pub(crate) enum Node<'a> {
    Finding(&'a Finding),
    Trigger(&'a Trigger),
}

/// When something began or ended.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Time<'a> {
    pub(crate) millis: i64,
    text: &'a str,
    /// Otherwise it had happened by then.
    is_exact: bool,
}

impl<'a> Time<'a> {
    pub(crate) fn by(text: &'a str) -> Self {
        let millis = text.parse().map_or(0, Timestamp::as_millisecond);
        Self { millis, text, is_exact: false }
    }

    fn of(moment: &'a Moment) -> Self {
        Self { is_exact: moment.at.is_some(), ..Self::by(moment.when()) }
    }

    /// `at 08:04:00` or `by 08:04:00`.
    pub(crate) fn words(self, system: &SystemReport) -> String {
        if is_unknown(self.text) {
            return "at an unknown time".to_owned();
        }
        let preposition = if self.is_exact { "at" } else { "by" };
        format!("{preposition} {}", minute_beside(self.text, system.end()))
    }
}

impl<'a> Node<'a> {
    pub(crate) fn id(self) -> &'a str {
        match self {
            Self::Finding(finding) => &finding.id,
            Self::Trigger(trigger) => &trigger.what.id,
        }
    }

    pub(crate) const fn says(self) -> &'a Sentence {
        match self {
            Self::Finding(finding) => &finding.says,
            Self::Trigger(trigger) => &trigger.what.says,
        }
    }

    /// A trigger is no fault, so it has none.
    pub(crate) const fn severity(self) -> Option<Severity> {
        match self {
            Self::Finding(finding) => Some(finding.worst_severity),
            Self::Trigger(_) => None,
        }
    }

    /// Whether both are findings of one check with the same severity, or triggers of one kind.
    pub(super) fn is_like(self, other: Self) -> bool {
        match (self, other) {
            (Self::Finding(a), Self::Finding(b)) => {
                a.code == b.code && a.worst_severity == b.worst_severity
            }
            (Self::Trigger(a), Self::Trigger(b)) => a.what.kind == b.what.kind,
            _ => false,
        }
    }

    /// The last time at which it had not begun, if its beginning is not known exactly.
    pub(crate) fn not_yet(self) -> Option<Time<'a>> {
        match self {
            Self::Finding(finding) if finding.onset.is_some() || self.began().is_exact => None,
            Self::Finding(finding) => finding.opened.last_good.as_ref().map(Time::of),
            Self::Trigger(trigger) => trigger.after.as_deref().map(Time::by),
        }
    }

    pub(crate) fn began(self) -> Time<'a> {
        match self {
            Self::Finding(finding) => {
                finding.onset.as_deref().map_or_else(|| Time::of(&finding.opened.moment), Time::by)
            }
            Self::Trigger(trigger) => Time::by(&trigger.by),
        }
    }

    /// The last time at which it is known to have lasted.
    pub(crate) fn last_seen(self) -> Time<'a> {
        match self {
            Self::Finding(finding) if !finding.momentary => Time::of(&finding.last_seen),
            _ => self.ended().unwrap_or_else(|| self.began()),
        }
    }

    /// When it was over, if it lasted and something shows its end.
    pub(crate) fn ended(self) -> Option<Time<'a>> {
        let end = match self {
            Self::Finding(finding) if finding.momentary => return None,
            Self::Finding(finding) => Time::of(&finding.closed.as_ref()?.moment),
            Self::Trigger(trigger) => Time::by(trigger.until.as_ref()?),
        };
        (end.millis > self.began().millis).then_some(end)
    }
}
