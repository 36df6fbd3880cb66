//! `OPT_PLACE_001`: many clients of an account are in a cluster without any of its streams.

use std::collections::BTreeSet;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{AccountCounters, account::counters, stream};
use nats_hindsight_snapshot::Endpoint;

use super::placement::{RATE, Traffic, WINDOW, clients_by_cluster};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Counted, Gain, Judged, ON_ACCOUNT_TRAFFIC, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::{bytes, number};

pub(super) static CHECK: Check = Check {
    code: "OPT_PLACE_001",
    slug: "cross-cluster-stream-access",
    title: "many clients of an account are in a cluster without any of its streams",
    severity: Severity::Info,
    category: "Performance",
    required: &[&[Endpoint::ACCOUNT_STATZ], &[Endpoint::JSZ]],
    thresholds: &[&CLIENTS, &RATE, &WINDOW],
    scan: scan::<CrossClusterStreamAccess>().finds(Trouble::RemoteClients).role(Role::Advice),
    page: include_str!("opt_place_001_cross_cluster_stream_access.md"),
    ..ON_ACCOUNT_TRAFFIC
};

static CLIENTS: Threshold =
    Threshold::count("clients", 10, "connections in such a cluster from which it is judged");

struct CrossClusterStreamAccess;

impl RowCheck for CrossClusterStreamAccess {
    type Table = AccountCounters;
    type Past = Traffic;
    const COLUMNS: &'static [&'static Declared] = &[
        counters::CLIENTS.declared(),
        counters::SENT_GATEWAY_BYTES.declared(),
        counters::RECEIVED_GATEWAY_BYTES.declared(),
        counters::ID.declared(),
        stream::CLUSTER.declared(),
    ];

    fn judge(seen: &Seen<'_, AccountCounters>, traffic: &mut Traffic, at: &Judging<'_>) -> Judged {
        let Some(mut remote) = clients_by_cluster(seen)? else { return Ok(Outcome::NotApplicable) };
        let homes: BTreeSet<&str> =
            seen.streams()?.filter_map(|row| Some(row.text(stream::CLUSTER)?.as_str())).collect();
        if homes.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        remote.retain(|cluster, count| {
            !homes.contains(cluster) && *count >= at.settings.count(&CLIENTS)
        });
        if remote.is_empty() {
            *traffic = Traffic::default();
            return Ok(Outcome::Ok);
        }
        let crossed = |one: &Counted| {
            Ok([one
                .get(counters::SENT_GATEWAY_BYTES)?
                .saturating_add(one.get(counters::RECEIVED_GATEWAY_BYTES)?)])
        };
        let servers = seen.servers()?.iter().filter(|one| remote.contains_key(one.cluster()));
        let rate = traffic.add(servers, crossed, |[crossed]| (crossed, crossed), at)?.rate();
        if rate < at.settings.count(&RATE) {
            return Ok(Outcome::Ok);
        }
        let (clusters, count): (Vec<&str>, u64) = (
            remote.keys().copied().collect(),
            remote.values().copied().fold(0, u64::saturating_add),
        );
        let step = Phrase::from("mirror the streams of ")
            .subject()
            .text(" into ")
            .names(&clusters)
            .text(", or move those clients");
        let claim = Claim::new(Verb::HAVE, "clients far from its streams", step).run(Command::new("nats stream report"))
.detail(Phrase::from(format!("{} in ", number(count))).names(&clusters).text(&format!(", {}/s over gateways", bytes(rate))))
.concluded("the clients there cause gateway traffic, but no reply says whether it is that of JetStream");
        Bad::of(Severity::Info, claim)
            .gain(rate, Gain::Traffic)
            .columns(Vec::new())
            .facts(seen.facts_of_all(&Self::COLUMNS[..2]))
            .into()
    }
}
