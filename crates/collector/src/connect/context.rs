//! Contexts of the `nats` command line tool.

use std::env;
use std::io;
use std::path::{Path, PathBuf};

use nats_hindsight_snapshot::holds_key;
use serde_json::{Map, Value};

use super::field::{Field, is_safe_to_show};
use super::reference::read;
use crate::connect::{AddressError, ConnectionOptions, ConnectionSpec, OptionsError, Role};

/// Stands for a name that could be a secret in the wrong place.
const HIDDEN: &str = "[not shown]";

/// Why a context cannot be used.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum ContextError {
    /// The name would lead out of the folder, and is not the path of a JSON file either.
    #[error(
        "`{0}` is neither the name of a context nor an existing .json file; `nats context ls` \
         lists the contexts"
    )]
    Name(String),
    /// There is no such file, or a field of it cannot be read.
    #[error(
        "cannot read the context `{name}` from {path}: {source}; `nats context ls` lists all \
         contexts",
        path = path.display()
    )]
    Read { name: String, path: PathBuf, source: io::Error },
    /// The file is not a context. The parser's message is left out: it may quote the file.
    #[error(
        "{path} is not a valid context: there is a mistake in line {line}, column {column}; \
         correct it with `nats context edit`",
        path = path.display()
    )]
    Parse { path: PathBuf, line: usize, column: usize },
    /// The context needs something that the collector does not support.
    #[error("the context `{name}` uses {what}, which the collector does not support; {instead}")]
    Unsupported { name: String, what: &'static str, instead: &'static str },
    /// The URL in the context cannot be used.
    #[error(transparent)]
    Address(#[from] AddressError),
}

/// Loads a context from `$XDG_CONFIG_HOME/nats/context`, else `~/.config/nats/context`, or from the
/// path of a JSON file.
pub fn load(name: &str, role: Role) -> Result<ConnectionSpec, ContextError> {
    let file = ContextFile::find(name)?;
    file.load()?.resolve(role).map_err(|error| match error {
        OptionsError::Address(error) => error.into(),
        error @ OptionsError::Value { .. } => file.unreadable(io::Error::other(error)),
    })
}

impl ConnectionOptions {
    /// The options in a context, given by its name or by the path of its JSON file.
    pub fn from_context(name: &str) -> Result<Self, ContextError> {
        ContextFile::find(name)?.load()
    }
}

/// The name of the context that was chosen with `nats context select`.
pub fn selected() -> Option<String> {
    let name = read(&configuration().join("context.txt")).ok()?;
    Some(name.trim().to_owned()).filter(|name| !name.is_empty())
}

/// The folder in which the `nats` tool keeps its settings.
fn configuration() -> PathBuf {
    let configured = env::var_os("XDG_CONFIG_HOME").filter(|folder| !folder.is_empty());
    let default = || env::home_dir().unwrap_or_default().join(".config");
    configured.map_or_else(default, PathBuf::from).join("nats")
}

struct ContextFile {
    name: String,
    path: PathBuf,
}

impl ContextFile {
    fn find(name: &str) -> Result<Self, ContextError> {
        let given = Path::new(name);
        if given.extension().is_some_and(|ending| ending == "json") && given.exists() {
            let name = given.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            return Ok(Self { name, path: given.to_owned() });
        }
        let path = configuration().join("context").join(format!("{name}.json"));
        let in_folder =
            !name.is_empty() && !name.contains(['/', '\\', '\0']) && !name.contains("..");
        let plain = !holds_key(name) && !name.contains(['@', ':', '{', '\n']);
        if in_folder && (plain || path.exists()) {
            return Ok(Self { name: name.to_owned(), path });
        }
        let shown = plain && (name.is_empty() || is_safe_to_show(given));
        Err(ContextError::Name(if shown { name } else { HIDDEN }.to_owned()))
    }

    fn load(&self) -> Result<ConnectionOptions, ContextError> {
        self.parse(&read(&self.path).map_err(|error| self.unreadable(error))?)
    }

