//! A connection as the user describes it, in layers of context, environment and flags.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fmt;
use std::path::PathBuf;

use super::field::{Field, Origins};
use super::reference::{self, Location};
use super::spec::Extras;
use crate::connect::{Address, AddressError, ConnectionSpec, Login, Role, Tls};
use crate::secret::Secret;

/// The fields of all logins except the token, which can accompany any of them.
const LOGIN: [Field; 6] =
    [Field::User, Field::Password, Field::Creds, Field::Nkey, Field::Jwt, Field::Seed];

/// Why [`ConnectionOptions`] do not describe a connection. No message contains a value.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum OptionsError {
    /// The URL cannot be used.
    #[error(transparent)]
    Address(#[from] AddressError),
    /// Another value cannot be used.
    #[error("{origin} {problem}")]
    Value { origin: String, problem: String },
}

/// The settings of one connection, with the meanings that the `nats` tool gives them.
///
/// References such as `env://NAME` stay as they are until [`resolve`](Self::resolve), so a value
/// that another layer replaces is never looked up.
#[derive(Clone, Default)]
pub struct ConnectionOptions {
    values: BTreeMap<Field, OsString>,
    /// TLS files that are used only if the server asks for TLS.
    offered: BTreeMap<Field, OsString>,
    origins: Origins,
    tls_first: bool,
    pub(super) context: Option<String>,
    /// A login in the URL of a context gives way to the other fields; in any other URL it wins.
    pub(super) url_is_from_context: bool,
}

impl fmt::Debug for ConnectionOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ConnectionOptions").field("origins", &self.origins).finish_non_exhaustive()
    }
}

impl ConnectionOptions {
    /// Sets a field. Messages call the value by its `origin`, such as `--creds` or `NATS_CREDS`.
    pub fn set(&mut self, field: Field, value: impl Into<OsString>, origin: &str) {
        self.values.insert(field, value.into());
        self.origins.0.insert(field, origin.to_owned());
        self.url_is_from_context &= field != Field::Url;
    }

    /// Sets a TLS file that cannot break a connection that works without it: it does not make TLS
    /// mandatory, and a CA is trusted in addition to those of the machine. Has no effect if the
    /// field is set.
    pub fn offer(&mut self, field: Field, value: impl Into<OsString>, origin: &str) {
        if !self.has(field) {
            self.offered.insert(field, value.into());
            self.origins.0.insert(field, origin.to_owned());
        }
    }

    /// Starts TLS before the server has sent anything.
    pub fn start_tls_first(&mut self) {
        self.tls_first = true;
    }

    /// Whether the field is set.
    pub fn has(&self, field: Field) -> bool {
        self.values.contains_key(&field)
    }

    /// Whether any field or the URL contains a login.
    pub fn has_login(&self) -> bool {
        let in_url = self.text(Field::Url).is_some_and(|url| url.contains('@'));
        in_url || self.has(Field::Token) || LOGIN.iter().any(|field| self.has(*field))
    }

    /// Lays other options over these. A login in `upper` replaces the login here, while a password
    /// or a seed alone completes it.
    pub fn override_with(&mut self, upper: &Self) {
        let replaces = upper.has(Field::Creds)
            || upper.has(Field::Nkey)
            || (upper.has(Field::Jwt) && !self.has(Field::Jwt))
            || (upper.has(Field::User) && upper.has(Field::Password));
        self.values.retain(|field, _| !(replaces && LOGIN.contains(field)));
        for (field, value) in &upper.values {
            self.set(*field, value, &upper.origins.of(*field));
        }
        self.tls_first |= upper.tls_first;
    }

    /// The same servers, TLS and inbox prefix, without the login.
    #[must_use]
    pub fn without_login(&self) -> Self {
        let mut options = Self { context: None, url_is_from_context: true, ..self.clone() };
        options.values.retain(|field, _| *field != Field::Token && !LOGIN.contains(field));
        options
    }

    /// The path in a field, with `file://`, `~` and variables resolved.
    pub fn path(&self, field: Field) -> Result<Option<PathBuf>, OptionsError> {
        self.get(field, reference::path)
    }

