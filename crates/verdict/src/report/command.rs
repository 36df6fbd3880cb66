//! Commands that steps recommend, with the names filled in and quoted for a shell.

use std::fmt::Write as _;
use std::net::SocketAddr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::subject::Subject;
use crate::plain;

/// Commands of the `nats` tool that address JetStream and therefore take a domain.
const JETSTREAM: [&str; 4] = ["stream", "consumer", "kv", "object"];

/// A command as a check writes it. The engine fills in the names of the subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    words: Vec<Word>,
    account: Option<String>,
    changes: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Word {
    /// A word of the template, which may be or end with a placeholder.
    Template(String),
    /// A word without a placeholder.
    Fixed(String),
    /// An argument from the recording.
    Argument(String),
    /// A flag with its value from the recording.
    Flag(String),
}

impl Command {
    /// The placeholders that a template may use, as far as the subject has such a name.
    pub const PLACEHOLDERS: [&'static str; 12] = [
        "account",
        "account_id",
        "cluster",
        "consumer",
        "domain",
        "leaf",
        "remote",
        "server",
        "service",
        "stream",
        "user",
        "user_id",
    ];

    /// A command from words that spaces separate, such as `nats consumer info {stream} {consumer}`. Flags come
    /// last and are written `--name={server}`.
    ///
    /// `nats server` runs in the system account, and other `nats` commands in the account of the subject.
    pub fn new(template: &str) -> Self {
        let words = template.split_whitespace().map(|word| Word::Template(word.to_owned()));
        Self { words: words.collect(), account: None, changes: false }
    }

    /// The command for a step that asks for the present state of a subject.
    #[doc(hidden)]
    pub fn showing(subject: &Subject) -> Option<Self> {
        let template = match subject {
            Subject::LeafNode { .. } => "nats server report leafnodes",
            Subject::Gateway { .. } => "nats server report gateways",
            Subject::Service { .. } => "nats service info {service}",
            Subject::User { .. } => "nats server report connections --account={account_id}",
            Subject::Account { .. } => "nats server account info {account_id}",
            Subject::Stream { .. } => "nats stream info {stream}",
            Subject::Consumer { .. } => "nats consumer info {stream} {consumer}",
            Subject::MetaGroup { .. } => "nats server report jetstream",
            Subject::Cluster { .. }
            | Subject::Server { .. }
            | Subject::Workload { .. }
            | Subject::Other => return None,
        };
        Some(Self::new(template))
    }

    /// Adds a subcommand or a flag as it is, also if it has spaces or braces.
    #[must_use]
    #[doc(hidden)]
    pub fn word(mut self, word: &str) -> Self {
        self.words.push(Word::Fixed(word.to_owned()));
        self
    }

    /// Adds an argument from the recording.
    #[must_use]
    pub fn arg(mut self, value: &str) -> Self {
        self.words.push(Word::Argument(value.to_owned()));
        self
    }

    /// Adds a flag such as `--name`, with a value from the recording.
    #[must_use]
    pub fn flag(mut self, flag: &str, value: &str) -> Self {
        self.words.push(Word::Flag(format!("{flag}={value}")));
        self
    }

    /// It runs in this account, which is not that of the subject.
    #[must_use]
    pub fn in_account(self, account: &str) -> Self {
        Self { account: Some(account.to_owned()), ..self }
    }

    /// It changes the system. Its step has to say what it needs and what it risks.
    #[must_use]
    pub fn changing(self) -> Self {
        Self { changes: true, ..self }
    }

