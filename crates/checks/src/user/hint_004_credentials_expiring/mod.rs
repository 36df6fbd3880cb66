//! `HINT_004`: the credentials of a connected user expire soon.

mod coverage;
mod finding;
mod lifetimes;

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::clusters::ClusterTracker;
use nats_hindsight_model::epoch::Expiry;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Cell, Declared};
use nats_hindsight_model::users::{User, UserFacts, UserKey};
use nats_hindsight_snapshot::Endpoint;

use self::coverage::{ConnectionCoverage, ServerCoverage};
use self::lifetimes::Lifetimes;
use crate::check::{Check, Follow, Kind, Scan};
use crate::internal::Trouble;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Judging, Reason};

pub(super) static CHECK: Check = Check {
    code: "HINT_004",
    slug: "credentials-expiring",
    title: "the credentials of a connected user expire soon",
    severity: Severity::Warning,
    category: "Health",
    subject: "user, server",
    required: REQUIRED,
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&EXPIRING_WITHIN, &URGENT_WITHIN, &SHORT_LIVED],
    scan: Scan::follow::<CredentialsExpiring>().finds(Trouble::Expiry),
    page: include_str!("page.md"),
};

static EXPIRING_WITHIN: Threshold = Threshold::seconds(
    "expiring_within",
    30 * 86_400,
    "credentials that expire within this time are reported as info",
);

static URGENT_WITHIN: Threshold = Threshold::seconds(
    "urgent_within",
    86_400,
    "credentials that expire within this time are reported as a warning",
);

static SHORT_LIVED: Threshold = Threshold::seconds(
    "short_lived",
    8 * 3600,
    "credentials that were issued for no longer than this stay info until they expire",
);

/// Without connections neither users nor the servers that hold them can be judged.
const REQUIRED: &[&[Endpoint]] = &[&[Endpoint::CONNZ]];

/// What is missing if only connections of services were listed.
const WITHOUT_SERVICES: &str = "connections_without_services";

struct CredentialsExpiring;

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ClusterTracker,
    /// Users with a finding, and whether all of their connections carried services. If so, a list
    /// of the connections of services is enough to see that they left.
    found: BTreeMap<UserKey, bool>,
    /// Users that were connected when connections were last seen.
    connected: BTreeSet<UserKey>,
}

impl Follow for CredentialsExpiring {
    type Facts = (UserFacts, Lifetimes);
    type State = State;
    const COLUMNS: &'static [&'static Declared] =
        &[open::JWT.declared(), server::OPERATOR_MODE.declared()];
    const KINDS: &'static [Kind] = &[
        Kind { subject: "user", required: REQUIRED },
        Kind { subject: "server", required: REQUIRED },
    ];

    fn observe(view: &View<'_>) -> Self::Facts {
        let mut facts = UserFacts::of(view);
        // A part of VARZ does not show that there is no operator.
        for (id, _, row) in view.rows::<Server>() {
            if *row.cell(server::OPERATOR_MODE.declared()) == Cell::Other
                && let Some(listing) = facts.servers.get_mut(id)
            {
                listing.operator.take_if(|has_one| !*has_one);
            }
        }
        let lifetimes = Lifetimes::of(view, &facts);
        (facts, lifetimes)
    }

    fn judge(state: &mut State, (facts, lifetimes): &Self::Facts, out: &mut Judging<'_>) {
        let clusters = state.tracker.next_epoch(&facts.census, out.context.time);
        let coverage = ConnectionCoverage::new(facts, &clusters);
        report_names(facts, out);
        judge_servers(&coverage, out);
        for (key, user) in &facts.users {
            state.judge_user(key, user, lifetimes, &coverage, out);
        }
        state.judge_found_users_that_left(facts, &coverage, out);
        state.judge_good_users_that_left(facts, &coverage, out);
    }
}

/// Passes on the names that the report shows in place of keys.
fn report_names(facts: &UserFacts, out: &mut Judging<'_>) {
    for (id, name) in &facts.account_names {
        out.name_account(id, name);
    }
    for ((_, id), user) in &facts.users {
        if let Some(name) = &user.name {
            out.name_user(id, name);
        }
    }
}

fn judge_servers(coverage: &ConnectionCoverage, out: &mut Judging<'_>) {
    for (subject, server) in &coverage.servers {
        match server {
            ServerCoverage::NoOperator => out.not_applicable(subject.clone()),
            ServerCoverage::Incomplete(reason) => {
                out.unknown(subject.clone(), *reason, Vec::new());
            }
            ServerCoverage::Complete { services_only } => {
                if *services_only {
                    out.unseen(WITHOUT_SERVICES, subject.clone());
                }
                out.ok(subject.clone(), []);
            }
        }
    }
}

impl State {
    fn judge_user(
        &mut self,
        key: &UserKey,
        user: &User,
        lifetimes: &Lifetimes,
        coverage: &ConnectionCoverage,
        out: &mut Judging<'_>,
    ) {
        let subject = subjects::user(key);
        if let Some(draft) = finding::draft(key, user, lifetimes, &coverage.names, out) {
            let with_services = user.connections.values().all(|held| !held.services.is_empty());
            self.found.insert(key.clone(), with_services);
            return out.finding(subject, draft);
        }
        if user.connections.values().any(|held| held.expires == Expiry::Unreadable) {
            return out.unknown(subject, Reason::JwtUnreadable, Vec::new());
        }
        if let Some((reason, hides)) = coverage.hidden(&key.0) {
            return out.unknown(subject, reason, hides);
        }
        if coverage.services_only {
            out.unseen(WITHOUT_SERVICES, subject.clone());
            // The connection with the old credentials may be one that carries no service.
            if self.found.get(key) == Some(&false) {
                return out.unknown(subject, Reason::ConnectionsIncomplete, Vec::new());
            }
        }
        self.found.remove(key);
        out.ok_among(subject, &coverage.complete);
    }

    /// Judges users with an open finding that have no connection any more.
    fn judge_found_users_that_left(
        &mut self,
        facts: &UserFacts,
        coverage: &ConnectionCoverage,
        out: &mut Judging<'_>,
    ) {
        self.found.retain(|key, with_services| {
            if facts.users.contains_key(key) {
                return true;
            }
            let subject = subjects::user(key);
            if let Some((reason, hides)) = coverage.hidden(&key.0) {
                out.unknown(subject, reason, hides);
                return true;
            }
            if coverage.services_only && !*with_services {
                out.unknown(subject, Reason::ConnectionsIncomplete, Vec::new());
                return true;
            }
            out.ended(subject, "no connection uses these credentials any more");
            false
        });
    }

    /// Judges users without a finding that have no connection any more. They are unknown if a
    /// server may still hold their connections, else they are not judged.
    fn judge_good_users_that_left(
        &mut self,
        facts: &UserFacts,
        coverage: &ConnectionCoverage,
        out: &mut Judging<'_>,
    ) {
        self.connected.retain(|key| {
            if facts.users.contains_key(key) || self.found.contains_key(key) {
                return false;
            }
            let Some((reason, hides)) = coverage.hidden(&key.0) else { return false };
            out.unknown(subjects::user(key), reason, hides);
            true
        });
        self.connected.extend(facts.users.keys().cloned());
    }
}
