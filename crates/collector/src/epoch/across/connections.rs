//! Lists connections across a leaf connection, in pages that fit.

use nats_hindsight_snapshot::lines::{PageLine, Status};
use serde_json::{Value, json};

use crate::ask::Answer;
use crate::epoch::Epoch;
use crate::epoch::listing::Listing;
use crate::leaf::{Pager, Step};
use crate::peek;
use crate::table::{CONNECTIONS_PER_PAGE, EndpointSpec};

/// Most probes for one list. Each makes the server go through all its connections.
const MAX_PROBES: usize = 512;

/// The step that is safe for the server that sent this answer to a probe for `asked` rows, and the
/// subjects that each row would list.
pub(super) fn plan(
    pager: &mut Pager,
    spec: &EndpointSpec,
    probe: &Answer,
    asked: u64,
) -> (Step, Vec<u64>) {
    let Some(mut rows) = peek::row_sizes(&probe.body, probe.wire_bytes) else {
        return (Step::Skip(asked), Vec::new());
    };
    pager.measured_rows(&rows);
    if !spec.lists_subscriptions() {
        rows.subscriptions.fill(0);
    }
    (pager.step(&rows.subscriptions, asked, spec.asks_all_pages()), rows.subscriptions)
}

impl Epoch<'_> {
    /// Lists the connections from a row on. Each page has a probe of its own right before it,
    /// because rows move whenever a connection closes.
    pub(super) async fn list_across(&self, listing: &mut Listing<'_>, limit: u64, mut offset: u64) {
        let (spec, mut pager) = (listing.spec, Pager::new(limit));
        let most = spec.page(0).map_or(CONNECTIONS_PER_PAGE, |page| page.limit);
        let (mut left_out, mut ended) = (0, false);
        for number in 0..MAX_PROBES {
            let asked = PageLine { offset, limit: pager.probe_rows().min(most) };
            let Some((step, subjects)) = self.measure(listing, &mut pager, asked).await else {
                return;
            };
            // Closed connections have only one page, so it is worth finding out if more rows fit.
            let is_short = subjects.len() as u64 == asked.limit && asked.limit < most;
            if number == 0 && is_short && !spec.asks_all_pages() {
                continue;
            }
            let (Step::Skip(rows) | Step::Ask(rows)) = step;
            if step == Step::Skip(rows) {
                (left_out, offset) = (left_out + rows, offset + rows);
                ended = subjects.is_empty() || !spec.asks_all_pages();
            } else {
                let page = Some(PageLine { offset, limit: rows });
                let got = self.ask_page(listing, page, &Value::Null).await;
                if listing.capture.status != Status::Ok {
                    return;
                }
                let listed = subjects.iter().zip(0..got).map(|(subjects, _)| *subjects);
                pager.measured_subjects(listed.fold(0, u64::saturating_add), listing.wire_bytes);
                (offset, ended) = (offset + got, !spec.has_next_page(page, got));
            }
            if ended {
                break;
            }
        }
        if left_out > 0 || !ended {
            self.leave_out(listing, limit, left_out.max(1)).await;
        }
    }

    /// Probes some rows. Returns the step that is safe for every server that will answer, and the
    /// subjects in the rows of the one that is listed.
    async fn measure(
        &self,
        listing: &mut Listing<'_>,
        pager: &mut Pager,
        asked: PageLine,
    ) -> Option<(Step, Vec<u64>)> {
        let request = listing.request(Some(asked), &json!({"subscriptions": false}));
        let (mut safest, mut own) = (Step::Ask(asked.limit), Vec::new());
        for (server, answer) in self.probe(listing, &request).await? {
            let (step, subjects) = plan(pager, listing.spec, &answer, asked.limit);
            safest = safest.min(step);
            if server.id == listing.server {
                own = subjects;
            }
        }
        Some((safest, own))
    }
}
