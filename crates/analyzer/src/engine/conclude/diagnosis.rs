//! Reads the graph: the root of each finding, the background, and the triggers that a report has to list.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_checks::causes::{CHANGES, RESTATED, expected_of};

use super::Context;
use super::link::Graph;
use super::node::Node;
use crate::engine::display::show_name;
use crate::engine::overview::Names;
use crate::internal::{Relation, Trouble};
use crate::report::{CauseLink, Diagnosis, Precedent, Root, Subject, Trigger, rfc3339};

/// How long before the onset of a problem a change is worth naming.
const SHORTLY_MS: i64 = 120_000;

/// Most changes that are listed before one problem.
const PRECEDENTS: usize = 3;

/// Most changes that are listed although no finding has to do with them.
const UNRELATED: usize = 20;

/// What the graph says of one episode.
pub(super) struct Linked {
    /// Ids of the nearest findings among its causes.
    pub(super) explained_by: Vec<String>,
    pub(super) told_by: Option<String>,
    pub(super) root: Option<Root>,
    pub(super) onset: Option<String>,
    pub(super) is_background: bool,
}

pub(super) struct Reader<'a> {
    graph: &'a Graph<'a>,
    context: &'a Context<'a>,
    names: &'a Names,
}

fn time(millis: i64) -> Option<String> {
    Timestamp::from_millisecond(millis).ok().map(rfc3339)
}

impl<'a> Reader<'a> {
    pub(super) const fn new(
        graph: &'a Graph<'a>,
        context: &'a Context<'a>,
        names: &'a Names,
    ) -> Self {
        Self { graph, context, names }
    }

    pub(super) fn linked(&self, at: usize) -> Linked {
        let Graph { nodes, causes, told_by, .. } = self.graph;
        let nearest = causes[at].iter().filter_map(|cause| {
            self.graph.chain(cause.node).find(|up| nodes[*up].episode.is_some())
        });
        let mut explained_by: Vec<String> = nearest.map(|up| nodes[up].id.clone()).collect();
        explained_by.dedup();
        let (node, root) = (&nodes[at], self.graph.root(at));
        let is_earlier =
            node.episode.is_some_and(|episode| node.period.by < episode.span.opened_ms());
        Linked {
            explained_by,
            told_by: told_by[at].map(|other| nodes[other].id.clone()),
            root: (root != at).then(|| self.root(&nodes[root])),
            onset: if is_earlier { time(node.period.by) } else { None },
            is_background: self.is_background(at),
        }
    }

    fn is_background(&self, at: usize) -> bool {
        let nodes = &self.graph.nodes;
        nodes[at].is_serious()
            && nodes[at].is_chronic
            && self.graph.chain(at).all(|up| nodes[up].holds_throughout())
    }

    fn root(&self, node: &Node<'_>) -> Root {
        let mut subjects = node.subjects.to_vec();
        for subject in &mut subjects {
            show_name(subject, self.context.names);
        }
        let named = self.names.with_kind(&subjects.iter().collect::<Vec<_>>());
        let says = node.claim.short(&named, subjects.len() > 1, node.period.until < i64::MAX);
        Root { id: node.id.clone(), kind: node.trouble, subjects, says }
    }

    fn trigger(&self, node: &Node<'_>) -> Trigger {
        let what = self.root(node);
        let named = self.names.with_kind(&what.subjects.iter().collect::<Vec<&Subject>>());
        let step = node.claim.advice().first();
        Trigger {
            detail: node.claim.detail_about(&named, false),
            planned: !expected_of(node.trouble).is_empty(),
            after: time(node.period.after),
            by: time(node.period.by).unwrap_or_default(),
            until: time(node.period.until),
            backlog: node.backlog,
            step: step.map(|step| step.about(&named)).unwrap_or_default(),
            command: step
                .and_then(|step| step.command.as_ref()?.about(&what.subjects[0]))
                .unwrap_or_default(),
            what,
        }
    }

