//! The language of checks: verdicts, reasons, facts, and [`Judging`] to give them.

mod fact;
mod hearing;
mod judgement;
mod judging;
mod reading;
mod reason;
mod suspicion;
mod why;

pub use crate::report::{Claim, Command, Phrase, Unit, Verb};
pub use fact::{Citation, Fact, entry};
#[doc(hidden)]
pub use hearing::{Episode, Heard, Hearing, Quote};
pub use judgement::{
    Closing, EpochContext, FindingDraft, Judgement, Verdict, millis_between, with_rows,
};
#[doc(hidden)]
pub use judgement::{Plain, Subjects, UNKNOWN};
pub use judging::Judging;
pub use reading::Reading;
pub use reason::Reason;
pub use suspicion::Suspicion;
#[doc(hidden)]
pub use why::Why;

#[doc(hidden)]
pub use crate::renamed::verdict::*;
