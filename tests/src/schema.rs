//! The published schemas, and checks against them.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::LazyLock;

use boon::{Compiler, SchemaIndex, Schemas, ValidationError};
use serde_json::Value;

/// Schema of `hindsight analyze --format json`.
pub const REPORT: &str = "report.schema.json";
/// Schema of `hindsight inspect --format json`.
pub const INSPECT: &str = "inspect.schema.json";
/// Schema of `hindsight checks --format json`.
pub const CHECKS: &str = "checks.schema.json";
/// Schema of `hindsight timeline --format json`.
pub const TIMELINE: &str = "timeline.schema.json";
/// Schema of `hindsight diff --format json`.
pub const DIFF: &str = "diff.schema.json";
/// Schema of the last line of `hindsight gate`.
pub const GATE: &str = "gate.schema.json";
/// Schema of an event of `hindsight watch`.
pub const WATCH: &str = "watch.schema.json";

static COMPILED: LazyLock<(Schemas, BTreeMap<&str, SchemaIndex>)> = LazyLock::new(|| {
    let (mut schemas, mut compiler) = (Schemas::new(), Compiler::new());
    let mut compile = |name| {
        if let Err(error) = compiler.add_resource(name, published(name)) {
            panic!("{name} cannot be read: {error}");
        }
        match compiler.compile(name, &mut schemas) {
            Ok(index) => (name, index),
            Err(error) => panic!("{name} is not a schema: {error}"),
        }
    };
    let indexes = [REPORT, INSPECT, CHECKS, TIMELINE, DIFF, GATE, WATCH].map(&mut compile);
    (schemas, indexes.into())
});

/// A schema from `docs/`.
///
/// # Panics
/// If it is missing or not JSON.
pub fn published(name: &str) -> Value {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs").join(name);
    let text = std::fs::read_to_string(&path)
        .unwrap_or_else(|error| panic!("{}: {error}; run cargo xtask docs", path.display()));
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The errors of a value against a published schema, each with its place; empty if it is valid.
///
/// # Panics
/// If there is no such schema.
pub fn errors(name: &str, value: &Value) -> Vec<String> {
    let (schemas, indexes) = &*COMPILED;
    let Some(index) = indexes.get(name) else { panic!("there is no schema {name}") };
    schemas.validate(value, *index).err().as_ref().map(causes).unwrap_or_default()
}

/// The innermost errors, which say what is wrong. The outer ones only say in which part of the
/// schema.
fn causes(error: &ValidationError<'_, '_>) -> Vec<String> {
    if error.causes.is_empty() {
        return vec![format!("{}: {}", error.instance_location, error.kind)];
    }
    error.causes.iter().flat_map(causes).collect()
}

/// Parses a text as JSON and checks it against a published schema.
///
/// # Panics
/// If the text is invalid or not JSON.
pub fn parse(name: &str, text: &str) -> Value {
    let value =
        serde_json::from_str(text).unwrap_or_else(|error| panic!("not JSON: {error}\n{text}"));
    let errors = errors(name, &value);
    assert!(errors.is_empty(), "not valid by {name}:\n{}", errors.join("\n"));
    value
}
