//! `PLATFORM_002`: Kubernetes or the kernel ended a server or a service instance.

use nats_hindsight_model::platform::{Event, Workload};
use nats_hindsight_verdict::platform::{Beside, Observed};

use super::cause::Cause;
use super::ends;
use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::report::{Severity, rfc3339};
use crate::settings::Threshold;
use crate::verdict::{Verb, millis_between};
use crate::words::second_beside;

pub(super) static CHECK: Check = Check {
    code: "PLATFORM_002",
    slug: "process-killed",
    title: "Kubernetes or the kernel ended a server or a service instance",
    severity: Severity::Warning,
    category: "Health",
    subject: "workload",
    required: &[],
    enriching: &[],
    thresholds: &[&RECENT],
    scan: Scan::only_platform(judge).finds(Trouble::ProcessKilled),
    page: include_str!("platform_002_process_killed.md"),
};

static RECENT: Threshold =
    Threshold::seconds("recent", 86_400, "age of the last end up to which it is a warning");

fn judge(workload: &Workload, beside: &Beside<'_>) -> Option<Vec<Observed>> {
    let mut all = ends::all(workload);
    all.retain(|end| ends::is_forced(end) && !is_planned(end) && !beside.told.contains(&end.key()));
    let (earlier, listed): (_, Vec<_>) =
        (all.len().saturating_sub(1), all.iter().rev().take(LISTED).map(Cause::details).collect());
    let Some(last) = all.pop() else {
        // A table counts restarts, and does not say why they happened.
        let mut containers = workload.pods.iter().flat_map(|pod| &pod.containers);
        let is_unknown =
            containers.any(|it| it.name.is_empty() && (it.restarts > 0 || !it.is_ready));
        return if is_unknown { None } else { Some(Vec::new()) };
    };
    let is_recent = last
        .time
        .is_none_or(|time| millis_between(time, beside.now) < beside.settings.millis(&RECENT));
    let when = last
        .time
        .map(|time| format!(", at {}", second_beside(&rfc3339(time), &rfc3339(beside.now))))
        .unwrap_or_default();
    let more = if earlier > 0 { format!("; {earlier} more before that") } else { String::new() };
    let cause = Cause { says: last.says.clone().text(&when).text(&more), ..last };
    let mut found = cause.observed(
        ("killed", if is_recent { Severity::Warning } else { Severity::Info }),
        Verb::event("lost"),
        "a process",
    );
    found.details["ends"] = listed.into();
    Some(vec![found])
}

/// Most ends in the details.
const LISTED: usize = 20;

/// Draining a node is routine, and matters only if another finding follows from it.
fn is_planned(end: &Cause<'_>) -> bool {
    end.reason == Event::DRAINED
}
