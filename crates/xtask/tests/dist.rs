//! The packages, installed outside the checkout. `HINDSIGHT_DIST_PROFILE` names the profile; the default is `dev`.

#![cfg(target_os = "linux")]
#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use nats_hindsight_testkit::workspace_root;
use tempfile::TempDir;

fn run(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Builds and checks the packages, and returns the prefix at which each is installed.
fn installed(options: &[&str]) -> (TempDir, [PathBuf; 2]) {
    let folder = tempfile::tempdir().unwrap();
    let profile = std::env::var("HINDSIGHT_DIST_PROFILE").unwrap_or_else(|_| "dev".to_owned());
    let dist = ["dist", "--profile", &profile, "--out"];
    run(Command::new(env!("CARGO_BIN_EXE_xtask")).args(dist).arg(folder.path()).args(options));
    let install = "sha256sum --check *.sha256 && mkdir local && tar -xzf *.tar.gz -C local --strip-components 1 \
                   && dpkg-deb --extract *.deb root";
    run(Command::new("sh").args(["-c", install]).current_dir(&folder));
    let prefixes = ["local", "root/usr"].map(|prefix| folder.path().join(prefix));
    (folder, prefixes)
}

fn program(prefix: &Path, name: &str) -> Command {
    let mut command = Command::new(prefix.join("bin").join(name));
    command.env_clear().current_dir(prefix);
    command
}

#[test]
#[ignore = "long: builds the packages"]
fn an_installed_hindsight_judges_a_recording() {
    let (_folder, prefixes) = installed(&[]);
    for (prefix, path) in prefixes.iter().zip(["=/usr/local/bin/hindsight", "=/usr/bin/hindsight"])
    {
        let report = run(program(prefix, "hindsight").args(["analyze", "--example"]));
        assert!(
            report.starts_with("a3 was hung or cut off, so service billing was down."),
            "{report}"
        );
        for (file, words) in [
            ("share/man/man1/hindsight-redact.1", "pseudonym"),
            ("share/bash-completion/completions/hindsight", "analyze"),
            ("share/doc/nats-hindsight/THIRD-PARTY-LICENSES.txt", "==== async-nats v"),
            ("lib/systemd/system/hindsight-collect.service", path),
        ] {
            assert!(fs::read_to_string(prefix.join(file)).unwrap().contains(words), "{file}");
        }
    }
}

#[test]
#[ignore = "long: builds DataFusion and the packages"]
fn an_installed_hindsight_query_answers() {
    let (_folder, prefixes) = installed(&["--query"]);
    for prefix in prefixes {
        let question =
            ["--format", "csv", "SELECT count(DISTINCT told_by) AS servers FROM servers"];
        let answer = run(program(&prefix, "hindsight-query")
            .arg(workspace_root().join("fixtures/healthy"))
            .args(question));
        assert_eq!(answer, "servers\n3\n");
    }
}
