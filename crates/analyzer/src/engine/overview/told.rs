//! An event as it is told: its causes and effects, each as a clause about findings that say the same.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::Order as _;

use super::chain::Chains;
use super::events::{is_advice, offline_servers, weight};
use super::names::{Names, rank};
use super::says::{common_detail, subjects, with_detail};
use super::timeless::is_standing;
use crate::internal::Trouble;
use crate::report::{
    Event, Finding, Precedent, Root, Sentence, Severity, Subject, SystemReport, Trigger,
};
use nats_hindsight_checks::causes::CHANGES;

/// Findings that say the same of their subjects.
pub(super) struct Clause<'a> {
    /// At least one.
    pub(super) findings: Vec<&'a Finding>,
    pub(super) severity: Severity,
    names: &'a Names,
}

impl<'a> Clause<'a> {
    pub(super) fn first(&self) -> &'a Finding {
        self.findings[0]
    }

    pub(super) fn named(&self) -> Sentence {
        self.names.with_kind(&subjects(&self.findings))
    }

    /// The present tense needs the last epoch to show it of all subjects.
    fn is_over(&self) -> bool {
        !self.findings.iter().all(|finding| finding.is_current())
    }

    /// The clause without its detail. What the meta group shares with streams or consumers is true of JetStream, and
    /// streams stand for their consumers.
    pub(super) fn short(&self) -> Sentence {
        let all = subjects(&self.findings);
        let kind = self.first().subject.kind();
        let own: Vec<&Subject> = all.iter().copied().filter(|it| it.kind() == kind).collect();
        let (named, several) = match self.first().subject {
            Subject::MetaGroup { .. } if own.len() < all.len() => ("JetStream".into(), false),
            Subject::Stream { .. } => (self.names.with_kind(&own), own.len() > 1),
            _ => (self.named(), all.len() > 1),
        };
        self.first().claim.short(&named, several, self.is_over())
    }

    /// The same after the clause of its cause, whose subjects it does not name again.
    pub(super) fn short_after(&self, named: &[&Subject]) -> Sentence {
        if named != subjects(&self.findings) {
            return self.short();
        }
        let several = self.findings.len() > 1;
        let pronoun = Sentence::from(if several { "they" } else { "it" });
        self.first().claim.short(&pronoun, several, self.is_over())
    }

    pub(super) fn has_detail(&self) -> bool {
        common_detail(&self.findings, &self.named()).is_some()
            || self.findings.iter().all(|it| it.claim.circumstances().reason.is_none())
    }

    /// The clause with all its subjects, and with the detail if they share it.
    pub(super) fn long(&self) -> Sentence {
        let named = self.named();
        let short = self.first().claim.short(&named, self.findings.len() > 1, self.is_over());
        with_detail(short, &common_detail(&self.findings, &named).unwrap_or_default())
    }
}

/// An event.
pub(super) struct Told<'a> {
    /// Servers that its findings miss, if no finding is about these servers themselves. They are the cause then.
    pub(super) offline: Vec<&'a Subject>,
    /// The trigger that it began with. `causes` then has only findings that need not be told.
    pub(super) trigger: Option<&'a Trigger>,
    /// All its findings, also those that are no more than information.
    pub(super) members: Vec<&'a Finding>,
    pub(super) chains: &'a Chains<'a>,
    /// Empty only if `offline` or `trigger` is not.
    pub(super) causes: Vec<Clause<'a>>,
    /// The worst first.
    pub(super) effects: Vec<Clause<'a>>,
    pub(super) severity: Severity,
    /// Whether something that severe may still last.
    pub(super) open: bool,
    pub(super) is_advice: bool,
    pub(super) names: &'a Names,
}

