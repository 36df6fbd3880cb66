//! The keys of the files that users write, and the names that options take.
//!
//! A build refuses an unknown name with the list of those it knows, so the items are read from its
//! error messages.

use std::fs;
use std::net::TcpListener;
use std::process::{Command, Output};

use super::{Build, Examined, Items, entries};

/// The tables of `hindsight.toml`: how items name them, and their header.
const TABLES: [(&str, &str); 9] = [
    ("", ""),
    ("checks.*.", "[checks.SERVER_007]"),
    ("accepted.", "[[accepted]]"),
    ("retired.", "[[retired]]"),
    ("may_be_zero.", "[[may_be_zero]]"),
    ("allowed_mix.", "[[allowed_mix]]"),
    ("inventory.", "[inventory]"),
    ("inventory.clusters.*.", "[inventory.clusters.A]"),
    ("inventory.services.", "[[inventory.services]]"),
];

/// So unlike any real name that the error lists all names instead of suggesting one.
const UNKNOWN: &str = "zzzzzz";

/// The keys of configurations, own checks and cases.
pub(super) fn of_files(build: &Build) -> Examined<Items> {
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let (file, case) = (folder.join("a.toml"), folder.join("SERVER_007/fires_always.toml"));
    let mut items = Items::new();
    for (table, header) in TABLES {
        fs::write(&file, format!("{header}\n{UNKNOWN} = 1"))?;
        let command = build.command(&[&"analyze", &"fixtures/tie", &"--config", &file]);
        items.extend(choices(&format!("config {table}"), command)?);
    }
    fs::write(&file, format!("{UNKNOWN} = 1"))?;
    items.extend(choices("own-check ", build.command(&[&"checks", &"--own-checks", &folder]))?);
    // The help does not name this variable.
    if !build.command(&[&"checks"]).env("HINDSIGHT_OWN_CHECKS", folder).output()?.status.success() {
        items.insert("variable HINDSIGHT_OWN_CHECKS".to_owned());
    }
    fs::remove_file(file)?;
    fs::create_dir(folder.join("SERVER_007"))?;
    for (table, header) in [("", ""), ("expect.", "[[expect]]")] {
        fs::write(&case, format!("{header}\n{UNKNOWN} = 1"))?;
        let command = build.command(&[&"test", &folder, &"--recordings", &"fixtures"]);
        items.extend(choices(&format!("case {table}"), command)?);
    }
    Ok(items)
}

/// The names that `--limit` and `--with` take.
pub(super) fn of_options(build: &Build) -> Examined<Items> {
    let limit = format!("--limit={UNKNOWN}=1");
    let mut items = choices("limit ", build.command(&[&"analyze", &"fixtures/tie", &limit]))?;
    // The option is refused before the collector connects.
    let silent = TcpListener::bind("127.0.0.1:0")?;
    let server = format!("--server=nats://{}", silent.local_addr()?);
    let collect = build.command(&[&"collect", &server, &"--dry-run", &"--with", &UNKNOWN]);
    items.extend(choices("endpoint ", collect)?);
    Ok(items)
}

/// The names that a command offers in place of an unknown one.
fn choices(prefix: &str, mut command: Command) -> Examined<Items> {
    let Output { stdout, stderr, .. } = command.output()?;
    let message = String::from_utf8([stdout, stderr].concat())?;
    let introductions = ["choose from ", "one of ", "expected "];
    let names =
        introductions.iter().find_map(|before| message.split_once(before)?.1.lines().next());
    let names = names.ok_or_else(|| format!("{command:?} lists no choices: {message}"))?;
    let names = names.split([',', ' ', '`']).filter(|name| !["", "or"].contains(name));
    Ok(names.map(|name| format!("{prefix}{name}")).collect())
}

/// The edits that cases can make, with their parameters, as the cases of the source tree use them.
pub(super) fn edits(build: &Build) -> Examined<Items> {
    let mut items = Items::new();
    for check in entries(&build.source.join("tests/cases"))?.iter().filter(|path| path.is_dir()) {
        for path in entries(check)? {
            let case: toml::Table = toml::from_str(&fs::read_to_string(path)?)?;
            let edits = case.get("edit").and_then(toml::Value::as_array).into_iter().flatten();
            for edit in edits.filter_map(toml::Value::as_table) {
                let name = edit.get("do").and_then(toml::Value::as_str).unwrap_or_default();
                items.insert(format!("edit \"{name}\""));
                let parameters =
                    edit.keys().filter(|key| !["do", "epochs"].contains(&key.as_str()));
                items.extend(parameters.map(|key| format!("edit \"{name}\" {key}")));
            }
        }
    }
    Ok(items)
}
