//! An all-clear is a claim that needs proof, and so are "did not answer" and "still so at the end".
//!
//! `laws` holds every report of every recording to that. The other modules have single situations.

mod ends;
mod laws;
mod missing;
mod saved;
mod thin;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::Report;
use nats_hindsight_model::intake::Intake;
use nats_hindsight_render::{github, html, markdown, sarif, text};
use nats_hindsight_tests::verdicts::judge_opened;

const ALL_CLEAR: &str = "No problems found";

fn report(intake: &Intake) -> Report {
    judge_opened(intake, Options::default()).report
}

/// The first line of the only system.
fn says(report: &Report) -> String {
    assert_eq!(report.systems.len(), 1);
    report.systems[0].headline.says.to_string()
}

/// The report in every format that has sentences, each on one line.
fn outputs(report: &Report) -> Vec<(&'static str, String)> {
    let all = [
        ("text", text::overview(report, false, 80)),
        ("full", text::render(report, false)),
        ("html", html::render(report)),
        ("markdown", markdown::render(report)),
        ("json", serde_json::to_string(report).unwrap()),
        ("github", github::render(report)),
        ("sarif", sarif::render(report)),
    ];
    let on_one_line = |text: String| text.split_whitespace().collect::<Vec<_>>().join(" ");
    all.into_iter().map(|(format, text)| (format, on_one_line(text))).collect()
}

#[track_caller]
fn assert_never_says(report: &Report, words: &[&str], case: &str) {
    for (format, text) in outputs(report) {
        for words in words {
            assert!(!text.contains(words), "{case}: {format} says {words:?}\n{text}");
        }
    }
}
