//! Loads the logins of a connection and puts them into CONNECT.

use std::path::{Path, PathBuf};

use async_nats::{Auth, AuthError};
use nkeys::KeyPair;

use super::field::{Field, Origins};
use super::reference::read;
use crate::connect::{ConnectError, ConnectionSpec, Login};

/// Everything that a connection logs in with.
#[derive(Default)]
pub(super) struct Credentials {
    /// User, password, token and JWT.
    auth: Auth,
    /// Signs the nonce of the server.
    key: Option<KeyPair>,
    /// A credentials file. It may be renewed during a long run, so each reconnect reads it again.
    renewable: Option<PathBuf>,
}

impl Credentials {
    /// Reads and checks files and keys, because the client library would only report that it failed.
    pub(super) fn load(spec: &ConnectionSpec) -> Result<Self, ConnectError> {
        let extras = &spec.address.extras;
        let mut credentials = Self::default();
        if let Some(login) = &spec.login {
            credentials.add(login, &extras.origins)?;
        }
        for login in &extras.logins {
            // The main login may be enough. If it is not, `check_extras` names this error.
            let _ = credentials.add(login, &extras.origins);
        }
        Ok(credentials)
    }

    /// Whether the logins that accompany the main one can be used.
    pub(super) fn check_extras(spec: &ConnectionSpec) -> Result<(), ConnectError> {
        let extras = &spec.address.extras;
        extras.logins.iter().try_for_each(|login| Self::default().add(login, &extras.origins))
    }

    fn add(&mut self, login: &Login, origins: &Origins) -> Result<(), ConnectError> {
        match login {
            Login::Password { user, password } => {
                self.auth.username = Some(user.clone());
                self.auth.password = Some(password.reveal().to_owned());
            }
            Login::Token(token) => self.auth.token = Some(token.reveal().to_owned()),
            Login::Creds(path) => {
                let (jwt, key) = from_file(path, creds_in, Field::Creds, origins)?;
                (self.auth.jwt, self.key) = (Some(jwt), Some(key));
                // A pipe can be read only once.
                self.renewable = path.is_file().then(|| path.clone());
            }
            Login::Nkey(path) => self.key = Some(from_file(path, key_in, Field::Nkey, origins)?),
            Login::Jwt { jwt, seed } => {
                self.auth.jwt = from_text(jwt.reveal(), jwt_in, Field::Jwt, origins)?;
                self.key = from_text(seed.reveal(), key_in, Field::Seed, origins)?;
            }
        }
        Ok(())
    }

    /// The login for a server that sent this nonce.
    pub(super) fn answer(&self, nonce: &[u8]) -> Result<Auth, AuthError> {
        let mut auth = self.auth.clone();
        // While the file is being replaced, the credentials from the start are the best guess.
        let renewed = self.renewable.as_deref().and_then(|path| creds_in(&read(path).ok()?).ok());
        let (jwt, key) = renewed.unzip();
        auth.jwt = jwt.or(auth.jwt);
        if let Some(key) = key.as_ref().or(self.key.as_ref()) {
            let signature = key.sign(nonce).map_err(|_| AuthError::new("cannot sign the nonce"))?;
            auth.signature = Some(signature);
            auth.nkey = auth.jwt.is_none().then(|| key.public_key());
        }
        Ok(auth)
    }
}

type Parser<T> = fn(&str) -> Result<T, &'static str>;

fn from_file<T>(
    path: &Path,
    parse: Parser<T>,
    field: Field,
    origins: &Origins,
) -> Result<T, ConnectError> {
    let unusable = |detail| ConnectError::File { path: origins.file(field, path), detail };
    let text = read(path)
        .map_err(|error| unusable(format!("{error}; check the path and its permissions")))?;
    parse(&text).map_err(|detail| unusable(detail.to_owned()))
}

/// An empty text is a part that the login does not have.
fn from_text<T>(
    text: &str,
    parse: Parser<T>,
    field: Field,
    origins: &Origins,
) -> Result<Option<T>, ConnectError> {
    let parsed = (!text.is_empty()).then(|| parse(text)).transpose();
    parsed.map_err(|detail| ConnectError::File {
        path: origins.of(field).into(),
        detail: detail.to_owned(),
    })
}

fn creds_in(text: &str) -> Result<(String, KeyPair), &'static str> {
    match jwt_in(text) {
        Ok(jwt) if seed_in(text).is_some() => Ok((jwt, key_in(text)?)),
        _ => Err("it contains no user JWT and seed between the usual BEGIN and END lines; create \
                  one with `nsc generate creds`, or give a file that contains only a seed with \
                  --nkey"),
    }
}

/// Finds the JWT, with or without the lines of a credentials file around it.
fn jwt_in(text: &str) -> Result<String, &'static str> {
    let base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"-_=.".contains(&byte);
    let lines = || text.lines().map(str::trim).filter(|line| !line.is_empty());
    let marked = lines().skip_while(|line| !line.contains("BEGIN NATS USER JWT")).nth(1);
    let bare = || lines().find(|line| line.split('.').count() == 3 && line.bytes().all(base64));
    let jwt = marked.filter(|line| !line.starts_with("---")).or_else(bare);
    jwt.map(str::to_owned)
        .ok_or("it contains no JWT (three parts, separated by dots); for a file, write file://PATH")
}

fn key_in(text: &str) -> Result<KeyPair, &'static str> {
    let seed = seed_in(text).ok_or(
        "it contains no seed (a line that starts with SU); give a credentials file with --creds, \
         and a file with a seed with --nkey",
    )?;
    KeyPair::from_seed(seed).map_err(|_| "its seed is damaged; copy it again")
}

fn seed_in(text: &str) -> Option<&str> {
    text.lines().map(str::trim).find(|line| line.starts_with("SU") && !line.contains([' ', '.']))
}
