//! How the processes of a pod ended. Exit code 137 proves no lack of memory, because every SIGKILL gives it.

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::platform::{Container, Event, EventKind, Kind, Pod, Run, Workload};

use super::cause::{Cause, pod_named, remedy};
use super::kubectl::{cite, in_status, on_node, on_pod, previous_log};
use crate::verdict::Phrase;

/// How long a process may go on after it was told to end. The official chart allows 60 s.
pub(super) const GRACE: SignedDuration = SignedDuration::from_secs(120);

/// How far the clocks of Kubernetes and of the collector may differ.
pub(super) const SLACK: SignedDuration = SignedDuration::from_secs(5);

/// The reason of an end of which only the exit code is known.
pub(super) const EXITED: &str = "Exited";

/// How a run of the main container ended, if it has.
pub(super) fn of_run<'a>(workload: &'a Workload, pod: &Pod, run: &Run) -> Option<Cause<'a>> {
    let (container, code) = (workload.main(pod)?, run.exit_code?);
    let field = |name: &str| in_status(container, &format!("{}.terminated.{name}", run.field));
    let is_during = |time: &Timestamp| {
        run.started <= Some(*time)
            && run.finished.is_none_or(|end| (-SLACK..=GRACE).contains(&end.duration_since(*time)))
    };
    let told = || {
        let own = events(workload, &pod.meta.name)
            .filter(|event| event.pod_uid.is_empty() || event.pod_uid == pod.meta.uid);
        let event = own
            .filter(|event| event.times.iter().any(is_during))
            .find_map(|event| of_event(workload, event));
        // The runs before the last one ended for reasons of their own.
        let is_last = container.runs.last() == Some(run);
        is_last.then(|| removed(workload, pod)).flatten().or(event)
    };
    let cause = if run.reason == "OOMKilled" {
        killed_for_memory(workload, pod, container).citing([cite(
            "reason",
            "OOMKilled",
            (Kind::Pod, &pod.meta),
            &field("reason"),
        )])
    } else if let Some(cause) = told() {
        cause
    } else {
        let says =
            pod_named("", workload, &pod.meta.name).text(&format!(" ended with exit code {code}"));
        let step = pod_named("read the last lines of the log of ", workload, &pod.meta.name);
        let cause = Cause::new(
            (workload, &pod.meta.name),
            EXITED,
            says,
            remedy(step, previous_log(workload, pod)),
        );
        cause.citing([cite("exit code", code, (Kind::Pod, &pod.meta), &field("exitCode"))])
    };
    Some(Cause { time: run.finished.or(cause.time), exit_code: Some(code), ..cause })
}

fn killed_for_memory<'a>(workload: &'a Workload, pod: &Pod, container: &Container) -> Cause<'a> {
    let name = &pod.meta.name;
    let says = pod_named("", workload, name).text(" was OOMKilled");
    if container.limit.is_empty() && pod.printed.is_some() {
        let step = pod_named("check the memory limit of ", workload, name)
            .text(", and set GOMEMLIMIT to about 80 % of it");
        return Cause::new(
            (workload, name),
            "OOMKilled",
            says,
            remedy(step, on_pod("describe", workload, name)),
        );
    }
    if container.limit.is_empty() {
        let step = Phrase::from("check the memory of node ")
            .name(&pod.node)
            .text(", and give the container a memory request and limit");
        return Cause::new(
            (workload, name),
            "OOMKilled",
            says.text(" without a memory limit"),
            remedy(step, on_node(&pod.node)),
        );
    }
    let below = if workload.services.is_empty() {
        ", and set GOMEMLIMIT to about 80 % of it"
    } else {
        ", or find what uses the memory"
    };
    let step = pod_named("raise the memory limit of ", workload, name).text(below);
    let says = says.text(" at its memory limit of ").name(&container.limit);
    let field = format!("spec.containers[name={}].resources.limits.memory", container.name);
    Cause::new(
        (workload, name),
        "OOMKilled",
        says,
        remedy(step, on_pod("describe", workload, name)),
    )
    .citing([cite("memory limit", container.limit.as_str(), (Kind::Pod, &pod.meta), &field)])
}

/// The pod's own word that it was evicted, preempted or drained.
fn removed<'a>(workload: &'a Workload, pod: &Pod) -> Option<Cause<'a>> {
    let target = pod.conditions.iter().find(|it| it.name == "DisruptionTarget" && it.is_true);
    let (reason, field) = match target {
        _ if pod.reason == "Evicted" => (&pod.reason, "status.reason"),
        Some(target) => (&target.reason, "status.conditions[type=DisruptionTarget].reason"),
        None => return None,
    };
    let own = || {
        events(workload, &pod.meta.name).filter(|event| {
            event.pod_uid == pod.meta.uid && event.kind() == Some(EventKind::Removed)
        })
    };
    let resource =
        own().map(|event| &event.word).chain([&pod.resource]).max().unwrap_or(&pod.resource);
    let time = target
        .and_then(|it| it.since)
        .or_else(|| own().find_map(|event| event.times.last().copied()))
        .or(pod.meta.newest);
    let cause = evicted((workload, &pod.meta.name), reason, &pod.node, resource);
    Some(Cause {
        time,
        ..cause.citing([cite("reason", reason.as_str(), (Kind::Pod, &pod.meta), field)])
    })
}

