//! Puts findings with one cause into one event, and findings that read alike into one row.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_checks::readiness::prevents_move;
use nats_hindsight_model::order::{IntoMap as _, Order as _};

use super::advice::{self, Asset, Passed};
use super::names::Names;
use super::rows::{Alike, Row, Series, series};
use super::timeless::{is_reported, is_standing};
use crate::internal::{Relation, Role};
use crate::report::{Event, Finding, Line, Severity, Subject, SystemReport};

/// More rows than this that differ only in their times and details are one row.
const APART: usize = 3;

/// The rows of one event.
#[derive(Default)]
struct Rows<'a> {
    causes: BTreeMap<Alike<'a>, Row<'a>>,
    effects: BTreeMap<Alike<'a>, Row<'a>>,
}

/// All events, the worst first. Findings that another one reports already are in none.
pub(super) fn events(report: &SystemReport, names: &Names, passed: &Passed) -> Vec<Event> {
    let findings = &report.findings;
    let series = series(findings);
    let (events, advised) = by_cause(&series);
    let (alone, joined): (Vec<_>, Vec<_>) = events.into_iter().partition(|rows| {
        rows.causes.len() == 1
            && rows.effects.is_empty()
            && rows.causes.values().all(|row| row.last().root_cause.is_none())
    });
    let alone = alone.into_iter().flat_map(|rows| rows.causes.into_values());
    let alone = Row::fold(alone.collect(), APART).into_iter().map(|row| (vec![row], Vec::new()));
    let joined = joined.into_iter().map(|Rows { causes, effects }| {
        (
            Row::fold(causes.into_values().collect(), 1),
            Row::fold(effects.into_values().collect(), APART),
        )
    });
    let mut events: Vec<Event> =
        alone.chain(joined).filter_map(|(causes, effects)| event(causes, effects, names)).collect();
    events.extend(advice::events(advised, names, passed));
    let by_id: BTreeMap<&str, &Finding> =
        findings.iter().map(|finding| (finding.id.as_str(), finding)).into_map();
    events.sort_by_cached_key(|event| order(event, &by_id, report.diagnosis.upgrade.is_some()));
    events
}

/// The series of each event. Causes share an event if they read alike, if they share the blame for an effect, or
/// if they miss the same server or node. Advice that is no part of anything worse is returned apart.
fn by_cause<'a>(series: &'a [Series<'a>]) -> (Vec<Rows<'a>>, Vec<Asset<'a>>) {
    let by_id: BTreeMap<&str, usize> = series
        .iter()
        .enumerate()
        .flat_map(|(at, series)| series.0.iter().map(move |finding| (finding.id.as_str(), at)))
        .into_map();
    let causes: Vec<Vec<usize>> = series.iter().map(|one| causes(one, &by_id)).collect();
    let mut groups = Groups((0..series.len()).collect());
    let (mut alike, mut missing) = (BTreeMap::new(), BTreeMap::new());
    let is_cause: Vec<bool> = (0..series.len()).map(|at| is_root(at, &causes)).collect();
    let advised = advised(series, &causes, &is_cause);
    let is_advised: BTreeSet<usize> = advised.values().flatten().copied().collect();
    let others = || series.iter().enumerate().filter(|(at, _)| !is_advised.contains(at));
    let (mut nodes, mut roots) = (BTreeMap::new(), BTreeMap::new());
    for (at, one) in others() {
        if let Some(node) = &one.last().claim.circumstances().lost_node {
            groups.join(at, *nodes.entry(node).or_insert(at));
        }
        if let Some(root) = one.0.iter().rev().find_map(|finding| finding.root_cause.as_ref()) {
            groups.join(at, *roots.entry(&root.id).or_insert(at));
        }
        if !is_cause[at] {
            causes[at].iter().for_each(|cause| groups.join(at, *cause));
            continue;
        }
        groups.join(at, *alike.entry(one.alike()).or_insert(at));
        for server in offline_servers(one.last()) {
            groups.join(at, *missing.entry(server.short_name()).or_insert(at));
        }
    }
    let mut events: BTreeMap<usize, Rows<'_>> = BTreeMap::new();
    for (at, one) in others() {
        let rows = events.entry(groups.of(at)).or_default();
        let rows = if is_cause[at] { &mut rows.causes } else { &mut rows.effects };
        rows.entry(one.alike()).or_default().add(one);
    }
    let asset = |(root, all): (usize, Vec<usize>)| Asset {
        first: &series[root],
        also: all.into_iter().filter(|at| *at != root).map(|at| &series[at]).collect(),
    };
    (events.into_values().collect(), advised.into_iter().map(asset).collect())
}

/// The servers without a reply that the peers in a Raft group do not hear at the end. A single archive has no finding
/// about such a server, because it never showed that it was there.
pub(super) fn offline_servers(finding: &Finding) -> impl Iterator<Item = &Subject> {
    let known = finding.claim.circumstances();
    known.related_by(Relation::MissingPeer).filter(|server| {
        finding.is_current() && known.silent_peers.iter().any(|name| name == server.short_name())
    })
}

