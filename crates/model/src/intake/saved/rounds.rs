//! Divides the documents of one system into epochs.
//!
//! Documents are of one epoch as long as there is at most a minute between one and the next, and no request is
//! answered twice. A document without a time joins the epoch of its neighbours, unless it contradicts them.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use jiff::SignedDuration;
use nats_hindsight_snapshot::Endpoint;

use super::moment::States;
use super::piece::{Piece, Request};
use super::siblings::Neighbours;

/// A longer pause between two documents begins another epoch.
const PAUSE: SignedDuration = SignedDuration::from_mins(1);

/// Most documents, or sequences, that are looked at to place one document.
const MAX_SEARCHED: usize = 1024;

/// The documents of one epoch.
pub(super) type Round<'a> = Vec<&'a Piece>;

/// Epochs whose order is known.
pub(super) type Sequence<'a> = Vec<Round<'a>>;

/// The epochs of a system, whose documents are in order. Those with a time are one sequence. Epochs without one are
/// a sequence only if they follow each other in a file, or if they show the same state and differ in counters:
/// otherwise nothing says which came first.
pub(super) fn divide(pieces: &[Piece]) -> Vec<Sequence<'_>> {
    let mut seen = BTreeSet::new();
    let (timed, mut untimed): (Round<'_>, Round<'_>) =
        pieces.iter().partition(|it| it.time().is_some());
    let timed: Round<'_> =
        timed.into_iter().filter(|it| seen.insert((&it.digest, &it.sender.id))).collect();
    let is_close = |a: &&Piece, b: &&Piece| {
        a.time().zip(b.time()).is_none_or(|(a, b)| b.duration_since(a) <= PAUSE)
    };
    let rounds: Sequence<'_> = timed.chunk_by(is_close).flat_map(of_burst).collect();
    let mut rounds: Vec<Filling<'_>> = rounds.into_iter().map(Filling::of).collect();
    untimed.sort_by_key(|piece| (&piece.input.name, piece.document.line));
    let members = rounds
        .iter()
        .enumerate()
        .flat_map(|(at, round)| round.pieces.iter().map(move |it| (*it, at)));
    let neighbours = Neighbours::of(members);
    untimed.retain(|piece| !neighbours.around(piece).into_iter().any(|at| rounds[at].take(piece)));
    let sequences =
        [rounds].into_iter().chain(at_unknown_times(&untimed)).filter(|it| !it.is_empty());
    sequences.map(|rounds| rounds.into_iter().map(|round| round.pieces).collect()).collect()
}

/// The rounds of documents that follow each other closely. An empty list of connections may answer any request for
/// connections, so it begins no round, and joins the nearest one.
fn of_burst<'a>(burst: &[&'a Piece]) -> Sequence<'a> {
    let (empty, others): (Round<'_>, Round<'_>) =
        burst.iter().partition(|it| it.facts.lists_nobody);
    if others.is_empty() {
        return vec![empty];
    }
    let mut rounds = in_step(&others).unwrap_or_else(|| by_gaps(&others));
    let starts: Vec<_> =
        rounds.iter().map(|round| round.first().and_then(|it| it.time())).collect();
    for piece in empty {
        let distance = |at: &usize| Some(starts[*at]?.duration_since(piece.time()?).abs());
        let next = starts.partition_point(|start| *start <= piece.time());
        let nearest = (next.saturating_sub(1)..starts.len().min(next + 1)).min_by_key(distance);
        rounds[nearest.unwrap_or(0)].push(piece);
    }
    rounds
}

/// The rounds, if every request was answered equally often. That holds even if the clocks of the servers differ by
/// more than the time between two rounds.
fn in_step<'a>(burst: &[&'a Piece]) -> Option<Sequence<'a>> {
    let (mut counts, mut rounds) = (BTreeMap::new(), Sequence::new());
    for piece in burst {
        let count: &mut usize = counts.entry(piece.request()).or_default();
        rounds.resize_with(rounds.len().max(*count + 1), Vec::new);
        rounds[*count].push(piece);
        *count += 1;
    }
    counts.values().all(|count| *count == rounds.len()).then_some(rounds)
}

