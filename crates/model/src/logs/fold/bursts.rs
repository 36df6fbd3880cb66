//! Adds each line to its burst.

use std::collections::HashMap;
use std::hash::BuildHasher as _;
use std::sync::Arc;

use foldhash::fast::FixedState;
use nats_hindsight_bundle::log::Order;
use nats_hindsight_messages::Messages;

use super::fragment::Fragment;
use super::said::Said;
use super::strand::NO_TIME;
use super::thinning::{self, KEPT};
use crate::logs::SECOND;
use crate::logs::burst::{About, Burst, Place};
use crate::logs::catalogue::{Entry, Folding};
use crate::logs::mask::cut;
use crate::logs::matcher::Values;
use crate::logs::tally::Tally;

/// Attempts to connect are a second apart, and those of one route pool much less.
const NEXT_ROUND: u64 = 900_000;

/// The latest burst about a subject.
#[derive(Clone, Copy)]
struct Open {
    /// Its fragment, and its place in that.
    fragment: usize,
    at: usize,
    /// The cures of the fragment when its last line came, and the number in that line.
    cures: u64,
    number: u64,
}

pub(super) struct Bursts {
    order: Order,
    /// By a hash of fragment, kind and subject.
    open: HashMap<u64, Open, FixedState>,
    /// How many more may begin before they are thinned.
    room: usize,
    is_thinned: bool,
    no_file: Arc<str>,
    messages: Messages,
}

impl Bursts {
    pub(super) fn new(order: Order, messages: Messages) -> Self {
        Self {
            order,
            open: HashMap::default(),
            room: KEPT + KEPT / 3,
            is_thinned: false,
            no_file: "".into(),
            messages,
        }
    }

    pub(super) const fn is_thinned(&self) -> bool {
        self.is_thinned
    }

    /// Drops the bursts that matter least, if there are too many.
    pub(super) fn make_room(&mut self, fragments: &mut [Fragment]) {
        if self.room > 0 {
            return;
        }
        let dropped = thinning::surplus(fragments, self.order);
        self.open.retain(|_, open| match dropped[open.fragment].binary_search(&open.at) {
            Ok(_) => false,
            Err(before) => {
                open.at -= before;
                true
            }
        });
        for (fragment, places) in fragments.iter_mut().zip(&dropped) {
            let mut all = 0..;
            fragment
                .bursts
                .retain(|_| all.next().is_some_and(|at| places.binary_search(&at).is_err()));
            fragment.bursts.shrink_to(2 * fragment.bursts.len());
            self.is_thinned |= !places.is_empty();
        }
        // Room in proportion to what stays keeps the cost of thinning linear.
        self.room = fragments.iter().map(|it| it.bursts.len()).sum::<usize>().max(KEPT) / 3;
    }

    pub(super) fn add(
        &mut self,
        (of, fragment): (usize, &mut Fragment),
        said: &Said<'_>,
        (time, line): (i64, u64),
    ) {
        let Some(entry) = said.entry else { return };
        let (values, number) = (said.values, said.number());
        let subject = [values.account, values.stream, values.consumer, values.peer, values.class];
        let key =
            FixedState::default().hash_one((of, entry.kind, said.link, subject, values.cause));
        fragment.cures += u64::from(entry.folding == Folding::Cure);
        let cures = fragment.cures;
        let open = self.open.get(&key).copied().filter(|open| {
            let Some(burst) = fragment.bursts.get(open.at) else { return false };
            self.continues(entry, (burst, open), (time, number, cures))
        });
        let at = open.map_or(fragment.bursts.len(), |open| open.at);
        self.open.insert(key, Open { fragment: of, at, cures, number });
        if open.is_none() {
            self.room = self.room.saturating_sub(1);
            fragment.bursts.push(self.begin(entry, said, &values, (time, line)));
        } else if !extend(&mut fragment.bursts[at], said, (time, line)) {
            return;
        }
        let burst = &mut fragment.bursts[at];
        burst.most = burst.most.max(number);
        for (tally, value) in
            [(&mut burst.names, values.name), (&mut burst.addresses, values.address)]
        {
            if !value.is_empty() {
                tally.add(cut(value), ());
            }
        }
    }

    fn continues(
        &self,
        entry: &Entry,
        (burst, open): (&Burst, &Open),
        (time, number, cures): (i64, u64, u64),
    ) -> bool {
        let edge = burst.last().time;
        let gap = if time == NO_TIME || edge == NO_TIME { 0 } else { time.abs_diff(edge) };
        let is_within = |limit: i64| gap < limit.unsigned_abs();
        match entry.folding {
            Folding::Single | Folding::Cure => false,
            Folding::Within(limit) => is_within(limit),
            Folding::UntilCured => is_within(60 * SECOND) && cures == open.cures,
            Folding::Attempts => {
                let later = if self.order == Order::OldestFirst { number } else { open.number };
                is_within(60 * SECOND) && (later != 1 || gap < NEXT_ROUND)
            }
        }
    }

    fn begin(
        &self,
        entry: &Entry,
        said: &Said<'_>,
        values: &Values<'_>,
        (time, line): (i64, u64),
    ) -> Burst {
        let [account, stream, consumer, peer, class] =
            [values.account, values.stream, values.consumer, values.peer, values.class]
                .map(|it| cut(it).into());
        let connection = said.connection.filter(|_| time != NO_TIME);
        Burst {
            kind: entry.kind,
            class,
            link: said.link,
            about: About { account, stream, consumer, peer },
            file: Arc::clone(&self.no_file),
            run: 0,
            first: Place { time, line, text: cut(said.message).to_owned() },
            later: None,
            count: 1,
            most: 0,
            cause: values.cause,
            is_debug: values.is_debug,
            messages: self.messages,
            names: Tally::default(),
            addresses: Tally::default(),
            connection: connection.map(|id| Box::new((id, cut(values.address).into(), time))),
        }
    }
}

/// Makes a line the last of a burst, unless a collector of logs shipped it twice.
fn extend(burst: &mut Burst, said: &Said<'_>, (time, line): (i64, u64)) -> bool {
    let (text, last) = (cut(said.message), burst.last());
    if last.time == time && time != NO_TIME && time % SECOND != 0 && last.text == text {
        return false;
    }
    let later = burst.later.get_or_insert_default();
    (later.time, later.line) = (time, line);
    text.clone_into(&mut later.text);
    burst.count += 1;
    true
}
