//! How the last connections of a service ended, and the cause that this points to.

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_model::services::{LastGood, ServiceFacts};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::verdict::{Citation, Fact};

/// The end of the last connection of one instance.
pub(super) struct End<'a> {
    /// Instance id.
    pub(super) id: &'a str,
    /// When, by the server's clock.
    pub(super) at: Option<Timestamp>,
    /// Server id.
    pub(super) server: &'a str,
    /// In the server's words.
    pub(super) reason: &'a str,
    /// Name of the connection.
    pub(super) connection: Option<&'a str>,
    /// Endpoint that reported the end.
    pub(super) told_by: Endpoint,
    /// Where in the recording that stands.
    place: Place,
}

/// Where a recording says how a connection ended.
enum Place {
    /// In a list of closed connections of this epoch; over HTTP it is bare.
    Closed { cid: u64, bare: bool },
    /// In an event of the epoch with this index.
    Event { epoch: usize, with_server: bool },
}

impl End<'_> {
    /// Whether the connection ended because its server was stopped.
    pub(super) fn is_with_server(&self) -> bool {
        word(self.reason) == "server_left"
    }

    /// Whether the server closed the connection as a slow consumer.
    pub(super) fn is_slow_consumer(&self) -> bool {
        word(self.reason) == "slow_consumer"
    }

    pub(super) fn is_rejected(&self) -> bool {
        self.reason == "Authentication Failure"
    }

    /// The fact behind it. A server that leaves ends its connections without a word on each, so
    /// that its own farewell is all that was recorded.
    pub(super) fn fact(&self, server: &str) -> Fact {
        let name = "connection ended";
        match self.place {
            Place::Closed { cid, bare } => {
                let path = format!("connections[cid={cid}].reason");
                Citation::data(Endpoint::CONNZ_CLOSED, server, bare).fact(name, self.reason, path)
            }
            Place::Event { epoch, with_server: false } => {
                Citation::event(server).fact(name, self.reason, "body.reason").recorded_in(epoch)
            }
            Place::Event { epoch, with_server: true } => {
                let at = self.at.map(|at| at.to_string());
                Citation::event(server).fact("server left", at, "arrival").recorded_in(epoch)
            }
        }
    }
}

/// The end of each last connection, if an event reported it or its server still lists it. A server
/// keeps closed connections in a ring buffer that does not survive a restart; recorded events stay.
pub(super) fn last_connections<'a>(
    before: &'a LastGood,
    facts: &'a ServiceFacts,
    most: usize,
) -> Vec<End<'a>> {
    let end = |id: &'a SmolStr| {
        let closed = facts.roster.closed_connections.get(id).and_then(|all| all.last());
        let listed = closed.map(|closed| End {
            id,
            at: closed.at,
            server: &closed.server,
            reason: &closed.reason,
            connection: closed.name.as_deref(),
            told_by: Endpoint::CONNZ_CLOSED,
            place: Place::Closed { cid: closed.cid, bare: closed.bare },
        });
        listed.or_else(|| {
            let recorded = before.ends.get(id)?;
            let ended = &recorded.event;
            Some(End {
                id,
                at: Some(ended.at),
                server: &ended.server,
                reason: &ended.reason,
                connection: ended.name.as_deref(),
                told_by: Endpoint::EVENTS,
                place: Place::Event { epoch: recorded.epoch, with_server: ended.with_server },
            })
        })
    };
    before.instances.keys().filter_map(end).take(most).collect()
}

/// The causes of these ends, each once.
pub(super) fn why(ends: &[End<'_>]) -> Vec<&'static str> {
    let words: BTreeSet<&str> = ends.iter().map(|end| word(end.reason)).collect();
    words.into_iter().collect()
}

/// The cause behind a server's reason. The kernel closes the connections of a killed process as if
/// the client had closed them, so *client closed* covers both.
fn word(reason: &str) -> &'static str {
    match reason {
        "Client Closed" => "client_closed",
        "Server Shutdown" | "SHUTDOWN" | "LAMEDUCK" => "server_left",
        "Stale Connection" => "stale",
        "Kicked" => "kicked",
        "Authentication Expired"
        | "Credentials Revoked"
        | "Authentication Failure"
        | "Authentication Timeout"
        | "Missing Account" => "credentials",
        "Maximum Connections Exceeded"
        | "Maximum Account Connections Exceeded"
        | "Maximum Subscriptions Exceeded"
        | "Maximum Message Payload Exceeded"
        | "Maximum Control Line Exceeded" => "limit",
        "Read Error" | "Write Error" | "TLS Handshake Failure" => "network",
        other if other.starts_with("Slow Consumer") => "slow_consumer",
        _ => "other",
    }
}

/// The cause as a clause of a sentence, if there is only one.
pub(super) fn clause(why: &[&'static str]) -> Option<&'static str> {
    let [only] = why else { return None };
    Some(match *only {
        "client_closed" => "its instances closed their connections or exited",
        "server_left" => "its server was stopped",
        "stale" => "its instances stopped answering pings and were closed as stale connections",
        "kicked" => "its instances were kicked by an operator",
        "credentials" => "its credentials expired or were revoked",
        "limit" => "a limit of its account or server was exceeded",
        "network" => "its connections failed with network errors",
        "slow_consumer" => "its instances were disconnected as slow consumers",
        _ => return None,
    })
}

/// The reasons of these ends as the server spells them, each once.
pub(super) fn reasons<'a>(ends: &[End<'a>]) -> Vec<&'a str> {
    let reason = |end: &End<'a>| if end.is_with_server() { "Server Shutdown" } else { end.reason };
    let all: BTreeSet<&str> = ends.iter().map(reason).filter(|reason| !reason.is_empty()).collect();
    all.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_of_servers_have_a_meaning() {
        for (reason, expected) in [
            ("Client Closed", "client_closed"),
            ("Server Shutdown", "server_left"),
            ("SHUTDOWN", "server_left"),
            ("LAMEDUCK", "server_left"),
            ("Slow Consumer (Pending Bytes)", "slow_consumer"),
            ("Slow Consumer (Write Deadline)", "slow_consumer"),
            ("Authentication Expired", "credentials"),
            ("Credentials Revoked", "credentials"),
            ("Stale Connection", "stale"),
            ("Kicked", "kicked"),
            ("Read Error", "network"),
            ("Maximum Account Connections Exceeded", "limit"),
            ("Something of 2031", "other"),
            ("", "other"),
        ] {
            assert_eq!(word(reason), expected, "{reason}");
            assert_eq!(clause(&[expected]).is_some(), expected != "other", "{reason}");
        }
        assert_eq!(clause(&["client_closed", "stale"]), None);
    }
}
