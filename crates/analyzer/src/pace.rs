//! The usual time between the epochs of a track, and which steps are unusually long.

use nats_hindsight_model::order::Order as _;

/// A step longer than this many usual steps is a gap in the recording.
const GAP_STEPS: i64 = 3;

/// The usual time between two epochs of a track.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pace {
    /// In milliseconds. There is none with fewer than three steps: either of two could be the usual one.
    usual_ms: Option<i64>,
}

impl Pace {
    /// The median of some steps in milliseconds. If there are two in the middle, the shorter one counts.
    pub fn of(mut steps: Vec<i64>) -> Self {
        steps.order();
        let middle = steps.len().saturating_sub(1) / 2;
        Self { usual_ms: steps.get(middle).copied().filter(|_| steps.len() > 2) }
    }

    /// Whether a step is unusually long.
    pub fn is_gap(self, step_ms: i64) -> bool {
        self.usual_ms.is_some_and(|usual| step_ms > usual.saturating_mul(GAP_STEPS))
    }
}

#[cfg(test)]
mod tests {
    use super::Pace;

    #[test]
    fn a_gap_is_longer_than_three_usual_steps() {
        let pace = Pace::of(vec![60, 200, 10, 50]);
        assert!(!pace.is_gap(150) && pace.is_gap(151), "the usual step is 50");
        let pace = Pace::of(vec![10, 500, 20]);
        assert!(!pace.is_gap(60) && pace.is_gap(500));
        assert!(!Pace::of(vec![1, 900]).is_gap(900), "two steps have no usual one");
        assert!(!Pace::of(Vec::new()).is_gap(i64::MAX));
    }
}
