//! `SERVER_018`: a gateway has a high RTT.

use std::time::Duration;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::OutboundGateway;
use nats_hindsight_model::rows::tables::link::{gateways, outbound};

use super::links::rtt_reading;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Judged, ON_GATEWAYS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_018",
    slug: "high-gateway-rtt",
    title: "a gateway has a high RTT",
    severity: Severity::Info,
    category: "Performance",
    thresholds: &[&RTT],
    scan: scan::<HighGatewayRtt>().finds(Trouble::Latency),
    page: include_str!("server_018_high_gateway_rtt.md"),
    ..ON_GATEWAYS
};

static RTT: Threshold = Threshold::millis("rtt", 300, "gateway RTT at which it is reported");

struct HighGatewayRtt;

impl RowCheck for HighGatewayRtt {
    type Table = OutboundGateway;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[gateways::LISTED.declared(), outbound::NAME.declared(), outbound::RTT.declared()];

    fn judge(gateway: &Seen<'_, OutboundGateway>, (): &mut (), at: &Judging<'_>) -> Judged {
        let measured = || gateway.links().filter_map(|link| Some((link.rtt(outbound::RTT)?, link)));
        let Some((rtt, link)) = measured().min_by_key(|(rtt, _)| *rtt) else {
            gateway.all_tell()?;
            return Err(Reason::NotMeasured.into());
        };
        let threshold_ms = at.settings.count(&RTT);
        let threshold = Duration::from_millis(threshold_ms);
        at.measure(gateway.subject(), rtt_reading("gateway RTT", rtt, threshold));
        if rtt < threshold {
            return Ok(Outcome::Ok);
        }
        let (rtt_ms, count) =
            (u64::try_from(rtt.as_millis()).unwrap_or(u64::MAX), measured().count());
        let step = Phrase::from("check whether the distance explains the RTT of ").subject();
        let claim = Claim::new(Verb::HAVE, "a high RTT", step)
            .run(Command::new("nats server report gateways --cluster={cluster}"))
            .then("if it does, run latency-sensitive services and mirrors in both clusters")
            .detail(format!("{rtt_ms} ms (threshold {threshold_ms} ms)"))
            .in_part_if_silent(gateway.all_tell().err().map_or(0, |hidden| hidden.by().len()))
            // Where several servers measured it, a busy one does not explain the shortest way.
            .related(Relation::Implicated, (count == 1).then(|| gateway.seat_of(&link)));
        let summary = format!(
            "the RTT to the remote cluster is at least {rtt_ms} ms (threshold {threshold_ms} ms)"
        );
        Bad::new(Severity::Info, claim, summary)
            .columns(Vec::new())
            .detail("rtt_ms", rtt_ms)
            .detail("server", link.server.as_str())
            .detail("measured_by", count)
            .facts([link.fact("round trip", outbound::RTT.declared())])
            .into()
    }
}
