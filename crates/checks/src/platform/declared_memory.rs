//! The memory settings of `PLATFORM_004`, as manifests, compose files and Helm values declare them.

use nats_hindsight_model::conf::{MemoryLimit, Setting, Value};
use nats_hindsight_model::platform::Process;
use nats_hindsight_verdict::configured::{
    ConfigFinding, ConfigVerdict, ConfiguredServer, Setup, shown,
};

use super::platform_004_server_pod_at_risk::RESTART;
use crate::configured::one_server::step_at;
use crate::report::Severity;
use crate::verdict::{Claim, Verb};

pub(super) fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let mut verdicts = Vec::new();
    for server in setup.servers {
        let limit = server.config.container.as_ref().and_then(|it| it.memory_limit.as_ref());
        let Some(limit) = limit.filter(|it| it.number() > Some(0)) else { continue };
        // What a server in a known pod reports is judged with its workload.
        let reported = processes_in_pods(setup, server);
        if reported.iter().all(|it| it.memory_limit.is_none()) {
            verdicts.extend(gomemlimit(server, limit).map(ConfigVerdict::from));
        }
        if reported.iter().all(|it| it.max_memory_store.is_none()) {
            verdicts.extend(max_memory_store(server, limit).map(ConfigVerdict::from));
        }
    }
    verdicts
}

fn processes_in_pods<'a>(setup: &Setup<'a>, server: &ConfiguredServer<'_>) -> Vec<&'a Process> {
    let mut processes = Vec::new();
    for workload in setup.settings.workloads().into_iter().flat_map(|it| &it.workloads) {
        for seat in workload.servers.iter().filter(|it| workload.pod(&it.pod).is_some()) {
            if workload.name == server.config.label
                || server.processes.iter().any(|it| it.server.name == seat.server)
            {
                processes.extend(seat.processes.last());
            }
        }
    }
    processes
}

fn gomemlimit(server: &ConfiguredServer<'_>, limit: &Setting) -> Option<ConfigFinding> {
    let (own, place) = match &server.config.container.as_ref()?.go_memory_limit {
        None if server.config.is_whole() => ("not set".to_owned(), &limit.place),
        Some(MemoryLimit::Bytes(own, place)) if *own >= limit.number()? => {
            (shown(&Value::Bytes(*own)), place)
        }
        _ => return None,
    };
    let step = step_at(place, "set GOMEMLIMIT to about 80 % of the memory limit").text(RESTART);
    let claim = Claim::new(Verb::HAVE, "a memory limit without a lower GOMEMLIMIT", step)
        .detail(format!("the limit is {}, and GOMEMLIMIT is {own}", shown(&limit.value)));
    Some(
        server
            .finding("gomemlimit", Severity::Info, claim)
            .cite_line("GOMEMLIMIT", own, place)
            .cite(limit),
    )
}

fn max_memory_store(server: &ConfiguredServer<'_>, limit: &Setting) -> Option<ConfigFinding> {
    let jetstream =
        server.config.settings.get("jetstream").filter(|it| it.value == Value::Switch(true))?;
    let store = jetstream.get("max_memory_store").filter(|it| it.number() >= limit.number())?;
    let what = format!(
        "a max_memory_store of {} in a container with a memory limit of {}",
        shown(&store.value),
        shown(&limit.value)
    );
    let step = step_at(
        &store.place,
        "set max_memory_store above what memory streams need, and well below the memory limit",
    )
    .text(RESTART);
    Some(
        server
            .finding("max_memory_store", Severity::Info, Claim::new(Verb::HAVE, what, step))
            .cite(store)
            .cite(limit),
    )
}
