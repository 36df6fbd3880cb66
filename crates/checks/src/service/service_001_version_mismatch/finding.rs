//! The finding of a service whose instances differ.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::epoch::ServedEndpoint;
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::roster::Instance;
use nats_hindsight_model::services::ServiceFacts;
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::facets::{Facet, Facets};
use super::history::{History, Origin};
use crate::disagreement::{self, Stage};
use crate::report::{Sentence, Severity};
use crate::services::{server_name, spread};
use crate::verdict::{Citation, Claim, Command, Fact, FindingDraft, Phrase, Verb, with_rows};

/// Most instances listed per version; the rest is counted.
const MAX_LISTED: usize = 50;
/// With fewer requests than this a rate of errors means nothing.
const MIN_REQUESTS: u64 = 100;
/// Rates of errors that differ by less than this factor are not reported.
const MIN_RATIO: f64 = 2.0;

pub(super) fn draft(
    facets: &Facets<'_>,
    fired: &BTreeSet<Facet>,
    origin: &Origin,
    overdue: bool,
    history: &History,
    facts: &ServiceFacts,
) -> FindingDraft {
    let library_only = fired.iter().all(|facet| *facet == Facet::LibraryVersion);
    let stage = origin.stage.name("stalled");
    let rolling = origin.stage == Stage::Rolling && !overdue;
    let unseen: Vec<&str> = Facet::ALL
        .into_iter()
        .filter(|facet| !facets.seen_on_all(*facet))
        .map(Facet::name)
        .collect();
    let details = json!({
        "facets": fired.iter().map(|facet| facet.name()).collect::<Vec<_>>(),
        "side": origin.side.name(),
        "stage": stage,
        "shape": origin.shape,
        "majority": majority(facets, origin.side),
        "silent": facets.silent(),
        "unseen": unseen,
        "lasting_s": origin.lasting.ms.map(|ms| ms / 1000),
        "lasting_at_least_s": origin.lasting.at_least_ms / 1000,
        "overdue": overdue,
        "ages_by_stats": origin.ages_by_stats,
    });
    let details = with_rows(
        details,
        [
            ("versions", versions(facets, origin.side, facts)),
            ("outliers", outliers(facets, origin.side)),
            ("contract", contract(facets, origin.side)),
            ("error_rates", error_rates(facets, origin.side, history)),
        ],
    );
    FindingDraft {
        severity: if rolling || library_only { Severity::Info } else { Severity::Warning },
        claim: claim(facets, origin),
        summary: summary(facets, fired, origin),
        key_fields: BTreeMap::from([("stage", stage.into()), ("shape", origin.shape.into())]),
        details,
        evidence: evidence(facets, fired, origin.side, facts),
        members: facets.ids(),
    }
}

fn claim(facets: &Facets<'_>, origin: &Origin) -> Claim {
    let what = match origin.side {
        Facet::AppVersion => Phrase::from("mixed versions"),
        Facet::LibraryVersion => Phrase::from("mixed client library versions"),
        Facet::Language => {
            let add = |all: Sentence, (name, _): &(&str, usize)| all.text("in ").name(name);
            let languages = Sentence::default().list(&sides(facets, origin.side), 3, add);
            Phrase::from("instances ").sentence(&languages)
        }
    };
    let stage = match (origin.stage, origin.shape) {
        (Stage::Rolling, _) => " (during a rollout)",
        (_, Some("canary")) => " (canary or stalled rollout)",
        (_, Some("stalled_rollout")) => " (rollout stalled)",
        (_, Some(_)) => " (no rollout in progress)",
        _ => "",
    };
    let (step, next) = match (origin.stage, origin.side) {
        (_, Facet::Language) => {
            ("check whether every implementation of ", " is meant to run, and stop the others")
        }
        (Stage::Rolling, _) => {
            ("let the rollout of ", " finish, and watch the errors of the new instances")
        }
        _ => {
            ("compare the errors of the instances of ", ", then finish the rollout or roll it back")
        }
    };
    let claim = Claim::new(Verb::HAVE, what, Phrase::from(step).subject().text(next))
        .run(Command::new("nats service stats {service}"))
        .detail(Phrase::default().sentence(&instances(facets, origin.side)).text(stage))
        .afterwards(Phrase::from("to find the cause, check the deployments of ").subject())
        .in_part_if_silent(facets.silent().len());
    match origin.side {
        Facet::Language => claim.together("instances in several languages"),
        _ => claim,
    }
}

