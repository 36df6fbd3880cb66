//! `CONSUMER_010`: a consumer has had no ack within its last-ack-critical threshold.

use jiff::Timestamp;
use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use super::limits::{Event, Longest};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::monitor::{self, Key, Watched};
use crate::kit::{ON_CONSUMERS, scan};
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_010",
    slug: "consumer-last-ack",
    title: "a consumer has had no ack within its last-ack-critical threshold",
    severity: Severity::Critical,
    category: "Health",
    scan: scan::<Watched<Longest<ConsumerLastAck>>>().finds(Trouble::ConsumerBacklog),
    page: include_str!("consumer_010_consumer_last_ack.md"),
    ..ON_CONSUMERS
};

struct ConsumerLastAck;

impl Event for ConsumerLastAck {
    const KEY: &'static Key = &monitor::LAST_ACK;
    const AT: Column<Consumer, Timestamp> = consumer::ACKED_AT;
    const WHAT: &'static str = "ack";
    const READING: &'static str = "time since the last ack";
    const NEEDS_ACKS: bool = true;
}
