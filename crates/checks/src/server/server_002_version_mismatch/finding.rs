//! The finding of a cluster with several versions.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::version::{self, Gap};
use serde::Serialize;
use smol_str::SmolStr;

use super::Mix;
use super::claim::claim;
use super::history::Origin;
use crate::disagreement::{Lasting, Stage};
use crate::releases::{Release, Releases};
use crate::report::Severity;
use crate::verdict::{Fact, FindingDraft};
use crate::words;

/// Most servers listed per version; the rest is counted.
const MAX_LISTED: usize = 50;

#[derive(Serialize)]
struct Details<'a> {
    stage: &'static str,
    cause: &'static str,
    gap: Option<Gap>,
    majority: Option<&'a str>,
    versions: Vec<Group<'a>>,
    outliers: Vec<Outlier<'a>>,
    silent: Vec<&'a str>,
    lasting_s: Option<i64>,
    lasting_at_least_s: i64,
    overdue: bool,
    risk: &'static str,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    doubts: Vec<String>,
}

#[derive(Serialize)]
struct Group<'a> {
    version: &'a str,
    count: usize,
    servers: Vec<Row<'a>>,
}

#[derive(Serialize)]
struct Row<'a> {
    server: &'a str,
    id: &'a str,
    age_s: Option<i64>,
    connections: Option<u64>,
    jetstream: Option<bool>,
    git_commit: Option<&'a str>,
    go: Option<&'a str>,
}

#[derive(Serialize)]
struct Outlier<'a> {
    server: &'a str,
    version: &'a str,
}

pub(super) fn draft(
    mix: &Mix<'_>,
    origin: &Origin,
    lasting: Lasting,
    overdue: bool,
) -> FindingDraft {
    let stage = origin.stage.name("stalled");
    let gap = version::gap(mix.versions.keys().copied());
    let sorted = sorted(mix);
    let details = Details {
        stage,
        cause: origin.cause,
        gap,
        majority: mix.majority(),
        versions: groups(mix, &sorted),
        outliers: outliers(mix),
        silent: mix.cluster.silent.values().map(|member| member.name.as_str()).collect(),
        lasting_s: lasting.ms.map(|ms| ms / 1000),
        lasting_at_least_s: lasting.at_least_ms / 1000,
        overdue,
        risk: risk(gap),
        doubts: mix.cluster.doubts.iter().map(|(name, doubt)| format!("{name} {doubt}")).collect(),
    };
    let mild = origin.stage == Stage::Rolling && !overdue;
    FindingDraft {
        severity: if mild { Severity::Info } else { Severity::Warning },
        claim: claim(mix, &sorted, origin),
        summary: summary(mix, &sorted, origin.stage),
        key_fields: BTreeMap::from([("stage", stage.into())]),
        details: serde_json::to_value(details).unwrap_or_default(),
        evidence: evidence(mix),
        members: mix.cluster.seats.values().cloned().collect::<BTreeSet<_>>(),
    }
}

/// Adds the advisories and defects whose fixes the oldest servers lack and the newest have.
pub(super) fn with_fixes(mut draft: FindingDraft, mix: &Mix<'_>, data: &Releases) -> FindingDraft {
    let releases = || mix.versions.keys().filter_map(|version| Release::of(version));
    let Some((oldest, newest)) = releases().min().zip(releases().max()) else { return draft };
    let fixes: Vec<String> =
        data.fixed_between(oldest, newest).into_iter().map(str::to_owned).collect();
    if !fixes.is_empty() {
        let lacks =
            format!("; {oldest} lacks the fixes of {newest} for {}", words::first_of(&fixes, 3));
        draft.summary.push_str(&lacks);
        draft.details["older_lack"] = fixes.into();
    }
    draft
}

/// A version, and the ids of its servers in the order of their names.
pub(super) type Version<'a> = (&'a str, Vec<&'a str>);

fn sorted<'a>(mix: &Mix<'a>) -> Vec<Version<'a>> {
    let mut all: Vec<(&str, Vec<&str>)> =
        mix.versions.iter().map(|(version, ids)| (*version, ids.clone())).collect();
    for (_, ids) in &mut all {
        ids.order_by_key(|id| (mix.name(id), *id));
    }
    all.order_by(|a, b| b.1.len().cmp(&a.1.len()).then_with(|| version::order(b.0, a.0)));
    all
}

fn groups<'a>(mix: &Mix<'a>, sorted: &[Version<'a>]) -> Vec<Group<'a>> {
    sorted
        .iter()
        .map(|(version, ids)| Group {
            version,
            count: ids.len(),
            servers: ids.iter().take(MAX_LISTED).filter_map(|id| row(mix, id)).collect(),
        })
        .collect()
}

fn row<'a>(mix: &Mix<'a>, id: &'a str) -> Option<Row<'a>> {
    let server = mix.census.servers.get(id)?;
    Some(Row {
        server: &server.name,
        id,
        age_s: server.age_ms.map(|ms| ms / 1000),
        connections: server.connections,
        jetstream: server.jetstream,
        git_commit: server.git_commit.as_deref(),
        go: server.go.as_deref(),
    })
}

fn outliers<'a>(mix: &Mix<'a>) -> Vec<Outlier<'a>> {
    let mut all: Vec<Outlier<'a>> = mix
        .outliers()
        .into_iter()
        .filter_map(|id| Some(Outlier { server: mix.name(id), version: mix.version(id)? }))
        .collect();
    all.order_by_key(|outlier| (outlier.server, outlier.version));
    all.truncate(MAX_LISTED);
    all
}

fn risk(gap: Option<Gap>) -> &'static str {
    match gap {
        Some(Gap::Major) => {
            "versions that far apart are not tested together; a fix that one server lacks exposes \
             the cluster, because servers trust their routes"
        }
        Some(Gap::Minor) => {
            "features differ from server to server, and several minors apart is untested; a fix \
             that one server lacks exposes the cluster, because servers trust their routes"
        }
        _ => {
            "a fix that one server lacks exposes the whole cluster, because servers trust their \
             routes"
        }
    }
}

fn summary(mix: &Mix<'_>, sorted: &[Version<'_>], stage: Stage) -> String {
    let parts: Vec<String> = sorted
        .iter()
        .map(|(version, ids)| {
            let few = ids.len() <= 3 || Some(*version) != mix.majority() && ids.len() <= 5;
            let names: Vec<&str> = ids.iter().map(|id| mix.name(id)).collect();
            let run =
                format!("{} {version}", words::count(ids.len(), "server runs", "servers run"));
            if few { format!("{run} ({})", names.join(", ")) } else { run }
        })
        .collect();
    let stage = match stage {
        Stage::Rolling => "a rollout is in progress",
        Stage::Standing => "no server changed its version recently",
        Stage::Unknown => "it is not known whether a rollout is in progress",
    };
    let silent = match mix.cluster.silent.len() {
        0 => String::new(),
        count => format!("; {} not checked", words::count(count, "server was", "servers were")),
    };
    format!("{}; {stage}{silent}", parts.join(", "))
}

/// The odd servers first, then the others.
fn evidence(mix: &Mix<'_>) -> Vec<Fact> {
    let odd: BTreeSet<&str> = mix.outliers().into_iter().collect();
    let mut ids: Vec<&str> = mix.cluster.answered.iter().map(SmolStr::as_str).collect();
    ids.order_by_key(|id| (!odd.contains(id), mix.name(id), *id));
    ids.into_iter()
        .filter_map(|id| {
            let told = mix.census.servers.get(id)?.version.as_ref()?;
            Some(Fact::of("version", told, mix.name(id)))
        })
        .collect()
}
