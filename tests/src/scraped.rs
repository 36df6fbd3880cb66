//! What `analyze` must say of a killed server and a stopped exporter, as the test kit records them
//! with a real Prometheus. The live test and the replay of its fixture share these assertions.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

use std::fs;
use std::path::Path;
use std::process::Command;

use jiff::{SignedDuration, Timestamp};
use serde::Deserialize;
use serde_json::Value;

/// Three scrape intervals: the offset of a target, the bounds of an epoch, and one lost scrape.
const TOLERANCE: SignedDuration = SignedDuration::from_secs(15);

#[derive(Deserialize)]
struct Truth {
    from: Timestamp,
    to: Timestamp,
    server_down: Outage,
    exporter_down: Outage,
}

#[derive(Deserialize)]
struct Outage {
    server: String,
    from: Timestamp,
    to: Timestamp,
}

/// Analyzes the metrics in `folder` alone, and together with the logs and the partial recording.
///
/// # Panics
/// If a report differs from `truth.json`.
pub fn assert_outage(hindsight: &Path, folder: &Path) {
    let truth: Truth =
        serde_json::from_slice(&fs::read(folder.join("truth.json")).unwrap()).unwrap();
    for beside in [&[][..], &["logs"], &["recording"], &["logs", "recording"]] {
        let view = View::analyze(hindsight, folder, beside);
        view.covers_the_whole_time(&truth);
        view.finds_the_killed_server_once(&truth.server_down);
        view.takes_the_stopped_exporter_for_a_gap(&truth.exporter_down);
    }
}

/// The only system of a report.
struct View {
    name: String,
    system: Value,
}

impl View {
    fn analyze(hindsight: &Path, folder: &Path, beside: &[&str]) -> Self {
        let name = format!("metrics beside {beside:?}");
        let mut command = Command::new(hindsight);
        command.env_clear().current_dir(folder).args(["analyze", "--format=json", "metrics"]);
        let output = command.args(beside).output().unwrap();
        let errors = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(1), "{name}: {errors}");
        let mut report: Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(report["systems"].as_array().unwrap().len(), 1, "{name}");
        Self { name, system: report["systems"][0].take() }
    }

    fn list(&self, name: &str) -> &[Value] {
        self.system[name].as_array().unwrap()
    }

    fn assert_near(&self, moment: &Value, expected: Timestamp) {
        let difference = time(moment).duration_since(expected).abs();
        assert!(difference <= TOLERANCE, "{}: {moment} is far from {expected}", self.name);
    }

    /// Prometheus refused the whole range, so this holds only if all parts of it were fetched.
    fn covers_the_whole_time(&self, truth: &Truth) {
        let mut before = truth.from;
        for epoch in self.list("epochs").iter().filter(|epoch| epoch["from"] != "log") {
            self.assert_near(epoch, before);
            before = time(epoch);
        }
        assert!(truth.to.duration_since(before) <= TOLERANCE, "{} end at {before}", self.name);
        assert_eq!(self.list("servers").len(), 3, "{}", self.name);
    }

    fn finds_the_killed_server_once(&self, down: &Outage) {
        let lost: Vec<_> =
            self.list("findings").iter().filter(|it| it["code"] == "HINT_001").collect();
        let servers: Vec<_> = lost.iter().map(|it| &it["subject"]["server"]).collect();
        assert_eq!(servers, [&down.server], "{}", self.name);
        self.assert_near(&lost[0]["opened"], down.from);
        self.assert_near(&lost[0]["closed"], down.to);
        let root = &self.system["diagnosis"]["root"];
        assert_eq!(root["kind"], "server_down", "{}", self.name);
        assert_eq!(root["subjects"][0]["server"], down.server, "{}", self.name);
    }

    fn takes_the_stopped_exporter_for_a_gap(&self, gap: &Outage) {
        for finding in self.list("findings").iter().filter(|it| it["worst_severity"] != "info") {
            assert!(time(&finding["last_seen"]) < gap.from, "{}: {finding:#}", self.name);
        }
        let headline = &self.system["headline"];
        let mut limits =
            headline["not_seen"].as_array().unwrap().iter().chain([&headline["caveat"]]);
        let names_it = |text: String| text.contains(&gap.server) && text.contains("scrape");
        assert!(
            limits.any(|it| names_it(it.to_string().to_lowercase())),
            "{}: {headline:#}",
            self.name
        );
    }
}

fn time(moment: &Value) -> Timestamp {
    Timestamp::deserialize(&moment["time"]).unwrap()
}
