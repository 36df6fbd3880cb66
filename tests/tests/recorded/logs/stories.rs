//! What the logs of real servers tell, and what they must not.

use rayon::prelude::*;

use super::{case, cases, codes, composed, finding, folder, listed, logs_of, name_of, report, run};

/// The checks that find something in each case, from what was done to its servers.
pub(super) const EXPECTED: &[(&str, &str)] = &[
    ("account-limits", "ACCOUNTS_006 CONN_003 OPT_ACCT_001"),
    ("auth-failures-docker", "-HINT_029 -HINT_030 CONN_003"),
    ("clean-restarts", "-SERVER_008"),
    ("client-faults", "-CONN_003 ACCOUNTS_002 CONN_003 SERVER_004 SERVER_011"),
    ("client-faults-on-2-10", "-CONN_003 -HINT_029 -HINT_030 CONN_003 SERVER_004 SERVER_011"),
    ("cluster-name-conflict", "CLUSTER_005"),
    ("config-refused", "HINT_018"),
    ("crash-loop", "-HINT_029 -HINT_030 SERVER_008"),
    ("crash-loop-journal", "-HINT_029 -HINT_030 SERVER_008"),
    ("crash-loop-with-epochs", "-HINT_029 -HINT_030 SERVER_008"),
    ("damaged-store", "-HINT_029 -HINT_030 -SERVER_008 HINT_019 SERVER_015"),
    ("downgrade", "-HINT_029 -HINT_030 -SERVER_002 SERVER_015"),
    ("duplicate-name", "CLUSTER_005"),
    ("four-upgrades", "-HINT_001 -SERVER_002 -SKEW_003"),
    ("gateway-lost", "CLUSTER_007 SERVER_008"),
    ("half-upgrade", "-HINT_029 -HINT_030 -SERVER_002 -SKEW_003"),
    ("healthy-start", "-HINT_029 -HINT_030"),
    ("hub-killed", "HINT_013 SERVER_008"),
    ("hung-on-2-10", "-HINT_029 -HINT_030 CONSUMER_001 HINT_001 SERVER_012"),
    ("hung-server", "HINT_001 HINT_005 SERVER_012"),
    ("killed-on-2-10", "-HINT_029 -HINT_030 HINT_001"),
    ("leaf-killed", "-CHANGE_001 HINT_013"),
    ("leaf-rejected", "HINT_013"),
    ("lost-quorum", "CONSUMER_003 HINT_001 JETSTREAM_008 META_006 SERVER_008"),
    ("meta-flapping", "META_003"),
    ("missing-origin", "HINT_010"),
    ("port-in-use", "-HINT_029 -HINT_030 HINT_018"),
    ("reload-rotated", "-CHANGE_001 -HINT_029 -HINT_030"),
    ("rolling-upgrade", "-HINT_029 -HINT_030 -SERVER_002 -SKEW_003"),
    ("rolling-upgrade-grepped", "-SERVER_008"),
    ("route-tls", "CLUSTER_005"),
    ("slow-consumer-with-epochs", "-HINT_029 -HINT_030 ACCOUNTS_002 SERVER_004"),
    ("stack-dump", "-HINT_037 SERVER_008"),
    ("storage-full", "JETSTREAM_007 JETSTREAM_016"),
    ("syslog", "-HINT_029 -HINT_030 CONN_003 SERVER_008"),
    ("traced", ""),
    ("two-killed", "CONSUMER_003 HINT_001 JETSTREAM_008 META_006"),
    ("without-times", "-HINT_029 -HINT_030 SERVER_008"),
];

#[test]
fn each_case_has_the_findings_of_its_trouble_and_no_others() {
    let found: Vec<_> =
        cases().par_iter().map(|it| (name_of(it), codes(&report(it, &[])))).collect();
    let found: Vec<(&str, &str)> = found.iter().map(|(name, codes)| (&**name, &**codes)).collect();
    assert_eq!(found, EXPECTED);
}

#[test]
fn first_screens() {
    let screen = |case: &std::path::PathBuf| {
        format!("==== {}\n{}", name_of(case), run(case, &["analyze", "."]).stdout)
    };
    insta::assert_snapshot!(cases().par_iter().map(screen).collect::<Vec<_>>().join("\n"));
}

