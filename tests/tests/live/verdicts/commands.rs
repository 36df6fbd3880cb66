//! Every `nats` command that a step or the page of a check recommends is one that the tool accepts.

use std::collections::BTreeSet;
use std::fs;
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use nats_hindsight_testkit::workspace_root;

use super::nats;

/// The commands in backticks in the pages and the code below a folder.
fn recommended(folder: &Path, commands: &mut BTreeSet<String>) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            recommended(&path, commands);
        } else if path.extension().is_some_and(|ending| ending == "md" || ending == "rs") {
            commands.extend(commands_in(&fs::read_to_string(&path).unwrap()));
        }
    }
}

fn commands_in(text: &str) -> Vec<String> {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with("//"));
    // A command may be wrapped, in Markdown and in a string. Steps fill in numbers.
    let words = lines.flat_map(str::split_whitespace).filter(|word| *word != "\\");
    let text = words.collect::<Vec<_>>().join(" ");
    let command = |rest: &str| {
        let words = rest.split('`').next().unwrap().split(' ');
        words
            .map(|word| if word.starts_with('{') { "3" } else { word })
            .collect::<Vec<_>>()
            .join(" ")
    };
    text.split("`nats ").skip(1).map(command).collect()
}

/// Runs a command against a port that hangs up. The tool connects only after it has accepted all arguments, which
/// `--help` would not show: it skips the check of values.
fn try_command(command: &str) -> Result<(), String> {
    let (listener, folder) =
        (TcpListener::bind("127.0.0.1:0").unwrap(), tempfile::tempdir().unwrap());
    let (address, connected) = (listener.local_addr().unwrap(), AtomicBool::new(false));
    let arguments: Vec<&str> = command.split(' ').collect();
    thread::scope(|scope| {
        let connected = &connected;
        scope.spawn(move || {
            let connection = listener.accept();
            connected.store(connection.is_ok(), Ordering::SeqCst);
        });
        let output = nats(&format!("nats://{address}"), folder.path(), &arguments);
        if connected.load(Ordering::SeqCst) {
            return Ok(());
        }
        // Ends the thread that still waits.
        drop(TcpStream::connect(address));
        let error = String::from_utf8_lossy(&output.stderr);
        Err(format!("nats {command}: {}", error.lines().next().unwrap_or_default()))
    })
}

#[test]
fn the_nats_tool_accepts_every_recommended_command() {
    let mut commands = BTreeSet::new();
    for sources in ["crates/verdict/src", "crates/checks/src", "crates/analyzer/src"] {
        recommended(&workspace_root().join(sources), &mut commands);
    }
    assert!(commands.contains("stream edit STREAM --replicas=3"), "{commands:#?}");
    assert!(commands.len() >= 15, "{commands:#?}");
    let refused: Vec<String> = commands.iter().filter_map(|one| try_command(one).err()).collect();
    assert!(refused.is_empty(), "{refused:#?}");
}

#[test]
fn a_wrong_subcommand_flag_or_value_is_noticed() {
    let wrong =
        ["stream cluster heal", "events --js-errors", "server report connections --sort pending"];
    for command in wrong {
        assert!(try_command(command).is_err(), "{command}");
    }
}