/// The rounds, each ending at the longest gap between two replies to the same request.
fn by_gaps<'a>(burst: &[&'a Piece]) -> Sequence<'a> {
    let gap =
        |at: &usize| burst[*at].time().zip(burst[at - 1].time()).map(|(b, a)| b.duration_since(a));
    let (mut last, mut rounds, mut start) = (BTreeMap::new(), Sequence::new(), 0);
    for (at, piece) in burst.iter().enumerate() {
        if let Some(earlier) = last.insert(piece.request(), at).filter(|earlier| *earlier >= start)
        {
            let from = (earlier + 1).max(at.saturating_sub(MAX_SEARCHED));
            let cut = (from..=at).max_by_key(gap).unwrap_or(at);
            rounds.push(burst[start..cut].to_vec());
            start = cut;
        }
    }
    rounds.push(burst[start..].to_vec());
    rounds
}

/// Places the documents that fit no epoch with a time. They are in the order of their files.
fn at_unknown_times<'a>(pieces: &[&'a Piece]) -> Vec<Vec<Filling<'a>>> {
    let mut sequences: Vec<Vec<Filling<'a>>> = Vec::new();
    for file in pieces.chunk_by(|a, b| a.input.name == b.input.name) {
        let mut own = vec![Filling::default()];
        for piece in file {
            if !own.last_mut().is_some_and(|round| round.take(piece)) {
                own.push(Filling::of(vec![piece]));
            }
        }
        // A file with one round joins the latest epoch that it fits: the rounds of a folder follow each other.
        let mut others =
            sequences.iter_mut().rev().take(MAX_SEARCHED).filter_map(|it| it.last_mut());
        match others.find(|round| own.len() == 1 && file.iter().all(|piece| round.admits(piece))) {
            Some(round) => file.iter().for_each(|piece| round.add(piece)),
            None => match sequences.last_mut().and_then(|last| Some((place(&own, last)?, last))) {
                Some((at, last)) => last.insert(at, own.remove(0)),
                None => sequences.push(own),
            },
        }
    }
    sequences
}

/// Where the only round of a file belongs among others that show the same leaders, members and backlogs, by its
/// counters.
fn place(own: &[Filling<'_>], sequence: &[Filling<'_>]) -> Option<usize> {
    let [round] = own else { return None };
    if sequence.len() > MAX_SEARCHED {
        return None;
    }
    let order = |other: &Filling<'_>| {
        round.states.order(&other.states).filter(|_| other.states.admit(&round.states))
    };
    let orders: Vec<Ordering> = sequence.iter().map(order).collect::<Option<_>>()?;
    round.states.has_counters().then(|| orders.iter().take_while(|order| order.is_ge()).count())
}

/// An epoch while documents without a time are added.
#[derive(Default)]
struct Filling<'a> {
    pieces: Round<'a>,
    /// The digest of the answer to each request.
    answers: BTreeMap<Request<'a>, &'a str>,
    states: States,
}

impl<'a> Filling<'a> {
    fn of(pieces: Round<'a>) -> Self {
        let mut round = Self::default();
        for piece in pieces {
            round.add(piece);
        }
        round
    }

    /// The options of a request to HEALTHZ do not show in its reply, so an epoch may have several.
    fn admits(&self, piece: &'a Piece) -> bool {
        let answer = self.answers.get(&piece.request());
        let is_free = answer.is_none_or(|digest| *digest == piece.digest);
        (is_free || piece.endpoint() == Some(&Endpoint::HEALTHZ))
            && self.states.admit(&piece.states)
    }

    fn add(&mut self, piece: &'a Piece) {
        if self.answers.insert(piece.request(), &piece.digest) != Some(&piece.digest) {
            self.states.add(&piece.states);
            self.pieces.push(piece);
        }
    }

    fn take(&mut self, piece: &'a Piece) -> bool {
        let admits = self.admits(piece);
        if admits {
            self.add(piece);
        }
        admits
    }
}