/// The variants of a facet as people write them, each with its number of instances, the largest first.
fn sides<'a>(facets: &'a Facets<'_>, facet: Facet) -> Vec<(&'a str, usize)> {
    let name = |value: &'a str| if facet == Facet::Language { language(value) } else { value };
    let sides = facets.values(facet).iter().map(|(value, ids)| (name(value), ids.len()));
    let mut sides: Vec<_> = sides.collect();
    sides.order_by(|a, b| b.1.cmp(&a.1).then_with(|| a.0.cmp(b.0)));
    sides
}

/// The name of a language for the `lang` that a client reports.
fn language(lang: &str) -> &str {
    const KNOWN: [&str; 9] =
        ["C", "Elixir", "Go", "Java", "JavaScript", "Python", "Ruby", "Rust", "Swift"];
    KNOWN.into_iter().find(|name| name.eq_ignore_ascii_case(lang)).unwrap_or(lang)
}

/// `3 instances on 1.3.0 and 1 on 1.2.0`.
fn instances(facets: &Facets<'_>, facet: Facet) -> Sentence {
    let preposition = if facet == Facet::Language { "in" } else { "on" };
    spread(&sides(facets, facet), ["instance", "instances"], preposition)
}

/// The variant of more than half of the instances that show one.
fn majority(facets: &Facets<'_>, side: Facet) -> Option<SmolStr> {
    let counts = facets.values(side).iter().map(|(value, ids)| (value, ids.len()));
    disagreement::majority(counts).cloned()
}

/// Ids of the instances that are not on the side of the majority; all if there is none.
fn odd<'a>(facets: &Facets<'a>, side: Facet) -> Vec<(&'a str, SmolStr)> {
    let majority = majority(facets, side);
    facets
        .values(side)
        .iter()
        .filter(|(value, _)| Some(*value) != majority.as_ref())
        .flat_map(|(value, ids)| ids.iter().map(|id| (*id, value.clone())))
        .collect()
}

fn outliers(facets: &Facets<'_>, side: Facet) -> Vec<Value> {
    let odd = odd(facets, side).into_iter().take(MAX_LISTED);
    odd.map(|(id, value)| json!({ "id": id, "version": value })).collect()
}

fn versions(facets: &Facets<'_>, side: Facet, facts: &ServiceFacts) -> Vec<Value> {
    facets
        .values(side)
        .iter()
        .map(|(value, ids)| {
            let instances = ids.iter().filter_map(|id| {
                let instance = facets.service.instances.get(id)?;
                Some(row(id, instance, facts))
            });
            let instances = instances.take(MAX_LISTED).collect();
            let version = json!({ "version": value, "count": ids.len() });
            with_rows(version, [("instances", instances)])
        })
        .collect()
}

fn row(id: &str, instance: &Instance, facts: &ServiceFacts) -> Value {
    let connection = instance.connection.as_ref();
    json!({
        "id": id,
        "version": instance.version,
        "metadata": instance.metadata,
        "language": connection.and_then(|c| c.lang.as_deref()),
        "library": connection.and_then(|c| c.library.as_deref()),
        "connection": connection.and_then(|c| c.name.as_deref()),
        "server": connection.map(|c| server_name(&c.server, facts)),
        "age_s": connection.and_then(|c| c.uptime_ms).map(|ms| ms / 1000),
        "requests": instance.served.map(|served| served.0),
        "errors": instance.served.map(|served| served.1),
    })
}

/// Name, subject and queue group.
type Announced<'a> = (&'a str, &'a str, &'a str);

fn announced(endpoint: &ServedEndpoint) -> Announced<'_> {
    let group = endpoint.queue_group.as_deref().unwrap_or_default();
    (&endpoint.name, &endpoint.subject, group)
}