    /// Everything but the root, which depends on the order of events.
    pub(super) fn diagnosis(&self) -> Diagnosis {
        let Graph { nodes, causes, .. } = self.graph;
        let episodes =
            || (0..nodes.len()).filter(|at| nodes[*at].episode.is_some_and(|it| !it.is_advice()));
        let roots: BTreeSet<usize> = episodes().map(|at| self.graph.root(at)).collect();
        let subjects: BTreeSet<&Subject> = episodes().flat_map(|at| nodes[at].subjects).collect();
        let mut changes: Vec<usize> =
            (0..nodes.len()).filter(|at| CHANGES.contains(&nodes[*at].trouble)).collect();
        changes.sort_by_key(|at| nodes[*at].period.by);
        let precedents = self.precedents(&changes);
        let mut listed: BTreeSet<usize> = precedents.values().flatten().copied().collect();
        listed.extend(changes.iter().rev().take(UNRELATED));
        let is_involved = |at: &usize| {
            let root = self.graph.root(*at);
            roots.contains(&root)
                || listed.contains(&root)
                || (nodes[*at].backlog.is_some() && subjects.contains(&nodes[*at].subjects[0]))
        };
        let involved: Vec<usize> = (0..nodes.len()).filter(is_involved).collect();
        listed.extend(
            involved
                .iter()
                .flat_map(|at| causes[*at].iter().flat_map(|cause| self.graph.chain(cause.node)))
                .chain(involved.iter().copied()),
        );
        let mut diagnosis = Diagnosis::default();
        for &at in &listed {
            if nodes[at].episode.is_none() {
                diagnosis.triggers.push(self.trigger(&nodes[at]));
            }
            let known = causes[at].iter().filter(|cause| listed.contains(&cause.node));
            diagnosis
                .links
                .extend(known.map(|cause| link(&nodes[cause.node], &nodes[at], cause.via)));
        }
        diagnosis.triggers.sort_by(|a, b| (&a.by, &a.what.id).cmp(&(&b.by, &b.what.id)));
        for (root, changes) in precedents {
            let precedent = |at: usize| Precedent {
                change: self.root(&nodes[at]),
                before: nodes[root].id.clone(),
                ms: (nodes[root].period.by - nodes[at].period.by).max(0),
            };
            diagnosis.precedents.extend(changes.into_iter().map(precedent));
        }
        diagnosis.background = episodes()
            .filter(|at| self.is_background(*at))
            .map(|at| nodes[at].id.clone())
            .collect();
        diagnosis
    }

    /// For the root of each new problem, the changes shortly before it that no link ties to it, the latest first.
    fn precedents(&self, changes: &[usize]) -> BTreeMap<usize, Vec<usize>> {
        let nodes = &self.graph.nodes;
        let roots: BTreeSet<usize> = (0..nodes.len())
            .filter(|at| nodes[*at].is_serious())
            .map(|at| self.graph.root(at))
            .collect();
        let before = |root: usize| {
            let begun = changes.partition_point(|at| {
                nodes[*at].period.by <= nodes[root].period.by.saturating_add(SHORTLY_MS)
            });
            let near = changes[..begun].iter().rev().copied().take_while(|at| {
                nodes[root].period.began().saturating_sub(nodes[*at].period.by) <= SHORTLY_MS
            });
            let earlier = near.filter(|at| {
                // A log dates a restart by the end of the old process.
                let is_same_stop = nodes[*at].trouble == Trouble::Restart
                    && nodes[root].trouble == Trouble::ServerDown;
                self.graph.causes[*at].is_empty()
                    && *at != root
                    && !is_same_stop
                    && !nodes[*at].is_in_another_cluster(&nodes[root])
                    && nodes[*at].may_cause(&nodes[root], Some(SHORTLY_MS))
            });
            (root, earlier.take(PRECEDENTS).collect())
        };
        roots.into_iter().map(before).collect()
    }
}

fn link(cause: &Node<'_>, effect: &Node<'_>, via: Relation) -> CauseLink {
    CauseLink {
        cause: cause.id.clone(),
        effect: effect.id.clone(),
        relation: via.description().to_owned(),
        restates: cause.episode.is_none()
            && (cause.trouble == effect.trouble || RESTATED.contains(&effect.trouble)),
    }
}
