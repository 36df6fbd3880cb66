//! The commands, flags and arguments of the `nats` tool, as the tool itself describes them.

use std::collections::BTreeSet;
use std::net::{TcpListener, TcpStream};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use nats_hindsight_testkit::nats_binary;
use serde::Deserialize;
use serde_json::Value;

use crate::verdicts::nats;

/// The groups whose commands connect to a server before they do anything else.
const CONNECTING: [&str; 8] =
    ["account", "consumer", "events", "kv", "object", "server", "service", "stream"];

/// Commands of those groups that work on their own.
const LOCAL: [&str; 4] =
    ["server check credential", "server generate", "server mappings", "server passwd"];

/// The tool, or one of its commands.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Tool {
    name: String,
    aliases: Vec<String>,
    flags: Vec<Flag>,
    args: Vec<Argument>,
    commands: Vec<Tool>,
    /// Has the values of flags that take one of a list.
    schema: Value,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Flag {
    name: String,
    short: Option<u32>,
    boolean: bool,
    negatable: bool,
    required: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Argument {
    required: bool,
    cumulative: bool,
}

/// A command line that fits the model.
#[derive(Debug, Default)]
pub(super) struct Parsed {
    /// The command by its full name, such as `stream info`.
    pub(super) path: String,
    pub(super) flags: BTreeSet<String>,
    pub(super) has_alias: bool,
    /// Whether it only names a command, or has a placeholder where the tool may want a number.
    is_sketch: bool,
}

impl Parsed {
    /// Whether the tool would go on to connect.
    pub(super) fn can_be_tried(&self) -> bool {
        let group = self.path.split(' ').next().unwrap_or_default();
        !self.is_sketch && CONNECTING.contains(&group) && !LOCAL.contains(&self.path.as_str())
    }
}

/// Whether a word stands for a value: `STREAM`, `{stream}`, `$name` or `…`.
fn is_placeholder(word: &str) -> bool {
    let is_upper = word.contains(char::is_uppercase) && !word.contains(char::is_lowercase);
    is_upper || word.contains(['{', '$', '…']) || word == "..."
}

impl Tool {
    pub(super) fn introspect() -> Self {
        let home = tempfile::tempdir().unwrap();
        let mut command = Command::new(nats_binary().unwrap());
        let output = command.env_clear().env("HOME", home.path()).arg("--fisk-introspect");
        let mut tool: Self = serde_json::from_slice(&output.output().unwrap().stdout).unwrap();
        // The model leaves out what every program of its library has.
        let built_in = |name: &str| Flag { name: name.into(), boolean: true, ..Flag::default() };
        tool.flags.extend(["help", "version"].map(built_in));
        tool
    }

    /// Reads the words behind `nats`.
    pub(super) fn parse(&self, words: &[String]) -> Result<Parsed, String> {
        let (mut chain, mut parsed) = (vec![self], Parsed::default());
        let (mut words, mut arguments, mut has_flags) = (words.iter(), 0, true);
        while let Some(word) = words.next() {
            let command = chain[chain.len() - 1];
            if has_flags && word == "--" {
                has_flags = false;
            } else if has_flags && word.len() > 1 && word.starts_with('-') {
                parsed.add_flag(&chain, word, &mut words)?;
            } else if command.commands.is_empty() {
                arguments += usize::from(word != "…" && word != "...");
            } else if is_placeholder(word) {
                break;
            } else {
                let is_it = |sub: &&Self| sub.name == *word || sub.aliases.contains(word);
                let missing = || format!("`{}` has no command {word}", command.name);
                let sub = command.commands.iter().find(is_it).ok_or_else(missing)?;
                parsed.has_alias |= sub.name != *word;
                chain.push(sub);
            }
        }
        let (command, names) = (chain[chain.len() - 1], chain[1..].iter().map(|one| &*one.name));
        parsed.path = names.collect::<Vec<_>>().join(" ");
        if arguments > command.args.len() && !command.args.iter().any(|one| one.cumulative) {
            return Err(format!("it takes at most {} arguments", command.args.len()));
        }
        parsed.is_sketch |= !command.commands.is_empty()
            || arguments < command.args.iter().filter(|one| one.required).count()
            || command.flags.iter().any(|one| one.required && !parsed.flags.contains(&one.name));
        Ok(parsed)
    }
}

impl Flag {
    fn is_written(&self, word: &str) -> bool {
        match word.strip_prefix("--") {
            Some(name) => {
                name == self.name || self.negatable && name.strip_prefix("no-") == Some(&self.name)
            }
            None => self.short.and_then(char::from_u32).is_some_and(|c| word == format!("-{c}")),
        }
    }
}

impl Parsed {
    /// Takes a flag of a command or of a group above it, and its value.
    fn add_flag<'a>(
        &mut self,
        chain: &[&Tool],
        word: &'a str,
        rest: &mut impl Iterator<Item = &'a String>,
    ) -> Result<(), String> {
        let (name, value) = word.split_once('=').map_or((word, None), |(a, b)| (a, Some(b)));
        // The source composes this flag, so only its findings show it.
        if name.contains('{') {
            self.is_sketch = true;
            return Ok(());
        }
        let mut flags = chain.iter().flat_map(|of| of.flags.iter().map(move |flag| (of, flag)));
        let unknown = || format!("`{}` has no flag {name}", chain[chain.len() - 1].name);
        let (of, flag) = flags.find(|(_, flag)| flag.is_written(name)).ok_or_else(unknown)?;
        self.flags.insert(flag.name.clone());
        // Global flags could point the tool at another server, so such a command is never run.
        self.is_sketch |= chain[0].flags.iter().any(|global| global.name == flag.name)
            && flag.name != "js-domain";
        if flag.boolean {
            return value.map_or(Ok(()), |_| Err(format!("{name} takes no value")));
        }
        let value = value.or_else(|| rest.next().map(String::as_str));
        let Some(value) = value.filter(|value| !is_placeholder(value)) else {
            self.is_sketch = true;
            return Ok(());
        };
        match of.schema["properties"][&flag.name]["enum"].as_array() {
            Some(known) if !known.contains(&value.into()) => {
                Err(format!("{name} does not take {value}"))
            }
            _ => Ok(()),
        }
    }
}

/// Runs a command against a port that hangs up. The tool connects only after it has accepted all arguments, which
/// `--help` would not show: it skips the check of values.
pub(super) fn accepts_values(words: &[String]) -> Result<(), String> {
    let (listener, folder) =
        (TcpListener::bind("127.0.0.1:0").unwrap(), tempfile::tempdir().unwrap());
    let (address, connected) = (listener.local_addr().unwrap(), AtomicBool::new(false));
    let arguments: Vec<&str> = words.iter().map(String::as_str).collect();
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
        Err(String::from_utf8_lossy(&output.stderr).lines().next().unwrap_or_default().to_owned())
    })
}
