//! All endpoints of servers, one entry each.
//!
//! To ask another endpoint, add an entry: how it is asked, paged, scrubbed and recorded follows
//! from it. Options of requests and their names over HTTP are those of nats-server (`monitor.go`).

mod request;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::PageLine;
use nats_hindsight_snapshot::secrets::{
    ACCOUNT_SECRETS, CONNECTION_SECRETS, PROCESS_SECRETS, Secretive,
};

use crate::release::sorts_first_page;

pub(crate) use request::with_options;

/// Connections per page: the default of servers. Larger pages risk `max_pending`.
pub(crate) const CONNECTIONS_PER_PAGE: u64 = 1024;

/// Closed connections of all accounts. Servers remember 10,000, and would send most of them again in each
/// epoch.
const CLOSED_PER_PAGE: u64 = 256;

/// Accounts per page of JSZ. Each comes with all its streams and consumers, so pages are small.
const ACCOUNTS_PER_PAGE: u64 = 32;

/// A page of JSZ that holds all accounts.
pub(crate) const ALL_ACCOUNTS: PageLine = PageLine { offset: 0, limit: 1 << 20 };

/// How to ask servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Way {
    /// One request to all servers, then one to each that did not answer. For small answers.
    Broadcast,
    /// One request to all servers, repeated if some did not answer. These endpoints have no subject
    /// for a single server.
    BroadcastOnly,
    /// One request per server, a limited number at a time. For answers that can be large.
    Directed,
    /// One request per server, as many at a time as the in-flight budget allows, with a longer
    /// timeout. For answers that can be huge.
    Heavy,
}

/// What one request covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// Everything the server has.
    Server,
    /// One account. The text is the name of the option that selects it.
    Account(&'static str),
}

/// How much of a list to request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Paging {
    /// Not a list.
    None,
    /// All pages of this many rows.
    All(u64),
    /// Only the first page: later ones are old.
    First(u64),
}

/// One endpoint of servers, and how to ask it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EndpointSpec {
    /// Name in a snapshot.
    pub(crate) endpoint: &'static Endpoint,
    /// Last token of the subject.
    pub(crate) token: &'static str,
    pub(crate) way: Way,
    pub(crate) scope: Scope,
    /// Options of the request, as members of a JSON object.
    options: &'static str,
    /// The same options as a query over HTTP.
    query: &'static str,
    /// How it is paged.
    pub(crate) paging: Paging,
    /// Whether servers compress it on request.
    pub(crate) compressed: bool,
    /// Fields that can contain credentials.
    pub(crate) secretive: &'static [Secretive],
    /// Path over HTTP, if there is one.
    http: Option<&'static str>,
}

/// Statistics. Small and never compressed, so it also discovers the servers.
pub(crate) const STATSZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::STATSZ,
    token: "STATSZ",
    way: Way::Broadcast,
    scope: Scope::Server,
    options: "",
    query: "",
    paging: Paging::None,
    compressed: false,
    secretive: &[],
    http: None,
};

/// Identity and configuration of a server.
pub(crate) const VARZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::VARZ,
    token: "VARZ",
    compressed: true,
    http: Some("/varz"),
    ..STATSZ
};

/// The accounts a server knows.
pub(crate) const ACCOUNTZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::ACCOUNTZ,
    token: "ACCOUNTZ",
    http: Some("/accountz"),
    ..VARZ
};

/// Gateway connections, with what each account sends over them.
const GATEWAYZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::GATEWAYZ,
    token: "GATEWAYZ",
    options: r#""accounts":true"#,
    query: "accs=1",
    http: Some("/gatewayz"),
    ..VARZ
};

/// Totals of subscriptions.
const SUBSZ: EndpointSpec =
    EndpointSpec { endpoint: &Endpoint::SUBSZ, token: "SUBSZ", http: Some("/subsz"), ..VARZ };

/// Health, with every error.
const HEALTHZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::HEALTHZ,
    token: "HEALTHZ",
    options: r#""details":true"#,
    query: "details=1",
    http: Some("/healthz"),
    ..VARZ
};

/// Queues inside a server that are not empty.
const IPQUEUESZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::IPQUEUESZ,
    token: "IPQUEUESZ",
    http: Some("/ipqueuesz"),
    ..VARZ
};

/// Statistics of accounts, including unused ones: without them, a server that has no used account
/// would not answer.
pub(crate) const ACCOUNT_STATZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::ACCOUNT_STATZ,
    token: "STATZ",
    way: Way::BroadcastOnly,
    options: r#""include_unused":true"#,
    query: "unused=1",
    http: Some("/accstatz"),
    ..VARZ
};

/// The peers of a server.
pub(crate) const ROUTEZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::ROUTEZ,
    token: "ROUTEZ",
    way: Way::Directed,
    http: Some("/routez"),
    ..VARZ
};

/// The leaf connections of a server.
const LEAFZ: EndpointSpec =
    EndpointSpec { endpoint: &Endpoint::LEAFZ, token: "LEAFZ", http: Some("/leafz"), ..ROUTEZ };

/// All details of one account.
const ACCOUNTZ_DETAIL: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::ACCOUNTZ_DETAIL,
    token: "ACCOUNTZ",
    scope: Scope::Account("account"),
    secretive: ACCOUNT_SECRETS,
    http: Some("/accountz"),
    ..ROUTEZ
};

