//! The Kubernetes objects of a system in words, for the text and the page.

use nats_hindsight_analyzer::report::{Platform, PodRow};
use nats_hindsight_analyzer::words::count;

use crate::subject;

/// Most joins and pods that are listed.
const LISTED: usize = 100;

/// Labels with their lines: what was read, each join, and each pod.
pub(crate) fn facts(platform: &Platform) -> Vec<(&'static str, String)> {
    let mut all =
        vec![("kinds", platform.kinds.join(", ")), ("missing", platform.missing.join(", "))];
    all.extend(platform.newest.as_ref().map(|time| ("saved", format!("at {time} or later"))));
    for join in platform.joins.iter().take(LISTED) {
        let subject = join.subject.as_ref().map(subject::name).unwrap_or_default();
        let place = join
            .pod
            .as_ref()
            .map_or_else(|| format!("workload {}", join.workload), |pod| format!("pod {pod}"));
        all.push((
            "join",
            format!("{subject} runs in {place}: {}, {}", join.sure.replace('_', " "), join.because),
        ));
    }
    all.extend(platform.pods.iter().take(LISTED).map(|row| ("pod", pod(row))));
    let more =
        platform.pods.len().saturating_sub(LISTED) + platform.joins.len().saturating_sub(LISTED);
    all.extend((more > 0).then(|| ("", format!("… and {more} more in the JSON report"))));
    let why =
        if platform.foreign { "; the pods of servers are of another system or time" } else { "" };
    all.extend((platform.other_workloads > 0).then(|| {
        (
            "others",
            format!(
                "{} not joined{why}",
                count(platform.other_workloads, "workload is", "workloads are")
            ),
        )
    }));
    all.retain(|(_, text)| !text.is_empty());
    all
}

fn pod(row: &PodRow) -> String {
    let with = |before: &str, text: &str| {
        if text.is_empty() { String::new() } else { format!("{before}{text}") }
    };
    let last = row.runs.iter().rfind(|run| run.exit_code.is_some()).map_or("", |run| &run.reason);
    let parts = [
        with("", &row.state),
        with("on node ", &row.node),
        with("", &row.image),
        with("memory limit ", &row.memory_limit),
        count(usize::try_from(row.restarts).unwrap_or(usize::MAX), "restart", "restarts"),
        with("last ended as ", last),
    ];
    format!(
        "{}: {}",
        row.pod,
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
    )
}
