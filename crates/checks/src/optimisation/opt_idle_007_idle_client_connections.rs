//! `OPT_IDLE_007`: an account has many connections that have never done anything.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{
    AccountDetail, ConnectionPage, account::detail, connection::open, connection::page,
};
use nats_hindsight_snapshot::Endpoint;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Gain, Hidden, Judged, Measured, ON_ACCOUNTS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "OPT_IDLE_007",
    slug: "idle-client-connections",
    title: "an account has many connections that have never done anything",
    severity: Severity::Info,
    category: "Health",
    required: &[&[Endpoint::ACCOUNTZ_DETAIL], &[Endpoint::CONNZ]],
    thresholds: &[&LEAST, &IDLE_AFTER],
    scan: scan::<IdleClientConnections>().finds(Trouble::Waste).role(Role::Advice),
    page: include_str!("opt_idle_007_idle_client_connections.md"),
    ..ON_ACCOUNTS
};

static LEAST: Threshold =
    Threshold::count("least", 10, "idle connections of an account at which it is reported");

static IDLE_AFTER: Threshold =
    Threshold::seconds("idle_after", 3600, "age from which an unused connection counts");

struct IdleClientConnections;

impl RowCheck for IdleClientConnections {
    type Table = AccountDetail;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        open::IN_MSGS.declared(),
        open::OUT_MSGS.declared(),
        open::SUBSCRIPTIONS.declared(),
        open::START.declared(),
        open::KIND.declared(),
        open::NAME.declared(),
        open::ACCOUNT.declared(),
        open::IP.declared(),
        page::NOW.declared(),
        detail::NAME.declared(),
    ];
    const CLIENTS: bool = true;

    fn judge(account: &Seen<'_, AccountDetail>, (): &mut (), at: &Judging<'_>) -> Judged {
        if account.context().is_system {
            return Ok(Outcome::NotApplicable);
        }
        account.row()?;
        let idle = Measured::of(account.clients()?, |client| {
            let is_used = [open::IN_MSGS, open::OUT_MSGS, open::SUBSCRIPTIONS]
                .into_iter()
                .try_fold(false, |is, column| Ok::<_, Hidden>(is || client.get(column)? > 0))?;
            if is_used {
                return Ok(None);
            }
            let age_ms = millis_between(
                client.get(open::START)?,
                client.row.above::<ConnectionPage>().get(page::NOW)?,
            );
            Ok(Some(age_ms).filter(|age| *age >= at.settings.millis(&IDLE_AFTER)))
        })?;
        let count = idle.values().count() as u64;
        if count < at.settings.count(&LEAST).max(1) {
            return Ok(Outcome::Ok);
        }
        let programs = idle.programs(|_| true, ("connected", open::START.declared())).most_first();
        let step = Phrase::from("check ")
            .names(&programs.distinct_names())
            .text(" for a connection leak or an oversized pool");
        let claim = Claim::new(
            Verb::HAVE,
            quantity(count, "unused connection", "unused connections"),
            step,
        )
        .run(Command::new("nats server report connections --account={account_id}"))
        .together("unused connections")
        .detail("no message and no subscription");
        Bad::of(Severity::Info, claim)
            .columns(Vec::new())
            .gain(count, Gain::Connections)
            .clients(&programs, "age_s", |age| age.unsigned_abs() / 1000)
            .into()
    }
}
