//! Which accounts the JetStream API requests or errors of a finding come from.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::tables::{Account, Server, stream};
use nats_hindsight_model::rows::{Column, Row};
use smol_str::SmolStr;

use crate::kit::Seen;
use crate::report::{Breakdown, Sentence, Unit};

/// How much a counter of each account grew since the last epoch without a finding, by account ID.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct AccountGrowth(BTreeMap<SmolStr, Counted>);

#[derive(PartialEq, Eq)]
struct Counted {
    name: SmolStr,
    last: u64,
    growth: u64,
}

impl AccountGrowth {
    pub(crate) fn look(&mut self, servers: &[Seen<'_, Server>], counter: Column<Account, u64>) {
        let accounts = servers.iter().filter_map(|it| it.jetstream_accounts().ok()).flatten();
        self.look_at_rows(accounts.map(|(_, row)| row), counter);
    }

    /// Every server reports an account's count across all servers, so the highest one is the most recent.
    pub(crate) fn look_at_rows<'a>(
        &mut self,
        accounts: impl Iterator<Item = Row<'a, Account>>,
        counter: Column<Account, u64>,
    ) {
        let before = std::mem::take(&mut self.0);
        for row in accounts {
            let (Ok(id), Ok(count)) = (row.get(stream::account::ID), row.get(counter)) else {
                continue;
            };
            if self.0.get(&id).is_some_and(|known| known.last >= count) {
                continue;
            }
            let growth = before
                .get(&id)
                .map_or(0, |it| it.growth.saturating_add(count.saturating_sub(it.last)));
            let name =
                row.text(stream::account::NAME).filter(|it| !it.is_empty()).unwrap_or(&id).clone();
            self.0.insert(id, Counted { name, last: count, growth });
        }
    }

    /// Counts from this epoch on.
    pub(crate) fn reset(&mut self) {
        for account in self.0.values_mut() {
            account.growth = 0;
        }
    }

    pub(crate) fn largest(&self, title: &'static str) -> Breakdown {
        let all = self.0.values().map(|it| (Sentence::default().name(&it.name), it.growth));
        Breakdown::new(title, all).of_sum(Unit::Count)
    }
}
