//! Finds the cause that Kubernetes objects show for a symptom in NATS.

use nats_hindsight_model::platform::{Joined, Kind, Pod, Process, Seat, Sure, Workload, is_run_of};

use super::cause::{Cause, pod_named, remedy, workload_named};
use super::ends::{self, SLACK};
use super::explanation::{Brackets, Symptom};
use super::kubectl::{cite, on_pod, on_workload};
use super::{rollouts, states, waits};
use crate::internal::Trouble;
use crate::report::Subject;
use crate::verdict::Phrase;

pub(super) fn cause<'a>(
    symptom: &Symptom<'_>,
    joined: &'a Joined,
    brackets: Brackets,
) -> Option<(Cause<'a>, Sure)> {
    match (symptom.trouble, symptom.subject) {
        (
            Trouble::Restart | Trouble::RestartLoop | Trouble::ServerDown | Trouble::MemoryLimit,
            Subject::Server { cluster, server },
        ) => {
            let (workload, seat) = joined.seat(cluster, server)?;
            let cause = match symptom.trouble {
                Trouble::MemoryLimit => limited(workload, &seat, symptom),
                Trouble::ServerDown => lost((joined, workload), &seat, symptom, brackets),
                _ => ended(workload, &seat, symptom, brackets),
            };
            Some((cause?, seat.sure))
        }
        (Trouble::MixedVersions, Subject::Cluster { cluster }) if brackets.lasts => {
            joined.workloads.iter().find_map(|workload| {
                let sure = workload
                    .servers
                    .iter()
                    .filter(|seat| seat.cluster == *cluster)
                    .map(|seat| seat.sure)
                    .min()?;
                let cause =
                    rollouts::held_set(workload).or_else(|| rollouts::waiting_set(workload));
                Some((cause.or_else(|| moved(joined, workload))?, sure))
            })
        }
        (Trouble::MixedVersions, Subject::Service { account_id, service, .. })
            if brackets.lasts =>
        {
            let all = joined.of_service(account_id, service);
            let own = |(workload, sure): &(&'a Workload, Sure)| {
                Some((
                    rollouts::held_deployment(workload).or_else(|| moved(joined, workload))?,
                    *sure,
                ))
            };
            all.iter().find_map(own).or_else(|| several(&all))
        }
        (Trouble::ServiceDown, Subject::Service { account_id, service, .. }) => {
            let all = joined.of_service(account_id, service);
            let own = |(workload, sure): &(&'a Workload, Sure)| {
                Some((down(joined, workload, brackets)?, *sure))
            };
            let causes: Vec<_> = all.iter().filter_map(own).collect();
            // That a canary is scaled to zero does not say why the other workload is gone.
            causes.into_iter().min_by_key(|(cause, _)| cause.reason == "ScaledToZero")
        }
        _ => None,
    }
}

fn moved<'a>(joined: &Joined, workload: &'a Workload) -> Option<Cause<'a>> {
    states::moved_tag(joined, workload)
        .filter(|it| it.may_be_right != Some(true))
        .map(|it| it.cause)
}

fn limited<'a>(workload: &'a Workload, seat: &Seat, symptom: &Symptom<'_>) -> Option<Cause<'a>> {
    let pod =
        workload.pod(&seat.pod).filter(|_| symptom.claim.circumstances().kind == "container")?;
    let main = workload.main(pod)?;
    let cited = cite(
        "memory limit",
        main.limit.as_str(),
        (Kind::Pod, &pod.meta),
        &format!("spec.containers[name={}].resources.limits.memory", main.name),
    );
    let unused = remedy("", on_pod("describe", workload, &seat.pod));
    Some(
        Cause::new((workload, &seat.pod), "MemoryLimit", Phrase::default(), unused).citing([cited]),
    )
}

/// The process whose end a finding is about.
fn process_before<'a>(
    seat: &'a Seat,
    symptom: &Symptom<'_>,
    brackets: Brackets,
) -> Option<&'a Process> {
    let stated = symptom.claim.circumstances().previous_start;
    let is_before = |process: &&Process| match (stated, process.epochs) {
        (Some(start), _) => process.start == start,
        (None, Some([first, _])) if symptom.opened.moment.at.is_none() => {
            first < symptom.opened.moment.epoch
        }
        _ => process.start < brackets.to && process.last.duration_since(brackets.to) <= SLACK,
    };
    seat.processes.iter().rfind(is_before)
}

