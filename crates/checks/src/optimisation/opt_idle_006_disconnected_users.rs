//! `OPT_IDLE_006`: a user that was connected has stayed away for long.
//!
//! It judges users without a connection, which no row has.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::users::UserKey;

use crate::check::{Check, Follow, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::{Always, Bad, Judged, ON_USERS, Outcome, USER_COLUMNS, Users, report};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Claim, Command, Fact, Judging, Phrase, Verb, millis_between};
use crate::words::no_less_than;

pub(super) static CHECK: Check = Check {
    code: "OPT_IDLE_006",
    slug: "disconnected-users",
    title: "a user that was connected has stayed away for long",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&IDLE_AFTER],
    scan: Scan::follow::<DisconnectedUsers>().finds(Trouble::Waste).role(Role::Advice),
    page: include_str!("opt_idle_006_disconnected_users.md"),
    ..ON_USERS
};

static IDLE_AFTER: Threshold = Threshold::seconds(
    "idle_after",
    30 * 86_400,
    "time without a connection after which a user is reported",
);

struct DisconnectedUsers;

/// Most users that are remembered.
const REMEMBERED: usize = 100_000;

/// A user that was connected.
struct Known {
    absent: Always,
    /// Where the last epoch that had it names it.
    fact: Fact,
}

impl Follow for DisconnectedUsers {
    type Facts = Arc<Users>;
    type State = BTreeMap<UserKey, Known>;
    const COLUMNS: &'static [&'static Declared] = USER_COLUMNS;

    fn observe(view: &View<'_>) -> Self::Facts {
        view.shared(|| Users::of(view))
    }

    fn judge(known: &mut Self::State, now: &Self::Facts, out: &mut Judging<'_>) {
        for (key, user) in &now.users {
            if known.len() < REMEMBERED || known.contains_key(key) {
                let fact = user.fact.clone().recorded_in(out.context.epoch);
                known.insert(key.clone(), Known { absent: Always::default(), fact });
            }
            if let Some(name) = &user.name {
                out.name_user(&key.1, name);
            }
        }
        for (key, user) in known {
            let judged = match &now.hidden {
                Some(hidden) if !now.users.contains_key(key) => Err(hidden.clone()),
                _ => judge(user, now.users.contains_key(key), out),
            };
            report(subjects::user(key), judged, out);
        }
        now.report_servers(out);
    }
}

fn judge(user: &mut Known, is_connected: bool, at: &Judging<'_>) -> Judged {
    let since =
        user.absent.look(!is_connected, (at.settings.millis(&IDLE_AFTER), Always::LOOKS), at)?;
    let Some(since) = since else { return Ok(Outcome::Ok) };
    let step = Phrase::from("check whether the credentials of ").subject().text(" can be revoked");
    let claim = Claim::new(Verb::BE, "no longer connecting", step).run(Command::new("nats server report connections --account={account_id}"))
        .detail(format!("not seen for {}", no_less_than(millis_between(since, at.context.time))))
        .concluded("no snapshot lists a connection of it, but one between two snapshots would go unnoticed");
    Bad::of(Severity::Info, claim).since(since).facts([user.fact.clone()]).into()
}
