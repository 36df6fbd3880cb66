//! Every file is accounted for, and packing or unpacking one changes nothing.

use std::collections::BTreeMap;
use std::fs;

use nats_hindsight_analyzer::report::{FileState, Input};
use nats_hindsight_render::{html, json, markdown, text};
use nats_hindsight_tests::bundles::{bundles, sorted_entries};
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::verdicts::Judged;

use super::{folder, judge, judge_folder, only_system, printed, unzipped, zipped};
use crate::cli_commands::support::hindsight;

const CONFIG: &str = "port: 4222\nhttp_port: 8222\njetstream {\n  store_dir: /data\n}\n\
                      authorization {\n  user: app\n  password: \"sw0rdfish\"\n}\n";

type Files = Vec<(String, Vec<u8>)>;

/// The snapshots of a recording in which nothing is wrong.
fn healthy() -> Files {
    let files = sorted_entries(&fixtures().join("healthy")).into_iter();
    let snapshots = files.filter(|file| file.extension().is_some_and(|it| it == "zst"));
    snapshots
        .enumerate()
        .map(|(at, file)| (format!("{at}.ndjson.zst"), fs::read(file).unwrap()))
        .collect()
}

fn beside_healthy(name: &str, bytes: &[u8]) -> Files {
    [healthy(), vec![(name.to_owned(), bytes.to_vec())]].concat()
}

/// What became of each file, by the end of its path.
pub(super) fn states(judged: &Judged) -> BTreeMap<&str, FileState> {
    let files = judged.report.inputs.iter().flat_map(Input::files);
    files.map(|file| (file.path.rsplit(['/', ' ']).next().unwrap(), file.outcome.state)).collect()
}

fn is_all_clear(judged: &Judged) -> bool {
    only_system(judged).headline.says.to_string().starts_with("No problems found")
}

/// An archive whose only entry says that it is encrypted.
fn encrypted() -> Vec<u8> {
    let mut zip = zipped(&[("varz.json", "{}")]);
    let directory = zip.windows(4).rposition(|it| it == b"PK\x01\x02").unwrap();
    for flags in [6, directory + 8] {
        zip[flags] |= 1;
    }
    zip
}

#[test]
fn evidence_that_was_not_read_rules_out_an_all_clear() {
    assert!(is_all_clear(&judge(&healthy())));
    let cases: [(&[u8], &str); 5] = [
        (b"7z\xbc\xaf\x27\x1c\0\x04", "7z"),
        (b"Rar!\x1a\x07\x01\0", "RAR"),
        (&encrypted(), "encrypted"),
        (b"PK\x03\x04 and no more", "archive"),
        (b"{'server_id': 'NAB', 'server_name': 'a1'}", "Python"),
    ];
    for (bytes, cause) in cases {
        let judged = judge(&beside_healthy("sent", bytes));
        let files = judged.report.inputs.iter().flat_map(Input::files);
        let unread: Vec<_> =
            files.filter(|file| file.outcome.state == FileState::NotRead).collect();
        assert!(matches!(unread[..], [one] if one.outcome.what.contains(cause)), "{unread:?}");
        let headline = &only_system(&judged).headline;
        assert!(!is_all_clear(&judged) && !headline.complete, "{cause}");
        assert!(text::overview(&judged.report, false, 80).contains("1 not read"), "{cause}");
    }
}

#[test]
fn an_error_in_the_input_rules_out_an_all_clear() {
    let error = "$ nats stream ls\nnats: error: could not list streams: JetStream system temporarily unavailable (10008)\n";
    let judged = judge(&beside_healthy("terminal.txt", error.as_bytes()));
    let finding = &only_system(&judged).findings[0];
    assert!(
        finding.details["err_code"] == 10_008
            && finding.evidence[0].path.ends_with("terminal.txt:2")
    );
    assert!(!is_all_clear(&judged));
}

