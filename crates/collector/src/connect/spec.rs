//! Describes a connection to make.

use std::fmt;
use std::path::PathBuf;

use super::field::{DebugPath, Origins};
use crate::connect::{Address, Login};

/// What a connection is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Asks servers. Its user belongs to the system account.
    System,
    /// Asks the services of its account.
    Account,
}

impl Role {
    /// The name of the role in a snapshot.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::System => "system",
            Self::Account => "account",
        }
    }
}

/// TLS settings beyond what the URL and the server ask for.
#[derive(Clone, Default)]
pub struct Tls {
    /// File with trusted root certificates. If `None`, those of the machine are used.
    pub ca: Option<PathBuf>,
    /// File with the client certificate.
    pub cert: Option<PathBuf>,
    /// File with the key of the client certificate.
    pub key: Option<PathBuf>,
    /// Whether to start TLS before the server has sent anything.
    pub first: bool,
}

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tls")
            .field("ca", &self.ca.as_deref().map(DebugPath))
            .field("cert", &self.cert.as_deref().map(DebugPath))
            .field("key", &self.key.as_deref().map(DebugPath))
            .field("first", &self.first)
            .finish()
    }
}

/// What [`ConnectionOptions`](super::ConnectionOptions) can say and the fields of a
/// [`ConnectionSpec`] cannot. Programs build that struct field by field, so it cannot grow; its
/// [`Address`] carries this instead.
#[derive(Clone, Debug, Default)]
pub(crate) struct Extras {
    /// Sent together with the main login, such as the token for an auth callout.
    pub(super) logins: Vec<Login>,
    /// Files that are used only if the server asks for TLS.
    pub(super) tls: Tls,
    pub(super) origins: Origins,
}

/// One connection to make.
#[derive(Clone, Debug)]
pub struct ConnectionSpec {
    /// What the connection is used for.
    pub role: Role,
    /// Where it leads.
    pub address: Address,
    /// Name of the `nats` context it comes from.
    pub context: Option<String>,
    /// `None` connects without credentials.
    pub login: Option<Login>,
    /// Its certificates and TLS options.
    pub tls: Tls,
    /// Prefix of inboxes, if permissions require another one than `_INBOX`.
    pub inbox_prefix: Option<String>,
}
