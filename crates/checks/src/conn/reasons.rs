//! Why connections end, as `ClosedState.String` of nats-server names it, and what follows from that.

use crate::report::Severity;
use crate::verdict::Phrase;

/// What a reason says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Ending {
    /// Whether one connection is worth a finding. Of the others a few are everyday life.
    pub(super) one_is_enough: bool,
    /// Whether the server refused the client, or threw it out.
    pub(super) is_refusal: bool,
    /// Whether it happens at the port for leaf nodes, and not to clients.
    pub(super) is_of_leafs: bool,
    pub(super) severity: Severity,
    /// What to do, before the name of the client and after it. Without it, only the log of the server knows more.
    step: Option<[&'static str; 2]>,
}

impl Ending {
    /// What the server has, in a claim.
    pub(super) const fn what(self) -> &'static str {
        match (self.is_of_leafs, self.is_refusal) {
            (true, _) => "refused leaf connections",
            (false, true) => "refused clients",
            (false, false) => "lost connections",
        }
    }

    /// What to do about these clients. Many have no name and are known by their address.
    pub(super) fn step(self, clients: &[&str]) -> Phrase {
        match self.step {
            Some([before, after]) => Phrase::from(before).names(clients).text(after),
            None => Phrase::from("look in the log of ")
                .subject()
                .text(" for errors on connections from ")
                .names(clients),
        }
    }
}

/// The network broke, or the client was killed.
const LOST: Ending = Ending {
    one_is_enough: false,
    is_refusal: false,
    is_of_leafs: false,
    severity: Severity::Info,
    step: None,
};

/// Somebody retries with something that will not get better. Port scanners cause a few of these.
const fn refused(before: &'static str, after: &'static str) -> Ending {
    Ending { is_refusal: true, severity: Severity::Warning, step: Some([before, after]), ..LOST }
}

/// A refusal that only happens to a real client.
const fn refused_once(before: &'static str, after: &'static str) -> Ending {
    Ending { one_is_enough: true, ..refused(before, after) }
}

const fn refused_leaf(before: &'static str, after: &'static str) -> Ending {
    Ending { is_of_leafs: true, ..refused_once(before, after) }
}

/// What a reason says; `None` if connections end like that when all is well, or if another check
/// reports it: slow consumers are `SERVER_004`, stale connections `SERVER_012`.
pub(super) fn ending(reason: &str) -> Option<Ending> {
    Some(match reason {
        "" | "Client Closed" | "Server Shutdown" | "Kicked" | "Internal Client"
        | "Stale Connection" => return None,
        slow if slow.starts_with("Slow Consumer") => return None,
        "Authentication Failure" | "Authentication Timeout" => {
            refused("correct the credentials of ", "")
        }
        "TLS Handshake Failure" => refused(
            "check the TLS certificates of ",
            " and of the server, and the CAs that both trust",
        ),
        "Authentication Expired" | "Credentials Revoked" => {
            refused_once("give ", " new credentials")
        }
        "Proxy Required" => refused_once("connect ", " through the proxy"),
        "Proxy Not Trusted" => {
            refused_once("check that the server trusts the key of the proxy in front of ", "")
        }
        "Bad Client Protocol Version"
        | "No Responders Requires Headers"
        | "Message Header Violation" => refused_once("update the client library of ", ""),
        limit if limit.starts_with("Maximum ") => {
            refused_once("look at the limit that ", " exceeded")
        }
        "Minimum Version Required" => {
            refused_leaf("upgrade the leaf node ", " to the `min_version` of its hub")
        }
        "Cluster Names Identical" => {
            refused_leaf("give the leaf node ", " another cluster name than its hub")
        }
        "Incorrect Port" => refused_leaf("correct the port to which ", " connects"),
        // Whatever speaks another protocol to the port ends like this, such as an HTTP probe.
        "Parse Error" | "Protocol Violation" => Ending { is_refusal: true, ..LOST },
        "Duplicate Client ID" => {
            Ending { step: Some(["give each device ", " an id of its own"]), ..LOST }
        }
        _ => LOST,
    })
}

#[cfg(test)]
mod tests {
    use super::ending;

    #[test]
    fn connections_may_end() {
        for reason in ["Client Closed", "Slow Consumer (Pending Bytes)", "Stale Connection"] {
            assert_eq!(ending(reason), None, "{reason}");
        }
        let of = |reason| ending(reason).map(|ending| (ending.one_is_enough, ending.is_refusal));
        assert_eq!(of("Maximum Connections Exceeded"), Some((true, true)));
        assert_eq!(of("Authentication Failure"), Some((false, true)));
        assert_eq!(of("Read Error"), Some((false, false)));
        assert_eq!(of("a reason of a later release"), Some((false, false)));
    }

    #[test]
    fn a_refusal_is_no_lost_connection() {
        let what = |reason| ending(reason).map(super::Ending::what);
        for reason in ["TLS Handshake Failure", "Proxy Not Trusted", "Bad Client Protocol Version"]
        {
            assert_eq!(what(reason), Some("refused clients"), "{reason}");
        }
        for reason in ["Minimum Version Required", "Cluster Names Identical", "Incorrect Port"] {
            assert_eq!(what(reason), Some("refused leaf connections"), "{reason}");
        }
    }
}
