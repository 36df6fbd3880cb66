//! Files with bytes that belong to no recording.

use nats_hindsight_tests::frames::files;
use nats_hindsight_tests::recording::DISTINCT;

use crate::damage::support::{Expected, open, whole};

/// Garbage that contains the magic numbers of frames and preambles.
fn garbage() -> Vec<u8> {
    let mut bytes: Vec<u8> =
        (0..5000_u32).map(|n| n.wrapping_mul(2_654_435_761).to_le_bytes()[3]).collect();
    for (at, magic) in [(100, b"\x28\xb5\x2f\xfd"), (2000, b"\x57\x2a\x4d\x18")] {
        bytes[at..at + 4].copy_from_slice(magic);
    }
    bytes
}

#[test]
fn garbage_around_frames_loses_nothing() {
    let garbage = garbage();
    for whole in DISTINCT.map(whole) {
        let second =
            whole.pieces.iter().position(|piece| piece.line.n == 0 && piece.bytes.start > 0);
        let middle = whole.pieces[second.unwrap() + 2].bytes.start;
        for at in [0, middle, whole.bytes.len()] {
            let bytes = [&whole.bytes[..at], &garbage, &whole.bytes[at..]].concat();
            let named = std::iter::once(at..at + garbage.len()).collect();
            let expected = Expected { kept: whole.all(), named };
            whole.check(&format!("garbage at {at}"), &bytes, &expected);
        }
    }
}

#[test]
fn an_empty_file_is_reported() {
    let intake = open(b"");
    assert!(intake.epochs.is_empty());
    let problem = &intake.problems[0];
    assert_eq!(
        (problem.kind, problem.where_.as_deref()),
        ("input_empty", Some("damaged, offset 0"))
    );
    assert_eq!(intake.inputs[0].kind, "empty");
}

#[test]
fn foreign_files_are_reported_and_have_no_epochs() {
    for (bytes, seems) in [
        (garbage(), "unknown kind"),
        (b"2026-11-21T09:00:00Z INF server is ready\n".to_vec(), "text without NATS replies"),
        (b"{\"server_id\":\"N\"}".to_vec(), "JSON in which no reply"),
    ] {
        let intake = open(&bytes);
        assert!(intake.epochs.is_empty(), "{seems}");
        let [problem] = intake.problems.as_slice() else { panic!("{:?}", intake.problems) };
        assert_eq!((problem.kind, problem.where_.as_deref()), ("input_foreign", Some("damaged")));
        assert!(problem.text.contains(seems), "{}", problem.text);
    }
}

#[test]
fn a_snapshot_that_was_unpacked_or_packed_again_is_read() {
    let unpacked = zstd::stream::decode_all(files("healthy")[0].as_slice()).unwrap();
    let again = zstd::stream::encode_all(unpacked.as_slice(), 3).unwrap();
    for bytes in [unpacked, again] {
        let intake = open(&bytes);
        assert!(matches!(&intake.epochs[..], [epoch] if epoch.complete), "{:?}", intake.problems);
    }
}
