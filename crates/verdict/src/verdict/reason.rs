//! Why a subject could not be judged, and what to do about it.

use nats_hindsight_snapshot::lines::Cause;

/// A reason for `unknown`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Reason {
    /// A subject with an open interval got no verdict.
    NotSeen,
    /// The epochs are not in the order of the servers' clocks.
    OutOfOrder,
    /// The check failed on this epoch.
    CheckFailed,
    /// An expected server did not answer.
    ServerSilent,
    /// It is uncertain which servers belong to the cluster.
    MembershipUnknown,
    /// The server did not answer, and neither did any server that could name it as a peer.
    NoPeer,
    /// No reply has the version of a server.
    VersionUnseen,
    /// No VARZ reply has the settings of a server.
    SettingsUnseen,
    /// The reply of a server lacks a field, or has another type in it.
    FieldUnseen,
    /// A server has not measured it yet.
    NotMeasured,
    /// The check compares an epoch with the one before, and there is none.
    FirstEpoch,
    /// The recording is shorter than the time that it takes to know.
    HistoryShort,
    /// The members of a group have no leader at this moment.
    Electing,
    /// No request was made that would show it.
    NotAsked,
    /// Replies of one epoch contradict each other.
    Contradiction,
    /// Known instances did not answer.
    InstanceSilent,
    /// No reply has the version of the application.
    AppVersionUnseen,
    /// A known instance gave no readable contract.
    ContractUnseen,
    /// No reply shows the facet that differed before.
    FacetUnseen,
    /// A server did not list all connections, so a missing one proves nothing.
    ConnectionsIncomplete,
    /// Only connections of services are listed.
    ConnectionsSelected,
    /// An instance answered without being on a list of connections, so another one may be on none either.
    Unlisted,
    /// The service runs behind a leaf node, and nothing proves that it is gone.
    BehindLeaf,
    /// The account could not be asked.
    AccountUnreachable,
    /// Permissions do not allow the request.
    Denied,
    /// A server that held it, or instances of it, restarted a moment ago.
    Settling,
    /// The name of a service cannot be part of a subject.
    Unaskable,
    /// No instance answered, but nothing proves that there is none.
    ZeroUnproven,
    /// No reply has the server's time.
    ClockUnseen,
    /// Replies have the server's time, but nothing says when they arrived.
    ClockUntimed,
    /// The JWT of a connection cannot be read.
    JwtUnreadable,
    /// A server stopped looking at its health at an earlier error.
    EarlierError,
    /// An older collector hid the users of connections, and nothing tells them apart.
    UserHidden,
    /// The collector was stopped before the end of the epoch.
    Interrupted,
    /// A request was not sent, because its reply could close a leaf connection.
    LeafLimit,
    /// The pages of JSZ repeat some accounts and lack others.
    AccountsIncomplete,
    /// A monitoring URL leads to several servers.
    SharedUrl,
    /// No connection shows whether a server with only a system account requires a login.
    LoginUnproven,
    /// The verdict depends on digits that the `nats` tool did not print.
    Rounded,
    /// The release of a server is newer than all that the release data knows.
    ReleaseUnknown,
}

impl Reason {
    /// All of them.
    pub const ALL: [Self; 40] = [
        Self::NotSeen,
        Self::OutOfOrder,
        Self::CheckFailed,
        Self::ServerSilent,
        Self::MembershipUnknown,
        Self::NoPeer,
        Self::VersionUnseen,
        Self::SettingsUnseen,
        Self::FieldUnseen,
        Self::NotMeasured,
        Self::FirstEpoch,
        Self::HistoryShort,
        Self::Electing,
        Self::NotAsked,
        Self::Contradiction,
        Self::InstanceSilent,
        Self::AppVersionUnseen,
        Self::ContractUnseen,
        Self::FacetUnseen,
        Self::ConnectionsIncomplete,
        Self::ConnectionsSelected,
        Self::Unlisted,
        Self::BehindLeaf,
        Self::AccountUnreachable,
        Self::Denied,
        Self::Settling,
        Self::Unaskable,
        Self::ZeroUnproven,
        Self::ClockUnseen,
        Self::ClockUntimed,
        Self::JwtUnreadable,
        Self::EarlierError,
        Self::UserHidden,
        Self::Interrupted,
        Self::LeafLimit,
        Self::AccountsIncomplete,
        Self::SharedUrl,
        Self::LoginUnproven,
        Self::Rounded,
        Self::ReleaseUnknown,
    ];

