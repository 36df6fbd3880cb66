//! Why a rollout does not end. A partition, a pause or zero replicas holds, and is no mistake.

use std::collections::BTreeMap;

use nats_hindsight_model::platform::{Controller, Kind, Pod, Workload, ordinal};
use smol_str::SmolStr;

use super::cause::{Cause, pod_named, remedy, workload_named};
use super::kubectl::{cite, on_pod, on_workload};
use super::states::{live, stuck};
use super::waits::{failed_setup, unready_sidecar};
use crate::verdict::{Claim, Command, Phrase, Verb};
use crate::words;

pub(super) const DEADLINE: &str = "ProgressDeadlineExceeded";

/// The image of the main container in the template.
fn new_image<'a>(workload: &Workload, object: &'a Controller) -> &'a str {
    let main = workload.pods.iter().find_map(|pod| workload.main(pod));
    let own = object.images.iter().find(|(name, _)| main.is_some_and(|main| main.name == *name));
    own.or(object.images.first()).map_or("", |(_, image)| image)
}

fn held(step: Phrase, command: Command) -> Claim {
    Claim::new(Verb::HAVE, "mixed versions from a held rollout", step).run(command)
}

/// The revision that a `StatefulSet` rolls out. A dump lacks that object, and then the newest pod has it.
fn update_revision(workload: &Workload) -> Option<&SmolStr> {
    let newest = || live(workload).max_by_key(|pod| pod.meta.created).map(|pod| &pod.meta.revision);
    workload
        .object
        .as_ref()
        .map_or_else(newest, |object| Some(&object.update_revision))
        .filter(|it| !it.is_empty())
}

/// A partition or `OnDelete` keeps the old pods of a `StatefulSet`.
pub(super) fn held_set(workload: &Workload) -> Option<Cause<'_>> {
    let (object, update) = (workload.object.as_ref()?, update_revision(workload)?);
    let old: Vec<&SmolStr> = live(workload)
        .filter(|pod| pod.meta.revision != *update)
        .map(|pod| &pod.meta.name)
        .collect();
    let is_below = |pod: &&SmolStr| {
        ordinal(&workload.name, pod).is_some_and(|number| number < object.partition)
    };
    if old.is_empty() || !(object.is_on_delete || old.iter().all(is_below)) {
        return None;
    }
    let about = (Kind::StatefulSet, &object.meta);
    let (reason, holds, step, cited) = if object.is_on_delete {
        let cited = cite("update strategy", "OnDelete", about, "spec.updateStrategy.type");
        (
            "OnDelete",
            "OnDelete".to_owned(),
            "delete the old pods one at a time, which empties their R1 memory streams, or roll back ",
            cited,
        )
    } else {
        let cited = cite(
            "partition",
            object.partition,
            about,
            "spec.updateStrategy.rollingUpdate.partition",
        );
        (
            "Partition",
            format!("partition {}", object.partition),
            "lower the partition, which restarts the old pods and empties their R1 memory streams, or roll back ",
            cited,
        )
    };
    let says = workload_named(&format!("{holds} of "), workload)
        .text(" keeps ")
        .names(&old)
        .text(" from ")
        .name(new_image(workload, object));
    let remedy = held(workload_named(step, workload), on_workload("describe", workload));
    Some(Cause {
        is_held: true,
        ..Cause::new((workload, ""), reason, says, remedy).citing([cited])
    })
}

/// A `StatefulSet` replaces its next pod only when the new one is ready.
pub(super) fn waiting_set(workload: &Workload) -> Option<Cause<'_>> {
    let update = update_revision(workload)
        .filter(|update| live(workload).any(|pod| pod.meta.revision != **update))?;
    let is_ready = |pod: &Pod| pod.conditions.iter().any(|it| it.name == "Ready" && it.is_true);
    let pod = live(workload).find(|pod| pod.meta.revision == *update && !is_ready(pod))?;
    let (name, stuck) = (
        &pod.meta.name,
        stuck(workload, pod)
            .or_else(|| failed_setup(workload, pod))
            .or_else(|| unready_sidecar(workload, pod)),
    );
    let says = pod_named("the rollout waits for ", workload, name).text(", which is not ready");
    let step = pod_named("find out why ", workload, name).text(" is not ready");
    let cited =
        cite("ready", "False", (Kind::Pod, &pod.meta), "status.conditions[type=Ready].status");
    Some(match stuck {
        Some(stuck) => Cause { says: says.text(" (").name(&stuck.reason).text(")"), ..stuck },
        None => Cause::new(
            (workload, name),
            "NotReady",
            says,
            remedy(step, on_pod("describe", workload, name)),
        )
        .citing([cited]),
    })
}

/// `2 pods with a:1, 1 pod with a:2`.
fn images(says: Phrase, workload: &Workload) -> Phrase {
    let mut counts: BTreeMap<&SmolStr, usize> = BTreeMap::new();
    for main in live(workload).filter_map(|pod| workload.main(pod)) {
        *counts.entry(&main.image).or_default() += 1;
    }
    counts.into_iter().fold(says, |says, (image, count)| {
        says.text(&format!(", {} with ", words::count(count, "pod", "pods"))).name(image)
    })
}

