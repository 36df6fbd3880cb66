//! Composed heap profiles in every form, alone and beside a recorded archive.

use std::io::Write as _;

use flate2::Compression;
use flate2::write::GzEncoder;
use nats_hindsight_analyzer::report::{FileState, Report};
use nats_hindsight_analyzer::{Analysis, Ticket};
use nats_hindsight_bundle::profile::proto::Profile;
use nats_hindsight_bundle::profile::{self, Refusal};
use nats_hindsight_tests::bundles::{Archive, Tag};
use nats_hindsight_tests::profiles::{STACKS, composed, reply};
use prost::Message as _;
use tempfile::TempDir;

use crate::cli_commands::support::hindsight;

const ANSWER: &str = "is used mostly for message IDs for deduplication (80 %)";

fn message_ids() -> Profile {
    composed(&[(STACKS[0].1, 400), (STACKS[1].1, 100)])
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(bytes).unwrap();
    packed.finish().unwrap()
}

fn folder(files: &[(&str, Vec<u8>)]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, bytes) in files {
        std::fs::write(folder.path().join(name), bytes).unwrap();
    }
    folder
}

fn analyzed(files: &[(&str, Vec<u8>)]) -> Report {
    let folder = folder(files);
    Analysis::default().run(&Ticket::open([folder.path()]).unwrap()).unwrap()
}

/// The archive of server `solo`, which is at its memory limit of so many GiB.
fn archive(gib: u64, profile: Option<Vec<u8>>) -> (&'static str, Vec<u8>) {
    let mut archive = Archive::open("standalone/epoch-000.zip");
    archive.each("artifact_type", "variables", |_, varz| {
        for field in ["mem", "gomemlimit"] {
            varz["data"][field] = (gib << 30).into();
        }
    });
    if let Some(profile) = profile {
        let path = "capture/profiles/unclustered/solo__heap.prof";
        let tags = [
            ("artifact_type", "profile"),
            ("profile_name", "heap"),
            ("cluster", "unclustered"),
            ("server", "solo"),
        ];
        let tags = tags.map(|(name, value)| Tag { name: name.into(), value: value.into() });
        archive.manifest.insert(path.into(), tags.into());
        archive.entries.insert(path.into(), profile);
    }
    ("audit.zip", archive.pack())
}

fn is_explained(report: &Report) -> bool {
    let finding = report.systems[0].findings.iter().find(|it| it.code == "HINT_007").unwrap();
    finding.steps[0].to_string().contains(ANSWER)
}

#[test]
fn the_whole_stack_decides_the_use() {
    for (kind, stack) in STACKS {
        let report =
            analyzed(&[("heap", composed(&[(stack, 75), ("main.load", 25)]).encode_to_vec())]);
        let shares =
            report.systems[0].heaps[0].shares.iter().map(|it| (it.kind.as_str(), it.percent));
        assert_eq!(shares.collect::<Vec<_>>(), [(kind, 75), ("outside", 25)]);
    }
}

#[test]
fn a_profile_alone_is_the_headline_in_every_form() {
    let plain = message_ids().encode_to_vec();
    let pasted = [b"Received with rtt 2ms\r\n".to_vec(), reply("nats-0", &gzip(&plain))].concat();
    for file in [
        ("heap-20260102-150405-nats-0", gzip(&plain)),
        ("nats-0__allocs.prof", plain),
        ("ticket.txt", pasted),
    ] {
        let system = &analyzed(&[file]).systems[0];
        let says = format!("The heap of nats-0 {ANSWER}. Only heap profiles were checked.");
        assert_eq!(system.headline.says.to_string(), says);
        assert!(system.headline.first_step.to_string().contains("duplicate_window"));
        assert!(system.findings.is_empty());
    }
}

#[test]
fn a_small_heap_has_no_shares() {
    let system = &analyzed(&[("heap", composed(&[(STACKS[0].1, 3)]).encode_to_vec())]).systems[0];
    assert!(system.headline.says.to_string().contains("too small to tell"));
    assert!(system.heaps[0].shares.is_empty());
}

