//! A saved report is untrusted: whatever it holds, it is refused, or every output is harmless.

use std::sync::LazyLock;

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Report, SystemReport};
use nats_hindsight_render::{json, jsonl};
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;
use pulldown_cmark::{Event, Parser, Tag};
use rayon::prelude::*;
use serde_json::{Value, json};

use super::{judged, outputs, reopened, stored};

const MARKUP: &str = "\"'><script>x</script> ![x](//evil) `|";
const CONTROL: &str = "\u{1b}[2J\u{202e}\r\n::error::é";

/// A report, and the JSON pointers into it, grouped by the field that they lead to. So a rare field is changed as often
/// as a common one.
struct Sample {
    report: Value,
    fields: Vec<Vec<String>>,
    figures: usize,
}

static SAMPLES: LazyLock<Vec<Sample>> = LazyLock::new(|| {
    let current =
        ["hung-server", "server-faults", "leaf-nodes", "stalled-consumer", "supercluster"];
    let current = current.map(|scenario| serde_json::to_value(judged(scenario)).unwrap());
    let oldest = stored().into_iter().filter(|report| report["version"] == "1.0").take(2);
    let sample = |report: Value| {
        let mut all = Vec::new();
        pointers(&report, "", &mut all);
        let field = |pointer: &String| pointer.replace(|c: char| c.is_ascii_digit(), "");
        all.sort_by_key(field);
        let fields = all.chunk_by(|a, b| field(a) == field(b)).map(<[String]>::to_vec).collect();
        let figures = figures(&reopened(&report.to_string()).unwrap());
        Sample { report, fields, figures }
    };
    current.into_iter().chain(oldest).map(sample).collect()
});

fn pointers(value: &Value, at: &str, all: &mut Vec<String>) {
    let below: Vec<(String, &Value)> = match value {
        Value::Array(entries) => {
            entries.iter().enumerate().map(|(n, it)| (n.to_string(), it)).collect()
        }
        Value::Object(fields) => fields.iter().map(|(name, it)| (name.clone(), it)).collect(),
        _ => Vec::new(),
    };
    // The thresholds are many and alike.
    for (name, value) in below.into_iter().take(if at == "/parameters" { 2 } else { usize::MAX }) {
        let pointer = format!("{at}/{}", name.replace('~', "~0").replace('/', "~1"));
        pointers(value, &pointer, all);
        all.push(pointer);
    }
}

/// Another value, mostly of the same type, so that it gets past the parser.
fn mutate(value: &mut Value, choice: Index) {
    let others = match &*value {
        Value::Number(_) => vec![
            0.into(),
            1.into(),
            3.into(),
            u32::MAX.into(),
            i64::MAX.into(),
            i64::MIN.into(),
            u64::MAX.into(),
            1e308.into(),
        ],
        Value::String(_) => {
            let times = ["1970-01-01T00:00:00.000Z", "9999-12-30T00:00:00.000Z"];
            [MARKUP, CONTROL, "", "x", "0123456789abcdef"]
                .into_iter()
                .chain(times)
                .map(Value::from)
                .collect()
        }
        Value::Bool(flag) => vec![(!flag).into()],
        Value::Array(entries) => {
            let reversed: Vec<Value> = entries.iter().rev().cloned().collect();
            let rest = entries.get(1..).unwrap_or_default();
            vec![json!([]), [&entries[..], entries].concat().into(), reversed.into(), rest.into()]
        }
        Value::Object(_) => vec![Value::Null, json!({ MARKUP: CONTROL, CONTROL: 1 })],
        Value::Null => vec![MARKUP.into(), u64::MAX.into(), 0.into()],
    };
    *value = choice.get(&others).clone();
}

fn assert_harmless(name: &str, output: &str) {
    for line in output.split(if name == "csv" { "\r\n" } else { "\n" }) {
        if let Some((before, _)) = line.split_once(plain::deceives) {
            panic!("{name}: a raw character after {:?}", before.rsplit("<d").next());
        }
        assert!(name != "github" || !line.starts_with("::error::"), "{line}");
    }
    match name {
        "html" => assert!(!output.contains("<script>x") && !output.contains("\"'>")),
        "junit" => {
            let document = roxmltree::Document::parse(output).unwrap();
            assert!(!document.descendants().any(|node| node.has_tag_name("script")));
        }
        "markdown" => {
            for event in Parser::new_ext(output, pulldown_cmark::Options::ENABLE_TABLES) {
                let is_markup = matches!(
                    event,
                    Event::Html(_)
                        | Event::InlineHtml(_)
                        | Event::Start(Tag::Image { .. } | Tag::Link { .. })
                );
                assert!(!is_markup, "{event:?} in {output}");
            }
        }
        _ => {}
    }
}

