//! Whether a document without a time can be from the same moment as others.
//!
//! Merging documents of different moments would let the healthy one hide the trouble in the other.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use nats_hindsight_bundle::pasted::{Kind, Node, Value};

use super::fields::{items, stream_name};

/// A member that was not heard for so long is silent, whatever the thresholds of the checks are.
const SILENT_NS: u64 = 10_000_000_000;

/// Counts that differ by less than this, or by less than a tenth, may be seconds apart.
const SLACK: u64 = 20;

/// What a document shows of the meta group, of streams and of consumers.
#[derive(Clone, Debug, Default)]
pub(super) struct States(BTreeMap<Thing, State>);

/// The names of a stream and of a consumer; both are empty for the meta group.
type Thing = (String, String);

#[derive(Clone, Debug)]
struct State {
    /// Empty if it has none; `None` if that is not shown.
    leader: Option<String>,
    /// The members that are silent, if that is shown.
    silent: Option<Vec<String>>,
    /// Messages of a stream, or those of a consumer that wait for their acknowledgement.
    count: Option<u64>,
    /// The last sequence of a stream, or the deliveries of a consumer. Both only grow.
    progress: Option<u64>,
}

impl States {
    pub(super) fn of(kind: &Kind, content: &Node) -> Self {
        let mut states = Self::default();
        if let Some(meta) = content.get("meta_cluster").or_else(|| content.get("jetstream.meta")) {
            states.0.insert(Thing::default(), State::of(Some(meta), None, None));
        }
        match kind {
            Kind::Stream => states.add_stream(content),
            Kind::Consumer => {
                states.add_consumer(content.text("stream_name").unwrap_or_default(), content);
            }
            Kind::Account => {
                for it in items(content, "stream_detail") {
                    states.add_stream(it);
                }
            }
            Kind::Reply(_) => {
                let accounts = items(content, "account_details").iter();
                accounts
                    .flat_map(|it| items(it, "stream_detail"))
                    .for_each(|it| states.add_stream(it));
            }
        }
        states
    }

    fn add_stream(&mut self, stream: &Node) {
        let name = stream_name(stream).unwrap_or_default();
        let state = State::of(
            stream.get("cluster"),
            stream.count("state.messages"),
            stream.count("state.last_seq"),
        );
        self.0.insert((name.to_owned(), String::new()), state);
        for it in items(stream, "consumer_detail") {
            self.add_consumer(name, it);
        }
    }

    fn add_consumer(&mut self, stream: &str, consumer: &Node) {
        let name = consumer.text("name").unwrap_or_default();
        let (pending, delivered) =
            (consumer.count("num_ack_pending"), consumer.count("delivered.consumer_seq"));
        let state = State::of(consumer.get("cluster"), pending, delivered);
        self.0.insert((stream.to_owned(), name.to_owned()), state);
    }

    /// Adds those of another document of the same epoch. The view of a leader counts.
    pub(super) fn add(&mut self, other: &Self) {
        for (thing, state) in &other.0 {
            if self
                .0
                .get(thing)
                .is_none_or(|known| known.silent.is_none() && state.silent.is_some())
            {
                self.0.insert(thing.clone(), state.clone());
            }
        }
    }

    /// Whether nothing in another document contradicts these.
    pub(super) fn admit(&self, other: &Self) -> bool {
        other
            .0
            .iter()
            .all(|(thing, state)| self.0.get(thing).is_none_or(|known| known.admits(state)))
    }

    /// Whether it shows a stream or a consumer with its progress.
    pub(super) fn has_counters(&self) -> bool {
        self.0.values().any(|state| state.progress.is_some())
    }

    /// Whether the counters put these before or after others. `None` if they disagree.
    pub(super) fn order(&self, other: &Self) -> Option<Ordering> {
        let mut orders = self
            .0
            .iter()
            .filter_map(|(thing, own)| Some(own.progress?.cmp(&other.0.get(thing)?.progress?)))
            .filter(|order| order.is_ne());
        let first = orders.next().unwrap_or(Ordering::Equal);
        orders.all(|order| order == first).then_some(first)
    }
}

impl State {
    fn of(group: Option<&Node>, count: Option<u64>, progress: Option<u64>) -> Self {
        let Some(group) = group else {
            return Self { leader: None, silent: None, count, progress };
        };
        let (leader, replicas) = (group.text("leader"), items(group, "replicas"));
        let is_shown =
            leader.is_some() || !replicas.is_empty() || group.get("cluster_size").is_some();
        let leads = !replicas.is_empty() && replicas.iter().all(|peer| peer.text("name") != leader);
        let is_timed = replicas.iter().all(|peer| peer.count("active").is_some());
        let silent = replicas.iter().filter(|peer| {
            let is =
                |flag: &str, value| peer.get(flag).is_some_and(|it| it.value == Value::Flag(value));
            let active = peer.count("active").unwrap_or(0);
            is("offline", true) || active > SILENT_NS || (active == 0 && is("current", false))
        });
        let mut silent: Vec<String> =
            silent.filter_map(|it| it.text("name")).map(Into::into).collect();
        silent.sort_unstable();
        Self {
            leader: is_shown.then(|| leader.unwrap_or_default().to_owned()),
            silent: (leader.is_some() && leads && is_timed).then_some(silent),
            count,
            progress,
        }
    }

    fn admits(&self, other: &Self) -> bool {
        fn same<T>(a: Option<T>, b: Option<T>, are_same: impl Fn(T, T) -> bool) -> bool {
            a.zip(b).is_none_or(|(a, b)| are_same(a, b))
        }
        same(self.leader.as_deref(), other.leader.as_deref(), |a, b| short(a) == short(b))
            && same(self.silent.as_ref(), other.silent.as_ref(), |a, b| {
                a.iter().map(|it| short(it)).eq(b.iter().map(|it| short(it)))
            })
            && same(self.count, other.count, |a, b| a.abs_diff(b) <= SLACK.max(a.max(b) / 10))
    }
}

/// Some tables of the `nats` tool leave out the domain that the names of all servers share.
pub(super) fn short(name: &str) -> &str {
    name.split('.').next().unwrap_or(name)
}
