//! `OPT_PLACE_002`: a consumer is in another cluster than most clients of its account.
//!
//! It judges the rows of consumers by those of their accounts.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{AccountCounters, Consumer, account::counters, consumer};
use nats_hindsight_snapshot::Endpoint;

use super::placement::clients_by_cluster;
use crate::check::{Check, Follow, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Entries, Hidden, Judged, ON_ACCOUNT_TRAFFIC, Outcome, Seen, report};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_PLACE_002",
    slug: "consumer-leader-not-co-located",
    title: "a consumer is in another cluster than most clients of its account",
    severity: Severity::Info,
    category: "Performance",
    subject: "consumer",
    required: &[&[Endpoint::ACCOUNT_STATZ], &[Endpoint::JSZ]],
    thresholds: &[&CLIENTS],
    scan: Scan::follow::<ConsumerLeaderNotCoLocated>()
        .finds(Trouble::RemoteClients)
        .role(Role::Advice),
    page: include_str!("opt_place_002_consumer_leader_not_co_located.md"),
    ..ON_ACCOUNT_TRAFFIC
};

static CLIENTS: Threshold =
    Threshold::count("clients", 10, "connections in the other cluster from which it is reported");

struct ConsumerLeaderNotCoLocated;

impl Follow for ConsumerLeaderNotCoLocated {
    type Facts = (Arc<Entries<Consumer>>, Arc<Entries<AccountCounters>>);
    type State = ();
    const COLUMNS: &'static [&'static Declared] =
        &[counters::CLIENTS.declared(), counters::ID.declared(), consumer::LEADER.declared()];

    fn observe(view: &View<'_>) -> Self::Facts {
        (Entries::of_streams(view), view.shared(|| Entries::of(view)))
    }

    fn judge((): &mut (), (consumers, accounts): &Self::Facts, out: &mut Judging<'_>) {
        // Most systems have one cluster, and their consumers get no verdict.
        let spread = accounts.iter().filter_map(|one| {
            Some((one.subject().named("account_id")?, (clients_by_cluster(&one).transpose()?, one)))
        });
        let spread: BTreeMap<&str, _> = spread.collect();
        let missing = if accounts.attendance.has_several_clusters() {
            accounts.missing_servers()
        } else {
            None
        };
        if spread.is_empty() && missing.is_none() {
            return;
        }
        for one in consumers.iter() {
            let Some((clusters, account)) =
                one.subject().named("account_id").and_then(|id| spread.get(id))
            else {
                if let Some(missing) = &missing {
                    report(Arc::clone(one.subject()), Err(missing.clone()), out);
                }
                continue;
            };
            let judged = clusters
                .as_ref()
                .map_err(Hidden::clone)
                .and_then(|clusters| judge(&one, account, clusters, out));
            report(Arc::clone(one.subject()), judged, out);
        }
    }
}

fn judge(
    seen: &Seen<'_, Consumer>,
    account: &Seen<'_, AccountCounters>,
    clusters: &BTreeMap<&str, u64>,
    at: &Judging<'_>,
) -> Judged {
    let row = seen.row()?;
    // A mirror is there to serve the clients near it, and the server places the consumers of MQTT.
    if matches!(StreamRole::of(&row.above()), StreamRole::Mirror | StreamRole::Mqtt) {
        return Ok(Outcome::NotApplicable);
    }
    let own = seen
        .subject()
        .named("cluster")
        .and_then(|cluster| clusters.get(cluster))
        .copied()
        .unwrap_or(0);
    let all = clusters.values().copied().fold(0, u64::saturating_add);
    let busiest = clusters.iter().max_by_key(|(_, count)| **count);
    let is_far = |(_, most): &(_, &u64)| {
        own.saturating_mul(2) < all && **most > own && **most >= at.settings.count(&CLIENTS)
    };
    let Some((cluster, most)) = busiest.filter(is_far) else { return Ok(Outcome::Ok) };
    let step = Phrase::from("if the clients of ")
        .subject()
        .text(" are in ")
        .name(cluster)
        .text(", mirror or move its stream there");
    let claim = Claim::new(Verb::BE, "far from most clients of its account", step)
        .run(Command::new("nats consumer info {stream} {consumer}"))
        .detail(
            Phrase::from(format!("{} of {} connections are in ", number(*most), number(all)))
                .name(cluster),
        )
        .concluded("no reply says which connections read from it");
    let facts = seen.facts(&row, &[consumer::LEADER.declared()]);
    Bad::of(Severity::Info, claim)
        .detail("busiest", *cluster)
        .facts(facts)
        .facts(account.facts_of_all(&[counters::CLIENTS.declared()]))
        .into()
}
