//! Decodes the lines of a recording into the tables of an epoch.
//!
//! ```text
//! lines ─► parse (JSON to records) ─► store (rows in the tables of the epoch)
//!            ▲
//!          cache (replies that an earlier epoch already parsed)
//! ```
//!
//! Parser and cache look only at the reply, so several threads run ahead with them. The store takes
//! the results in the order of the lines.

mod amend;
mod cache;
mod decoder;
mod limits;
mod parse;
mod store;

use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Limits, Reply};

pub use decoder::DecodeCache;

use crate::epoch::Epoch;
use crate::intake::{EpochIndex, Problem, ReadLine};
use crate::order::Order as _;
use decoder::ReplyDecoder;
use parse::ParsedReply;
use store::Store;

#[doc(hidden)]
pub use crate::renamed::decode::*;

/// Reads the wanted endpoints of an epoch into its tables, and returns a problem for each part that
/// could not be used. With problems the epoch is not whole.
pub fn load(
    index: &EpochIndex,
    wanted: &dyn Fn(&Endpoint) -> bool,
    cache: &DecodeCache,
) -> (Epoch, Vec<Problem>) {
    let always = |endpoint: &Endpoint| {
        *endpoint == Endpoint::EPOCH || *endpoint == Endpoint::END || wanted(endpoint)
    };
    let known_end = index.known_end();
    let unread = |endpoint: &Endpoint| {
        always(endpoint) && !(known_end.is_some() && *endpoint == Endpoint::END)
    };
    let read_on = |threads| {
        let epoch = cache.empty_epoch(index.head.clone().with_expects(Arc::default()));
        read(index, &unread, Store::new(epoch, index.limits(), wanted), (cache, threads))
    };
    let threads = if index.is_archive() { rayon::current_num_threads() } else { cache.threads() };
    let side_by_side = (threads > 1).then(|| read_on(threads));
    let (mut epoch, problems) =
        side_by_side.filter(|(epoch, _)| has_all_streams(epoch)).unwrap_or_else(|| read_on(1));
    epoch.end = known_end.cloned().or(epoch.end);
    // The collector may have taken an answer for complete that `amend` finds a gap in.
    if let Some(end) = &mut epoch.end {
        end.complete &= epoch.captures.iter().all(|capture| capture.cause().is_none());
    }
    epoch.read = index.endpoints().into_iter().filter(|endpoint| always(endpoint)).collect();
    epoch.whole = index.complete && problems.is_empty();
    epoch.digest.clone_from(&index.digest);
    epoch.malformed.order();
    (epoch, problems)
}

/// Whether no stream was left out. Otherwise it would depend on the pace of threads which ones are beyond the limit,
/// and whether a damaged one among them is noticed.
fn has_all_streams(epoch: &Epoch) -> bool {
    epoch.streams_beyond == 0 && epoch.malformed.iter().all(|reply| reply.endpoint != Endpoint::JSZ)
}

/// Reads the replies of the wanted endpoints, without the header and the end of the epoch.
pub fn replies(index: &EpochIndex, wanted: &dyn Fn(&Endpoint) -> bool) -> Epoch {
    let epoch = Epoch::empty(index.head.clone().with_expects(Arc::default()));
    let mut store = Store::new(epoch, index.limits(), wanted);
    // All servers behind one URL belong to the same system, so each of their ids helps to find it.
    store.amendments = None;
    read(index, wanted, store, (&DecodeCache::default().for_epochs(1), 1)).0
}

fn read(
    index: &EpochIndex,
    wanted: &dyn Fn(&Endpoint) -> bool,
    mut store: Store<'_>,
    (cache, threads): (&DecodeCache, usize),
) -> (Epoch, Vec<Problem>) {
    store.with_expected = cache.expected;
    let decoder = ReplyDecoder::new(index.limits(), cache);
    let decode = |lines: &[&Reply<'_>]| decoder.decode(lines);
    let mut reader =
        index.reader(wanted, &decode).with_threads(threads).trusting(ParsedReply::is_sound);
    while reader.next_lines(&mut |line| match line {
        ReadLine::Reply(line, parsed) => store.add_reply(line, parsed),
        ReadLine::Other(line) => store.add_line(line),
    }) {
        if store.is_over_limit() {
            decoder.stop();
        }
        if !cache.copies {
            reader.leave_out(|| store.reported_streams());
        }
    }
    let mut problems = reader.problems();
    let (epoch, remarks) = store.finish();
    problems.extend(remarks.into_iter().map(|(kind, text)| Problem {
        epoch: Some(index.uuid.clone()),
        kind,
        text,
        where_: index.input(),
    }));
    (epoch, problems)
}

/// Adds one reply to the tables of an epoch.
pub fn reply(epoch: &mut Epoch, line: &Reply<'_>, limits: &Limits, cache: &DecodeCache) {
    let head = epoch.header.clone();
    let mut store = Store::new(std::mem::replace(epoch, Epoch::empty(head)), limits, &|_| true);
    for parsed in ReplyDecoder::new(limits, cache).decode(&[line]) {
        store.add_reply(line, parsed);
    }
    *epoch = store.finish().0;
}
