//! `OPT_IDLE_005`: an account has no connections and no traffic.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{AccountCounters, account::counters, stream};
use nats_hindsight_snapshot::Endpoint;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Bad, Gain, Judged, ON_ACCOUNT_TRAFFIC, Outcome, RowCheck, Seen, Still, scan, stored_bytes,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};
use crate::words::no_less_than;

pub(super) static CHECK: Check = Check {
    code: "OPT_IDLE_005",
    slug: "inactive-account",
    title: "an account has no connections and no traffic",
    severity: Severity::Info,
    category: "Health",
    enriching: &[
        Endpoint::VARZ,
        Endpoint::STATSZ,
        Endpoint::ROUTEZ,
        Endpoint::ACCOUNTZ,
        Endpoint::EVENTS,
        Endpoint::JSZ,
    ],
    thresholds: &[&IDLE_AFTER],
    scan: scan::<InactiveAccount>().finds(Trouble::Idle).role(Role::Advice),
    page: include_str!("opt_idle_005_inactive_account.md"),
    ..ON_ACCOUNT_TRAFFIC
};

static IDLE_AFTER: Threshold = Threshold::seconds(
    "idle_after",
    86_400,
    "time without a message after which an account counts as inactive",
);

struct InactiveAccount;

impl RowCheck for InactiveAccount {
    type Table = AccountCounters;
    type Past = Still;
    const COLUMNS: &'static [&'static Declared] = &[
        counters::CLIENTS.declared(),
        counters::SENT_MSGS.declared(),
        counters::RECEIVED_MSGS.declared(),
        counters::LEAFS.declared(),
        counters::ID.declared(),
        stream::BYTES.declared(),
        stream::REPLICAS.declared(),
    ];

    fn judge(seen: &Seen<'_, AccountCounters>, still: &mut Still, at: &Judging<'_>) -> Judged {
        if seen.subject().named("account_id") == Some("$G") {
            return Ok(Outcome::NotApplicable);
        }
        let is_connected = seen.sum(counters::CLIENTS)? > 0 || seen.sum(counters::LEAFS)? > 0;
        let messages =
            seen.sum(counters::SENT_MSGS)?.saturating_add(seen.sum(counters::RECEIVED_MSGS)?);
        // Counters of 0 reach back to the start of the youngest server.
        let started =
            seen.servers()?.iter().try_fold(Timestamp::MIN, |last, one| Some(one.start?.max(last)));
        let since = still.look(
            (messages, started.filter(|_| messages == 0)),
            at.context.time,
            at.settings.millis(&IDLE_AFTER),
        );
        if is_connected {
            return Ok(Outcome::Ok);
        }
        let Some(since) = since? else { return Ok(Outcome::Ok) };
        let stored = seen
            .streams()
            .into_iter()
            .flatten()
            .filter_map(|row| stored_bytes(&row).ok())
            .fold(0, u64::saturating_add);
        let step =
            Phrase::from("check whether anybody still uses ").subject().text(" or imports from it");
        let claim = Claim::new(Verb::BE, "inactive", step)
            .run(Command::new("nats server account info {account_id}"))
            .detail(format!(
                "no connection, and no message for {}",
                no_less_than(millis_between(since, at.context.time))
            ));
        let bad = Bad::of(Severity::Info, claim)
            .since(since)
            .columns(Vec::new())
            .facts(seen.facts_of_all(&Self::COLUMNS[..3]));
        if stored > 0 { bad.gain(stored, Gain::Bytes).into() } else { bad.into() }
    }
}
