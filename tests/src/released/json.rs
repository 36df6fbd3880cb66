//! The fields of every JSON output, as paths in the notation of `jq`, with their types.

use std::fs;

use nats_hindsight_cases::workers::on_all_cores;
use serde_json::Value;

use super::{Build, Examined, Items, entries, list, text};

/// Runs whose output has no schema, or had none in a release, by the name of that output.
const RUNS: [(&str, &str); 6] = [
    ("jsonl", "analyze fixtures/tie --format jsonl"),
    ("sarif", "analyze fixtures/tie --format sarif"),
    ("timeline", "timeline fixtures/stream-faults --format json"),
    ("timeline", "timeline fixtures/hung-for-long --format json"),
    ("diff", "diff fixtures/healthy fixtures/tie --format json"),
    (
        "diff",
        "diff fixtures/healthy@2026-11-21T12:18:40Z..2026-11-21T12:18:44Z fixtures/healthy@2026-11-21T12:18:47Z.. --format json",
    ),
];

/// The fields in the published schemas. Other tests validate real output against those.
pub(super) fn in_schemas(build: &Build) -> Examined<Items> {
    let mut items = Items::new();
    for path in entries(&build.source.join("docs"))? {
        let name = path.file_name().and_then(|name| name.to_str()?.strip_suffix(".schema.json"));
        if let Some(name) = name {
            let schema: Value = serde_json::from_slice(&fs::read(&path)?)?;
            declared(&schema, &schema, &format!("json {name} "), &mut items);
        }
    }
    Ok(items)
}

fn declared(root: &Value, schema: &Value, path: &str, items: &mut Items) {
    // The entries of an archive have entries themselves.
    if path.contains(".entries[].entries[]") {
        return;
    }
    if let Some(target) = text(&schema["$ref"]).strip_prefix('#').and_then(|at| root.pointer(at)) {
        declared(root, target, path, items);
    }
    for kind in list(&schema["type"]).iter().chain([&schema["type"]]).filter_map(Value::as_str) {
        add(path, kind, items);
    }
    let values = list(&schema["enum"]).iter().chain(schema.get("const"));
    items.extend(values.filter(|value| !value.is_null()).map(|value| format!("{path} = {value}")));
    if is_embedded_finding(path) {
        return;
    }
    for branch in ["oneOf", "anyOf", "allOf"].iter().flat_map(|key| list(&schema[key])) {
        declared(root, branch, path, items);
    }
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        declared(root, field, &format!("{path}.{name}"), items);
    }
    for (key, step) in [("items", "[]"), ("additionalProperties", ".*")] {
        if let Some(inner) = schema.get(key) {
            declared(root, inner, &format!("{path}{step}"), items);
        }
    }
}

/// `diff` and `watch` embed the finding of the report, whose fields are listed there.
fn is_embedded_finding(path: &str) -> bool {
    path.ends_with(".finding")
}

fn add(path: &str, kind: &str, items: &mut Items) {
    match kind {
        "null" => {}
        // Output does not tell the two apart.
        "integer" => add(path, "number", items),
        _ => {
            items.insert(format!("{} {kind}", path.trim_end()));
        }
    }
}

/// The fields in the output of [`RUNS`] and of `test --compare`.
pub(super) fn in_outputs(build: &Build) -> Examined<Items> {
    let mut items = Items::new();
    for (name, line) in RUNS {
        for value in serde_json::Deserializer::from_str(&build.text(line)?).into_iter() {
            observed(&value?, &format!("json {name} "), &mut items);
        }
    }
    // A line of `jsonl` is a finding of the report with more fields at the top.
    items.retain(|item| {
        !item.starts_with("json jsonl") || !item.contains('[') && item.matches('.').count() < 2
    });
    let reports = tempfile::tempdir()?;
    fs::write(
        reports.path().join("tie.json"),
        build.text("analyze fixtures/healthy --format json")?,
    )?;
    let mut compare =
        build.command(&[&"test", &"fixtures/tie", &"--format=json", &"--compare", &reports.path()]);
    observed(&serde_json::from_slice(&compare.output()?.stdout)?, "json compare ", &mut items);
    Ok(items)
}

/// The `details` of each check's findings in the recordings. The schema leaves them open.
pub(super) fn in_findings(build: &Build) -> Examined<Items> {
    let mut recordings = entries(&build.source.join("fixtures"))?;
    recordings.retain(|folder| folder.join("provenance.json").is_file());
    let reports = on_all_cores(&recordings, |folder| -> Examined<Value> {
        let output =
            build.command(&[&"analyze", folder, &"--format=json", &"--threads=1"]).output()?;
        Ok(serde_json::from_slice(&output.stdout)?)
    });
    let mut items = Items::new();
    for report in reports {
        for finding in list(&report?["systems"]).iter().flat_map(|system| list(&system["findings"]))
        {
            for (name, value) in finding["details"].as_object().into_iter().flatten() {
                observed(value, &format!("detail {} .{name}", text(&finding["code"])), &mut items);
            }
        }
    }
    Ok(items)
}

fn observed(value: &Value, path: &str, items: &mut Items) {
    let kind = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(elements) => {
            for element in elements {
                observed(element, &format!("{path}[]"), items);
            }
            "array"
        }
        Value::Object(fields) => {
            for (name, field) in fields.iter().filter(|_| has_fixed_keys(path)) {
                observed(field, &format!("{path}.{name}"), items);
            }
            "object"
        }
    };
    add(path, kind, items);
}

/// The keys of some details come from the recording, and are no fields.
fn has_fixed_keys(path: &str) -> bool {
    let maps = [".metadata", ".reasons", ".ineffective"];
    !is_embedded_finding(path) && !maps.iter().any(|map| path.ends_with(map))
}
