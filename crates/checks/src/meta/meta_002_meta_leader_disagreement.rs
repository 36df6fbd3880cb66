//! `META_002`: servers disagree about the meta leader.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream, server};
use serde_json::json;
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, MetaMember, ON_META_GROUPS, Outcome, RowCheck, SILENT_AFTER, Seen, scan,
};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "META_002",
    slug: "meta-leader-disagreement",
    title: "servers disagree about the meta leader",
    severity: Severity::Critical,
    category: "Consistency",
    thresholds: &[&SILENT_AFTER],
    scan: scan::<MetaLeaderDisagreement>().finds(Trouble::LeaderUnknown),
    page: include_str!("meta_002_meta_leader_disagreement.md"),
    ..ON_META_GROUPS
};

struct MetaLeaderDisagreement;

impl RowCheck for MetaLeaderDisagreement {
    type Table = JetStream;
    /// The leader that each member named.
    type Past = BTreeMap<SmolStr, SmolStr>;
    const COLUMNS: &'static [&'static Declared] =
        &[jetstream::META_LEADER.declared(), server::JS_META_LEADER.declared()];

    fn judge(seen: &Seen<'_, JetStream>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let (told, attendance) = (&seen.context().told, seen.attendance());
        // Followers name a killed leader for some seconds, and disagree with nobody.
        let voices = told.iter().filter_map(|member| Some((member, member.leader.as_ref()?)));
        let voices: Vec<_> = voices.filter(|(_, leader)| attendance.answered(leader)).collect();
        let before = std::mem::take(past);
        past.extend(
            voices.iter().map(|(member, leader)| (member.name().clone(), (*leader).clone())),
        );
        if voices.is_empty() {
            seen.row()?;
        }
        if count(voices.iter().map(|(_, leader)| *leader)) < 2 {
            return silent(seen, at);
        }
        let firm = voices.into_iter().filter(|(member, leader)| {
            let earlier = member.varz().and_then(|row| row.get(server::JS_META_LEADER).ok());
            earlier.as_ref() == Some(*leader) || before.get(member.name()) == Some(*leader)
        });
        let firm: Vec<_> = firm.collect();
        if count(firm.iter().map(|(_, leader)| *leader)) < 2 {
            return Err(Reason::Electing.into());
        }
        // Servers of different domains rightly have different leaders.
        for (member, _) in &firm {
            member.row()?.get(jetstream::DOMAIN)?;
        }
        disagreement(seen, &firm).into()
    }
}

fn count<'a>(leaders: impl Iterator<Item = &'a SmolStr>) -> usize {
    leaders.collect::<BTreeSet<_>>().len()
}

/// A member that did not answer may name another leader, unless its server is gone.
fn silent(seen: &Seen<'_, JetStream>, at: &Judging<'_>) -> Judged {
    let attendance = seen.attendance();
    match seen.silent_members().find(|name| !attendance.is_gone(name, None, at)) {
        Some(name) => Err(attendance.hidden_by(name)),
        None if seen.has_unnamed_members() => Err(Reason::ServerSilent.into()),
        None => Ok(Outcome::Ok),
    }
}

fn disagreement<'a>(seen: &Seen<'a, JetStream>, voices: &[(&'a MetaMember, &'a SmolStr)]) -> Bad {
    let mut leaders: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (member, leader) in voices {
        leaders.entry(leader).or_default().push(member.name());
    }
    let names: Vec<&str> = leaders.keys().copied().collect();
    let (kind, verb, what, step) = if have_common_members(seen, &names) {
        (
            "disagreement",
            Verb::HAVE,
            "more than one leader",
            "check the routes and gateways between ",
        )
    } else {
        let step = "give each group a JetStream domain of its own, or connect the clusters of ";
        ("two_groups", Verb::BE, "split into separate groups", step)
    };
    let claim = Claim::new(verb, what, Phrase::from(step).names(&names))
        .run(Command::new("nats server report jetstream"))
        .detail(Phrase::default().names(&names).text(" each reported as meta leader"))
        .afterwards(
            Phrase::from("to find the cause, search the logs of ")
                .names(&names)
                .text(" for \"metadata leader\""),
        );
    let named =
        leaders.iter().map(|(leader, by)| format!("{leader} according to {}", by.join(", ")));
    let summary = format!("the meta leader is {}", named.collect::<Vec<_>>().join(", but "));
    let (jsz, varz) = ([jetstream::META_LEADER.declared()], [server::JS_META_LEADER.declared()]);
    Bad::new(Severity::Critical, claim, summary)
        .kind(kind)
        .columns(Vec::new())
        .detail("leaders", json!(leaders))
        .facts(voices.iter().flat_map(|(member, _)| member.facts(&jsz, &varz)))
}

/// Whether the members of one leader know any of those of the others.
fn have_common_members(seen: &Seen<'_, JetStream>, leaders: &[&str]) -> bool {
    let told =
        seen.context().told.iter().filter(|member| leaders.contains(&member.name().as_str()));
    let mut known = BTreeSet::new();
    let mut groups = 0;
    for member in told {
        groups += usize::from(member.size < 2 || member.members().count() > 1);
        if !member.members().all(|name| known.insert(name)) {
            return true;
        }
    }
    // A leader that did not tell its members may know the others.
    groups < leaders.len()
}