/// A Deployment is paused, or has given up on its rollout.
pub(super) fn held_deployment(workload: &Workload) -> Option<Cause<'_>> {
    let object = workload.object.as_ref().filter(|object| object.is_paused);
    let Some(object) = object else { return past_deadline(workload) };
    let says = images(workload_named("", workload).text(" is paused"), workload);
    let step = workload_named("decide whether the rollout of ", workload)
        .text(" should go on, and resume it or undo it");
    let remedy = held(step, on_workload("rollout history", workload))
        .then("resume it, which replaces the remaining pods")
        .run(on_workload("rollout resume", workload).changing());
    let cited = cite("paused", true, (object.kind, &object.meta), "spec.paused");
    Some(Cause {
        is_held: true,
        ..Cause::new((workload, ""), "Paused", says, remedy).citing([cited])
    })
}

pub(super) fn past_deadline(workload: &Workload) -> Option<Cause<'_>> {
    let object = workload
        .object
        .as_ref()
        .filter(|object| object.conditions.iter().any(|it| it.reason == DEADLINE))?;
    let says = images(workload_named("", workload).text(" reports ").name(DEADLINE), workload);
    let step = workload_named("find out why the new pods of ", workload)
        .text(" with ")
        .name(new_image(workload, object))
        .text(" are not ready");
    let remedy = or_undo(held(step, on_workload("describe", workload)), workload);
    let cited = cite(
        "reason",
        DEADLINE,
        (object.kind, &object.meta),
        "status.conditions[type=Progressing].reason",
    );
    Some(Cause {
        is_held: true,
        ..Cause::new((workload, ""), DEADLINE, says, remedy).citing([cited])
    })
}

fn or_undo(remedy: Claim, workload: &Workload) -> Claim {
    remedy
        .then("if the new revision cannot be fixed at once, return to the previous one")
        .run(on_workload("rollout undo", workload).changing())
}

/// The cause with the advice to roll back, if its pod is of a newer revision than another of the Deployment.
pub(super) fn failed(cause: Cause<'_>) -> Cause<'_> {
    let workload = cause.workload;
    let sets = workload.replica_sets.iter().map(|set| &set.meta);
    let Some(pod) = workload.pod(&cause.pod).filter(|_| workload.is(Kind::Deployment)) else {
        return cause;
    };
    let metas: Vec<_> = sets.chain(workload.pods.iter().map(|pod| &pod.meta)).collect();
    let since = metas
        .iter()
        .filter(|meta| meta.revision == pod.meta.revision)
        .filter_map(|meta| meta.created)
        .min();
    let has_older =
        metas.iter().any(|meta| meta.revision != pod.meta.revision && meta.created <= since);
    // A revision that has served for long keeps its old `ReplicaSets`, and then nothing is being rolled out.
    let is_done = workload
        .object
        .iter()
        .flat_map(|it| &it.conditions)
        .any(|it| it.reason == "NewReplicaSetAvailable");
    if !has_older || is_done {
        return cause;
    }
    let says = Phrase::from("a rollout has failed, and ").then(&cause.says);
    Cause { says, remedy: or_undo(cause.remedy, workload), ..cause }
}

pub(super) fn scaled_to_zero(workload: &Workload) -> Option<Cause<'_>> {
    let object = workload.object.as_ref().filter(|object| object.replicas == Some(0))?;
    let step = workload_named("if ", workload)
        .text(" is meant to be scaled to zero, declare the service under may_be_zero");
    let says = workload_named("", workload).text(" is scaled to zero");
    let cited = cite("replicas", 0, (object.kind, &object.meta), "spec.replicas");
    Some(
        Cause::new(
            (workload, ""),
            "ScaledToZero",
            says,
            remedy(step, on_workload("describe", workload)),
        )
        .citing([cited]),
    )
}

/// The number of a pod is beyond the replicas of its `StatefulSet`.
pub(super) fn scaled_down<'a>(
    workload: &'a Workload,
    pod: &str,
    server: &str,
) -> Option<Cause<'a>> {
    let object = workload.object.as_ref()?;
    let replicas = object.replicas.filter(|replicas| {
        ordinal(&workload.name, pod).is_some_and(|number| number >= *replicas)
    })?;
    let says = workload_named("", workload).text(&format!(" was scaled down to {replicas}"));
    let step = Phrase::from("if ")
        .subject()
        .text(" is retired, remove it from the Raft groups; otherwise scale up again");
    let remedy = remedy(step, on_workload("describe", workload))
        .then("remove the peer. The messages of R1 streams that are assigned to it are lost")
        .run(Command::new("nats server cluster peer-remove").arg(server).changing());
    Some(Cause::new((workload, pod), "ScaledDown", says, remedy).citing([cite(
        "replicas",
        replicas,
        (object.kind, &object.meta),
        "spec.replicas",
    )]))
}