    fn parse(&self, text: &str) -> Result<ConnectionOptions, ContextError> {
        let stored: Map<String, Value> =
            serde_json::from_str(text).map_err(|error| ContextError::Parse {
                path: self.path.clone(),
                line: error.line(),
                column: error.column(),
            })?;
        // Go matches the names of fields in any letter case.
        let stored = stored.into_iter().map(|(key, value)| (key.to_lowercase(), value)).collect();
        self.refuse_unsupported(&stored)?;
        let context = format!("the context `{}`", self.name);
        let mut options = ConnectionOptions::default();
        options.set(Field::Url, "nats://127.0.0.1:4222", &context);
        for (field, key) in Field::ALL {
            match self.text(&stored, key)? {
                Some(url) if field == Field::Url => options.set(field, url, &context),
                Some(value) => options.set(field, value, &format!("`{key}` of {context}")),
                None => {}
            }
        }
        match stored.get("tls_first") {
            Some(Value::Bool(true)) => options.start_tls_first(),
            Some(Value::Bool(false) | Value::Null) | None => {}
            Some(_) => return Err(self.wrong_type("tls_first", "true or false")),
        }
        (options.context, options.url_is_from_context) = (Some(self.name.clone()), true);
        Ok(options)
    }

    fn refuse_unsupported(&self, stored: &Map<String, Value>) -> Result<(), ContextError> {
        let has = |key| self.text(stored, key).map(|value| value.is_some());
        let (what, instead) = if has("nsc")? && !(has("creds")? && has("url")?) {
            ("nsc", "export a credentials file with `nsc generate creds`")
        } else if has("socks_proxy")? {
            ("a SOCKS proxy (`socks_proxy`)", "forward the port and use --server")
        } else if has("windows_cert_store")? {
            (
                "the Windows certificate store (`windows_cert_store`)",
                "export the certificate and its key as PEM files, and set `cert` and `key`",
            )
        } else {
            return Ok(());
        };
        Err(ContextError::Unsupported { name: self.name.clone(), what, instead })
    }

    /// The value of a field. The tool stores unset ones as empty text.
    fn text<'a>(
        &self,
        stored: &'a Map<String, Value>,
        key: &str,
    ) -> Result<Option<&'a str>, ContextError> {
        match stored.get(key) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::String(text)) => Ok(Some(text.as_str()).filter(|text| !text.is_empty())),
            Some(_) => Err(self.wrong_type(key, "a string")),
        }
    }

    fn wrong_type(&self, key: &str, wanted: &str) -> ContextError {
        self.unreadable(io::Error::other(format!("`{key}` must be {wanted}")))
    }

    fn unreadable(&self, source: io::Error) -> ContextError {
        ContextError::Read { name: self.name.clone(), path: self.path.clone(), source }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::Login;

    fn parse(text: &str) -> Result<ConnectionSpec, ContextError> {
        let file = ContextFile { name: "prod".to_owned(), path: "prod.json".into() };
        Ok(file.parse(text)?.resolve(Role::System).unwrap())
    }

    #[test]
    fn fields_of_a_context_are_read() {
        let spec = parse(
            r#"{"description":"x","URL":"nats://h:1","user":"u","password":"p","ca":"/ca.pem",
                "inbox_prefix":"_IN","jetstream_domain":"","color_scheme":"","token":null}"#,
        );
        let Ok(spec) = spec else { panic!("a plain context") };
        assert!(matches!(spec.login, Some(Login::Password { ref user, .. }) if user == "u"));
        assert_eq!(spec.address.to_string(), "nats://h:1");
        assert_eq!(spec.tls.ca.as_deref(), Some(Path::new("/ca.pem")));
        assert_eq!(spec.inbox_prefix.as_deref(), Some("_IN"));
        assert_eq!(spec.context.as_deref(), Some("prod"));
    }

    #[test]
    fn a_broken_file_is_named_but_not_quoted() {
        for text in
            [r#"{"password":"hunter2","url":7}"#, r#"{"tls_first":"hunter2"}"#, r#""hunter2""#]
        {
            let error = parse(text).unwrap_err().to_string();
            assert!(error.contains("prod.json") && !error.contains("hunter2"), "{error}");
        }
    }

    #[test]
    fn a_name_cannot_leave_the_folder() {
        assert!(matches!(load("../x", Role::System), Err(ContextError::Name(_))));
    }
}
