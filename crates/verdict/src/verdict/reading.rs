//! The number that a check judges, in one epoch.

use crate::report::Unit;

/// What a check measured of a subject, and what it holds that against.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Reading {
    /// What is measured, in lower case: `file storage`, `ack pending`, `route RTT`.
    pub name: &'static str,
    /// The unit of the value and of the limit.
    pub unit: Unit,
    /// The value.
    pub value: f64,
    /// The setting that limits it, with its value.
    pub limit: Option<(&'static str, f64)>,
}

impl Reading {
    /// A number in any unit. For a counter, measure what is new or its rate.
    pub const fn new(name: &'static str, unit: Unit, value: f64) -> Self {
        Self { name, unit, value, limit: None }
    }

    /// A number of things.
    pub const fn count(name: &'static str, value: u64) -> Self {
        Self::new(name, Unit::Count, value as f64)
    }

    /// A size.
    pub const fn bytes(name: &'static str, value: u64) -> Self {
        Self::new(name, Unit::Bytes, value as f64)
    }

    /// A duration.
    pub const fn nanoseconds(name: &'static str, value: u64) -> Self {
        Self::new(name, Unit::Nanoseconds, value as f64)
    }

    /// The same with its limit, in the same unit: a setting such as `max_bytes`, or `threshold` for one of the
    /// check. A limit of 0 is none.
    #[must_use]
    pub const fn limit(self, setting: &'static str, value: u64) -> Self {
        Self { limit: if value == 0 { None } else { Some((setting, value as f64)) }, ..self }
    }
}
