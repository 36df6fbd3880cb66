//! `PLATFORM_004`: the pods of servers are set up to be killed or lost together.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_model::platform::{Kind, Process, Seat, Workload, bytes_of};
use nats_hindsight_verdict::platform::{Beside, Observed};

use super::cause::{Cause, pod_named, remedy, workload_named};
use super::kubectl::{cite, on_pod, on_workload};
use super::states::live;
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::report::Severity;
use crate::verdict::{Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "PLATFORM_004",
    slug: "server-pod-at-risk",
    title: "the pods of servers are set up to be killed or lost together",
    severity: Severity::Info,
    category: "Consistency",
    subject: "workload",
    required: &[],
    enriching: &[],
    thresholds: &[],
    scan: Scan::only_platform(judge)
        .and_configuration(super::declared_memory::judge)
        .finds(Trouble::PodAtRisk)
        .role(Role::Advice),
    page: include_str!("platform_004_server_pod_at_risk.md"),
};

fn judge(workload: &Workload, _: &Beside<'_>) -> Option<Vec<Observed>> {
    if workload.servers.is_empty() && !workload.services.is_empty() {
        return Some(Vec::new());
    }
    // The pod that restarts most is the best example.
    let mut seats: Vec<&Seat> = workload.servers.iter().collect();
    seats.sort_by_key(|seat| {
        Reverse(workload.pod(&seat.pod).and_then(|pod| workload.main(pod)).map(|it| it.restarts))
    });
    let of_memory = |rule| seats.iter().find_map(|seat| memory(workload, seat, rule));
    let found = [
        ("gomemlimit", "a memory limit without a lower GOMEMLIMIT", of_memory(gomemlimit as Rule)),
        ("max_memory_store", "more memory storage than its limit", of_memory(max_memory_store)),
        ("one_node", "a majority of its servers on one node", one_node(workload)),
    ];
    if workload.is_printed() && found.iter().all(|(.., cause)| cause.is_none()) {
        return None;
    }
    Some(
        found
            .into_iter()
            .filter_map(|(kind, what, cause)| {
                Some(cause?.observed((kind, Severity::Info), Verb::HAVE, what))
            })
            .collect(),
    )
}

pub(super) const RESTART: &str = "; the restart empties R1 memory streams";

/// What is wrong with a process under a limit, and what to do.
type Rule = fn(&Process, u64) -> Option<(String, &'static str)>;

fn gomemlimit(process: &Process, limit: u64) -> Option<(String, &'static str)> {
    let own = process.memory_limit.filter(|own| *own == 0 || *own >= limit)?;
    let says = if own == 0 {
        "no GOMEMLIMIT".to_owned()
    } else {
        format!("a GOMEMLIMIT of {}", bytes(own))
    };
    Some((says, "set GOMEMLIMIT to about 80 % of the memory limit of "))
}

fn max_memory_store(process: &Process, limit: u64) -> Option<(String, &'static str)> {
    let own = process.max_memory_store.filter(|own| *own >= limit)?;
    Some((
        format!("a max_memory_store of {}", bytes(own)),
        "set max_memory_store above what memory streams need, and well below the memory limit of ",
    ))
}

fn memory<'a>(workload: &'a Workload, seat: &Seat, rule: Rule) -> Option<Cause<'a>> {
    let pod = workload.pod(&seat.pod)?;
    let main = workload.main(pod)?;
    let (wrong, step) = rule(seat.processes.last()?, bytes_of(&main.limit)?)?;
    let says = pod_named("", workload, &seat.pod)
        .text(" has a limit of ")
        .name(&main.limit)
        .text(&format!(" and {wrong}"));
    let step = workload_named(step, workload).text(RESTART);
    let remedy = remedy(step, on_pod("describe", workload, &seat.pod));
    let field = format!("spec.containers[name={}].resources.limits.memory", main.name);
    Some(Cause::new((workload, &seat.pod), "MemoryLimit", says, remedy).citing([cite(
        "memory limit",
        main.limit.as_str(),
        (Kind::Pod, &pod.meta),
        &field,
    )]))
}

fn one_node(workload: &Workload) -> Option<Cause<'_>> {
    let mut nodes: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for pod in live(workload).filter(|pod| !pod.node.is_empty()) {
        nodes.entry(&pod.node).or_default().push(pod);
    }
    // The input may lack some of the pods.
    let stated =
        workload.object.as_ref().and_then(|it| usize::try_from(it.replicas?).ok()).unwrap_or(0);
    let all = live(workload).count().max(workload.servers.len()).max(stated);
    let (node, pods) =
        nodes.into_iter().find(|(_, pods)| pods.len() > 1 && pods.len() * 2 > all)?;
    let says = Phrase::from(format!("{} of {all} are on node ", pods.len())).name(node);
    let step = workload_named("spread the pods of ", workload)
        .text(" over nodes with topologySpreadConstraints or anti-affinity")
        .text(RESTART);
    let cited = pods.iter().map(|pod| cite("node", node, (Kind::Pod, &pod.meta), "spec.nodeName"));
    Some(
        Cause::new(
            (workload, &pods.first()?.meta.name),
            "OneNode",
            says,
            remedy(step, on_workload("describe", workload)),
        )
        .citing(cited),
    )
}
