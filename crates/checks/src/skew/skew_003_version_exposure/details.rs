//! The finding of a window.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::version;
use serde_json::{Map, Value, json};
use smol_str::SmolStr;

use super::ledger::{Exposure, Member, Pair, Totals, versions};
use crate::report::Severity;
use crate::services::spread;
use crate::verdict::{Claim, Command, Fact, FindingDraft, Phrase, Verb};

/// Most versions listed; the rest is counted.
const MAX_LISTED: usize = 20;

/// What the members of a subject are called, and what their counters count.
#[derive(Clone, Copy, Debug)]
pub(super) struct Terms {
    /// One of them, several of them.
    pub(super) member: [&'static str; 2],
    /// The two counters.
    pub(super) counts: [&'static str; 2],
    /// Whether the second counter is a part of the first.
    pub(super) errors: bool,
    /// Whether members hold connections.
    pub(super) connections: bool,
    /// The command that shows the traffic of each member.
    command: Option<&'static str>,
}

/// A service and its instances.
pub(super) const SERVICE: Terms = Terms {
    member: ["instance", "instances"],
    counts: ["requests", "errors"],
    errors: true,
    connections: false,
    command: Some("nats service stats {service}"),
};

/// A cluster and its servers.
pub(super) const CLUSTER: Terms = Terms {
    member: ["server", "servers"],
    counts: ["in_msgs", "out_msgs"],
    errors: false,
    connections: true,
    command: None,
};

/// The finding of an open window, without the members it concerns.
pub(super) fn draft(
    terms: Terms,
    members: &[Member],
    exposure: &Exposure,
    evidence: Vec<Fact>,
) -> FindingDraft {
    let mut now: Vec<&str> = versions(members).into_iter().collect();
    now.order_by(|a, b| version::order(a, b));
    let count = |version: &str| members.iter().filter(|member| member.version == version).count();
    let sides: Vec<_> =
        now.iter().take(MAX_LISTED).map(|version| (*version, count(version))).collect();
    let sides = spread(&sides, terms.member, "on");
    let step = Phrase::from("compare the traffic and errors of each version of ").subject();
    let claim = Claim::new(Verb::RUN, Phrase::default().names(&now).text(" side by side"), step)
        .together("several versions side by side")
        .detail(Phrase::default().sentence(&sides));
    let claim = match terms.command {
        Some(command) => claim.run(Command::new(command)),
        None => claim,
    };
    FindingDraft {
        severity: Severity::Info,
        claim,
        summary: format!("{sides} ran at the same time"),
        key_fields: BTreeMap::from([(
            "versions",
            json!(now.into_iter().take(MAX_LISTED).collect::<Vec<_>>()),
        )]),
        details: details(terms, exposure),
        evidence,
        members: BTreeSet::new(),
    }
}

/// The numbers of a window so far.
pub(super) fn details(terms: Terms, exposure: &Exposure) -> Value {
    let mut sides: Vec<(&SmolStr, &Totals)> = exposure.sides.iter().collect();
    sides.order_by(|a, b| version::order(a.0, b.0));
    let left_out: usize = sides.iter().skip(MAX_LISTED).map(|(_, side)| side.members).sum();
    let listed: Vec<Value> = sides
        .iter()
        .take(MAX_LISTED)
        .map(|(version, totals)| side(terms, version, totals))
        .collect();
    let mut details = json!({
        "lasted_at_least_s": exposure.at_least_ms / 1000,
        "lasted_at_most_s": exposure.at_most_ms.map(|ms| ms.div_euclid(1000) + i64::from(ms % 1000 > 0)),
        "sides": listed,
    });
    let left_out = left_out + exposure.forgotten;
    if left_out > 0 {
        details["left_out"] = left_out.into();
    }
    details
}

fn side(terms: Terms, version: &str, totals: &Totals) -> Value {
    let mut row = Map::new();
    let many = terms.member[1];
    row.insert("version".to_owned(), version.into());
    row.insert(many.to_owned(), totals.members.into());
    row.insert(format!("{many}_unknown"), totals.unknown.into());
    row.insert(format!("{many}_partly_known"), totals.partly.into());
    for (index, name) in terms.counts.into_iter().enumerate() {
        let bound = |pair: Option<Pair>| pair.map(|pair| pair[index]);
        row.insert(format!("{name}_at_least"), json!(bound(totals.least)));
        row.insert(format!("{name}_at_most"), json!(bound(totals.most)));
    }
    if terms.errors {
        row.insert("errors_per_million".to_owned(), json!(per_million(totals)));
    }
    if terms.connections {
        row.insert("connections".to_owned(), json!(totals.connections));
        row.insert("connections_peak".to_owned(), json!(totals.connections_peak));
    }
    Value::Object(row)
}

/// Errors per million of the requests that were certainly served in the window. If there are none,
/// the requests served around it count.
fn per_million(totals: &Totals) -> Option<u64> {
    let some = |pair: Option<Pair>| pair.filter(|pair| pair[0] > 0);
    let [requests, errors] = some(totals.least).or_else(|| some(totals.most))?;
    let rate = u128::from(errors) * 1_000_000 / u128::from(requests);
    Some(u64::try_from(rate).unwrap_or(u64::MAX))
}