fn evicted<'a>(
    (workload, pod): (&'a Workload, &str),
    reason: &str,
    node: &str,
    resource: &str,
) -> Cause<'a> {
    let how = match reason {
        "Preempted" | "PreemptionByScheduler" => "preempted",
        Event::DRAINED => "drained",
        _ => "evicted",
    };
    let says = pod_named("", workload, pod).text(&format!(" was {how}"));
    let (says, remedy) = if node.is_empty() {
        (
            says,
            remedy(
                pod_named("find the node of ", workload, pod)
                    .text(" in its events, and check that node"),
                on_pod("describe", workload, pod),
            ),
        )
    } else {
        let step = Phrase::from("check the conditions and the events of node ").name(node);
        (says.text(" from node ").name(node), remedy(step, on_node(node)))
    };
    let low =
        if resource.is_empty() { String::new() } else { format!(", which was low on {resource}") };
    let says = says.text(&low).text(" (").name(reason).text(")");
    Cause {
        lost_node: (!node.is_empty()).then(|| node.into()),
        ..Cause::new((workload, pod), reason, says, remedy)
    }
}

fn events<'a>(workload: &'a Workload, pod: &str) -> impl Iterator<Item = &'a Event> {
    workload.events.iter().filter(move |event| event.pod == pod)
}

/// A `StatefulSet` deletes an evicted pod at once, so only the event may tell. One about another container says nothing.
fn of_event<'a>(workload: &'a Workload, event: &Event) -> Option<Cause<'a>> {
    let cause = if event.kind() == Some(EventKind::ProbeFailed) {
        let pod = workload.pod(&event.pod).or(workload.pods.first())?;
        // A row of a table does not name its containers.
        let main = Some(workload.main(pod)?.name.as_str()).filter(|name| !name.is_empty());
        if !event.container.is_empty() && event.container != main.unwrap_or("nats") {
            return None;
        }
        let says = pod_named("", workload, &event.pod)
            .text(&format!(" was ended by its {} probe", event.word));
        let asked = if workload.services.is_empty() {
            "read what /healthz answered in the log of "
        } else {
            "read why the probe failed in the log of "
        };
        let command = if pod.meta.name == event.pod {
            previous_log(workload, pod)
        } else {
            on_pod("describe", workload, &event.pod)
        };
        let reason = if event.word == "startup" { "StartupProbe" } else { "LivenessProbe" };
        Cause::new(
            (workload, &event.pod),
            reason,
            says,
            remedy(pod_named(asked, workload, &event.pod), command),
        )
    } else if event.kind() == Some(EventKind::Removed) {
        let own = workload
            .pods
            .iter()
            .find(|pod| pod.meta.uid == event.pod_uid)
            .filter(|_| event.node.is_empty());
        evicted(
            (workload, &event.pod),
            &event.reason,
            own.map_or(&event.node, |pod| &pod.node),
            &event.word,
        )
    } else {
        return None;
    };
    let written = if event.reason == Event::DRAINED { "Evicted" } else { &event.reason };
    let cited = cite("reason", written, (Kind::Event, &event.meta), "reason");
    Some(Cause { time: event.times.last().copied(), ..cause.citing([cited]) })
}

/// All ends that a workload shows, each once, the newest last.
pub(super) fn all(workload: &Workload) -> Vec<Cause<'_>> {
    let mut all: Vec<Cause<'_>> = Vec::new();
    for pod in &workload.pods {
        let runs = workload.main(pod).into_iter().flat_map(|main| &main.runs);
        all.extend(runs.filter_map(|run| of_run(workload, pod, run)));
    }
    let removals = workload.pods.iter().filter_map(|pod| removed(workload, pod));
    for next in removals.chain(workload.events.iter().filter_map(|event| of_event(workload, event)))
    {
        let is_near = |known: &Cause<'_>| {
            known.time.zip(next.time).is_none_or(|(a, b)| a.duration_since(b).abs() <= GRACE)
        };
        let is_alike = |known: &Cause<'_>| {
            known.reason == next.reason || (known.lost_node.is_some() && next.lost_node.is_some())
        };
        if !all.iter().any(|known| known.pod == next.pod && is_alike(known) && is_near(known)) {
            all.push(next);
        }
    }
    all.sort_by_key(|cause| cause.time);
    all
}

/// Whether Kubernetes or the kernel ended the process.
pub(super) fn is_forced(end: &Cause<'_>) -> bool {
    end.reason != EXITED
}