#[test]
fn other_files_are_only_listed_and_litter_is_not() {
    let word = zipped(&[("[Content_Types].xml", "<Types/>"), ("word/document.xml", "<w/>")]);
    let others: [(&str, &[u8]); 8] = [
        ("screen.json", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"),
        ("notes.docx", &word),
        ("notes.txt", b"It began on Monday."),
        ("nats.conf", CONFIG.as_bytes()),
        ("empty.json", b""),
        (".DS_Store", b"\0\0\0\x01Bud1\0\0\0\0"),
        ("._0.ndjson.zst", b"\0\x05\x16\x07\0\x02\0\0Mac OS X"),
        (".git/HEAD", b"ref: refs/heads/main\n"),
    ];
    let files = [healthy(), others.map(|(name, bytes)| (name.to_owned(), bytes.to_vec())).to_vec()]
        .concat();
    for judged in [judge(&files), judge(&[("ticket.zip", zipped(&files))])] {
        let ignored = states(&judged).into_iter().filter(|(_, state)| *state != FileState::Read);
        let listed = ["empty.json", "notes.docx", "notes.txt", "screen.json"];
        assert_eq!(ignored.collect::<Vec<_>>(), listed.map(|name| (name, FileState::Ignored)));
        assert!(is_all_clear(&judged));
        let report = &judged.report;
        assert!(text::render(report, false).contains("a configuration of nats-server"));
        for shown in [
            text::render(report, false),
            json::render(report),
            html::render(report),
            markdown::render(report),
        ] {
            assert!(!shown.contains("sw0rdfish"));
        }
    }
}

#[cfg(unix)]
#[test]
fn links_that_are_not_followed_are_listed() {
    let (ticket, elsewhere) = (folder(&healthy()), folder(&[("more", "")]));
    let link = |name: &str, to: &std::path::Path| {
        std::os::unix::fs::symlink(to, ticket.path().join(name)).unwrap();
    };
    link("circle", ticket.path());
    link("elsewhere", elsewhere.path());
    link("broken", &ticket.path().join("gone"));
    let judged = judge_folder(&ticket);
    let states = states(&judged);
    assert_eq!(
        ["circle", "elsewhere", "broken"].map(|name| states[name]),
        [FileState::Ignored, FileState::NotRead, FileState::NotRead]
    );
}

#[test]
fn an_unpacked_archive_gives_the_report_of_the_archive() {
    let name = "jetstream_faults/epoch-001.zip";
    let packed = judge(&[("audit.zip", fs::read(bundles().join(name)).unwrap())]);
    let below = |folder: &str| -> Files {
        unzipped(name)
            .into_iter()
            .map(|(path, bytes)| (path.replacen("capture/", folder, 1), bytes))
            .collect()
    };
    let forms = [
        below("capture/"),
        below("renamed/"),
        vec![("ticket.zip".to_owned(), zipped(&below("a/b/capture/")))],
    ];
    for files in forms {
        let unpacked = judge(&files);
        assert_eq!(
            json::render(only_system(&unpacked)),
            json::render(only_system(&packed)),
            "{}",
            files[0].0
        );
        assert_eq!(states(&unpacked).into_values().collect::<Vec<_>>(), [FileState::Read]);
    }
}

#[test]
fn a_file_beside_a_run_in_its_archive_is_read() {
    let output = ("info.txt".to_owned(), printed("troubled/stream-info-JOBS.txt").into_bytes());
    let judged = judge(&[(
        "ticket.zip",
        zipped(&[unzipped("healthy/epoch-000.zip"), vec![output]].concat()),
    )]);
    assert_eq!(states(&judged).into_keys().collect::<Vec<_>>(), ["info.txt", "ticket.zip"]);
    assert!(super::findings(&judged).contains("JETSTREAM_003 JOBS"));
}

#[test]
fn an_unpacked_snapshot_gives_the_report_of_the_snapshot() {
    let unpacked = |save: fn(String) -> Vec<u8>| -> Files {
        let text = |bytes: &[u8]| String::from_utf8(zstd::decode_all(bytes).unwrap()).unwrap();
        healthy()
            .into_iter()
            .map(|(name, bytes)| (name.replace(".zst", ""), save(text(&bytes))))
            .collect()
    };
    let by_powershell = |text: String| {
        format!("\u{feff}{}", text.replace('\n', "\r\n"))
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect()
    };
    let packed = judge(&healthy());
    for files in [unpacked(String::into_bytes), unpacked(by_powershell)] {
        let judged = judge(&files);
        assert!(judged.log == packed.log && judged.report.problems.is_empty());
    }
}

#[test]
fn the_commands_name_what_they_did_not_read() {
    let ticket = folder(&beside_healthy("logs.7z", b"7z\xbc\xaf\x27\x1c\0\x04"));
    let path = ticket.path();
    assert!(hindsight(&[&"inspect", &path]).stdout.contains("logs.7z"));
    assert!(hindsight(&[&"analyze", &path, &"--full"]).stdout.contains("logs.7z"));
    assert_eq!(hindsight(&[&"analyze", &path, &"--require-coverage"]).code, 4);
    let nothing =
        folder(&[("screen.png", &b"\x89PNG\r\n\x1a\n"[..]), ("notes.txt", b"It began on Monday.")]);
    let refused = hindsight(&[&"analyze", &nothing.path()]);
    assert_eq!(refused.code, 3);
    assert!(refused.stdout.contains("screen.png") && refused.stdout.contains("notes.txt"));
}

#[test]
fn a_report_beside_the_recording_is_not_evidence_and_can_be_replaced() {
    let ticket = folder(&healthy());
    for format in ["json", "html", "text", "markdown", "json"] {
        let target = format!("{format}={}", ticket.path().join(format).display());
        let ran = hindsight(&[&"analyze", &ticket.path(), &"--report", &target]);
        assert!(
            ran.stdout.starts_with("No problems found"),
            "{format}: {}{}",
            ran.stdout,
            ran.stderr
        );
    }
}
