//! What became of clients whose login expired. With an auth callout or short-lived JWTs, they log in again at once.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::connection::{closed, open};
use nats_hindsight_model::rows::tables::{ClosedConnection, Connection, ConnectionPage, Server};
use nats_hindsight_model::rows::{Column, Row};
use smol_str::SmolStr;

use crate::kit::{Connections, Seen, per_cluster};
use crate::verdict::millis_between;

/// The time that a client gets to reconnect. Libraries wait two seconds between attempts.
const RECONNECT_MS: i64 = 10_000;

/// How far the clocks of two servers may differ.
const SKEW_MS: i64 = 500;

/// What followed the expiry of a login.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Renewal {
    Reconnected,
    /// It is too early to tell.
    Awaited,
    /// No login was rejected, and the open connections are not listed.
    Unseen,
    /// Its next login was rejected, or no server lists it.
    Failed,
}

/// The latest logins in a cluster. A callout may issue a new user for each, so clients are known by name.
#[derive(Default)]
pub(super) struct Logins {
    /// By account and client.
    accepted: BTreeMap<(SmolStr, SmolStr), Timestamp>,
    /// By client. A rejected login has no account.
    rejected: BTreeMap<SmolStr, Timestamp>,
    /// Whether all open connections are listed.
    is_complete: bool,
}

impl Logins {
    /// Those on a server and on its peers, to which a client may have moved.
    pub(super) fn around(server: &Seen<'_, Server>) -> Arc<Self> {
        per_cluster(server, (), |all, ()| {
            let mut logins = Self { is_complete: true, ..Self::default() };
            for server in all {
                logins.read(server);
            }
            Arc::new(logins)
        })
    }

    fn read(&mut self, server: &Seen<'_, Server>) {
        self.is_complete &= server.clients().is_ok();
        let pages =
            server.context().open.iter().filter_map(|told| told.read::<ConnectionPage>().ok());
        for row in pages.flat_map(|page| page.below::<Connection>()) {
            self.accept(&row, open::START);
        }
        let ended = server.closed().map(|(_, all)| all).unwrap_or_default();
        for one in ended.iter().filter(|one| one.sent_connect()) {
            if !matches!(one.reason(), "Authentication Failure" | "Authentication Timeout") {
                self.accept(&one.row, closed::START);
            } else if let Ok(start) = one.get(closed::START) {
                keep_latest(&mut self.rejected, client(&one.row), start);
            }
        }
    }

    fn accept<C: Connections>(&mut self, row: &Row<'_, C>, start: Column<C, Timestamp>) {
        if let Ok(start) = row.get(start) {
            keep_latest(&mut self.accepted, account_and_client(row), start);
        }
    }

    /// What followed a connection that expired at `stop`.
    pub(super) fn after(
        &self,
        row: &Row<'_, ClosedConnection>,
        stop: Timestamp,
        now: Timestamp,
    ) -> Renewal {
        let own_start = row.get(closed::START).unwrap_or(stop);
        let follows =
            |start: &Timestamp| *start > own_start && millis_between(*start, stop) <= SKEW_MS;
        if self.accepted.get(&account_and_client(row)).is_some_and(follows) {
            Renewal::Reconnected
        } else if millis_between(stop, now) < RECONNECT_MS {
            Renewal::Awaited
        } else if self.is_complete || self.rejected.get(&client(row)).is_some_and(follows) {
            Renewal::Failed
        } else {
            Renewal::Unseen
        }
    }
}

/// The name of a connection, or its address if it has none.
fn client<C: Connections>(row: &Row<'_, C>) -> SmolStr {
    row.text(C::NAME)
        .filter(|name| !name.is_empty())
        .or(row.text(C::IP))
        .cloned()
        .unwrap_or_default()
}

fn account_and_client<C: Connections>(row: &Row<'_, C>) -> (SmolStr, SmolStr) {
    (row.get(C::ACCOUNT).unwrap_or_default(), client(row))
}

fn keep_latest<K: Ord>(times: &mut BTreeMap<K, Timestamp>, key: K, time: Timestamp) {
    let latest = times.entry(key).or_insert(time);
    *latest = time.max(*latest);
}
