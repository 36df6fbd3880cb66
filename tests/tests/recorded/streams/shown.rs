//! The section on streams in the output of `inspect`.

use std::ops::ControlFlow;

use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::survey::{Survey, survey};
use nats_hindsight_model::intake::{Intake, Source};
use nats_hindsight_render::text;
use nats_hindsight_tests::recording::Recording;

use super::{fixtures, held, listed, opened};
use nats_hindsight_tests::bundles::Archive;

fn surveyed(intake: &Intake) -> Survey {
    survey(intake, &registry::all(), &|_, _| ControlFlow::Continue(())).unwrap()
}

fn bundle(name: &str) -> Intake {
    let files = listed(&fixtures().join("bundles").join(name)).into_iter();
    let zips = files.filter(|path| path.extension().is_some_and(|end| end == "zip"));
    opened(&zips.map(Source::Path).collect::<Vec<_>>())
}

/// The section on streams.
fn section(survey: &Survey) -> String {
    let text = text::survey(survey, false);
    let Some(from) = text.find("\nStreams") else { return String::new() };
    let section = &text[from + 1..];
    section[..=section.find("\n\n").unwrap()].to_owned()
}

#[test]
fn the_last_epoch_is_listed_with_earlier_silent_replicas() {
    let survey = surveyed(&bundle("jetstream_faults"));
    let wanted = "\
Streams in epoch 5, 2026-11-21 09:43:53.671
  6 streams, 16 replicas reported, 0 not reported.
  account  stream   cluster  replicas  leader  no report  last seq
  APP      CALM     A        3 of 3    a2                 50
  APP      FULL     A        3 of 3    a1                 200
  APP      LAG      A        3 of 3    a2                 450
  APP      UNSET    A        3 of 3    a2                 0
  APP      WATCHED  A        3 of 3    a3                 60
  APP      WORK     A        1 of 1    a3                 150
  epoch 3: 6 streams, 11 replicas reported, 5 not reported. No report from a1.
";
    assert_eq!(section(&survey), wanted);
    let rows: Vec<usize> =
        survey.epochs.iter().map(|epoch| epoch.streams.as_ref().unwrap().rows.len()).collect();
    // Earlier epochs list only streams with a problem.
    assert_eq!(rows, [0, 0, 0, 5, 0, 6]);
}

#[test]
fn a_stream_with_a_silent_replica_comes_first() {
    let survey = surveyed(&bundle("server_lost"));
    let wanted = "\
Streams in epoch 3, 2026-11-21 09:41:58.103
  2 streams, 3 replicas reported, 1 not reported.
  account  stream  cluster  replicas  leader  no report  last seq
  APP      ORDERS  A        2 of 3    a1      a3         20
  APP      EVENTS  A        1 of 1    a2                 0
  epoch 2: 2 streams, 3 replicas reported, 1 not reported. No report from a3.
";
    assert_eq!(section(&survey), wanted);
}

/// Streams that do not fit on a screen are counted.
#[test]
fn only_the_first_of_many_streams_are_shown() {
    let mut archive = Archive::open("healthy/epoch-000.zip");
    let one = archive.stream("EVENTS", "a2");
    for number in 0..30 {
        let mut more = one.clone();
        more["name"] = format!("S{number:02}").into();
        more["stream_raft_group"] = format!("S-R1F-{number:08}").into();
        archive.add_stream("APP", ("A", "a2"), &more);
    }
    let text = section(&surveyed(&held(archive.pack())));
    assert!(text.contains("  32 streams, 34 replicas reported, 0 not reported.\n"), "{text}");
    assert!(text.contains("  … and 12 more in the JSON output\n"), "{text}");
    assert_eq!(text.lines().count(), 1 + 1 + 1 + 20 + 1, "{text}");
}

/// The section is missing without requests for streams, and without any streams.
#[test]
fn without_streams_there_is_no_section() {
    let section_and_streams = |name: &str| {
        let survey = surveyed(&Recording::fixture(name).open());
        (section(&survey), survey.epochs[0].streams.clone())
    };
    let (text, none) = section_and_streams("two-accounts");
    assert_eq!((text.as_str(), none.map(|streams| streams.streams)), ("", None));
    let (text, none) = section_and_streams("supercluster");
    assert_eq!((text.as_str(), none.map(|streams| streams.streams)), ("", None));
}

/// It has a place and an instruction.
#[test]
fn an_ambiguous_stream_is_reported_as_a_problem() {
    let mut archive = Archive::open("healthy/epoch-000.zip");
    let stream = archive.stream("ORDERS", "a1");
    archive.add_stream("PAY", ("A", "a1"), &stream);
    let survey = surveyed(&held(archive.pack()));
    let found: Vec<_> = survey.problems.iter().filter(|p| p.kind == "stream_misfiled").collect();
    let [problem] = found[..] else { panic!("{:#?}", survey.problems) };
    assert_eq!(problem.epoch.as_ref(), Some(&survey.epochs[0].uuid));
    assert_eq!(problem.where_.as_deref(), Some("edited"));
    assert!(problem.text.contains("ORDERS") && problem.text.contains("PAY"), "{}", problem.text);
    let text = text::survey(&survey, false);
    assert!(
        text.contains(
            "2 streams, 4 replicas reported, 0 not reported, 1 report not assigned to a\n  stream."
        ),
        "{text}"
    );
    assert!(text.contains("\n  ") && text.contains("    in        epoch 0\n"), "{text}");
}
