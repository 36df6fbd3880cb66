//! Decides which slice to ask for next. The newest comes first: it is the one that an interrupted run should have, and
//! the one that a store is most likely to hold.

use std::time::Duration;

use jiff::SignedDuration;
use nats_hindsight_snapshot::fetched::Period;

use super::failure::Kind;

/// Seconds of the longest slice.
const LONGEST: i64 = 3600;
/// A slice of this many seconds does not time out because of its length.
const SHORT: i64 = 60;
/// The run ends when this many seconds of history in a row have failed.
const MAX_GAP: i64 = 6 * LONGEST;
/// The JSON of a slice should not be larger, because `analyze` holds whole slices in memory.
const TARGET_BYTES: u64 = 150_000_000;
/// Retries of a slice. One that follows a lost slice has a single one.
const RETRIES: u32 = 3;

/// What follows a failed query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Next {
    Halve,
    Retry(Duration),
    Skip,
    Stop,
}

pub(super) struct Slices {
    /// What is neither fetched nor given up.
    rest: Period,
    /// Seconds of the next slice.
    length: i64,
    retries: u32,
    /// Seconds that were given up since the last reply.
    gap: i64,
    /// Replies since a slice was halved.
    replies: u32,
    /// Replies until a longer slice is tried. It doubles whenever that was in vain.
    patience: u32,
    /// Whether anything suggests that the URL is right.
    reached: bool,
}

impl Slices {
    pub(super) fn new(period: Period) -> Self {
        Self {
            rest: period,
            length: LONGEST,
            retries: 0,
            gap: 0,
            replies: 0,
            patience: 2,
            reached: false,
        }
    }

    pub(super) fn current(&self) -> Option<Period> {
        (self.rest.seconds() > 0).then(|| self.newest(self.length))
    }

    /// The current slice was answered with this many bytes.
    pub(super) fn answered(&mut self, bytes: u64) {
        self.advance(self.length);
        self.reached = true;
        self.gap = 0;
        self.replies += 1;
        if bytes > TARGET_BYTES {
            self.length = (self.length + 1) / 2;
        } else if bytes < TARGET_BYTES / 2 && self.replies.is_multiple_of(self.patience) {
            self.length = LONGEST.min(self.length * 2);
        }
    }

    /// The query for the current slice failed.
    pub(super) fn failed(&mut self, kind: Kind) -> Next {
        self.reached |= kind != Kind::NoApi;
        let length = self.newest(self.length).seconds();
        match kind {
            Kind::Fatal => Next::Stop,
            Kind::NoApi if !self.reached => Next::Stop,
            Kind::TooLarge if length > 1 => self.halve(length),
            Kind::Unfinished if length > SHORT => self.halve(length),
            Kind::TooLarge => self.skip(length),
            _ if self.retries >= if self.gap == 0 { RETRIES } else { 1 } => self.skip(length),
            _ => {
                self.retries += 1;
                Next::Retry(Duration::from_secs(1 << (self.retries - 1)))
            }
        }
    }

    fn halve(&mut self, length: i64) -> Next {
        if self.replies >= self.patience {
            self.patience = self.patience.saturating_mul(2);
        }
        self.replies = 0;
        self.length = (length + 1) / 2;
        Next::Halve
    }

    /// The steps grow with the gap, so that short slices get past a bad hour in a few queries.
    fn skip(&mut self, length: i64) -> Next {
        let step = (self.gap / 2).clamp(length, LONGEST);
        self.advance(step);
        self.gap += step;
        if self.gap < MAX_GAP { Next::Skip } else { Next::Stop }
    }

    fn advance(&mut self, seconds: i64) {
        self.rest.to = self.newest(seconds).from;
        self.retries = 0;
    }

    fn newest(&self, seconds: i64) -> Period {
        let length = SignedDuration::from_secs(seconds.min(self.rest.seconds()));
        Period { from: self.rest.to - length, to: self.rest.to }
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use nats_hindsight_snapshot::fetched::uncovered;

    use super::*;

    const DAY: Period = Period { from: Timestamp::UNIX_EPOCH, to: Timestamp::constant(86_400, 0) };

    struct Walk {
        queries: i64,
        lost_seconds: i64,
    }

    fn walk(store: impl Fn(Period) -> Result<u64, Kind>) -> Walk {
        let (mut slices, mut fetched, mut queries) = (Slices::new(DAY), Vec::new(), 0);
        while let Some(slice) = slices.current() {
            queries += 1;
            match store(slice) {
                Ok(bytes) => {
                    fetched.push(slice);
                    slices.answered(bytes);
                }
                Err(kind) if slices.failed(kind) == Next::Stop => break,
                Err(_) => {}
            }
        }
        Walk {
            queries,
            lost_seconds: uncovered(vec![DAY], fetched).into_iter().map(Period::seconds).sum(),
        }
    }

    #[test]
    fn any_limit_is_found_with_few_refusals_and_no_loss() {
        for limit in [1, 7, 100, 1799, 3600] {
            let walk =
                walk(|slice| if slice.seconds() > limit { Err(Kind::TooLarge) } else { Ok(1) });
            assert_eq!(walk.lost_seconds, 0);
            assert!(walk.queries < 2 * DAY.seconds() / limit + 30, "{limit}");
        }
    }

    #[test]
    fn large_replies_shorten_the_slices() {
        assert_eq!(walk(|slice| Ok(slice.seconds().unsigned_abs() * 60_000)).queries, 1 + 2 * 23);
    }

    #[test]
    fn a_store_that_always_fails_gets_few_queries() {
        for (kind, most) in [
            (Kind::Fatal, 1),
            (Kind::NoApi, 1),
            (Kind::Transient, 14),
            (Kind::Unfinished, 50),
            (Kind::TooLarge, 50),
        ] {
            assert!(walk(|_| Err(kind)).queries <= most, "{kind:?}");
        }
    }

    #[test]
    fn a_bad_hour_does_not_cost_the_hours_before_it() {
        let is_bad =
            |slice: Period| slice.from.as_second() < 39_600 && slice.to.as_second() > 36_000;
        for kind in [Kind::NoApi, Kind::Transient, Kind::Unfinished, Kind::TooLarge] {
            let walk = walk(|slice| if is_bad(slice) { Err(kind) } else { Ok(1) });
            assert!((3600..=5400).contains(&walk.lost_seconds) && walk.queries < 150, "{kind:?}");
        }
    }
}