#[test]
fn no_stretch_of_a_healthy_log_is_above_info() {
    let healthy = ["healthy-start", "rolling-upgrade", "half-upgrade", "clean-restarts"];
    let stretches =
        healthy.into_iter().flat_map(|name| (0..24_usize).map(move |seed| (name, seed)));
    stretches.collect::<Vec<_>>().into_par_iter().for_each(|(name, seed)| {
        let stretch = |(at, (server, log)): (usize, (String, String))| {
            let lines: Vec<&str> = log.split_inclusive('\n').collect();
            let from = (seed * 7919 + at * 104_729) % (lines.len() - 5);
            let length = 5 + (seed * 15_485_863 + at * 31) % (lines.len() - from - 4);
            (format!("{server}.log"), lines[from..from + length].concat())
        };
        let logs = logs_of(name).into_iter().enumerate().skip(seed % 3).map(stretch);
        let found = codes(&report(folder(logs), &[]));
        assert!(
            found.split_whitespace().all(|code| code.starts_with('-')),
            "{name}, {seed}: {found}"
        );
    });
}

#[test]
fn a_follower_that_rejoins_without_an_election_has_not_lost_its_meta_leader() {
    let complaint = (1, "[WRN] JetStream has not established contact with a meta leader");
    let route = (1, "[INF] 10.0.0.2:6222 - rid:8 - Route connection created");
    let later = (900, "[INF] Reloaded server configuration");
    let of = |lines: &[(u32, &str)]| codes(&report(folder([("s1.log", composed(lines))]), &[]));
    assert_eq!(of(&[route, complaint, later]), "-CHANGE_001");
    assert_eq!(of(&[complaint, later]), "-CHANGE_001 META_006");
}

#[test]
fn a_log_gives_a_finding_of_the_epochs_its_time_and_its_cause() {
    let both = report(case("crash-loop-with-epochs"), &[]);
    let restarts = finding(&both, "SERVER_008");
    assert_eq!(
        (&restarts["details"]["kind"], &restarts["severity"]),
        (&"loop".into(), &"critical".into())
    );
    assert!(restarts["opened"]["at"].as_str().unwrap().starts_with("2026-12-26T02:59:2"));
    let alone = run(
        case("crash-loop-with-epochs"),
        &[
            "analyze",
            "--format",
            "json",
            "lab.20261226T025922Z.60423954.ndjson.zst",
            "lab.20261226T025935Z.35c16c22.ndjson.zst",
        ],
    );
    assert_eq!(finding(&alone.report(), "SERVER_008")["id"], restarts["id"]);
}

#[test]
fn logs_alone_are_no_all_clear() {
    let healthy = case("healthy-start");
    let ran = run(&healthy, &["analyze", "."]);
    assert!(ran.code == 0 && ran.stdout.starts_with("Only logs were checked."), "{ran:?}");
    assert_eq!(run(&healthy, &["analyze", ".", "--require-coverage"]).code, 4);
    let other = folder([("app.log", "2026/06/01 12:00:00 [ERR] the database is down\n")]);
    assert_eq!(run(other, &["analyze", "."]).code, 3);
}

#[test]
fn unknown_warnings_are_counted_and_shown() {
    let log =
        composed(&[(1, "[WRN] Flux 17 of \"a\" is odd"), (2, "[ERR] Flux 4 of \"b\" is odd")]);
    let folder = folder([("s1.log", log)]);
    let report = report(&folder, &[]);
    let unknown: Vec<String> = listed(&report, "unknown_lines").map(ToString::to_string).collect();
    assert_eq!(unknown, [r#"{"lines":2,"text":"Flux # of \"…\" is odd","where":"./s1.log:6"}"#]);
    assert!(run(&folder, &["analyze", "."]).stdout.contains("2 lines worth reading"));
}

#[test]
fn a_few_lines_among_prose_are_read() {
    let ticket = "Hi,\n\nsince the morning we see this on one node:\n\n```\n\
        [1] 2026/06/01 09:14:03.112233 [WRN] JetStream cluster stream '$G > orders' has NO quorum, stalled\n\
        > [1] 2026/06/01 09:14:13.112233 [WRN] JetStream cluster stream '$G > orders' has NO quorum, stalled\n\
        ```\n\nIs Slow Consumer Detected related? Thanks\n";
    assert_eq!(codes(&report(folder([("ticket.md", ticket)]), &[])), "JETSTREAM_008");
}

#[test]
fn settings_and_exceptions_hold_for_logs() {
    let flapping = case("meta-flapping");
    assert_eq!(codes(&report(&flapping, &["--set", "META_003.changes=9"])), "");
    assert_eq!(codes(&report(&flapping, &["--skip", "META_003"])), "");
}
