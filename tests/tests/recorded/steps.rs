//! Steps give the answers that the input has, and only commands that help.

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::{Breakdown, Finding, Sentence, Unit};
use nats_hindsight_analyzer::{Analysis, Ticket};
use nats_hindsight_tests::recording::fixtures;

fn finding(fixture: &str, code: &str) -> Finding {
    let ticket = Ticket::open([fixtures().join(fixture)]).unwrap();
    let mut report = Analysis::from(Options::default()).run(&ticket).unwrap();
    report.systems.remove(0).findings.into_iter().find(|it| it.code == code).unwrap()
}

#[test]
fn shares_are_of_the_whole_total_and_never_exceed_it() {
    let shares = |total| {
        let parts = [("a", 10), ("b", 60), ("c", 5), ("d", 25)];
        let all = Breakdown::new("", parts.map(|(name, value)| (Sentence::from(name), value)));
        all.of_total(Unit::Count, total).shares().map(|it| it.to_string())
    };
    assert_eq!(shares(50).unwrap(), "b (60, 60 %), d (25, 25 %) and a (10, 10 %)");
    assert_eq!(shares(3000).unwrap(), "b (60, 2 %)");
    assert_eq!(shares(u64::MAX), None);
}

#[test]
fn the_first_step_names_the_stream_that_fills_a_server() {
    let step = finding("owners-limits", "JETSTREAM_016").steps[0].to_string();
    assert!(step.contains(": ORDERS (") && step.ends_with(" %)"), "{step}");
}

#[test]
fn a_server_in_lame_duck_mode_is_not_suspected_of_hanging() {
    let step = finding("lame-duck", "HINT_001").steps[0].to_string();
    assert!(step.contains("shut") && !step.contains("Stale"), "{step}");
}

#[test]
fn a_step_has_no_command_if_none_helps() {
    let lost = finding("server-lost", "HINT_001");
    assert_eq!(lost.commands.len(), lost.steps.len());
    assert_eq!(lost.commands[0].line(), "");
}

#[test]
fn a_past_problem_is_shown_from_the_recording() {
    let down = finding("server-lost", "SERVICE_002");
    let show = format!("hindsight show services PATH --at={}", down.last_seen.time);
    assert_eq!(down.commands[1].line(), show);
}
