//! The declared settings of a server, each with its file and line.

use std::fmt;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

/// A line of an input. It is the line of the outer file, even if the configuration is embedded in YAML or in a ticket.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place {
    pub file: SmolStr,
    pub line: u32,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.file, self.line)
    }
}

/// A setting that the table of keys declares, with the settings inside it. Defaults are not filled in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setting {
    /// Its name in the table, whichever alias was written. For a `*` in the key: the name of an account, or else a
    /// position from 0.
    pub name: SmolStr,
    /// Its entry in the table, such as `accounts.*.users.*.password`.
    pub key: SmolStr,
    /// The alias in lower case, or the flag, that set it.
    pub written: SmolStr,
    pub value: Value,
    pub place: Place,
    pub origin: Origin,
    pub children: Vec<Setting>,
    /// For a `user` or an `nkey`, so that it can be compared with the one that a log names. Copies do not have it.
    #[serde(skip)]
    pub user_name: Option<UserName>,
}

/// The name of a user. It can be compared, but neither shown nor stored.
#[derive(Clone, PartialEq, Eq)]
pub struct UserName(SmolStr);

impl UserName {
    pub fn new(name: &str) -> Self {
        Self(name.into())
    }
}

impl fmt::Debug for UserName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("UserName").finish_non_exhaustive()
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Origin {
    #[default]
    File,
    Flag,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Value {
    /// A map or a list.
    #[default]
    Block,
    Switch(bool),
    /// A count or a port.
    Number(i64),
    Bytes(i64),
    Nanoseconds(i64),
    /// One of the words that the table lists for the key, such as a cipher suite.
    Word(SmolStr),
    /// The name of a server, cluster, gateway, domain or account.
    Name(SmolStr),
    Host(SmolStr),
    Path(SmolStr),
    Subject(SmolStr),
    Url(Url),
    Secret(Secret),
    /// It is set, but its value is not on the allow-list.
    Withheld,
    /// It is set to a variable that the input lacks, to a placeholder, or to a value of the wrong type.
    Unknown,
}

/// A user name, password, token, key or JWT. Only its equality with the others of the input is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Secret {
    /// Equal texts have equal numbers, which count up in the order of reading.
    Plain(u32),
    Bcrypt(u32),
    /// A placeholder or an unexpanded variable inside a URL.
    Unknown,
}

impl Secret {
    /// Whether both stand for the same text, if that is known. One password has many bcrypt hashes.
    pub const fn matches(self, other: Self) -> Option<bool> {
        match (self, other) {
            (Self::Plain(one), Self::Plain(other)) => Some(one == other),
            (Self::Bcrypt(one), Self::Bcrypt(other)) if one == other => Some(true),
            _ => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Url {
    pub scheme: SmolStr,
    pub host: SmolStr,
    pub port: Option<u16>,
    pub user: Option<Secret>,
    pub password: Option<Secret>,
}

impl Setting {
    /// The setting at a path below this one, such as `cluster.name`.
    pub fn get(&self, path: &str) -> Option<&Self> {
        path.split('.')
            .try_fold(self, |block, name| block.children.iter().find(|it| it.name == name))
    }

    /// The entries of the list or map at a path.
    pub fn list(&self, path: &str) -> &[Self] {
        self.get(path).map_or(&[], |it| &it.children)
    }

    /// All settings below this one, each before its children.
    pub fn rows(&self) -> Vec<&Self> {
        self.children.iter().flat_map(|it| [it].into_iter().chain(it.rows())).collect()
    }

    pub const fn number(&self) -> Option<i64> {
        match self.value {
            Value::Number(number) | Value::Bytes(number) | Value::Nanoseconds(number) => {
                Some(number)
            }
            _ => None,
        }
    }

    pub const fn text(&self) -> Option<&SmolStr> {
        match &self.value {
            Value::Word(text)
            | Value::Name(text)
            | Value::Host(text)
            | Value::Path(text)
            | Value::Subject(text) => Some(text),
            _ => None,
        }
    }
}
