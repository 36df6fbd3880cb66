//! The schemas in `docs/`: they are current, and refuse or accept the right changes.
//!
//! Other tests check every report against its schema: those of the recordings (`accepted`,
//! `determinism`), the cases, and the command line (`cli_commands`). `changes` does so for `timeline`
//! and `diff`, and the live tests in `watching` for `gate` and `watch`.

use std::ops::ControlFlow;

use nats_hindsight::printed;
use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::{listing, registry};
use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_render as render;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::schema::{CHECKS, REPORT, errors, parse, published};
use serde_json::{Value, json};

/// A report with a closed finding, gaps, unknowns and incomplete coverage.
fn report() -> Value {
    let source = Source::Path(fixtures().join("hung-server"));
    let intake = open(&[source], &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap();
    let report = analyze(&intake, &Options::default(), &|_, _| ControlFlow::Continue(())).unwrap();
    parse(REPORT, &render::json::render(&report))
}

/// The errors of the schema for the report with one change.
fn altered(alter: impl FnOnce(&mut Value)) -> Vec<String> {
    let mut report = report();
    alter(&mut report);
    errors(REPORT, &report)
}

fn remove(value: &mut Value, key: &str) {
    assert!(value.as_object_mut().unwrap().remove(key).is_some(), "there is no {key}");
}

#[test]
fn the_published_schemas_match_the_types() {
    for (name, made) in printed::schemas() {
        assert_eq!(published(name), made, "docs/{name} is not current: run cargo xtask docs");
    }
}

#[test]
fn the_list_of_checks_follows_its_schema() {
    let rows = json!(listing::rows(&registry::all()));
    assert_eq!(errors(CHECKS, &rows), [""; 0]);
    let mut broken = rows;
    remove(&mut broken[0], "slug");
    assert_eq!(errors(CHECKS, &broken).len(), 1);
}

/// Every field that is always written is required, at every depth.
#[test]
fn a_missing_field_is_refused() {
    let places = [
        ("", "report inputs systems problems parameters"),
        ("/systems/0", "epochs findings unknowns checks coverage"),
        ("/systems/0/epochs/0", "uuid time complete"),
        ("/systems/0/findings/0", "code subject opened closed changes details evidence id"),
        ("/systems/0/findings/0/opened", "epoch last_ok at_or_before"),
        ("/systems/0/findings/0/closed", "epoch how"),
        ("/systems/0/findings/0/subject", "kind account"),
        ("/systems/0/findings/0/evidence/0", "endpoint source path"),
        ("/systems/0/unknowns/0", "reason hides epochs count"),
        ("/systems/0/checks/0", "unknown"),
        ("/systems/0/coverage/0", "asked gaps"),
    ];
    for (place, keys) in places {
        for key in keys.split(' ') {
            let errors = altered(|report| remove(report.pointer_mut(place).unwrap(), key));
            assert!(!errors.is_empty(), "{place} without {key} was accepted");
        }
    }
}

#[test]
fn a_value_of_another_type_is_refused() {
    let cases = [
        ("/report", json!("something-else")),
        ("/version", json!("2.0")),
        ("/systems", json!({})),
        ("/systems/0/epochs/0/index", json!("0")),
        ("/systems/0/epochs/0/index", json!(-1)),
        ("/systems/0/epochs/0/complete", json!("yes")),
        ("/systems/0/findings/0/severity", json!("fatal")),
        ("/systems/0/findings/0/details", json!([])),
        ("/systems/0/findings/0/opened/epoch", Value::Null),
        ("/systems/0/findings/0/subject/kind", json!(7)),
        ("/systems/0/unknowns/0/epochs", json!([[0]])),
        ("/systems/0/unknowns/0/epochs", json!([[0, 1, 2]])),
        ("/parameters", json!({ "SERVER_002.recent": 5 })),
    ];
    for (place, value) in cases {
        let errors = altered(|report| *report.pointer_mut(place).unwrap() = value.clone());
        assert!(!errors.is_empty(), "{place}: {value} was accepted");
    }
}

/// Reports change only by addition, so a reader with today's schema accepts tomorrow's report.
#[test]
fn later_additions_are_accepted() {
    let places = ["", "/systems/0", "/systems/0/findings/0", "/systems/0/findings/0/subject"];
    for place in places {
        let errors =
            altered(|report| report.pointer_mut(place).unwrap()["of_tomorrow"] = json!([1, null]));
        assert_eq!(errors, [""; 0], "a new field at {place}");
    }
    let kind = json!({ "kind": "of_tomorrow", "name": "x" });
    let errors = altered(|report| report["systems"][0]["findings"][0]["subject"] = kind);
    assert_eq!(errors, [""; 0], "a new kind of subject");
    let errors = altered(|report| report["version"] = json!("1.17"));
    assert_eq!(errors, [""; 0], "a later minor version");
}

/// Readers of the schema alone must understand every field.
#[test]
fn every_field_is_described() {
    for (name, schema) in printed::schemas() {
        let mut bare = Vec::new();
        undescribed(&schema, name, &mut bare);
        assert!(bare.is_empty(), "without a description: {bare:#?}");
    }
}

fn undescribed(schema: &Value, place: &str, bare: &mut Vec<String>) {
    // The description of an object with a single field is that of the field.
    let fields = schema["properties"].as_object().map_or(0, serde_json::Map::len);
    if fields == 1 && schema.get("description").is_some() {
        return;
    }
    for (key, field) in schema["properties"].as_object().into_iter().flatten() {
        let tag = ["kind", "what", "change"].contains(&key.as_str())
            && field.get("type") == Some(&json!("string"));
        if field.get("description").is_none() && !tag {
            bare.push(format!("{place}.{key}"));
        }
    }
    for branch in schema["oneOf"].as_array().into_iter().flatten() {
        undescribed(branch, place, bare);
    }
    for (name, definition) in schema["$defs"].as_object().into_iter().flatten() {
        undescribed(definition, name, bare);
    }
}
