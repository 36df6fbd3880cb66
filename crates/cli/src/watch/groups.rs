//! Arranges the news of an epoch for people: each cause with its effects, and nothing twice.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::engine::News;
use nats_hindsight_analyzer::report::{Finding, Invocation, Sentence, Severity};

/// What is new about a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Opened,
    Changed,
    Closed,
    /// Nothing: it is an earlier cause of something new.
    Ongoing,
}

#[derive(Clone, Copy)]
pub(super) struct Item<'a> {
    pub(super) change: Change,
    pub(super) finding: &'a Finding,
}

impl<'a> Item<'a> {
    /// All news of an epoch.
    pub(super) fn all(news: &'a News) -> impl Iterator<Item = Self> {
        let all = [
            (Change::Opened, &news.opened),
            (Change::Changed, &news.changed),
            (Change::Closed, &news.closed),
        ];
        all.into_iter()
            .flat_map(|(change, all)| all.iter().map(move |finding| Self { change, finding }))
    }

    /// Its severity, or that it is over or not new.
    pub(super) fn mark(self) -> &'static str {
        match self.change {
            Change::Opened | Change::Changed => self.finding.severity.as_str(),
            Change::Closed => "over",
            Change::Ongoing => "ongoing",
        }
    }

    /// The first step of a finding that opened, with its command if it has one.
    pub(super) fn first_step(self) -> Option<(&'a Sentence, Option<&'a Invocation>)> {
        let step = self.finding.steps.first().filter(|_| self.change == Change::Opened)?;
        Some((step, self.finding.commands.first().filter(|one| !one.command.is_empty())))
    }
}

/// Findings that belong together. Several causes share a group if they share the blame for an effect.
#[derive(Default)]
pub(super) struct Group<'a> {
    pub(super) causes: Vec<Item<'a>>,
    pub(super) effects: Vec<Item<'a>>,
}

impl<'a> Group<'a> {
    /// What started it, if that is no finding of the group: a rollout, a surge, or a reload that is over.
    pub(super) fn root_cause(&self) -> Option<&'a Sentence> {
        let new = self.causes.iter().filter(|cause| cause.change != Change::Closed);
        new.filter_map(|cause| cause.finding.root_cause.as_ref()).map(|root| &root.says).next()
    }

    pub(super) fn first_step(&self) -> Option<(&'a Sentence, Option<&'a Invocation>)> {
        self.causes.iter().find_map(|cause| cause.first_step())
    }
}

/// Decides what people are told.
pub(super) struct Grouping {
    least: Severity,
    /// Ids of open findings that were not told, because another finding says the same.
    covered: BTreeSet<String>,
}

impl Grouping {
    /// `open` are the findings of earlier runs.
    pub(super) fn new(least: Severity, open: &[Finding]) -> Self {
        let covered = open.iter().filter(|one| one.told_by.is_some());
        Self { least, covered: covered.map(|one| one.id.clone()).collect() }
    }

    /// What began or changed, then what is over. `open` are the findings that last after this epoch.
    pub(super) fn groups<'a>(&mut self, news: &'a News, open: &'a [Finding]) -> Vec<Group<'a>> {
        // A finding is news once the one that stood for it is over.
        let alone = open.iter().filter(|one| one.told_by.is_none() && self.covered.remove(&one.id));
        let mut items: Vec<Item<'a>> =
            alone.map(|finding| Item { change: Change::Opened, finding }).collect();
        let uncovered: BTreeSet<&String> = items.iter().map(|item| &item.finding.id).collect();
        let others = Item::all(news).filter(|item| !uncovered.contains(&item.finding.id));
        items.extend(others.filter(|item| self.is_told(*item)));
        let (over, new): (Vec<_>, Vec<_>) =
            items.into_iter().partition(|item| item.change == Change::Closed);
        let ongoing = open.iter().map(|finding| Item { change: Change::Ongoing, finding });
        let mut groups = self.by_cause(&new, ongoing);
        groups.extend(self.by_cause(&over, std::iter::empty()));
        groups
    }

    fn is_told(&mut self, Item { change, finding }: Item<'_>) -> bool {
        match change {
            Change::Opened if finding.told_by.is_some() => {
                self.covered.insert(finding.id.clone());
                false
            }
            Change::Closed => !self.covered.remove(&finding.id) && !finding.momentary,
            _ => !self.covered.contains(&finding.id),
        }
    }

    /// A cause is named even if it is less severe than what was asked for, or among the `earlier` findings.
    fn by_cause<'a>(
        &self,
        items: &[Item<'a>],
        earlier: impl Iterator<Item = Item<'a>>,
    ) -> Vec<Group<'a>> {
        let all = earlier.chain(items.iter().copied());
        let known: BTreeMap<&str, Item<'a>> =
            all.map(|one| (one.finding.id.as_str(), one)).collect();
        let mut groups: Vec<Group<'a>> = Vec::new();
        let mut group_of: BTreeMap<&str, usize> = BTreeMap::new();
        for item in items.iter().filter(|item| item.finding.worst_severity >= self.least) {
            let roots = roots(*item, &known);
            let first = roots.iter().filter_map(|root| group_of.get(&*root.finding.id)).min();
            let at = first.copied().unwrap_or(groups.len());
            groups.resize_with(groups.len().max(at + 1), Group::default);
            for root in &roots {
                match group_of.insert(&root.finding.id, at) {
                    None => groups[at].causes.push(*root),
                    Some(other) if other != at => {
                        let Group { causes, effects } = std::mem::take(&mut groups[other]);
                        group_of.extend(causes.iter().map(|one| (one.finding.id.as_str(), at)));
                        groups[at].causes.extend(causes);
                        groups[at].effects.extend(effects);
                    }
                    Some(_) => {}
                }
            }
            if roots.iter().all(|root| root.finding.id != item.finding.id) {
                groups[at].effects.push(*item);
            }
        }
        groups.retain(|group| !group.causes.is_empty());
        groups
    }
}

