//! Epochs from whole, damaged and repeated snapshots.

mod configuration;
mod inputs;
mod noise;

use std::ops::ControlFlow;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::preamble::{Preamble, crc32_hex};
use nats_hindsight_snapshot::format::writer::frame_bytes;
use nats_hindsight_snapshot::format::{
    FrameAt, Limits, Line, NAME, ReplyBody, ScanItem, SnapshotWriter, VERSION, scan,
};
use nats_hindsight_snapshot::lines::{
    CaptureLine, EpochLine, ExpectedServer, ExpectsLine, FrameLine, ReplyLine, RunLine,
};

use super::snapshot::MAX_HELD_OUTCOMES;
use super::{EpochIndex, Intake, Problem, Source, open};
use crate::decode::DecodeCache;

const A: &str = "aaaaaaaa-0000-4000-8000-000000000000";
const B: &str = "bbbbbbbb-0000-4000-8000-000000000000";

fn header(uuid: &str, minute: u32) -> EpochLine {
    let text = format!(
        r#"{{"format":{{"name":"{NAME}","version":"{VERSION}"}},"uuid":"{uuid}","system":"prod",
            "collector":{{"id":"c1"}},"start":"2026-11-21T09:{minute:02}:00Z"}}"#
    );
    let expected = ExpectedServer { id: "A".to_owned(), ..ExpectedServer::default() };
    EpochLine {
        run: RunLine { id: "r".to_owned(), sequence: u64::from(minute), ticks_skipped: 0 },
        expects: ExpectsLine { servers: vec![expected], ..ExpectsLine::default() },
        ..serde_json::from_str(&text).unwrap()
    }
}

fn reply<'a>(endpoint: &str, body: &'a ReplyBody) -> ReplyLine<'a> {
    let mut line: ReplyLine<'a> = serde_json::from_str(r#"{"endpoint":""}"#).unwrap();
    line.endpoint = Endpoint::named(endpoint);
    line.body = body.json();
    line
}

/// Frames: 0 header, then CONNZ, ROUTEZ, VARZ in the order of their names, 4 end.
fn epoch_of(header: &EpochLine, text: &str) -> Vec<u8> {
    let mut writer = SnapshotWriter::start(Vec::new(), header).unwrap();
    let body = ReplyBody::from_bytes(text.as_bytes());
    for endpoint in ["VARZ", "CONNZ", "ROUTEZ"] {
        writer.reply(&reply(endpoint, &body)).unwrap();
        let endpoint = Endpoint::named(endpoint);
        writer.capture(&CaptureLine { endpoint, ..CaptureLine::default() }).unwrap();
    }
    let end = header.start + std::time::Duration::from_secs(5);
    writer.finish(end, false, header.expects.clone()).unwrap().1
}

fn epoch(uuid: &str, minute: u32) -> Vec<u8> {
    epoch_of(&header(uuid, minute), "{\"a\":1}")
}

/// A frame with these lines, as another writer could have made it.
fn frame_of(header: &EpochLine, n: u64, endpoint: &str, lines: &str) -> Vec<u8> {
    let first = FrameLine {
        epoch: header.uuid.clone(),
        system: header.system.clone(),
        start: header.start,
        n,
        endpoint: Endpoint::named(endpoint),
    };
    frame_bytes(first, lines.as_bytes()).unwrap()
}

fn head_line(header: &EpochLine) -> String {
    format!("{{\"epoch\":{}}}\n", serde_json::to_string(header).unwrap())
}

/// Each frame of a recording with its preamble.
fn pieces(bytes: &[u8]) -> Vec<Vec<u8>> {
    let mut ends = Vec::new();
    let source: std::sync::Arc<[u8]> = bytes.into();
    scan(&source, &Limits::default(), &mut |found| {
        if let ScanItem::Frame(FrameAt { offset, stored, .. }) = found {
            ends.push(usize::try_from(offset + stored).unwrap());
        }
    })
    .unwrap();
    let starts = std::iter::once(0).chain(ends.iter().copied());
    starts.zip(&ends).map(|(from, to)| bytes[from..*to].to_vec()).collect()
}

fn held(name: &str, bytes: &[u8]) -> Source {
    Source::Held { name: name.to_owned(), bytes: bytes.into() }
}

