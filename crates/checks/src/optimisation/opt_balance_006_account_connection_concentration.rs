//! `OPT_BALANCE_006`: most connections of an account are on one server.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{AccountCounters, account::counters};

use super::balance::SETTLE_AFTER;
use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Bad, Counted, Judged, ON_ACCOUNT_TRAFFIC, Open, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_006",
    slug: "account-connection-concentration",
    title: "most connections of an account are on one server",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&SHARE, &LEAST, &SETTLE_AFTER],
    scan: scan::<AccountConnectionConcentration>()
        .finds(Trouble::ConnectionSkew)
        .role(Role::Advice),
    page: include_str!("opt_balance_006_account_connection_concentration.md"),
    ..ON_ACCOUNT_TRAFFIC
};

static SHARE: Threshold = Threshold::percent(
    "share",
    70,
    "share of the connections on one server at which it is reported",
);

static LEAST: Threshold =
    Threshold::count("least", 10, "connections in a cluster from which an account is judged");

struct AccountConnectionConcentration;

impl RowCheck for AccountConnectionConcentration {
    type Table = AccountCounters;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] =
        &[counters::CLIENTS.declared(), counters::ID.declared()];

    fn judge(seen: &Seen<'_, AccountCounters>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let (attendance, settle_ms) = (seen.attendance(), at.settings.millis(&SETTLE_AFTER));
        let mut clusters: BTreeMap<&str, Vec<(u64, &Counted)>> = BTreeMap::new();
        for one in seen.servers()? {
            clusters.entry(one.cluster()).or_default().push((one.get(counters::CLIENTS)?, one));
        }
        let concentration = |(cluster, servers): (&str, Vec<(u64, &'_ Counted)>)| {
            let all = servers.iter().map(|(count, _)| *count).fold(0, u64::saturating_add);
            let is_settled = |seat: &Subject| {
                seat.named("cluster") == Some(cluster)
                    && attendance.age_ms(seat.short_name()).is_none_or(|age| age >= settle_ms)
            };
            let is_judged = all >= at.settings.count(&LEAST).max(1)
                && attendance.seats().filter(is_settled).nth(2).is_some();
            let (most, one) =
                servers.into_iter().max_by_key(|(count, _)| *count).filter(|_| is_judged)?;
            Some((most.saturating_mul(100) / all, most, all, one.told.server().clone()))
        };
        let Some((percent, most, all, server)) =
            clusters.into_iter().filter_map(concentration).max()
        else {
            return Ok(Outcome::NotApplicable);
        };
        if !open.reaches(percent as f64, at.settings.count(&SHARE)) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("check whether the clients of ")
            .subject()
            .text(" are configured with a single server URL");
        let claim = Claim::new(Verb::HAVE, "most of its connections on one server", step)
            .run(Command::new("nats server report connections --account={account_id}"))
            .detail(Phrase::from(format!("{} of {} on ", number(most), number(all))).name(&server))
            .related(Relation::RunsOn, [attendance.seat(&server)]);
        Bad::of(Severity::Info, claim)
            .columns(Vec::new())
            .detail("server", server.as_str())
            .facts(seen.facts_of_all(Self::COLUMNS))
            .into()
    }
}
