//! Frames in another order, repeated or missing.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};

use nats_hindsight_tests::recording::{DISTINCT, other_scenarios};

use crate::damage::support::{Expected, Whole, whole};

/// The recording with its frames in another order.
fn arranged(whole: &Whole, order: &[usize]) -> Vec<u8> {
    order.iter().flat_map(|at| &whole.bytes[whole.pieces[*at].bytes.clone()]).copied().collect()
}

fn nothing_lost(whole: &Whole) -> Expected {
    Expected { kept: whole.all(), named: Vec::new() }
}

/// Moved frames lose nothing. Every fifth recording is also judged.
fn check_nothing_lost(whole: &Whole, at: usize, what: &str, bytes: &[u8]) {
    if at.is_multiple_of(5) {
        whole.check(what, bytes, &nothing_lost(whole));
    } else {
        whole.check_intake(what, bytes, &nothing_lost(whole));
    }
}

#[test]
fn swapped_frames_lose_nothing() {
    for whole in DISTINCT.map(whole) {
        let count = whole.pieces.len();
        for at in 0..count {
            // With its neighbour, or with a frame of another epoch.
            let other = (at + if at % 2 == 0 { 1 } else { count / 2 }) % count;
            let mut order: Vec<usize> = (0..count).collect();
            order.swap(at, other);
            let what = format!("frames {at} and {other} swapped");
            let bytes = arranged(&whole, &order);
            check_nothing_lost(&whole, at, &what, &bytes);
        }
    }
}

#[test]
fn repeated_frames_lose_nothing() {
    for whole in DISTINCT.map(whole) {
        let count = whole.pieces.len();
        for at in 0..count {
            let mut order: Vec<usize> = (0..count).collect();
            order.insert((at + count / 3) % count, at);
            let (what, bytes) = (format!("frame {at} repeated"), arranged(&whole, &order));
            check_nothing_lost(&whole, at, &what, &bytes);
        }
    }
}

fn check_without_frame(whole: &Whole, at: usize) {
    let kept: BTreeSet<usize> = (0..whole.pieces.len()).filter(|other| *other != at).collect();
    let order: Vec<usize> = kept.iter().copied().collect();
    let expected = Expected { kept, named: Vec::new() };
    whole.check(&format!("frame {at} dropped"), &arranged(whole, &order), &expected);
}

#[test]
fn missing_frames_affect_no_other_frame() {
    for whole in DISTINCT.map(whole) {
        (0..whole.pieces.len()).for_each(|at| check_without_frame(&whole, at));
    }
}

#[test]
#[ignore = "long: a third of the frames of all other recordings"]
fn missing_frames_affect_no_other_frame_in_the_other_recordings() {
    let mut failed = Vec::new();
    for (number, name) in other_scenarios().iter().enumerate() {
        let whole = whole(name);
        // Each recording loses another third of its frames, so that every endpoint is lost
        // somewhere.
        for at in (number % 3..whole.pieces.len()).step_by(3) {
            // One run shows all failures.
            if catch_unwind(AssertUnwindSafe(|| check_without_frame(&whole, at))).is_err() {
                failed.push(format!("{name} without frame {at}"));
            }
        }
    }
    assert!(failed.is_empty(), "{failed:#?}");
}