impl<'a> Told<'a> {
    /// All events of a report, in its order. `is_missed` says whether a server is known to be missing at the end.
    pub(super) fn all(
        report: &'a SystemReport,
        chains: &'a Chains<'a>,
        names: &'a Names,
        is_missed: &dyn Fn(&Subject) -> bool,
    ) -> Vec<Self> {
        let by_id: BTreeMap<&str, &Finding> =
            report.findings.iter().map(|finding| (finding.id.as_str(), finding)).collect();
        report
            .events
            .iter()
            .map(|event| Self::of(event, &by_id, chains, names, is_missed))
            .collect()
    }

    fn of(
        event: &'a Event,
        by_id: &BTreeMap<&str, &'a Finding>,
        chains: &'a Chains<'a>,
        names: &'a Names,
        is_missed: &dyn Fn(&Subject) -> bool,
    ) -> Self {
        let (severity, open) = weight(event);
        // A row has all findings of its subjects, the newest first. That one counts.
        let mut seen = BTreeSet::new();
        let (mut causes, mut effects) = (Vec::new(), Vec::new());
        let members: Vec<&Finding> =
            event.rows.iter().flatten().filter_map(|id| by_id.get(id.as_str()).copied()).collect();
        let worst = members
            .iter()
            .rev()
            .max_by_key(|finding| (finding.weight(), finding.root_cause.is_some()));
        let root = worst.and_then(|finding| finding.root_cause.as_ref());
        let trigger = root.and_then(|root| chains.trigger(&root.id));
        // What follows directly from a change is news, even if it is mild.
        let is_told = |severity| {
            severity > Severity::Info || root.is_some_and(|it| it.kind == Trouble::Reload)
        };
        for row in event.each_row() {
            let findings = row.ids.iter().filter_map(|id| by_id.get(id.as_str()).copied());
            let newest = findings.filter(|finding| seen.insert((finding.code, &finding.subject)));
            let newest = newest.map(|finding| (row.line.severity, finding));
            for (severity, finding) in newest {
                let is_restated =
                    trigger.is_some() && (chains.is_restated(&finding.id) || !is_told(severity));
                if is_restated || (!row.is_effect && trigger.is_none()) {
                    causes.push((severity, finding));
                } else if is_told(severity) {
                    effects.push((severity, finding));
                }
            }
        }
        // One stream that misses a replica does not show that its server is offline. The meta group does.
        let offline = causes.iter().flat_map(|(_, finding)| {
            let is_meta = matches!(finding.subject, Subject::MetaGroup { .. });
            offline_servers(finding)
                .filter(move |server| trigger.is_none() && (is_meta || is_missed(server)))
        });
        let by_name: BTreeMap<&str, &Subject> = offline.map(|it| (it.short_name(), it)).collect();
        let offline: Vec<&Subject> = by_name.into_values().collect();
        if !offline.is_empty() {
            effects.append(&mut causes);
        }
        let is_advice = event.lines.iter().all(is_advice);
        let [causes, effects] = [causes, effects].map(|findings| clauses(findings, names));
        Self {
            offline,
            trigger,
            members,
            chains,
            causes,
            effects,
            severity,
            open,
            is_advice,
            names,
        }
    }

