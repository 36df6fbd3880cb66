//! Text and JSON of the `nats` tool, recorded at the same moments.

use std::collections::BTreeSet;
use std::fs;

use nats_hindsight_render::{html, markdown, text};
use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::verdicts::Judged;

use super::{findings, judge, only_system, printed};

const RELEASES: [&str; 3] = ["0.2.4", "0.4.0", "0.5.0"];

/// The verdicts that are good news, named like findings.
fn passed(judged: &Judged) -> BTreeSet<String> {
    let rows = judged.log.iter().filter(|row| matches!(row.verdict, "ok" | "not_applicable"));
    rows.map(|row| format!("{} {}", row.code, row.subject.short_name()).trim_end().to_owned())
        .collect()
}

#[test]
fn text_gives_the_findings_of_its_json_or_says_that_it_cannot_know() {
    let moments = RELEASES.iter().flat_map(|it| sorted_entries(&fixtures().join("tool").join(it)));
    let files = moments.flat_map(|moment| sorted_entries(&moment));
    let mut compared = 0;
    for json in files.filter(|file| file.extension().is_some_and(|it| it == "json")) {
        let [of_text, of_json] = ["txt", "json"]
            .map(|it| judge(&[("output", fs::read(json.with_extension(it)).unwrap())]));
        let name = json.file_name().unwrap().to_string_lossy();
        let mut differing = &findings(&of_json) ^ &findings(&of_text);
        // A report or a list has only some columns. What they do not show must not pass.
        if !name.starts_with("stream-info") && !name.starts_with("consumer-info") {
            differing = &differing & &(&passed(&of_text) | &passed(&of_json));
        }
        assert_eq!(differing, BTreeSet::new(), "{}", json.display());
        compared += findings(&of_text).len();
    }
    assert!(compared > 30, "{compared}");
}

#[test]
fn each_output_names_the_trouble_that_it_shows() {
    let cases = [
        ("troubled/stream-info-JOBS", "JETSTREAM_003 JOBS"),
        ("troubled/stream-info-ORDERS", "HINT_005 ORDERS"),
        ("troubled/stream-info-UPLOADS", "JETSTREAM_010 UPLOADS"),
        ("troubled/consumer-info-ORDERS-billing", "CONSUMER_001 billing"),
        ("troubled/server-report-jetstream", "META_001"),
        ("troubled/service-list", "SERVICE_001 billing"),
        ("no-leader/server-report-jetstream", "META_006"),
        ("no-leader/server-report-health", "SERVER_014 n1"),
        ("full/account-info", "OPT_ACCT_001 APP"),
    ];
    for release in RELEASES {
        for (file, finding) in cases {
            let text = fs::read(fixtures().join(format!("tool/{release}/{file}.txt"))).unwrap();
            let found = findings(&judge(&[("output", text)]));
            assert!(found.contains(finding), "{release} {file}: {found:?}");
        }
    }
}

#[test]
fn all_outputs_of_a_moment_are_one_epoch_with_the_findings_of_each() {
    for moment in ["healthy", "troubled", "no-leader", "full"] {
        let files = sorted_entries(&fixtures().join("tool/0.5.0").join(moment));
        let texts = files.iter().filter(|file| file.extension().is_some_and(|it| it == "txt"));
        // `stream add` ran before the stream was filled.
        let texts = texts.filter(|file| !file.ends_with("stream-add.txt"));
        let texts: Vec<(String, String)> = texts
            .map(|file| {
                (
                    file.file_name().unwrap().to_string_lossy().into(),
                    fs::read_to_string(file).unwrap(),
                )
            })
            .collect();
        let pasted: String =
            texts.iter().map(|(_, text)| ["```\n", text, "```\n"].concat()).collect();
        let (together, pasted) = (judge(&texts), judge(&[("ticket.md", pasted)]));
        assert_eq!(only_system(&together).epochs.len(), 1, "{moment}");
        assert_eq!(findings(&pasted), findings(&together), "{moment}");
        for file in texts.chunks(1) {
            let lost = &findings(&judge(file)) - &findings(&together);
            assert_eq!(lost, BTreeSet::new(), "{moment}: {}", file[0].0);
        }
    }
}

