//! The findings of one check about one subject as intervals: each opens, changes, has gaps and closes.
//!
//! A check gives a verdict per subject and epoch. It never opens or closes an interval itself.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::Value;
use smol_str::SmolStr;

use crate::report::{Change, Closed, Gap, Moment, Opened, VerdictRun, rfc3339};
use crate::verdict::{Claim, Closing, FindingDraft, UNKNOWN, Verdict, Why};

/// Reason of a gap that is a step between two epochs.
pub(super) const NOT_RECORDED: &str = "not_recorded";

/// Epochs after which a subject without a verdict is taken for gone.
const RECENT: usize = 8;

/// One verdict with its place in the timeline.
pub(super) struct PlacedVerdict<'a> {
    /// Index of the epoch.
    pub(super) epoch: usize,
    /// Its start.
    pub(super) time: Timestamp,
    /// The track of the epoch.
    pub(super) track: usize,
    /// The members that the check saw to be good, in order.
    pub(super) members: &'a [SmolStr],
    /// New details for the open interval, if the verdict is no finding.
    pub(super) updated_details: Option<&'a Value>,
    /// The reason to report in place of the one that the check gave.
    pub(super) why: Option<Why>,
}

/// The intervals of one subject.
#[derive(Clone, Default)]
pub(super) struct Intervals {
    /// Boxed, because most subjects never have one.
    open: Option<Box<OpenInterval>>,
    closed: Vec<Interval>,
    /// How many closed ones came before these and are forgotten.
    forgotten: u32,
    last: Last,
    /// The last epoch with the verdict `ok`.
    last_good: Option<EpochTime>,
    /// All verdicts in order, with equal ones in a row as one run.
    verdicts: Vec<VerdictRun>,
}

/// An epoch and its start. Most verdicts are `ok` again, so the time is formatted only for a report.
type EpochTime = (usize, Timestamp);

fn moment((epoch, time): EpochTime) -> Moment {
    Moment { epoch, time: rfc3339(time), at: None }
}

/// The previous verdict.
#[derive(Clone, Copy, Default)]
enum Last {
    #[default]
    None,
    Ok(EpochTime),
    Finding(EpochTime),
    Other,
}

/// A finding that lasts.
#[derive(Clone)]
pub(super) struct OpenInterval {
    pub(super) opened: Opened,
    pub(super) last_seen: Moment,
    pub(super) gaps: Vec<Gap>,
    pub(super) changes: Vec<Change>,
    pub(super) draft: FindingDraft,
    /// The claim with which it opened.
    pub(super) first_claim: Box<Claim>,
    /// The tracks that saw it.
    tracks: BTreeSet<usize>,
}

/// A finding with its end, if it has ended.
#[derive(Clone)]
pub(super) struct Interval {
    pub(super) open: OpenInterval,
    pub(super) closed: Option<Closed>,
}

impl Intervals {
    pub(super) fn is_open(&self) -> bool {
        self.open.is_some()
    }

    /// Whether there ever was a finding.
    pub(super) fn has_any(&self) -> bool {
        self.open.is_some() || !self.closed.is_empty()
    }

    /// Whether the last verdict is of this epoch.
    pub(super) fn is_judged_in(&self, epoch: usize) -> bool {
        self.verdicts.last().is_some_and(|run| run.1 == epoch)
    }

    /// Whether the subject had a verdict a few epochs ago and has none in this one. Other collectors
    /// may have recorded the epochs between.
    pub(super) fn may_exist_in(&self, epoch: usize) -> bool {
        let last = self.verdicts.last().map_or(0, |run| run.1);
        last < epoch && last + RECENT >= epoch
    }

