//! `CONSUMER_009`: a consumer has had no delivery within its last-delivery-critical threshold.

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
    code: "CONSUMER_009",
    slug: "consumer-last-delivery",
    title: "a consumer has had no delivery within its last-delivery-critical threshold",
    severity: Severity::Critical,
    category: "Health",
    scan: scan::<Watched<Longest<ConsumerLastDelivery>>>().finds(Trouble::ConsumerBacklog),
    page: include_str!("consumer_009_consumer_last_delivery.md"),
    ..ON_CONSUMERS
};

struct ConsumerLastDelivery;

impl Event for ConsumerLastDelivery {
    const KEY: &'static Key = &monitor::LAST_DELIVERY;
    const AT: Column<Consumer, Timestamp> = consumer::DELIVERED_AT;
    const WHAT: &'static str = "delivery";
    const READING: &'static str = "time since the last delivery";
}
