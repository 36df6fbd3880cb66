//! `HINT_026`: a service answers most requests with an error.
//!
//! Replies of services are no rows.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::roster::ServiceKey;
use nats_hindsight_model::services::{ServiceFacts, ServiceTracker};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Grown, Judged, Outcome, Share, report};
use crate::report::Severity;
use crate::services::{services, views};
use crate::settings::Threshold;
use crate::verdict::{Citation, Claim, Command, Judging, Phrase, Reason, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "HINT_026",
    slug: "service-failing",
    title: "a service answers most requests with an error",
    severity: Severity::Warning,
    category: "Errors",
    subject: "service",
    required: &[&[Endpoint::SRV_STATS]],
    enriching: &[
        Endpoint::SRV_PING,
        Endpoint::SRV_INFO,
        Endpoint::VARZ,
        Endpoint::STATSZ,
        Endpoint::ROUTEZ,
        Endpoint::CONNZ,
        Endpoint::CONNZ_CLOSED,
        Endpoint::ACCOUNTZ,
        Endpoint::LEAFZ,
        Endpoint::EVENTS,
    ],
    thresholds: &[&SHARE, &LEAST],
    scan: Scan::follow::<ServiceFailing>().finds(Trouble::ServiceErrors),
    page: include_str!("hint_026_service_failing.md"),
};

static SHARE: Threshold =
    Threshold::percent("share", 50, "share of errors at which it is reported");

static LEAST: Threshold = Threshold::count("least", 20, "requests that are judged together");

struct ServiceFailing;

/// What an instance has counted for one endpoint.
#[derive(Clone, Default)]
struct Counts {
    requests: u64,
    errors: u64,
    nanoseconds: u64,
    last_error: Option<SmolStr>,
}

/// An endpoint, and the id and the start of an instance.
type Served = (SmolStr, SmolStr, Option<Timestamp>);

#[derive(Default)]
struct State {
    tracker: ServiceTracker,
    services: BTreeMap<ServiceKey, Service>,
}

#[derive(Default)]
struct Service {
    last: BTreeMap<Served, Counts>,
    endpoints: BTreeMap<SmolStr, EndpointShare>,
}

#[derive(Default)]
struct EndpointShare {
    share: Share,
    /// The share of errors before any finding, in percent.
    usual: Option<u64>,
    /// The last nanoseconds per request, the last error, and the instance that reported it.
    latest: (u64, Option<SmolStr>, SmolStr),
}

impl Follow for ServiceFailing {
    type Facts = (ServiceFacts, BTreeMap<ServiceKey, BTreeMap<Served, Counts>>);
    type State = State;

    fn observe(view: &View<'_>) -> Self::Facts {
        let mut all: BTreeMap<ServiceKey, BTreeMap<Served, Counts>> = BTreeMap::new();
        for record in view.services().filter(|record| record.endpoint == Endpoint::SRV_STATS) {
            let own = all
                .entry((record.account.clone().unwrap_or_default(), record.reply.name.clone()))
                .or_default();
            for served in record.reply.endpoints.iter().flat_map(|all| all.iter()) {
                let Some((requests, errors)) = served.requests.zip(served.errors) else { continue };
                let work = view.work_of(&record.id).iter().find(|work| work.name == served.name);
                let counts = own
                    .entry((served.name.clone(), record.id.clone(), record.reply.started))
                    .or_default();
                (counts.requests, counts.errors) = (
                    counts.requests.saturating_add(requests),
                    counts.errors.saturating_add(errors),
                );
                counts.nanoseconds = work.and_then(|it| it.processing_time).unwrap_or(0);
                counts.last_error =
                    work.and_then(|it| it.last_error.clone()).filter(|text| !text.is_empty());
            }
        }
        (ServiceFacts::of(view), all)
    }

    fn judge(state: &mut State, (facts, counted): &Self::Facts, out: &mut Judging<'_>) {
        let services = services(&mut state.tracker, facts, 0, out);
        for view in views(&services, facts) {
            if !view.is_there() {
                if view.judge_absent(out) {
                    state.services.remove(view.key());
                }
                continue;
            }
            let unheard = if view.was_asked() { Reason::InstanceSilent } else { Reason::NotAsked };
            let is_whole = |now: &&BTreeMap<Served, Counts>| {
                let mut instances =
                    view.instances().into_iter().flat_map(|service| service.instances.keys());
                now.is_empty() || instances.all(|id| now.keys().any(|served| served.1 == *id))
            };
            let judged = match counted.get(view.key()) {
                Some(now) => {
                    match state.services.entry(view.key().clone()).or_default().judge(
                        now,
                        &view.key().0,
                        out,
                    ) {
                        Ok(Outcome::Ok) if !is_whole(&now) => Err(unheard.into()),
                        judged => judged,
                    }
                }
                None => Err(unheard.into()),
            };
            report(view.subject(), judged, out);
        }
    }
}

