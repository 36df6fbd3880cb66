//! Keeps servers and services from being blamed for gaps that they did not cause.
//!
//! A check only sees that a reply is missing. The captures and the end of the epoch say whether the
//! collector was interrupted, or chose not to ask.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use nats_hindsight_snapshot::{Endpoint, Endpoints};

use super::coverage::server_names;
use crate::report::Subject;
use crate::verdict::{Judgement, Plain, Reason, Verdict};

/// Reasons that any missing reply can lead to.
const LACKS: &[Reason] = &[
    Reason::ServerSilent,
    Reason::NoPeer,
    Reason::ConnectionsIncomplete,
    Reason::MembershipUnknown,
    Reason::VersionUnseen,
    Reason::SettingsUnseen,
    Reason::NotAsked,
    Reason::InstanceSilent,
    Reason::ContractUnseen,
    Reason::FacetUnseen,
    Reason::Unlisted,
    Reason::AccountUnreachable,
    Reason::ZeroUnproven,
    Reason::ClockUnseen,
];

/// A request that did not go well.
struct Gap {
    endpoint: Endpoint,
    /// Name of the server; `None` if the request did not go to one that is known.
    server: Option<String>,
    /// Whether the request was not restricted to a subject.
    is_unfiltered: bool,
    /// Whether nothing subscribes any more. A server that left explains only gaps about itself.
    has_left: bool,
    /// `None` if the server or service stayed silent.
    reason: Option<Reason>,
}

/// The gaps of one epoch. It is empty unless the collector is the cause of one.
#[derive(Default)]
pub(super) struct CollectorGaps {
    interrupted: bool,
    gaps: Vec<Gap>,
    /// Endpoints that the collector was told to ask.
    planned: Endpoints,
}

/// The notes of the captures with a cause, each once, as (kind of problem, sentence).
pub(crate) fn noted_causes(epoch: &Epoch) -> BTreeSet<(&'static str, String)> {
    let noted = |capture: &CaptureLine| {
        Some((Reason::of_cause(capture.cause()?)?.name(), capture.note.clone()?))
    };
    epoch.captures.iter().filter_map(noted).collect()
}

impl CollectorGaps {
    pub(super) fn of(epoch: &Epoch, interrupted: bool) -> Self {
        if !interrupted && epoch.captures.iter().all(|capture| capture.cause().is_none()) {
            return Self::default();
        }
        let mut names: BTreeMap<&str, &str> = server_names(epoch);
        for sighting in &epoch.sightings {
            if let (Some(url), Some(name)) = (&sighting.url, &sighting.server.name) {
                names.insert(url, name);
            }
        }
        let gap = |capture: &CaptureLine| {
            let reason = capture.cause().and_then(Reason::of_cause);
            let server = capture.target.as_deref().and_then(|id| names.get(id));
            let has_left = capture.status == Status::NoResponders && server.is_some();
            let is_silent =
                has_left || (capture.target.is_some() && capture.status == Status::Timeout);
            let server = server.map(|name| (*name).to_owned());
            let is_unfiltered =
                capture.filter.as_ref().is_none_or(|filter| filter.subject.is_none());
            let endpoint = capture.endpoint.clone();
            (reason.is_some() || is_silent).then_some(Gap {
                endpoint,
                server,
                is_unfiltered,
                has_left,
                reason,
            })
        };
        let gaps = epoch.captures.iter().filter_map(gap).collect();
        Self { interrupted, gaps, planned: epoch.header.asked.endpoints.iter().collect() }
    }

    /// Corrects the reasons of a check that reads these endpoints.
    pub(super) fn correct(
        &self,
        judgement: &mut Judgement,
        reads: Endpoints,
        required: &[&[Endpoint]],
    ) {
        if !self.interrupted && self.gaps.is_empty() {
            return;
        }
        if self.has_shared_url() {
            // Each epoch shows another server of the cluster, and none of its routes.
            judgement.problems.retain(|(kind, _)| *kind != "unconnected_clusters");
        }
        let is_planned =
            required.iter().all(|any| any.iter().any(|one| self.planned.contains(one)));
        let corrected = |reason: Reason, about: Option<&Subject>| {
            let is_unplanned = reason == Reason::NotAsked && !is_planned;
            self.cause(reason, about, reads).filter(|_| !is_unplanned).unwrap_or(reason)
        };
        for (subject, verdict, _) in &mut judgement.verdicts {
            let Verdict::Unknown { reason, hides, .. } = verdict else { continue };
            let stays = |by: &Subject| corrected(*reason, Some(by)) == *reason;
            if hides.iter().any(stays) {
                hides.retain(stays);
            } else {
                *reason = corrected(*reason, hides.first().or(Some(subject)));
                hides.retain(|_| *reason != Reason::Interrupted);
            }
        }
        for (subjects, verdicts) in &mut judgement.plain {
            for (subject, verdict) in subjects.iter().zip(verdicts) {
                if let Some(Plain::Unknown(reason)) = verdict {
                    *reason = corrected(*reason, Some(subject));
                }
            }
        }
        judgement.others = judgement.others.map(|reason| corrected(reason, None));
    }

    fn has_shared_url(&self) -> bool {
        self.gaps.iter().any(|gap| gap.reason == Some(Reason::SharedUrl))
    }

    /// The true reason, if it is not the one that a check gives about a subject.
    fn cause(&self, given: Reason, about: Option<&Subject>, reads: Endpoints) -> Option<Reason> {
        let name = match about {
            Some(Subject::Server { server, .. }) => Some(server.as_str()),
            _ => None,
        };
        let is_about =
            |gap: &Gap| name.map_or(!gap.has_left, |name| gap.server.as_deref() == Some(name));
        let read = || self.gaps.iter().filter(|gap| reads.contains(&gap.endpoint));
        if read().any(|gap| gap.reason.is_none() && is_about(gap)) {
            return None;
        }
        if LACKS.contains(&given) {
            if self.interrupted {
                return Some(Reason::Interrupted);
            }
            // The servers behind such a URL answer by turns, so the gap concerns all of them.
            if self.has_shared_url() {
                return Some(Reason::SharedUrl);
            }
        }
        let explains = |gap: &&Gap| match given {
            Reason::ConnectionsIncomplete => gap.endpoint == Endpoint::CONNZ,
            // Without the list of all connections, only those of services are left.
            Reason::ConnectionsSelected => {
                gap.is_unfiltered && gap.endpoint.as_str().starts_with("CONNZ")
            }
            Reason::ContractUnseen | Reason::InstanceSilent => {
                Endpoint::VERBS.contains(&gap.endpoint)
            }
            Reason::SettingsUnseen => gap.endpoint == Endpoint::VARZ,
            _ => given == Reason::ServerSilent,
        };
        read().filter(|gap| is_about(gap)).filter(explains).find_map(|gap| gap.reason)
    }
}
