//! The finding of a service whose instances announce different contracts.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::roster::{Instance, Service};
use nats_hindsight_model::services::ServiceFacts;
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};

use super::contract::{Announced, Contracts, Difference, Kind};
use crate::report::Severity;
use crate::services::server_name;
use crate::verdict::{Citation, Claim, Command, Fact, FindingDraft, Phrase, Verb, entry};

/// Most differences, and most instances of each side, that are listed; the rest is counted.
const MAX_LISTED: usize = 50;
/// Most differences in the summary; the rest is counted.
const MAX_SUMMARIZED: usize = 2;

pub(super) fn draft(
    service: &Service,
    contracts: &Contracts<'_>,
    differences: &[Difference<'_>],
    stage: &'static str,
    facts: &ServiceFacts,
) -> FindingDraft {
    let kinds: BTreeSet<Kind> = differences.iter().map(|difference| difference.kind).collect();
    let kinds: Vec<&str> = kinds.into_iter().map(Kind::name).collect();
    let odd: BTreeSet<&str> = differences.iter().flat_map(Difference::odd).collect();
    let rows = odd.iter().filter_map(|id| Some(row(id, service.instances.get(id)?, facts)));
    let details = json!({
        "kinds": kinds,
        "stage": stage,
        "differences": differences.iter().take(MAX_LISTED).map(difference_row).collect::<Vec<_>>(),
        "omitted": differences.len().checked_sub(MAX_LISTED).filter(|count| *count > 0),
        "odd": rows.take(MAX_LISTED).collect::<Vec<_>>(),
        "silent": contracts.silent,
        "untold": contracts.without_info,
    });
    FindingDraft {
        severity: if stage == "starting" { Severity::Info } else { Severity::Warning },
        claim: claim(contracts, differences, stage),
        summary: summary(contracts, differences, stage),
        key_fields: BTreeMap::from([("kinds", json!(kinds)), ("stage", stage.into())]),
        details,
        evidence: evidence(differences),
        members: service.instances.keys().cloned().collect(),
    }
}

fn claim(contracts: &Contracts<'_>, differences: &[Difference<'_>], stage: &str) -> Claim {
    let kinds: BTreeSet<Kind> = differences.iter().map(|difference| difference.kind).collect();
    let what = match kinds.first() {
        Some(Kind::QueueGroup) => "instances in different queue groups",
        Some(Kind::Subject) => "instances with different endpoint subjects",
        Some(Kind::Endpoint) => "instances with different endpoints",
        Some(Kind::MetadataKeys) | None => "instances with different metadata keys",
    };
    let step = if stage == "starting" {
        Phrase::from("record again once all instances of ").subject().text(" have started")
    } else {
        Phrase::from("compare the build and configuration of the instances of ")
            .subject()
            .text(", and replace those that differ")
    };
    Claim::new(Verb::HAVE, what, step)
        .run(Command::new("nats service list {service} --json"))
        .detail(differences.first().map(detail).unwrap_or_default())
        .afterwards(Phrase::from("to find the cause, check the deployments of ").subject())
        .in_part_if_silent(contracts.silent.len() + contracts.without_info.len())
}

/// The worst difference in a few words.
fn detail(difference: &Difference<'_>) -> Phrase {
    let endpoint = difference.endpoint.map(|name| Phrase::from("endpoint ").name(name));
    let sides: Vec<String> = difference.sides.keys().map(Announced::words).collect();
    match (difference.kind, endpoint) {
        (Kind::QueueGroup, _) => Phrase::from("requests to ")
            .name(difference.subject.unwrap_or_default())
            .text(&format!(" served {} (groups ", times(difference.times_served().unwrap_or(0))))
            .names(&sides)
            .text(")"),
        (Kind::Subject, Some(endpoint)) => endpoint.text(" on ").names(&sides),
        (Kind::Endpoint, Some(endpoint)) => endpoint.text(&format!(" on {}", share(difference))),
        (_, Some(endpoint)) => endpoint,
        (_, None) => Phrase::from("version ").name(difference.version),
    }
}

/// How many instances have an endpoint: `1 of 3 instances`.
fn share(difference: &Difference<'_>) -> String {
    let count = |there| difference.sides.get(&Announced::There(there)).map_or(0, Vec::len);
    format!("{} of {} instances", count(true), count(true) + count(false))
}

/// What helps to find an instance that differs from the majority.
fn row(id: &str, instance: &Instance, facts: &ServiceFacts) -> Value {
    let connection = instance.connection.as_ref();
    json!({
        "id": id,
        "version": instance.version,
        "connection": connection.and_then(|c| c.name.as_deref()),
        "address": connection.and_then(|c| c.ip.as_deref()),
        "server": connection.map(|c| server_name(&c.server, facts)),
        "language": connection.and_then(|c| c.lang.as_deref()),
        "library": connection.and_then(|c| c.library.as_deref()),
        "age_s": connection.and_then(|c| c.uptime_ms).map(|ms| ms / 1000),
        "metadata": instance.metadata,
    })
}