impl Service {
    /// How the counts of each endpoint have grown on the instances that were there before, with the instance that failed most.
    fn growth<'a>(
        &self,
        now: &'a BTreeMap<Served, Counts>,
    ) -> BTreeMap<&'a SmolStr, (Counts, u64, &'a SmolStr)> {
        let mut all = BTreeMap::new();
        for (served, counts) in now {
            let before = self.last.get(served).unwrap_or(counts);
            let (sum, most, instance) =
                all.entry(&served.0).or_insert((Counts::default(), 0, &served.1));
            let errors = counts.errors.saturating_sub(before.errors);
            sum.requests =
                sum.requests.saturating_add(counts.requests.saturating_sub(before.requests));
            sum.errors = sum.errors.saturating_add(errors);
            sum.nanoseconds = sum
                .nanoseconds
                .saturating_add(counts.nanoseconds.saturating_sub(before.nanoseconds));
            if errors > *most {
                (*most, *instance, sum.last_error) = (errors, &served.1, counts.last_error.clone());
            }
        }
        all
    }

    fn judge(
        &mut self,
        now: &BTreeMap<Served, Counts>,
        account: &SmolStr,
        at: &Judging<'_>,
    ) -> Judged {
        let (growth, mut judged) = (self.growth(now), Err(Reason::HistoryShort.into()));
        self.endpoints.retain(|name, _| growth.contains_key(name));
        for (name, (new, _, instance)) in growth {
            let endpoint = self.endpoints.entry(name.clone()).or_default();
            if new.errors > 0 {
                endpoint.latest =
                    (new.nanoseconds / new.requests.max(1), new.last_error, instance.clone());
            }
            let Ok(grown) = endpoint.share.add(
                (new.errors, new.requests),
                (at.settings.count(&LEAST).max(1), 0),
                at.context.time,
            ) else {
                continue;
            };
            // A service that answers "not found" as an error always has many.
            let usual = endpoint
                .usual
                .or_else(|| usual(&self.last, name))
                .filter(|usual| *usual < ALWAYS)
                .unwrap_or(0);
            let is_failing = grown.percent()
                >= at
                    .settings
                    .count(&SHARE)
                    .max(usual + (100 - usual) / 2 * u64::from(usual >= OFTEN));
            if is_failing && !matches!(judged, Ok(Outcome::Bad(_))) {
                let is_refused = endpoint.latest.1.as_deref().is_some_and(is_from_jetstream);
                let account = is_refused.then(|| crate::subjects::account(account));
                judged =
                    failing(name, endpoint, grown).related(Relation::PublishesTo, account).into();
            } else if !is_failing {
                endpoint.usual = Some(grown.percent());
                judged = judged.or(Ok(Outcome::Ok));
            }
        }
        self.last.clone_from(now);
        judged
    }
}

/// How the server and the client libraries say that a stream did not take a message, in lower case.
const REFUSALS: [&str; 12] = [
    "jetstream",
    "10077",
    "maximum messages",
    "maximum bytes",
    "serviceunavailableerror",
    "nostreamresponse",
    "no response from stream",
    "no stream",
    "no responders",
    "nats: timeout",
    "receive ack",
    "message size exceeds",
];

fn is_from_jetstream(error: &str) -> bool {
    let error = error.to_lowercase();
    REFUSALS.iter().any(|words| error.contains(words))
}

/// Percent of errors from which a service is compared with its own past, and from which that past is no excuse.
const OFTEN: u64 = 30;
const ALWAYS: u64 = 90;

/// The share of errors since the instances started.
fn usual(counted: &BTreeMap<Served, Counts>, endpoint: &str) -> Option<u64> {
    let own = counted.iter().filter(|(served, _)| served.0 == endpoint);
    let (errors, requests) = own.fold((0_u128, 0_u128), |sums, (_, it)| {
        (sums.0 + u128::from(it.errors), sums.1 + u128::from(it.requests))
    });
    (errors * 100).checked_div(requests)?.try_into().ok()
}

fn failing(name: &str, endpoint: &EndpointShare, grown: Grown) -> Bad {
    let (nanoseconds, error, instance) = &endpoint.latest;
    let detail = Phrase::from(format!(
        "{} of {} requests to ",
        number(grown.part.min(grown.whole)),
        number(grown.whole)
    ))
    .name(name);
    let error = error.as_ref().map(|text| text.chars().take(200).collect::<String>());
    let detail = match &error {
        Some(text) => detail.text(", last with ").name(text),
        None => detail,
    };
    let step = Phrase::from("read the logs of ").subject().text(", and check what it depends on");
    let claim =
        Claim::new(Verb::state("answers", "answer", "answered"), "with errors", step.clone())
            .run(Command::new("nats service stats {service}"))
            .detail(detail)
            .afterwards(step);
    let fact = Citation::reply(Endpoint::SRV_STATS, instance).fact(
        "failing instance",
        instance.as_str(),
        "id",
    );
    Bad::of(Severity::Warning, claim)
        .detail("endpoint", name)
        .detail("requests", grown.whole)
        .detail("errors", grown.part)
        .detail("last_error", error)
        .detail("ns_per_request", *nanoseconds)
        .facts([fact])
}
