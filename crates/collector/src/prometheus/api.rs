//! Sends one query to `/api/v1/query`.

use std::io::Read;
use std::path::PathBuf;
use std::time::Duration;

use flate2::read::MultiGzDecoder;
use jiff::Timestamp;
use nats_hindsight_snapshot::secrets::{Content, quotable};

use super::failure::{Failure, retry_after};
use super::headers::Headers;
use super::reply::{self, Reply};
use crate::connect::{Tls, https_agent};
use crate::http::HttpTarget;
use crate::secret::Secret;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// Most characters that are shown of a server's message.
const MAX_MESSAGE: usize = 400;

/// Other stores ignore these. Thanos would otherwise leave out a store that is down, return downsampled data, and
/// splice each series from the two replicas of a pair, which tears scrapes apart.
const THANOS: [(&str, &str); 3] =
    [("partial_response", "false"), ("max_source_resolution", "0s"), ("dedup", "false")];

/// How to reach the API, as the options give it.
#[derive(Debug)]
pub struct Access {
    /// It may contain a login.
    pub url: Secret,
    pub token_file: Option<PathBuf>,
    pub headers: Vec<Secret>,
    pub tls: Tls,
    /// For one query with its whole reply.
    pub timeout: Duration,
}

/// A client of the query API.
#[derive(Clone)]
pub struct Api {
    /// Without the login and the path of the endpoint.
    pub(super) url: String,
    headers: Headers,
    agent: ureq::Agent,
}

impl Api {
    /// Checks the options and reads their files. Sends nothing.
    pub fn new(access: &Access) -> Result<Self, String> {
        let target = target(access.url.reveal())?;
        let url = target.to_string();
        let url = url.trim_end_matches("/api/v1/query").trim_end_matches("/api/v1").to_owned();
        let headers = Headers::new(target.login(), access.token_file.as_deref(), &access.headers)?;
        // A redirect or a proxy from the environment would hand the headers to another host.
        let config = ureq::Agent::config_builder()
            .max_redirects(0)
            .proxy(None)
            .http_status_as_error(false)
            .user_agent(concat!("nats-hindsight/", env!("CARGO_PKG_VERSION")))
            .timeout_connect(Some(CONNECT_TIMEOUT))
            .timeout_global(Some(access.timeout))
            .build();
        let agent = if url.starts_with("https://") {
            https_agent(config, &access.tls)?
        } else if access.tls.ca.is_some() || access.tls.cert.is_some() {
            return Err("there are TLS options, but the URL does not start with https://".into());
        } else {
            config.into()
        };
        Ok(Self { url, headers, agent })
    }

    /// Evaluates a query at one time, and waits for the whole reply.
    pub(super) fn query(&self, query: &str, time: Timestamp) -> Result<Reply, Failure> {
        let mut request = self
            .agent
            .get(format!("{}/api/v1/query", self.url))
            .query("query", query)
            .query("time", time.as_second().to_string())
            .query_pairs(THANOS)
            .header("Accept-Encoding", "gzip");
        for (name, value) in &self.headers.0 {
            request = request.header(name, value);
        }
        let (head, body) = request.call()?.into_parts();
        let header = |name: &str| head.headers.get(name).and_then(|value| value.to_str().ok());
        let body: Box<dyn Read> = match header("content-encoding") {
            Some("gzip") => Box::new(MultiGzDecoder::new(body.into_reader())),
            _ => Box::new(body.into_reader()),
        };
        let message = match head.status.as_u16() {
            200 => return reply::read(body, reply::LIMITS),
            // The query of a login page carries tokens.
            300..=399 => header("location")
                .and_then(|to| to.split(['?', '#']).next())
                .unwrap_or_default()
                .to_owned(),
            _ => reply::error_message(body),
        };
        let wait = header("retry-after").and_then(|text| retry_after(text, Timestamp::now()));
        Err(Failure { wait, ..Failure::refused(head.status.as_u16(), &message) })
    }

    /// What may be shown of a server's message.
    pub(super) fn quote(&self, message: &str) -> String {
        quotable(Content::Text, &self.headers.masked(message))
            .trim()
            .chars()
            .take(MAX_MESSAGE)
            .collect()
    }
}

fn target(url: &str) -> Result<HttpTarget, &'static str> {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let (login, place) = rest.rsplit_once('@').unwrap_or(("", rest));
    // If this `@` is a part of the path, the login would go to whatever follows it.
    if login.contains(['/', '?', '#']) {
        return Err(
            "the host in the URL of --prometheus is ambiguous; write `/`, `?` and `#` in a \
                    password as %2F, %3F and %23, and `@` in the path as %40",
        );
    }
    if place.contains('?') {
        return Err(
            "the URL of --prometheus cannot have parameters; give labels with --match, and \
                    a token with --token-file or --header",
        );
    }
    HttpTarget::parse(url, None).ok().filter(|target| !target.host().is_empty()).ok_or(
        "--prometheus needs a URL such as http://prometheus:9090 or https://mimir.example.org/prometheus",
    )
}