fn difference_row(difference: &Difference<'_>) -> Value {
    let sides = difference.sides.iter().map(|(announced, ids)| {
        json!({
            "announced": announced.value(),
            "count": ids.len(),
            "instances": ids.iter().take(MAX_LISTED).collect::<Vec<_>>(),
        })
    });
    json!({
        "version": difference.version,
        "kind": difference.kind.name(),
        "endpoint": difference.endpoint,
        "subject": difference.subject,
        "majority": difference.majority().map(Announced::value),
        "times_served": difference.times_served(),
        "sides": sides.collect::<Vec<_>>(),
    })
}

fn summary(
    contracts: &Contracts<'_>,
    differences: &[Difference<'_>],
    stage: &'static str,
) -> String {
    let mut parts: Vec<String> = differences.iter().take(MAX_SUMMARIZED).map(words).collect();
    if differences.len() > MAX_SUMMARIZED {
        parts.push(format!("{} more differences", differences.len() - MAX_SUMMARIZED));
    }
    if stage == "starting" {
        parts.push("the instances without the endpoint have just started".to_owned());
    }
    match contracts.silent.len() + contracts.without_info.len() {
        0 => {}
        count => parts.push(format!("{count} did not respond to $SRV.INFO")),
    }
    parts.join("; ")
}

/// One difference in words.
fn words(difference: &Difference<'_>) -> String {
    let mut sides: Vec<_> = difference.sides.iter().collect();
    sides.order_by(|a, b| b.1.len().cmp(&a.1.len()).then_with(|| a.0.cmp(b.0)));
    let sides: Vec<String> =
        sides.iter().map(|(side, ids)| format!("{} with {}", ids.len(), side.words())).collect();
    let (sides, version) = (sides.join(", "), difference.version);
    let name = difference.endpoint.unwrap_or_default();
    let place = difference.subject.unwrap_or_default();
    match difference.kind {
        Kind::QueueGroup => format!(
            "instances of {version} use different queue groups on {place} ({sides}), so each request is served {}",
            times(difference.times_served().unwrap_or(0))
        ),
        Kind::Subject => {
            format!("instances of {version} use different subjects for endpoint {name} ({sides})")
        }
        Kind::Endpoint => {
            format!("endpoint {name} on {place} exists on {} of {version}", share(difference))
        }
        Kind::MetadataKeys if difference.endpoint.is_some() => {
            format!(
                "instances of {version} have different metadata keys on endpoint {name} ({sides})"
            )
        }
        Kind::MetadataKeys => {
            format!("instances of {version} have different metadata keys ({sides})")
        }
    }
}

fn times(count: usize) -> String {
    if count == 2 { "twice".to_owned() } else { format!("{count} times") }
}

/// What each instance announces, the odd instances first.
fn evidence(differences: &[Difference<'_>]) -> Vec<Fact> {
    let mut all = Vec::new();
    for difference in differences {
        let majority = difference.majority();
        let mut sides: Vec<_> = difference.sides.iter().collect();
        sides.order_by_key(|(side, _)| Some(*side) == majority);
        for (side, ids) in sides {
            for id in ids.iter().take(MAX_LISTED) {
                let info = Citation::reply(Endpoint::SRV_INFO, id);
                let announced = announced(difference, side).into_iter();
                all.extend(
                    announced.map(|(value, path)| info.fact(label(difference.kind), value, path)),
                );
            }
        }
    }
    all
}

/// What one side announces, value by value, and where in INFO each stands.
fn announced(difference: &Difference<'_>, side: &Announced) -> Vec<(Value, String)> {
    let by = |list: String, field: &str, value: Option<&str>| match value {
        Some(value) => entry(&list, field, value),
        None => list,
    };
    let named = by("endpoints".to_owned(), "name", difference.endpoint);
    let at = by(named.clone(), "subject", difference.subject);
    match side {
        Announced::There(there) => {
            vec![(difference.endpoint.filter(|_| *there).into(), format!("{at}.name"))]
        }
        Announced::Subject(subject) => vec![(subject.as_str().into(), format!("{named}.subject"))],
        Announced::Groups(groups) => {
            // Endpoints of several names may share a subject, and with it the requests.
            let on = by("endpoints".to_owned(), "subject", difference.subject);
            groups
                .iter()
                .map(|group| (group.as_str().into(), format!("{on}.queue_group")))
                .collect()
        }
        Announced::Keys(_) if difference.endpoint.is_some() => {
            vec![(side.value(), format!("keys({at}.metadata)"))]
        }
        Announced::Keys(_) => vec![(side.value(), "keys(metadata)".to_owned())],
    }
}

const fn label(kind: Kind) -> &'static str {
    match kind {
        Kind::QueueGroup => "queue group",
        Kind::Subject => "subject",
        Kind::Endpoint => "endpoint",
        Kind::MetadataKeys => "metadata keys",
    }
}
