//! Monitoring ports over HTTP.

use std::fmt;
use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use nats_hindsight_snapshot::holds_key;
use nats_hindsight_snapshot::lines::Status;

use crate::connect::{AddressError, http_agent, percent_decode};
use crate::secret::Secret;
use crate::unpack::MAX_ANSWER_BYTES;

/// A monitoring port, with the login for a proxy in front of it.
#[derive(Clone, Debug)]
pub struct HttpTarget {
    base: String,
    host: String,
    login: Option<Secret>,
    ca: Option<PathBuf>,
}

impl HttpTarget {
    /// Parses a URL and separates the user and password from it.
    pub fn parse(text: &str, ca: Option<PathBuf>) -> Result<Self, AddressError> {
        let unreadable = || AddressError::Monitoring;
        let (scheme, rest) = text.split_once("://").unwrap_or(("http", text));
        if !matches!(scheme, "http" | "https") {
            return Err(AddressError::Monitoring);
        }
        let (login, place) = match rest.rsplit_once('@') {
            Some((login, place)) => (Some(login), place),
            None => (None, rest),
        };
        let place = place.split(['?', '#']).next().unwrap_or_default().trim_end_matches('/');
        let usable = |c: char| c.is_ascii_alphanumeric() || "-._~:[]/%".contains(c);
        if place.is_empty() || !place.chars().all(usable) {
            return Err(unreadable());
        }
        let authority = place.split('/').next().unwrap_or_default();
        let host = match authority.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            Some((host, _)) => host,
            None => authority.split(':').next().unwrap_or_default(),
        };
        // In `http://user:password`, cut off at a space, the password would pass for the port.
        let port = authority.rsplit(']').next().and_then(|rest| rest.split_once(':'));
        if port.is_some_and(|(_, port)| port.parse::<u16>().is_err()) || holds_key(place) {
            return Err(unreadable());
        }
        Ok(Self {
            base: format!("{scheme}://{place}"),
            host: host.to_owned(),
            login: login.map(basic),
            ca,
        })
    }

    /// Host of the port. Labels the system if the user gave no name.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// The login from the URL, as the value of an `Authorization` header.
    pub(crate) fn login(&self) -> Option<&Secret> {
        self.login.as_ref()
    }
}

impl fmt::Display for HttpTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.base)
    }
}

fn basic(login: &str) -> Secret {
    let (user, password) = login.split_once(':').unwrap_or((login, ""));
    let both = format!("{}:{}", percent_decode(user), percent_decode(password));
    Secret::new(format!("Basic {}", STANDARD.encode(both)))
}

/// Why a request failed. The note is ours: other libraries' messages may repeat the URL.
#[derive(Debug)]
pub(crate) struct HttpFailure {
    pub(crate) status: Status,
    pub(crate) note: String,
}

#[derive(Clone)]
pub(crate) struct HttpClient {
    target: HttpTarget,
    agent: ureq::Agent,
}

impl HttpClient {
    pub(crate) fn new(target: &HttpTarget) -> Result<Self, HttpFailure> {
        let config = ureq::Agent::config_builder()
            .max_redirects(0)
            .http_status_as_error(false)
            .proxy(None)
            .build();
        let agent = http_agent(config, target.ca.as_deref())
            .map_err(|why| refused(Status::Denied, &format!("cannot use the CA file: {why}")))?;
        Ok(Self { target: target.clone(), agent })
    }

    /// The same client without its open connection. A load balancer may choose another server only
    /// for a new connection.
    pub(crate) fn reconnected(&self) -> Self {
        // A CA file that is being replaced is no reason to give up on the port.
        Self::new(&self.target).unwrap_or_else(|_| self.clone())
    }

    /// Requests one path on a thread of its own.
    pub(crate) async fn get(&self, path: &str, timeout: Duration) -> Result<Bytes, HttpFailure> {
        let client = self.clone();
        let url = format!("{}{path}", self.target.base);
        tokio::task::spawn_blocking(move || client.get_blocking(&url, timeout))
            .await
            .unwrap_or_else(|_| {
                Err(HttpFailure {
                    status: Status::Malformed,
                    note: "the request was aborted".to_owned(),
                })
            })
    }

    fn get_blocking(&self, url: &str, timeout: Duration) -> Result<Bytes, HttpFailure> {
        let mut request = self.agent.get(url).config().timeout_global(Some(timeout)).build();
        if let Some(login) = &self.target.login {
            request = request.header("Authorization", login.reveal());
        }
        let mut response = request.call().map_err(|error| failure(&error))?;
        match response.status().as_u16() {
            // HEALTHZ answers with 500 or 503 and a JSON body if the server is unhealthy.
            200 | 500 | 503 => {}
            401 | 403 => {
                return Err(refused(
                    Status::Denied,
                    "the port refused the credentials (HTTP 401 or \
                     403)",
                ));
            }
            404 => {
                return Err(refused(
                    Status::NotSupported,
                    "the server does not know this path \
                     (HTTP 404)",
                ));
            }
            code => return Err(refused(Status::Malformed, &format!("HTTP status {code}"))),
        }
        let read = response.body_mut().with_config().limit(MAX_ANSWER_BYTES).read_to_vec();
        read.map(Bytes::from).map_err(|error| failure(&error))
    }
}

fn refused(status: Status, note: &str) -> HttpFailure {
    HttpFailure { status, note: note.to_owned() }
}

fn failure(error: &ureq::Error) -> HttpFailure {
    match error {
        ureq::Error::Timeout(_) => refused(Status::Timeout, "no answer in time"),
        ureq::Error::HostNotFound => {
            refused(Status::NoResponders, "no such host; check the spelling of the URL")
        }
        ureq::Error::BodyExceedsLimit(_) => refused(
            Status::TooLarge,
            "the answer is larger than \
             64 MiB",
        ),
        ureq::Error::Io(error) => io_failure(error),
        ureq::Error::Tls(_) | ureq::Error::Rustls(_) => refused(
            Status::Denied,
            "TLS failed; check that this port uses HTTPS, its certificate, and --tls-ca",
        ),
        _ => refused(
            Status::Malformed,
            "the port did not answer with HTTP; give the monitoring port, often 8222",
        ),
    }
}

fn io_failure(error: &io::Error) -> HttpFailure {
    match error.kind() {
        ErrorKind::TimedOut | ErrorKind::WouldBlock => {
            refused(Status::Timeout, "no answer in time")
        }
        ErrorKind::ConnectionRefused => refused(
            Status::NoResponders,
            "connection refused; check the URL, and `http_port` in the server configuration",
        ),
        ErrorKind::InvalidData => refused(
            Status::Denied,
            "TLS failed; check that this port uses HTTPS, its certificate, and --tls-ca",
        ),
        kind => refused(Status::Timeout, &kind.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_are_separated_from_the_url() {
        let Ok(target) = HttpTarget::parse("https://me:hun%40ter2@h:8222/sub/?x=1", None) else {
            panic!("a URL with user and password");
        };
        assert_eq!(target.to_string(), "https://h:8222/sub");
        assert_eq!(target.host(), "h");
        assert!(!format!("{target:?}").contains("hun"));
    }

    #[test]
    fn errors_never_repeat_the_url() {
        for bad in ["ftp://hunter2@h", "http://", "http://a hunter2"] {
            let error = HttpTarget::parse(bad, None).err().map(|error| error.to_string());
            assert!(error.is_some_and(|error| !error.contains("hunter2")), "{bad}");
        }
    }
}