#[test]
fn a_second_output_removes_no_finding() {
    for (moment, first) in [
        ("troubled", "consumer-info-ORDERS-billing.txt"),
        ("troubled", "stream-info-ORDERS.txt"),
        ("no-leader", "server-report-jetstream.txt"),
    ] {
        let first = printed(&format!("{moment}/{first}"));
        let alone = findings(&judge(&[("first", &first)]));
        assert!(!alone.is_empty());
        for second in sorted_entries(&fixtures().join("tool/0.5.0").join(moment)) {
            let both =
                judge(&[("first", &first), ("second", &fs::read_to_string(&second).unwrap())]);
            assert_eq!(&alone - &findings(&both), BTreeSet::new(), "{}", second.display());
        }
    }
}

#[test]
fn evidence_points_to_the_line_that_has_the_value() {
    for (file, value) in
        [("stream-info-JOBS.txt", "Maximum Messages"), ("stream-info-JOBS.json", "max_msgs\"")]
    {
        let text = format!("$ nats stream info JOBS\n{}", printed(&format!("troubled/{file}")));
        let judged = judge(&[(file, &text)]);
        let finding =
            only_system(&judged).findings.iter().find(|it| it.code == "JETSTREAM_003").unwrap();
        let fact = finding.evidence.iter().find(|fact| fact.name == "config.max_msgs").unwrap();
        let (path, line) = fact.where_.as_ref().unwrap().rsplit_once(':').unwrap();
        assert!(path.ends_with(file), "{path}");
        let line = text.lines().nth(line.parse::<usize>().unwrap() - 1).unwrap();
        assert!(line.contains(value), "{line}");
    }
}

#[test]
fn the_metadata_in_a_text_sets_thresholds() {
    let plain = printed("healthy/stream-info-ORDERS.txt");
    let metadata = "Metadata:\n\n   io.nats.monitor.enabled: true\n   io.nats.monitor.msgs-warn: 1000000\n\nCluster Information:";
    let has = |text: &str| findings(&judge(&[("info", text)])).contains("JETSTREAM_024 ORDERS");
    assert_eq!(
        (has(&plain), has(&plain.replacen("Cluster Information:", metadata, 1))),
        (false, true)
    );
}

#[test]
fn a_rounded_size_gives_a_verdict_only_where_it_decides() {
    let verdict = |used: &str| {
        let line = |line: &str| match line.trim_start().split_once(':') {
            Some(("File In Use", _)) => format!("File In Use: {used}\n"),
            Some(("Maximum File Storage", _)) => "Maximum File Storage: 2.0 GiB\n".to_owned(),
            _ => format!("{line}\n"),
        };
        let judged = judge(&[(
            "info",
            printed("full/server-info.txt").lines().map(line).collect::<String>(),
        )]);
        let row = judged.log.iter().find(|row| row.code == "JETSTREAM_016").unwrap();
        let is_said = only_system(&judged).unproven.iter().any(|it| it.code == "JETSTREAM_016");
        (row.reason.unwrap_or(row.verdict), is_said)
    };
    // The threshold is 95 %, and 1.9 of 2.0 is anything from 90 % to 100 %.
    assert_eq!(
        ["1.7 GiB", "1.9 GiB", "2.0 GiB"].map(verdict),
        [("ok", false), ("rounded", true), ("finding", false)]
    );
}

#[test]
fn text_without_a_time_gets_none() {
    let judged = judge(&[("info", printed("troubled/consumer-info-ORDERS-billing.txt"))]);
    let [epoch] = &only_system(&judged).epochs[..] else { panic!() };
    assert_eq!((epoch.time.as_str(), epoch.time_unknown), ("1970-01-01T00:00:00.000Z", true));
    let report = &judged.report;
    for shown in [
        text::overview(report, false, 80),
        text::render(report, false),
        markdown::render(report),
        html::render(report),
    ] {
        assert!(
            shown.contains("billing") && !shown.contains("1970") && !shown.contains("1969-"),
            "{shown}"
        );
    }
}
