//! Why connections end, as `ClosedState.String` of nats-server names it, and what follows from that.

use crate::report::Severity;
use crate::verdict::Phrase;

pub(super) const EXPIRED: &str = "Authentication Expired";

/// Why connections that ended for a reason need no action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Harmless {
    Probes,
    Reconnected,
    /// Their logins expired, and nothing shows that they are locked out.
    Expired,
}

impl Harmless {
    /// The word in the details.
    pub(crate) const fn word(self) -> &'static str {
        match self {
            Self::Probes => "probes",
            Self::Reconnected => "reconnected",
            Self::Expired => "expired",
        }
    }

    /// What follows the reason in a finding.
    pub(crate) const fn remark(self) -> &'static str {
        match self {
            Self::Probes => ", probably health checks",
            Self::Reconnected => ", followed by a new login",
            Self::Expired => "",
        }
    }
}

/// What a reason says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ending {
    /// Whether one connection is worth a finding. Of the others a few are everyday life.
    pub(crate) one_is_enough: bool,
    /// How many within a minute are, if that is not the threshold of the check.
    pub(crate) per_minute: Option<u64>,
    /// What the server did, in the simple past, and to what: `rejected`, `login`.
    pub(crate) did: (&'static str, &'static str),
    /// What the server logs for it without debug logging.
    pub(crate) logged: Option<&'static str>,
    /// Whether it happens at the port for leaf nodes, and not to clients.
    pub(crate) is_of_leafs: bool,
    pub(crate) severity: Severity,
    /// What to do, before the name of the client and after it.
    step: [&'static str; 2],
}

impl Ending {
    /// What to do about these clients. Many have no name and are known by their address.
    pub(crate) fn step(self, clients: &[&str]) -> Phrase {
        Phrase::from(self.step[0]).names(clients).text(self.step[1])
    }

    /// The same for connections that need no action.
    pub(crate) const fn excused(self, harmless: Option<Harmless>) -> Self {
        let (did, step) = match harmless {
            None => return self,
            Some(Harmless::Probes) => (
                ("closed", "connection"),
                [
                    "check that ",
                    " is a health check or a scanner, and not a client that cannot connect",
                ],
            ),
            Some(Harmless::Reconnected) => {
                (self.did, ["if the reconnects disturb ", ", issue logins that last longer"])
            }
            Some(Harmless::Expired) => (self.did, ["check that ", " logged in again"]),
        };
        Self { severity: Severity::Info, did, step, ..self }
    }

    const fn logging(self, text: &'static str) -> Self {
        Self { logged: Some(text), ..self }
    }
}

/// The network broke, or the client was killed.
const LOST: Ending = Ending {
    one_is_enough: false,
    per_minute: None,
    did: ("lost", "client connection"),
    logged: None,
    is_of_leafs: false,
    severity: Severity::Info,
    step: ["check whether ", " crashed, or whether the network dropped the connections"],
};

/// Somebody retries with something that will not get better. Port scanners cause a few of these.
const fn refused(what: &'static str, step: [&'static str; 2]) -> Ending {
    Ending { did: ("rejected", what), severity: Severity::Warning, step, ..LOST }
}

/// A refusal that only happens to a real client.
const fn refused_once(before: &'static str, after: &'static str) -> Ending {
    Ending { one_is_enough: true, ..refused("connection", [before, after]) }
}

/// The server closed a connection that it had accepted.
const fn disconnected(before: &'static str, after: &'static str) -> Ending {
    Ending { did: ("disconnected", "client"), ..refused_once(before, after) }
}

const fn refused_leaf(before: &'static str, after: &'static str) -> Ending {
    Ending {
        is_of_leafs: true,
        did: ("rejected", "leafnode connection"),
        ..refused_once(before, after)
    }
}

