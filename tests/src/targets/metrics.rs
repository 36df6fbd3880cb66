//! The fuzz target for metrics, and its seeds.

use nats_hindsight_bundle::metrics::{Labels, Receiver, Sample, read_json, read_text, unpacked};
use serde_json::{Value, json};

use crate::bundles::sorted_entries;
use crate::recording::fixtures;

struct Checked;

impl Receiver for Checked {
    fn wants(&mut self, _: &Labels<'_>) -> bool {
        true
    }

    fn take(&mut self, labels: &Labels<'_>, samples: &[Sample]) {
        assert!(labels.iter().all(|(_, value)| !value.is_empty()));
        assert!(!samples.is_empty() && samples.is_sorted_by(|a, b| a.time < b.time));
        assert!(samples.iter().all(|sample| sample.value.is_finite()));
    }
}

/// Any bytes as metrics. Every series has finite values in the order of time, and the rules of [`file`](super::file) hold.
///
/// # Panics
/// If a reader has a defect.
pub fn metrics(bytes: &[u8]) {
    read_json(&mut &*bytes, &mut Checked);
    read_text(&String::from_utf8_lossy(bytes), &mut Checked);
    super::file(bytes);
}

/// A series as a line of `/api/v1/export`.
fn exported(series: &Value) -> Option<String> {
    let samples = series["values"].as_array()?;
    let times: Vec<_> = samples.iter().map(|it| it[0].as_f64().map(|time| time * 1000.0)).collect();
    let values: Vec<_> = samples.iter().map(|it| it[1].as_str()?.parse::<f64>().ok()).collect();
    Some(json!({"metric": series["metric"], "timestamps": times, "values": values}).to_string())
}

/// A few metrics of each recorded history at a few times, and of one text.
pub fn histories() -> Vec<Vec<u8>> {
    const KEPT: [&str; 9] = [
        "up",
        "varz_server_id",
        "varz_remotes",
        "stats_varz",
        "total_streams",
        "num_pending",
        "last_seq",
        "core_info",
        "group_info",
    ];
    let is_kept = |name: &str| KEPT.iter().any(|end| name.ends_with(end));
    let folder = fixtures().join("metrics");
    let shortened = |case: std::path::PathBuf| {
        let file = std::fs::File::open(case.join("history.json.gz")).ok()?;
        let text = std::io::read_to_string(unpacked(&file, &super::limits()).ok()?).ok()?;
        let mut reply: Value = serde_json::from_str(&text).ok()?;
        let all = reply["data"]["result"].as_array_mut()?;
        all.retain(|series| series["metric"]["__name__"].as_str().is_some_and(is_kept));
        for series in &mut *all {
            series["values"]
                .as_array_mut()?
                .retain(|sample| sample[0].as_f64().is_some_and(|time| time % 90.0 < 10.0));
        }
        let export: Vec<String> = all.iter().filter_map(exported).collect();
        Some([
            json!({"data": reply["data"]}).to_string().into_bytes(),
            export.join("\n").into_bytes(),
        ])
    };
    let mut all: Vec<Vec<u8>> =
        sorted_entries(&folder).into_iter().filter_map(shortened).flatten().collect();
    let text =
        std::fs::read_to_string(folder.join("half-upgrade/metrics-0.txt")).unwrap_or_default();
    let lines =
        text.split_inclusive('\n').filter(|line| line.split('{').next().is_some_and(is_kept));
    all.push(lines.collect::<String>().into_bytes());
    all
}
