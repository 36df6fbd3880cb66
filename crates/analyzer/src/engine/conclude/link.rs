//! Links episodes and triggers to their causes by the table of causes, and episodes to those that say the same.

use std::collections::BTreeMap;

use nats_hindsight_checks::causes::{LINKS, Link};

use super::node::Node;
use crate::internal::Relation;
use crate::report::Subject;

/// Most links in a chain that is followed.
const MAX_CHAIN: usize = 16;

/// Episodes and triggers with their links. Nodes are known by their positions; the episodes come first.
pub(super) struct Graph<'a> {
    pub(super) nodes: Vec<Node<'a>>,
    /// For each node, those that share the blame for it.
    pub(super) causes: Vec<Vec<Cause>>,
    /// For each node, the episode of another check that stands for it.
    pub(super) told_by: Vec<Option<usize>>,
    /// The nodes that can be reached from a subject. `Same` stands for all relations that the effect knows.
    index: BTreeMap<(Relation, Subject), Vec<usize>>,
}

#[derive(Clone, Copy)]
pub(super) struct Cause {
    pub(super) node: usize,
    pub(super) via: Relation,
}

impl<'a> Graph<'a> {
    pub(super) fn of(nodes: Vec<Node<'a>>) -> Self {
        let mut index: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (at, node) in nodes.iter().enumerate() {
            for key in node.keys_as_cause() {
                index.entry(key).or_default().push(at);
            }
        }
        let mut graph =
            Self { causes: vec![Vec::new(); nodes.len()], told_by: Vec::new(), nodes, index };
        graph.told_by = graph.nodes.iter().map(|node| graph.says_the_same(node)).collect();
        graph.told_by = graph.told_by.iter().map(|told| told.map(|at| graph.shown(at))).collect();
        for at in 0..graph.nodes.len() {
            graph.causes[at] = graph.find_causes(at);
        }
        graph
    }

    /// A finding that another one stands for is in no event, so links lead to that other one.
    fn shown(&self, at: usize) -> usize {
        std::iter::successors(Some(at), |at| self.told_by[*at]).take(MAX_CHAIN).last().unwrap_or(at)
    }

    /// A node, its first cause, and so on up to its root.
    pub(super) fn chain(&self, at: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(at), |at| Some(self.causes[*at].first()?.node)).take(MAX_CHAIN)
    }

    pub(super) fn root(&self, at: usize) -> usize {
        self.chain(at).last().unwrap_or(at)
    }

    /// The latest wanted node under a key. A finding says more than a trigger, and a stream more than its account.
    fn best(&self, key: &(Relation, Subject), is_wanted: &dyn Fn(usize) -> bool) -> Option<usize> {
        let candidates = self.index.get(key)?.iter().copied().filter(|at| is_wanted(*at));
        candidates.max_by_key(|at| {
            let node = &self.nodes[*at];
            (
                node.episode.is_some(),
                !matches!(node.subjects, [Subject::Account { .. }]),
                node.period.by,
            )
        })
    }

    fn says_the_same(&self, node: &Node<'_>) -> Option<usize> {
        let episode = node.episode?;
        let of_check = |code: &&str| {
            let is_wanted = |at: usize| {
                self.nodes[at].is_found_by(code)
                    && self.nodes[at].id != node.id
                    && self.nodes[at].overlaps(node)
            };
            self.best(&(Relation::Same, episode.subject.clone()), &is_wanted)
        };
        // The milder finding may outlast the severe one, and then it has to be seen.
        let outlasts = |at: &usize| {
            self.nodes[*at]
                .episode
                .is_some_and(|other| other.span.last_seen.epoch >= episode.span.last_seen.epoch)
                || (episode.claim.is_event() && episode.span.is_exact())
        };
        let always = episode.check.told_by().iter().find_map(of_check);
        always.or_else(|| episode.claim.told_by().iter().filter_map(of_check).find(outlasts))
    }

    fn find_causes(&self, at: usize) -> Vec<Cause> {
        let effect = &self.nodes[at];
        let named =
            effect.claim.circumstances().related.iter().filter_map(|(via, _)| match via {
                Relation::FoundBy(code) => Some(self.find(at, *via, &|cause| {
                    cause.is_found_by(code) && cause.may_cause(effect, None)
                })),
                _ => None,
            });
        let by_link = |link: &'static Link| {
            link.causes.iter().map(move |class| {
                self.find(at, link.via, &|cause| {
                    cause.trouble == *class && cause.may_cause(effect, link.within_ms)
                })
            })
        };
        let listed = LINKS.iter().filter(|link| link.leads_to(effect.trouble)).flat_map(by_link);
        named.chain(listed).find(|causes| !causes.is_empty()).unwrap_or_default()
    }

    fn find(
        &self,
        effect: usize,
        via: Relation,
        is_cause: &dyn Fn(&Node<'_>) -> bool,
    ) -> Vec<Cause> {
        let is_wanted = |at: usize| {
            is_cause(&self.nodes[at])
                && at != effect
                && self.chain(self.shown(at)).all(|up| up != effect)
        };
        let mut causes: Vec<Cause> = Vec::new();
        for key in self.nodes[effect].keys_as_effect(via) {
            if let Some(node) = self.best(&key, &is_wanted).map(|at| self.shown(at))
                && causes.iter().all(|it| it.node != node)
            {
                causes.push(Cause { node, via });
            }
        }
        causes
    }
}