/// Endpoints that only some of the sides announce.
fn contract(facets: &Facets<'_>, side: Facet) -> Vec<Value> {
    let sides: BTreeMap<&SmolStr, BTreeSet<Announced<'_>>> = facets
        .values(side)
        .iter()
        .filter_map(|(value, ids)| {
            let instances = ids.iter().filter_map(|id| facets.service.instances.get(id));
            let contracts: Vec<_> =
                instances.filter_map(|instance| instance.announces.as_ref()).collect();
            (!contracts.is_empty()).then(|| {
                (value, contracts.into_iter().flat_map(|all| all.iter()).map(announced).collect())
            })
        })
        .into_map();
    let mut only = Vec::new();
    for (value, endpoints) in &sides {
        for endpoint in endpoints {
            if !sides.values().all(|other| other.contains(endpoint)) {
                let (name, subject, queue_group) = endpoint;
                only.push(json!({
                    "version": value,
                    "endpoint": name,
                    "subject": subject,
                    "queue_group": queue_group,
                }));
            }
        }
    }
    only.truncate(MAX_LISTED);
    only
}

/// Requests and errors of each side since the previous epoch, if the rates clearly differ.
fn error_rates(facets: &Facets<'_>, side: Facet, history: &History) -> Vec<Value> {
    let sides: Vec<(&SmolStr, u64, u64)> = facets
        .values(side)
        .iter()
        .map(|(value, ids)| {
            let since = ids.iter().filter_map(|id| {
                history.served_since(id, facets.service.instances.get(id)?.served?)
            });
            let (requests, errors) = since.fold((0_u64, 0_u64), |sum, (requests, errors)| {
                (sum.0.saturating_add(requests), sum.1.saturating_add(errors))
            });
            (value, requests, errors)
        })
        .collect();
    let enough = sides.iter().all(|(_, requests, _)| *requests >= MIN_REQUESTS);
    let rates =
        sides.iter().map(|(_, requests, errors)| *errors as f64 / (*requests).max(1) as f64);
    let (least, most) = rates.fold((f64::MAX, 0.0_f64), |(a, b), rate| (a.min(rate), b.max(rate)));
    if !enough || most <= 0.0 || most < least * MIN_RATIO {
        return Vec::new();
    }
    sides
        .into_iter()
        .map(|(value, requests, errors)| {
            json!({ "version": value, "requests": requests, "errors": errors })
        })
        .collect()
}

fn summary(facets: &Facets<'_>, fired: &BTreeSet<Facet>, origin: &Origin) -> String {
    let part = |facet: &Facet| {
        let what = match facet {
            Facet::AppVersion => "versions",
            Facet::Language => "languages",
            Facet::LibraryVersion => "client libraries",
        };
        format!("the {what} differ, with {}", instances(facets, *facet))
    };
    let parts: Vec<String> = fired.iter().map(part).collect();
    let stage = match (origin.stage, origin.shape) {
        (Stage::Rolling, _) => "a rollout is in progress",
        (_, Some("canary")) => "a few instances are newer, as a canary or in a stalled rollout",
        (_, Some("stalled_rollout")) => "the rollout has stalled and left a few instances behind",
        (_, Some(_)) => "no rollout is in progress",
        _ => "it is not known whether a rollout is in progress",
    };
    let silent = match facets.silent().len() {
        0 => String::new(),
        count => format!("; {count} did not answer"),
    };
    format!("{}; {stage}{silent}", parts.join("; "))
}

/// The odd instances first, then the others.
fn evidence(
    facets: &Facets<'_>,
    fired: &BTreeSet<Facet>,
    side: Facet,
    facts: &ServiceFacts,
) -> Vec<Fact> {
    let odd: BTreeSet<&str> = odd(facets, side).into_iter().map(|(id, _)| id).collect();
    let mut ids: Vec<&SmolStr> = facets.service.instances.keys().collect();
    ids.order_by_key(|id| (!odd.contains(id.as_str()), *id));
    let mut all = Vec::new();
    for id in ids {
        let Some(instance) = facets.service.instances.get(id) else { continue };
        if fired.contains(&Facet::AppVersion)
            && let (Some(version), Some(by)) = (&instance.version, &instance.version_endpoint)
        {
            let reply = Citation::reply(by.clone(), id);
            all.push(reply.fact("version", version.as_str(), "version"));
        }
        let Some(connection) = &instance.connection else { continue };
        let server = server_name(&connection.server, facts);
        let connz = Citation::data(Endpoint::CONNZ, &server, connection.bare);
        let row = |field: &str| format!("connections[cid={}].{field}", connection.cid);
        if fired.contains(&Facet::Language) {
            all.push(connz.fact("language", connection.client.as_deref(), row("lang")));
        }
        if fired.contains(&Facet::LibraryVersion) {
            all.push(connz.fact("library", connection.library.as_deref(), row("version")));
        }
    }
    all
}
