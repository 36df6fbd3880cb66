//! Addresses of servers, without credentials.

use std::collections::BTreeSet;
use std::fmt;

use async_nats::ServerAddr;
use nats_hindsight_snapshot::holds_key;

use super::spec::Extras;
use crate::connect::Login;
use crate::secret::Secret;

/// Why an address cannot be used. Messages never repeat the text as given: it may contain a
/// password.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum AddressError {
    /// Not a URL.
    #[error(
        "cannot read the URL from {given}; write nats://host:4222 or \
         nats://user:password@host:4222, with special characters in user and password \
         percent-encoded (@ is %40, : is %3A, / is %2F, a comma is %2C, # is %23, ? is %3F)"
    )]
    Unreadable { given: String },
    /// A URL with another scheme.
    #[error(
        "the URL from {given} starts with `{scheme}://`, which does not work here; use {use_this}"
    )]
    Scheme { given: String, scheme: String, use_this: &'static str },
    /// Not the URL of a monitoring port.
    #[error(
        "the URL from --http is not that of a monitoring port; write http://host:8222 or \
         https://host:8222"
    )]
    Monitoring,
    /// Websocket URLs together with others.
    #[error(
        "the URLs from {given} mix websockets (ws://, wss://) with nats:// or tls://; use only \
         one kind"
    )]
    Mixed { given: String },
    /// No URL at all.
    #[error("{given} contains no URL; write nats://host:4222")]
    Empty { given: String },
}

/// One or more servers of one cluster. It is shown without credentials.
#[derive(Clone, Debug)]
pub struct Address {
    servers: Vec<ServerAddr>,
    several_logins: bool,
    pub(super) extras: Box<Extras>,
}

impl Address {
    /// Parses one URL, or several separated by commas. User and password, or a token, are returned
    /// separately, so that the address is safe to show.
    pub fn parse(text: &str, given: &str) -> Result<(Self, Option<Login>), AddressError> {
        let mut servers = Vec::new();
        let mut login = None;
        let parts: Vec<&str> =
            text.split(',').map(str::trim).filter(|part| !part.is_empty()).collect();
        let first = parts.first().and_then(|part| user_info(part));
        for part in &parts {
            // In `nats://to,ken@host` the comma belongs to the secret, and `to` is no host to show.
            if !part.contains("://") && user_info(part).is_some_and(|own| Some(own) != first) {
                return Err(AddressError::Unreadable { given: given.to_owned() });
            }
            let (server, found) = parse_one(part, given)?;
            login = login.or(found);
            servers.push(server);
        }
        if servers.is_empty() {
            return Err(AddressError::Empty { given: given.to_owned() });
        }
        let websockets = servers.iter().filter(|server| server.is_websocket()).count();
        if websockets != 0 && websockets != servers.len() {
            return Err(AddressError::Mixed { given: given.to_owned() });
        }
        let logins: BTreeSet<&str> = parts.into_iter().filter_map(user_info).collect();
        Ok((Self { servers, several_logins: logins.len() > 1, extras: Box::default() }, login))
    }

    /// Whether the URLs contained different logins. The first one is used for all servers.
    pub fn had_several_logins(&self) -> bool {
        self.several_logins
    }

    /// The servers, for the client library.
    pub(crate) fn servers(&self) -> &[ServerAddr] {
        &self.servers
    }

    /// Whether the address uses websockets.
    pub(crate) fn is_websocket(&self) -> bool {
        self.servers.iter().any(ServerAddr::is_websocket)
    }

    /// Whether a URL is `ws://`: such a connection cannot be encrypted later.
    pub(crate) fn never_encrypted(&self) -> bool {
        self.servers.iter().any(|server| server.scheme() == "ws")
    }

    /// Host of the first server. Labels the system if the user gave no name.
    pub fn host(&self) -> &str {
        self.servers.first().map_or("", ServerAddr::host)
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, server) in self.servers.iter().enumerate() {
            let comma = if index == 0 { "" } else { "," };
            let host = server.host();
            let (open, close) = if host.contains(':') { ("[", "]") } else { ("", "") };
            write!(f, "{comma}{}://{open}{host}{close}:{}", server.scheme(), server.port())?;
        }
        Ok(())
    }
}

/// What stands between the scheme and the last `@`.
fn user_info(url: &str) -> Option<&str> {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    rest.rsplit_once('@').map(|(login, _)| login)
}

fn parse_one(text: &str, given: &str) -> Result<(ServerAddr, Option<Login>), AddressError> {
    let unreadable = || AddressError::Unreadable { given: given.to_owned() };
    // These end the host, so the start of the secret would be taken for host and port.
    let ends_host: &[char] =
        if text.starts_with("ws") { &['/', '?', '#', '\\'] } else { &['/', '?', '#'] };
    let place = text.rsplit('@').next().unwrap_or_default();
    if user_info(text).is_some_and(|login| login.contains(ends_host)) || holds_key(place) {
        return Err(unreadable());
    }
    if let Some((scheme, _)) = text.split_once("://")
        && !matches!(scheme.to_ascii_lowercase().as_str(), "nats" | "tls" | "ws" | "wss")
    {
        return Err(wrong_scheme(scheme, given));
    }
    let address: ServerAddr = text.parse().map_err(|_| unreadable())?;
    let login = login_of(address.username(), address.password());
    let mut url = address.into_inner();
    if url.host_str().is_none_or(str::is_empty) {
        return Err(unreadable());
    }
    url.set_username("").and_then(|()| url.set_password(None)).map_err(|()| unreadable())?;
    // Only websocket URLs have a path, for a proxy.
    if !matches!(url.scheme(), "ws" | "wss") {
        url.set_path("");
    }
    url.set_query(None);
    url.set_fragment(None);
    ServerAddr::from_url(url).map(|address| (address, login)).map_err(|_| unreadable())
}

