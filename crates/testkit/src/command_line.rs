//! The command line of a program, read from its `--help`, as one line per item.
//!
//! The lists in `tests/released` are written with it, and both workspaces compare their program
//! with those lists.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, Output};

use crate::error::{KitError, Result, io};

/// Commands without a help text of their own.
const DELEGATING: [&str; 2] = ["help", "query"];

/// The commands, flags, options, values, defaults, environment variables and exit codes.
pub fn offered(program: &Path) -> Result<BTreeSet<String>> {
    let (mut items, mut pending) = (BTreeSet::new(), vec![Vec::<String>::new()]);
    while let Some(command) = pending.pop() {
        let output = help(program, &command)?;
        if !output.status.success() {
            return Err(KitError::Plan(format!("{command:?} has no help: {output:?}")));
        }
        for (kind, rest) in read(&String::from_utf8_lossy(&output.stdout)) {
            let words = [&command[..], std::slice::from_ref(&rest)].concat();
            items.insert(format!("{kind} {}", words.join(" ")));
            if kind == "command" && !DELEGATING.contains(&rest.as_str()) {
                pending.push(words);
            }
        }
    }
    Ok(items)
}

/// The items of a released list that are neither in `offered` nor accepted as a hidden alias.
pub fn lost<'a>(program: &Path, released: &'a str, offered: &BTreeSet<String>) -> Vec<&'a str> {
    let items = released.lines().filter(|line| !line.starts_with('#'));
    items.filter(|item| !offered.contains(*item) && !is_accepted(program, item)).collect()
}

/// With `--help` at the end, the program checks the arguments and does nothing else.
fn is_accepted(program: &Path, item: &str) -> bool {
    let (kind, arguments) = match item.split_once(' ') {
        Some((kind @ ("command" | "flag" | "value"), rest)) => (kind, rest.to_owned()),
        Some((kind @ "option", rest)) => (kind, format!("{rest}=x")),
        _ => return false,
    };
    let arguments: Vec<String> = arguments.split(' ').map(str::to_owned).collect();
    help(program, &arguments).is_ok_and(|output| {
        output.status.success()
            || kind == "option" && output.stderr.starts_with(b"error: invalid value")
    })
}

fn help(program: &Path, arguments: &[String]) -> Result<Output> {
    let mut command = Command::new(program);
    command.args(arguments).arg("--help").env_remove("CLICOLOR_FORCE");
    command.output().map_err(io("cannot ask a program for its help"))
}

/// The kind and the text of each item in the help of one command.
fn read(help: &str) -> Vec<(&'static str, String)> {
    let (mut items, mut entries) = (Vec::new(), Vec::<Vec<&str>>::new());
    let (mut heading, mut is_past_options) = ("", false);
    for line in help.lines().filter(|line| !line.trim().is_empty()) {
        let indent = line.len() - line.trim_start().len();
        let first = line.split_whitespace().next().unwrap_or_default();
        match indent {
            0 => {
                heading = line;
                is_past_options |= line.starts_with("Example");
            }
            2 if heading == "Commands:" => items.push(("command", first.to_owned())),
            2 if heading.starts_with("Exit codes") => items.push(("exit", first.to_owned())),
            _ if is_past_options || heading == "Commands:" => {}
            2 | 6 if first.starts_with(['-', '<', '[']) => entries.push(vec![line.trim()]),
            _ => entries.last_mut().into_iter().for_each(|entry| entry.push(line.trim())),
        }
    }
    items.extend(entries.iter().flat_map(|entry| argument(entry)));
    items
}

/// The items of one argument. Its first line starts like `-s, --server <URL>`.
fn argument(lines: &[&str]) -> Vec<(&'static str, String)> {
    let usage = lines[0].split("  ").next().unwrap_or_default();
    let names: Vec<&str> = usage.split([' ', ',']).filter(|word| word.starts_with('-')).collect();
    let kind = if usage.contains('<') { "option" } else { "flag" };
    let mut items: Vec<_> = names.iter().map(|name| (kind, (*name).to_owned())).collect();
    let text = lines.join(" ");
    let note = |label: &str| Some(text.split_once(label)?.1.split_once(']')?.0);
    let of_it =
        |value: &str| names.last().map_or(value.to_owned(), |name| format!("{name} {value}"));
    let described = lines.iter().skip_while(|line| **line != "Possible values:");
    let described = described.filter_map(|line| line.strip_prefix("- ")?.split(':').next());
    let listed = note("[possible values: ").into_iter().flat_map(|values| values.split(", "));
    items.extend(described.chain(listed).map(|value| ("value", of_it(value))));
    // A default of several words is a description.
    let default = note("[default: ").filter(|value| !value.contains(' '));
    items.extend(default.map(|value| ("default", of_it(value))));
    let variable = note("[env: ").and_then(|variable| variable.split('=').next());
    items.extend(variable.map(|name| ("variable", name.to_owned())));
    items
}
