//! `cargo xtask new-check` and its tutorial, `docs/writing-a-check.md`: a test follows the page
//! literally in a copy of the workspace.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use nats_hindsight_testkit::{Checkout, workspace_root};

/// A task that the page gives its reader.
#[derive(Debug)]
enum Task {
    /// Type a command, which prints this. `...` stands for any text between.
    Type { command: String, printed: String },
    /// Write a file.
    Write { path: String, text: String },
}

/// The tasks of a page in order: console blocks, and blocks after the name of a file.
fn tasks(page: &str) -> Vec<Task> {
    let mut tasks = Vec::new();
    let mut rest = page;
    while let Some((before, block)) = rest.split_once("\n```") {
        let (kind, block) = block.split_once('\n').unwrap();
        let (text, after) = block.split_once("```\n").unwrap();
        let named = before.trim_end().lines().last().unwrap_or_default();
        if kind == "console" {
            let (command, printed) = text.split_once('\n').unwrap();
            let command = command.strip_prefix("$ ").unwrap().to_owned();
            tasks.push(Task::Type { command, printed: printed.to_owned() });
        } else if let Some(path) = named.strip_prefix('`').and_then(|name| name.strip_suffix('`')) {
            tasks.push(Task::Write { path: path.to_owned(), text: text.to_owned() });
        }
        rest = after;
    }
    tasks
}

/// Runs a command of the page in a copy. The binary of this build replaces `cargo xtask`.
fn run_typed(checkout: &Checkout, command: &str) -> String {
    let words: Vec<&str> = command.split(' ').collect();
    let output = match words.as_slice() {
        ["cargo", "xtask", arguments @ ..] => xtask(checkout.root(), arguments),
        ["cargo", "test", arguments @ ..] => {
            let mut command = checkout.cargo();
            command.args(["test", "--offline"]).args(arguments).output().unwrap()
        }
        _ => panic!("the page says to type {command}"),
    };
    let printed = [output.stdout, output.stderr].concat();
    // The page shows paths from the root of the workspace.
    let printed = String::from_utf8(printed).unwrap();
    let root = checkout.root().join("tests/../");
    let root = root.to_string_lossy();
    printed.replace(root.as_ref(), "").replace(&format!("{}/", checkout.root().display()), "")
}

fn xtask(root: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
    command.args(arguments).arg("--root").arg(root).output().unwrap()
}

/// Every line on the page must be printed, in this order. `...` stands for any lines, and at the
/// end of a line for any rest.
fn assert_printed(command: &str, printed: &str, shown: &str) {
    let mut lines = printed.lines();
    for wanted in shown.lines().filter(|line| *line != "...") {
        let fits = |line: &str| match wanted.strip_suffix("...") {
            Some(begin) => line.starts_with(begin),
            None => line == wanted,
        };
        assert!(lines.any(fits), "after `{command}` the page shows\n{wanted}\nbut not:\n{printed}");
    }
}

#[test]
#[ignore = "long: builds a copy of our crates"]
fn following_the_page_gives_a_working_check() {
    let checkout = Checkout::new().unwrap();
    let page = fs::read_to_string(workspace_root().join("docs/writing-a-check.md")).unwrap();
    let tasks = tasks(&page);
    let written = tasks.iter().filter(|task| matches!(task, Task::Write { .. })).count();
    assert_eq!((tasks.len(), written), (8, 5), "{tasks:#?}");
    for task in tasks {
        match task {
            Task::Type { command, printed } => {
                assert_printed(&command, &run_typed(&checkout, &command), &printed);
            }
            Task::Write { path, text } => {
                let path = checkout.root().join(path);
                assert!(path.is_file(), "new-check did not make {}", path.display());
                fs::write(path, text).unwrap();
            }
        }
    }
    // Code on the page is formatted like the sources.
    let formatted = checkout.cargo().args(["fmt", "--all", "--check"]).output().unwrap();
    assert!(formatted.status.success(), "{}", String::from_utf8_lossy(&formatted.stdout));
}

/// A copy of the files that `new-check` reads.
fn sources() -> tempfile::TempDir {
    let copy = tempfile::tempdir().unwrap();
    copy_folder(&workspace_root().join(CHECKS), &copy.path().join(CHECKS));
    copy
}

const CHECKS: &str = "crates/checks/src";

fn copy_folder(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let to = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_folder(&entry.path(), &to);
        } else {
            fs::copy(entry.path(), to).unwrap();
        }
    }
}

#[test]
fn a_new_family_is_made_only_when_asked_for() {
    let copy = sources();
    let check = ["new-check", "weather", "storm-coming", "--code", "HINT_901"];
    let refused = xtask(copy.path(), &check);
    assert_eq!(refused.status.code(), Some(1));
    let stderr = String::from_utf8(refused.stderr).unwrap();
    assert!(stderr.contains("there is no family weather (there are "), "{stderr}");
    assert!(stderr.contains("add --new-family to make it"), "{stderr}");
    assert!(!copy.path().join(CHECKS).join("weather").exists());

    let made = xtask(copy.path(), &[&check[..], &["--new-family"]].concat());
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    let read = |name: &str| fs::read_to_string(copy.path().join(CHECKS).join(name)).unwrap();
    assert!(read("lib.rs").contains("pub mod weather;"));
    assert!(read("lib.rs").contains("weather::CHECKS"));
    assert!(read("weather/mod.rs").contains("mod hint_901_storm_coming;"));
    assert!(read("weather/mod.rs").contains("&[&hint_901_storm_coming::CHECK];"));
    assert!(read("weather/hint_901_storm_coming.rs").contains("slug: \"storm-coming\""));
}

#[test]
fn existing_files_are_never_overwritten() {
    let copy = sources();
    let before = fs::read_to_string(copy.path().join(CHECKS).join("server/mod.rs")).unwrap();
    for (arguments, wanted) in [
        (&["server", "clock-skew"][..], "the slug clock-skew is taken by HINT_003"),
        (&["server", "clock-off", "--code", "HINT_003"], "HINT_003 is taken by clock-skew"),
        (&["server", "Clock"], "is no slug"),
        (&["server", "clock-off", "--code", "SERVER"], "is no code"),
        (&["../checks/server", "clock-off"], "is no family"),
    ] {
        let refused = xtask(copy.path(), &[&["new-check"], arguments].concat());
        let stderr = String::from_utf8(refused.stderr).unwrap();
        assert_eq!(refused.status.code(), Some(1), "{arguments:?} {stderr}");
        assert!(stderr.starts_with("error: ") && stderr.contains(wanted), "{arguments:?} {stderr}");
    }
    let cases = copy.path().join("tests/cases/HINT_902");
    fs::create_dir_all(&cases).unwrap();
    fs::write(cases.join("fires_when_it_should.toml"), "mine").unwrap();
    let refused = xtask(copy.path(), &["new-check", "server", "clock-off", "--code", "HINT_902"]);
    let stderr = String::from_utf8(refused.stderr).unwrap();
    assert!(stderr.contains("fires_when_it_should.toml is already there"), "{stderr}");
    let after = fs::read_to_string(copy.path().join(CHECKS).join("server/mod.rs")).unwrap();
    assert_eq!(before, after);
}
