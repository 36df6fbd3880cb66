//! `SKEW_001`: servers in a cluster have different settings.

mod finding;
mod history;
mod skew;

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::clusters::{ClusterTracker, TrackedCensus};
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::settings::Settings;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use self::history::History;
use self::skew::Skew;
use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects::{self, hidden_members, no_server_answered, server};
use crate::verdict::{Judging, Reason};

pub(super) static CHECK: Check = Check {
    code: "SKEW_001",
    slug: "settings-skew",
    title: "servers in a cluster have different settings",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "cluster",
    required: &[SERVER_ENDPOINTS, &[Endpoint::VARZ]],
    enriching: &[],
    thresholds: &[&RECENT],
    scan: Scan::follow::<SettingsSkew>().finds(Trouble::Drift),
    page: include_str!("page.md"),
};

static RECENT: Threshold = Threshold::seconds(
    "recent",
    3600,
    "a setting that changed within this time counts as a rollout in progress",
);

struct SettingsSkew;

/// What is taken from one epoch.
struct Facts {
    census: Arc<TrackedCensus>,
    /// Settings from VARZ, by server id.
    varz: BTreeMap<SmolStr, VarzSettings>,
}

/// The settings of one server, and where they are in its reply.
struct VarzSettings {
    settings: Settings,
    /// Whether it came without an envelope.
    bare: bool,
}

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ClusterTracker,
    histories: BTreeMap<SmolStr, History>,
}

impl Follow for SettingsSkew {
    type Facts = Facts;
    type State = State;
    const SETTINGS: bool = true;

    fn observe(view: &View<'_>) -> Facts {
        // Over HTTP some settings are those of the start, so a reply from the system account wins.
        let mut records: Vec<_> = view.settings().iter().collect();
        records.order_by_key(|record| !record.bare);
        let varz = records.into_iter().map(|record| {
            let settings = record.settings().clone();
            (record.server.clone(), VarzSettings { settings, bare: record.bare })
        });
        Facts { census: view.census(), varz: varz.into_map() }
    }

    fn judge(state: &mut State, facts: &Facts, out: &mut Judging<'_>) {
        for cluster in &subjects::clusters(&mut state.tracker, &facts.census, out).all {
            if cluster.answered.is_empty() {
                let histories = &mut state.histories;
                no_server_answered(cluster, out, |_, _| drop(histories.remove(&cluster.key)));
                continue;
            }
            let history = state.histories.entry(cluster.key.clone()).or_default();
            let skew = Skew::new(cluster, facts);
            history.observe(&skew, &out.context);
            for text in skew.unreadable() {
                out.problem("unreadable_setting", text);
            }
            judge_cluster(&skew, history, out);
        }
    }
}

fn judge_cluster(skew: &Skew<'_>, history: &mut History, out: &mut Judging<'_>) {
    let cluster = skew.cluster;
    let subject = subjects::cluster(cluster);
    if !skew.differences.is_empty() {
        let stage = history.stage(skew, out.recent_ms(&RECENT), &out.context);
        let lasting = history.lasting(skew, &out.context);
        return out.finding(subject, finding::draft(skew, stage, lasting));
    }
    if let Some((reason, hides)) = hidden_members(cluster) {
        return out.unknown(subject, reason, hides);
    }
    let over_because = history.over_because(skew);
    if cluster.answered.len() < 2 {
        // A single server has nothing to differ from. An open difference is over with the others.
        match over_because {
            Some(because) => out.ended(subject, because),
            None => out.not_applicable(subject),
        }
    } else if !skew.unseen.is_empty() {
        let unseen = skew.unseen.keys();
        let hides = unseen.map(|id| server(&cluster.key, skew.name(id))).collect();
        return out.unknown(subject, Reason::SettingsUnseen, hides);
    } else {
        let members = cluster.seats.values().cloned();
        match over_because {
            Some(because) => out.ok_ended(subject, members, because),
            None => out.ok(subject, members),
        }
    }
    history.agree(&out.context);
}