    /// Stable name, as in the report.
    pub const fn name(self) -> &'static str {
        match self {
            Self::NotSeen => "not_seen",
            Self::OutOfOrder => "out_of_order",
            Self::CheckFailed => "check_failed",
            Self::ServerSilent => "server_silent",
            Self::MembershipUnknown => "membership_unknown",
            Self::NoPeer => "no_peer",
            Self::VersionUnseen => "version_unseen",
            Self::SettingsUnseen => "settings_unseen",
            Self::FieldUnseen => "field_unseen",
            Self::NotMeasured => "not_measured",
            Self::FirstEpoch => "first_epoch",
            Self::HistoryShort => "history_short",
            Self::Electing => "electing",
            Self::NotAsked => "not_asked",
            Self::Contradiction => "contradiction",
            Self::InstanceSilent => "instance_silent",
            Self::AppVersionUnseen => "app_version_unseen",
            Self::ContractUnseen => "contract_unseen",
            Self::FacetUnseen => "facet_unseen",
            Self::ConnectionsIncomplete => "connections_incomplete",
            Self::ConnectionsSelected => "connections_selected",
            Self::Unlisted => "unlisted",
            Self::BehindLeaf => "behind_leaf_node",
            Self::AccountUnreachable => "account_unreachable",
            Self::Denied => "denied",
            Self::Settling => "settling",
            Self::Unaskable => "unaskable",
            Self::ZeroUnproven => "zero_unproven",
            Self::ClockUnseen => "clock_unseen",
            Self::ClockUntimed => "clock_untimed",
            Self::JwtUnreadable => "jwt_unreadable",
            Self::EarlierError => "earlier_error",
            Self::UserHidden => "user_hidden",
            Self::LoginUnproven => "login_unproven",
            Self::Interrupted => "interrupted",
            Self::LeafLimit => "leaf_limit",
            Self::AccountsIncomplete => "accounts_incomplete",
            Self::SharedUrl => "shared_url",
            Self::Rounded => "rounded",
            Self::ReleaseUnknown => "release_unknown",
        }
    }

    /// The reason for a gap that a capture explains.
    #[doc(hidden)]
    pub const fn of_cause(cause: Cause) -> Option<Self> {
        match cause {
            Cause::LeafLimit | Cause::LeafClosed => Some(Self::LeafLimit),
            Cause::AccountsRepeated => Some(Self::AccountsIncomplete),
            Cause::SharedUrl => Some(Self::SharedUrl),
            Cause::Restarted => Some(Self::Settling),
            _ => None,
        }
    }

    /// The reason with this name.
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|reason| reason.name() == name)
    }

    /// The reason in one sentence. The names of the subjects that hide the answer may follow it.
    #[expect(clippy::too_many_lines, reason = "one arm for each reason")]
    pub const fn text(self) -> &'static str {
        match self {
            Self::NotSeen => "no server reported the subject of an earlier finding",
            Self::OutOfOrder => {
                "the servers' clocks went backwards, so this epoch cannot be compared with the previous one"
            }
            Self::CheckFailed => "the check crashed; other checks are not affected",
            Self::ServerSilent => "a server did not answer",
            Self::MembershipUnknown => "it is uncertain which servers belong to the cluster",
            Self::NoPeer => "a server did not answer, and neither did any of its peers",
            Self::VersionUnseen => "no reply has the version of a server",
            Self::SettingsUnseen => "no readable VARZ reply has all settings of a server",
            Self::FieldUnseen => "a reply lacks a field that the check needs",
            Self::NotMeasured => "the server has not yet measured the RTT of a new connection",
            Self::FirstEpoch => "changes and rates need an earlier epoch to compare with",
            Self::HistoryShort => {
                "the recording is shorter than the period that the check looks at"
            }
            Self::Electing => "a Raft group had no leader, possibly during an election",
            Self::NotAsked => "the monitoring data that the check needs was not requested",
            Self::Contradiction => "replies contradict each other",
            Self::InstanceSilent => "an instance of the service did not answer",
            Self::AppVersionUnseen => {
                "no reply has the version of the application; connections only show language and \
                 client library"
            }
            Self::ContractUnseen => {
                "an instance gave no readable INFO reply, so its endpoints are unknown"
            }
            Self::FacetUnseen => "no reply has the property that differed before",
            Self::ConnectionsIncomplete => "a server did not list all its connections",
            Self::ConnectionsSelected => "the recording lists only connections of services",
            Self::Unlisted => {
                "a service instance answered but is not listed in CONNZ, so an unresponsive instance \
                 would go unnoticed"
            }
            Self::BehindLeaf => {
                "the service runs behind a leaf node, where its connections are not listed"
            }
            Self::AccountUnreachable => "the collector could not ask the services of the account",
            Self::Denied => "permissions do not allow the request",
            Self::Settling => "a server had just restarted and may still have been recovering",
            Self::Unaskable => {
                "no instance answered service discovery, and the service name is not a valid subject \
                 token, so the service can neither be requested by name nor found in CONNZ"
            }
            Self::ZeroUnproven => "no instance answered, but one may still be running",
            Self::ClockUnseen => "no reply has the server's time",
            Self::ClockUntimed => {
                "clocks were not checked, because archives of `nats audit gather` and saved replies \
                 have no arrival times"
            }
            Self::JwtUnreadable => {
                "the JWT of a connection cannot be read; servers omit the JWT of bearer tokens"
            }
            Self::EarlierError => {
                "HEALTHZ stopped at its first error and skipped the remaining health checks"
            }
            Self::UserHidden => "an older collector redacted the user names of connections",
            Self::LoginUnproven => "no connection shows whether authentication is required",
            Self::Interrupted => {
                "the recording was interrupted before the collector had asked everything"
            }
            Self::LeafLimit => {
                "the collector did not ask, because the reply could exceed max_payload and close a \
                 leaf connection"
            }
            Self::AccountsIncomplete => {
                "a server answered, but its JSZ pages repeat some accounts and omit others"
            }
            Self::SharedUrl => "an --http URL leads to several servers",
            Self::ReleaseUnknown => "a server runs a release that is newer than the release data",
            Self::Rounded => {
                "the `nats` tool rounds sizes, and the result depends on the exact value"
            }
        }
    }

    /// What to do about it.
    #[expect(clippy::too_many_lines, reason = "one arm for each reason")]
    pub const fn cure(self) -> &'static str {
        match self {
            Self::NotSeen => "record the system again with the same connections",
            Self::OutOfOrder => "check the clock of the collector's machine",
            Self::CheckFailed => "report this as a bug in hindsight",
            Self::ServerSilent | Self::NoPeer => {
                "check whether the server is hung, shutting down or partitioned; then record another epoch"
            }
            Self::MembershipUnknown => {
                "allow the system user to request ROUTEZ and VARZ from every server, or give the \
                 --http URL of every server"
            }
            Self::VersionUnseen => "allow the system user to request VARZ or STATSZ",
            Self::SettingsUnseen => {
                "allow the system user to request VARZ from every server, or give the --http URL of \
                 every server"
            }
            Self::FieldUnseen => {
                "if the input is text or an excerpt, ask for the whole reply as JSON; otherwise this release may \
                 not report the field"
            }
            Self::ReleaseUnknown => "update Hindsight, or give newer data with --releases",
            Self::Rounded => "ask for the output of the same command with --json",
            Self::FirstEpoch | Self::Electing | Self::Contradiction | Self::NotMeasured => {
                "record another epoch"
            }
            Self::UserHidden | Self::AccountsIncomplete => {
                "record another epoch with this release of hindsight"
            }
            Self::LoginUnproven => "try to connect without credentials, then record another epoch",
            Self::HistoryShort => "record for longer",
            Self::NotAsked => {
                "record with --profile standard or full, and a connection to the system account \
                 (--server or --context)"
            }
            Self::InstanceSilent => {
                "check the instances that did not answer; then record another epoch"
            }
            Self::AppVersionUnseen => {
                "record with a connection to the account (--account-server or --account-context)"
            }
            Self::ContractUnseen => {
                "record with a connection to the account (--account-server or --account-context) \
                 that may publish to $SRV.INFO"
            }
            Self::FacetUnseen | Self::ConnectionsIncomplete => {
                "allow the system user to request CONNZ from every server"
            }
            Self::ConnectionsSelected => "record with --profile full, which lists all connections",
            Self::Unlisted => {
                "record another epoch; a service is never listed if its name is not a valid \
                 subject token (spaces, dots, wildcards)"
            }
            Self::BehindLeaf => "also record the leaf node",
            Self::AccountUnreachable => "check the user of --account-server or --account-context",
            Self::Denied => "allow the user to publish to $SRV.> and to subscribe to its inbox",
            Self::Settling => "record another epoch after the restart",
            Self::Unaskable => {
                "give the service a name without spaces, dots and wildcards; until then only a \
                 reply shows that the service is running"
            }
            Self::ZeroUnproven => {
                "record with a connection to the account (--account-server) and one to the system \
                 account (--server)"
            }
            Self::ClockUnseen => "allow the system user to request STATSZ",
            Self::ClockUntimed => "record with `hindsight collect`, which measures round trips",
            Self::JwtUnreadable => "look up the user with `nsc describe user`",
            Self::EarlierError => {
                "fix the error that SERVER_001 or SERVER_014 reports, then record again"
            }
            Self::Interrupted => "record another epoch, and let the collector finish",
            Self::LeafLimit => {
                "record that server with --http or a connection of its own, or raise max_payload"
            }
            Self::SharedUrl => {
                "give the monitoring URL of each server with its own --http, or record with --server"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::Reason;

    #[test]
    fn names_are_unique() {
        let names: BTreeSet<&str> = Reason::ALL.iter().map(|reason| reason.name()).collect();
        assert_eq!(names.len(), Reason::ALL.len());
    }
}