#[test]
fn what_is_not_read_is_named_with_the_command_for_a_usable_file() {
    let mut cpu = message_ids();
    cpu.strings[2] = "cpu".into();
    let cases = [
        (br#"{"data":{"profile":"H4sIAAAA"#.to_vec(), FileState::NotRead, "PROFILEZ reply"),
        (cpu.encode_to_vec(), FileState::Ignored, "a CPU profile"),
        (
            composed(&[("$.init main.main", 90)]).encode_to_vec(),
            FileState::Ignored,
            "no running nats-server",
        ),
        (
            b"Showing nodes accounting for 9MB, 100% of 9MB total\n".to_vec(),
            FileState::Ignored,
            "go tool pprof",
        ),
        (b"heap profile: 1: 8 [1: 8] @ heap/1048576\n".to_vec(), FileState::NotRead, "as text"),
        (
            Profile { duration_nanos: 1, ..message_ids() }.encode_to_vec(),
            FileState::NotRead,
            "difference",
        ),
        (message_ids().encode_to_vec()[..90].to_vec(), FileState::NotRead, "cut short"),
    ];
    for (bytes, state, what) in cases {
        let outcome = &analyzed(&[("profile", bytes)]).inputs[0].outcome;
        assert!(outcome.state == state && outcome.what.contains(what), "{outcome:?}");
        assert!(outcome.to_string().contains("nats server request profile heap"));
    }
}

#[test]
fn no_part_of_a_profile_and_no_bomb_is_read() {
    let whole = message_ids().encode_to_vec();
    assert!((0..whole.len()).all(|end| profile::read(&whole[..end]).is_err()));
    assert_eq!(profile::read(&gzip(&vec![0; 5 << 20])), Err(Refusal::TooLarge));
}

#[test]
fn a_gathered_profile_adds_to_a_memory_finding_and_changes_no_verdict() {
    let verdicts = |report: &Report| -> Vec<_> {
        report.systems[0].findings.iter().map(|it| (it.code, it.severity)).collect()
    };
    let packed = gzip(&message_ids().encode_to_vec());
    let without = analyzed(&[archive(1, None)]);
    for (stored, is_whole) in
        [(reply("solo", &packed), true), (packed[..50].to_vec(), false), (packed, true)]
    {
        let report = analyzed(&[archive(1, Some(stored))]);
        assert_eq!(is_explained(&report), is_whole);
        assert_eq!(report.problems.iter().all(|it| it.kind != "profile_unreadable"), is_whole);
        assert_eq!(verdicts(&report), verdicts(&without));
    }
}

#[test]
fn a_loose_profile_must_fit_the_server_the_time_and_the_memory() {
    let cases = [
        ("solo__heap.prof", "2026-11-21T09:50:00Z", 1, true),
        ("mem.prof", "2026-11-21T09:50:00Z", 1, true),
        ("other__heap.prof", "2026-11-21T09:50:00Z", 1, false),
        ("solo__heap.prof", "2026-11-22T09:50:00Z", 1, false),
        ("solo__heap.prof", "2026-11-21T09:50:00Z", 16, false),
    ];
    for (name, time, gib, fits) in cases {
        let time_nanos = time.parse::<jiff::Timestamp>().unwrap().as_second() * 1_000_000_000;
        let profile = Profile { time_nanos, ..message_ids() }.encode_to_vec();
        let report = analyzed(&[archive(gib, None), (name, profile)]);
        assert_eq!(is_explained(&report), fits, "{name} {time} {gib}");
        let mut notes = report.systems[0].story.notes.iter();
        assert_eq!(notes.any(|it| it.to_string().contains(ANSWER)), !fits);
    }
}

#[test]
fn commands_show_the_shares_or_say_that_they_leave_them_out() {
    let ticket = folder(&[archive(1, Some(message_ids().encode_to_vec()))]);
    let (path, out) = (ticket.path(), tempfile::tempdir().unwrap());
    let report = hindsight(&[&"analyze", &path, &"--format=json"]).report();
    assert_eq!(report["systems"][0]["heaps"][0]["shares"][1]["percent"], 20);
    for ran in
        [hindsight(&[&"show", &"memory", &path]), hindsight(&[&"analyze", &path, &"--format=html"])]
    {
        assert!(ran.stdout.contains("messages of memory streams"), "{ran:?}");
    }
    assert!(
        hindsight(&[&"show", &"memory", &path, &"--format=csv"])
            .stdout
            .contains(r#""message_ids","80""#)
    );
    assert!(
        hindsight(&[&"redact", &path, &"--out", &out.path().join("copy")])
            .stdout
            .contains("heap profiles")
    );
    assert!(
        hindsight(&[&"cut", &path, &"--out", &out.path().join("cut")])
            .stderr
            .contains("heap profiles")
    );
}
