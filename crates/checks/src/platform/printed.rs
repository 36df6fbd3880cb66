//! Pods that the text of `kubectl` shows as failing, pending or not ready. It does not say since when they are.

use nats_hindsight_model::platform::{Container, EventKind, Form, Kind, Pod, Workload};

use super::cause::{Cause, pod_named, remedy};
use super::kubectl::{cite, on_pod, previous_log};
use super::waits::{self, is_running, latest_event};

/// A pod keeps restarting if it did so this often, at most so many seconds apart on average, and again just now.
const RESTARTS: u64 = 3;
const MEAN_UPTIME: u64 = 6 * 3600;
const JUST_NOW: u64 = 600;

/// Why no node takes a pod and what to do, by the word that is kept of the scheduler's message.
const OBSTACLES: [[&str; 3]; 6] = [
    [
        "claim",
        "its PersistentVolumeClaim is not bound",
        "check the storage class and the provisioner for the claim of ",
    ],
    [
        "zone",
        "no available node can reach its volume",
        "provide a node in the zone of the volume of ",
    ],
    ["ram", "nodes have insufficient memory", "add a node, or lower the memory request of "],
    ["cpu", "nodes have insufficient CPU", "add a node, or lower the CPU request of "],
    [
        "affinity",
        "no available node fits its affinity or spread rules",
        "add a node that fits the placement rules of ",
    ],
    [
        "taint",
        "nodes have a taint that it does not tolerate",
        "compare the taints of the nodes with the tolerations of ",
    ],
];

/// The process has ended, or does so again and again.
pub(super) fn crashing<'a>(workload: &'a Workload, pod: &Pod) -> Option<Cause<'a>> {
    let (printed, main, name) = (pod.printed?, workload.main(pod)?, &pod.meta.name);
    let has_ended = |it: &Container| {
        it.runs.last().is_some_and(|run| run.field == "state" && run.exit_code.is_some())
    };
    let is_looping = main.restarts >= RESTARTS
        && printed.since_restart.or(printed.age).is_some_and(|since| since <= JUST_NOW)
        && printed.age.is_some_and(|age| age / main.restarts <= MEAN_UPTIME);
    let (reason, state) = if pod.reason == "Error" || (has_ended(main) && main.restarts > 0) {
        ("Terminated", " has a container that has exited")
    } else if is_looping {
        ("Restarting", " is in a restart loop")
    } else {
        return None;
    };
    let says = pod_named("", workload, name).text(state).text(&history(main));
    let step = pod_named("read in the log of ", workload, name).text(" why it ends");
    let cause =
        Cause::new((workload, name), reason, says, remedy(step, previous_log(workload, pod)));
    Some(cause.citing([cite("restarts", main.restarts, (Kind::Pod, &pod.meta), "RESTARTS")]))
}

/// The restarts and the last exit code of a container, as far as they are shown.
pub(super) fn history(container: &Container) -> String {
    let restarts = match container.restarts {
        0 => String::new(),
        1 => " after 1 restart".to_owned(),
        count => format!(" after {count} restarts"),
    };
    match container.runs.iter().rev().find_map(|run| run.exit_code) {
        Some(code @ 0..) => format!("{restarts} (last exit code {code})"),
        _ => restarts,
    }
}

/// The pod is in a state that every start passes through.
pub(super) fn unready<'a>(workload: &'a Workload, pod: &Pod) -> Option<Cause<'a>> {
    let (printed, main, name) = (pod.printed?, workload.main(pod)?, &pod.meta.name);
    if let Some(cause) =
        waits::creating(workload, pod).or_else(|| waits::unready_sidecar(workload, pod))
    {
        return Some(cause);
    }
    let word = |kind| latest_event(workload, pod, kind).map(|event| event.word.as_str());
    let (mut step, mut command) = ("read the events of ", on_pod("describe", workload, name));
    let (reason, state) = if pod.reason == "Init" || main.waiting == "PodInitializing" {
        ("Init", format!("waits for an init container {}", main.waiting))
    } else if let Some(state) = [&main.waiting, &pod.reason].into_iter().find(|it| !it.is_empty()) {
        (state.as_str(), format!("has the status {state}"))
    } else if pod.phase == "Pending" {
        let shown = word(EventKind::NotScheduled);
        if let Some([_, why, what_to_do]) = OBSTACLES.iter().find(|[it, ..]| Some(*it) == shown) {
            step = what_to_do;
            ("Pending", format!("is Pending, because {why}"))
        } else {
            ("Pending", "is Pending".to_owned())
        }
    } else if !is_running(main) || main.is_ready {
        return None;
    } else if let Some(probe @ ("startup" | "readiness" | "liveness")) = word(EventKind::Unhealthy)
    {
        (step, command) =
            ("read what /healthz answered in the log of ", on_pod("logs", workload, name));
        ("Unhealthy", format!("fails its {probe} probe"))
    } else if printed.form == Form::Description {
        ("NotReady", "runs, but its server is not ready".to_owned())
    } else {
        ("NotReady", "runs, but not all of its containers are ready".to_owned())
    };
    let says = pod_named("", workload, name).text(" ").text(state.trim_end());
    let cause = Cause::new(
        (workload, name),
        reason,
        says,
        remedy(pod_named(step, workload, name), command),
    );
    Some(cause.citing([cite("state", reason, (Kind::Pod, &pod.meta), "STATUS")]))
}