/// Variables of the Go runtime.
const EXPVARZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::EXPVARZ,
    token: "EXPVARZ",
    secretive: PROCESS_SECRETS,
    http: Some("/debug/vars"),
    ..ROUTEZ
};

/// JetStream: accounts with their streams and consumers, configuration and Raft groups.
pub(crate) const JSZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::JSZ,
    token: "JSZ",
    way: Way::Heavy,
    options: r#""accounts":true,"streams":true,"consumer":true,"config":true,"raft":true"#,
    query: "accounts=1&streams=1&consumers=1&config=1&raft=1",
    paging: Paging::All(ACCOUNTS_PER_PAGE),
    http: Some("/jsz"),
    ..ROUTEZ
};

/// The Raft groups of an account; without one, servers return those of the system account.
pub(crate) const RAFTZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::RAFTZ,
    token: "RAFTZ",
    way: Way::Heavy,
    scope: Scope::Account("account"),
    http: Some("/raftz"),
    ..ROUTEZ
};

/// Open connections.
pub(crate) const CONNZ: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::CONNZ,
    token: "CONNZ",
    scope: Scope::Account("acc"),
    options: r#""auth":true,"subscriptions":true"#,
    query: "auth=1&subs=1",
    paging: Paging::All(CONNECTIONS_PER_PAGE),
    secretive: CONNECTION_SECRETS,
    http: Some("/connz"),
    ..ROUTEZ
};

/// Closed connections, the last ones first. Servers keep them in a ring, so the first page is enough.
pub(crate) const CONNZ_CLOSED: EndpointSpec = EndpointSpec {
    endpoint: &Endpoint::CONNZ_CLOSED,
    options: r#""auth":true,"subscriptions":true,"state":1,"sort":"stop""#,
    query: "auth=1&subs=1&state=closed&sort=stop",
    paging: Paging::First(CONNECTIONS_PER_PAGE),
    ..CONNZ
};

/// The last closed connections of all accounts, also of clients that were refused and so have none.
/// Why they ended needs no subscriptions.
pub(crate) const CLOSED_OF_ALL: EndpointSpec = EndpointSpec {
    options: r#""auth":true,"state":1,"sort":"stop""#,
    query: "auth=1&state=closed&sort=stop",
    paging: Paging::First(CLOSED_PER_PAGE),
    ..CONNZ_CLOSED
};

/// Asked of every known server, in this order.
pub(crate) const SERVER_ENDPOINTS: &[EndpointSpec] = &[
    VARZ,
    ACCOUNTZ,
    GATEWAYZ,
    SUBSZ,
    HEALTHZ,
    IPQUEUESZ,
    ACCOUNT_STATZ,
    LEAFZ,
    ACCOUNTZ_DETAIL,
    EXPVARZ,
    CONNZ,
    CONNZ_CLOSED,
    JSZ,
    RAFTZ,
];

/// Asked over HTTP, in this order.
pub(crate) const HTTP_ENDPOINTS: &[EndpointSpec] = &[
    VARZ,
    ACCOUNTZ,
    ROUTEZ,
    LEAFZ,
    GATEWAYZ,
    SUBSZ,
    HEALTHZ,
    IPQUEUESZ,
    ACCOUNT_STATZ,
    ACCOUNTZ_DETAIL,
    EXPVARZ,
    CONNZ,
    CONNZ_CLOSED,
    JSZ,
    RAFTZ,
];

impl EndpointSpec {
    /// The subject that all servers answer on.
    pub(crate) fn broadcast(&self) -> String {
        let scope = if self.way == Way::BroadcastOnly { "ACCOUNT" } else { "SERVER" };
        format!("$SYS.REQ.{scope}.PING.{}", self.token)
    }

    /// The subject that only this server answers on.
    pub(crate) fn directed(&self, server: &str) -> String {
        format!("$SYS.REQ.SERVER.{server}.{}", self.token)
    }

    /// Whether the endpoint lists connections.
    pub(crate) fn lists_connections(&self) -> bool {
        self.token == CONNZ.token
    }

    /// Whether each row lists the subjects of its connection.
    pub(crate) fn lists_subscriptions(&self) -> bool {
        self.options.contains(r#""subscriptions":true"#)
    }

    /// Whether all pages are requested.
    pub(crate) fn asks_all_pages(&self) -> bool {
        matches!(self.paging, Paging::All(_))
    }

    /// The page that starts at a row, if the endpoint is a list.
    pub(crate) fn page(&self, offset: u64) -> Option<PageLine> {
        match self.paging {
            Paging::None => None,
            Paging::All(limit) | Paging::First(limit) => Some(PageLine { offset, limit }),
        }
    }

    /// The first page to ask of a server. One that does not sort its first page of JSZ would repeat
    /// some accounts on later pages and never list others, so it is asked for all at once.
    pub(crate) fn first_page(&self, version: Option<&str>) -> Option<PageLine> {
        let unsorted = self.token == JSZ.token && !sorts_first_page(version);
        if unsorted { Some(ALL_ACCOUNTS) } else { self.page(0) }
    }

    /// The subject to reach one server on.
    pub(crate) fn subject(&self, server: &str) -> String {
        if self.way == Way::BroadcastOnly { self.broadcast() } else { self.directed(server) }
    }

    /// Whether another page may follow this one.
    pub(crate) fn has_next_page(&self, page: Option<PageLine>, rows: u64) -> bool {
        self.asks_all_pages() && page.is_some_and(|page| rows >= page.limit)
    }
}
