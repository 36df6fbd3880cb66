//! For how long the JWTs of connections were issued.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::epoch::Expiry;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Connection, ConnectionPage};
use nats_hindsight_model::users::UserFacts;
use nats_hindsight_snapshot::wire::UserClaims;
use smol_str::SmolStr;

/// The longest time from issue to expiry among the JWTs of each user, in seconds, by its public key.
#[derive(Default)]
pub(super) struct Lifetimes(BTreeMap<String, i64>);

impl Lifetimes {
    pub(super) fn of(view: &View<'_>, facts: &UserFacts) -> Self {
        let mut lifetimes = Self::default();
        let mut connections = facts.users.values().flat_map(|user| user.connections.values());
        if !connections.any(|held| matches!(held.expires, Expiry::At(_))) {
            return lifetimes;
        }
        let rows = view.replies::<ConnectionPage>().flat_map(|page| page.row.below::<Connection>());
        let jwts: BTreeSet<&SmolStr> = rows.filter_map(|row| row.text(open::JWT)).collect();
        for jwt in jwts {
            if let Some(UserClaims { sub: Some(user), exp: Some(expiry), .. }) = UserClaims::of(jwt)
            {
                let longest = lifetimes.0.entry(user).or_default();
                *longest =
                    expiry.saturating_sub(UserClaims::issued_at(jwt).unwrap_or(0)).max(*longest);
            }
        }
        lifetimes
    }

    /// Whether all JWTs of a user that expire were issued for this time or less.
    pub(super) fn is_within(&self, user: &str, millis: i64) -> bool {
        self.0.get(user).is_some_and(|seconds| (1..=millis / 1000).contains(seconds))
    }
}
