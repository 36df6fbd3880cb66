//! `SERVICE_002`: a service is down.

mod ends;
mod finding;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::clusters::{Cluster, Clusters};
use nats_hindsight_model::roster::ServiceKey;
use nats_hindsight_model::services::{
    Absence, LastGood, NoInstances, Presence, ServiceFacts, ServiceTracker,
};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use self::finding::{Group, Outage};
use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::report::Severity;
use crate::services::{ServiceView, reason, services, views};
use crate::settings::Threshold;
use crate::subjects::PRESENCE;
use crate::verdict::{Judging, Reading, millis_between};

pub(super) static CHECK: Check = Check {
    code: "SERVICE_002",
    slug: "service-down",
    title: "a service is down",
    severity: Severity::Critical,
    category: "Health",
    subject: "service",
    required: &[&[Endpoint::SRV_PING, Endpoint::SRV_INFO, Endpoint::SRV_STATS, Endpoint::CONNZ]],
    enriching: PRESENCE,
    thresholds: &[&SETTLE_AFTER, &LONG_GONE],
    scan: Scan::follow::<ServiceDown>().finds(Trouble::ServiceDown).marks("instances"),
    page: include_str!("page.md"),
};

static SETTLE_AFTER: Threshold = Threshold::seconds(
    "settle_after",
    30,
    "clients of a server that restarted within this time may still be reconnecting",
);
static LONG_GONE: Threshold =
    Threshold::seconds("long_gone", 86_400, "an outage that lasts longer is reported as info");

/// What the curve of a finding shows.
const AVAILABLE: &str = "available instances";

struct ServiceDown;

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ServiceTracker,
    /// Epoch in which each service was first there.
    first_seen: BTreeMap<ServiceKey, usize>,
    /// When a server that was ever missing last answered before; the latest of them.
    last_loss: Option<Timestamp>,
}

impl Follow for ServiceDown {
    type Facts = ServiceFacts;
    type State = State;

    fn observe(view: &View<'_>) -> ServiceFacts {
        ServiceFacts::of(view)
    }

    fn judge(state: &mut State, facts: &ServiceFacts, out: &mut Judging<'_>) {
        let settle_after_ms = out.settings.millis(&SETTLE_AFTER);
        let services = services(&mut state.tracker, facts, settle_after_ms, out);
        state.last_loss = state.last_loss.max(last_loss(&services.clusters));
        for view in views(&services, facts).filter(ServiceView::is_there) {
            state.first_seen.entry(view.key().clone()).or_insert(out.context.epoch);
        }
        for view in views(&services, facts) {
            judge_service(&view, state, out);
        }
    }
}

fn judge_service(view: &ServiceView<'_>, state: &State, out: &mut Judging<'_>) {
    let subject = Arc::new(view.subject());
    if let Some(retired) = view.retired(out) {
        out.ended(subject.clone(), format!("retired: {}", retired.service.reason));
        return out.exception("retired", view.subject(), retired.service.reason.clone());
    }
    let zero = match &view.status.presence {
        Presence::Answers | Presence::Listed => {
            let instances = view.instances().map_or(0, |service| service.instances.len());
            if instances > 0 {
                out.measure(&subject, Reading::count(AVAILABLE, instances as u64));
            }
            return out.ok(subject, []);
        }
        Presence::Unknown(doubt) => {
            let (reason, hides) = reason(doubt);
            return out.unknown(subject, reason, hides);
        }
        Presence::NoInstances(zero) => zero,
    };
    out.measure(&subject, Reading::count(AVAILABLE, 0));
    if let Some(pattern) = view.may_be_zero(out).filter(|_| zero.kind == Absence::Gone) {
        out.ok(subject.clone(), []);
        return out.exception("may_be_zero", view.subject(), pattern.reason.clone());
    }
    let Some(before) = &view.status.before else { return };
    let successor = successor(view, before, state);
    let outage = Outage {
        status: view.status,
        zero,
        before,
        group: group(view, zero, before),
        replaced_by: successor.as_ref().map(|other| other.key().1.clone()),
        is_renamed: successor
            .is_some_and(|other| before.subjects.iter().all(|subject| serves(&other, subject))),
        // A server that was lost since and is back counts too.
        nats_healthy: state.last_loss.is_none_or(|loss| Some(loss) < before.time),
        facts: view.facts,
        gone_ms: before.time.map_or(0, |time| millis_between(time, out.context.time)),
    };
    if !outage.tells_ends() {
        out.unseen("why_it_went", view.subject());
    }
    out.finding(subject, outage.draft(out.settings.millis(&LONG_GONE)));
}

/// The services of the account that went between the same two epochs in the same way, and their
/// common cause. A silent service and one that is cut off have different causes.
fn group(view: &ServiceView<'_>, zero: &NoInstances, before: &LastGood) -> Option<Group> {
    let mut together: Vec<(&str, &LastGood)> = Vec::new();
    let mut all_gone = true;
    for other in view.services.all.iter().filter(|other| other.key.0 == view.key().0) {
        match (&other.presence, &other.before) {
            (Presence::NoInstances(theirs), Some(last))
                if last.time == before.time && theirs.kind == zero.kind =>
            {
                together.push((&other.key.1, last));
            }
            (Presence::NoInstances(_), _) => {}
            _ => all_gone = false,
        }
    }
    if together.len() < 2 {
        return None;
    }
    let holders: BTreeSet<Vec<&SmolStr>> =
        together.iter().map(|(_, last)| last.holders.keys().collect()).collect();
    // If one server held all of them, it is the common cause only if its process is gone too.
    let one_server = holders.len() == 1
        && holders.iter().all(|holders| holders.len() == 1)
        && !holders.iter().flatten().any(|id| view.facts.census.servers.contains_key(id));
    let cause = if zero.kind == Absence::CutOff || one_server {
        "server"
    } else if all_gone {
        "account"
    } else {
        "deployment"
    };
    Some(Group { services: together.into_iter().map(|(n, _)| n.to_owned()).collect(), cause })
}

/// A service of the account that appeared since and serves subjects of this one.
fn successor<'a>(
    view: &ServiceView<'a>,
    before: &LastGood,
    state: &State,
) -> Option<ServiceView<'a>> {
    let last = before.epoch?;
    views(view.services, view.facts)
        .filter(|other| other.key().0 == view.key().0 && other.key() != view.key())
        .filter(ServiceView::is_there)
        .filter(|other| state.first_seen.get(other.key()).is_some_and(|first| *first > last))
        .find(|other| before.subjects.iter().any(|subject| serves(other, subject)))
}

fn serves(view: &ServiceView<'_>, subject: &str) -> bool {
    let instances = view.instances().into_iter().flat_map(|service| service.instances.values());
    let mut endpoints = instances.filter_map(|i| i.announces.as_ref()).flat_map(|all| all.iter());
    endpoints.any(|endpoint| endpoint.subject == subject)
}

/// When a server that is missing now last answered; the latest of them.
fn last_loss(clusters: &Clusters) -> Option<Timestamp> {
    let members = |cluster: &Cluster| {
        let missing = cluster.silent.values().chain(cluster.departed.values());
        missing.filter_map(|member| member.last_seen).max()
    };
    clusters.all.iter().map(AsRef::as_ref).filter_map(members).max()
}