/// What a reason says; `None` if connections end like that when all is well, or if another check
/// reports it: slow consumers are `SERVER_004`, stale connections `SERVER_012`.
pub(crate) fn ending(reason: &str) -> Option<Ending> {
    Some(match reason {
        "" | "Client Closed" | "Server Shutdown" | "Kicked" | "Internal Client"
        | "Stale Connection" => return None,
        slow if slow.starts_with("Slow Consumer") => return None,
        "Authentication Failure" => {
            refused("login", ["correct the credentials of ", ""]).logging("authentication error")
        }
        "Authentication Timeout" => refused(
            "login",
            ["check why ", " did not authenticate within the authorization timeout"],
        ),
        "TLS Handshake Failure" => refused(
            "connection",
            ["check the TLS certificates of ", " and of the server, and the CAs that both trust"],
        )
        .logging("TLS handshake error"),
        EXPIRED => disconnected("issue new credentials for ", ""),
        "Credentials Revoked" => {
            disconnected("if the revocation was not meant to lock out ", ", issue new credentials")
        }
        "Proxy Required" => refused_once("connect ", " through the proxy"),
        "Proxy Not Trusted" => {
            refused_once("check that proxies.trusted lists the key of the proxy in front of ", "")
        }
        "Bad Client Protocol Version"
        | "No Responders Requires Headers"
        | "Message Header Violation" => refused_once("update the client library of ", ""),
        limit if limit.starts_with("Maximum ") => exceeded(limit),
        "Minimum Version Required" => {
            refused_leaf("upgrade the leaf node ", " to the min_version of the hub")
        }
        "Cluster Names Identical" => {
            refused_leaf("give the leaf node ", " a cluster name that differs from that of the hub")
        }
        // One or two are a leaf node that came back before the hub had missed it.
        "Duplicate Remote LeafNode Connection" => Ending {
            one_is_enough: false,
            per_minute: Some(3),
            did: ("replaced", "leafnode connection"),
            ..refused_leaf(
                "find the leaf nodes that share the name ",
                ", and give each its own server_name",
            )
        },
        "Incorrect Port" => refused_leaf("correct the port in the URL that ", " connects to"),
        // Whatever speaks another protocol to the port ends like this, such as an HTTP probe.
        "Parse Error" | "Protocol Violation" => Ending {
            did: ("rejected", "connection"),
            step: ["check what connects from ", ", because it does not speak the NATS protocol"],
            ..LOST
        },
        "Duplicate Client ID" => Ending {
            did: ("disconnected", "MQTT client"),
            step: ["give each MQTT client of ", " its own client ID"],
            ..LOST
        },
        _ => LOST,
    })
}

/// A limit of the server or of the account.
fn exceeded(reason: &str) -> Ending {
    match reason {
        "Maximum Connections Exceeded" => {
            refused_once("raise max_connections, or connect ", " to another server")
                .logging("maximum connections exceeded")
        }
        "Maximum Account Connections Exceeded" => refused_once(
            "raise the connection limit of the account of ",
            ", or close unused connections",
        )
        .logging("maximum account active connections exceeded"),
        "Maximum Message Payload Exceeded" => {
            disconnected("publish smaller messages from ", ", or raise max_payload")
                .logging("maximum payload exceeded")
        }
        "Maximum Control Line Exceeded" => {
            disconnected("use shorter subjects or credentials in ", ", or raise max_control_line")
                .logging("maximum control line exceeded")
        }
        "Maximum Subscriptions Exceeded" => {
            disconnected("reduce the subscriptions of ", ", or raise max_subscriptions")
                .logging("maximum subscriptions exceeded")
        }
        _ => disconnected("check which limit ", " exceeded"),
    }
}

#[cfg(test)]
mod tests {
    use super::ending;

    #[test]
    fn connections_may_end() {
        for reason in ["Client Closed", "Slow Consumer (Pending Bytes)", "Stale Connection"] {
            assert_eq!(ending(reason), None, "{reason}");
        }
        let of = |reason| ending(reason).map(|ending| (ending.one_is_enough, ending.did.0));
        assert_eq!(of("Maximum Connections Exceeded"), Some((true, "rejected")));
        assert_eq!(of("Authentication Failure"), Some((false, "rejected")));
        assert_eq!(of("Read Error"), Some((false, "lost")));
        assert_eq!(of("a reason of a later release"), Some((false, "lost")));
    }

    #[test]
    fn a_refusal_is_no_lost_connection() {
        let what = |reason| ending(reason).map(|ending| ending.did);
        for reason in ["TLS Handshake Failure", "Proxy Not Trusted", "Bad Client Protocol Version"]
        {
            assert_eq!(what(reason), Some(("rejected", "connection")), "{reason}");
        }
        for reason in ["Minimum Version Required", "Cluster Names Identical", "Incorrect Port"] {
            assert_eq!(what(reason), Some(("rejected", "leafnode connection")), "{reason}");
        }
    }
}
