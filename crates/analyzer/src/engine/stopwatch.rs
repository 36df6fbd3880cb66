//! Lets a caller measure the stages of a run. The engine itself has no clock.

/// A part of the work. Those of a check have its code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// Work that belongs to no check.
    Shared(&'static str),
    /// A check takes its facts from an epoch. This includes the joins that no earlier check needed.
    Observe(&'static str),
    /// A check judges those facts.
    Judge(&'static str),
    /// Its verdicts become intervals.
    Fold(&'static str),
}

/// Is called when a stage begins. What it returns is called when the stage ends.
pub type StartStage = fn(Stage) -> Box<dyn FnOnce()>;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Stopwatch(pub(crate) Option<StartStage>);

impl Stopwatch {
    pub(super) fn time<R>(self, stage: Stage, work: impl FnOnce() -> R) -> R {
        let stop = self.0.map(|start| start(stage));
        let result = work();
        if let Some(stop) = stop {
            stop();
        }
        result
    }
}
