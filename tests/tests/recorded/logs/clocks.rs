//! Whose a line is, and in which time zone.

use serde_json::Value;

use super::{case, codes, composed, finding, folder, listed, logs_of, report, run};

/// `server named_by offset_minutes offset_by` of each log.
fn attributions(report: &Value) -> Vec<String> {
    let row = |log: &Value| {
        let fields = ["server", "named_by", "offset_minutes", "offset_by"];
        fields.map(|field| log[field].to_string().replace('"', "")).join(" ")
    };
    listed(report, "logs").map(row).collect()
}

#[test]
fn epochs_tell_the_server_and_the_zone() {
    let by_start = attributions(&report(case("crash-loop-with-epochs"), &[]));
    assert_eq!(by_start, ["a1 banner 330 start", "a2 banner 330 start", "a3 banner 330 start"]);
    let by_connection = attributions(&report(case("slow-consumer-with-epochs"), &[]));
    assert!(by_connection[0].ends_with(" connection -300 connection"), "{by_connection:?}");
}

#[test]
fn logs_in_different_zones_are_aligned_by_what_both_saw() {
    let mut logs = logs_of("lost-quorum");
    logs.entry("a2".into()).and_modify(|log| *log = log.replace("/26 02:", "/26 11:"));
    let moved = report(folder(logs.iter().map(|(name, log)| (format!("{name}.log"), log))), &[]);
    assert_eq!(attributions(&moved)[1], "a2 banner 540 pairs");
    assert_eq!(codes(&moved), codes(&report(case("lost-quorum"), &[])));
}

#[test]
fn a_zone_is_never_guessed_and_the_option_sets_it() {
    let folder = folder([("s1.log", composed(&[(60, "[INF] Reloaded server configuration")]))]);
    let text = run(&folder, &["analyze", ".", "--full"]).stdout;
    assert!(text.contains("by the clock of s1") && !text.contains("UTC"), "{text}");
    for (zone, time) in [("Europe/Berlin", "10:01"), ("s1=+05:30", "06:31"), ("UTC", "12:01")] {
        let report = report(&folder, &["--log-zone", zone]);
        assert_eq!(
            finding(&report, "CHANGE_001")["opened"]["at"],
            format!("2026-06-01T{time}:00.000Z")
        );
    }
    let unknown = run(&folder, &["analyze", ".", "--log-zone", "Mars/Olympus"]);
    assert!(unknown.code == 2 && unknown.stderr.contains("Mars/Olympus"), "{unknown:?}");
    assert!(run(&folder, &["analyze", ".", "--log-zone", "s9=UTC"]).stdout.contains("s9"));
}

#[test]
fn the_hour_that_repeats_at_the_end_of_summer_time_keeps_its_order() {
    let line =
        |time| format!("[7] 2026/10/25 {time}:00.000000 [INF] Reloaded server configuration\n");
    let log = ["01:30", "02:40", "02:10", "03:00"].map(line).concat();
    let report = report(folder([("s1.log", log)]), &["--log-zone", "Europe/Berlin"]);
    let times = listed(&report, "findings").map(|it| it["opened"]["at"].as_str().unwrap());
    let mut times: Vec<&str> = times.collect();
    times.sort_unstable();
    assert_eq!(times[1..3], ["2026-10-25T00:40:00.000Z", "2026-10-25T01:10:00.000Z"]);
}

#[test]
fn a_raft_node_names_a_log_without_a_banner() {
    let line =
        "[9] 2026/12/26 02:52:12.000000 [WRN] RAFT [xXtnewpY - _meta_] Resetting WAL state\n";
    let peer = logs_of("lost-quorum").remove("a2").unwrap();
    let banner = composed(&[]).replace("s1", "a1");
    let report =
        report(folder([("a2.log", &*peer), ("old.log", &banner), ("paste.txt", line)]), &[]);
    assert_eq!(finding(&report, "HINT_019")["subject"]["server"], "a1");
}

#[test]
fn servers_mixed_under_one_pid_give_no_crash() {
    let logs = logs_of("rolling-upgrade");
    let mut lines: Vec<&str> = logs
        .values()
        .flat_map(|log| log.lines())
        .map(|it| it.split_once("] ").unwrap().1)
        .collect();
    lines.sort_by_key(|line| &line[..26]);
    let mixed: String = lines.iter().flat_map(|line| ["[1] ", line, "\n"]).collect();
    assert_eq!(
        codes(&report(folder([("all.txt", mixed)]), &[])),
        "-HINT_029 -HINT_030 -SERVER_002 -SKEW_003"
    );
}

#[test]
fn logs_on_different_clocks_report_the_release_of_their_cluster_once() {
    let logs = logs_of("two-killed").into_iter();
    let report = report(
        folder(logs.map(|(name, log)| (name + ".log", log.replace("2.15.1", "2.12.8")))),
        &[],
    );
    for code in ["HINT_029", "HINT_030"] {
        assert_eq!(finding(&report, code)["subject"]["cluster"], "prod");
    }
}