/// How that process ended. The last run of a pod says nothing about earlier ones.
fn ended<'a>(
    workload: &'a Workload,
    seat: &Seat,
    symptom: &Symptom<'_>,
    brackets: Brackets,
) -> Option<Cause<'a>> {
    let process = process_before(seat, symptom, brackets);
    let start = symptom.claim.circumstances().start;
    let of_pod = |pod: &Pod| {
        let runs = &workload.main(pod)?.runs;
        let run = match (process, runs.as_slice()) {
            (Some(process), _) => runs.iter().find(|run| {
                is_run_of(run, process.start)
                    && run.finished.is_none_or(|end| process.last.duration_since(end) <= SLACK)
            })?,
            (None, [before, present]) if start.is_some_and(|start| is_run_of(present, start)) => {
                before
            }
            _ => return None,
        };
        // A server that only hung may have been ended much later, for another reason.
        run.finished.filter(|_| {
            symptom.closed.as_ref().is_none_or(|closed| {
                process.and_then(|it| it.epochs).is_none_or(|[_, last]| last < closed.moment.epoch)
            })
        })?;
        ends::of_run(workload, pod, run)
    };
    let own = workload.pods.iter().filter(|pod| pod.meta.name == seat.pod).find_map(of_pod);
    let after = |end: &Cause<'_>| process.is_none_or(|process| end.time >= Some(process.start));
    let told = || {
        ends::all(workload).into_iter().rfind(|end| {
            end.pod == seat.pod
                && (end.exit_code.is_none() || end.reason.ends_with("Probe"))
                && brackets.holds(end.time)
                && after(end)
        })
    };
    own.or_else(told).or_else(|| replaced(workload, seat, process?, brackets))
}

/// The pod of a process was deleted, and a new one has its name.
fn replaced<'a>(
    workload: &'a Workload,
    seat: &Seat,
    process: &Process,
    brackets: Brackets,
) -> Option<Cause<'a>> {
    let pod = workload
        .pod(&seat.pod)
        .filter(|pod| pod.meta.created > Some(process.start) && brackets.holds(pod.meta.created))?;
    let is_new_version = seat.processes.last().is_some_and(|last| last.version != process.version);
    let is_rolling = workload.object.as_ref().is_some_and(|it| {
        it.update_revision == pod.meta.revision && it.current_revision != it.update_revision
    });
    let has_older = workload.pods.iter().any(|other| {
        other.meta.revision != pod.meta.revision && other.meta.created < pod.meta.created
    });
    let named = pod_named("", workload, &seat.pod);
    let cause = if is_new_version || is_rolling || has_older {
        let says = named.text(" was replaced by a rollout of ").name(&workload.main(pod)?.image);
        let step = workload_named("check that the rollout of ", workload).text(" was intended");
        Cause::new(
            (workload, &seat.pod),
            "Replaced",
            says,
            remedy(step, on_workload("rollout history", workload)),
        )
    } else {
        let step = pod_named("find out who deleted ", workload, &seat.pod)
            .text(", or whether its node was drained");
        Cause::new(
            (workload, &seat.pod),
            "Recreated",
            named.text(" was deleted and created again"),
            remedy(step, on_pod("describe", workload, &seat.pod)),
        )
    };
    let created = pod.meta.created.map(|time| time.to_string());
    Some(cause.citing([cite(
        "created",
        created,
        (Kind::Pod, &pod.meta),
        "metadata.creationTimestamp",
    )]))
}

/// How a lost server ended, and why it is not back.
fn lost<'a>(
    (joined, workload): (&Joined, &'a Workload),
    seat: &Seat,
    symptom: &Symptom<'_>,
    brackets: Brackets,
) -> Option<Cause<'a>> {
    let end = ended(workload, seat, symptom, brackets);
    if !brackets.lasts {
        return end;
    }
    let pod = workload.pod(&seat.pod);
    let state = pod.and_then(|pod| {
        states::stuck(workload, pod)
            .or_else(|| states::node_lost(joined, workload, pod))
            .or_else(|| waits::failed_setup(workload, pod))
    });
    rollouts::scaled_down(workload, &seat.pod, &seat.server).or_else(|| both(end, state))
}