fn assert_all_harmless(report: &Report) {
    let of_json = [("json", json::render(report)), ("jsonl", jsonl::render(report))];
    for (name, output) in outputs(report).into_iter().chain(of_json) {
        assert_harmless(name, &output);
    }
}

/// The number of curves, maps and sets of tables.
fn figures(report: &Report) -> usize {
    let of = |system: &SystemReport| {
        let measures = system.findings.iter().filter(|finding| finding.measure.is_some());
        let tables = system.tables.iter().chain(&system.worst_moment);
        measures.count() + system.topology.iter().count() + tables.count()
    };
    report.systems.iter().map(of).sum()
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        max_shrink_iters: 16,
        ..ProptestConfig::default()
    })]

    /// Each change is kept if the report is still accepted, so that a case tries many at once.
    #[test]
    fn a_changed_report_is_refused_or_harmless(
        sample: Index,
        changes in prop::collection::vec(any::<[Index; 3]>(), 1..8),
    ) {
        let sample = sample.get(&SAMPLES);
        let (mut report, mut accepted) = (sample.report.clone(), None);
        for [field, pointer, choice] in changes {
            let alike: &Vec<String> = field.get(&sample.fields);
            let pointer: &String = pointer.get(alike);
            let Some(value) = report.pointer_mut(pointer) else { continue };
            let before = value.clone();
            mutate(value, choice);
            match reopened(&report.to_string()) {
                Ok(read) => accepted = Some(read),
                Err(_) => *report.pointer_mut(pointer).unwrap() = before,
            }
        }
        accepted.iter().for_each(assert_all_harmless);
    }
}

/// Chance would miss a single field, so here every field that accepts an extreme value gets it, all at once.
#[test]
fn every_field_may_hold_the_worst_that_is_accepted() {
    let texts = [format!("{MARKUP}{CONTROL}"), MARKUP.to_owned()].map(Value::from);
    let numbers = [u64::MAX.into(), i64::MAX.into(), u32::MAX.into()];
    SAMPLES.par_iter().for_each(|sample| {
        let mut report = sample.report.clone();
        for pointer in sample.fields.iter().map(|alike| &alike[0]) {
            let Some(before) = report.pointer(pointer).cloned() else { continue };
            let worst = match before {
                Value::String(_) => &texts[..],
                Value::Number(_) => &numbers[..],
                _ => continue,
            };
            for value in worst.iter().chain([&before]) {
                *report.pointer_mut(pointer).unwrap() = value.clone();
                // A figure that cannot be read is dropped, and would hide its other fields.
                if *value == before
                    || reopened(&report.to_string())
                        .is_ok_and(|read| figures(&read) == sample.figures)
                {
                    break;
                }
            }
        }
        assert_all_harmless(&reopened(&report.to_string()).unwrap());
    });
}

#[test]
fn an_inconsistent_report_is_refused_with_the_cause() {
    for (pointer, value, why) in [
        ("findings/0/last_seen/epoch", json!(6), "system prod: there is no epoch 6"),
        ("findings/0/verdicts", json!([[0, 5, "ok"], [0, 5, "ok"]]), "runs of epochs overlap"),
        ("findings/0/code", json!("<b>"), "a code or keyword contains '<'"),
        ("findings/0/id", json!("é"), "16 hexadecimal digits"),
        ("events/0/rows/0", json!(["0123456789abcdef"]), "a finding that is missing"),
        ("epochs/0/time", json!("noon"), "a time is not in RFC 3339"),
        ("checks/0/ok", json!(u64::MAX), "exceeds the limit"),
    ] {
        let mut report = SAMPLES[0].report.clone();
        *report.pointer_mut(&format!("/systems/0/{pointer}")).unwrap() = value;
        let said = reopened(&report.to_string()).unwrap_err();
        assert!(said.contains(why), "{pointer}: {said}");
    }
}
