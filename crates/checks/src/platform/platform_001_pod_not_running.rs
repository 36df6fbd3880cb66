//! `PLATFORM_001`: a pod of a server or a service cannot start.

use nats_hindsight_model::platform::{EventKind, Form, Pod, Workload};
use nats_hindsight_verdict::platform::{Beside, Observed};

use super::cause::Cause;
use super::{ends, printed, rollouts, states, waits};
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

fn judge(workload: &Workload, beside: &Beside<'_>) -> Option<Vec<Observed>> {
    let found = [
        not_started(workload, beside),
        not_ready(workload, beside),
        printed_unready(workload, beside),
    ];
    let found: Vec<_> = found.into_iter().flatten().collect();
    // No event says that a pod is well.
    let is_unseen = |pod: &Pod| pod.printed.is_some_and(|it| it.form == Form::Events);
    if found.is_empty() && workload.pods.iter().any(is_unseen) { None } else { Some(found) }
}

/// People paste a pod because it worries them, so it gets a fifth of the usual time to start.
fn printed_unready(workload: &Workload, beside: &Beside<'_>) -> Option<Observed> {
    let age = |cause: &Cause<'_>| {
        workload.pod(&cause.pod).and_then(|pod| pod.printed?.age).unwrap_or(u64::MAX)
    };
    let mut causes: Vec<_> = states::live(workload)
        .filter(|pod| pod.printed.is_some() && obstacle(workload, pod, beside).is_none())
        .filter_map(|pod| printed::unready(workload, pod))
        .collect();
    let pods: Vec<_> = causes.iter().map(|cause| cause.key().0).collect();
    causes.sort_by_key(age);
    let oldest = causes.pop()?;
    let is_young = age(&oldest) < beside.settings.millis(&STARTING).unsigned_abs() / 5000;
    let severity = if is_young { Severity::Info } else { Severity::Warning };
    let mut found = oldest.observed(("not_ready", severity), Verb::HAVE, &unready_pods(pods.len()));
    found.claim =
        found.claim.in_part("the text shows one moment, and the pod may still become ready");
    found.details["pods"] = pods.into();
    Some(found)
}

fn unready_pods(count: usize) -> String {
    if count == 1 {
        "a pod that is not ready".to_owned()
    } else {
        format!("{count} pods that are not ready")
    }
}

/// Only the times in the objects count, because these may have been saved long before the last epoch.
fn is_overdue(pod: &Pod, beside: &Beside<'_>) -> bool {
    let times = waits::not_ready_since(pod).zip(beside.joined.newest);
    times
        .is_some_and(|(since, now)| millis_between(since, now) >= beside.settings.millis(&STARTING))
}

fn obstacle<'a>(workload: &'a Workload, pod: &Pod, beside: &Beside<'_>) -> Option<Cause<'a>> {
    if pod.printed.is_some() {
        states::stuck(workload, pod).or_else(|| printed::crashing(workload, pod))
    } else if is_overdue(pod, beside) {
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
    let mut causes: Vec<_> =
        states::live(workload).filter(|pod| pod.printed.is_none()).filter_map(lasting).collect();
    let pods: Vec<_> = causes.iter().map(|cause| cause.key().0).collect();
    let what = unready_pods(pods.len());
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
