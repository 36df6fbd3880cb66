//! What keeps a pod from running, and the images that run.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::platform::{Joined, Kind, Pod, Workload, bytes_of, digest_of};
use smol_str::SmolStr;

use super::cause::{Cause, pod_named, remedy, workload_named};
use super::ends::SLACK;
use super::kubectl::{cite, in_status, on_node, on_pod, on_workload, previous_log};
use super::waits::is_running;
use crate::report::Subject;
use crate::verdict::Phrase;

pub(super) const CRASHING: &str = "CrashLoopBackOff";

/// The reasons for which a container waits until somebody acts.
pub(super) const STUCK: [&str; 8] = [
    CRASHING,
    "ImagePullBackOff",
    "ErrImagePull",
    "ErrImageNeverPull",
    "InvalidImageName",
    "CreateContainerConfigError",
    "CreateContainerError",
    "RunContainerError",
];

/// Digits of a digest in a sentence.
const DIGITS: usize = "sha256:".len() + 12;

/// The memory limit of the container in which a process of a server runs, in bytes and as the pod writes it.
pub(crate) fn memory_limit<'a>(
    joined: &'a Joined,
    server: &Subject,
    start: Timestamp,
) -> Option<(u64, &'a SmolStr)> {
    let (workload, seat) = joined.seat(server.named("cluster")?, server.short_name())?;
    let pod = workload
        .pod(&seat.pod)
        .filter(|pod| pod.start.is_some_and(|since| since.duration_since(start) <= SLACK))?;
    let limit = &workload.main(pod)?.limit;
    Some((bytes_of(limit)?, limit))
}

/// Why a pod does not run. An init container keeps the main one from starting.
pub(super) fn stuck<'a>(workload: &'a Workload, pod: &Pod) -> Option<Cause<'a>> {
    let (name, main) = (&pod.meta.name, workload.main(pod).filter(|_| pod.meta.deleted.is_none())?);
    let named = |before: &str| pod_named(before, workload, name);
    if pod
        .conditions
        .iter()
        .any(|it| it.name == "PodScheduled" && !it.is_true && it.reason == "Unschedulable")
    {
        return Some(unschedulable(workload, pod, &main.image));
    }
    if is_running(main) {
        return None;
    }
    let mut containers = pod.containers.iter().filter(|it| it.is_init).chain([main]);
    let waiting = containers.find(|it| STUCK.contains(&it.waiting.as_str()))?;
    let remedy = match waiting.waiting.as_str() {
        CRASHING if !waiting.is_init && pod.reason != "Init" => {
            remedy(named("read in the log of ").text(" why it ends"), previous_log(workload, pod))
        }
        reason if reason.contains("Image") && !waiting.image.is_empty() => {
            let step = Phrase::from("check that the image ")
                .name(&waiting.image)
                .text(" exists, and that the pod may pull it");
            remedy(step, on_pod("describe", workload, name))
        }
        _ => remedy(
            named("read in the events of ").text(" why its container does not start"),
            on_pod("describe", workload, name),
        ),
    };
    let is_init = pod.printed.is_some() && (waiting.is_init || pod.reason == "Init");
    let mut says = named("")
        .text(if is_init { " has an init container in " } else { " is in " })
        .name(&waiting.waiting);
    if !waiting.image.is_empty() {
        says = says.text(" with image ").name(&waiting.image);
    }
    if pod.printed.is_some() {
        says = says.text(&super::printed::history(waiting));
    }
    let cited = cite(
        "reason",
        waiting.waiting.as_str(),
        (Kind::Pod, &pod.meta),
        &in_status(waiting, "state.waiting.reason"),
    );
    Some(Cause::new((workload, name), &waiting.waiting, says, remedy).citing([cited]))
}

fn unschedulable<'a>(workload: &'a Workload, pod: &Pod, image: &str) -> Cause<'a> {
    let name = &pod.meta.name;
    let named = |before: &str| pod_named(before, workload, name);
    let step = named("read in the events of ").text(" why no node can take it");
    let says = named("").text(" is Unschedulable, with image ").name(image);
    let cited = cite(
        "reason",
        "Unschedulable",
        (Kind::Pod, &pod.meta),
        "status.conditions[type=PodScheduled].reason",
    );

    Cause::new(
        (workload, name),
        "Unschedulable",
        says,
        remedy(step, on_pod("describe", workload, name)),
    )
    .citing([cited])
}

