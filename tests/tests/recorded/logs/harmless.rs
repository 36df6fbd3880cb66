//! Lines that healthy systems write, each beside the fault that they resemble. All logs are composed.

use super::{codes, composed, finding, folder, report};

const ROUTE: &str = "[INF] 10.0.0.2:6222 - rid:9 - Route connection created";

/// The findings of a log that goes on for an hour.
fn found<'a>(lines: impl IntoIterator<Item = (u32, &'a str)>) -> String {
    let lines: Vec<_> =
        lines.into_iter().chain([(3600, "[INF] Trapped \"hangup\" signal")]).collect();
    codes(&report(folder([("s1.log", composed(&lines))]), &[]))
}

fn repeated(line: &'static str, from: u32, to: u32) -> impl Iterator<Item = (u32, &'static str)> {
    (from..to).step_by(2).map(move |second| (second, line))
}

#[test]
fn a_server_may_wait_for_those_that_start_after_it() {
    for (code, failed, connected) in [
        (
            "HINT_001",
            "[ERR] Error trying to connect to route (attempt 1): dial tcp 10.0.0.2:6222: connect: connection refused",
            ROUTE,
        ),
        (
            "CLUSTER_007",
            "[ERR] Error connecting to explicit gateway \"west\" (10.0.0.2:7222) at 10.0.0.2:7222 (attempt 1): connection refused",
            "[INF] 10.0.0.2:7222 - gid:6 - Outbound gateway connection to \"west\" (NB) registered",
        ),
        (
            "HINT_013",
            "[ERR] Error trying to connect as leafnode to remote server \"10.0.0.2:7422\" (attempt 1): connection refused",
            "[INF] 10.0.0.2:7422 - lid:6 - Leafnode connection created for account: APP",
        ),
    ] {
        let waiting = |from, to| {
            let attempt = |number| failed.replace("attempt 1", &format!("attempt {number}"));
            let attempts: Vec<String> = (1..=to - from).map(attempt).collect();
            found((from..to).zip(attempts.iter().map(String::as_str)).chain([(to, connected)]))
        };
        assert_eq!(waiting(1, 90), format!("-{code}"));
        assert_eq!(waiting(1, 600), code);
        assert_eq!(waiting(100, 190), code);
    }
}

#[test]
fn the_first_election_waits_for_the_other_servers() {
    let waiting = |routed, elected| {
        let complaint = "[WRN] JetStream has not established contact with a meta leader";
        let leader = "[INF] Self is new JetStream cluster metadata leader";
        let mut lines: Vec<_> =
            repeated(complaint, 1, elected).chain([(routed, ROUTE), (elected, leader)]).collect();
        lines.sort_unstable();
        found(lines)
    };
    assert_eq!(waiting(90, 95), "");
    assert_eq!(waiting(2, 95), "META_006");
    assert_eq!(waiting(600, 605), "META_006");
}

#[test]
fn handshakes_of_probes_are_info() {
    for (line, expected) in [
        (
            "[ERR] 10.0.0.9:1 - cid:5 - TLS handshake error: read tcp 10.0.0.1:4222->10.0.0.9:1: i/o timeout",
            "-CONN_003",
        ),
        (
            "[ERR] 10.0.0.9:1 - cid:5 - TLS handshake error: tls: first record does not look like a TLS handshake",
            "-CONN_003",
        ),
        (
            "[ERR] 10.0.0.9:1 - cid:5 - TLS handshake error: remote error: tls: bad certificate",
            "CONN_003",
        ),
    ] {
        assert_eq!(found(repeated(line, 100, 140)), expected, "{line}");
    }
}

#[test]
fn a_resolver_may_be_out_of_reach_at_the_start() {
    let failed = "[WRN] Account fetch failed: fetching jwt timed out";
    assert_eq!(found(repeated(failed, 1, 10)), "-SERVER_016");
    assert_eq!(found(repeated(failed, 1, 100)), "SERVER_016");
}

#[test]
fn a_leaf_node_that_comes_and_goes_becomes_info() {
    let closed =
        "[INF] 10.0.0.7:1 - lid:6 - Leafnode connection closed: Client Closed - Remote: van";
    let opened = "[INF] 10.0.0.7:1 - lid:6 - Leafnode connection created";
    let trips = |count| {
        found((1..=count).flat_map(|trip| [(trip * 400, closed), (trip * 400 + 200, opened)]))
    };
    assert_eq!(trips(5), "HINT_013");
    assert_eq!(trips(6), "-HINT_013 HINT_013");
}

#[test]
fn the_step_that_raises_a_limit_fits_the_release() {
    let log = composed(&[(60, "[ERR] JetStream file resource limits exceeded for server")]);
    for (version, reloads) in [("2.12.6", false), ("2.12.7", true)] {
        let report = report(folder([("s1.log", log.replace("2.14.6", version))]), &[]);
        let steps = finding(&report, "JETSTREAM_016").to_string();
        assert_eq!(steps.contains("reload"), reloads, "{steps}");
    }
}

#[test]
fn mqtt_clients_may_wait_for_jetstream() {
    let mqtt = "[WRN] 10.0.0.9:1 - mid:5 - \"meter\" - Readloop processing time: 3.5s";
    let route = "[WRN] 10.0.0.9:1 - rid:5 - Readloop processing time: 3.5s";
    assert_eq!(found(repeated(mqtt, 100, 110)), "-HINT_020");
    assert_eq!(found(repeated(route, 100, 110)), "HINT_020");
}
