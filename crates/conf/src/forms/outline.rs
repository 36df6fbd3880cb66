//! Tells a configuration of nats-server from those of other programs by its keys, even if it has syntax errors.

use super::{lines, paths};
use crate::settings::is_top_level_key;

/// A text without any of these at its top level is a fragment.
pub(super) const IDENTITY: [&str; 3] = ["port", "listen", "server_name"];

/// Keys at the top level that other programs do not have.
const TELLING: &[&str] = &[
    "jetstream",
    "leafnodes",
    "leaf",
    "system_account",
    "no_auth_user",
    "max_payload",
    "max_pending",
    "max_control_line",
    "write_deadline",
    "lame_duck_duration",
    "lame_duck_grace_period",
    "resolver_preload",
    "server_tags",
    "client_advertise",
    "ping_max",
    "logtime",
    "max_subscriptions",
];

/// Blocks that other programs have too, with the keys in them that show NATS.
const TELLING_BLOCKS: &[(&str, &[&str])] = &[
    ("cluster", &["routes", "no_advertise", "listen"]),
    ("gateway", &["gateways"]),
    ("accounts", &["users", "exports", "imports", "jetstream"]),
    ("authorization", &["users", "user", "token", "auth_callout", "default_permissions"]),
    ("websocket", &["no_tls", "same_origin"]),
    ("resolver", &["allow_delete", "dir"]),
];

/// Keys at the top level of monitoring replies, of clients and of other servers.
const FOREIGN: &[&str] = &[
    "server_id",
    "now",
    "uptime",
    "ver",
    "go",
    "proto",
    "mem",
    "connections",
    "slow_consumers",
    "config_load_time",
    "http_host",
    "in_msgs",
    "leafs",
    "url",
    "servers",
    "creds",
    "nats",
    "streaming",
    "stan",
    "cluster_id",
    "store_limits",
    "apiversion",
    "worker_processes",
    "events",
    "location",
    "upstream",
    "datacenter",
    "appendonly",
];

/// Keys that replies and nginx have inside blocks whose names are also settings.
const FOREIGN_INSIDE: &[(&str, &[&str])] = &[
    ("jetstream", &["config", "stats", "meta"]),
    ("cluster", &["cluster_port", "leader"]),
    ("http", &["server"]),
];

/// Blocks that only nats-server has, with their usual keys.
const OWN_BLOCKS: &[(&str, &[&str])] = &[
    ("jetstream", &["store_dir", "max_mem", "max_file", "max_memory_store", "max_file_store"]),
    ("leafnodes", &["remotes"]),
];

/// Blocks of NATS Streaming, which also accepts the settings of nats-server.
const STREAMING: [&str; 3] = ["streaming", "stan", "store_limits"];

const PORTS: [&str; 4] = ["4222", "6222", "7422", "8222"];

/// An entry at the top level.
pub(super) struct Key<'a> {
    pub(super) name: String,
    /// Counted from 0.
    pub(super) line: usize,
    inner: Vec<&'a str>,
    may_be_variable: bool,
}

#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent signs")]
pub(super) struct Outline<'a> {
    pub(super) keys: Vec<Key<'a>>,
    pub(super) includes: Vec<&'a str>,
    is_braced: bool,
    has_usual_port: bool,
    /// Whether it has a section of an INI file, a directive of nginx, or a labelled block of HCL.
    has_foreign_syntax: bool,
    has_yaml_block: bool,
}

