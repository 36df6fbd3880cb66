//! Makes sparse epochs of the metrics of prometheus-nats-exporter and nats-surveyor.
//!
//! | module | does |
//! |---|---|
//! | `catalogue`, `labels` | say which column a series supplies, and for which row |
//! | `slice`, `series` | read a file, and hold the samples of the few that are in use |
//! | `scrapes` | groups samples by target and time |
//! | `observations` | finds the process behind each scrape, and values that are frozen |
//! | `systems`, `rounds` | group servers by system, and their scrapes by interval |
//! | `absences` | tells outages from gaps |
//! | `overlap` | lets a recording win |
//! | `epoch` | gives a round the header and the requests of an epoch |
//! | `replies`, `groups`, `shape` | write its rows for the decoder when the epoch is read |
//! | `cite` | names the metric, the labels and the time of a value |

mod absences;
mod catalogue;
mod cite;
mod epoch;
mod groups;
mod labels;
mod observations;
mod overlap;
mod replies;
mod rounds;
mod scrapes;
mod series;
mod shape;
mod slice;
mod systems;

use std::collections::BTreeSet;
use std::sync::Arc;

use nats_hindsight_bundle::metrics::MAX_SAMPLES;
use nats_hindsight_snapshot::format::Limits;

pub use cite::Citations;
pub(super) use epoch::{MetricsEpoch, MetricsReader};
pub(super) use scrapes::MAX_SCRAPES;
pub(super) use slice::{Form, Slice};

use self::epoch::History;
use self::overlap::Recorded;
use self::rounds::Round;
use self::scrapes::Scrape;
use self::slice::Slices;
use super::{EpochIndex, Problem};
use crate::order::Order as _;

/// Most samples in files that cover the same moment, and so are in memory together.
const MAX_HELD_SAMPLES: u64 = 4 * MAX_SAMPLES;

/// The epochs of all files, without those that the `recordings` replace.
pub(super) fn assemble(
    mut slices: Vec<Slice>,
    recordings: &[EpochIndex],
    limits: &Limits,
    problems: &mut Vec<Problem>,
) -> Vec<MetricsEpoch> {
    if slices.is_empty() {
        return Vec::new();
    }
    let scrapes = scrapes(&mut slices, problems);
    let observations =
        scrapes.chunk_by(|a, b| a.target == b.target).flat_map(observations::of_target).collect();
    drop(scrapes);
    let slices = Arc::new(Slices::new(slices, limits));
    let recorded = overlap::recorded(recordings);
    let most = usize::try_from(limits.max_epochs).unwrap_or(usize::MAX);
    let mut epochs = Vec::new();
    for system in systems::group(observations) {
        let interval = rounds::interval(&system.observations);
        let mut rounds = rounds::divide(system.observations, interval);
        if rounds.len() > most {
            let text = format!(
                "the metrics of {} have {} scrape intervals, more than limit `max_epochs`; those around outages, restarts and \
                 meta leader changes were kept, and the rest was thinned",
                system.label,
                rounds.len()
            );
            problems.push(Problem { epoch: None, kind: "limit", text, where_: None });
        }
        rounds::thin(&mut rounds, most);
        absences::note(&mut rounds);
        let history = Arc::new(History::new(system.label, rounds, &slices));
        epochs.extend(not_recorded(&history, &recorded));
    }
    epochs
}

/// Takes the scrapes out of the files, and returns each once, by target and time.
fn scrapes(slices: &mut [Slice], problems: &mut Vec<Problem>) -> Vec<Scrape> {
    slices.sort_by_cached_key(|slice| {
        (slice.scrapes.iter().map(|it| it.time).min(), slice.input.name.clone())
    });
    let (mut all, mut count) = (Vec::<Scrape>::new(), 0);
    // The end and the samples of each file that reaches the start of the next.
    let mut held: Vec<(Option<i64>, u64)> = Vec::new();
    for (number, slice) in slices.iter_mut().enumerate() {
        let scrapes = std::mem::take(&mut slice.scrapes);
        let times = || scrapes.iter().map(|scrape| scrape.time);
        let start = times().min();
        held.retain(|(end, _)| *end >= start);
        count += scrapes.iter().map(|scrape| scrape.servers.len().max(1)).sum::<usize>();
        if count > MAX_SCRAPES
            || held.iter().map(|(_, samples)| samples).sum::<u64>() > MAX_HELD_SAMPLES
        {
            let text = format!(
                "not used: the files have more than {MAX_SCRAPES} scrapes, or more than {MAX_HELD_SAMPLES} samples for one \
                 time range; analyze a shorter range"
            );
            problems.push(slice.input.problem("limit", text));
            for scrape in all.iter_mut().rev().take_while(|scrape| !scrape.is_partial) {
                scrape.is_partial = true;
            }
            continue;
        }
        held.push((times().max(), slice.summary.samples));
        let (is_partial, is_stepped) = (slice.summary.shortfall.is_some(), slice.is_stepped);
        all.extend(scrapes.into_iter().map(|scrape| Scrape {
            slices: vec![number],
            is_partial,
            is_stepped,
            ..scrape
        }));
    }
    all.order_by(|a, b| (&a.target.key, a.time).cmp(&(&b.target.key, b.time)));
    all.dedup_by(|next, kept| {
        let is_same = next.time == kept.time && next.target == kept.target;
        if is_same {
            kept.merge(next);
        }
        is_same
    });
    drop_repeats(&mut all);
    all
}

/// Drops the points at which `query_range` only looked back. The series of an idle stream or consumer repeat anyway,
/// so those alone are kept for as long as anything else moves.
fn drop_repeats(all: &mut Vec<Scrape>) {
    let pairs = all.windows(2).filter(|two| two[1].is_stepped && two[0].target == two[1].target);
    let moving: BTreeSet<i64> =
        pairs.filter(|two| !two[1].repeats(&two[0])).map(|two| two[1].time).collect();
    all.dedup_by(|next, kept| {
        let has_counters = next.duration.is_some()
            || next.servers.iter().any(|it| it.requests.or(it.received).is_some());
        next.target == kept.target
            && next.repeats(kept)
            && (has_counters || !moving.contains(&next.time))
    });
}

fn not_recorded(history: &Arc<History>, recorded: &[Recorded]) -> Vec<MetricsEpoch> {
    /// After a longer recording the metrics begin a new track, so that no check compares across it.
    const BRIDGED: usize = 2;
    let ids: BTreeSet<_> = history.processes.iter().map(|process| &process.id).collect();
    let own: Vec<&Recorded> =
        recorded.iter().filter(|it| it.servers.iter().any(|id| ids.contains(id))).collect();
    let is_recorded = |round: &Round| {
        own.iter().any(|it| round.start <= *it.time.end() && round.end >= *it.time.start())
    };
    let kept: Vec<usize> =
        (0..history.rounds.len()).filter(|at| !is_recorded(&history.rounds[*at])).collect();
    let tracks = kept.chunk_by(|a, b| b - a <= BRIDGED + 1).enumerate();
    tracks
        .flat_map(|(track, part)| part.iter().map(move |at| MetricsEpoch::new(history, *at, track)))
        .collect()
}
