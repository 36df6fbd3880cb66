//! One POST request to the receiver of a webhook.
//!
//! The URL of a webhook is often its only credential, and the errors of libraries repeat it or its
//! host. So every message here is a sentence of our own.

use std::io;
use std::time::Duration;

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use rustls::CertificateError;
use ureq::http::uri::{Scheme, Uri};
use ureq::tls::{Certificate, RootCerts, TlsConfig};

use super::queue::Failure;

/// How long one request may take, from the lookup of the host to the headers of the response.
const TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Receiver {
    url: Uri,
    agent: ureq::Agent,
}

impl Receiver {
    /// Fails with what is wrong with the URL.
    pub(super) fn new(url: &str) -> Result<Self, &'static str> {
        let url = parse(url)?;
        let mut tls = TlsConfig::builder();
        if url.scheme() == Some(&Scheme::HTTPS) {
            tls = tls.root_certs(roots());
        }
        let config = ureq::Agent::config_builder()
            .timeout_global(Some(TIMEOUT))
            // A redirected POST becomes a GET without the event.
            .max_redirects(0)
            .http_status_as_error(false)
            // Events are rare, and a receiver will have closed an idle connection.
            .max_idle_connections(0)
            .tls_config(tls.build())
            .build();
        Ok(Self { url, agent: config.into() })
    }

    pub(super) fn post(&self, body: &str) -> Result<(), Failure> {
        let request = self.agent.post(&self.url).header("content-type", "application/json");
        let response = request.send(body).map_err(|error| failure(&error))?;
        let status = response.status();
        let code = status.as_u16();
        match code {
            200..=299 => Ok(()),
            300..=399 => Err(Failure::Permanent(format!(
                "the receiver answered with a redirect (HTTP {code}); give --webhook the final URL"
            ))),
            408 | 429 | 500..=599 => {
                let header = response.headers().get("retry-after");
                let header = header.and_then(|value| value.to_str().ok());
                Err(Failure::Temporary {
                    why: format!("the receiver answered with HTTP {code}"),
                    retry_after: header.and_then(|text| retry_after(text, Timestamp::now())),
                })
            }
            _ => Err(Failure::Permanent(format!("the receiver refused it with HTTP {code}"))),
        }
    }
}

fn parse(text: &str) -> Result<Uri, &'static str> {
    let url: Uri = text.trim().parse().map_err(|_| "this is not a valid URL")?;
    if !matches!(url.scheme_str(), Some("http" | "https")) {
        return Err("the URL must begin with https:// or http://");
    }
    let host = url.host().filter(|host| !host.is_empty()).ok_or("the URL has no host")?;
    // `Uri` takes a port that it cannot read for no port, and the request would go to the default one.
    let has_port = url.authority().is_some_and(|authority| !authority.as_str().ends_with(host));
    if has_port && url.port_u16().is_none_or(|port| port == 0) {
        return Err("the port of the URL is not a number from 1 to 65535");
    }
    Ok(url)
}

/// The CAs of the machine, or those of `SSL_CERT_FILE` and `SSL_CERT_DIR`, and the built-in ones: a
/// container often has none.
fn roots() -> RootCerts {
    let machine = rustls_native_certs::load_native_certs();
    if let Some(error) = machine.errors.first() {
        super::warn(&format!("cannot load all CA certificates of this machine: {error}"));
    }
    let all = machine.certs.iter().chain(webpki_root_certs::TLS_SERVER_ROOT_CERTS);
    all.map(|der| Certificate::from_der(der).to_owned()).into()
}

/// The value of `Retry-After`: seconds, or an HTTP date.
fn retry_after(text: &str, now: Timestamp) -> Option<Duration> {
    if let Ok(seconds) = text.trim().parse() {
        return Some(Duration::from_secs(seconds));
    }
    let time = DateTimeParser::new().parse_timestamp(text).ok()?;
    time.duration_since(now).try_into().ok()
}

fn failure(error: &ureq::Error) -> Failure {
    let why = match error {
        ureq::Error::Rustls(error) => return tls_failure(error),
        ureq::Error::Io(error) => return io_failure(error),
        ureq::Error::Timeout(_) => format!("no response within {} s", TIMEOUT.as_secs()),
        ureq::Error::HostNotFound => "the host of the URL was not found".to_owned(),
        ureq::Error::ConnectProxyFailed(_) => "the proxy did not connect to it".to_owned(),
        ureq::Error::Protocol(_) => "the response is not valid HTTP".to_owned(),
        _ => "the connection failed".to_owned(),
    };
    Failure::Temporary { why, retry_after: None }
}

fn io_failure(error: &io::Error) -> Failure {
    if let Some(error) = error.get_ref().and_then(|inner| inner.downcast_ref()) {
        return tls_failure(error);
    }
    // The standard library has no kind for a failed lookup.
    let why = if error.to_string().contains("lookup address") {
        "the host of the URL was not found".to_owned()
    } else {
        format!("the connection failed: {}", error.kind())
    };
    Failure::Temporary { why, retry_after: None }
}

fn tls_failure(error: &rustls::Error) -> Failure {
    let rustls::Error::InvalidCertificate(error) = error else {
        let why = "the TLS handshake failed; check that the port serves HTTPS".to_owned();
        return Failure::Temporary { why, retry_after: None };
    };
    let what = match error {
        CertificateError::UnknownIssuer => {
            "is signed by an unknown CA; install the CA on this machine or name it in SSL_CERT_FILE"
        }
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => "has expired",
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            "is not valid for the host of the URL"
        }
        _ => "is not valid; it must be a server certificate that a CA has signed",
    };
    Failure::Permanent(format!("the TLS certificate of the receiver {what}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_are_checked() {
        for good in ["https://h/a?b=c", "HTTP://u:p@h:8080", "http://[::1]/a", "http://[::1]:1\n"] {
            assert!(parse(good).is_ok(), "{good}");
        }
        for bad in ["", "h/a", "h:80", "ftp://h", "http://", "http://:80/a", "http://h/a b"] {
            assert!(parse(bad).is_err(), "{bad}");
        }
        for port in ["http://h:0/", "http://h:65536/", "http://h:x/", "http://[::1]:x/"] {
            assert!(parse(port).is_err(), "{port}");
        }
    }

    #[test]
    fn retry_after_is_seconds_or_a_date() {
        let now = "2026-12-24T12:00:00Z".parse().unwrap();
        let seconds = |text| retry_after(text, now).map(|pause| pause.as_secs());
        assert_eq!(seconds("7"), Some(7));
        assert_eq!(seconds("Thu, 24 Dec 2026 12:01:30 GMT"), Some(90));
        for unusable in ["Thu, 24 Dec 2026 11:00:00 GMT", "-1", "soon", ""] {
            assert_eq!(seconds(unusable), None, "{unusable}");
        }
    }

    #[test]
    fn the_built_in_cas_are_trusted_beside_those_of_the_machine() {
        let RootCerts::Specific(trusted) = roots() else { panic!("a list of certificates") };
        let is_trusted = |der: &[u8]| trusted.iter().any(|one| one.der() == der);
        assert!(webpki_root_certs::TLS_SERVER_ROOT_CERTS.iter().all(|der| is_trusted(der)));
    }
}
