//! Asks for JSZ across a leaf connection. An account is the smallest page that JSZ has.

use nats_hindsight_snapshot::lines::{PageLine, Status};
use serde_json::json;

use crate::epoch::Epoch;
use crate::epoch::listing::Listing;
use crate::leaf::estimate;
use crate::peek;
use crate::table::ALL_ACCOUNTS;

impl Epoch<'_> {
    /// Asks for all accounts if they fit together, and otherwise for each one that fits.
    pub(super) async fn ask_jetstream_across(&self, listing: &mut Listing<'_>, limit: u64) {
        let Some((streams, consumers)) = self.count_assets(listing).await else { return };
        let accounts = self.observed.borrow().leafs.counts(listing.server).jetstream_accounts;
        if estimate::jetstream(accounts, streams, consumers) <= limit {
            return self.ask_pages(listing).await;
        }
        let mut left_out = accounts.max(1);
        if estimate::stream_states(accounts, streams) <= limit {
            let fits = |streams, consumers| estimate::jetstream(1, streams, consumers) <= limit;
            let Some(rest) = self.ask_each_account(listing, fits).await else { return };
            left_out = rest;
        }
        if listing.capture.received == 0 {
            // The totals and the meta group are still worth having.
            let totals = json!({"accounts": false, "streams": false, "consumer": false});
            self.ask_page(listing, None, &totals).await;
        }
        if left_out > 0 && listing.capture.status == Status::Ok {
            self.leave_out(listing, limit, left_out).await;
        }
    }

    /// Asks by name for each account whose streams and consumers fit. Returns how many do not, or
    /// `None` if a request failed.
    pub(in crate::epoch) async fn ask_each_account(
        &self,
        listing: &mut Listing<'_>,
        fits: impl Fn(u64, u64) -> bool,
    ) -> Option<u64> {
        let states = json!({"consumer": false, "config": false, "raft": false});
        let request = listing.request(Some(ALL_ACCOUNTS), &states);
        let (_, answer) = self.probe(listing, &request).await?.pop()?;
        let Some(mut accounts) = peek::account_assets(&answer.body) else { return Some(1) };
        accounts.sort();
        let mut left_out = 0;
        for (offset, (account, streams, consumers)) in (0..).zip(accounts) {
            if !fits(streams, consumers) {
                // Its Raft groups may fit all the same.
                self.observed.borrow_mut().jetstream_named(listing.server, vec![account]);
                left_out += 1;
                continue;
            }
            // A server that no longer has the account ignores its name and returns the page.
            let page = Some(PageLine { offset, limit: 1 });
            self.ask_page(listing, page, &json!({"account": account})).await;
            if listing.capture.status != Status::Ok {
                return None;
            }
        }
        Some(left_out)
    }
}
