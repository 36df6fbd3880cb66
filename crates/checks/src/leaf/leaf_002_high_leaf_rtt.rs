//! `LEAF_002`: a leafnode connection has a high RTT.

use std::time::Duration;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Leaf;
use nats_hindsight_model::rows::tables::link::leaf;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_LEAFS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "LEAF_002",
    slug: "high-leaf-rtt",
    title: "a leafnode connection has a high RTT",
    severity: Severity::Info,
    category: "Performance",
    thresholds: &[&RTT],
    scan: scan::<HighLeafRtt>().finds(Trouble::Latency),
    page: include_str!("leaf_002_high_leaf_rtt.md"),
    ..ON_LEAFS
};

static RTT: Threshold = Threshold::millis("rtt", 100, "RTT at which it is reported");

struct HighLeafRtt;

impl RowCheck for HighLeafRtt {
    type Table = Leaf;
    /// The first round trip that was measured.
    type Past = Option<Duration>;
    const COLUMNS: &'static [&'static Declared] = &[
        leaf::NAME.declared(),
        leaf::IS_SPOKE.declared(),
        leaf::IP.declared(),
        leaf::RTT.declared(),
    ];

    fn judge(node: &Seen<'_, Leaf>, first: &mut Option<Duration>, at: &Judging<'_>) -> Judged {
        // One busy connection is no distance, so the shortest round trip counts.
        let measured = node.of_each(leaf::RTT)?.into_iter().filter(|rtt| !rtt.value.is_zero());
        let Some(rtt) = measured.min_by_key(|rtt| rtt.value) else {
            return Err(Reason::NotMeasured.into());
        };
        let first = *first.get_or_insert(rtt.value);
        let most = at.settings.count(&RTT);
        let reading = Reading::nanoseconds(
            "leafnode RTT",
            u64::try_from(rtt.value.as_nanos()).unwrap_or(u64::MAX),
        );
        at.measure(node.subject(), reading.limit("threshold", most.saturating_mul(1_000_000)));
        if rtt.value.as_millis() < u128::from(most) {
            return Ok(Outcome::Ok);
        }
        let millis = |rtt: Duration| u64::try_from(rtt.as_millis()).unwrap_or(u64::MAX);
        let step = Phrase::from("check the network path of ")
            .subject()
            .text(", and use a closer hub if there is one");
        let measured = format!("{} ms (threshold {most} ms)", millis(rtt.value));
        let claim = Claim::new(Verb::HAVE, "a high RTT to the hub", step)
            .run(Command::new("nats server report leafnodes"))
            .detail(measured.as_str());
        let summary = format!("the RTT between the hub and the leaf node is {measured}");
        Bad::new(Severity::Info, claim, summary)
            .columns(Vec::new())
            .detail("rtt_ms", millis(rtt.value))
            .detail("first_rtt_ms", millis(first))
            .facts(rtt.fact)
            .into()
    }
}
