//! The layout of the diagnosis of a report, which the page and Markdown share: the chain from the root to its effects.
//!
//! A saved report may hold any links. Those with an unknown id are left out, and nothing is visited twice.

mod node;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::report::{CauseLink, Event, Sentence, SystemReport};
pub(crate) use node::{Node, Time};

/// Most stages of a chain.
const STAGES: usize = 10;
/// Most changes before a root, and most further causes of a stage.
const NAMED: usize = 3;

/// The findings, triggers and links of a system, by id.
pub(crate) struct Causes<'a> {
    system: &'a SystemReport,
    nodes: BTreeMap<&'a str, Node<'a>>,
    effects: BTreeMap<&'a str, Vec<(&'a CauseLink, Node<'a>)>>,
}

/// The incident of the headline.
pub(crate) struct Chain<'a> {
    /// Changes shortly before the root, to which nothing but the time ties it.
    pub(crate) precedents: Vec<Node<'a>>,
    /// The root, and each effect after its cause.
    pub(crate) stages: Vec<Stage<'a>>,
    /// Whether there are more effects than stages.
    pub(crate) is_cut: bool,
}

/// The root, or similar effects of one stage.
pub(crate) struct Stage<'a> {
    /// The one that stands for all.
    pub(crate) first: Node<'a>,
    similar: Vec<Node<'a>>,
    /// The index of the stage that caused it, and the link from there. The root has none.
    pub(crate) cause: Option<(usize, &'a CauseLink)>,
}

impl<'a> Stage<'a> {
    pub(crate) fn nodes(&self) -> impl Iterator<Item = Node<'a>> {
        std::iter::once(self.first).chain(self.similar.iter().copied())
    }

    /// When the first of them began.
    pub(crate) fn began(&self) -> Time<'a> {
        self.nodes().map(Node::began).fold(self.first.began(), Ord::min)
    }

    /// When the last of them was over, if all are.
    pub(crate) fn ended(&self) -> Option<Time<'a>> {
        self.nodes().try_fold(self.first.ended()?, |last, node| Some(last.max(node.ended()?)))
    }

    /// The sentence of the row that has exactly these findings, or else that of the first with a count.
    pub(crate) fn says(&self, system: &SystemReport) -> Sentence {
        if self.similar.is_empty() {
            return self.first.says().clone();
        }
        let ids: BTreeSet<&str> = self.nodes().map(Node::id).collect();
        let row = system.events.iter().flat_map(Event::each_row).find(|row| {
            row.ids.len() == ids.len() && row.ids.iter().all(|id| ids.contains(id.as_str()))
        });
        row.map_or_else(
            || self.first.says().clone().text(&format!(" (and {} similar)", self.similar.len())),
            |row| row.line.says.clone(),
        )
    }

    fn takes(&self, link: &CauseLink, node: Node<'a>) -> bool {
        let is_same =
            |own: &CauseLink| own.relation == link.relation && own.restates == link.restates;
        self.first.is_like(node) && self.cause.is_some_and(|(_, own)| is_same(own))
    }
}

impl<'a> Causes<'a> {
    pub(crate) fn of(system: &'a SystemReport) -> Self {
        let triggers = system.diagnosis.triggers.iter().map(Node::Trigger);
        let all = triggers.chain(system.findings.iter().map(Node::Finding));
        let nodes: BTreeMap<_, _> = all.map(|node| (node.id(), node)).collect();
        let mut effects: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for link in &system.diagnosis.links {
            if let Some(effect) = nodes.get(link.effect.as_str()) {
                effects.entry(link.cause.as_str()).or_default().push((link, *effect));
            }
        }
        Self { system, nodes, effects }
    }

    pub(crate) fn node(&self, id: &str) -> Option<Node<'a>> {
        self.nodes.get(id).copied()
    }

    /// The changes shortly before a root, in order.
    pub(crate) fn precedents(&self, root: &str) -> Vec<Node<'a>> {
        let own = self.system.diagnosis.precedents.iter().filter(|it| it.before == root);
        let mut all: Vec<_> = own.filter_map(|it| self.node(&it.change.id)).take(NAMED).collect();
        all.sort_by_key(|node| node.began());
        all
    }

    /// What shares the blame for the effect of a link with the stage that caused it.
    pub(crate) fn beside(&self, cause: &Stage<'_>, link: &CauseLink) -> Vec<Node<'a>> {
        let named: BTreeSet<&str> = cause.nodes().map(Node::id).collect();
        let all = self.system.diagnosis.links.iter();
        let others = all
            .filter(|other| other.effect == link.effect && !named.contains(other.cause.as_str()));
        others.filter_map(|other| self.node(&other.cause)).take(NAMED).collect()
    }

    /// There is none if the input shows only one moment, or if the root stands alone.
    pub(crate) fn chain(&self) -> Option<Chain<'a>> {
        if self.system.epochs.len() < 2 {
            return None;
        }
        let root = self.root()?;
        let precedents = self.precedents(root.first.id());
        let mut seen: BTreeSet<&str> = root.nodes().map(Node::id).collect();
        let mut waiting = vec![root];
        let mut stages = Vec::new();
        while stages.len() < STAGES
            && let Some(stage) = waiting.pop()
        {
            waiting.extend(self.effects_of(&stage, stages.len(), &mut seen).into_iter().rev());
            stages.push(stage);
        }
        let chain = Chain { precedents, stages, is_cut: !waiting.is_empty() };
        (chain.precedents.len() + chain.stages.len() > 1).then_some(chain)
    }

    /// A root with several subjects, such as two lost servers, stands for their findings in its row.
    fn root(&self) -> Option<Stage<'a>> {
        let root = self.system.diagnosis.root.as_ref()?;
        let subjects: BTreeSet<_> = root.subjects.iter().collect();
        let rows = self.system.events.iter().flat_map(|event| &event.rows);
        let ids = rows.filter(|row| row.contains(&root.id)).flatten().filter(|id| **id != root.id);
        let similar = ids.filter_map(|id| self.node(id)).filter(|node| {
            matches!(node, Node::Finding(it) if it.root_cause.is_none() && subjects.contains(&it.subject))
        });
        Some(Stage { first: self.node(&root.id)?, similar: similar.collect(), cause: None })
    }

    /// The stages that follow the one with this index: first those that lead further, then the worst.
    fn effects_of(
        &self,
        cause: &Stage<'a>,
        index: usize,
        seen: &mut BTreeSet<&'a str>,
    ) -> Vec<Stage<'a>> {
        let is_last = |node: Node<'a>| !self.effects.contains_key(node.id());
        let is_repeated =
            |node| matches!(node, Node::Finding(finding) if finding.told_by.is_some());
        let mut effects: Vec<_> = cause
            .nodes()
            .filter_map(|node| self.effects.get(node.id()))
            .flatten()
            .copied()
            .collect();
        effects
            .retain(|(_, node)| !(is_last(*node) && is_repeated(*node)) && seen.insert(node.id()));
        effects.sort_by_cached_key(|(_, node)| {
            (is_last(*node), Reverse(node.severity()), node.began())
        });
        let mut stages: Vec<Stage<'a>> = Vec::new();
        for (link, node) in effects {
            if let Some(stage) = stages.iter_mut().find(|stage| stage.takes(link, node)) {
                stage.similar.push(node);
            } else if stages.len() < STAGES {
                stages.push(Stage { first: node, similar: Vec::new(), cause: Some((index, link)) });
            }
        }
        stages
    }
}