impl<'a> Outline<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let (mut outline, mut depth, mut previous) = (Self::default(), 0_usize, "");
        for (at, line) in text.lines().enumerate().filter(|(_, it)| !lines::is_blank_or_comment(it))
        {
            let tokens = lines::tokens(line);
            outline.has_yaml_block |= lines::opens_yaml_block(previous, line);
            outline.has_foreign_syntax |= depth == 0
                && !lines::is_elision(line)
                && match tokens.as_slice() {
                    [open, _, close] if open.text == "[" => close.text == "]",
                    [key, value, .., end] => {
                        key.is_word()
                            && value.is_word()
                            && key.text != "include"
                            && matches!(end.text, "{" | ";")
                    }
                    _ => false,
                };
            previous = line;
            for (position, token) in tokens.iter().enumerate() {
                let word = token.unquoted();
                if token.text == "{" && outline.keys.is_empty() && !outline.is_braced && depth == 0
                {
                    outline.is_braced = true;
                    continue;
                }
                depth = depth.saturating_add_signed(token.nesting());
                if token.is_value {
                    let is_address = outline.keys.last().is_some_and(|key| is_address(&key.name));
                    outline.has_usual_port |=
                        is_address && PORTS.iter().any(|it| word.ends_with(it));
                } else if word == "include" {
                    outline.includes.extend(tokens.get(position + 1).map(lines::Token::unquoted));
                } else if word.starts_with(char::is_alphabetic) {
                    outline.add(word, at, depth);
                }
            }
        }
        outline
    }

    fn add(&mut self, word: &'a str, line: usize, depth: usize) {
        if depth == 0 {
            let may_be_variable = !word.contains(char::is_lowercase);
            self.keys.push(Key {
                name: word.to_ascii_lowercase(),
                line,
                inner: Vec::new(),
                may_be_variable,
            });
        } else if let Some(key) = self.keys.last_mut() {
            key.inner.push(word);
        }
    }

    pub(super) fn count(&self, name: &str) -> usize {
        self.keys.iter().filter(|key| key.name == name).count()
    }

    pub(super) fn has_identity(&self) -> bool {
        IDENTITY.iter().any(|name| self.count(name) > 0)
    }

    /// Whether it has a block that outweighs a stray key of another program, in any letter case.
    fn is_unmistakable(&self) -> bool {
        let has_own_block = self.keys.iter().any(|key| {
            OWN_BLOCKS.iter().any(|(name, inner)| {
                key.name == *name
                    && key
                        .inner
                        .iter()
                        .any(|word| inner.iter().any(|it| it.eq_ignore_ascii_case(word)))
            })
        });
        let is_of_streaming = STREAMING.iter().any(|name| self.count(name) > 0);
        has_own_block && self.has_identity() && !self.is_braced && !is_of_streaming
    }

    /// Whether it is a configuration of nats-server. The name of its file only decides doubtful cases.
    pub(super) fn is_of_nats(&self, name: &str) -> bool {
        let keys = || self.keys.iter().filter(|key| !key.may_be_variable);
        let has = |names: &[&str]| keys().any(|key| names.contains(&key.name.as_str()));
        let has_inside = |blocks: &[(&str, &[&str])]| {
            keys().any(|key| {
                blocks.iter().any(|(name, inner)| {
                    key.name == *name && key.inner.iter().any(|it| inner.contains(it))
                })
            })
        };
        let is_conf = paths::is_conf(name);
        if is_conf && self.is_unmistakable() {
            return true;
        }
        let known = keys().filter(|key| is_top_level_key(&key.name)).count();
        let unknown = keys().count() - known;
        if known == 0
            || has(FOREIGN)
            || has_inside(FOREIGN_INSIDE)
            || (self.has_yaml_block && !is_conf)
        {
            return known + unknown == 0
                && is_conf
                && is_named_nats(name)
                && !self.includes.is_empty();
        }
        let has_block = keys().any(|key| !key.inner.is_empty());
        let is_telling = has(TELLING) || has_inside(TELLING_BLOCKS);
        if is_conf && is_telling {
            return unknown <= 3 * known;
        }
        if self.has_foreign_syntax {
            return is_telling && has_block && unknown == 0;
        }
        let has_server_key =
            has(&["listen", "server_name", "http", "http_port", "monitor_port", "operator"]);
        if is_conf {
            let is_likely = self.has_usual_port || is_named_nats(name);
            return (is_likely && unknown <= known) || (has_server_key && unknown == 0);
        }
        // A few flat values are as likely to be those of a client, or a selection from `/varz`.
        let is_data = self.is_braced
            || paths::has_extension(name, &["yaml", "yml", "toml", "ini", "properties"]);
        if is_data && !has_block {
            return unknown == 0
                && has_server_key
                && has(&["port", "listen"])
                && (is_telling || self.has_usual_port);
        }
        let is_server = self.has_usual_port && (has_server_key || has_block);
        (is_telling || is_server) && (known > 1 || has_block) && 2 * unknown <= known
    }
}

fn is_address(key: &str) -> bool {
    matches!(key, "port" | "listen" | "http" | "http_port" | "monitor_port" | "cluster")
}

fn is_named_nats(name: &str) -> bool {
    paths::file_name(&paths::normal(name)).contains("nats")
}

/// Whether a line that begins with this word makes a text worth a closer look.
pub(super) fn is_sign(word: &str) -> bool {
    IDENTITY.contains(&word)
        || TELLING.contains(&word)
        || is_address(word)
        || matches!(word, "include" | "operator")
        || TELLING_BLOCKS.iter().any(|(name, _)| *name == word)
}
