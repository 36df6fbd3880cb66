//! `CONSUMER_007`: a consumer has reached its waiting-critical threshold.

use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use super::limits::{Most, Number};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::monitor::{self, Key, Watched};
use crate::kit::{ON_CONSUMERS, scan};
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_007",
    slug: "consumer-waiting",
    title: "a consumer has reached its waiting-critical threshold",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<Watched<Most<ConsumerWaiting>>>().finds(Trouble::HighCount).marks("waiting"),
    page: include_str!("consumer_007_consumer_waiting.md"),
    ..ON_CONSUMERS
};

struct ConsumerWaiting;

impl Number for ConsumerWaiting {
    const KEY: &'static Key = &monitor::WAITING;
    const COLUMN: Column<Consumer, u64> = consumer::WAITING;
    const WHAT: (&'static str, &'static str) = ("waiting pull", "waiting pulls");
    const STEP: [&'static str; 2] = [
        "check whether the clients of ",
        " send new pull requests before earlier ones are answered or expire",
    ];
}
