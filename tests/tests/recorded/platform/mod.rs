//! Kubernetes objects beside a recording, through the real binary. `fixtures/platform/README.md` describes the recordings.

mod checks;
mod forms;
mod joins;
mod outputs;
mod printed;
mod servers;
mod services;
mod ticket;
mod waits;

use std::path::PathBuf;

use nats_hindsight_tests::recording::fixtures;

const CASES: [&str; 3] = ["healthy", "server_oom_killed", "service_crash_loop"];

fn case(name: &str) -> PathBuf {
    fixtures().join("platform").join(name)
}

/// Asserts that a text has each of the parts, wherever its lines are broken.
#[track_caller]
fn has(text: &str, parts: &[&str]) {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in: {text}");
    }
}
