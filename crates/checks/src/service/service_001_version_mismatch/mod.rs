//! `SERVICE_001`: the instances of a service differ in version, language or client library.

mod facets;
mod finding;
mod history;

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::roster::ServiceKey;
use nats_hindsight_model::services::{ServiceFacts, ServiceTracker};
use nats_hindsight_snapshot::Endpoint;

use self::facets::{Facet, Facets};
use self::history::History;
use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::report::{Severity, Subject};
use crate::services::{ServiceView, reason, services, views};
use crate::settings::{Mix, Threshold};
use crate::verdict::{Judging, Reason};

pub(super) static CHECK: Check = Check {
    code: "SERVICE_001",
    slug: "service-version-mismatch",
    title: "the instances of a service differ in version, language or client library",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "service",
    required: &[&[Endpoint::SRV_INFO, Endpoint::SRV_PING, Endpoint::SRV_STATS]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&RECENT, &OVERDUE_AFTER],
    scan: Scan::follow::<VersionMismatch>().finds(Trouble::MixedVersions).marks("versions"),
    page: include_str!("page.md"),
};

static RECENT: Threshold = Threshold::seconds(
    "recent",
    300,
    "a version that appeared or replaced instances of another within this time counts as a rollout in progress",
);
static OVERDUE_AFTER: Threshold =
    Threshold::seconds("overdue_after", 1800, "how long a rollout may take before it is a warning");

struct VersionMismatch;

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ServiceTracker,
    histories: BTreeMap<ServiceKey, History>,
}

impl Follow for VersionMismatch {
    type Facts = ServiceFacts;
    type State = State;

    fn observe(view: &View<'_>) -> ServiceFacts {
        ServiceFacts::of(view)
    }

    fn judge(state: &mut State, facts: &ServiceFacts, out: &mut Judging<'_>) {
        let services = services(&mut state.tracker, facts, 0, out);
        for view in views(&services, facts) {
            let history = state.histories.entry(view.key().clone()).or_default();
            judge_service(&view, history, out);
        }
    }
}

fn judge_service(view: &ServiceView<'_>, history: &mut History, out: &mut Judging<'_>) {
    let Some(service) = view.instances() else {
        if view.judge_absent(out) {
            *history = History::default();
        }
        return;
    };
    let subject = view.subject();
    let facets = Facets::new(service);
    history.observe(&facets, &out.context);
    let mut fired = facets.fired();
    if let Some(mix) = allowed_mix(view, &facets, &fired, out) {
        // Only the mix of versions is allowed. Other differences are still reported.
        fired.remove(&Facet::AppVersion);
        out.exception("allowed_mix", subject.clone(), mix.service.reason.clone());
    }
    if fired.is_empty() {
        judge_agreement(view, &facets, history, out);
    } else {
        let origin = history.origin(&facets, &fired, out.recent_ms(&RECENT), &out.context);
        let overdue = out.settings.millis(&OVERDUE_AFTER);
        let overdue = origin.lasting.ms.is_some_and(|ms| ms > overdue);
        name_unseen(&facets, &subject, out);
        let draft = finding::draft(&facets, &fired, &origin, overdue, history, view.facts);
        out.finding(subject, draft);
    }
    history.remember_served(&facets);
}

/// Names the facets that were not seen on all instances, because the verdict rests on the others.
fn name_unseen(facets: &Facets<'_>, subject: &Subject, out: &mut Judging<'_>) {
    for facet in Facet::ALL.into_iter().filter(|facet| !facets.seen_on_all(*facet)) {
        out.unseen(facet.name(), subject.clone());
    }
}

/// Judges a service whose instances differ in nothing that was seen.
fn judge_agreement(
    view: &ServiceView<'_>,
    facets: &Facets<'_>,
    history: &mut History,
    out: &mut Judging<'_>,
) {
    let subject = view.subject();
    let unseen_of_fired = history.fired().iter().any(|facet| !facets.seen_on_all(*facet));
    let cured = !history.fired().is_empty() && !unseen_of_fired;
    match hidden(view, facets, unseen_of_fired) {
        Some((reason, hides)) if cured => {
            out.unknown_but_cured(subject, reason, hides);
            history.agree(&out.context);
        }
        Some((reason, hides)) => out.unknown(subject, reason, hides),
        None => {
            name_unseen(facets, &subject, out);
            out.ok(subject, facets.service.instances.keys().cloned());
            history.agree(&out.context);
        }
    }
}

/// What may hide a difference between the instances.
fn hidden(
    view: &ServiceView<'_>,
    facets: &Facets<'_>,
    unseen_of_fired: bool,
) -> Option<(Reason, Vec<Subject>)> {
    if !facets.versions_seen() {
        // If the account was asked and no instance answered, silence hides the version.
        let silent = view.was_asked() && facets.none_answered();
        let reason = if silent { Reason::InstanceSilent } else { Reason::AppVersionUnseen };
        Some((reason, Vec::new()))
    } else if !facets.silent().is_empty() {
        Some((Reason::InstanceSilent, Vec::new()))
    } else if unseen_of_fired {
        Some((Reason::FacetUnseen, Vec::new()))
    } else {
        // Connections that were asked for and are missing may show a difference. If nobody asked
        // for them, the facets they show are named as unseen instead.
        view.connections_lost(facets.service).as_ref().map(reason)
    }
}

/// The exception that allows this mix of versions.
fn allowed_mix<'a>(
    view: &ServiceView<'_>,
    facets: &Facets<'_>,
    fired: &BTreeSet<Facet>,
    out: &Judging<'a>,
) -> Option<&'a Mix> {
    if !fired.contains(&Facet::AppVersion) {
        return None;
    }
    let versions = facets.values(Facet::AppVersion).keys();
    out.settings.exceptions().allowed_mixes.iter().find(|mix| {
        let allows = |version| mix.versions.iter().any(|allowed| allowed == version);
        view.matches(&mix.service) && (mix.versions.is_empty() || versions.clone().all(allows))
    })
}