    /// The command for a subject. There is none if the subject lacks a name that it needs.
    #[doc(hidden)]
    pub fn about(&self, subject: &Subject) -> Option<Invocation> {
        let words = self.words.iter().map(|word| word.about(subject));
        let mut words: Vec<(String, Role)> = words.collect::<Option<_>>()?;
        let is_nats = words.first().is_some_and(|(program, _)| program == "nats");
        let group = words.get(1).filter(|_| is_nats).map_or("", |(word, _)| word.as_str());
        let system_account = group == "server";
        let domain = name(subject, "domain").filter(|_| JETSTREAM.contains(&group));
        words.extend(domain.map(|domain| (format!("--js-domain={domain}"), Role::Flag)));
        let account = self.account.as_deref().or_else(|| real_name(subject, "account"));
        Some(Invocation {
            command: in_order(words),
            account: account.filter(|_| is_nats && !system_account).map(str::to_owned),
            system_account,
            changes: self.changes,
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Fixed,
    Name,
    Flag,
}

impl Word {
    fn about(&self, subject: &Subject) -> Option<(String, Role)> {
        let template = match self {
            Self::Argument(value) => return Some((value.clone(), Role::Name)),
            Self::Flag(flag) => return Some((flag.clone(), Role::Flag)),
            Self::Fixed(flag) if flag.starts_with('-') => return Some((flag.clone(), Role::Flag)),
            Self::Fixed(word) => return Some((word.clone(), Role::Fixed)),
            Self::Template(template) => template,
        };
        let placeholder = template.strip_suffix('}').and_then(|rest| rest.split_once('{'));
        let (word, role) = match placeholder {
            Some((before, key)) => (format!("{before}{}", real_name(subject, key)?), Role::Name),
            None => (template.clone(), Role::Fixed),
        };
        Some((word, if template.starts_with('-') { Role::Flag } else { role }))
    }
}

/// The words of a command. The `nats` tool would read a name that begins with `-` as a flag, and one that begins
/// with `@` as a file of further arguments, so such names come behind `--`.
fn in_order(mut words: Vec<(String, Role)>) -> Vec<String> {
    let is_risky =
        |(word, role): &(String, Role)| *role == Role::Name && word.starts_with(['-', '@']);
    if words.iter().any(is_risky) {
        let first = words.iter().position(|(_, role)| *role == Role::Name).unwrap_or(0);
        let (flags, arguments): (Vec<_>, Vec<_>) =
            words.drain(first..).partition(|(_, role)| *role == Role::Flag);
        words.extend(flags.into_iter().chain([("--".to_owned(), Role::Flag)]).chain(arguments));
    }
    words.into_iter().map(|(word, _)| word).collect()
}

impl Subject {
    /// The name that one of [`Command::PLACEHOLDERS`] stands for, if the subject has it.
    #[doc(hidden)]
    pub fn named(&self, placeholder: &str) -> Option<&str> {
        name(self, placeholder)
    }
}

/// A name that the `nats` tool would know. An input that does not name something has a stand-in for it, and a server
/// without a name is filed under its address.
fn real_name<'a>(subject: &'a Subject, key: &str) -> Option<&'a str> {
    let is_address = |name: &str| key == "server" && name.parse::<SocketAddr>().is_ok();
    name(subject, key).filter(|name| !Subject::is_stand_in(name) && !is_address(name))
}

fn name<'a>(subject: &'a Subject, key: &str) -> Option<&'a str> {
    let names: &[(&str, &'a SmolStr)] = match subject {
        Subject::Cluster { cluster } => &[("cluster", cluster)],
        Subject::Server { cluster, server } => &[("cluster", cluster), ("server", server)],
        Subject::LeafNode { leaf } => &[("leaf", leaf)],
        Subject::Gateway { cluster, remote } => &[("cluster", cluster), ("remote", remote)],
        Subject::MetaGroup { domain } => &[("domain", domain)],
        Subject::Account { account, account_id } => {
            &[("account", account), ("account_id", account_id)]
        }
        Subject::Service { account, account_id, service } => {
            &[("account", account), ("account_id", account_id), ("service", service)]
        }
        Subject::User { account, account_id, user, user_id } => &[
            ("account", account),
            ("account_id", account_id),
            ("user", user),
            ("user_id", user_id),
        ],
        Subject::Stream { account, account_id, domain, cluster, stream } => &[
            ("account", account),
            ("account_id", account_id),
            ("domain", domain),
            ("cluster", cluster),
            ("stream", stream),
        ],
        Subject::Consumer { account, account_id, domain, cluster, stream, consumer } => &[
            ("account", account),
            ("account_id", account_id),
            ("domain", domain),
            ("cluster", cluster),
            ("stream", stream),
            ("consumer", consumer),
        ],
        Subject::Workload { .. } | Subject::Other => &[],
    };
    let found = names.iter().find(|(known, name)| *known == key && !name.is_empty());
    found.map(|(_, name)| name.as_str())
}

