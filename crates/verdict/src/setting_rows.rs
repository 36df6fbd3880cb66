//! The table of the settings that configuration files declare, for exports, queries and own checks.

use nats_hindsight_model::conf::{Origin, Place, ServerConfig, Setting, Value};
use nats_hindsight_model::rows::{Cell, Type};

use crate::configured::shown;

pub const NAME: &str = "declared-settings";
pub const DOC: &str =
    "A setting in the configuration of a server. The row with an empty key is the top level.";

#[derive(Debug)]
pub struct SettingColumn {
    pub name: &'static str,
    pub of: Type,
    pub doc: &'static str,
    /// Gives [`Cell::Absent`] if the value is unknown or of another type.
    pub read: fn(&SettingRow<'_>) -> Cell,
}

pub static COLUMNS: &[SettingColumn] = &[
    SettingColumn {
        name: "server",
        of: Type::Text,
        doc: "Its `server_name`, or else the name of its service, workload or file.",
        read: |row| text(&row.config.label),
    },
    SettingColumn {
        name: "cluster",
        of: Type::Text,
        doc: "The `cluster.name` of that server; empty if it sets none.",
        read: |row| row.config.settings.get("cluster.name").map_or_else(|| text(""), text_of),
    },
    SettingColumn {
        name: "key",
        of: Type::Text,
        doc: "The setting, whichever alias was written: `accounts.*.users.*.password`.",
        read: |row| text(&row.setting.key),
    },
    SettingColumn {
        name: "path",
        of: Type::Text,
        doc: "The key with account names and positions from 0: `accounts.APP.users.0.password`.",
        read: |row| text(&row.path),
    },
    SettingColumn {
        name: "account",
        of: Type::Text,
        doc: "The account whose block has the setting; empty outside accounts.",
        read: |row| text(row.account),
    },
    SettingColumn {
        name: "kind",
        of: Type::Text,
        doc: "`block`, `switch`, `number`, `bytes`, `duration`, `word`, `name`, `host`, `path`, `subject`, `url`, `secret`, `withheld` (set, but not read) or `unknown`.",
        read: |row| text(kind(&row.setting.value)),
    },
    SettingColumn {
        name: "value",
        of: Type::Text,
        doc: "The value as reports show it, with its unit. It is `set` for a block and for a secret or withheld value.",
        read: |row| match &row.setting.value {
            Value::Unknown => Cell::Absent,
            value => text(&shown(value)),
        },
    },
    SettingColumn {
        name: "enabled",
        of: Type::Flag,
        doc: "The value of a switch.",
        read: |row| match row.setting.value {
            Value::Switch(is_on) => Cell::Flag(is_on),
            _ => Cell::Absent,
        },
    },
    SettingColumn {
        name: "number",
        of: Type::Signed,
        doc: "A count, a port (also that of a URL), a size in bytes or a duration in nanoseconds.",
        read: |row| number_of(row.setting).map_or(Cell::Absent, Cell::Signed),
    },
    SettingColumn {
        name: "text",
        of: Type::Text,
        doc: "A word, name, host, path or subject, or the scheme, host and port of a URL.",
        read: |row| text_of(row.setting),
    },
    SettingColumn {
        name: "children",
        of: Type::Names,
        doc: "The names of the settings in a block. It has no value if a part of the configuration is missing.",
        read: |row| row.children(),
    },
    SettingColumn {
        name: "origin",
        of: Type::Text,
        doc: "`file`, or `flag` if the command line sets it.",
        read: |row| match row.setting.origin {
            Origin::File => text("file"),
            Origin::Flag => text("flag"),
        },
    },
    SettingColumn {
        name: "file",
        of: Type::Text,
        doc: "The file of the input that has the setting.",
        read: |row| text(&row.place.file),
    },
    SettingColumn {
        name: "line",
        of: Type::Unsigned,
        doc: "Its line in that file.",
        read: |row| Cell::Unsigned(row.place.line.into()),
    },
];

pub struct SettingRow<'a> {
    config: &'a ServerConfig,
    account: &'a str,
    pub setting: &'a Setting,
    pub place: &'a Place,
    pub path: String,
}

/// The rows of one server, each block before the settings in it.
pub fn rows(config: &ServerConfig) -> Vec<SettingRow<'_>> {
    let mut all = Vec::new();
    let mut waiting = vec![SettingRow {
        config,
        account: "",
        setting: &config.settings,
        place: &config.place,
        path: String::new(),
    }];
    while let Some(row) = waiting.pop() {
        waiting.extend(row.setting.children.iter().rev().map(|it| row.child(it)));
        all.push(row);
    }
    all
}

impl<'a> SettingRow<'a> {
    fn child(&self, setting: &'a Setting) -> Self {
        let dot = if self.path.is_empty() { "" } else { "." };
        Self {
            config: self.config,
            account: if setting.key == "accounts.*" { &setting.name } else { self.account },
            setting,
            place: &setting.place,
            path: format!("{}{dot}{}", self.path, setting.name),
        }
    }

    fn children(&self) -> Cell {
        if self.setting.value == Value::Unknown || !self.config.is_whole() {
            return Cell::Absent;
        }
        Cell::Names(self.setting.children.iter().map(|it| it.name.clone()).collect())
    }
}

fn text(text: &str) -> Cell {
    Cell::Text(text.into())
}

fn text_of(setting: &Setting) -> Cell {
    match &setting.value {
        url @ Value::Url(_) => text(&shown(url)),
        _ => setting.text().cloned().map_or(Cell::Absent, Cell::Text),
    }
}

fn number_of(setting: &Setting) -> Option<i64> {
    match &setting.value {
        Value::Url(url) => url.port.map(i64::from),
        _ => setting.number(),
    }
}

const fn kind(value: &Value) -> &'static str {
    match value {
        Value::Block => "block",
        Value::Nanoseconds(_) => "duration",
        Value::Switch(_) => "switch",
        Value::Number(_) => "number",
        Value::Bytes(_) => "bytes",
        Value::Word(_) => "word",
        Value::Name(_) => "name",
        Value::Host(_) => "host",
        Value::Path(_) => "path",
        Value::Subject(_) => "subject",
        Value::Url(_) => "url",
        Value::Secret(_) => "secret",
        Value::Withheld => "withheld",
        Value::Unknown => "unknown",
    }
}
