//! Logs that the incident itself damaged or flooded. The damage is composed.

use super::wrappers::{gzip, outline, tar, zip};
use super::{codes, composed, finding, folder, logs_of, report, run};

const DISABLED: &str = "[ERR] JetStream out of File resources, will be DISABLED";

fn newest_first(log: &str) -> String {
    log.split_inclusive('\n').rev().collect()
}

#[test]
fn a_log_is_read_after_a_hole_of_any_length_in_any_container() {
    let log = &logs_of("two-killed")["a1"];
    let one = |bytes| vec![("a1.log".to_owned(), bytes)];
    let expected = outline(one(log.clone().into_bytes()));
    assert!(expected.concat().contains("JETSTREAM_008"));
    for hole in [1, 301, 4096, 40_000_003] {
        let plain = [&vec![0; hole], log.as_bytes()].concat();
        let files = one(plain.clone());
        let packed = [
            gzip(&plain),
            zstd::encode_all(&*plain, 1).unwrap(),
            zip(&files),
            gzip(&tar(&files)),
            plain,
        ];
        for (at, bytes) in packed.into_iter().enumerate() {
            assert_eq!(outline(one(bytes)), expected, "{hole} bytes, form {at}");
        }
    }
}

#[test]
fn a_restart_is_found_whatever_became_of_its_first_line() {
    let first = composed(&[(60, "[INF] 10.0.0.2:6222 - rid:7 - Route connection created")]);
    for pid in ["[7]", "[8]"] {
        let next = composed(&[]).replace("[7]", pid).replace(" 12:", " 13:").replace("NA", "NB");
        let headless = next.split_once('\n').unwrap().1;
        let torn = [1, 9, 50, 70, 90].map(|lost| [&first[..first.len() - lost], &next].concat());
        let holed = [(1500, 0), (200_000, 0), (1500, 30), (1500, 80)]
            .map(|(hole, lost)| [&first, &"\0".repeat(hole), &next[lost..]].concat());
        let lacking = [first.clone() + headless, newest_first(&(first.clone() + headless))];
        for (at, log) in torn.iter().chain(&holed).chain(&lacking).enumerate() {
            let report = report(folder([("s1.log", log)]), &[]);
            assert_eq!(codes(&report), "SERVER_008", "{pid} {at}");
            assert_eq!(finding(&report, "SERVER_008")["details"]["ended"], "without_notice");
            assert!(!report.to_string().contains("as the server wrote it"), "{pid} {at}");
        }
    }
}

#[test]
fn a_banner_that_is_repeated_or_split_is_no_restart() {
    let log = composed(&[(60, "[INF] Cluster name is prod")]);
    let (start, rest) = log.split_once('\n').unwrap();
    for files in [[start, rest], [&log, rest]] {
        assert_eq!(codes(&report(folder(["s1.log.1", "s1.log"].into_iter().zip(files)), &[])), "");
    }
}

#[test]
fn the_line_after_a_torn_one_counts_unless_a_client_may_have_written_it() {
    let next = format!("[7] 2026/06/01 12:10:01.000000 {DISABLED}");
    let of = |front: &str| {
        report(folder([("s1.log", composed(&[(600, &format!("{front}{next}"))]))]), &[])
    };
    let torn = of("[INF] JetStream cluster new str");
    assert_eq!(codes(&torn), "SERVER_014");
    assert!(torn.to_string().contains("line 6 is torn"));
    assert_eq!(codes(&of("[WRN] Auth callout service returned an error: no user ")), "-HINT_035");
    for front in
        ["[ERR] 10.0.0.9:5000 - cid:7 - \"v1:go:", "[TRC] 10.0.0.9:5000 - cid:7 - <<- [PUB \0\0"]
    {
        assert_eq!(codes(&of(front)), "", "{front}");
    }
}

#[test]
fn a_flood_of_routine_lines_costs_no_finding_its_start_or_its_end() {
    let flood: Vec<String> = (0..45_000)
        .map(|at| format!("[INF] JetStream cluster new consumer leader for 'APP > S > c{at}'"))
        .collect();
    let incident = |at: u32| {
        [
            (at, "[WRN] JetStream cluster stream 'APP > S' has NO quorum, stalled"),
            (at, "[WRN] JetStream cluster consumer 'APP > S > w' has NO quorum, stalled."),
            (at + 30, "[INF] JetStream cluster new stream leader for 'APP > S'"),
            (at + 30, "[INF] JetStream cluster new consumer leader for 'APP > S > w'"),
        ]
    };
    let flood: Vec<_> =
        flood.iter().zip(0..).map(|(text, at)| (1000 + at / 2, text.as_str())).collect();
    let spans = |log: String| {
        let ran =
            run(folder([("s1.log", log)]), &["analyze", ".", "--format", "json", "--fail-on-open"]);
        assert_eq!(ran.code, 0);
        let span = |it: &serde_json::Value| {
            // The fraction of a second is the number of the line.
            let [from, to] = ["opened", "closed"].map(|end| &it[end]["at"].as_str().unwrap()[..19]);
            format!("{} {from} {to}", it["code"])
        };
        super::listed(&ran.report(), "findings").map(span).collect::<Vec<_>>()
    };
    let expected = spans(composed(&[incident(600), incident(30_000)].concat()));
    assert_eq!(expected.len(), 4);
    let log = composed(&[&incident(600)[..], &flood, &incident(30_000)].concat());
    assert_eq!(spans(newest_first(&log)), expected);
    assert_eq!(spans(log), expected);
}
