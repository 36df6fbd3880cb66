//! `PLATFORM_001`: a pod of a server or a service cannot start.

use nats_hindsight_model::platform::{EventKind, Pod, Workload};
use nats_hindsight_verdict::platform::{Beside, Observed};

use super::cause::Cause;
use super::{ends, rollouts, states, waits};
use crate::check::{Check, Scan};
use crate::internal::{Relation, Trouble};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "PLATFORM_001",
    slug: "pod-not-running",
    title: "a pod of a server or a service cannot start",
    severity: Severity::Warning,
    category: "Health",
    subject: "workload",
    required: &[],
    enriching: &[],
    thresholds: &[&STARTING],
    scan: Scan::only_platform(judge).finds(Trouble::PodNotRunning),
    page: include_str!("platform_001_pod_not_running.md"),
};

static STARTING: Threshold = Threshold::seconds(
    "starting",
    300,
    "time that a pod may wait for a new node, its volumes or a sidecar",
);

#[expect(clippy::unnecessary_wraps, reason = "it is a `PlatformRule`")]
fn judge(workload: &Workload, beside: &Beside<'_>) -> Option<Vec<Observed>> {
    Some(not_started(workload, beside).into_iter().chain(not_ready(workload, beside)).collect())
}

/// Only the times in the objects count, because these may have been saved long before the last epoch.
fn is_overdue(pod: &Pod, beside: &Beside<'_>) -> bool {
    let times = waits::not_ready_since(pod).zip(beside.joined.newest);
    times
        .is_some_and(|(since, now)| millis_between(since, now) >= beside.settings.millis(&STARTING))
}

fn obstacle<'a>(workload: &'a Workload, pod: &Pod, beside: &Beside<'_>) -> Option<Cause<'a>> {
    if is_overdue(pod, beside) {
        states::stuck(workload, pod).or_else(|| waits::creating(workload, pod))
    } else if pod.node.is_empty()
        && waits::latest_event(workload, pod, EventKind::NodeRequested).is_some()
    {
        None
    } else {
        states::stuck(workload, pod)
    }
}

fn not_ready(workload: &Workload, beside: &Beside<'_>) -> Option<Observed> {
    let lasting = |pod| {
        waits::unready_sidecar(workload, pod).filter(|cause| {
            states::STUCK.contains(&cause.reason.as_str()) || is_overdue(pod, beside)
        })
    };
    let mut causes: Vec<_> = states::live(workload).filter_map(lasting).collect();
    let pods: Vec<_> = causes.iter().map(|cause| cause.key().0).collect();
    let what = match pods.len() {
        1 => "a pod that is not ready".to_owned(),
        count => format!("{count} pods that are not ready"),
    };
    let mut found = causes.pop()?.observed(("sidecar", Severity::Warning), Verb::HAVE, &what);
    found.details["pods"] = pods.into();
    Some(found)
}

fn not_started(workload: &Workload, beside: &Beside<'_>) -> Option<Observed> {
    let mut stuck: Vec<_> =
        states::live(workload).filter_map(|pod| obstacle(workload, pod, beside)).collect();
    let (count, pods): (_, Vec<_>) = (stuck.len(), stuck.iter().map(|it| it.key().0).collect());
    let what = match count {
        0 => "a rollout that makes no progress".to_owned(),
        1 => "a pod that cannot start".to_owned(),
        _ => format!("{count} pods that cannot start"),
    };
    let cause = stuck.pop().map(rollouts::failed).or_else(|| rollouts::past_deadline(workload));
    let mut found = cause.map(|cause| {
        cause.observed(
            (if count > 0 { "waiting" } else { "deadline" }, Severity::Warning),
            Verb::HAVE,
            &what,
        )
    });
    if let Some(found) = &mut found {
        let is_killed = |pod: &&Pod| {
            ends::all(workload).iter().any(|end| end.pod == pod.meta.name && ends::is_forced(end))
        };
        let looping = states::live(workload)
            .filter(|pod| workload.main(pod).is_some_and(|it| it.waiting == states::CRASHING));
        let own = Subject::Workload { workload: workload.full_name().into() };
        found.claim = found
            .claim
            .clone()
            .related(Relation::Implicated, looping.take(1).find(is_killed).map(|_| own));
        found.details["pods"] = pods.into();
    }
    found
}
