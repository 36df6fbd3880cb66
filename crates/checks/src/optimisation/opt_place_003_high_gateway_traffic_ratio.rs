//! `OPT_PLACE_003`: much of the traffic of an account crosses gateways.

use nats_hindsight_model::rows::tables::{AccountCounters, Server, account::counters, server};
use nats_hindsight_model::rows::{Declared, KeptRow};

use super::placement::{RATE, Traffic, WINDOW, clients_by_cluster};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Bad, Counted, Gain, Hidden, Judged, ON_ACCOUNT_TRAFFIC, Outcome, RowCheck, Seen, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "OPT_PLACE_003",
    slug: "high-gateway-traffic-ratio",
    title: "much of the traffic of an account crosses gateways",
    severity: Severity::Info,
    category: "Performance",
    thresholds: &[&SHARE, &RATE, &WINDOW],
    scan: scan::<HighGatewayTrafficRatio>().finds(Trouble::GatewayTraffic).role(Role::Advice),
    page: include_str!("opt_place_003_high_gateway_traffic_ratio.md"),
    ..ON_ACCOUNT_TRAFFIC
};

static SHARE: Threshold =
    Threshold::percent("share", 30, "share of the traffic over gateways at which it is reported");

struct HighGatewayTrafficRatio;

impl RowCheck for HighGatewayTrafficRatio {
    type Table = AccountCounters;
    type Past = Traffic;
    const COLUMNS: &'static [&'static Declared] = &[
        counters::SENT_GATEWAY_BYTES.declared(),
        counters::SENT_BYTES.declared(),
        counters::SENT_ROUTE_BYTES.declared(),
        counters::SENT_LEAF_BYTES.declared(),
        counters::RECEIVED_BYTES.declared(),
        counters::RECEIVED_GATEWAY_BYTES.declared(),
        counters::RECEIVED_ROUTE_BYTES.declared(),
        counters::RECEIVED_LEAF_BYTES.declared(),
        counters::CLIENTS.declared(),
        counters::ID.declared(),
        server::GATEWAYS.declared(),
    ];

    fn judge(seen: &Seen<'_, AccountCounters>, traffic: &mut Traffic, at: &Judging<'_>) -> Judged {
        if clients_by_cluster(seen)?.is_none() && !seen.servers()?.iter().any(has_gateways) {
            return Ok(Outcome::NotApplicable);
        }
        let grown = traffic.add(
            seen.servers()?.iter(),
            counted,
            |[crossed, sent, received]| (crossed, sent.max(received)),
            at,
        )?;
        if grown.rate() < at.settings.count(&RATE) || grown.percent() < at.settings.count(&SHARE) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("move the clients of ")
            .subject()
            .text(" closer to their streams and services, or add mirrors");
        let claim = Claim::new(
            Verb::state("sends", "send", "sent"),
            "much of its traffic over gateways",
            step,
        )
        .run(Command::new("nats server account info {account_id}"))
        .detail(format!("{} %, {}/s", grown.percent().min(100), bytes(grown.rate())));
        Bad::of(Severity::Info, claim)
            .gain(grown.rate(), Gain::Traffic)
            .columns(Vec::new())
            .facts(seen.facts_of_all(&Self::COLUMNS[..1]))
            .into()
    }
}

/// The bytes that a server sent over gateways, sent to clients and received from clients. The totals count a message
/// again on every server that it passes.
fn counted(one: &Counted) -> Result<[u64; 3], Hidden> {
    let of_clients = |all, links: [_; 3]| {
        links.into_iter().try_fold(one.get(all)?, |left, link| {
            Ok::<_, Hidden>(left.saturating_sub(one.get(link)?))
        })
    };
    Ok([
        one.get(counters::SENT_GATEWAY_BYTES)?,
        of_clients(
            counters::SENT_BYTES,
            [counters::SENT_GATEWAY_BYTES, counters::SENT_ROUTE_BYTES, counters::SENT_LEAF_BYTES],
        )?,
        of_clients(
            counters::RECEIVED_BYTES,
            [
                counters::RECEIVED_GATEWAY_BYTES,
                counters::RECEIVED_ROUTE_BYTES,
                counters::RECEIVED_LEAF_BYTES,
            ],
        )?,
    ])
}

/// Whether a server is configured with other clusters, which may not have answered.
fn has_gateways(one: &Counted) -> bool {
    let varz = one.varz.as_ref().and_then(KeptRow::row::<Server>);
    varz.is_some_and(|row| row.get(server::GATEWAYS).is_ok_and(|all| !all.is_empty()))
}