    pub(super) fn clauses(&self) -> impl Iterator<Item = &Clause<'a>> {
        self.causes.iter().chain(&self.effects)
    }

    pub(super) fn findings(&self) -> impl Iterator<Item = &'a Finding> {
        self.clauses().flat_map(|clause| clause.findings.iter().copied())
    }

    /// The findings that it began with.
    pub(super) fn origin(&self) -> Vec<&'a Finding> {
        let clauses = if self.causes.is_empty() {
            &self.effects[..self.effects.len().min(1)]
        } else {
            &self.causes
        };
        clauses.iter().flat_map(|clause| clause.findings.iter().copied()).collect()
    }

    pub(super) fn has_standing_origin(&self) -> bool {
        self.origin().into_iter().all(is_standing)
    }

    pub(super) fn root_ids(&self) -> BTreeSet<&'a str> {
        self.members
            .iter()
            .map(|it| it.root_cause.as_ref().map_or(&it.id, |root| &root.id).as_str())
            .collect()
    }

    pub(super) fn root(&self) -> Option<Root> {
        if let Some(trigger) = self.trigger {
            return Some(trigger.what.clone());
        }
        let clause = self.clauses().next()?;
        let (kind, subjects, says) = match self.offline_clause() {
            Some(says) => (Trouble::ServerDown, self.offline.clone(), says),
            None => (clause.first().trouble, subjects(&clause.findings), clause.short()),
        };
        Some(Root {
            id: clause.first().id.clone(),
            kind,
            subjects: subjects.into_iter().cloned().collect(),
            says,
        })
    }

    /// Whether all that is wrong in it was there all along.
    pub(super) fn is_background(&self) -> bool {
        let happened =
            || self.members.iter().filter(|it| !is_standing(it) && it.weight() > Severity::Info);
        self.severity > Severity::Info
            && happened().next().is_some()
            && happened().all(|it| it.background)
    }

    /// The changes shortly before it that no link ties to it, the latest first.
    pub(super) fn precedents(&self) -> Vec<&'a Precedent> {
        self.root().map(|root| self.chains.before(&root.id).collect()).unwrap_or_default()
    }

    /// What a change did first, on the way to the worst effect.
    pub(super) fn first_effect(&self) -> Option<&Clause<'a>> {
        let (worst, others) = self.effects.split_first()?;
        let chain: Vec<&str> = self.chains.causes(&worst.first().id).collect();
        let [.., first, _] = chain[..] else { return None };
        let clause =
            others.iter().find(|clause| clause.findings.iter().any(|it| it.id == first))?;
        CHANGES.contains(&self.root()?.kind).then_some(clause)
    }

    /// The findings that show when it began. A cause that was only seen later has begun with its first effect.
    pub(super) fn earliest(&self) -> Vec<&'a Finding> {
        let origin = self.origin();
        let is_undated = |cause: &&Finding| {
            matches!(cause.subject, Subject::Workload { .. }) || is_standing(cause)
        };
        let effects = self.effects.iter().filter(|clause| !is_undated(&clause.first()));
        match effects.min_by_key(|clause| clause.first().opened.moment.epoch) {
            Some(first) if origin.iter().all(is_undated) => first.findings.clone(),
            _ => origin,
        }
    }

    /// Whether the last epoch shows something of it that lasts and is more than information.
    pub(super) fn is_urgent(&self) -> bool {
        self.findings().any(|finding| lasts(finding) && finding.severity > Severity::Info)
    }

    /// `a3 is offline`, if servers without a finding are the cause.
    pub(super) fn offline_clause(&self) -> Option<Sentence> {
        let verb = if self.offline.len() > 1 { " are offline" } else { " is offline" };
        (!self.offline.is_empty()).then(|| self.names.of(&self.offline).text(verb))
    }
}

/// Whether the last epoch shows that a finding still lasts.
pub(super) fn lasts(finding: &Finding) -> bool {
    finding.is_current() && !finding.momentary
}

/// Findings with the same words, the worst first, and among equals those about the greater whole.
fn clauses<'a>(mut findings: Vec<(Severity, &'a Finding)>, names: &'a Names) -> Vec<Clause<'a>> {
    findings.sort_by_key(|(_, finding)| (rank(&finding.subject), &finding.subject));
    let mut groups: BTreeMap<_, Clause<'_>> = BTreeMap::new();
    for (severity, finding) in findings {
        let words = finding.claim.statement();
        let clause =
            groups.entry(words).or_insert(Clause { findings: Vec::new(), severity, names });
        clause.findings.push(finding);
        clause.severity = clause.severity.max(severity);
    }
    let mut clauses: Vec<Clause<'_>> = groups.into_values().collect();
    clauses.order_by_key(|clause| {
        let first = clause.first();
        let is_open = clause.findings.iter().any(|finding| finding.closed.is_none());
        let began = first.opened.moment.epoch;
        (Reverse((clause.severity, is_open)), rank(&first.subject), began, first.code, &first.id)
    });
    clauses
}
