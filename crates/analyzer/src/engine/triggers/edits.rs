//! Edited and deleted assets, and bursts of elections, from the changes between two epochs.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::tables::{consumer, stream};
use smol_str::SmolStr;

use super::{Step, Trigger};
use crate::changes::{Change, Facts, LEADER, State, What};
use crate::engine::episode::Period;
use crate::internal::{Relation, Trouble};
use crate::report::{Sentence, Subject};
use crate::verdict::{Claim, Command, Phrase, Verb};
use crate::words::count;

/// Fewest leaders that have to leave one server between two epochs, unless the meta leader does.
const BURST: usize = 3;

pub(super) fn all(
    step: &Step<'_>,
    before: &State,
    after: &State,
    interval: Period,
) -> Vec<Trigger> {
    let mut all = elections(step, after, interval);
    for changes in step.changes.chunk_by(|a, b| a.change.thing == b.change.thing) {
        let changes: Vec<&Change> = changes.iter().map(|one| &one.change).collect();
        let thing = &changes[0].thing;
        let Some(facts) = before.things.get(thing) else { continue };
        let Some(subject) = facts.subject(thing) else { continue };
        let found = match (&changes[0].what, &subject) {
            // A server that restarted or lost JetStream deleted nothing, and a deleted stream takes its consumers.
            (What::Disappeared, Subject::Stream { .. } | Subject::Consumer { .. }) => {
                let keeps_running = |name: &SmolStr| {
                    after.has_jetstream(name)
                        && step
                            .contacts
                            .servers
                            .get(name)
                            .and_then(|it| it.start_ms)
                            .is_some_and(|start| start < facts.seen_ms)
                };
                let is_deleted =
                    facts.hosts.iter().all(keeps_running) && after.has_stream_of(thing);
                if is_deleted { deletion(&subject, facts) } else { None }
            }
            (_, Subject::Consumer { .. }) => consumer_edit(&changes),
            (_, Subject::Stream { .. }) => {
                after.things.get(thing).and_then(|now| replica_change(facts, now, &changes))
            }
            _ => None,
        };
        all.extend(found.map(|(trouble, claim)| Trigger::new(trouble, subject, claim, interval)));
    }
    all
}

fn deletion(subject: &Subject, facts: &Facts) -> Option<(Trouble, Claim)> {
    let trouble = if matches!(subject, Subject::Stream { .. }) {
        Trouble::StreamDeleted
    } else {
        // Ephemeral consumers come and go with their clients.
        facts.get(consumer::DURABLE).filter(|name| !name.is_empty())?;
        Trouble::ConsumerDeleted
    };
    let step = Phrase::from("find out who deleted ")
        .subject()
        .text(", and recreate it if that was a mistake");
    Some((trouble, Claim::new(Verb::WAS, "deleted", step)))
}

/// The changes that a user made. Servers elect leaders, and write their version into the metadata.
fn edits<'a>(changes: &[&'a Change]) -> Vec<&'a Change> {
    let is_edit = |change: &&Change| {
        change.field().is_some_and(|field| field != LEADER && field != "metadata")
    };
    changes.iter().copied().filter(is_edit).collect()
}

fn consumer_edit(changes: &[&Change]) -> Option<(Trouble, Claim)> {
    let mut edits = edits(changes);
    let is_paused = edits.iter().any(|it| matches!(&it.what, What::Changed { field, to, .. } if field == "paused" && to == "true"));
    edits.retain(|change| !matches!(change.field(), Some("paused" | "replicas")));
    let claim = if is_paused {
        Claim::new(
            Verb::WAS,
            "paused",
            Phrase::from("resume ").subject().text(", unless the pause is meant to last"),
        )
    } else if edits.is_empty() {
        return None;
    } else {
        let settings =
            Sentence::default().list(&edits, 3, |all, change| all.then(&change.setting()));
        let step = Phrase::from("review the edit of ")
            .subject()
            .text(", and revert it if it was a mistake");
        Claim::new(Verb::WAS, "reconfigured", step).detail(Phrase::default().sentence(&settings))
    };
    Some((Trouble::ConsumerEdit, claim.run(Command::new("nats consumer info {stream} {consumer}"))))
}

/// Other edits of a stream are findings.
fn replica_change(before: &Facts, after: &Facts, changes: &[&Change]) -> Option<(Trouble, Claim)> {
    let (from, to) = (before.get(stream::REPLICAS)?, after.get(stream::REPLICAS)?);
    if from == to || edits(changes).len() > 1 {
        return None;
    }
    let step = Phrase::from("check that all replicas of ").subject().text(" are current");
    let claim = Claim::new(Verb::WAS, format!("scaled from R{from} to R{to}"), step);
    Some((Trouble::ReplicaChange, claim.run(Command::new("nats stream info {stream}"))))
}

fn elections(step: &Step<'_>, after: &State, interval: Period) -> Vec<Trigger> {
    let mut by_server: BTreeMap<&str, Vec<&Change>> = BTreeMap::new();
    for change in step.changes.iter().map(|one| &one.change) {
        if let What::Changed { field, from, to } = &change.what
            && field == LEADER
            && !to.is_empty()
        {
            by_server.entry(from).or_default().push(change);
        }
    }
    let mut all = Vec::new();
    for (name, lost) in by_server {
        // The leaders of a server that is away or has restarted are expected to move.
        let Some(server) =
            step.contacts.servers.get(name).filter(|it| it.start_ms < Some(interval.after))
        else {
            continue;
        };
        let has_meta = lost.iter().any(|change| change.thing.kind == "meta group");
        let others = count(
            lost.len() - usize::from(has_meta),
            "stream or consumer",
            "streams and consumers",
        );
        let groups = match lost.len() {
            1 if has_meta => "the meta group".to_owned(),
            _ if has_meta => format!("the meta group and {others}"),
            BURST.. => others,
            _ => continue,
        };
        let step = Phrase::from(
            "unless its leaders were told to step down, check the host and the network of ",
        )
        .subject();
        let claim = Claim::new(Verb::event("lost"), format!("the leadership of {groups}"), step);
        let claim = claim.related(Relation::MissingPeer, [server.subject.clone()]);
        let if_planned = step_down(name, &groups, after).map(Box::new);
        all.push(Trigger {
            if_planned,
            ..Trigger::new(Trouble::Elections, server.subject.clone(), claim, interval)
        });
    }
    all
}

/// A server that was out of contact loses all its leaderships, so one that keeps some was probably told to step down.
fn step_down(server: &str, groups: &str, after: &State) -> Option<Claim> {
    let leads = |facts: &&Facts| {
        facts.hosts.len() > 1
            && facts
                .get(stream::LEADER)
                .filter(|it| !it.is_empty())
                .or_else(|| facts.get(consumer::LEADER))
                .is_some_and(|it| it == server)
    };
    let kept = after.things.values().filter(leads).count();
    (kept > 0).then(|| {
        Claim::new(
            Verb::event("handed over"),
            format!("the leadership of {groups}"),
            "check that the step-down was intended",
        )
        .detail(format!(
            "it still leads {}, as after a step-down",
            count(kept, "Raft group", "Raft groups")
        ))
    })
}