/// A command with the real names filled in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Invocation {
    /// The program and its arguments, not quoted; empty if the step has no command.
    pub command: Vec<String>,
    /// The account to run it in; null for the system account, and if it is not known or does not matter.
    pub account: Option<String>,
    /// Whether it needs a user of the system account.
    pub system_account: bool,
    /// Whether it changes the system. Otherwise it only reads.
    pub changes: bool,
}

impl Invocation {
    /// The command as one line for a POSIX shell. It has no character that could deceive a terminal or a reader.
    pub fn line(&self) -> String {
        self.command.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" ")
    }

    /// Where to run it: `system account` or `account APP`. The name is not escaped.
    pub fn run_in(&self) -> Option<String> {
        let named = self.account.as_ref().map(|account| format!("account {account}"));
        named.or_else(|| self.system_account.then(|| "system account".to_owned()))
    }
}

fn quoted(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-.,/:@%+=".contains(c);
    // zsh expands a word that begins with `=`.
    if !word.is_empty() && word.chars().all(is_plain) && !word.starts_with('=') {
        return word.to_owned();
    }
    // Text that wraps or collapses white space must not change the name.
    let is_hidden = |c: char| plain::deceives(c) || (c.is_whitespace() && c != ' ');
    if !word.chars().any(is_hidden) && !word.contains("  ") {
        return format!("'{}'", word.replace('\'', r"'\''"));
    }
    let mut text = String::from("$'");
    for c in word.chars() {
        if is_hidden(c) || matches!(c, ' ' | '\'' | '\\' | '!') {
            for byte in c.encode_utf8(&mut [0; 4]).bytes() {
                let _ = write!(text, "\\{byte:03o}");
            }
        } else {
            text.push(c);
        }
    }
    text + "'"
}

#[cfg(test)]
mod tests {
    use super::{Command, Subject, quoted};

    fn consumer(stream: &str, domain: &str) -> Subject {
        Subject::Consumer {
            account: "APP".into(),
            account_id: "AB12".into(),
            domain: domain.into(),
            cluster: "A".into(),
            stream: stream.into(),
            consumer: "billing".into(),
        }
    }

    #[test]
    fn names_account_and_domain_come_from_the_subject() {
        let info = Command::new("nats consumer info {stream} {consumer}");
        let run = info.about(&consumer("ORDERS", "hub")).unwrap();
        assert_eq!(run.line(), "nats consumer info ORDERS billing --js-domain=hub");
        assert_eq!(run.run_in().unwrap(), "account APP");
        let report = Command::new("nats server report health --cluster={cluster}");
        let run = report.about(&consumer("ORDERS", "hub")).unwrap();
        assert_eq!(run.line(), "nats server report health --cluster=A");
        assert_eq!(run.run_in().unwrap(), "system account");
        assert_eq!(Command::new("nats server info {server}").about(&consumer("S", "")), None);
    }

    #[test]
    fn a_name_is_never_read_as_a_flag_or_a_file() {
        let info = Command::new("nats consumer info {stream} {consumer} --json");
        for name in ["--force", "@secrets"] {
            let line = info.about(&consumer(name, "")).unwrap().line();
            assert_eq!(line, format!("nats consumer info --json -- {name} billing"));
        }
    }

    #[test]
    fn a_shell_reads_a_name_as_one_word() {
        assert_eq!(quoted("KV_config"), "KV_config");
        assert_eq!(quoted("$(reboot); it's"), r"'$(reboot); it'\''s'");
        assert_eq!(quoted("a\n'\u{202e}1"), r"$'a\012\047\342\200\2561'");
        assert_eq!(quoted(""), "''");
    }
}
