//! `CHANGE_003`: an account was added or removed.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects::{account, seat_of, silent_servers};
use crate::verdict::{
    Citation, Claim, Command, Fact, FindingDraft, Judging, Phrase, Reason, Verb, millis_between,
};

pub(super) static CHECK: Check = Check {
    code: "CHANGE_003",
    slug: "account-added-or-removed",
    title: "an account was added or removed",
    severity: Severity::Info,
    category: "Change",
    subject: "account",
    required: &[&[Endpoint::ACCOUNTZ], &[Endpoint::VARZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&LASTING],
    scan: Scan::follow::<AccountAddedOrRemoved>().finds(Trouble::AccountChange),
    page: include_str!("change_003_account_added_or_removed.md"),
};

static LASTING: Threshold = Threshold::seconds(
    "lasting",
    600,
    "time after which an account that is missing on some servers of a cluster is a warning",
);

struct AccountAddedOrRemoved;

/// What all servers tell.
struct Facts {
    /// Whether accounts are JWTs: a server then lists those that somebody used since its start. `None`
    /// if no reply says it.
    operator_mode: Option<bool>,
    servers: Vec<Lists>,
    /// Servers without a list.
    silent: Vec<Subject>,
}

/// The accounts that a server lists, each with its place in the list.
struct Lists {
    cluster: SmolStr,
    server: SmolStr,
    bare: bool,
    accounts: BTreeMap<SmolStr, usize>,
}

#[derive(Default)]
struct State {
    /// The accounts of the last epoch in which all servers answered.
    known: Option<BTreeMap<SmolStr, Known>>,
    /// Accounts that are gone since the epoch before.
    removed: BTreeSet<SmolStr>,
}

struct Known {
    /// Where a server lists it.
    listed: Fact,
    /// Since when only some servers of a cluster have it.
    divided: Option<Timestamp>,
}

impl Follow for AccountAddedOrRemoved {
    type Facts = Facts;
    type State = State;

    fn observe(view: &View<'_>) -> Facts {
        let (census, mut servers) = (view.census(), Vec::new());
        for list in view.accountz() {
            let Some(server) = census.servers.get(&list.server) else { continue };
            servers.push(Lists {
                cluster: server.cluster.clone().unwrap_or_else(|| server.name.clone()),
                server: server.name.clone(),
                bare: list.bare,
                accounts: list.accounts.iter().cloned().zip(0..).into_map(),
            });
        }
        let listed = |id: &SmolStr| view.accountz().iter().any(|list| list.server == *id);
        let without = census.members().filter(|(id, _)| !listed(id));
        let mut silent: Vec<Subject> = without.map(|(id, server)| seat_of(id, server)).collect();
        silent.extend(silent_servers(view, &census));
        let modes = view.varz().iter().map(|varz| varz.operator_mode);
        Facts { operator_mode: modes.reduce(|one, other| one || other), servers, silent }
    }

    fn judge(state: &mut State, facts: &Facts, out: &mut Judging<'_>) {
        let mut now: BTreeMap<&SmolStr, &Lists> = BTreeMap::new();
        for server in &facts.servers {
            for account in server.accounts.keys() {
                now.entry(account).or_insert(server);
            }
        }
        if facts.operator_mode == Some(true) {
            return now.keys().for_each(|id| out.not_applicable(account(id)));
        }
        for id in std::mem::take(&mut state.removed) {
            if !now.contains_key(&id) {
                out.ended(account(&id), "the account was removed from all servers");
            }
        }
        let before = state.known.as_ref().into_iter().flat_map(BTreeMap::keys);
        if facts.operator_mode.is_none() || !facts.silent.is_empty() {
            let all: BTreeSet<&SmolStr> = now.into_keys().chain(before).collect();
            let unknown = |id| out.unknown(account(id), Reason::ServerSilent, facts.silent.clone());
            return all.into_iter().for_each(unknown);
        }
        let before = state.known.take();
        let is_first = before.is_none();
        let (mut before, mut known) = (before.unwrap_or_default(), BTreeMap::new());
        for (id, server) in now {
            let listed = listed(id, server, out);
            let old = before.remove(id);
            let divided = judge_present(id, facts, (is_first, old.as_ref()), &listed, out);
            known.insert(id.clone(), Known { listed, divided });
        }
        for (id, old) in before {
            out.finding(account(&id), draft("removed", Severity::Info, &[], old.listed));
            state.removed.insert(id);
        }
        // Without a header a server may be missing unnoticed, and its accounts would seem new later.
        if !(is_first && out.context.header_lost) {
            state.known = Some(known);
        }
    }
}

/// Where a server lists an account.
fn listed(id: &SmolStr, server: &Lists, out: &Judging<'_>) -> Fact {
    let reply = Citation::data(Endpoint::ACCOUNTZ, &server.server, server.bare);
    let path = format!("accounts[{}]", server.accounts.get(id).copied().unwrap_or_default());
    reply.fact("account", id.as_str(), path).recorded_in(out.context.epoch)
}

/// Judges an account that some server has, by what was known of it before. Returns since when only some
/// servers of a cluster have it.
fn judge_present(
    id: &SmolStr,
    facts: &Facts,
    (is_first, before): (bool, Option<&Known>),
    listed: &Fact,
    out: &mut Judging<'_>,
) -> Option<Timestamp> {
    let has = |server: &&Lists| server.accounts.contains_key(id);
    let clusters: BTreeSet<&SmolStr> =
        facts.servers.iter().filter(has).map(|server| &server.cluster).collect();
    let without = facts.servers.iter().filter(|s| !has(s) && clusters.contains(&s.cluster));
    let without: Vec<&SmolStr> = without.map(|server| &server.server).collect();
    let since = before.and_then(|known| known.divided).unwrap_or(out.context.time);
    let divided = (!without.is_empty()).then_some(since);
    let lasts = millis_between(since, out.context.time) >= out.settings.millis(&LASTING);
    let subject = account(id);
    if divided.is_some() && lasts {
        out.finding(subject, draft("divided", Severity::Warning, &without, listed.clone()));
    } else if is_first {
        out.unknown(subject, Reason::FirstEpoch, Vec::new());
    } else if before.is_none() {
        out.finding(subject, draft("added", Severity::Info, &without, listed.clone()));
    } else {
        out.ok(subject, []);
    }
    divided
}

fn draft(
    kind: &'static str,
    severity: Severity,
    without: &[&SmolStr],
    listed: Fact,
) -> FindingDraft {
    let changed = |what| {
        let step = Phrase::from("check that the change to ").subject().text(" was intended");
        Claim::new(Verb::WAS, what, step).run(Command::new("nats server request accounts"))
    };
    let (claim, summary) = match kind {
        "added" => (changed("added"), "the account was added to the configuration"),
        "removed" => (changed("removed"), "the account was removed from all servers"),
        _ => {
            let step = Phrase::from("compare the accounts of ")
                .names(without)
                .text(" with those of the other servers");
            let afterwards = Phrase::from("to find the cause, search the log of ")
                .names(without)
                .text(" for \"Reloaded\"");
            let claim = Claim::new(Verb::BE, Phrase::from("missing on ").names(without), step)
                .run(Command::new("nats server request accounts"))
                .then(
                    "give all servers the same accounts and reload them; removing an \
                     account disconnects its clients",
                )
                .together("missing on some servers")
                .afterwards(afterwards);
            (
                claim,
                "only some servers of the cluster have the account, and the others \
                 reject its clients",
            )
        }
    };
    FindingDraft {
        severity,
        claim,
        summary: summary.to_owned(),
        key_fields: BTreeMap::from([("kind", kind.into())]),
        details: json!({ "kind": kind, "without": without }),
        evidence: vec![listed],
        members: BTreeSet::new(),
    }
}
