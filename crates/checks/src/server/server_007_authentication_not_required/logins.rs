//! What the connections of a server prove about its global account: whether it takes a login.

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::connection::{closed, open};
use nats_hindsight_model::rows::tables::{
    ClosedConnection, ClosedPage, Connection, ConnectionPage, Server,
};
use nats_hindsight_model::rows::{Column, Row, Table};
use nats_hindsight_snapshot::wire::{is_anonymous_user, may_be_anonymous_user};
use smol_str::SmolStr;

use crate::kit::{Seen, ToldRow};
use crate::verdict::Fact;

/// The account of all clients that no other account claims.
pub(super) const GLOBAL: &str = "$G";

/// What connections prove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Proof {
    /// A client got in without credentials.
    Anonymous,
    /// A client without credentials was refused, or the global account has configured users.
    LoginRequired,
}

/// What was seen so far.
#[derive(Default)]
struct Logins<'a> {
    /// The users as whom clients got into the global account.
    users: BTreeSet<&'a str>,
    /// Evidence of the first client that is anonymous.
    anonymous: Option<Vec<Fact>>,
    /// Whether a client that names no user was refused.
    refused_without_user: bool,
    /// Whether the lists name any user, in any account.
    names_users: bool,
}

/// What the connections prove about the configuration that was loaded at this time, with evidence if it is open.
pub(super) fn proof(server: &Seen<'_, Server>, loaded: Timestamp) -> (Option<Proof>, Vec<Fact>) {
    let mut logins = Logins::default();
    for told in &server.context().open {
        let rows = told.read::<ConnectionPage>().into_iter().flat_map(|page| page.below());
        for row in rows {
            let row: Row<'_, Connection> = row;
            logins.names_users |= row.text(open::USER).is_some();
            if is_global_client(&row, [open::KIND, open::PROTOCOL, open::ACCOUNT]) {
                logins.admitted(told, &row, open::USER);
            }
        }
    }
    for told in &server.context().closed {
        logins.add_closed(told, loaded);
    }
    // The generated user is the only one of the global account.
    let has_users = logins.users.len() > 1
        || logins.users.iter().any(|user| !may_be_anonymous_user(user.as_bytes()));
    match logins.anonymous {
        _ if has_users => (Some(Proof::LoginRequired), Vec::new()),
        Some(facts) => (Some(Proof::Anonymous), facts),
        None => {
            let is_refused = logins.refused_without_user && logins.names_users;
            (is_refused.then_some(Proof::LoginRequired), Vec::new())
        }
    }
}

impl<'a> Logins<'a> {
    fn admitted<T: Table>(&mut self, told: &ToldRow, row: &Row<'a, T>, user: Column<T, SmolStr>) {
        let Some(name) = row.text(user).filter(|name| !name.is_empty()) else { return };
        self.users.insert(name);
        if self.anonymous.is_none() && is_anonymous_user(name.as_bytes()) {
            self.anonymous = Some(told.facts(row, &[user.declared()]));
        }
    }

    fn add_closed(&mut self, told: &'a ToldRow, loaded: Timestamp) {
        let Ok(page) = told.read::<ClosedPage>() else { return };
        let rows = || page.below::<ClosedConnection>();
        // A list that was requested without `auth` names no user, whatever credentials the clients had.
        self.names_users |= rows().any(|row| row.text(closed::USER).is_some());
        let is_client = |row: &Row<'_, ClosedConnection>| {
            is_global_client(row, [closed::KIND, closed::PROTOCOL, closed::ACCOUNT])
                && row.get(closed::START).is_ok_and(|start| start >= loaded)
        };
        for row in rows().filter(is_client) {
            match row.text(closed::REASON).map(SmolStr::as_str) {
                Some("Client Closed" | "Read Error" | "Write Error" | "Stale Connection")
                    if row
                        .text(closed::USER)
                        .is_some_and(|user| is_anonymous_user(user.as_bytes())) =>
                {
                    self.admitted(told, &row, closed::USER);
                }
                // A connection that broke may name a user as whom it never got in.
                Some("Client Closed") => self.admitted(told, &row, closed::USER),
                Some("Authentication Failure") if row.text(closed::USER).is_none() => {
                    self.refused_without_user = true;
                }
                _ => {}
            }
        }
    }
}

/// Whether a row is that of an ordinary client outside of every named account. WebSocket and MQTT clients can
/// have logins of their own.
fn is_global_client<T: Table>(
    row: &Row<'_, T>,
    [kind, protocol, account]: [Column<T, SmolStr>; 3],
) -> bool {
    let is =
        |column, value: &str| row.text(column).is_none_or(|text| text.is_empty() || text == value);
    is(kind, "Client") && is(protocol, "nats") && is(account, GLOBAL)
}
