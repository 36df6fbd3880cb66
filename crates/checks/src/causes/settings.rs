//! What a fault in a configuration can explain. A file has no time, so the kind of the effect has to fit instead.

use crate::internal::{Circumstances, LOG, Logins, Trouble};
use crate::report::Evidence;

/// The faults in a configuration that can be causes.
pub const SETTINGS: &[Trouble] = &[
    Trouble::StartSetting,
    Trouble::RouteSetting,
    Trouble::GatewaySetting,
    Trouble::LeafSetting,
    Trouble::LoginSetting,
    Trouble::StoreSetting,
];

/// Errors that come from the machine or from a certificate, whatever else is wrong in the file.
const OTHER_CAUSES: &[&str] = &[
    "permission denied",
    "no such file",
    "no space left",
    "read-only file system",
    "cannot assign requested address",
    "certificate has expired",
    "expired certificate",
];

const REFUSED_LOGIN: &[&str] = &["Authorization Violation", "authentication error"];

/// The kinds of fault that servers report in known words. They explain no other lines.
const LOGGED_AS: &[(&str, &[&str])] = &[
    ("route_login", REFUSED_LOGIN),
    ("gateway_login", REFUSED_LOGIN),
    ("leaf_login", REFUSED_LOGIN),
    ("cluster_name", &["cluster name", "Cluster Name"]),
    ("leaf_cluster_name", &["same cluster name", "Cluster Names Identical"]),
    ("leaf_loop", &["Loop detected", "loop detected"]),
    ("server_name", &["duplicate name", "Duplicate Server Name"]),
];

/// A finding in a log or a recording.
pub struct Observed<'a> {
    pub trouble: Trouble,
    pub kind: &'a str,
    pub logins: Option<&'a Logins>,
    pub evidence: &'a [Evidence],
    /// Whether it is a condition that has ended.
    pub is_cured: bool,
    /// Whether an earlier epoch was without it.
    pub was_good: bool,
}

impl Observed<'_> {
    fn has_other_words_than(&self, kind: &str) -> bool {
        let Some((_, expected)) = LOGGED_AS.iter().find(|(known, _)| *known == kind) else {
            return false;
        };
        self.evidence.iter().any(|it| it.endpoint == LOG)
            && !expected.iter().any(|words| self.quotes(words))
    }

    /// A route gives the ID of its server as the name of the connection.
    fn is_about_a_route(&self) -> bool {
        let mut names = self.evidence.iter().filter_map(|it| it.value.as_str()?.split('"').nth(1));
        names.any(|name| name.len() == 56 && name.starts_with('N'))
    }

    /// Whether the logins that failed are those that a fault concerns.
    fn is_among(&self, concerned: &Logins) -> bool {
        match (concerned, self.logins) {
            (Logins::WithToken, failed) => failed.is_none(),
            (Logins::Of(users), Some(Logins::Of(failed))) => {
                failed.iter().all(|it| users.contains(it))
            }
            (Logins::OtherThan(users), Some(Logins::Of(failed))) => {
                !failed.iter().any(|it| users.contains(it))
            }
            _ => false,
        }
    }

    fn quotes(&self, words: &str) -> bool {
        self.evidence.iter().any(|it| it.value.as_str().is_some_and(|line| line.contains(words)))
    }
}

/// Whether a fault of this class and kind fits an effect to which the table of causes links it.
pub fn setting_explains(cause: Trouble, fault: &Circumstances, effect: &Observed<'_>) -> bool {
    let kind = fault.kind.as_str();
    if cause == Trouble::StoreSetting {
        return effect.kind == "lost";
    }
    if effect.is_cured
        || effect.has_other_words_than(kind)
        || OTHER_CAUSES.iter().any(|words| effect.quotes(words))
    {
        return false;
    }
    match (cause, effect.trouble) {
        (Trouble::StartSetting, _) => {
            effect.kind == "start"
                && kind.split('_').any(|word| word == "port")
                    == effect.quotes("address already in use")
        }
        (Trouble::LoginSetting, _) => {
            effect.kind == "Authentication Failure"
                && fault.logins.as_ref().is_some_and(|it| effect.is_among(it))
        }
        // A server takes a route on its client port for a client.
        (Trouble::RouteSetting, Trouble::ClientRejected | Trouble::LoggedError) => {
            kind == "route_port" && effect.is_about_a_route()
        }
        // A link that once worked, or whose other end is unreachable, was not refused for a setting.
        (Trouble::RouteSetting | Trouble::GatewaySetting | Trouble::LeafSetting, _) => {
            effect.kind == "rejected"
                || !(effect.was_good || matches!(effect.kind, "lost" | "roaming"))
        }
        _ => false,
    }
}
