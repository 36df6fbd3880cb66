//! `PLATFORM_001`: a pod of a server or a service cannot start.

use nats_hindsight_model::platform::{Pod, Workload};
use nats_hindsight_verdict::platform::{Beside, Observed};

use super::{ends, rollouts, states};
use crate::check::{Check, Scan};
use crate::report::{Severity, Subject};
use crate::verdict::Verb;

pub(super) static CHECK: Check = Check {
    code: "PLATFORM_001",
    slug: "pod-not-running",
    title: "a pod of a server or a service cannot start",
    severity: Severity::Warning,
    category: "Health",
    subject: "workload",
    required: &[],
    enriching: &[],
    thresholds: &[],
    scan: Scan::only_platform(judge),
    page: include_str!("platform_001_pod_not_running.md"),
};

#[expect(clippy::unnecessary_wraps, reason = "it is a `PlatformRule`")]
fn judge(workload: &Workload, _: &Beside<'_>) -> Option<Vec<Observed>> {
    let mut stuck: Vec<_> =
        states::live(workload).filter_map(|pod| states::stuck(workload, pod)).collect();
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
            .explained_by_any("PLATFORM_002", looping.take(1).find(is_killed).map(|_| own));
        found.details["pods"] = pods.into();
    }
    Some(found.into_iter().collect())
}
