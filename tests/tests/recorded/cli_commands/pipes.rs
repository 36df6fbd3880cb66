//! A reader that closes the pipe early changes no exit code.

use std::process::Stdio;

use nats_hindsight_tests::recording::fixtures;

use super::support::{EVEN, command, epoch, folder};

/// The exit code and standard error of a run, once with a reader and once with a closed pipe.
fn with_and_without_reader(args: &[&str]) -> [(Option<i32>, String); 2] {
    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    [Stdio::null(), writer.into()].map(|stdout| {
        let output =
            command(&[]).args(args).current_dir(fixtures()).stdout(stdout).output().unwrap();
        (output.status.code(), String::from_utf8(output.stderr).unwrap())
    })
}

#[test]
fn findings_fail_the_pipeline_in_every_format() {
    let formats = "text json html markdown jsonl csv sarif junit github prometheus";
    for format in formats.split(' ') {
        let args = ["analyze", "hung-server", "--fail-on", "critical", "--format", format];
        let [read, closed] = with_and_without_reader(&args);
        assert_eq!(read.0, Some(1), "{format}");
        assert_eq!(closed, read, "{format}");
    }
}

#[test]
fn every_other_exit_code_survives_too() {
    let (incomplete, empty) = (folder(&[epoch(0, EVEN).incomplete()]), folder(&[]));
    let (incomplete, empty) = (incomplete.path().to_str().unwrap(), empty.path().to_str().unwrap());
    let cases = folder(&[]);
    std::fs::create_dir(cases.path().join("SERVER_002")).unwrap();
    let wrong = "about = 'Wrong on purpose.'\nfixture = 'healthy'\nepoch = 0\n\
                 [[expect]]\nsubject = 'A'\nverdicts = ['finding']\n";
    std::fs::write(cases.path().join("SERVER_002/fires_never.toml"), wrong).unwrap();
    for (args, code) in [
        (&["analyze", "healthy"][..], 0),
        (&["analyze", "hung-server", "--report", "json=/dev/stdout"], 1),
        (&["analyze", incomplete, "--fail-on", "never", "--require-coverage"], 4),
        (&["analyze", empty], 3),
        (&["inspect", empty], 3),
        (&["test", cases.path().to_str().unwrap(), "--recordings", "."], 1),
    ] {
        let [read, closed] = with_and_without_reader(args);
        assert_eq!(read.0, Some(code), "{args:?}: {}", read.1);
        assert_eq!(closed, read, "{args:?}");
    }
}
