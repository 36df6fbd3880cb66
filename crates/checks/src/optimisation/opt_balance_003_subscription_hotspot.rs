//! `OPT_BALANCE_003`: a server has far more subscriptions than its peers.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, link::route, server};
use nats_hindsight_snapshot::Endpoint;

use super::balance::{Members, SETTLE_AFTER, is_hot};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Hidden, Judged, ON_SERVERS, Open, Outcome, RowCheck, SUBSCRIBERS, Seen, scan, with_columns,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_003",
    slug: "subscription-hotspot",
    title: "a server has far more subscriptions than its peers",
    severity: Severity::Info,
    category: "Saturation",
    required: &[&[Endpoint::VARZ], &[Endpoint::ROUTEZ]],
    thresholds: &[&FACTOR, &LEAST, &SETTLE_AFTER],
    scan: scan::<SubscriptionHotspot>().finds(Trouble::SubscriptionSkew).role(Role::Advice),
    page: include_str!("opt_balance_003_subscription_hotspot.md"),
    ..ON_SERVERS
};

static FACTOR: Threshold =
    Threshold::percent("factor", 200, "share of the average at which a server is reported");

static LEAST: Threshold =
    Threshold::count("least", 1000, "subscriptions above the average that it takes");

struct SubscriptionHotspot;

impl RowCheck for SubscriptionHotspot {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &with_columns::<{ 5 + SUBSCRIBERS.len() }>(
        &[
            server::SUBSCRIPTIONS.declared(),
            route::SUBSCRIPTIONS.declared(),
            server::START.declared(),
            server::NOW.declared(),
            server::JETSTREAM.declared(),
        ],
        SUBSCRIBERS,
    );
    const CLIENTS: bool = true;

    fn judge(seen: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let Some(members) = Members::of(seen, false, at)? else {
            return Ok(Outcome::NotApplicable);
        };
        let (own, average) = (own_subscriptions(seen)?, members.average(own_subscriptions)?);
        if !is_hot((own, average), [&FACTOR, &LEAST], open, at) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("spread the subscribers of ")
            .subject()
            .text(" over the cluster, or use wildcards");
        let claim = Claim::new(Verb::HAVE, "far more subscriptions than its peers", step)
            .breakdown(seen.most_subscriptions(own))
            .run(Command::new("nats server report connections --host={server} --sort=subs"))
            .detail(format!("{}, against an average of {}", number(own), number(average)));
        members.compare(own_subscriptions)?.finding(claim).into()
    }
}

fn own_subscriptions(one: &Seen<'_, Server>) -> Result<u64, Hidden> {
    let all = one.get(server::SUBSCRIPTIONS)?;
    one.routes()?
        .1
        .try_fold(all, |own, route| Ok(own.saturating_sub(route.get(route::SUBSCRIPTIONS)?)))
}
