//! `META_001`: a peer of the meta group is offline or unresponsive.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::JetStream;
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Grouped, Judged, Lead, ON_META_GROUPS, Outcome, RowCheck, SILENT_AFTER, Seen, Silent,
    YOUNG, scan, silence,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};
use crate::words::no_less_than;

pub(super) static CHECK: Check = Check {
    code: "META_001",
    slug: "meta-peer-offline",
    title: "a peer of the meta group is offline or unresponsive",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&SILENT_AFTER, &YOUNG, &LONG_GONE],
    scan: scan::<MetaPeerOffline>().finds(Trouble::ReplicaOffline),
    page: include_str!("meta_001_meta_peer_offline.md"),
    ..ON_META_GROUPS
};

static LONG_GONE: Threshold = Threshold::seconds(
    "long_gone",
    86_400,
    "time offline after which a peer counts as stale: its server was renamed or retired",
);

/// Most stale peers that get a step of their own.
const REMOVALS: usize = 3;

struct MetaPeerOffline;

impl RowCheck for MetaPeerOffline {
    type Table = JetStream;
    type Past = Silence;
    const COLUMNS: &'static [&'static Declared] = <JetStream as Grouped>::GROUP;
    const TOLD_BY: &'static [&'static str] = &["META_006"];

    fn judge(seen: &Seen<'_, JetStream>, past: &mut Silence, at: &Judging<'_>) -> Judged {
        let group = past.lead.group(seen, at)?;
        let silent = group.silent.iter().map(|silent| {
            let first = past.since.remove(&silent.name).unwrap_or(at.context.time);
            (silent.name.clone(), first)
        });
        past.since = silent.into_map();
        if group.silent.is_empty() {
            return Ok(Outcome::Ok);
        }
        let is_left_behind = |silent: &Silent| {
            let first = past.since.get(&silent.name).copied().unwrap_or(at.context.time);
            let for_ms = millis_between(first, at.context.time).max(silent.for_ms);
            for_ms >= at.settings.millis(&LONG_GONE)
        };
        if group.silent.iter().all(is_left_behind) {
            let long_ms = at.settings.millis(&LONG_GONE);
            return left_behind(&group.names(), long_ms, silence(group, seen, at)).into();
        }
        silence(group, seen, at).into()
    }
}

/// Since when members have been silent.
#[derive(Debug, Default, PartialEq, Eq)]
struct Silence {
    lead: Lead,
    since: BTreeMap<SmolStr, Timestamp>,
}

/// Nobody waits for these members any more.
fn left_behind(names: &[SmolStr], long_ms: i64, silence: Bad) -> Bad {
    let what = if names.len() == 1 { "a stale peer " } else { "stale peers " };
    let step =
        Phrase::from("make sure that other servers can take over the replicas of ").names(names);
    let claim = Claim::new(Verb::HAVE, Phrase::from(what).names(names), step)
        .run(Command::new("nats server report jetstream"))
        .detail(format!(
            "offline for at least {}, but still counted for quorum",
            no_less_than(long_ms)
        ));
    let claim = names.iter().take(REMOVALS).fold(claim, |claim, name| {
        let remove = Phrase::from("if ").name(name).text(
            " is gone for good, remove it from the meta group. This needs a meta leader, and the messages of its R1 streams are lost",
        );
        claim.then(remove).run(Command::new("nats server cluster peer-remove").arg(name).changing())
    });
    silence.milder().kind("left_behind").claim(claim)
}
