//! What changed, exceptions of the configuration, and findings that were known before.

use std::fs;
use std::path::Path;
use std::process::Command;

use nats_hindsight_testkit::hindsight;
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::schema;
use serde_json::Value;

/// Runs `hindsight` on a recording, and returns its exit code and output.
fn run(command: &str, scenario: &str, arguments: &[&str]) -> (Option<i32>, String) {
    let mut run = Command::new(hindsight().unwrap());
    run.current_dir(fixtures()).arg(command).arg(scenario).args(arguments);
    let output = run.output().unwrap();
    let text = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8(text).unwrap())
}

fn json(command: &str, scenario: &str, arguments: &[&str]) -> Value {
    let (_, text) = run(command, scenario, &[&["--format", "json"], arguments].concat());
    // Messages come after it.
    let mut values = serde_json::Deserializer::from_str(&text).into_iter();
    let value = values.next().and_then(Result::ok).unwrap_or_else(|| panic!("{text}"));
    let published = match command {
        "timeline" => schema::TIMELINE,
        "diff" => schema::DIFF,
        _ => schema::REPORT,
    };
    assert_eq!(schema::errors(published, &value), [""; 0], "{command} {scenario}");
    value
}

#[test]
fn the_schemas_of_timeline_and_diff_require_every_field_and_allow_new_ones() {
    let timeline = json("timeline", "stream-faults", &[]);
    let diff = json("diff", "healthy", &["tie"]);
    for (name, all) in [(schema::TIMELINE, timeline), (schema::DIFF, diff)] {
        assert_ne!(all, Value::Array(Vec::new()), "{name}");
        for entry in all.as_array().unwrap().iter().map(|entry| entry.as_object().unwrap()) {
            let errors = |entry| schema::errors(name, &Value::from(vec![Value::Object(entry)]));
            for field in entry.keys() {
                let mut without = entry.clone();
                without.remove(field);
                assert!(!errors(without).is_empty(), "{name} accepts {entry:?} without {field}");
            }
            let mut later = entry.clone();
            later.insert("of_tomorrow".to_owned(), 1.into());
            assert_eq!(errors(later), [""; 0]);
        }
    }
}

#[test]
fn the_timeline_tells_what_happened_in_order() {
    for scenario in ["rolling-upgrade", "stream-faults", "service-rollout"] {
        let (code, text) = run("timeline", scenario, &[]);
        assert_eq!(code, Some(0), "{text}");
        insta::assert_snapshot!(format!("timeline-{scenario}"), text);
    }
}

#[test]
fn the_minutes_before_a_finding_can_be_seen_alone() {
    let all = json("timeline", "stream-faults", &[]);
    let is_lost = |one: &&Value| one["code"] == "HINT_001" && one["what"] == "opened";
    let lost = all.as_array().unwrap().iter().find(is_lost).unwrap();
    let around = ["--around", lost["finding"].as_str().unwrap(), "--before", "20s"];
    let near = json("timeline", "stream-faults", &around);
    let near = near.as_array().unwrap();
    assert!(near.len() < all.as_array().unwrap().len() && near.contains(lost));
    let (code, text) = run("timeline", "stream-faults", &["--around", "none"]);
    assert!(
        code == Some(2) && text.contains("no finding has an id that starts with `none`"),
        "{text}"
    );
}

/// A server that does not answer may still be there, so nothing of it counts as gone.
#[test]
fn who_did_not_answer_has_not_disappeared() {
    let hung =
        json("diff", "hung-server@2026-11-21T12:20:55.5Z", &["hung-server@2026-11-21T12:21:00Z"]);
    assert_eq!(hung[0]["complete"], false);
    let changes = hung[0]["changes"].as_array().unwrap();
    let is_a3 = |one: &&Value| one["thing"]["path"].as_array().unwrap().contains(&"a3".into());
    let of_a3 = changes.iter().find(is_a3).map(|one| &one["change"]);
    assert_eq!(of_a3, Some(&"not_seen".into()), "{changes:?}");
    assert!(changes.iter().all(|one| one["change"] != "disappeared"), "{changes:?}");
    // The other way round, it has not appeared.
    let back =
        json("diff", "hung-server@2026-11-21T12:21:00Z", &["hung-server@2026-11-21T12:20:55.5Z"]);
    assert_eq!(back[0]["complete_before"], false);
    let changes = back[0]["changes"].as_array().unwrap();
    assert!(changes.iter().all(|one| one["change"] != "appeared"), "{changes:?}");
    // Nor in a recording that begins while it hangs, and goes on when it is back.
    let epoch = |time: &str| {
        let files = fs::read_dir(fixtures().join("hung-server")).unwrap();
        let mut paths = files.map(|file| file.unwrap().path().display().to_string());
        paths.find(|path| path.contains(time)).unwrap()
    };
    let told = json("timeline", &epoch("T122058Z"), &[&epoch("T122229Z")]);
    let told = told.as_array().unwrap();
    assert!(told.iter().any(|one| one["what"] == "closed"), "it is back: {told:?}");
    assert!(told.iter().all(|one| one["change"] != "appeared"), "{told:?}");
}

