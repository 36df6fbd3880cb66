//! The login and the extra headers of each query. No message repeats their values.

use std::cmp::Reverse;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use nats_hindsight_snapshot::secrets::REDACTED;
use ureq::http::header::AUTHORIZATION;
use ureq::http::{HeaderMap, HeaderName, HeaderValue};

use crate::connect::read_text;
use crate::secret::Secret;

/// Most headers of a query.
const MAX_HEADERS: usize = 64;
/// A shorter value, such as the tenant `1`, is a part of too many other words to be masked.
const MIN_SECRET: usize = 3;
/// Headers that decide how the bytes are sent.
const RESERVED: [&str; 3] = ["accept-encoding", "content-length", "transfer-encoding"];

#[derive(Clone, Default)]
pub(super) struct Headers(pub(super) HeaderMap);

impl Headers {
    /// `login` is from the URL, and each of `extra` is `Name: value` or `@FILE`.
    pub(super) fn new(
        login: Option<&Secret>,
        token_file: Option<&Path>,
        extra: &[Secret],
    ) -> Result<Self, String> {
        let mut headers = Self::default();
        if let Some(login) = login {
            headers.add(AUTHORIZATION, login.reveal())?;
        }
        if let Some(path) = token_file {
            let text = read(path, "--token-file")?;
            let (&[token] | &["Bearer", token]) = &text.split_whitespace().collect::<Vec<_>>()[..]
            else {
                return Err(
                    "the file from --token-file must contain one token and nothing else".into()
                );
            };
            headers.add(AUTHORIZATION, &format!("Bearer {token}"))?;
        }
        for header in extra.iter().map(Secret::reveal) {
            match header.strip_prefix('@') {
                Some(path) => read(Path::new(path), "--header")?
                    .lines()
                    .filter(|line| !line.trim().is_empty())
                    .try_for_each(|line| headers.add_line(line))?,
                None => headers.add_line(header)?,
            }
        }
        Ok(headers)
    }

    fn add_line(&mut self, line: &str) -> Result<(), String> {
        let invalid = "write --header as 'Name: value', or as @FILE with one header per line";
        let (name, value) = line.split_once(':').ok_or(invalid)?;
        let name = HeaderName::try_from(name.trim()).map_err(|_| invalid)?;
        if RESERVED.contains(&name.as_str()) {
            return Err(format!("--header cannot set {name}"));
        }
        self.add(name, value.trim())
    }

    fn add(&mut self, name: HeaderName, value: &str) -> Result<(), String> {
        if name == AUTHORIZATION && self.0.contains_key(&name) {
            return Err("there are two logins; give only one of a user in the URL, --token-file \
                        and an Authorization header"
                .into());
        }
        if self.0.len() == MAX_HEADERS {
            return Err(format!("there are more than {MAX_HEADERS} headers"));
        }
        let value = HeaderValue::try_from(value).ok().filter(|_| value.is_ascii());
        let value = value
            .ok_or("a token or the value of a --header must be printable ASCII on one line")?;
        self.0.append(name, value);
        Ok(())
    }

    /// A server's message without the values that we sent, which proxies like to repeat.
    pub(super) fn masked(&self, message: &str) -> String {
        let mut secrets = Vec::new();
        for value in self.0.values().filter_map(|value| value.to_str().ok()) {
            secrets.extend(value.split([' ', '=', ';']).map(str::to_owned));
            let login = value.strip_prefix("Basic ").and_then(|it| STANDARD.decode(it).ok());
            let login = login.unwrap_or_default();
            secrets.extend(String::from_utf8_lossy(&login).splitn(2, ':').map(str::to_owned));
        }
        secrets.retain(|secret| secret.len() >= MIN_SECRET);
        secrets.sort_by_key(|secret| Reverse(secret.len()));
        secrets.iter().fold(message.to_owned(), |text, secret| text.replace(secret, REDACTED))
    }
}

/// The error leaves out the path, which may be a token in the wrong place.
fn read(path: &Path, option: &str) -> Result<String, String> {
    read_text(path).map_err(|error| format!("cannot read the file from {option}: {error}"))
}
