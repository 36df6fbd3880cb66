//! Rows of the Kubernetes pods that are joined to a system.

use nats_hindsight_analyzer::report::{Subject, SystemReport};
use serde_json::json;

use crate::table::{Kind, Row, Value};

pub(crate) const COLUMNS: [(&str, Kind, &str); 14] = [
    ("system", Kind::Text, "Label of the system."),
    ("pod", Kind::Text, "`namespace/name` of the pod."),
    ("workload", Kind::Text, "`namespace/name` of its `StatefulSet` or Deployment."),
    ("server", Kind::Text, "The server that it runs."),
    ("service", Kind::Text, "The service that its workload runs; the first one of several."),
    ("sure", Kind::Text, "How sure that join is: `proven`, `concluded` or `in_part`."),
    ("node", Kind::Text, "Its node."),
    ("image", Kind::Text, "Image of the container of the server or the service."),
    ("digest", Kind::Text, "Digest of the image that runs."),
    ("memory_limit", Kind::Text, "Memory limit of that container, as the pod writes it."),
    ("state", Kind::Text, "Why it waits or has failed, or else its phase."),
    ("ready", Kind::Flag, "Whether the container is ready."),
    ("restarts", Kind::Unsigned, "Restarts of the container."),
    ("runs", Kind::Json, "Its last two processes, with their times, reasons and exit codes."),
];

pub(crate) fn rows(label: &Value, system: &SystemReport) -> Vec<Row> {
    let Some(platform) = &system.platform else { return Vec::new() };
    let known = |text: &str| if text.is_empty() { Value::Null } else { Value::text(text) };
    let rows = platform.pods.iter().map(|pod| {
        let joins = || platform.joins.iter().filter(|join| join.has(pod));
        let named = |kind: &str| {
            let subject =
                joins().filter_map(|join| join.subject.as_ref()).find(|it| it.kind() == kind);
            known(subject.map_or("", Subject::short_name))
        };
        let sure = known(joins().next().map_or("", |join| &join.sure));
        let texts =
            [&pod.node, &pod.image, &pod.digest, &pod.memory_limit, &pod.state].map(|it| known(it));
        let head = [
            label.clone(),
            known(&pod.pod),
            known(&pod.workload),
            named("server"),
            named("service"),
            sure,
        ];
        let rest =
            [Value::Flag(pod.ready), Value::Unsigned(pod.restarts), Value::json(&json!(pod.runs))];
        head.into_iter().chain(texts).chain(rest).collect()
    });
    rows.collect()
}
