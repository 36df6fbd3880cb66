//! `CONSUMER_011`: a consumer has reached its redelivery-critical threshold.

use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use super::limits::{Most, Number};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::monitor::{self, Key, Watched};
use crate::kit::{ON_CONSUMERS, scan};
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_011",
    slug: "consumer-redelivery",
    title: "a consumer has reached its redelivery-critical threshold",
    severity: Severity::Critical,
    category: "Errors",
    scan: scan::<Watched<Most<ConsumerRedelivery>>>()
        .finds(Trouble::Redelivery)
        .marks("redelivered"),
    page: include_str!("consumer_011_consumer_redelivery.md"),
    ..ON_CONSUMERS
};

struct ConsumerRedelivery;

impl Number for ConsumerRedelivery {
    const KEY: &'static Key = &monitor::REDELIVERY;
    const COLUMN: Column<Consumer, u64> = consumer::REDELIVERED;
    const WHAT: (&'static str, &'static str) = ("redelivered message", "redelivered messages");
    const STEP: [&'static str; 2] =
        ["check whether the clients of ", " fail, nak, or take longer than ack_wait"];
}