#[test]
fn two_moments_differ_in_versions_and_findings() {
    let (code, text) = run("diff", "rolling-upgrade@2026-11-21T12:18:53Z", &["rolling-upgrade"]);
    assert_eq!(code, Some(0), "{text}");
    insta::assert_snapshot!("diff-rolling-upgrade", text);
    let (code, text) = run("diff", "rolling-upgrade@2020-01-01", &["rolling-upgrade"]);
    assert!(code == Some(2) && text.contains("selects no epoch"), "{text}");
    let (code, text) = run("diff", "rolling-upgrade@noon", &["rolling-upgrade"]);
    assert_eq!(code, Some(2), "{text}");
}

/// A server of another version was there in the first range, and not at its end.
#[test]
fn two_ranges_differ_in_all_that_was_found_in_them() {
    let whole = json("timeline", "staging-joined", &[]);
    let last = whole.as_array().unwrap().last().unwrap()["time"].as_str().unwrap();
    let end = "2026-11-21T12:20:02Z";
    let late = format!("staging-joined@{last}..");
    let moment = json("diff", &format!("staging-joined@{end}"), &[&late]);
    assert!(!moment[0]["findings"].to_string().contains("SERVER_002"), "it is over: {moment}");
    let early = format!("staging-joined@2026-11-21T12:19:50Z..{end}");
    let range = json("diff", &early, &[&late]);
    let found = range[0]["findings"].as_array().unwrap();
    let mix = found.iter().find(|one| one["finding"]["code"] == "SERVER_002").unwrap();
    assert_eq!(mix["how"], "gone");
    let rates = range[0]["rates"].as_array().unwrap();
    assert!(!rates.is_empty() && rates.iter().all(|rate| rate["before"].is_number()), "{rates:?}");
    let (code, text) = run("diff", "staging-joined@2030-01-01..", &["staging-joined"]);
    assert!(code == Some(2) && text.contains("selects no epoch"), "{text}");
}

/// The page has the sentences of the timeline, as marks and as a list.
#[test]
fn the_page_shows_what_changed() {
    let all = json("timeline", "rolling-upgrade", &[]);
    let (_, page) = run("analyze", "rolling-upgrade", &["--format", "html"]);
    let changes: Vec<&Value> =
        all.as_array().unwrap().iter().filter(|one| one["what"] == "change").collect();
    assert!(page.contains(&format!("{} changes", changes.len())));
    let says = |one: &Value| {
        let pieces = one["says"].as_array().unwrap().iter();
        let piece =
            |piece: &Value| piece["text"].as_str().or(piece["name"].as_str()).map(str::to_owned);
        pieces.filter_map(piece).collect::<String>()
    };
    for change in changes {
        assert!(page.contains(&says(change)), "{change}");
    }
}

fn analyzed(config: &str, folder: &Path) -> Value {
    let file = folder.join("hindsight.toml");
    fs::write(&file, config).unwrap();
    json("analyze", "stalled-rollout", &["--config", file.to_str().unwrap()])
}

#[test]
fn accepted_findings_are_exceptions_until_they_expire() {
    let folder = tempfile::tempdir().unwrap();
    let before = json("analyze", "stalled-rollout", &[]);
    let has = |report: &Value| {
        let findings = report["systems"][0]["findings"].as_array().unwrap();
        findings.iter().any(|finding| finding["code"] == "SERVICE_001")
    };
    assert!(has(&before));
    let accepted = |more: &str| {
        let entry = "[[accepted]]\ncheck = \"SERVICE_001\"\nsubject = \"ord*\"\n\
                     reason = \"it waits for the new schema\"\nowner = \"team orders\"\n";
        analyzed(&format!("{entry}{more}"), folder.path())
    };
    let report = accepted("");
    assert!(!has(&report));
    let exception = &report["systems"][0]["exceptions"][0];
    assert_eq!(
        (&exception["kind"], &exception["code"]),
        (&"accepted".into(), &"SERVICE_001".into())
    );
    assert_eq!(exception["reason"], "it waits for the new schema (team orders)");

    let problems = |report: &Value| report["problems"].to_string();
    let expired = accepted("until = \"2026-01-31\"\n");
    assert!(has(&expired) && problems(&expired).contains("exception_expired"), "{expired}");
    let entry = "[[accepted]]\ncheck = \"SERVER_002\"\nreason = \"an old one\"\n";
    let unused = analyzed(entry, folder.path());
    assert!(problems(&unused).contains("matches no finding; remove it"), "{unused}");
}

