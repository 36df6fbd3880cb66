//! The fuzz targets on mutations of recordings, always the same ones.
//!
//! This uses its own loop instead of proptest. No strategy makes bytes that begin as a recording,
//! and libFuzzer shrinks failing inputs (`CONTRIBUTING.md`).

use nats_hindsight_snapshot::wire::{Connection, SoundConnz, fields_of};
use nats_hindsight_tests::targets::{self, seeds};

/// Texts with a meaning for some parser.
const WORDS: &[&[u8]] = &[
    b"\x28\xb5\x2f\xfd",
    b"\x57\x2a\x4d\x18",
    b"\xff\xff\xff\xff",
    b"18446744073709551615",
    b"-9223372036854775808",
    b"1e999",
    b"null",
    b"{}",
    b"[]",
    b"\"\"",
    b"{\"frame\":",
    b"\n",
    b"\"9999-12-30T22:00:00.999999999Z\"",
    b"\"-009999-01-02T01:59:59Z\"",
    b"\\ud800",
    b"\xc2\x9b",
    b"\xe2\x80\xae",
    b"2026-11-21T09:00:00Z",
    b"timeout",
    b"VARZ",
    b"EVENTS",
];

/// Pseudo-random numbers, the same in every run.
struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 >> 11).unwrap_or(0) % bound.max(1)
    }
}

/// Applies one to six edits to a seed.
fn mutate(random: &mut Random, seeds: &[Vec<u8>]) -> Vec<u8> {
    let mut bytes = seeds[random.below(seeds.len())].clone();
    for _ in 0..=random.below(6) {
        let (from, to) = (random.below(bytes.len() + 1), random.below(bytes.len() + 1));
        let range = from.min(to)..from.max(to).min(from.min(to) + 256);
        match random.below(8) {
            0 | 1 => {
                if let Some(byte) = bytes.get_mut(from) {
                    *byte ^= 1 << random.below(8);
                }
            }
            2 => drop(bytes.drain(range)),
            3 => {
                let copy = bytes[range].to_vec();
                drop(bytes.splice(to..to, copy));
            }
            4 => bytes.truncate(from),
            5 => {
                let other = &seeds[random.below(seeds.len())];
                let at = random.below(other.len() + 1);
                let end = other.len().min(at + random.below(4096));
                drop(bytes.splice(from..from, other[at..end].iter().copied()));
            }
            6 => number(random, &mut bytes, from),
            _ => {
                let word = WORDS[random.below(WORDS.len())];
                let end = bytes.len().min(from + random.below(2) * word.len());
                drop(bytes.splice(from..end, word.iter().copied()));
            }
        }
    }
    bytes
}

/// Replaces the next number or string by another JSON value.
fn number(random: &mut Random, bytes: &mut Vec<u8>, from: usize) {
    let Some(at) = bytes[from..].iter().position(|byte| *byte == b':') else { return };
    let start = from + at + 1;
    let length = bytes[start..].iter().position(|byte| b",}]".contains(byte)).unwrap_or(0);
    let word = WORDS[3 + random.below(7)];
    drop(bytes.splice(start..start + length, word.iter().copied()));
}

fn run(seeds: &[Vec<u8>], count: usize, target: fn(&[u8])) {
    assert!(seeds.len() > 10, "{} seeds", seeds.len());
    for seed in seeds.iter().take(count) {
        target(seed);
    }
    let mut random = Random(0x9E37_79B9_7F4A_7C15);
    for _ in 0..count {
        target(&mutate(&mut random, seeds));
    }
}

#[test]
fn mutated_frames_break_no_rule() {
    run(&seeds::frames(), 3_000, targets::frame);
}

#[test]
fn mutated_records_break_no_rule() {
    run(&seeds::records(), 6_000, targets::record);
}

#[test]
fn mutated_replies_break_no_rule() {
    run(&seeds::replies(), 2_000, targets::wire);
}

#[test]
fn mutated_tickets_break_no_rule() {
    run(&seeds::tickets(), 2_000, targets::pasted);
    run(&seeds::tickets(), 300, targets::file);
}

#[test]
fn mutated_kubernetes_objects_break_no_rule() {
    run(&seeds::objects(), 400, targets::platform);
}

#[test]
fn mutated_configurations_break_no_rule() {
    run(&seeds::configurations(), 2_000, targets::conf);
}

#[test]
fn mutated_metrics_break_no_rule() {
    run(&seeds::histories(), 150, targets::metrics);
}

#[test]
fn mutated_heap_profiles_break_no_rule() {
    run(&nats_hindsight_tests::profiles::seeds(), 600, targets::profile);
}

#[test]
fn mutated_logs_break_no_rule() {
    run(&seeds::logs(), 600, targets::log);
}

#[test]
fn the_cursor_reads_mutated_replies_as_serde_json_does() {
    run(&seeds::replies(), 2_000, targets::json);
}

#[test]
fn the_cursor_reads_every_byte_in_every_place_as_serde_json_does() {
    let odd = r#"[{"a":-0,"b\n":[1.5e+3,null]}, {"a":true,
        "µ":"\ud83d\ude00 long enough"},{},18446744073709551616,-9223372036854775808,false]"#;
    for at in 0..odd.len() {
        let (before, after) = odd.as_bytes().split_at(at);
        targets::json(before);
        targets::json(&[before, &after[1..]].concat());
        for byte in 0..=u8::MAX {
            targets::json(&[before, &[byte], &after[1..]].concat());
        }
    }
    for depth in [32, 33, 34, 127, 128, 100_000] {
        targets::json(("[".repeat(depth) + &"]".repeat(depth)).as_bytes());
    }
}

#[test]
fn known_ways_read_every_field_of_a_connection_as_its_struct_does() {
    let field = |name: &&str| match *name {
        "cid" => r#""cid":7"#.to_owned(),
        "subscriptions_list" => format!(r#""{name}":["a","$SRV.PING.x"]"#),
        "subscriptions_list_detail" => {
            format!(r#""{name}": [{{"sid":"1","subject":"\u003e"}},{{"subject":"b"}}]"#)
        }
        _ => format!(r#""{name}":"its {name}""#),
    };
    let fields: Vec<String> = fields_of::<Connection<'_>>().iter().map(field).collect();
    let page = |more: &str| {
        let rows = format!("[{{{},{more}}},{{{more}}}]", fields.join(","));
        format!(r#"{{"server":{{"id":"N1"}},"data":{{"total":2,"connections":{rows}}}}}"#)
    };
    let sound = |at| page(&format!(r#""later{at}":[{at}]"#));
    assert!(SoundConnz::read(&sound(0)).unwrap().without_details().len() < sound(0).len());
    assert!(fields.iter().all(|twice| SoundConnz::read(&page(twice)).is_none()));
    run(&(0..11).map(|at| sound(at).into_bytes()).collect::<Vec<_>>(), 20_000, targets::json);
}

#[test]
fn mutated_recordings_break_no_rule() {
    run(&seeds::recordings(), 300, targets::file);
}

#[test]
fn mutated_inputs_have_a_redacted_copy() {
    for seeds in [seeds::recordings(), seeds::tickets(), seeds::logs(), seeds::objects()] {
        run(&seeds, 60, targets::redact);
    }
}
