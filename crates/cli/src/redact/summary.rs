//! What `hindsight redact` did, for whoever signs the copy off.

use std::path::Path;

use nats_hindsight_analyzer::plain::shown;
use nats_hindsight_analyzer::words::{count, number};
use nats_hindsight_redact::Summary;

use super::RedactArgs;

const KEPT: [&str; 5] = [
    "numbers, flags, times, ports and versions",
    "the signs and wildcards in names, ordinals such as -2, prefixes such as KV_",
    "the class of each address, and which addresses share a network",
    "the fixed words of nats-server and Kubernetes, and io.nats.monitor.* keys",
    "`hindsight redact --fields` lists every field",
];

pub(super) fn render(summary: &Summary, out: &Path, args: &RedactArgs) -> String {
    let path = |path: &Path| shown(&path.display().to_string());
    let parts = [
        (summary.epochs > 0).then(|| count(summary.epochs, "epoch", "epochs")),
        (summary.logs > 0).then(|| count(summary.logs, "log", "logs")),
        summary.has_objects.then(|| "Kubernetes objects".to_owned()),
    ];
    let parts: String = parts.into_iter().flatten().map(|part| [", ", &part].concat()).collect();
    let counted =
        |(what, count): (&str, u64)| (count > 0).then(|| format!("{what}: {}", number(count)));
    let replaced = summary.replaced.iter().map(|(what, count)| (*what, *count as u64));
    let dropped = [
        ("fields that no check reads", summary.dropped_fields),
        ("events that no check reads", summary.dropped_events),
        ("log lines of no known kind", summary.dropped_lines),
    ];
    let left_out = summary.left_out.iter().map(|(path, why)| shown(&format!("{path}: {why}")));
    let compared = format!(
        "no value of the copy is or contains one of {} originals",
        number(summary.compared as u64)
    );
    let private = [
        args.key.as_deref().map(|key| format!("the key {}", path(key))),
        args.map.as_deref().map(|map| format!("the map {}", path(map))),
    ];
    let sections: [(&str, Vec<String>); 6] = [
        ("replaced", replaced.filter_map(counted).collect()),
        ("kept", KEPT.map(str::to_owned).into()),
        ("dropped", dropped.into_iter().filter_map(counted).collect()),
        ("left out", left_out.collect()),
        ("verified", vec![compared]),
        ("private", private.into_iter().flatten().collect()),
    ];
    let mut lines = vec![format!("Wrote a redacted copy to {}{parts}.", path(out)), String::new()];
    for (label, entries) in sections {
        let line = |(at, entry)| format!("{:<10}{entry}", if at == 0 { label } else { "" });
        lines.extend(entries.into_iter().enumerate().map(line));
    }
    if args.map.is_none() {
        lines.push(
            "\nNo map was written, so names cannot be put back. --map FILE writes one.".to_owned(),
        );
    }
    lines.join("\n") + "\n"
}
