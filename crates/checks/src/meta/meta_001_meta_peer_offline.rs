//! `META_001`: a member of the meta group is not heard.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::JetStream;
use smol_str::SmolStr;

use crate::check::Check;
use crate::kit::{
    Bad, Grouped, Judged, Lead, ON_META_GROUPS, Outcome, RowCheck, SILENT_AFTER, Seen, Silent,
    YOUNG, scan, silence,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "META_001",
    slug: "meta-peer-offline",
    title: "a member of the meta group is not heard",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&SILENT_AFTER, &YOUNG, &LONG_GONE],
    scan: scan::<MetaPeerOffline>(),
    page: include_str!("meta_001_meta_peer_offline.md"),
    ..ON_META_GROUPS
};

static LONG_GONE: Threshold = Threshold::seconds(
    "long_gone",
    86_400,
    "a member that is silent for longer was renamed or taken away, and never removed",
);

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
            return left_behind(&group.names(), silence(group, seen, at)).into();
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
fn left_behind(names: &[SmolStr], silence: Bad) -> Bad {
    let what = if names.len() == 1 { "a forgotten member" } else { "forgotten members" };
    let step =
        Phrase::from("make sure that other servers can take over the replicas of ").names(names);
    let remove =
        Phrase::from("remove ").names(names).text(": `nats server cluster peer-remove SERVER`");
    let claim =
        Claim::new(Verb::HAVE, what, step).then(remove).detail(Phrase::default().names(names));
    silence.milder().kind("left_behind").claim(claim)
}