#[test]
fn a_baseline_leaves_what_is_new_or_worse() {
    let folder = tempfile::tempdir().unwrap();
    let report = folder.path().join("before.json");
    let (_, text) = run("analyze", "hung-for-long", &["--format", "json"]);
    fs::write(&report, text).unwrap();
    let open = |report: &Value| {
        let findings = report["systems"][0]["findings"].as_array().unwrap();
        findings.iter().filter(|finding| finding["closed"].is_null()).count()
    };
    assert!(open(&json("analyze", "hung-for-long", &[])) > 0);
    let recording = fixtures().join("hung-for-long");
    for baseline in [report.as_path(), recording.as_path()] {
        let left = json("analyze", "hung-for-long", &["--baseline", baseline.to_str().unwrap()]);
        assert_eq!(open(&left), 0, "{}", baseline.display());
        assert!(left["systems"][0]["exceptions"].to_string().contains("baseline"));
    }
    // What was not there before is still reported.
    let other = json("analyze", "stream-faults", &["--baseline", report.to_str().unwrap()]);
    assert!(open(&other) > 0);
}

#[test]
fn a_part_of_a_recording_is_a_recording() {
    let folder = tempfile::tempdir().unwrap();
    let file = |name: &str| folder.path().join(name).to_str().unwrap().to_owned();
    let (range, case) = (file("range.ndjson.zst"), file("case.ndjson.zst"));
    let epochs = |path: &str| {
        let report = json("analyze", path, &[]);
        let epochs = report["systems"][0]["epochs"].as_array().unwrap().clone();
        epochs.iter().map(|epoch| epoch["digest"].clone()).collect::<Vec<_>>()
    };
    let whole = epochs("stream-faults");
    let (code, text) =
        run("cut", "stream-faults", &["--to", "2026-12-17T12:19:10Z", "--out", &range]);
    assert_eq!(code, Some(0), "{text}");
    assert_eq!(epochs(&range), whole[..2], "the recorded bytes are the same");

    let report = json("analyze", "stream-faults", &[]);
    let findings = report["systems"][0]["findings"].as_array().unwrap();
    let lost = findings.iter().find(|finding| finding["code"] == "JETSTREAM_008").unwrap();
    let finding = ["--finding", lost["id"].as_str().unwrap(), "--out", &case];
    let (code, text) = run("cut", "stream-faults", &finding);
    assert_eq!(code, Some(0), "{text}");
    assert!(epochs(&case).len() < whole.len(), "{text}");
    let again = json("analyze", &case, &[]);
    let again = again["systems"][0]["findings"].as_array().unwrap();
    assert!(again.iter().any(|finding| finding["fingerprint"] == lost["fingerprint"]));
    // Nothing is replaced.
    assert_eq!(run("cut", "stream-faults", &finding).0, Some(2));
}

#[test]
fn another_set_of_rules_shows_what_it_changes() {
    let folder = tempfile::tempdir().unwrap();
    let own = hindsight().unwrap();
    let own = own.to_str().unwrap();
    let (code, text) = run("test", "hung-server", &["--compare", own]);
    assert_eq!(code, Some(0), "{text}");
    assert!(text.contains("0 gained, 0 lost, 0 changed in 1 recordings"), "{text}");

    let mut report = json("analyze", "hung-server", &[]);
    let findings = report["systems"][0]["findings"].as_array_mut().unwrap();
    let missing = findings.remove(0);
    findings[0]["severity"] = "info".into();
    fs::write(folder.path().join("hung-server.json"), report.to_string()).unwrap();
    let (code, text) = run("test", "hung-server", &["--compare", folder.path().to_str().unwrap()]);
    assert_eq!(code, Some(1), "{text}");
    assert!(text.contains(&format!("gained   {}", missing["code"].as_str().unwrap())), "{text}");
    assert!(
        text.contains("severity: info, now") && text.contains("1 gained, 0 lost, 1 changed"),
        "{text}"
    );
}
