//! `SKEW_002`: instances of one service version differ in endpoints, queue groups or metadata.

mod contract;
mod finding;

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::roster::{Instance, Service, ServiceKey};
use nats_hindsight_model::services::{ServiceFacts, ServiceTracker};
use nats_hindsight_snapshot::Endpoint;

use self::contract::{Contracts, Difference};
use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::report::{Severity, Subject};
use crate::services::{ServiceView, reason, services, views};
use crate::settings::Threshold;
use crate::verdict::{EpochContext, Judging, Reason, millis_between};

pub(super) static CHECK: Check = Check {
    code: "SKEW_002",
    slug: "service-contract-drift",
    title: "instances of one service version differ in endpoints, queue groups or metadata",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "service",
    required: &[&[Endpoint::SRV_INFO]],
    enriching: &[
        Endpoint::SRV_PING,
        Endpoint::SRV_STATS,
        Endpoint::VARZ,
        Endpoint::STATSZ,
        Endpoint::ROUTEZ,
        Endpoint::CONNZ,
        Endpoint::CONNZ_CLOSED,
        Endpoint::ACCOUNTZ,
        Endpoint::LEAFZ,
    ],
    thresholds: &[&GRACE],
    scan: Scan::follow::<ContractDrift>().finds(Trouble::Drift),
    page: include_str!("page.md"),
};

static GRACE: Threshold = Threshold::seconds(
    "grace",
    60,
    "an instance that started within this time may not have added all its endpoints yet",
);

struct ContractDrift;

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ServiceTracker,
    /// Since when each service is known to differ.
    open_since: BTreeMap<ServiceKey, Timestamp>,
}

impl Follow for ContractDrift {
    type Facts = ServiceFacts;
    type State = State;

    fn observe(view: &View<'_>) -> ServiceFacts {
        ServiceFacts::of(view)
    }

    fn judge(state: &mut State, facts: &ServiceFacts, out: &mut Judging<'_>) {
        let services = services(&mut state.tracker, facts, 0, out);
        for view in views(&services, facts) {
            let is_over = match view.instances() {
                Some(service) => judge_service(&view, service, &mut state.open_since, out),
                None => view.judge_absent(out),
            };
            if is_over {
                state.open_since.remove(view.key());
            }
        }
    }
}

/// Judges a service with instances. Says whether what differed before is over.
fn judge_service(
    view: &ServiceView<'_>,
    service: &Service,
    open_since: &mut BTreeMap<ServiceKey, Timestamp>,
    out: &mut Judging<'_>,
) -> bool {
    let subject = view.subject();
    let contracts = Contracts::new(service);
    let differences = contracts.differences();
    if !differences.is_empty() {
        let since = *open_since.entry(view.key().clone()).or_insert(out.context.time);
        let stage = stage(service, &differences, since, out);
        let draft = finding::draft(service, &contracts, &differences, stage, view.facts);
        name_unseen(&contracts, &subject, out);
        out.finding(subject, draft);
        return false;
    }
    if let Some((reason, hides)) = hidden(view, service, &contracts) {
        out.unknown(subject, reason, hides);
        return false;
    }
    name_unseen(&contracts, &subject, out);
    out.ok(subject, service.instances.keys().cloned());
    true
}

/// What may hide a difference between the instances.
fn hidden(
    view: &ServiceView<'_>,
    service: &Service,
    contracts: &Contracts<'_>,
) -> Option<(Reason, Vec<Subject>)> {
    let reason = if !contracts.any() && (!view.was_asked() || service.answers()) {
        Reason::ContractUnseen
    } else if !contracts.silent.is_empty() {
        Reason::InstanceSilent
    } else if !contracts.without_info.is_empty() {
        Reason::ContractUnseen
    } else if !contracts.unversioned.is_empty() {
        Reason::AppVersionUnseen
    } else {
        return view.connections_lost(service).as_ref().map(reason);
    };
    Some((reason, Vec::new()))
}

/// Names the facets that some instances do not announce, because the verdict was reached without
/// them.
fn name_unseen(contracts: &Contracts<'_>, subject: &Subject, out: &mut Judging<'_>) {
    let unseen = [
        ("queue_group", contracts.groups_unseen()),
        ("metadata_keys", contracts.metadata_unseen()),
    ];
    for (facet, _) in unseen.into_iter().filter(|(_, unseen)| *unseen) {
        out.unseen(facet, subject.clone());
    }
}

/// Whether young instances explain what differs: an instance announces its endpoints one by one
/// while it starts. Groups, subjects and keys are complete from the first announcement.
fn stage(
    service: &Service,
    differences: &[Difference<'_>],
    since: Timestamp,
    out: &Judging<'_>,
) -> &'static str {
    let (grace_ms, context) = (out.settings.millis(&GRACE), &out.context);
    let lasts = millis_between(since, context.time) >= grace_ms;
    let mut ages = Vec::new();
    for difference in differences {
        match difference.lacking() {
            Some(lacking) if !lasts => {
                ages.extend(lacking.iter().map(|id| age(service.instances.get(id)?, context)));
            }
            _ => return "settled",
        }
    }
    if ages.iter().flatten().any(|age| *age >= grace_ms) {
        "settled"
    } else if ages.iter().any(Option::is_none) {
        "unknown"
    } else {
        "starting"
    }
}

/// Milliseconds since an instance may have started: the longer of the age of its connection, which
/// a reconnect makes short, and the age that it reports itself, which a reset of its counters makes
/// short. This is good enough to refuse grace, but not to report.
fn age(instance: &Instance, context: &EpochContext) -> Option<i64> {
    let connected = instance.connection.as_ref().and_then(|connection| connection.uptime_ms);
    let reported = instance.started.map(|started| millis_between(started, context.time));
    connected.max(reported)
}
