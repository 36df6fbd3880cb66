//! `HINT_016`: a service does not match the inventory.

use std::collections::BTreeSet;

use nats_hindsight_model::View;
use nats_hindsight_model::roster::{Instance, Service};
use nats_hindsight_model::services::{Presence, ServiceFacts, ServiceTracker};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use smol_str::SmolStr;

use super::draft;
use crate::check::{Check, Follow, Scan};
use crate::internal::{Relation, Trouble};
use crate::report::{Sentence, Severity, Subject};
use crate::services::{ServiceView, reason, services, views};
use crate::subjects::{PRESENCE, service};
use crate::verdict::{Claim, Command, FindingDraft, Judging, Phrase, Reason, Verb};
use crate::words;
use nats_hindsight_verdict::inventory::ListedService;

pub(super) static CHECK: Check = Check {
    code: "HINT_016",
    slug: "service-not-as-listed",
    title: "a service does not match the inventory",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "service",
    required: &[&[Endpoint::SRV_PING, Endpoint::SRV_INFO, Endpoint::SRV_STATS]],
    enriching: PRESENCE,
    thresholds: &[],
    scan: Scan::follow::<ServiceNotAsListed>().finds(Trouble::Inventory),
    page: include_str!("hint_016_service_not_as_listed.md"),
};

struct ServiceNotAsListed;

impl Follow for ServiceNotAsListed {
    type Facts = ServiceFacts;
    type State = ServiceTracker;

    fn observe(view: &View<'_>) -> ServiceFacts {
        ServiceFacts::of(view)
    }

    fn judge(tracker: &mut ServiceTracker, facts: &ServiceFacts, out: &mut Judging<'_>) {
        let listed = &out.settings.inventory().services;
        if listed.is_empty() {
            return;
        }
        let services = services(tracker, facts, 0, out);
        let mut found = BTreeSet::new();
        for view in views(&services, facts) {
            let (account_id, name) = view.key();
            let is_it = |one: &ListedService| {
                one.service == *name && one.is_in(&view.status.account, account_id)
            };
            if let Some(at) = listed.iter().position(is_it) {
                found.insert(at);
                judge_listed(&view, &listed[at], out);
            } else if view.is_there() {
                out.finding(view.subject(), unlisted());
            } else {
                view.judge_absent(out);
            }
        }
        let unseen = listed.iter().enumerate().filter(|(at, _)| !found.contains(at));
        unseen.for_each(|(_, wanted)| judge_unseen(wanted, facts, out));
    }
}

fn judge_listed(view: &ServiceView<'_>, wanted: &ListedService, out: &mut Judging<'_>) {
    let subject = view.subject();
    if let Presence::Unknown(doubt) = &view.status.presence {
        let (reason, hides) = reason(doubt);
        return out.unknown(subject, reason, hides);
    }
    let none = Service::default();
    let known = view.instances().unwrap_or(&none);
    let answered: Vec<&Instance> = known.instances.values().filter(|one| one.answered).collect();
    let other = answered.iter().filter_map(|one| one.version.as_ref());
    let other = other.filter(|version| wanted.version.as_ref().is_some_and(|all| all != *version));
    let other: BTreeSet<&SmolStr> = other.collect();
    if let (Some(version), false) = (&wanted.version, other.is_empty()) {
        return out.finding(subject, outdated(&other, version));
    }
    let no_version = wanted.version.is_some() && answered.iter().any(|one| one.version.is_none());
    if no_version {
        return out.unknown(subject, Reason::AppVersionUnseen, Vec::new());
    }
    if answered.len() >= wanted.instances {
        return out.ok(subject, []);
    }
    if answered.len() < known.instances.len() || !known.silent_instances.is_empty() {
        return out.unknown(subject, Reason::InstanceSilent, Vec::new());
    }
    if let Some(doubt) = view.connections_lost(known) {
        let (reason, hides) = reason(&doubt);
        return out.unknown(subject, reason, hides);
    }
    out.finding(subject.clone(), too_few(subject, answered.len(), wanted.instances));
}

/// Judges a listed service that no epoch showed yet. It is missing if its account was asked, and nobody who may
/// hold an instance was silent.
fn judge_unseen(wanted: &ListedService, facts: &ServiceFacts, out: &mut Judging<'_>) {
    let roster = &facts.roster;
    let is_in = |id: &&SmolStr| wanted.is_in(roster.account_names.get(*id).unwrap_or(id), id);
    let account = roster.accounts.keys().find(is_in);
    let name = account.cloned().or_else(|| wanted.account.as_deref().map(SmolStr::new));
    let subject = service(&(name.unwrap_or_default(), wanted.service.as_str().into()));
    let all_answered = facts
        .census
        .expected
        .servers
        .iter()
        .all(|server| facts.census.servers.contains_key(&server.id));
    let was_delivered = |id: &SmolStr| {
        matches!(roster.accounts.get(id), Some(Status::Ok | Status::Partial | Status::NoResponders))
    };
    match account {
        None => out.unknown(subject, Reason::NotAsked, Vec::new()),
        Some(id) if !was_delivered(id) || !all_answered => {
            out.unknown(subject, Reason::ZeroUnproven, Vec::new());
        }
        Some(_) => out.finding(subject.clone(), too_few(subject, 0, wanted.instances)),
    }
}

fn unlisted() -> FindingDraft {
    let step = Phrase::from("check whether ")
        .subject()
        .text(" should run in this system, and if so, update the inventory");
    let claim =
        claim(Verb::BE, "not in the inventory", step).proven("instances of the service were found");
    draft(
        "unlisted",
        claim,
        "the service is running, but the inventory does not list it",
        Vec::new(),
    )
}

fn outdated(versions: &BTreeSet<&SmolStr>, wanted: &str) -> FindingDraft {
    let names: Vec<&SmolStr> = versions.iter().copied().collect();
    let running = Sentence::default().names(&names, 3);
    let what = Phrase::default().sentence(&running).text(" instead of ").name(wanted);
    let step = Phrase::from("finish the rollout of ")
        .subject()
        .text(", or update the inventory if ")
        .name(wanted)
        .text(" is out of date");
    let claim = claim(Verb::RUN, what, step).proven("the instances report their version");
    let summary = format!("instances run {running}, but the inventory specifies {wanted}");
    draft("version", claim, &summary, Vec::new())
}

fn too_few(subject: Subject, there: usize, wanted: usize) -> FindingDraft {
    let step = Phrase::from("start the missing instances of ").subject();
    let what = if there == 0 { "no instances" } else { "too few instances" };
    let claim = claim(Verb::HAVE, what, step)
        .detail(format!("{there} of {wanted} in the inventory"))
        .concluded("the account was queried, and no further instance responded")
        .related(Relation::Implicated, [subject]);
    let instances = words::count(there, "instance", "instances");
    let summary = format!("the service has {instances}, but the inventory specifies {wanted}");
    draft(if there == 0 { "missing" } else { "instances" }, claim, &summary, Vec::new())
}

fn claim(verb: Verb, what: impl Into<Phrase>, step: Phrase) -> Claim {
    Claim::new(verb, what, step)
        .run(Command::new("nats service list {service}"))
        .afterwards(Phrase::from("to find the cause, check the deployments of ").subject())
}
