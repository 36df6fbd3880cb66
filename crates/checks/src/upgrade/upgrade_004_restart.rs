//! `UPGRADE_004`: a rolling restart takes streams or consumers offline, or loses their data.

use std::collections::BTreeMap;

use nats_hindsight_model::assets::effective;
use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, server, stream};
use nats_hindsight_model::rows::{Declared, Row};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfigVerdict, Setup};
use serde_json::{Value, json};

use super::members::{members, replies};
use super::wording::WOULD;
use super::{SERVERS_AND_STREAMS, blocking, evidence, finding};
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::{Entries, Grouped as _, Seen, ToldRow, WITHOUT_REPLIES};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Fact, Phrase};

pub(super) static CHECK: Check = Check {
    code: "UPGRADE_004",
    slug: "offline-during-restart",
    title: "a rolling restart takes streams or consumers offline, or loses their data",
    subject: "server, workload",
    enriching: SERVERS_AND_STREAMS,
    scan: Scan::only_configuration(judge, COLUMNS).finds(Trouble::Release).role(Role::Advisory),
    page: include_str!("upgrade_004_restart.md"),
    ..WITHOUT_REPLIES
};

const COLUMNS: &[&Declared] = &[
    server::VERSION.declared(),
    server::JETSTREAM.declared(),
    stream::NAME.declared(),
    stream::REPLICAS.declared(),
    stream::STORAGE.declared(),
    stream::RETENTION.declared(),
    stream::CONSUMERS.declared(),
    consumer::NAME.declared(),
    consumer::REPLICAS.declared(),
    consumer::DURABLE.declared(),
];

/// Most entries of each list in the details.
const LISTED: usize = 1000;
/// Most facts that a finding cites.
const CITED: usize = 10;

struct Asset<'a> {
    account: &'a str,
    name: String,
}

/// What depends on one server.
#[derive(Default)]
struct Hosted<'a> {
    memory_streams: Vec<Asset<'a>>,
    streams: Vec<Asset<'a>>,
    /// Two replicas have no quorum without either.
    r2_streams: Vec<Asset<'a>>,
    consumers: Vec<Asset<'a>>,
    facts: Vec<Fact>,
    is_clustered: bool,
    is_incomplete: bool,
}

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let Some(target) = setup.target else { return Vec::new() };
    let streams = setup.view.as_ref().map(Entries::<Stream>::of_streams);
    let mut hosts: BTreeMap<Subject, Hosted<'_>> = BTreeMap::new();
    let seats: BTreeMap<_, _> = setup
        .running
        .iter()
        .map(|it| ((it.cluster.as_deref().unwrap_or_default(), &it.name), &it.subject))
        .collect();
    for seen in streams.iter().flat_map(|all| all.iter()) {
        let Subject::Stream { cluster, .. } = &**seen.subject() else { continue };
        for told in &seen.context().told {
            let Ok(row) = told.read::<Stream>() else { continue };
            let name = told.server();
            let subject = match seats.get(&(cluster.as_str(), name)) {
                Some(subject) => Subject::clone(subject),
                None => Subject::Server {
                    cluster: if cluster.is_empty() { name } else { cluster }.clone(),
                    server: name.clone(),
                },
            };
            let hosted = hosts.entry(subject).or_default();
            hosted.is_clustered = !cluster.is_empty();
            hosted.add(&seen, told, &row);
        }
    }
    let is_complete = streams.as_ref().is_some_and(|it| it.is_complete());
    let (replies, mut verdicts) = (replies(setup), Vec::new());
    for member in members(setup, replies.as_ref()) {
        let hosted = hosts.remove(&member.subject).unwrap_or_default();
        if member.release == Some(target) {
            verdicts.push(ConfigVerdict::Ok(member.subject));
            continue;
        }
        let found = hosted.finding(setup, &member.subject);
        if member.may_have_jetstream
            && (!is_complete || hosted.is_incomplete || member.seen.is_none())
        {
            verdicts.push(ConfigVerdict::Unknown(member.subject));
        } else if found.is_none() {
            verdicts.push(ConfigVerdict::Ok(member.subject));
        }
        verdicts.extend(found.map(ConfigVerdict::from));
    }
    // A pasted stream names its server, and says nothing else about it.
    for (subject, hosted) in hosts {
        verdicts.extend(hosted.finding(setup, &subject).map(ConfigVerdict::from));
        verdicts.push(ConfigVerdict::Unknown(subject));
    }
    blocking(verdicts)
}