/// The node of a pod does not report any more.
pub(super) fn node_lost<'a>(
    joined: &Joined,
    workload: &'a Workload,
    pod: &Pod,
) -> Option<Cause<'a>> {
    let node = joined.nodes.get(&pod.node)?;
    let ready = node.conditions.iter().find(|it| it.name == "Ready" && !it.is_true)?;
    let says = pod_named("", workload, &pod.meta.name)
        .text(" is on node ")
        .name(&pod.node)
        .text(", which is NotReady");
    let step = Phrase::from("bring node ")
        .name(&pod.node)
        .text(" back, or remove it so that its pods are replaced");
    let cited = cite(
        "reason",
        ready.reason.as_str(),
        (Kind::Node, &node.meta),
        "status.conditions[type=Ready].reason",
    );
    let cause = Cause::new(
        (workload, &pod.meta.name),
        "NodeNotReady",
        says,
        remedy(step, on_node(&pod.node)),
    );
    Some(Cause { lost_node: Some(pod.node.clone()), ..cause.citing([cited]) })
}

/// Pods that have neither ended nor been deleted.
pub(super) fn live(workload: &Workload) -> impl Iterator<Item = &Pod> + Clone {
    workload.pods.iter().filter(|pod| {
        pod.meta.deleted.is_none()
            && pod.reason != "Terminating"
            && !["Failed", "Succeeded"].contains(&pod.phase.as_str())
    })
}

/// An image that runs with several digests.
pub(super) struct Moved<'a> {
    pub(super) cause: Cause<'a>,
    /// Whether nodes of different architectures could explain it; `None` if not all of them were read.
    pub(super) may_be_right: Option<bool>,
}

pub(super) fn moved_tag<'a>(joined: &Joined, workload: &'a Workload) -> Option<Moved<'a>> {
    let mut images: BTreeMap<_, BTreeMap<&str, Vec<&Pod>>> = BTreeMap::new();
    for pod in live(workload) {
        let running = workload.main(pod).filter(|main| is_running(main));
        let Some((main, (repository, digest))) =
            running.and_then(|main| Some((main, digest_of(main)?)))
        else {
            continue;
        };
        // Runtimes differ in whether they write the default registry.
        let repository = repository.trim_start_matches("docker.io/").trim_start_matches("library/");
        images.entry((&main.image, repository)).or_default().entry(digest).or_default().push(pod);
    }
    let ((image, _), digests) = images.into_iter().find(|(_, digests)| digests.len() > 1)?;
    let architecture =
        |pod: &&Pod| Some(&joined.nodes.get(&pod.node)?.architecture).filter(|it| !it.is_empty());
    let each: Option<Vec<BTreeSet<_>>> =
        digests.values().map(|pods| pods.iter().map(architecture).collect()).collect();
    let may_be_right = each.map(|each| {
        each.iter().map(BTreeSet::len).sum::<usize>()
            == each.iter().flatten().collect::<BTreeSet<_>>().len()
    });
    let short: Vec<&str> =
        digests.keys().map(|digest| digest.get(..DIGITS).unwrap_or(digest)).collect();
    let says =
        Phrase::from("the tag of ").name(image).text(" was moved, and pods run ").names(&short);
    let step = workload_named("pin the image of ", workload)
        .text(" by its digest, because no rollout will end this");
    let cited = digests.values().filter_map(|pods| {
        let (pod, main) = (pods.first()?, workload.main(pods.first()?)?);
        Some(cite(
            "image id",
            main.image_id.as_str(),
            (Kind::Pod, &pod.meta),
            &in_status(main, "imageID"),
        ))
    });
    let first = digests.values().flatten().next().map_or("", |pod| pod.meta.name.as_str());
    let cause = Cause::new(
        (workload, first),
        "TagMoved",
        says,
        remedy(step, on_workload("describe", workload)),
    )
    .citing(cited);
    Some(Moved { cause, may_be_right })
}
