//! The catalogue against the checks. The lines here are composed from the format strings of the server, for the
//! troubles that no recording has.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::registry;
use nats_hindsight_model::logs::CATALOGUE;
use rayon::prelude::*;

use super::stories::EXPECTED;
use super::{codes, composed, folder, report};

/// A message that a server writes twelve times, two seconds apart, and what it gives.
const RARE: &[(&str, &str)] = &[
    ("[WRN] 10.0.0.9:5000 - cid:7 - Readloop processing time: 2.5s", "HINT_020"),
    ("[WRN] Internal subscription on \"$JS.API.STREAM.INFO.A\" took too long: 11s", "HINT_020"),
    (
        "[WRN] Dropping messages due to excessive stream ingest rate on 'APP' > 'A': IPQ len limit reached",
        "HINT_020",
    ),
    ("[WRN] 10.0.0.9:5000 - cid:7 - Producer was stalled for a total of 2.1s", "-SERVER_013"),
    (
        "[ERR] Temporary Client Accept Error(accept tcp [::]:4222: accept4: too many open files), sleeping 10ms",
        "SERVER_011",
    ),
    ("[DBG] 10.0.0.9:5000 - cid:7 - Timed out of fast producer stall (100ms)", "-SERVER_013"),
    ("[ERR] 10.0.0.9:4222 - lid:7 - attempted to connect to wrong port", "HINT_035"),
    ("[ERR] The flywheel has stopped", "HINT_035"),
    ("[DBG] 10.0.0.9:5000 - cid:7 - User JWT not valid: expected 3 chunks", "-HINT_035"),
    ("[WRN] Temporary storage directory used, data could be lost on system reboot", "CONF_003"),
    ("[WRN] The flywheel is slow", ""),
    ("[WRN] Account fetch failed: fetching jwt timed out", "SERVER_016"),
    (
        "[ERR] 10.0.0.9:5000 - cid:7 - maximum account active connections exceeded - Account:APP",
        "ACCOUNTS_001 CONN_003",
    ),
    (
        "[ERR] 10.0.0.9:5000 - cid:7 - TLS handshake error: tls: client didn't provide a certificate",
        "CONN_003",
    ),
    ("[ERR] 10.0.0.9:5000 - cid:7 - TLS handshake error: EOF", ""),
    (
        "[ERR] 10.0.0.2:6222 - rid:7 - TLS route handshake error: tls: failed to verify certificate: x509: certificate has expired or is not yet valid",
        "CLUSTER_005 HINT_006",
    ),
    ("[ERR] JetStream out of File resources, will be DISABLED", "SERVER_014"),
    (
        "[ERR] RAFT [xXtnewpY - S-R3F-1a2b3c4d] Critical write error: no space left on device",
        "SERVER_014",
    ),
    ("[WRN] JetStream API queue limit reached, dropping 10000 requests", "JETSTREAM_005"),
    (
        "[WRN] Metalayer snapshot took 12.345s (streams: 9000, consumers: 90000, marshal: 1.2s, s2: 0.1s, uncompressed: 9MB, compressed: 1MB)",
        "META_004",
    ),
    ("[WRN] Resetting stream cluster state for 'APP > A'", "HINT_019"),
    ("[WRN] RAFT [xXtnewpY - S-R3F-1a2b3c4d] Corrupt WAL, will truncate", "HINT_019"),
    ("[WRN] Detected orphaned stream 'APP > A', will cleanup", "-HINT_019"),
    ("[WRN] Catchup for stream 'APP > A' stalled", "-SERVER_015"),
    (
        "[WRN] JetStream consumer 'APP > A > c' ACK sequence 90 past last stream sequence of 40",
        "CONSUMER_005",
    ),
];

#[test]
fn rare_lines_reach_their_checks() {
    let of = |(text, _): &(&'static str, &str)| {
        let log = composed(&(0..12).map(|at| (600 + 2 * at, *text)).collect::<Vec<_>>());
        (*text, codes(&report(folder([("s1.log", log)]), &[])))
    };
    let found: Vec<_> = RARE.par_iter().map(of).collect();
    let wrong: Vec<_> = found.iter().zip(RARE).filter(|(found, rare)| found.1 != rare.1).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// What takes more than one kind of line.
const SEQUENCES: &[(&[(u32, &str)], &str)] = &[
    (
        &[
            (60, "[INF] Server Exiting.."),
            (70, START),
            (70, VERSION),
            (70, "[INF]   Domain: hub"),
            (70, READY),
        ],
        "-SERVER_008 CHANGE_002",
    ),
    (
        &[(60, "[INF] Server Exiting.."), (70, START), (70, VERSION), (900, READY)],
        "-SERVER_008 SERVER_001",
    ),
];
const START: &str = "[INF] Starting nats-server";
const VERSION: &str = "[INF]   Version:  2.14.6";
const READY: &str = "[INF] Server is ready";

#[test]
fn sequences_of_lines_reach_their_checks() {
    for (lines, expected) in SEQUENCES {
        assert_eq!(codes(&report(folder([("s1.log", composed(lines))]), &[])), *expected);
    }
}

#[test]
fn a_client_cannot_pass_its_name_off_as_a_line() {
    let name = "x\\\" - JetStream cluster stream 'A > B' has NO quorum - Server Exiting";
    let line = format!(
        "[INF] 10.0.0.9:5000 - cid:7 - \"v1:go:{name}\" - \"A/user:u\" - Slow Consumer Detected: MaxPending of 1 Exceeded"
    );
    let log = composed(&[(600, &line)]);
    assert_eq!(codes(&report(folder([("s1.log", log)]), &[])), "ACCOUNTS_002 SERVER_004");
}

#[test]
fn the_catalogue_feeds_exactly_the_checks_that_read_logs_and_each_of_them_fires() {
    let all = registry::all();
    let reading = all.iter().filter(|check| check.log_rule().is_some());
    let reading: BTreeSet<&str> = reading.map(|check| check.code).collect();
    let fed: BTreeSet<&str> = CATALOGUE.iter().flat_map(|entry| entry.feeds).copied().collect();
    assert_eq!(fed, reading);
    let found = EXPECTED.iter().chain(RARE).map(|it| it.1).chain(SEQUENCES.iter().map(|it| it.1));
    let found = found.chain([super::stacks::FIRING]);
    let found = found.flat_map(str::split_whitespace).map(|code| code.trim_start_matches('-'));
    let silent = &reading - &found.collect();
    assert!(silent.is_empty(), "no test makes these fire on a log: {silent:?}");
}