    /// The verdict in this epoch, if it is the last one.
    pub(super) fn verdict_in(&self, epoch: usize) -> Option<&'static str> {
        self.verdicts.last().filter(|run| run.1 == epoch).map(|run| run.2)
    }

    /// All verdicts so far.
    pub(super) fn verdicts(&self) -> &[VerdictRun] {
        &self.verdicts
    }

    /// Adds the next verdict.
    pub(super) fn add(&mut self, placed: &PlacedVerdict<'_>, verdict: Verdict) {
        let at = (placed.epoch, placed.time);
        self.add_to_run(placed.epoch, verdict.word());
        self.last = match verdict {
            Verdict::Finding(draft) => {
                self.open_or_extend(placed, *draft);
                Last::Finding(at)
            }
            Verdict::Ok(closing) => {
                if self.close(placed, closing) {
                    self.last_good = Some(at);
                    Last::Ok(at)
                } else {
                    Last::Other
                }
            }
            Verdict::Unknown { reason, closes, .. } => {
                if let Some(closing) = closes {
                    self.close(placed, closing);
                }
                self.update_details(placed);
                self.add_gap(
                    placed.epoch,
                    placed.epoch,
                    placed.why.unwrap_or(reason.into()).name(),
                );
                Last::Other
            }
            Verdict::NotApplicable(closes) => {
                if self.is_open() {
                    let no_longer = || Closing::ended("the check no longer applies to it");
                    self.close(placed, closes.unwrap_or_else(no_longer));
                }
                Last::Other
            }
        };
    }

    /// The subject was deleted, and the next verdict is on a new one of the same name.
    pub(super) fn recreated(&mut self, placed: &PlacedVerdict<'_>) {
        self.close(placed, Closing::ended("it was deleted and recreated"));
    }

    /// Adds an epoch in which the check gave no verdict on the subject.
    pub(super) fn not_judged(&mut self, epoch: usize, why: Why) {
        self.add_to_run(epoch, UNKNOWN);
        self.add_gap(epoch, epoch, why.name());
        self.last = Last::Other;
    }

    /// Epochs of other tracks may lie between two verdicts on the subject. They do not end a run:
    /// otherwise there would be as many runs as epochs.
    fn add_to_run(&mut self, epoch: usize, verdict: &'static str) {
        match self.verdicts.last_mut() {
            Some(run) if run.2 == verdict => run.1 = epoch,
            _ => {
                // Most subjects are always good, so room for one run is enough.
                self.verdicts.reserve_exact(1);
                self.verdicts.push(VerdictRun(epoch, epoch, verdict));
            }
        }
    }

    /// Adds a gap to the open interval, if there is one.
    pub(super) fn add_gap(&mut self, from: usize, to: usize, reason: &str) {
        let Some(open) = &mut self.open else { return };
        match open.gaps.last_mut() {
            // Two steps without a recording stay two, because the epoch between them was recorded.
            Some(gap) if gap.reason == reason && reason != NOT_RECORDED && gap.to + 1 >= from => {
                gap.to = gap.to.max(to);
            }
            _ => open.gaps.push(Gap { from, to, reason: reason.to_owned() }),
        }
    }

    fn open_or_extend(&mut self, placed: &PlacedVerdict<'_>, draft: FindingDraft) {
        let severity = draft.severity;
        let moment = moment((placed.epoch, placed.time));
        let change = |draft: &FindingDraft| Change {
            moment: moment.clone(),
            severity,
            face: draft.key_fields.clone(),
        };
        let Some(open) = &mut self.open else {
            let first = change(&draft);
            let last_good = self.last_good.map(self::moment);
            let open = OpenInterval::new(first, draft, placed.track, &self.last, last_good);
            self.open = Some(Box::new(open));
            return;
        };
        if open.draft.severity != severity || open.draft.key_fields != draft.key_fields {
            open.changes.push(change(&draft));
        }
        let claim = draft.claim.after(&open.draft.claim);
        open.draft = FindingDraft { claim, ..draft };
        open.last_seen = moment;
        open.tracks.insert(placed.track);
    }

    /// Updates the details of an open interval that cannot be judged. Only a track that saw the finding
    /// may do so: another one may mean an interval of its own.
    fn update_details(&mut self, placed: &PlacedVerdict<'_>) {
        if let (Some(open), Some(details)) = (&mut self.open, placed.updated_details)
            && open.tracks.contains(&placed.track)
        {
            open.draft.details.clone_from(details);
        }
    }

    /// Closes the open interval, and returns whether none is open now. Only a track that saw the finding
    /// may close it, or one that sees all members concerned: a collector with a narrower view calls the
    /// subject good because it does not see the bad part.
    fn close(&mut self, placed: &PlacedVerdict<'_>, closing: Closing) -> bool {
        let Some(mut open) = self.open.take() else { return true };
        let is_seen = |member: &SmolStr| placed.members.binary_search(member).is_ok();
        if !open.tracks.contains(&placed.track) && !open.draft.members.iter().all(is_seen) {
            self.open = Some(open);
            return false;
        }
        if let Some(details) = placed.updated_details {
            open.draft.details.clone_from(details);
        }
        let last_bad = match &self.last {
            Last::Finding(at) => Some(moment(*at)),
            _ => None,
        };
        let moment = moment((placed.epoch, placed.time));
        let closed = Closed { moment, how: closing.how, last_bad, because: closing.because };
        self.closed.push(Interval { open: *open, closed: Some(closed) });
        true
    }

    /// All intervals in order, each with the number of those before it, and all verdicts.
    pub(super) fn finish(self) -> (Vec<(usize, Interval)>, Vec<VerdictRun>) {
        let open = self.open.map(|open| Interval { open: *open, closed: None });
        let before = self.forgotten as usize;
        let all = self.closed.into_iter().chain(open).enumerate();
        (all.map(|(at, interval)| (before + at, interval)).collect(), self.verdicts)
    }

    /// Forgets what is over.
    pub(super) fn forget(&mut self) {
        self.forgotten += u32::try_from(self.closed.len()).unwrap_or(u32::MAX);
        self.closed.clear();
        let last = self.verdicts.len().saturating_sub(1);
        self.verdicts.drain(..last);
    }

    /// Whether a finding opened, changed or closed in this epoch.
    pub(super) fn has_news(&self, epoch: usize) -> bool {
        let changed = |open: &OpenInterval| {
            open.changes.last().is_some_and(|change| change.moment.epoch == epoch)
        };
        self.open.as_deref().is_some_and(changed) || !self.closed.is_empty()
    }

    /// The epoch in which the open finding began.
    pub(super) fn open_since(&self) -> Option<usize> {
        self.open.as_ref().map(|open| open.opened.moment.epoch)
    }
}

impl OpenInterval {
    fn new(
        first: Change,
        draft: FindingDraft,
        track: usize,
        last: &Last,
        last_good: Option<Moment>,
    ) -> Self {
        let last_ok = match last {
            Last::Ok(at) => Some(moment(*at)),
            _ => None,
        };
        let moment = first.moment.clone();
        Self {
            opened: Opened {
                moment: moment.clone(),
                at_or_before: last_ok.is_none(),
                last_ok,
                last_good,
            },
            last_seen: moment,
            gaps: Vec::new(),
            changes: vec![first],
            first_claim: Box::new(draft.claim.clone()),
            draft,
            tracks: BTreeSet::from([track]),
        }
    }
}
