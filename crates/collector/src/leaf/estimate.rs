//! Estimates the size of a reply as it crosses a link, after compression.
//!
//! The figures are several times what nats-server 2.10 to 2.15 send for ordinary names and
//! configurations, because an estimate that is too low costs a link.

use nats_hindsight_snapshot::Endpoint;

use crate::peek::Load;

/// The envelope, the headers, and the fields that every reply has.
pub(crate) const ENVELOPE: u64 = 1024;

/// With a `max_payload` of this size, VARZ is safe to ask before anything is known.
pub(crate) const ROOM_FOR_VARZ: u64 = 8 << 10;

/// Each account subscribes to at least this many requests that it imports from the system account.
const IMPORTS: u64 = 4;

/// What decides the size of the replies of a server.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counts {
    routes: u64,
    /// Inbound and outbound gateway connections.
    gateways: u64,
    pub(super) leafs: u64,
    /// Accounts with a connection.
    pub(crate) active_accounts: u64,
    subscriptions: u64,
    /// How many of the subscriptions are known to belong to active accounts.
    pub(crate) active_subscriptions: u64,
    /// `None` until ACCOUNTZ has arrived.
    pub(crate) accounts: Option<u64>,
    /// Accounts with JetStream.
    pub(crate) jetstream_accounts: u64,
    /// Raft groups.
    groups: u64,
    /// Streams and consumers; `None` until the totals of JSZ have arrived.
    pub(crate) assets: Option<(u64, u64)>,
}

impl Counts {
    pub(super) fn add_load(&mut self, load: &Load) {
        self.routes = load.routes.len() as u64;
        self.gateways = sum(load.gateways.iter().map(|one| (one.inbound_connections.max(1), 2)));
        self.active_accounts = load.active_accounts;
        self.subscriptions = load.subscriptions;
        self.jetstream_accounts = load.jetstream.stats.accounts;
        self.groups = load.jetstream.stats.ha_assets;
    }

    /// No small reply has the number of accounts, but the subscriptions put a bound on it.
    fn most_accounts(&self) -> u64 {
        let others = self.subscriptions.saturating_sub(self.active_subscriptions) / IMPORTS;
        self.accounts.unwrap_or(self.active_accounts.saturating_add(others))
    }
}

/// Adds up numbers of things and the bytes of each. The numbers come from outside.
fn sum(parts: impl IntoIterator<Item = (u64, u64)>) -> u64 {
    let each = parts.into_iter().map(|(count, bytes)| count.saturating_mul(bytes));
    each.fold(0, u64::saturating_add)
}

/// Bytes of a reply that cannot be paged. `of_account` is set if it covers one account.
pub(crate) fn reply(endpoint: &Endpoint, of_account: bool, counts: &Counts) -> u64 {
    let (streams, consumers) = counts.assets.unwrap_or_default();
    let (assets, accounts) = (streams.saturating_add(consumers), counts.most_accounts());
    let rows = match *endpoint {
        Endpoint::SUBSZ => (0, 0),
        Endpoint::ROUTEZ => (counts.routes, 160),
        Endpoint::LEAFZ => (counts.leafs, 160),
        Endpoint::GATEWAYZ => (counts.gateways, sum([(1, 400), (accounts, 48)])),
        Endpoint::ACCOUNTZ => (accounts, 48),
        Endpoint::ACCOUNT_STATZ => (accounts, 160),
        Endpoint::ACCOUNTZ_DETAIL => (1, 6 << 10),
        // Every stream and consumer can have an error, or a queue that is not empty.
        Endpoint::HEALTHZ => (assets, 96),
        Endpoint::IPQUEUESZ => (assets, 24),
        Endpoint::RAFTZ if of_account => (counts.groups, 300),
        _ => (1, 2 << 10),
    };
    sum([(1, ENVELOPE), rows])
}

/// Bytes of STATZ for the accounts that have a connection.
pub(crate) fn active_accounts(counts: &Counts) -> u64 {
    sum([(1, ENVELOPE), (counts.active_accounts, 160)])
}

/// Bytes of JSZ with streams, consumers and their configuration. A few of them can each have a
/// long description or metadata; among thousands that evens out.
pub(crate) fn jetstream(accounts: u64, streams: u64, consumers: u64) -> u64 {
    let assets = sum([(streams, 2), (consumers, 1)]);
    sum([(2, ENVELOPE), (accounts, 200), (assets, 400), (assets.min(200), 800)])
}

/// Bytes of JSZ with the state of streams only.
pub(crate) fn stream_states(accounts: u64, streams: u64) -> u64 {
    sum([(2, ENVELOPE), (accounts, 200), (streams, 240)])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ordinary_leaf_nodes_fit_and_absurd_counts_do_not_overflow() {
        assert!(jetstream(2, 10, 1300) < 1 << 20);
        assert!(jetstream(1, 5, 30) < 64 << 10);
        assert!(jetstream(1, 1, 1300) > 64 << 10);
        assert_eq!(jetstream(u64::MAX, u64::MAX, u64::MAX), u64::MAX);
    }

    #[test]
    fn subscriptions_of_active_accounts_hide_no_further_accounts() {
        let busy = Counts { subscriptions: 64_200, active_accounts: 2, ..Counts::default() };
        assert!(reply(&Endpoint::ACCOUNTZ, false, &busy) > 64 << 10);
        let probed = Counts { active_subscriptions: 64_100, ..busy };
        assert!(reply(&Endpoint::ACCOUNTZ, false, &probed) < 4 << 10);
    }
}
