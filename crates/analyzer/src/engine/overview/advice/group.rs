//! The words for a group of subjects with the same advice: their parent, the families of their names, and the exceptions.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use crate::engine::overview::says::{common_detail, with_detail};
use crate::report::{Family, Finding, Line, Policy, Sentence, Subject};
use crate::words::{family, number};

/// Most families, and most other names, that are listed.
const LISTED: usize = 5;

/// Fewest judged subjects that can show a policy, and the percent of them that have to follow it.
const POLICY: (usize, usize) = (10, 90);

/// Most exceptions that the sentence names.
const EXCEPTIONS: usize = 3;

/// The cluster, account or stream that holds a group.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Parent {
    Cluster(SmolStr),
    /// By its id.
    Account(SmolStr),
    Stream(SmolStr, SmolStr),
}

impl Parent {
    pub(super) const DEEPEST: usize = 2;

    /// The account or cluster of a subject at depth 1, and its stream at depth 2.
    pub(super) fn of(subject: &Subject, depth: usize) -> Option<Self> {
        match (subject, depth) {
            (Subject::Consumer { account_id, stream, .. }, 2) => {
                Some(Self::Stream(account_id.clone(), stream.clone()))
            }
            (Subject::Server { cluster, .. } | Subject::Gateway { cluster, .. }, 1) => {
                Some(Self::Cluster(cluster.clone()))
            }
            (Subject::Account { .. }, _) => None,
            (_, 1) => subject.named("account_id").map(|id| Self::Account(id.into())),
            _ => None,
        }
    }

    fn holds(&self, subject: &Subject) -> bool {
        (1..=Self::DEEPEST).any(|depth| Self::of(subject, depth).as_ref() == Some(self))
    }

    /// ` of account APP`, by the names that a member has for it.
    fn in_words(&self, member: &Subject) -> Sentence {
        let (kind, name) = match self {
            Self::Cluster(name) => (" of cluster ", name.as_str()),
            Self::Account(_) => (" of account ", member.named("account").unwrap_or_default()),
            Self::Stream(_, name) => (" of stream ", name.as_str()),
        };
        if name.is_empty() || Subject::is_stand_in(name) {
            Sentence::default()
        } else {
            Sentence::from(kind).name(name)
        }
    }
}

/// Rewrites the row of findings, which are in the order of their gain. `passed` are the subjects without that advice.
pub(super) fn describe(
    line: &mut Line,
    findings: &[&Finding],
    parent: Option<&Parent>,
    passed: &[Subject],
) {
    let (Some(first), Some(advice)) = (findings.first(), &mut line.advice) else { return };
    let is_peer = |other: &&Subject| {
        other.kind() == first.subject.kind() && parent.is_none_or(|parent| parent.holds(other))
    };
    let exceptions: BTreeSet<&str> =
        passed.iter().filter(is_peer).map(Subject::short_name).collect();
    let judged = findings.len() + passed.iter().filter(is_peer).count();
    let is_policy = parent.is_some()
        && first.is_current()
        && judged >= POLICY.0
        && findings.len() * 100 >= judged * POLICY.1;
    let count = number(if is_policy { judged } else { findings.len() } as u64);
    let named = Sentence::from(format!(
        "{}{count} {}s",
        if is_policy { "all " } else { "" },
        first.subject.kind()
    ));
    let mut named = named.then(&parent.map(|it| it.in_words(&first.subject)).unwrap_or_default());
    if is_policy {
        let mut policy = Policy::default();
        (policy.judged, policy.exceptions) =
            (judged, exceptions.into_iter().map(str::to_owned).collect());
        if !policy.exceptions.is_empty() {
            named = named.text(" but ").names(&policy.exceptions, EXCEPTIONS);
        }
        advice.policy = Some(policy);
    }
    (advice.families, advice.which) = families(findings);
    let short = first.claim.short(&named, true, first.closed.is_some());
    let detail = if advice.families.is_empty() || is_policy {
        common_detail(findings, &named).unwrap_or_default()
    } else {
        listed(&advice.families)
    };
    line.says = with_detail(short, &detail);
}

/// The largest families, and in words these and the first of the other names.
fn families(findings: &[&Finding]) -> (Vec<Family>, Sentence) {
    let names = || findings.iter().map(|finding| finding.subject.short_name());
    let mut members: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for name in names() {
        members.entry(family(name)).or_default().push(name);
    }
    let mut largest: Vec<_> = members.into_iter().filter(|(_, all)| all.len() > 1).collect();
    largest.sort_by_key(|(_, all)| Reverse(all.len()));
    largest.truncate(LISTED);
    let related: BTreeSet<&str> = largest.iter().flat_map(|(_, all)| all).copied().collect();
    let others: Vec<&str> = names().filter(|name| !related.contains(name)).collect();
    let counted = |(name, all): (String, Vec<&str>)| {
        let mut family = Family::default();
        (family.name, family.count) = (name, all.len());
        family
    };
    let families: Vec<Family> = largest.into_iter().map(counted).collect();
    let between = if families.is_empty() || others.is_empty() { "" } else { "; also " };
    let which = listed(&families).text(between).names(&others, LISTED);
    (families, which)
}

/// `nightly-* (24), run* (7)`.
fn listed(families: &[Family]) -> Sentence {
    families.iter().fold(Sentence::default(), |all, family| {
        let before = if all.is_empty() { "" } else { ", " };
        all.text(before).name(&family.name).text(&format!(" ({})", number(family.count as u64)))
    })
}
