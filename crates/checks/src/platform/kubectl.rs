//! Commands of `kubectl`, and evidence from objects.

use nats_hindsight_model::platform::{Container, Kind, Meta, Pod, UNNAMED, Workload, full_name};
use nats_hindsight_verdict::platform::KUBERNETES;
use serde_json::Value;

use crate::report::Evidence;
use crate::verdict::Command;

pub(super) fn on_pod(verb: &str, workload: &Workload, pod: &str) -> Command {
    let pod = if pod == UNNAMED { "POD" } else { pod };
    in_namespace(Command::new("kubectl").word(verb).arg(&format!("pod/{pod}")), workload)
}

fn in_namespace(command: Command, workload: &Workload) -> Command {
    if workload.namespace.is_empty() {
        command
    } else {
        command.flag("--namespace", &workload.namespace)
    }
}

/// The log of the process before the present one.
pub(super) fn previous_log(workload: &Workload, pod: &Pod) -> Command {
    let command = on_pod("logs", workload, &pod.meta.name);
    let main = workload.main(pod);
    if let Some(unnamed) = main.filter(|it| it.name.is_empty()) {
        let has_previous = unnamed.restarts > 0 || pod.reason.is_empty();
        return if has_previous { command.word("--previous") } else { command };
    }
    // The log of a process that has ended and is not yet replaced is the current one.
    let is_previous = main.is_some_and(|it| {
        it.runs.iter().any(|run| run.field == "lastState")
            && it.runs.iter().all(|run| run.field == "lastState" || run.exit_code.is_none())
    });
    let command =
        main.into_iter().fold(command, |command, it| command.flag("--container", &it.name));
    if is_previous { command.word("--previous") } else { command }
}

/// `verbs` such as `rollout status`.
pub(super) fn on_workload(verbs: &str, workload: &Workload) -> Command {
    let object = format!("{}/{}", workload.kind.to_lowercase(), workload.name);
    let command = verbs.split(' ').fold(Command::new("kubectl"), Command::word);
    in_namespace(command.arg(&object), workload)
}

pub(super) fn on_node(node: &str) -> Command {
    Command::new("kubectl describe").arg(&format!("node/{node}"))
}

/// A field of an object. The engine sets the epoch.
pub(super) fn cite(
    name: &str,
    value: impl Into<Value>,
    (kind, meta): (Kind, &Meta),
    field: &str,
) -> Evidence {
    let source = if kind == Kind::Node { meta.name.to_string() } else { full_name(meta) };
    Evidence {
        name: name.to_owned(),
        value: value.into(),
        epoch: 0,
        endpoint: KUBERNETES.to_owned(),
        path: format!("{} {source} {field}", kind.name()),
        source,
        where_: Some(meta.file.to_string()),
    }
}

/// The path of a field in the status of a container.
pub(super) fn in_status(container: &Container, field: &str) -> String {
    let list = if container.is_init { "initContainerStatuses" } else { "containerStatuses" };
    format!("status.{list}[name={}].{field}", container.name)
}