/// The causes that are advice and explain only advice, each with itself and its effects.
fn advised(
    series: &[Series<'_>],
    causes: &[Vec<usize>],
    is_cause: &[bool],
) -> BTreeMap<usize, Vec<usize>> {
    let root = |at: usize| {
        let chain = std::iter::successors(Some(at), |at| causes[*at].first().copied());
        chain.take(series.len()).find(|at| is_cause[*at]).unwrap_or(at)
    };
    let mut all: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for at in 0..series.len() {
        all.entry(root(at)).or_default().push(at);
    }
    all.retain(|_, members| members.iter().all(|at| series[*at].is_advice()));
    all
}

/// The series that explain the last finding of this one that has any cause.
fn causes(series: &Series<'_>, by_id: &BTreeMap<&str, usize>) -> Vec<usize> {
    let of = |finding: &&Finding| -> Vec<usize> {
        let ids = finding.explained_by.iter().chain(&finding.also_explained_by);
        ids.filter_map(|id| by_id.get(id.as_str()).copied()).collect()
    };
    series.0.iter().rev().map(of).find(|all| !all.is_empty()).unwrap_or_default()
}

/// Whether nothing explains a series. Of series that explain each other, the first one counts as the cause.
fn is_root(of: usize, causes: &[Vec<usize>]) -> bool {
    let mut seen = BTreeSet::new();
    let mut at = of;
    while let Some(next) = causes[at].first().filter(|_| seen.insert(at)) {
        at = *next;
    }
    at == of && seen.first().is_none_or(|first| *first == of)
}

/// Disjoint sets: for each series, another one of its event.
struct Groups(Vec<usize>);

impl Groups {
    fn of(&mut self, mut at: usize) -> usize {
        while self.0[at] != at {
            self.0[at] = self.0[self.0[at]];
            at = self.0[at];
        }
        at
    }

    fn join(&mut self, a: usize, b: usize) {
        let (a, b) = (self.of(a), self.of(b));
        self.0[a.max(b)] = a.min(b);
    }
}

pub(super) fn event<'a>(
    mut causes: Vec<Row<'a>>,
    mut effects: Vec<Row<'a>>,
    names: &Names,
) -> Option<Event> {
    causes.order_by_key(Row::order);
    effects.order_by_key(Row::order);
    let rows = || causes.iter().chain(&effects);
    Some(Event {
        root: rows().next()?.last().id.clone(),
        rows: rows().map(Row::ids).collect(),
        lines: rows().map(|row| row.line(names)).collect(),
        causes: causes.len().max(1),
    })
}

/// The worst first; among equals what is new, what names its cause, what lasts, lost data, what had the most effects, and then what began last. Faults
/// that only a file shows and the risks of a release come after all other warnings, and advice comes last, by its gain.
/// With a target release, what prevents the move is the answer, and comes before all of these.
fn order(event: &Event, by_id: &BTreeMap<&str, &Finding>, has_target: bool) -> impl Ord + use<> {
    let serious = || event.lines.iter().filter(|line| line.severity > Severity::Info);
    let newest = event.lines.iter().map(|line| line.since.epoch).max();
    let advice = event.lines.iter().all(is_advice);
    let gain = event
        .lines
        .first()
        .filter(|_| advice)
        .and_then(|line| advice::worth(line.advice.as_ref()?));
    let all = || event.rows.iter().flatten().filter_map(|id| by_id.get(id.as_str()));
    let problems = || all().filter(|finding| finding.weight() > Severity::Info);
    let (severity, lasts) = weight(event);
    let is_fault = problems().any(|finding| !finding.role.is_risk());
    let has_happened = problems().any(|finding| !finding.role.is_risk() && !is_standing(finding));
    let is_new = if severity > Severity::Info {
        problems().any(|finding| !(finding.background || (has_happened && is_standing(finding))))
    } else {
        !advice && all().any(|finding| finding.root_cause.is_some())
    };
    let is_loss = problems().any(|finding| finding.role == Role::DataLoss);
    let specificity = all()
        .map(|it| it.claim.circumstances().meaning.as_ref().map_or(1, |it| it.specificity))
        .max();
    // Somebody chose to quote an error, so it yields only to a message that names a cause.
    let is_quoted = all().any(|it| is_reported(it));
    let weight = (
        has_happened,
        severity,
        is_fault,
        is_new,
        specificity > Some(1),
        is_quoted,
        specificity,
        lasts,
        is_loss,
        gain,
        serious().count(),
        newest,
    );
    let is_answer = has_target && problems().any(|it| prevents_move(it));
    (advice, !is_answer, Reverse(weight), event.root.clone())
}

/// The worst severity of an event, and whether something that severe may still last.
pub(super) fn weight(event: &Event) -> (Severity, bool) {
    let all = event.lines.iter().map(|line| (line.severity, line.open && !line.momentary));
    all.max().unwrap_or((Severity::Info, false))
}

/// Whether the findings of a row only say what could be better.
pub(super) const fn is_advice(line: &Line) -> bool {
    line.advice.is_some()
}

/// Whether no finding ever was more than information. One that has become milder still sets the exit code.
pub(super) fn are_mild(findings: &[Finding]) -> bool {
    findings.iter().all(|finding| finding.worst_severity == Severity::Info)
}
