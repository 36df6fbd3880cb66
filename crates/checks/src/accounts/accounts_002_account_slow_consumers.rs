//! `ACCOUNTS_002`: servers disconnected slow consumers of an account.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::AccountCounters;
use nats_hindsight_model::rows::tables::account::counters;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{self, Relation};
use crate::kit::{
    Bad, Events, Frequency, Judged, ON_ACCOUNTS, Outcome, PER_HOUR, RowCheck, Seen, Trouble,
    TroubleCounter, WINDOW, Window, scan,
};
use crate::logged;
use crate::report::{Sentence, Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_002",
    slug: "account-slow-consumers",
    title: "servers disconnected slow consumers of an account",
    severity: Severity::Warning,
    category: "Performance",
    required: &[&[Endpoint::ACCOUNT_STATZ]],
    thresholds: &[&NEW, &WINDOW, &PER_HOUR],
    scan: scan::<AccountSlowConsumers>()
        .and_logs(logged::clients::slow_in_account)
        .finds(internal::Trouble::SlowConsumer),
    page: include_str!("accounts_002_account_slow_consumers.md"),
    ..ON_ACCOUNTS
};

pub(crate) static NEW: Threshold =
    Threshold::count("new", 1, "new slow consumers at which it is reported");

struct AccountSlowConsumers;

#[derive(Default, PartialEq)]
struct Past {
    servers: BTreeMap<SmolStr, TroubleCounter>,
    /// The slow consumers of all servers together.
    window: Window,
}

impl RowCheck for AccountSlowConsumers {
    type Table = AccountCounters;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] =
        &[counters::ID.declared(), counters::SLOW_CONSUMERS.declared()];

    fn judge(
        account: &Seen<'_, AccountCounters>,
        past: &mut Self::Past,
        at: &Judging<'_>,
    ) -> Judged {
        let (mut all, mut hidden, mut facts): (Option<Trouble>, _, _) = (None, None, Vec::new());
        let mut servers = Vec::new();
        for server in &account.context().servers {
            let told = &server.told;
            let row = told.read::<AccountCounters>()?;
            let count = row.get(counters::SLOW_CONSUMERS)?;
            let start = server.start.ok_or(Reason::FieldUnseen)?;
            let counter = past.servers.entry(told.server().clone()).or_default();
            match counter.trouble(count, start, Frequency::ONCE, at) {
                Ok(Some(trouble)) => {
                    facts.extend(told.facts(&row, &[counters::SLOW_CONSUMERS.declared()]));
                    all = Some(all.map_or(trouble, |known| known.and(trouble)));
                    servers.push((told.server(), server.seat.as_deref(), trouble));
                }
                Ok(None) => {}
                Err(why) => hidden = Some(why),
            }
        }
        if hidden.is_none()
            && !all.is_some_and(|all| all.since_start)
            && at.context.previous.is_some()
        {
            let new = all.map_or(0, |all| all.count);
            at.measure(account.subject(), Reading::count("new slow consumers", new));
        }
        match (all.and_then(|all| if_frequent(all, &mut past.window, at)), hidden) {
            (Some(trouble), _) => trouble.count_in(bad(trouble, &servers).facts(facts)).into(),
            (None, Some(hidden)) => Err(hidden),
            (None, None) => account.if_all_tell(Outcome::Ok),
        }
    }
}

/// The slow consumers that reach `new`, with those of earlier epochs.
fn if_frequent(all: Trouble, window: &mut Window, at: &Judging<'_>) -> Option<Trouble> {
    let (often, now) = (Frequency::of(&NEW, at), at.context.time);
    if all.since_start {
        return (all.count >= often.least).then_some(all);
    }
    let new = Events::between(at.context.previous.unwrap_or(now), now, all.count);
    let count = window.look(new, often)?.events.count;
    Some(Trouble { count, total: all.total.max(count), ..all })
}

/// `servers` are those that counted them, each with its name, its seat and its part.
fn bad(trouble: Trouble, servers: &[(&SmolStr, Option<&Subject>, Trouble)]) -> Bad {
    let counted = words::quantity(trouble.total, "slow consumer", "slow consumers");
    let since = if trouble.since_start { " since the servers started" } else { "" };
    let mut names: Vec<&SmolStr> = servers.iter().map(|(name, ..)| *name).collect();
    names.sort();
    let step = Phrase::from("find the clients of ")
        .subject()
        .text(" that were closed as Slow Consumer, and check why they cannot keep up");
    let log = Phrase::from("search the log of ").names(&names).text(" for \"Slow Consumer\"");
    let parts = servers.iter().map(|(name, _, part)| (Sentence::default().name(name), part.count));
    let claim = Claim::new(Verb::event("had"), format!("{counted}{since}"), step)
        .run(Command::new("nats server report connections --account={account_id} --state=closed"))
        .then(log)
        .at_that_time()
        .together("slow consumers")
        .detail(Phrase::from("on ").names(&names))
        .contributors("Servers with the most slow consumers", parts)
        .related(Relation::RunsOn, servers.iter().filter_map(|(_, seat, _)| seat.cloned()));
    let summary = format!(
        "servers counted {counted} in the account{since}; a slow consumer is disconnected and loses \
         its pending messages"
    );
    Bad::new(Severity::Warning, claim, summary).columns(Vec::new())
}
