//! Why a connection failed, and what to check.

use std::error::Error;
use std::io;
use std::path::PathBuf;

use async_nats::ConnectErrorKind;
use async_nats::rustls::{self, AlertDescription, InvalidMessage};

use super::trust::is_ca_as_server;

/// Why a connection failed.
///
/// Messages consist of our own words, the address without credentials, and at most a message of the
/// operating system or the TLS library. Neither of those knows the credentials. What a server says
/// is never repeated, because it may echo the login.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum ConnectError {
    /// The server refused the login: wrong, expired or revoked.
    #[error(
        "{address} refused the credentials (authorization violation); check the user and password \
         or the credentials file, and whether the user has expired or was revoked"
    )]
    Credentials { address: String },
    /// The host name cannot be resolved.
    #[error(
        "no such host: {address} ({detail}); check the spelling, and whether this machine can \
         resolve the name"
    )]
    NoSuchHost { address: String, detail: String },
    /// No server accepts the connection.
    #[error(
        "cannot reach {address}: {detail}; check that a server listens on this port and that no \
         firewall blocks it"
    )]
    Unreachable { address: String, detail: String },
    /// The connection was accepted, but the server sent nothing.
    #[error(
        "{address} did not answer within {seconds} s; check that this is the client port (often \
         4222), not the monitoring port, and that no firewall drops packets; the server may also \
         hang, be shutting down, or expect TLS first (--tls-first)"
    )]
    Timeout { address: String, seconds: u64 },
    /// The TLS handshake failed.
    #[error(
        "TLS with {address} failed: {detail}; give the CA that signed the server's certificate \
         with --tls-ca, and connect with a host name that is in the certificate"
    )]
    Tls { address: String, detail: String },
    /// The server does not answer with TLS.
    #[error(
        "{address} does not use TLS; leave out --tls-ca, --tls-cert and --tls-first, or enable \
         TLS on the server"
    )]
    NotTls { address: String },
    /// A certificate or key file cannot be used.
    #[error("cannot use {path} for TLS: {detail}", path = path.display())]
    TlsFile { path: PathBuf, detail: String },
    /// The server requires a client certificate.
    #[error(
        "{address} wants a client certificate that it trusts ({detail}); give one with --tls-cert \
         and --tls-key, or with `cert` and `key` in the context, signed by a CA that the server \
         trusts"
    )]
    ClientCertificate { address: String, detail: String },
    /// TLS was requested for a `ws://` URL.
    #[error("{address} is a websocket without TLS, but there are TLS options; write wss://")]
    NotEncrypted { address: String },
    /// Credentials cannot be used. `path` says where they came from, and contains the path of a file
    /// only if that cannot be a secret.
    #[error("cannot use {path} to log in: {detail}", path = path.display())]
    File { path: PathBuf, detail: String },
    /// The nonce of the server could not be signed.
    #[error("cannot sign the login to {address}; check the seed in the nkey or credentials file")]
    Signature { address: String },
}

impl ConnectError {
    /// Translates an error of the client library.
    pub(crate) fn from_library(
        address: &str,
        error: &async_nats::ConnectError,
        seconds: u64,
    ) -> Self {
        let address = address.to_owned();
        match (error.kind(), tls_error(error)) {
            (ConnectErrorKind::AuthorizationViolation, _) => Self::Credentials { address },
            (ConnectErrorKind::Authentication, _) => Self::Signature { address },
            (ConnectErrorKind::Dns, _) => Self::NoSuchHost { address, detail: innermost(error) },
            (ConnectErrorKind::TimedOut, _) => Self::Timeout { address, seconds },
            (_, Some(tls)) => Self::from_handshake(address, tls),
            // The library could not prepare the handshake.
            (ConnectErrorKind::Tls, _) => Self::Tls { address, detail: innermost(error) },
            _ => Self::Unreachable { address, detail: why_closed(error) },
        }
    }

    fn from_handshake(address: String, error: &rustls::Error) -> Self {
        let detail = error.to_string();
        match error {
            rustls::Error::InvalidMessage(InvalidMessage::InvalidContentType) => {
                Self::NotTls { address }
            }
            // Problems with the server's own certificate are found on this side and are not alerts.
            rustls::Error::AlertReceived(
                AlertDescription::CertificateRequired
                | AlertDescription::BadCertificate
                | AlertDescription::CertificateExpired
                | AlertDescription::UnknownCA
                | AlertDescription::CertificateUnknown
                | AlertDescription::DecryptError,
            ) => Self::ClientCertificate { address, detail },
            _ if is_ca_as_server(error) => {
                let detail = "the server presents a CA certificate (CA:TRUE, as `openssl req \
                              -x509` makes it), which is accepted only if --tls-ca contains this \
                              very certificate";
                Self::Tls { address, detail: detail.to_owned() }
            }
            _ => Self::Tls { address, detail },
        }
    }

    /// What a snapshot says about it. Snapshots are passed on, so this contains nothing that came
    /// from the user, a file or a server.
    pub(crate) fn recorded(&self) -> &'static str {
        match self {
            Self::Credentials { .. } => {
                "the server refused the credentials (authorization violation); they may be wrong, \
                 expired or revoked"
            }
            Self::NoSuchHost { .. } => "no such host: the name of the server cannot be resolved",
            Self::Unreachable { .. } => {
                "cannot reach the server: the connection was refused or closed"
            }
            Self::Timeout { .. } => "the server did not answer the attempt to connect in time",
            Self::Tls { .. } => "the TLS handshake with the server failed",
            Self::NotTls { .. } => "the server does not use TLS",
            Self::TlsFile { .. } => "a certificate or key file cannot be used for TLS",
            Self::ClientCertificate { .. } => {
                "the server wants a client certificate that it trusts"
            }
            Self::NotEncrypted { .. } => "the URL is a websocket without TLS, but TLS is required",
            Self::File { .. } | Self::Signature { .. } => {
                "the credentials cannot be read, or contain no valid JWT or seed"
            }
        }
    }
}

/// An error and its causes, from the outermost.
fn causes<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    std::iter::successors(Some(error), |cause: &&'a (dyn Error + 'static)| {
        // The `source` of an I/O error skips the error that it wraps.
        match cause.downcast_ref::<io::Error>().and_then(io::Error::get_ref) {
            Some(wrapped) => Some(wrapped as &(dyn Error + 'static)),
            None => (*cause).source(),
        }
    })
}

fn tls_error(error: &async_nats::ConnectError) -> Option<&rustls::Error> {
    causes(error).find_map(|cause| cause.downcast_ref())
}

/// Only for errors that arise before the login is sent.
fn innermost(error: &async_nats::ConnectError) -> String {
    causes(error).last().map(ToString::to_string).unwrap_or_default()
}

/// The message of the operating system, or our words for what the server said.
fn why_closed(error: &async_nats::ConnectError) -> String {
    let mut of_system = causes(error).filter_map(|cause| cause.downcast_ref::<io::Error>());
    if let Some(cause) = of_system.find(|cause| cause.raw_os_error().is_some()) {
        return cause.to_string();
    }
    let said = error.to_string().to_lowercase();
    let known = [
        "maximum connections exceeded",
        "maximum account active connections exceeded",
        "maximum control line exceeded",
        "authentication timeout",
        "authentication expired",
        "tls required",
    ];
    match known.into_iter().find(|reason| said.contains(reason)) {
        Some(reason) => format!("the server closed the connection ({reason})"),
        None => "the server closed the connection".to_owned(),
    }
}
