//! The fields of replies, and the names of options, flags and variables, whose values are credentials.

use super::words::parts;
use crate::Endpoint;

/// A field of a reply that can contain a credential.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Secretive {
    /// Replaces the whole value by a digest, unless it is a public user nkey: nats-server 2.10 puts
    /// auth tokens here.
    UserName(&'static str),
    /// Hides the signature of a JWT. Without it, nobody can log in with the rest.
    JwtSignature(&'static str),
    /// Hides every text in a list: arguments on a command line can be passwords.
    Texts(&'static str),
}

impl Secretive {
    pub(super) fn key(self) -> &'static str {
        match self {
            Self::UserName(key) | Self::JwtSignature(key) | Self::Texts(key) => key,
        }
    }
}

pub(super) const AUTHORIZED_USER: Secretive = Secretive::UserName("authorized_user");
const JWT: Secretive = Secretive::JwtSignature("jwt");

/// In lists of connections.
pub const CONNECTION_SECRETS: &[Secretive] = &[AUTHORIZED_USER, JWT];

/// Imports contain the JWT that activates them.
pub const ACCOUNT_SECRETS: &[Secretive] = &[JWT, Secretive::JwtSignature("token")];

/// Command lines can contain passwords.
pub const PROCESS_SECRETS: &[Secretive] = &[Secretive::Texts("cmdline")];

/// nats-server 2.10 answers with the token itself where clients log in with a token.
pub const USER_SECRETS: &[Secretive] = &[Secretive::UserName("user"), AUTHORIZED_USER, JWT];

/// The fields with credentials in the replies of an endpoint.
pub(super) fn of_endpoint(endpoint: &Endpoint) -> &'static [Secretive] {
    match *endpoint {
        Endpoint::CONNZ | Endpoint::CONNZ_CLOSED => CONNECTION_SECRETS,
        Endpoint::ACCOUNTZ_DETAIL => ACCOUNT_SECRETS,
        Endpoint::EXPVARZ => PROCESS_SECRETS,
        Endpoint::USER_INFO | Endpoint::EVENTS => USER_SECRETS,
        _ => &[],
    }
}

/// Ends of names, whatever their case and separators are: `PGPASSWORD`, `x-api-key`, `JetStreamKey`. `key` alone
/// is none of them, because buckets, partitions and routes have keys too.
const ENDINGS: &str = "password passwd passphrase secret credential credentials authorization cookie apikey \
                       accesskey accountkey authkey encryptionkey jetstreamkey licensekey masterkey oldkey \
                       prevkey privatekey secretkey sharedkey signingkey";

/// Last words of names. Other words end in them, as `bypass` does.
const LAST_WORDS: [&str; 7] = ["pass", "pw", "pwd", "seed", "sig", "signature", "ek"];

/// [`ENDINGS`], and the fields that the collector replaces.
fn endings() -> impl Iterator<Item = &'static str> {
    let fields = CONNECTION_SECRETS.iter().chain(ACCOUNT_SECRETS);
    ENDINGS.split(' ').chain(fields.map(|field| field.key()))
}

/// A pattern for the end of every name of a credential, and of some other names.
pub(super) fn name_pattern() -> String {
    let endings = endings().filter(|ending| !ending.ends_with("key"));
    let all: Vec<&str> = endings.chain(LAST_WORDS).chain(["key"]).collect();
    format!(r"(?i:{})[\d_]*", all.join("|"))
}

/// Whether a field, option or variable is named like a credential.
pub(super) fn names_credential(name: &str) -> bool {
    // Servers put these into the metadata of every stream and consumer.
    if name.starts_with("_nats.") {
        return false;
    }
    let name = name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '_');
    let ends_in = |ending: &str| {
        let mut letters = name.bytes().rev().filter(u8::is_ascii_alphanumeric);
        let mut wanted = ending.bytes().rev().filter(u8::is_ascii_alphanumeric);
        wanted.all(|letter| letters.next().is_some_and(|it| it.eq_ignore_ascii_case(&letter)))
    };
    let last = parts(name).last().unwrap_or_default();
    endings().any(ends_in) || LAST_WORDS.iter().any(|word| word.eq_ignore_ascii_case(last))
}