/// An end, and what has kept the pod from running since. A crash loop is cured where the process is killed, and any
/// other wait by itself.
fn both<'a>(end: Option<Cause<'a>>, state: Option<Cause<'a>>) -> Option<Cause<'a>> {
    let (end, state) = match (end, state) {
        (Some(end), Some(state)) => (end, state),
        (end, state) => return end.or(state),
    };
    let is_end_first = ends::is_forced(&end) && state.reason == states::CRASHING;
    let says = if end.pod == state.pod && state.lost_node.is_none() {
        let now =
            if state.reason == "Unschedulable" { ", and is now " } else { ", and is now in " };
        end.says.clone().text(now).name(&state.reason)
    } else {
        end.says.clone().text("; ").then(&state.says)
    };
    let remedy = if is_end_first { end.remedy.clone() } else { state.remedy };
    let lost_node = end.lost_node.clone().or(state.lost_node);
    let is_told =
        ends::is_forced(&end) && !["Replaced", "Recreated"].contains(&end.reason.as_str());
    let reason = if is_told { end.reason.clone() } else { state.reason };
    Some(Cause { reason, says, remedy, lost_node, ..end.citing(state.evidence) })
}

/// Why a service has no instance.
fn down<'a>(joined: &Joined, workload: &'a Workload, brackets: Brackets) -> Option<Cause<'a>> {
    let killed = || ends::all(workload).into_iter().filter(ends::is_forced);
    let end = killed().rfind(|end| brackets.holds(end.time));
    if !brackets.lasts {
        return end;
    }
    let mut pods: Vec<&Pod> = states::live(workload).collect();
    pods.sort_by_key(|pod| pod.meta.created);
    let state =
        pods.iter().rev().find_map(|pod| states::stuck(workload, pod)).map(rollouts::failed);
    // A crash loop keeps ending in the same way, long after the service went down.
    let looping = || {
        killed().rfind(|end| {
            state.as_ref().is_some_and(|it| it.pod == end.pod && it.reason == states::CRASHING)
        })
    };
    let end = end.or_else(looping);
    let state = state
        .or_else(|| pods.iter().find_map(|pod| states::node_lost(joined, workload, pod)))
        .or_else(|| pods.iter().find_map(|pod| waits::failed_setup(workload, pod)));
    rollouts::scaled_to_zero(workload)
        .or_else(|| both(end, state))
        .or_else(|| unconnected(workload, &pods, brackets))
}

/// A pod that started after the finding began may simply be the cure.
fn unconnected<'a>(workload: &'a Workload, pods: &[&Pod], brackets: Brackets) -> Option<Cause<'a>> {
    let is_ready = |pod: &&Pod| {
        workload.main(pod).is_some_and(|main| {
            main.is_ready && main.runs.last().is_some_and(|run| run.started < Some(brackets.to))
        })
    };
    let pod = pods.first().filter(|_| pods.iter().all(is_ready))?;
    let says =
        workload_named("the pods of ", workload).text(" are running and ready, but not connected");
    let step = pod_named(
        "check the credentials, the server URLs and the network policies of ",
        workload,
        &pod.meta.name,
    );
    let cited = cite("phase", pod.phase.as_str(), (Kind::Pod, &pod.meta), "status.phase");
    Some(
        Cause::new(
            (workload, &pod.meta.name),
            "NotConnected",
            says,
            remedy(step, on_pod("logs", workload, &pod.meta.name)),
        )
        .citing([cited]),
    )
}

/// Several workloads run one service.
fn several<'a>(all: &[(&'a Workload, Sure)]) -> Option<(Cause<'a>, Sure)> {
    let running: Vec<_> = all
        .iter()
        .filter_map(|(workload, sure)| Some((*workload, *sure, states::live(workload).next()?)))
        .collect();
    let [(first, ..), _, ..] = running.as_slice() else { return None };
    let (mut says, mut cited) = (Phrase::default(), Vec::new());
    for (workload, _, pod) in &running {
        let main = workload.main(pod)?;
        says = says
            .then(&workload_named(if cited.is_empty() { "" } else { ", " }, workload))
            .text(" runs ")
            .name(&main.image);
        cited.push(cite(
            "image",
            main.image.as_str(),
            (Kind::Pod, &pod.meta),
            &format!("spec.containers[name={}].image", main.name),
        ));
    }
    let step = Phrase::from("check whether one of the workloads of ")
        .subject()
        .text(" is a canary or has a second owner, because no rollout will end this");
    let cause = Cause::new(
        (first, ""),
        "SeveralWorkloads",
        says,
        remedy(step, on_workload("describe", first)),
    )
    .citing(cited);
    Some((cause, running.iter().map(|(_, sure, _)| *sure).max()?))
}
