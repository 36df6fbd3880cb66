//! `HINT_001 server-lost`: every situation of its page, and its rules.

mod notice;
mod recorded;
mod rows;
mod rules;
mod stalled;

use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::recording::servers::cluster;
use nats_hindsight_tests::recording::times::hours;

pub(crate) const CODE: &str = "HINT_001";

/// Three servers in hourly epochs.
pub(crate) fn hourly(count: usize) -> Recording {
    let age = hours(200);
    let three = [("a1", "2.14.6", age), ("a2", "2.14.6", age), ("a3", "2.14.6", age)];
    cluster(&three).repeat(count, hours(1))
}