/// The findings at the end of all chains of causes; the finding itself if it has none, or if they form a circle.
fn roots<'a>(item: Item<'a>, known: &BTreeMap<&str, Item<'a>>) -> Vec<Item<'a>> {
    let (mut reached, mut roots, mut next) = (vec![item], Vec::new(), 0);
    while let Some(one) = reached.get(next).copied() {
        let ids = one.finding.explained_by.iter().chain(&one.finding.also_explained_by);
        let causes: Vec<Item<'a>> = ids.filter_map(|id| known.get(id.as_str()).copied()).collect();
        if causes.is_empty() {
            roots.push(one);
        }
        for cause in causes {
            if reached.iter().all(|seen| seen.finding.id != cause.finding.id) {
                reached.push(cause);
            }
        }
        next += 1;
    }
    if roots.is_empty() { vec![item] } else { roots }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use nats_hindsight_analyzer::engine::{Follower, Options};

    use super::*;

    /// The news of an epoch in which a server is lost, and the finding about it.
    fn loss() -> (News, Finding) {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/bundles/server_lost");
        let intake = crate::sources::open_paths(&[path.into_os_string()]).unwrap();
        let options = Options::default();
        let mut follower = Follower::new("prod", &options).unwrap();
        let found = intake.epochs.iter().find_map(|epoch| {
            let news = follower.add(epoch);
            let lost = news.opened.iter().find(|one| one.code == "HINT_001").cloned()?;
            Some((news, lost))
        });
        found.unwrap()
    }

    /// The groups of each epoch in words. A finding is written `id`, then `<cause` for each cause, `=id` for
    /// a finding that says the same, `!` if it is an event, and `?` if it is only info. Each epoch lists all
    /// open findings.
    fn told(least: Severity, epochs: &[&str]) -> Vec<String> {
        let (mut news, lost) = loss();
        let finding = |text: &str| {
            let (links, told_by) = text.split_once('=').map_or((text, None), |(a, b)| (a, Some(b)));
            let mut ids = links.trim_end_matches(['!', '?']).split('<').map(str::to_owned);
            Finding {
                id: ids.next().unwrap(),
                explained_by: ids.next(),
                also_explained_by: ids.collect(),
                told_by: told_by.map(str::to_owned),
                momentary: text.contains('!'),
                worst_severity: if text.contains('?') { Severity::Info } else { Severity::Warning },
                ..lost.clone()
            }
        };
        let without = |all: &[Finding], others: &[Finding]| -> Vec<Finding> {
            all.iter()
                .filter(|one| others.iter().all(|other| other.id != one.id))
                .cloned()
                .collect()
        };
        let words = |items: &[Item<'_>]| {
            let word = |one: &Item<'_>| format!("{:?} {}", one.change, one.finding.id);
            items.iter().map(word).collect::<Vec<_>>().join(", ")
        };
        let (mut grouping, mut before) = (Grouping::new(least, &[]), Vec::new());
        let each = epochs.iter().map(|epoch| {
            let open: Vec<Finding> = epoch.split_whitespace().map(finding).collect();
            (news.opened, news.closed) = (without(&open, &before), without(&before, &open));
            news.changed.clear();
            before.clone_from(&open);
            let groups = grouping.groups(&news, &open);
            let group =
                |one: &Group<'_>| format!("{} [{}]", words(&one.causes), words(&one.effects));
            groups.iter().map(group).collect::<Vec<_>>().join("; ")
        });
        each.collect()
    }

    #[test]
    fn causes_that_share_an_effect_share_a_group() {
        let all = told(Severity::Info, &["a2 other a3 consumer<quorum quorum<a2<a3", "other"]);
        assert_eq!(
            all[0],
            "Opened a2, Opened a3 [Opened consumer, Opened quorum]; Opened other []"
        );
        assert_eq!(all[1], "Closed a2, Closed a3 [Closed consumer, Closed quorum]");
        assert_eq!(told(Severity::Info, &["a<b b<a"]), ["Opened a []; Opened b []"]);
    }

    #[test]
    fn an_earlier_or_milder_cause_is_named_with_its_effect() {
        let all = told(Severity::Warning, &["a3?", "a3? replica<a3", "a3?", ""]);
        assert_eq!(all, ["", "Ongoing a3 [Opened replica]", "Closed replica []", ""]);
    }

    #[test]
    fn an_event_is_told_once() {
        assert_eq!(told(Severity::Info, &["restart!", ""]), ["Opened restart []", ""]);
    }

    #[test]
    fn a_finding_that_another_one_covers_is_told_only_if_it_outlasts_that() {
        let all = told(Severity::Info, &["full high=full", "", "full high=full", "high", ""]);
        let outlasts = "Opened high []; Closed full []";
        assert_eq!(
            all,
            ["Opened full []", "Closed full []", "Opened full []", outlasts, "Closed high []"]
        );
    }
}
