//! `CONSUMER_006`: a consumer has reached its outstanding-ack-critical threshold.

use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use super::limits::{Most, Number};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::monitor::{self, Key, Watched};
use crate::kit::{ON_CONSUMERS, scan};
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_006",
    slug: "consumer-outstanding-ack",
    title: "a consumer has reached its outstanding-ack-critical threshold",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<Watched<Most<ConsumerOutstandingAck>>>()
        .finds(Trouble::ConsumerBacklog)
        .marks("ack_pending"),
    page: include_str!("consumer_006_consumer_outstanding_ack.md"),
    ..ON_CONSUMERS
};

struct ConsumerOutstandingAck;

impl Number for ConsumerOutstandingAck {
    const KEY: &'static Key = &monitor::OUTSTANDING_ACK;
    const COLUMN: Column<Consumer, u64> = consumer::ACK_PENDING;
    const WHAT: (&'static str, &'static str) = ("outstanding ack", "outstanding acks");
    const STEP: [&'static str; 2] =
        ["check that the clients of ", " ack every message that they process"];
}
