//! `CONSUMER_007`: more clients wait for a consumer than its owner allows.

use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use super::limits::{Most, Number};
use crate::check::Check;
use crate::kit::monitor::{self, Key, Watched};
use crate::kit::{ON_CONSUMERS, scan};
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_007",
    slug: "consumer-waiting",
    title: "more clients wait for a consumer than its owner allows",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<Watched<Most<ConsumerWaiting>>>(),
    page: include_str!("consumer_007_consumer_waiting.md"),
    ..ON_CONSUMERS
};

struct ConsumerWaiting;

impl Number for ConsumerWaiting {
    const KEY: &'static Key = &monitor::WAITING;
    const COLUMN: Column<Consumer, u64> = consumer::WAITING;
    const WHAT: &'static str = "waiting requests";
    const STEP: [&'static str; 2] =
        ["find the programs that read from ", " and ask again before they have an answer"];
}