fn intake(sources: &[Source]) -> Intake {
    open(sources, &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap()
}

fn one(bytes: &[u8]) -> Intake {
    intake(&[held("one", bytes)])
}

fn kinds(problems: &[Problem]) -> Vec<&str> {
    problems.iter().map(|problem| problem.kind).collect()
}

/// Everything that must not depend on how the same epochs are stored.
fn essence(intake: &Intake) -> String {
    let plain = |problems: &[Problem]| -> Vec<Problem> {
        problems.iter().cloned().map(|problem| Problem { where_: None, ..problem }).collect()
    };
    let epochs: Vec<_> = intake
        .epochs
        .iter()
        .map(|epoch| {
            let mut lines = Vec::new();
            let found = epoch.read(&|_| true, &mut |line| lines.push(format!("{line:?}")));
            let numbers: Vec<u64> = epoch.frames().iter().map(|frame| frame.n).collect();
            let problems = (plain(&epoch.problems), plain(&found));
            (&epoch.uuid, &epoch.digest, epoch.complete, numbers, lines, problems)
        })
        .collect();
    format!("{epochs:#?} {:#?}", plain(&intake.problems))
}

fn replies(epoch: &EpochIndex, wanted: &str) -> usize {
    let mut count = 0;
    let wanted = |endpoint: &Endpoint| endpoint.as_str() == wanted;
    epoch.read(&wanted, &mut |line| count += usize::from(matches!(line, Line::Reply(_))));
    count
}

#[test]
fn a_whole_epoch_is_complete_and_read_by_endpoint() {
    let intake = one(&epoch(A, 0));
    assert_eq!(intake.problems, []);
    let [epoch] = intake.epochs.as_slice() else { panic!("{intake:?}") };
    assert!(epoch.complete && epoch.has_header && epoch.problems.is_empty(), "{epoch:?}");
    assert_eq!((replies(epoch, "VARZ"), replies(epoch, "AURAZ")), (1, 0));
    assert_eq!(epoch.head.expects, ExpectsLine::default(), "kept small");
    assert_eq!(epoch.header(), header(A, 0));
    let mut end = None;
    epoch.read(&|endpoint| *endpoint == Endpoint::END, &mut |line| {
        if let Line::End(line) = line {
            end = line.parse_all().ok();
        }
    });
    assert_eq!(end.unwrap().remember, header(A, 0).expects);
    assert_eq!(epoch.totals.as_ref().unwrap().replies, 3);
    assert_eq!((intake.inputs[0].kind, epoch.frames().len()), ("snapshot", 5));
}

#[test]
fn order_names_splits_and_copies_of_files_do_not_matter() {
    let (a, b) = (epoch(A, 0), epoch(B, 1));
    let whole = essence(&intake(&[held("a", &a), held("b", &b)]));
    let mut shuffled = [pieces(&a), pieces(&b)].concat();
    shuffled.sort_by_key(|piece| crc32_hex(piece));
    let again: Vec<Source> =
        shuffled.iter().enumerate().map(|(at, piece)| held(&at.to_string(), piece)).collect();
    let cases = [
        vec![held("x", &b), held("y", &a)],
        vec![held("both", &[a.clone(), b.clone()].concat())],
        vec![held("twice", &[b.clone(), a.clone(), b.clone()].concat())],
        vec![held("x", &a), held("x", &a), held("y", &b)],
        vec![held("shuffled", &shuffled.concat())],
        again,
    ];
    for sources in cases {
        assert_eq!(essence(&intake(&sources)), whole);
    }
}

#[test]
fn epochs_are_ordered_by_start() {
    let intake = one(&[epoch(A, 7), epoch(B, 3)].concat());
    let order: Vec<&str> = intake.epochs.iter().map(|epoch| epoch.uuid.as_str()).collect();
    assert_eq!(order, [B, A]);
}

#[test]
fn missing_frames_are_named_and_the_others_used() {
    let pieces = pieces(&epoch(A, 0));
    let expected: [&[&str]; 5] = [
        &["frames_missing", "header_lost"],
        &["frames_missing"],
        &["frames_missing"],
        &["frames_missing"],
        &["epoch_cut"],
    ];
    for (gone, expected) in expected.iter().enumerate() {
        let rest: Vec<&[u8]> = (0..5).filter(|n| *n != gone).map(|n| &pieces[n][..]).collect();
        let intake = one(&rest.concat());
        let epoch = &intake.epochs[0];
        assert_eq!(kinds(&epoch.problems), *expected, "without frame {gone}");
        assert!(!epoch.complete);
        assert_eq!((epoch.frames().len(), epoch.head.system.as_str()), (4, "prod"));
        assert_eq!(epoch.start(), header(A, 0).start);
    }
}

#[test]
fn damage_is_named_with_its_offset_unless_there_is_a_sound_copy() {
    let good = epoch(A, 0);
    let mut pieces = pieces(&good);
    let offset = pieces[0].len();
    let last = pieces[1].len() - 1;
    pieces[1][last] ^= 1;
    let bad = pieces.concat();
    let broken = one(&bad);
    let epoch = &broken.epochs[0];
    assert_eq!(kinds(&epoch.problems), ["frame_damaged", "frames_missing"]);
    assert_eq!(epoch.problems[0].where_, Some(format!("one, offset {offset}")));
    assert!(epoch.problems[0].text.starts_with("frame 1 (CONNZ): "), "{:?}", epoch.problems);
    assert_eq!((replies(epoch, "CONNZ"), replies(epoch, "VARZ")), (0, 1));
    let healed = intake(&[held("bad", &bad), held("good", &good)]);
    assert!(healed.epochs[0].complete && healed.epochs[0].problems.is_empty());
    assert_eq!(kinds(&healed.problems), ["frame_damaged"]);
    assert_eq!(healed.epochs[0].digest, one(&good).epochs[0].digest);
}

#[test]
fn of_differing_copies_of_a_frame_the_same_one_is_always_used() {
    let (one, other) = (epoch(A, 0), epoch_of(&header(A, 0), "{\"a\":2}"));
    let there = intake(&[held("x", &one), held("y", &other)]);
    let back = intake(&[held("x", &other), held("y", &one)]);
    assert_eq!(essence(&there), essence(&back));
    assert_eq!(kinds(&there.epochs[0].problems), ["frames_differ"; 3]);
}

/// A frame whose preamble contradicts its first line.
fn contradicting(preamble: &FrameLine, first: &FrameLine, lines: &str) -> Vec<u8> {
    let bytes = frame_bytes(first.clone(), lines.as_bytes()).unwrap();
    let end = 8 + usize::try_from(u32::from_le_bytes(bytes[4..8].try_into().unwrap())).unwrap();
    let right = Preamble::decode(&bytes[8..end]).unwrap();
    let wrong = Preamble { frame: preamble.clone(), ..right };
    [&wrong.encode().unwrap(), &bytes[end..]].concat()
}

fn line(uuid: &str, n: u64, endpoint: &str) -> FrameLine {
    FrameLine {
        epoch: uuid.to_owned(),
        system: "prod".to_owned(),
        start: header(uuid, 0).start,
        n,
        endpoint: Endpoint::named(endpoint),
    }
}

#[test]
fn a_frame_that_contradicts_its_preamble_is_not_used() {
    let foreign =
        contradicting(&line(A, 5, "VARZ"), &line(B, 5, "VARZ"), r#"{"reply":{"endpoint":"VARZ"}}"#);
    let intake = one(&[epoch(A, 0), foreign].concat());
    let epoch = intake.epochs.iter().find(|epoch| epoch.uuid == A).unwrap();
    let mut count = 0;
    let found =
        epoch.read(&|_| true, &mut |line| count += usize::from(matches!(line, Line::Reply(_))));
    assert_eq!((count, kinds(&found)), (3, vec!["frame_contradicts"]));
}

#[test]
fn a_line_in_a_frame_of_another_endpoint_is_dropped() {
    let lines = "{\"reply\":{\"endpoint\":\"CONNZ\"}}\n{\"weather\":1}\n{\"weather\":2}\nrubbish\n";
    let frame = contradicting(&line(A, 1, "VARZ"), &line(A, 1, "VARZ"), lines);
    let intake = one(&frame);
    let mut lines = Vec::new();
    let found = intake.epochs[0].read(&|_| true, &mut |line| lines.push(format!("{line:?}")));
    assert_eq!(lines.len(), 3, "{lines:?}");
    assert_eq!(kinds(&found), ["line_malformed", "line_misplaced"]);
}

#[test]
fn newer_minor_versions_are_read_and_newer_major_versions_refused() {
    let mut newer = header(A, 0);
    newer.format.version = "1.4".to_owned();
    let mut other = header(B, 0);
    other.format.version = "2.0".to_owned();
    other.collector.version = "3.0.0".to_owned();
    let intake = one(&[epoch_of(&newer, "{}"), epoch_of(&other, "{}")].concat());
    assert_eq!(intake.epochs.len(), 1);
    assert_eq!(kinds(&intake.epochs[0].problems), ["newer_minor"]);
    assert!(intake.epochs[0].complete);
    assert_eq!(kinds(&intake.problems), ["newer_major"]);
    let text = &intake.problems[0].text;
    assert!(text.contains("2.0") && text.contains("3.0.0"), "{text}");
}

/// A later minor version may write fields behind the body of a reply.
#[test]
fn fields_behind_a_body_do_not_change_it() {
    let header = header(A, 0);
    let frame = |n: u64, endpoint: &str, lines: &str| frame_of(&header, n, endpoint, lines);
    let later = r#","later":{"a":1}}}"#;
    let varz = r#"{"reply":{"endpoint":"VARZ","source":"http://a1:8222","body":{"server_id":"N1","server_name":"a1","version":"2.12.8"}"#;
    let jsz = r#"{"reply":{"endpoint":"JSZ","source":"N1","body":{"server":{"id":"N1","name":"a1"},"data":{"config":{"domain":"hub"}}}"#;
    let head = head_line(&header);
    let bytes = [
        frame(0, "epoch", &head),
        frame(1, "VARZ", &format!("{varz}{later}\n")),
        frame(2, "JSZ", &format!("{jsz}{later}\n")),
    ];
    let source = Source::Held { name: "later".to_owned(), bytes: bytes.concat().into() };
    let intake = open(&[source], &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap();
    let epoch = crate::decode::replies(&intake.epochs[0], &|_| true);
    assert_eq!(epoch.malformed, []);
    assert_eq!((epoch.varz.len(), epoch.jsz.len(), epoch.sightings.len()), (1, 1, 2));
}

#[test]
fn an_end_with_few_outcomes_is_held_and_others_are_read_again() {
    let header = header(A, 0);
    let frame = |n: u64, endpoint: &str, lines: &str| frame_of(&header, n, endpoint, lines);
    let head = head_line(&header);
    let end = |outcomes: usize| {
        let outcome = r#"{"endpoint":"VARZ","status":"ok","count":1}"#;
        let outcomes = vec![outcome; outcomes].join(",");
        format!(
            "{{\"end\":{{\"end\":\"2026-11-21T09:00:05Z\",\"frames\":1,\"replies\":{},\"outcomes\":[{outcomes}]}}}}\n",
            outcomes.len()
        )
    };
    let unknown = "{\"hologram\":{}}\n";
    for (ends, outcomes, held) in [
        (end(0), 0, true),
        (end(MAX_HELD_OUTCOMES), MAX_HELD_OUTCOMES, true),
        (end(MAX_HELD_OUTCOMES + 1), MAX_HELD_OUTCOMES + 1, false),
        (end(2) + unknown, 2, false),
        (end(1) + &end(3), 3, false),
    ] {
        let frames = [frame(0, "epoch", &head), frame(1, "end", &ends)];
        let index = one(&frames.concat()).epochs.remove(0);
        assert_eq!(index.known_end().is_some(), held, "{ends}");
        let wanted = |_: &Endpoint| true;
        let (epoch, problems) = crate::decode::load(&index, &wanted, &DecodeCache::default());
        assert_eq!(problems, []);
        assert_eq!(epoch.end.map(|end| end.outcomes.len()), Some(outcomes), "{ends}");
        let unknowns = epoch.unknown_lines.get("hologram").copied().unwrap_or_default();
        assert_eq!(unknowns, u64::from(ends.ends_with(unknown)));
        assert!(epoch.read.contains(&Endpoint::END));
    }
}
