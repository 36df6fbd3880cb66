//! The rows of `kubectl get pods`. A row is recognized by its cells, because `grep` drops the header.

use std::net::IpAddr;

use smol_str::SmolStr;

use super::PodName;
use super::values::{name, pod_named, seconds, word};
use crate::platform::objects::{Container, Form, Pod, Printed, Run};

/// The header of pods, of events, or of another table of `kubectl get all`.
pub(super) fn is_header(words: &[&str]) -> bool {
    matches!(
        words.strip_prefix(&["NAMESPACE"]).unwrap_or(words),
        ["NAME", "READY" | "DESIRED" | "COMPLETIONS", ..]
            | ["NAME", "TYPE", "CLUSTER-IP", ..]
            | ["LAST", "SEEN", "TYPE", ..]
    )
}

/// Whether a cell such as `2/3` says that all containers are ready.
fn all_ready(cell: &str) -> Option<bool> {
    let (ready, all) = cell.split_once('/')?;
    Some(ready.parse::<u8>().ok()? == all.parse::<u8>().ok()?)
}

/// `[NAMESPACE] NAME READY STATUS RESTARTS [(2m ago)] AGE [IP NODE …]`.
pub(super) fn parse(words: &[&str], namespace: &SmolStr) -> Option<Pod> {
    let at = words.iter().take(3).position(|cell| all_ready(cell).is_some())?;
    let [pod, ready, status, restarts, rest @ ..] = &words[at.checked_sub(1)?..] else {
        return None;
    };
    let (since_restart, rest) = match rest {
        [since, "ago)", rest @ ..] => (seconds(since.trim_start_matches('(')), rest),
        _ => (None, rest),
    };
    let age = match rest.first() {
        None | Some(&("<invalid>" | "<unknown>")) => None,
        Some(age) => Some(seconds(age)?),
    };
    let namespace = if at == 2 { name(words[0]) } else { namespace.clone() };
    let pod = name(pod.strip_prefix("pod/").unwrap_or(pod));
    if pod.is_empty() || word(status.split(':').next()?).is_empty() {
        return None;
    }
    let mut pod = pod_named(PodName { namespace, name: pod }, Form::Row);
    pod.printed = Some(Printed { form: Form::Row, age, since_restart });
    if let [_, ip, node, ..] = rest
        && (*ip == "<none>" || ip.parse::<IpAddr>().is_ok())
    {
        pod.node = name(node);
    }
    let (is_ready, restarts) = (all_ready(ready)?, restarts.parse().ok()?);
    let mut container = Container { is_ready, restarts, ..Container::default() };
    set_status(status, &mut pod, &mut container);
    pod.containers = vec![container];
    Some(pod)
}

/// The column STATUS has the phase or the reason of the pod, or the state of one of its containers.
fn set_status(status: &str, pod: &mut Pod, container: &mut Container) {
    let run = Run { field: "state", ..Run::default() };
    match status {
        "Running" | "NotReady" => {
            pod.phase = "Running".into();
            container.runs.push(run);
        }
        "Pending" => pod.phase = status.into(),
        "Completed" if container.restarts == 0 => pod.phase = "Succeeded".into(),
        "Evicted" => (pod.phase, pod.reason) = ("Failed".into(), status.into()),
        "OOMKilled" => {
            container.runs.push(Run { reason: status.into(), exit_code: Some(137), ..run });
        }
        "Terminating" | "Error" | "Completed" | "Unknown" => pod.reason = status.into(),
        _ => match status.split_once(':') {
            Some(("Init", state)) => (pod.reason, container.waiting) = ("Init".into(), word(state)),
            Some(_) => pod.reason = "Error".into(),
            None => container.waiting = word(status),
        },
    }
}

/// `OOMKilled` shows for a moment only, and the later rows of the pod do not repeat it.
pub(super) fn remember_end(pod: &mut Pod, earlier: &Pod) {
    let ([now], [before]) = (&mut pod.containers[..], &earlier.containers[..]) else { return };
    if let Some(end) = before.runs.iter().find(|run| run.exit_code.is_some())
        && now.runs.iter().all(|run| run.exit_code.is_none())
    {
        now.runs.insert(0, Run { field: "lastState", ..end.clone() });
    }
}
