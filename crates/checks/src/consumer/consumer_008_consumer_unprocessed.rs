//! `CONSUMER_008`: a consumer has reached its unprocessed-critical threshold.

use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use super::limits::{Most, Number};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::monitor::{self, Key, Watched};
use crate::kit::{ON_CONSUMERS, scan};
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_008",
    slug: "consumer-unprocessed",
    title: "a consumer has reached its unprocessed-critical threshold",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<Watched<Most<ConsumerUnprocessed>>>()
        .finds(Trouble::ConsumerBacklog)
        .marks("unprocessed"),
    page: include_str!("consumer_008_consumer_unprocessed.md"),
    ..ON_CONSUMERS
};

struct ConsumerUnprocessed;

impl Number for ConsumerUnprocessed {
    const KEY: &'static Key = &monitor::UNPROCESSED;
    const COLUMN: Column<Consumer, u64> = consumer::PENDING;
    const WHAT: (&'static str, &'static str) = ("unprocessed message", "unprocessed messages");
    const STEP: [&'static str; 2] =
        ["check that the clients of ", " are running, and add more if they cannot keep up"];
}