fn wrong_scheme(scheme: &str, given: &str) -> AddressError {
    // Show the scheme only if it looks like one: in `user:secret://x` it would be a password.
    let plain = scheme.len() <= 8 && scheme.chars().all(|c| c.is_ascii_alphabetic());
    if !plain {
        return AddressError::Unreadable { given: given.to_owned() };
    }
    let use_this = match scheme {
        "http" | "https" => "--http for a monitoring port, or nats://host:4222 for a client port",
        _ => "nats://, tls://, ws:// or wss://",
    };
    AddressError::Scheme { given: given.to_owned(), scheme: scheme.to_owned(), use_this }
}

/// A URL with a user but no password contains a token, as in all NATS clients.
fn login_of(user: Option<&str>, password: Option<&str>) -> Option<Login> {
    let user = percent_decode(user?);
    Some(match password {
        Some(password) => Login::Password { user, password: Secret::new(percent_decode(password)) },
        None => Login::Token(Secret::new(user)),
    })
}

pub(crate) fn percent_decode(text: &str) -> String {
    let bytes = text.as_bytes();
    let mut out = Vec::with_capacity(bytes.len());
    let mut at = 0;
    while let Some(&byte) = bytes.get(at) {
        let pair = text.get(at + 1..at + 3).and_then(|hex| u8::from_str_radix(hex, 16).ok());
        let escaped = pair.filter(|_| byte == b'%');
        out.push(escaped.unwrap_or(byte));
        at += if escaped.is_some() { 3 } else { 1 };
    }
    String::from_utf8_lossy(&out).into_owned()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn parse(text: &str) -> Result<(Address, Option<Login>), AddressError> {
        Address::parse(text, "--server")
    }

    #[test]
    fn user_and_password_are_separated_from_the_address() {
        let Ok((address, Some(Login::Password { user, password }))) =
            parse("nats://me:p%40ss@example.org,nats://example.net:5222")
        else {
            panic!("a URL with user and password");
        };
        assert_eq!(address.to_string(), "nats://example.org:4222,nats://example.net:5222");
        assert_eq!((user.as_str(), password.reveal()), ("me", "p@ss"));
        assert!(!format!("{address:?}").contains("p%40ss"));
    }

    #[test]
    fn a_user_without_a_password_is_a_token() {
        let Ok((_, Some(Login::Token(token)))) = parse("tls://t0ken@h") else {
            panic!("a URL with a token");
        };
        assert_eq!(token.reveal(), "t0ken");
    }

    #[test]
    fn errors_never_repeat_the_url() {
        for bad in
            ["nats://u:hunter2@ho st", "hunter2://x", "u:hunter2://x", "mqtt://hunter2@h", ","]
        {
            let error = parse(bad).err().map(|error| error.to_string()).unwrap_or_default();
            assert!(!error.is_empty(), "{bad} was taken");
            assert!(!error.contains("u:hunter2") && !error.contains("hunter2@"), "{error}");
        }
    }

    #[test]
    fn a_list_may_repeat_its_login_or_give_it_once() {
        for list in ["u:p@a,u:p@b", "nats://u:p@a, b", "nats://a,nats://u:p@b", "NATS://u:p@a,b"] {
            let (address, login) = parse(list).unwrap();
            assert_eq!(address.to_string(), "nats://a:4222,nats://b:4222");
            assert!(login.is_some() && !address.had_several_logins(), "{list}");
        }
        assert!(parse("nats://u:p@a,nats://v:q@b").unwrap().0.had_several_logins());
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 2000, ..ProptestConfig::default() })]

        #[test]
        fn no_part_of_a_secret_with_odd_characters_is_shown(
            start in "(nats://|tls://|wss://|)(u:|)",
            secret in "(777|zqzq)([,/?#@:% \\\\\\[](777|zqzq)){0,3}",
        ) {
            let shown = match parse(&format!("{start}{secret}@h")) {
                Ok((address, _)) => address.to_string(),
                Err(error) => error.to_string(),
            };
            // `x@x,x@h` is also a list of two servers with one token.
            prop_assume!(!secret.split_once('@').is_some_and(|(_, rest)| rest.contains(',')));
            prop_assert!(!shown.contains("777") && !shown.contains("zqzq"), "{}", shown);
        }
    }

    #[test]
    fn websockets_have_other_default_ports_and_are_not_mixed() {
        let Ok((address, Some(Login::Token(token)))) = parse("wss://t0ken@h/nats,wss://i:8443")
        else {
            panic!("URLs of websockets");
        };
        assert_eq!(address.to_string(), "wss://h:443,wss://i:8443");
        assert_eq!(token.reveal(), "t0ken");
        assert_eq!(address.servers()[0].as_url_str(), "wss://h/nats");
        assert!(address.is_websocket() && !address.never_encrypted());
        assert!(matches!(parse("ws://h,nats://h"), Err(AddressError::Mixed { .. })));
    }

    #[test]
    fn a_bare_host_and_ipv6_are_addresses() {
        assert!(matches!(parse("h"), Ok((a, None)) if a.to_string() == "nats://h:4222"));
        assert!(
            matches!(parse("nats://[::1]:1"), Ok((a, None)) if a.to_string() == "nats://[::1]:1")
        );
    }
}
