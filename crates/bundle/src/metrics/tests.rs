use std::collections::BTreeMap;
use std::fmt::Write as _;

use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use serde_json::json;

use super::*;

/// The samples of each series, by its label `id`.
#[derive(Debug, Default, PartialEq)]
struct Kept(BTreeMap<String, Vec<Sample>>);

impl Receiver for Kept {
    fn wants(&mut self, labels: &Labels<'_>) -> bool {
        labels.get("id").is_some()
    }

    fn take(&mut self, labels: &Labels<'_>, samples: &[Sample]) {
        self.0.insert(labels.get("id").unwrap().to_owned(), samples.to_vec());
    }
}

fn from_json(mut bytes: &[u8]) -> (Kept, Option<Shortfall>) {
    let mut kept = Kept::default();
    let summary = read_json(&mut bytes, &mut kept);
    (kept, summary.shortfall)
}

fn reply(all: &Kept) -> String {
    let series = all.0.iter().map(|(id, samples)| {
        let values: Vec<_> = samples
            .iter()
            .map(|it| json!([it.time as f64 / 1000.0, it.value.to_string()]))
            .collect();
        json!({"metric": {"__name__": "a_b", "id": id}, "values": values})
    });
    json!({"status": "success", "data": {"resultType": "matrix", "result": series.collect::<Vec<_>>()}}).to_string()
}

fn series() -> impl Strategy<Value = Kept> {
    let samples = prop::collection::btree_map(
        1_700_000_000_000..1_800_000_000_000_i64,
        -1e19..2e19_f64,
        1..6,
    );
    let samples = samples
        .prop_map(|all| all.into_iter().map(|(time, value)| Sample { time, value }).collect());
    prop::collection::btree_map("[a-c\"\\\\\n{},=é# ]{1,8}", samples, 1..6).prop_map(Kept)
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(53), failure_persistence: None, cases: 128, ..Config::default() })]

    #[test]
    fn every_form_gives_the_series_that_were_written(all in series()) {
        let (mut export, mut text) = (String::new(), String::new());
        for (id, samples) in &all.0 {
            let (times, values): (Vec<i64>, Vec<f64>) = samples.iter().map(|it| (it.time, it.value)).unzip();
            writeln!(export, "{}", json!({"metric": {"id": id}, "values": values, "timestamps": times})).unwrap();
            for sample in samples {
                writeln!(text, "a_b{{id={}}} {:e} {}", json!(id), sample.value, sample.time).unwrap();
            }
        }
        for form in [reply(&all), export] {
            prop_assert_eq!(json_start(form.as_bytes()), Some(0));
            let (kept, shortfall) = from_json(form.as_bytes());
            prop_assert_eq!((&kept, shortfall), (&all, None));
        }
        let mut kept = Kept::default();
        read_text(&text, &mut kept);
        prop_assert_eq!(kept, all);
        prop_assert!(without_samples(&text).trim().is_empty());
    }

    #[test]
    fn a_cut_reply_says_so_and_keeps_only_whole_series(all in series(), at in any::<prop::sample::Index>()) {
        let whole = reply(&all);
        let (kept, shortfall) = from_json(&whole.as_bytes()[..=at.index(whole.len() - 1)]);
        prop_assert!(matches!(shortfall, Some(Shortfall::Damaged(_))));
        prop_assert!(kept.0.iter().all(|(id, samples)| all.0[id] == *samples));
    }
}

#[test]
fn characters_may_cross_the_end_of_a_chunk() {
    let one = |number| {
        (format!("{number}{}", "€".repeat(50_001)), vec![Sample { time: 1000, value: 1.0 }])
    };
    let all = Kept((0..12).map(one).collect());
    assert!(from_json(reply(&all).as_bytes()) == (all, None));
}

#[test]
fn stale_markers_are_no_samples() {
    let (kept, _) = from_json(
        br#"{"metric":{"id":"a"},"values":[null,2],"timestamps":[1,2]} [{"metric":{"id":"b"},"value":[1,"NaN"]}]"#,
    );
    assert_eq!(kept, Kept([("a".to_owned(), vec![Sample { time: 2, value: 2.0 }])].into()));
}

#[test]
fn reading_stops_at_the_limit_on_series() {
    let lines = r#"{"metric":{}}"#.repeat(usize::try_from(MAX_SERIES).unwrap() + 1);
    assert_eq!(from_json(lines.as_bytes()).1, Some(Shortfall::Limit));
}

#[test]
fn exported_logs_are_not_taken_for_metrics() {
    assert_eq!(
        json_start(br#"{"status":"success","data":{"resultType":"streams","result":[]}}"#),
        None
    );
    assert!(!is_panel_csv(b"\"Time\",\"Line\"\n2026-12-27 09:00:00,[1] [INF] Server is ready\n"));
    assert!(is_panel_csv(b"\"Time\",\"nats-0\"\n2026-12-27 09:00:00,29.1 MiB\n"));
}
