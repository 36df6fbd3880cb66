//! How much of a limit is used.

use std::sync::Arc;

use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Cell, Column};

use super::{Bad, Hidden, Judged, Outcome, Seen};
use crate::report::Subject;
use crate::settings::Threshold;
use crate::verdict::{Judging, Reading};
use crate::words;

/// Points below the threshold at which a level closes.
const CLOSES_BELOW: u64 = 5;

/// Whether a level was reached in the epoch before.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Open(pub(crate) bool);

impl Open {
    /// Whether a share in percent, which may be a fraction, reaches a threshold.
    pub(crate) fn reaches(&mut self, share: f64, percent: u64) -> bool {
        self.0 = share >= self.threshold(percent) as f64;
        self.0
    }

    fn threshold(self, percent: u64) -> u64 {
        if self.0 { percent.saturating_sub(CLOSES_BELOW) } else { percent }
    }
}

/// How much of a limit is used. It opens at its threshold and closes five points below, so that a
/// value that moves around the threshold is one finding.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Level {
    used: u64,
    limit: u64,
}

impl Level {
    /// The level under a limit; 0 and -1 mean that there is none.
    pub(crate) fn of(used: u64, limit: i64) -> Self {
        Self { used, limit: u64::try_from(limit).unwrap_or(0) }
    }

    /// The level in two columns of JetStream on a server. One without JetStream has no limit.
    pub(crate) fn of_jetstream(
        server: &Seen<'_, Server>,
        used: Column<Server, u64>,
        limit: Column<Server, i64>,
    ) -> Result<Self, Hidden> {
        let row = server.row()?;
        if *row.cell(server::JETSTREAM.declared()) == Cell::Absent {
            return Ok(Self::of(0, 0));
        }
        Ok(Self::of(row.get(used)?, row.get(limit)?))
    }

    /// This level or another one under the same limit, whichever is higher.
    pub(crate) fn or_higher(self, other: Self) -> Self {
        Self { used: self.used.max(other.used), ..self }
    }

    /// Notes the level for the curve of a finding. `reading` makes a reading of what is used, and `setting` is the
    /// name of the limit.
    pub(crate) fn measured(
        self,
        subject: &Arc<Subject>,
        (reading, setting): (impl FnOnce(u64) -> Reading, &'static str),
        at: &Judging<'_>,
    ) -> Self {
        if self.limit > 0 {
            at.measure(subject, reading(self.used).limit(setting, self.limit));
        }
        self
    }

    /// What is used and its limit: `90 of 100 messages`, or `977 KiB of 1 MiB` if the unit is `bytes`.
    pub(crate) fn of_limit(self, unit: &str) -> String {
        if unit == "bytes" {
            return format!("{} of {}", words::bytes(self.used), words::bytes(self.limit));
        }
        format!("{} of {} {unit}", words::number(self.used), words::number(self.limit))
    }

    /// The same with the share: `90 of 100 messages, 90 %`.
    pub(crate) fn in_words(self, unit: &str) -> String {
        format!("{}, {} %", self.of_limit(unit), self.percent())
    }

    /// The used share in percent, rounded down.
    pub(crate) fn percent(self) -> u64 {
        let percent = u128::from(self.used) * 100 / u128::from(self.limit.max(1));
        u64::try_from(percent).unwrap_or(u64::MAX)
    }

    /// Whether more is used than there is.
    pub(crate) fn is_exceeded(self) -> bool {
        self.used > self.limit
    }

    /// Whether the level is reached; `None` without a limit.
    pub(crate) fn is_reached(self, percent: u64, open: &mut Open) -> Option<bool> {
        let percent = u128::from(open.threshold(percent));
        let reached = u128::from(self.used) * 100 >= u128::from(self.limit) * percent;
        open.0 = reached && self.limit > 0;
        (self.limit > 0).then_some(reached)
    }

    /// Judges the level against a threshold in percent. `bad` says what is wrong.
    pub(crate) fn judge(
        self,
        threshold: &Threshold,
        open: &mut Open,
        at: &Judging<'_>,
        bad: impl FnOnce(Self) -> Bad,
    ) -> Judged {
        match self.is_reached(at.settings.count(threshold), open) {
            None => Ok(Outcome::NotApplicable),
            Some(false) => Ok(Outcome::Ok),
            Some(true) => bad(self).into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Level, Open};

    #[test]
    fn a_level_closes_five_points_below_where_it_opens() {
        let reached = |used, open| Level::of(used, 1000).is_reached(90, &mut Open(open)).unwrap();
        assert_eq!([reached(899, false), reached(900, false)], [false, true]);
        assert_eq!([reached(849, true), reached(850, true)], [false, true]);
        let reaches = |share, open| Open(open).reaches(share, 90);
        assert_eq!([reaches(89.9, false), reaches(90.0, false)], [false, true]);
        assert_eq!([reaches(84.9, true), reaches(85.0, true)], [false, true]);
        assert_eq!(Level::of(5, -1).is_reached(90, &mut Open(false)), None);
        assert_eq!(Level::of(u64::MAX, i64::MAX).percent(), 200);
    }
}
