//! Pods that wait for a node, a volume or a sidecar. A short wait is part of every start.

use jiff::Timestamp;
use nats_hindsight_model::platform::{Container, Event, EventKind, Kind, Pod, Workload};

use super::cause::{Cause, pod_named, remedy};
use super::kubectl::{cite, in_status, on_pod};

/// The latest event of a kind. One about an earlier pod of the same name does not count.
pub(super) fn latest_event<'a>(
    workload: &'a Workload,
    pod: &Pod,
    kind: EventKind,
) -> Option<&'a Event> {
    let is_own = |event: &&Event| {
        if event.pod_uid.is_empty() {
            event.pod == pod.meta.name && event.times.last().copied() >= pod.meta.created
        } else {
            event.pod_uid == pod.meta.uid
        }
    };
    let own = workload.events.iter().filter(is_own);
    own.filter(|event| event.kind() == Some(kind)).max_by_key(|event| event.times.last())
}

pub(super) fn not_ready_since(pod: &Pod) -> Option<Timestamp> {
    match pod.conditions.iter().find(|it| it.name == "Ready") {
        Some(ready) if ready.is_true => None,
        ready => ready.and_then(|it| it.since).or(pod.start).or(pod.meta.created),
    }
}

pub(super) fn is_running(container: &Container) -> bool {
    container.runs.last().is_some_and(|run| run.exit_code.is_none())
}

/// A pod that has a node, and no container yet.
pub(super) fn creating<'a>(workload: &'a Workload, pod: &Pod) -> Option<Cause<'a>> {
    let (name, main) = (&pod.meta.name, workload.main(pod)?);
    // A pod with init containers has the second reason from the start.
    let is_waiting = ["ContainerCreating", "PodInitializing"].contains(&main.waiting.as_str());
    if !is_waiting || pod.meta.deleted.is_some() || pod.containers.iter().any(is_running) {
        return None;
    }
    let field = in_status(main, "state.waiting.reason");
    let mut evidence = vec![cite("reason", main.waiting.as_str(), (Kind::Pod, &pod.meta), &field)];
    let mut says = pod_named("", workload, name).text(" is in ").name(&main.waiting);
    let mut question = " why its containers are not created";
    if let Some(event) = latest_event(workload, pod, EventKind::SetupFailed) {
        if event.reason != "FailedCreatePodSandBox" {
            says = says.text(" and waits for a volume");
            question = " which volume it waits for, and why";
        }
        says = says.text(" (").name(&event.reason).text(")");
        evidence.push(cite("event", event.reason.as_str(), (Kind::Event, &event.meta), "reason"));
    }
    let step = pod_named("read in the events of ", workload, name).text(question);
    let remedy = remedy(step, on_pod("describe", workload, name));
    Some(Cause::new((workload, name), &main.waiting, says, remedy).citing(evidence))
}

/// The same, if an event says that the setup of the pod has failed.
pub(super) fn failed_setup<'a>(workload: &'a Workload, pod: &Pod) -> Option<Cause<'a>> {
    latest_event(workload, pod, EventKind::SetupFailed).and_then(|_| creating(workload, pod))
}

/// Another container keeps a pod from being ready, and so out of its Services, while the main one runs.
pub(super) fn unready_sidecar<'a>(workload: &'a Workload, pod: &Pod) -> Option<Cause<'a>> {
    let (name, main) = (&pod.meta.name, workload.main(pod).filter(|main| is_running(main))?);
    let is_unready = |it: &&Container| {
        let has_completed = it.runs.last().is_some_and(|run| run.exit_code == Some(0));
        // A sidecar that runs may only be waiting for the main container.
        let is_at_fault = !it.waiting.is_empty() || (main.is_ready && !has_completed);
        it.name != main.name && !it.is_ready && is_at_fault
    };
    let sidecar =
        pod.containers.iter().filter(is_unready).min_by_key(|it| it.waiting.is_empty())?;
    let says = pod_named("", workload, name)
        .text(" gets no traffic from a Service, because its container ")
        .name(&sidecar.name);
    let (reason, says) = if sidecar.waiting.is_empty() {
        ("NotReady", says.text(" is not ready"))
    } else {
        (sidecar.waiting.as_str(), says.text(" is in ").name(&sidecar.waiting))
    };
    let step = pod_named("read in the events of ", workload, name)
        .text(" why ")
        .name(&sidecar.name)
        .text(" with image ")
        .name(&sidecar.image)
        .text(" is not ready");
    let cited = cite("ready", false, (Kind::Pod, &pod.meta), &in_status(sidecar, "ready"));
    let remedy = remedy(step, on_pod("describe", workload, name));
    Some(Cause::new((workload, name), reason, says, remedy).citing([cited]))
}