    /// Resolves all references. Files with keys and certificates are read when connecting.
    pub fn resolve(&self, role: Role) -> Result<ConnectionSpec, OptionsError> {
        let url = self.text(Field::Url).unwrap_or_default();
        let (mut address, in_url) = Address::parse(&url, &self.origins.of(Field::Url))?;
        let mut origins = self.origins.clone();
        let mut logins = self.logins(in_url, &mut origins)?.into_iter();
        let login = logins.next();
        address.extras =
            Box::new(Extras { logins: logins.collect(), tls: self.offered(), origins });
        let tls = Tls {
            ca: self.path(Field::Ca)?,
            cert: self.path(Field::Cert)?,
            key: self.path(Field::Key)?,
            first: self.tls_first,
        };
        let inbox_prefix = self.text(Field::InboxPrefix);
        Ok(ConnectionSpec {
            role,
            address,
            context: self.context.clone(),
            login,
            tls,
            inbox_prefix,
        })
    }

    /// Everything that goes into CONNECT. An auth callout needs a JWT together with a token or a
    /// password.
    fn logins(
        &self,
        in_url: Option<Login>,
        origins: &mut Origins,
    ) -> Result<Vec<Login>, OptionsError> {
        if in_url.is_some() && !self.url_is_from_context {
            let has_jwt =
                self.has(Field::Creds) || (self.has(Field::Jwt) && !self.has(Field::Nkey));
            let key = if has_jwt { self.key(origins)? } else { None };
            return Ok(in_url.into_iter().chain(key).collect());
        }
        let mut logins = Vec::from_iter(self.key(origins)?);
        let token = self.get(Field::Token, reference::secret)?;
        match (self.text(Field::User), self.get(Field::Password, reference::secret)?) {
            (Some(user), Some(password)) => logins.push(Login::Password { user, password }),
            (Some(user), None) if logins.is_empty() => {
                // Depending on its version, the `nats` tool sends this as a token or as a user.
                logins.extend(token.is_none().then(|| Login::Token(Secret::new(&user))));
                logins.push(Login::Password { user, password: Secret::new("") });
            }
            _ => {}
        }
        logins.extend(token.map(Login::Token));
        Ok(if logins.is_empty() { Vec::from_iter(in_url) } else { logins })
    }

    /// The login with a JWT, a seed or both.
    fn key(&self, origins: &mut Origins) -> Result<Option<Login>, OptionsError> {
        let Some(field) = [Field::Creds, Field::Nkey].into_iter().find(|field| self.has(*field))
        else {
            let jwt = self.get(Field::Jwt, reference::secret)?;
            let seed = self.get(Field::Seed, reference::secret)?;
            let or_empty = |part: Option<Secret>| part.unwrap_or_else(|| Secret::new(""));
            let wanted = jwt.is_some() || (seed.is_some() && !self.has(Field::User));
            return Ok(wanted.then(|| Login::Jwt { jwt: or_empty(jwt), seed: or_empty(seed) }));
        };
        Ok(self.get(field, reference::location)?.map(|location| match location {
            Location::File(path) if field == Field::Creds => Login::Creds(path),
            Location::File(path) => Login::Nkey(path),
            Location::Content(seed) => {
                origins.0.extend([Field::Jwt, Field::Seed].map(|to| (to, self.origins.of(field))));
                let jwt = if field == Field::Creds { seed.clone() } else { Secret::new("") };
                Login::Jwt { jwt, seed }
            }
        }))
    }

    /// A value that cannot be resolved stays as it is, and fails when its file is needed.
    fn offered(&self) -> Tls {
        let path = |field| {
            let value = self.offered.get(&field)?;
            Some(reference::path(value).unwrap_or_else(|_| value.into()))
        };
        Tls { ca: path(Field::Ca), cert: path(Field::Cert), key: path(Field::Key), first: false }
    }

    fn text(&self, field: Field) -> Option<String> {
        self.values.get(&field).map(|value| value.to_string_lossy().into_owned())
    }

    fn get<T>(
        &self,
        field: Field,
        resolve: fn(&OsStr) -> Result<T, String>,
    ) -> Result<Option<T>, OptionsError> {
        let resolved = self.values.get(&field).map(|value| resolve(value)).transpose();
        resolved.map_err(|problem| OptionsError::Value { origin: self.origins.of(field), problem })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debug_output_has_no_value_of_any_field() {
        for (field, _) in Field::ALL.into_iter().filter(|(field, _)| *field != Field::InboxPrefix) {
            let mut options = ConnectionOptions::default();
            options.set(Field::Url, "nats://h", "--server");
            let value = if field == Field::Url { "nats://hunter2@h" } else { "hunter2" };
            options.set(field, value, "--flag");
            let spec = options.resolve(Role::System).unwrap();
            let shown = format!("{options:?} {spec:?}");
            assert!(!shown.contains("hunter2"), "{shown}");
        }
    }
}
