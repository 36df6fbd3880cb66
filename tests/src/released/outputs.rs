//! Checks, tables, metrics and exit codes, as a build reports them.

use super::{Build, Examined, Items, list, text};

/// Runs on recordings that end with each exit code. The help only says which codes there are.
const RUNS: [&str; 12] = [
    "analyze fixtures/healthy",
    "analyze fixtures/tie",
    "analyze fixtures/tie --fail-on never",
    "analyze fixtures/tie --check no-such-check",
    "analyze fixtures/no-such-recording",
    "analyze fixtures/hung-server --fail-on never --require-coverage",
    "inspect fixtures/hung-server",
    "inspect fixtures/no-such-recording",
    "timeline fixtures/tie",
    "timeline fixtures/no-such-recording",
    "diff fixtures/healthy fixtures/tie",
    "diff fixtures/healthy fixtures/no-such-recording",
];

pub(super) fn exit_codes(build: &Build) -> Examined<Items> {
    let item = |line: &&str| {
        let code = build.run(line)?.status.code().ok_or("ended by a signal")?;
        Ok(format!("exit {line} => {code}"))
    };
    RUNS.iter().map(item).collect()
}

pub(super) fn checks(build: &Build) -> Examined<Items> {
    let mut items = Items::new();
    for check in list(&build.json("checks --format json")?) {
        let code = text(&check["code"]);
        items.insert(format!("check {code} {}", text(&check["slug"])));
        items.extend(
            list(&check["aliases"]).iter().map(|alias| format!("alias {code} {}", text(alias))),
        );
        let thresholds = list(&check["thresholds"]).iter();
        items.extend(thresholds.map(|one| format!("threshold {code} {}", text(&one["key"]))));
    }
    Ok(items)
}

/// The columns of `export` and `query` with their types, and those of the CSV report.
pub(super) fn tables(build: &Build) -> Examined<Items> {
    let (mut items, mut table) = (Items::new(), String::new());
    for line in build.text("export --tables")?.lines() {
        if let Some((name, rest)) = line.strip_prefix("  ").and_then(|line| line.split_once(' ')) {
            // The types are padded to 23 characters, and the longest one fills them.
            let kind: String = rest.trim_start().chars().take(23).collect();
            items.insert(format!("column {table}.{name} {}", kind.trim_end()));
        } else if let Some((name, _)) = line.split_once(':') {
            name.clone_into(&mut table);
            items.insert(format!("table {table}"));
        }
    }
    let report = build.text("analyze fixtures/tie --format csv")?;
    let header = report.lines().next().unwrap_or_default().split(',').enumerate();
    items.extend(header.map(|(at, name)| format!("csv {:02} {}", at + 1, name.trim_matches('"'))));
    Ok(items)
}

/// The metrics of the Prometheus report, which `watch --metrics` serves too, and their labels.
pub(super) fn metrics(build: &Build) -> Examined<Items> {
    let mut items = Items::new();
    for line in build.text("analyze fixtures/hung-server --format prometheus")?.lines() {
        let Some((name, labels)) = line.split_once('{').filter(|_| !line.starts_with('#')) else {
            continue;
        };
        items.insert(format!("metric {name}"));
        let labels = labels.split("\",").filter_map(|label| label.split_once('='));
        items.extend(labels.map(|(label, _)| format!("label {name} {label}")));
    }
    Ok(items)
}
