//! The fields that describe a connection, and where their values came from.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};

use nats_hindsight_snapshot::holds_key;

/// One setting of a connection. The `nats` tool has a flag and a field of a context for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Field {
    /// One URL, or several separated by commas.
    Url,
    /// The name of a user.
    User,
    /// Its password.
    Password,
    /// An authentication token.
    Token,
    /// A credentials file.
    Creds,
    /// A file with the seed of an nkey.
    Nkey,
    /// A user JWT. Without a seed it is a bearer token.
    Jwt,
    /// The seed that belongs to the JWT.
    Seed,
    /// A file with trusted certificates.
    Ca,
    /// A file with the client certificate.
    Cert,
    /// A file with the key of the client certificate.
    Key,
    /// The prefix of reply subjects, in place of `_INBOX`.
    InboxPrefix,
}

impl Field {
    /// Every field, with its name in a context.
    pub(super) const ALL: [(Self, &str); 12] = [
        (Self::Url, "url"),
        (Self::User, "user"),
        (Self::Password, "password"),
        (Self::Token, "token"),
        (Self::Creds, "creds"),
        (Self::Nkey, "nkey"),
        (Self::Jwt, "user_jwt"),
        (Self::Seed, "user_seed"),
        (Self::Ca, "ca"),
        (Self::Cert, "cert"),
        (Self::Key, "key"),
        (Self::InboxPrefix, "inbox_prefix"),
    ];
}

/// The flag, variable or field of a context that gave each value. Messages name these in place of
/// the values.
#[derive(Clone, Debug, Default)]
pub(crate) struct Origins(pub(super) BTreeMap<Field, String>);

impl Origins {
    /// Where the value came from. A program that built its own `ConnectionSpec` gave no origins.
    pub(super) fn of(&self, field: Field) -> String {
        self.0.get(&field).cloned().unwrap_or_else(|| {
            let name = Field::ALL.iter().find(|(known, _)| *known == field);
            format!("`{}`", name.map_or("", |(_, name)| name))
        })
    }

    /// What a message calls a file.
    pub(super) fn file(&self, field: Field, path: &Path) -> PathBuf {
        let origin = self.of(field);
        if is_safe_to_show(path) {
            format!("{} from {origin}", path.display()).into()
        } else {
            format!("the file from {origin}").into()
        }
    }
}

/// Whether the value is known to be a path, and not a secret in the wrong place: the file exists,
/// or at least its folder does.
pub(super) fn is_safe_to_show(path: &Path) -> bool {
    let in_folder = || path.parent().is_some_and(|dir| dir.file_name().is_some() && dir.is_dir());
    !holds_key(&path.to_string_lossy()) && (path.exists() || in_folder())
}

/// A path in `Debug` output.
pub(super) struct DebugPath<'a>(pub(super) &'a Path);

impl fmt::Debug for DebugPath<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if is_safe_to_show(self.0) { self.0.fmt(f) } else { f.write_str("[secret]") }
    }
}
