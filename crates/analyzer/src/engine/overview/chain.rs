//! The diagnosis of a report, arranged for telling one event: its triggers, its links, and what came before it.

use std::collections::{BTreeMap, BTreeSet};

use crate::report::{CauseLink, Diagnosis, Precedent, Trigger};

/// Most links that are followed from a finding to its root.
const MAX_LINKS: usize = 16;

pub(super) struct Chains<'a> {
    pub(super) diagnosis: &'a Diagnosis,
    triggers: BTreeMap<&'a str, &'a Trigger>,
    /// The first link of each effect.
    links: BTreeMap<&'a str, &'a CauseLink>,
}

impl<'a> Chains<'a> {
    pub(super) fn of(diagnosis: &'a Diagnosis) -> Self {
        Self {
            diagnosis,
            triggers: diagnosis.triggers.iter().map(|it| (it.what.id.as_str(), it)).collect(),
            links: diagnosis.links.iter().rev().map(|it| (it.effect.as_str(), it)).collect(),
        }
    }

    pub(super) fn trigger(&self, id: &str) -> Option<&'a Trigger> {
        self.triggers.get(id).copied()
    }

    /// The ids of the causes of a finding or trigger, from the nearest to the root.
    pub(super) fn causes(&self, id: &str) -> impl Iterator<Item = &'a str> {
        let links =
            std::iter::successors(self.links.get(id), |link| self.links.get(link.cause.as_str()));
        links.take(MAX_LINKS).map(|link| link.cause.as_str())
    }

    /// Whether a finding only says what its trigger says better.
    pub(super) fn is_restated(&self, id: &str) -> bool {
        self.links.get(id).is_some_and(|link| link.restates)
    }

    /// The triggers that are among some roots, or follow from them.
    pub(super) fn triggers_from(&self, roots: &BTreeSet<&str>) -> Vec<&'a Trigger> {
        let root = |id: &'a str| self.causes(id).last().unwrap_or(id);
        self.diagnosis.triggers.iter().filter(|it| roots.contains(root(&it.what.id))).collect()
    }

    /// What changed shortly before a root, the latest first.
    pub(super) fn before(&self, root: &str) -> impl Iterator<Item = &'a Precedent> {
        self.diagnosis.precedents.iter().filter(move |it| it.before == root)
    }
}
