//! Checks on servers whose memory belongs to a process, because connection ids and clocks mean nothing in the
//! next one.

use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Server;
use smol_str::SmolStr;

use super::RowCheck;
use super::rows::{Observed, add};
use crate::check::{Follow, Scan};
use crate::report::Subject;
use crate::verdict::Judging;

/// The scan of a check on servers whose `Past` begins anew after a restart, and follows a process to another seat.
/// While a process does not answer, `judge_lost` may change its past, but gives no verdict: the seat has one.
pub(crate) const fn scan_processes<C: RowCheck<Table = Server>>() -> Scan {
    const { assert!(!C::SINCE_BEFORE, "only `scan` knows when a subject was last heard") };
    Scan::follow::<Processes<C>>()
}

struct Processes<C>(PhantomData<C>);

impl<C: RowCheck<Table = Server>> Follow for Processes<C> {
    type Facts = Observed<Server>;
    /// The last seat and the past of each process of which there is something to remember, by its id.
    type State = BTreeMap<SmolStr, (Arc<Subject>, C::Past)>;
    const COLUMNS: &'static [&'static Declared] = C::COLUMNS;
    const TOLD_BY: &'static [&'static str] = C::TOLD_BY;

    fn observe(view: &View<'_>) -> Self::Facts {
        Observed::of(view, C::CLIENTS)
    }

    fn judge(state: &mut Self::State, observed: &Self::Facts, out: &mut Judging<'_>) {
        let Observed { entries, clients } = observed;
        let mut before = std::mem::take(state);
        for server in entries.iter() {
            let server = server.or_statsz(C::OR_STATSZ).with_clients(clients.as_deref());
            let (id, seat) = (&server.context().id, server.subject());
            let mut past = before.remove(id).map(|(_, past)| past).unwrap_or_default();
            let judged = C::judge(&server, &mut past, out);
            add(C::COLUMNS, seat, Some(&server), judged, out);
            if server.answered() {
                state.insert(id.clone(), (Arc::clone(seat), past));
            }
        }
        for (id, (seat, mut past)) in before {
            C::judge_lost(&seat, entries, &mut past, out);
            state.insert(id, (seat, past));
        }
        state.retain(|_, (_, past)| *past != C::Past::default());
    }
}