impl<'a> Hosted<'a> {
    fn add(&mut self, seen: &Seen<'a, Stream>, told: &ToldRow, row: &Row<'_, Stream>) {
        let Subject::Stream { account, stream: name, .. } = &**seen.subject() else { return };
        let storage = row.text(stream::STORAGE);
        let lacks_consumers = row.below::<Consumer>().next().is_none()
            && row.get(stream::CONSUMERS).is_ok_and(|count| count > 0);
        self.is_incomplete |= storage.is_none() || lacks_consumers;
        // The document of a consumer names its stream and does not describe it.
        let replicas = seen.of_server(told.server()).map(|_| Stream::configured(seen));
        let list = match replicas {
            Some(0 | 1) if storage.is_some_and(|it| it == "memory") => {
                Some(&mut self.memory_streams)
            }
            Some(0 | 1) => Some(&mut self.streams),
            Some(2) => Some(&mut self.r2_streams),
            _ => None,
        };
        if let Some(list) = list {
            list.push(Asset { account, name: name.to_string() });
            if self.facts.len() < CITED {
                self.facts.extend(
                    told.facts(row, &[stream::REPLICAS.declared(), stream::STORAGE.declared()]),
                );
            }
        }
        for one in row.below::<Consumer>().filter(|it| effective::consumer_replicas(it) == Some(1))
        {
            let Some(consumer) = one.text(consumer::NAME) else { continue };
            self.consumers.push(Asset { account, name: format!("{name} > {consumer}") });
            if self.facts.len() < CITED {
                self.facts.extend(told.facts(&one, &[consumer::NAME.declared()]));
            }
        }
    }

    fn offline(&self) -> Option<Phrase> {
        let lists = [
            ("R1 stream", &self.streams),
            ("R2 stream", &self.r2_streams),
            ("R1 consumer", &self.consumers),
        ];
        let parts = lists
            .into_iter()
            .filter(|(_, all)| !all.is_empty())
            .map(|(noun, all)| named(noun, all));
        parts.reduce(|all, next| all.text(", ").then(&next))
    }

    fn finding(&self, setup: &Setup<'_>, subject: &Subject) -> Option<ConfigFinding> {
        let (kind, severity, claim) = if self.memory_streams.is_empty() {
            let step = if self.is_clustered {
                "raise the replicas of those that must stay available to 3, or plan for the downtime"
            } else {
                "plan for the downtime, because a server without a cluster has no other replicas"
            };
            let what =
                Phrase::from("take ").then(&self.offline()?).text(" offline while it restarts");
            ("offline", Severity::Info, Claim::new(WOULD, what, step))
        } else {
            let step = if self.is_clustered {
                "raise the replicas of these streams to 3 before the restart, unless their messages can be lost"
            } else {
                "copy the messages that you need into a stream with file storage before the restart"
            };
            let what = Phrase::from("lose the data of ")
                .then(&named("R1 memory stream", &self.memory_streams))
                .text(" in a restart");
            let others = self.offline().map(|it| it.text(" would be offline")).unwrap_or_default();
            ("data_lost", Severity::Warning, Claim::new(WOULD, what, step).detail(others))
        };
        let listed = |all: &[Asset<'_>]| -> Value {
            all.iter()
                .take(LISTED)
                .map(|it| json!({ "account": it.account, "name": it.name }))
                .collect()
        };
        let mut found = finding(
            setup,
            subject,
            kind,
            severity,
            claim.proven("the server reports their replicas"),
        )
        .detail("memory_streams", listed(&self.memory_streams))
        .detail("streams", listed(&self.streams))
        .detail("r2_streams", listed(&self.r2_streams))
        .detail("consumers", listed(&self.consumers));
        found.evidence = self.facts.iter().cloned().map(evidence).collect();
        Some(found)
    }
}

fn named(noun: &str, assets: &[Asset<'_>]) -> Phrase {
    let names: Vec<&String> = assets.iter().map(|it| &it.name).collect();
    Phrase::from(noun).text(if names.len() == 1 { " " } else { "s " }).names(&names)
}
