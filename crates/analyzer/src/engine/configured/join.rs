//! Decides which running servers each configuration belongs to.

use nats_hindsight_model::conf::{DigestStyle, Form, ServerConfig, Setting};
use nats_hindsight_verdict::configured::{ConfiguredServer, Process, RunningServer};
use smol_str::SmolStr;

use crate::report::Subject;

/// By digest, else by name, else by a listen address that is unique on both sides.
pub(super) fn join<'a>(
    configs: &'a [ServerConfig],
    running: &'a [RunningServer],
    is_only_system: bool,
) -> Vec<ConfiguredServer<'a>> {
    let mut all: Vec<_> = configs.iter().map(unjoined).collect();
    let fixed: Vec<_> = configs.iter().map(|it| digests(it, "")).collect();
    for server in running {
        let has_same_digest = |at: usize| {
            let (reported, config) = (server.digest.as_ref()?, &configs[at]);
            if !config.redacted_digests.is_empty() {
                return Some(config.redacted_digests.contains(reported));
            }
            let own = if config.digest.as_ref()?.needs_name() {
                &digests(config, &server.name)
            } else {
                &fixed[at]
            };
            Some(own.iter().any(|it| it.ends_with(reported.as_str())))
        };
        let only = |fits: &dyn Fn(usize) -> bool| {
            let mut fitting =
                (0..configs.len()).filter(|at| may_be(&configs[*at], server) && fits(*at));
            fitting.next().filter(|_| fitting.next().is_none())
        };
        let is_proven = |at| has_same_digest(at) == Some(true);
        let has_own_address =
            || running.iter().filter(|it| it.address == server.address).count() == 1;
        // Servers that get their names from a flag may share one file.
        let known = only(&|at| is_proven(at) && has_name(&configs[at], server))
            .or_else(|| (0..configs.len()).find(|at| is_proven(*at)))
            .or_else(|| only(&|at| has_name(&configs[at], server)))
            .or_else(|| only(&|at| has_address(&configs[at], server) && has_own_address()));
        let is_alone = is_only_system && running.len() == 1 && configs.len() == 1;
        if let Some(at) = known.or_else(|| only(&|_| is_alone)) {
            all[at].processes.push(Process {
                server,
                has_same_digest: has_same_digest(at),
                is_assumed: known.is_none(),
            });
        }
    }
    for server in &mut all {
        if let [only] = server.processes[..] {
            server.subject = only.server.subject.clone();
        }
    }
    all
}

fn unjoined(config: &ServerConfig) -> ConfiguredServer<'_> {
    let cluster = text(config, "cluster.name").unwrap_or(&config.label).clone();
    ConfiguredServer {
        config,
        subject: Subject::Server { cluster, server: config.label.clone() },
        processes: Vec::new(),
    }
}

/// Releases differ in whether variables count, and either digest proves the file.
fn digests(config: &ServerConfig, name: &str) -> Vec<String> {
    let styles = [DigestStyle::WithVariables, DigestStyle::WithoutVariables];
    config.digest.iter().flat_map(|source| styles.map(|style| source.digest(name, style))).collect()
}

fn text<'a>(config: &'a ServerConfig, key: &str) -> Option<&'a SmolStr> {
    config.settings.get(key)?.text()
}

/// Whether no name contradicts. A log without a banner has neither a version nor the real name of its server.
fn may_be(config: &ServerConfig, server: &RunningServer) -> bool {
    text(config, "cluster.name")
        .zip(server.cluster.as_ref())
        .is_none_or(|(own, other)| own == other)
        && (server.version.is_none()
            || text(config, "server_name").is_none_or(|name| *name == server.name))
}

fn has_name(config: &ServerConfig, server: &RunningServer) -> bool {
    if let Some(name) = text(config, "server_name") {
        return *name == server.name;
    }
    let pod = server.name.rsplit_once('-');
    matches!(config.form, Form::Kubernetes | Form::HelmValues)
        && pod.is_some_and(|(workload, ordinal)| {
            config.label == workload && ordinal.parse::<u32>().is_ok()
        })
}

/// The default address identifies no server.
fn has_address(config: &ServerConfig, server: &RunningServer) -> bool {
    let host = text(config, "host").map_or("0.0.0.0", SmolStr::as_str);
    let Some(port) = config.settings.get("port").and_then(Setting::number) else { return false };
    (host, port) != ("0.0.0.0", 4222)
        && server.address.as_deref() == Some(&format!("{host}:{port}"))
}
