//! Puts findings with one cause into one event, and findings that read alike into one row.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_model::order::{IntoMap as _, Order as _};

use super::names::Names;
use super::rows::{Alike, Row, Series, series};
use crate::report::{Event, Finding, Line, Severity};

/// All events, the worst first. Findings that another one reports already are in none.
pub(super) fn events(findings: &[Finding], names: &Names) -> Vec<Event> {
    let series = series(findings);
    let (alone, with_effects): (Vec<_>, Vec<_>) =
        by_cause(&series).into_iter().partition(|(_, effects)| effects.is_empty());
    let alone = Row::fold(alone.into_iter().map(|(root, _)| root).collect());
    let alone = alone.into_iter().map(|root| event(&root, Vec::new(), names));
    let with_effects = with_effects.into_iter().map(|(root, effects)| event(&root, effects, names));
    let mut events: Vec<Event> = alone.chain(with_effects).collect();
    events.order_by(|a, b| order(a).cmp(&order(b)));
    events
}

/// Rows that explain themselves, each with the rows that it explains.
fn by_cause<'a>(series: &'a [Series<'a>]) -> Vec<(Row<'a>, Vec<Row<'a>>)> {
    let by_id: BTreeMap<&str, usize> = series
        .iter()
        .enumerate()
        .flat_map(|(at, series)| series.0.iter().map(move |finding| (finding.id.as_str(), at)))
        .into_map();
    let mut roots: BTreeMap<Alike<'_>, Row<'_>> = BTreeMap::new();
    let mut effects: BTreeMap<Alike<'_>, BTreeMap<Alike<'_>, Row<'_>>> = BTreeMap::new();
    for (at, one) in series.iter().enumerate() {
        let root = root(at, series, &by_id);
        let rows =
            if root == at { &mut roots } else { effects.entry(series[root].alike()).or_default() };
        rows.entry(one.alike()).or_default().add(one);
    }
    let with_effects = |(alike, row)| {
        let effects = effects.remove(&alike).unwrap_or_default();
        (row, effects.into_values().collect())
    };
    roots.into_iter().map(with_effects).collect()
}

/// The series that explains this one in the end. Of series that explain each other, the first one counts.
fn root(of: usize, series: &[Series<'_>], by_id: &BTreeMap<&str, usize>) -> usize {
    let cause = |at: usize| {
        let mut causes = series[at].0.iter().rev().filter_map(|f| f.explained_by.as_deref());
        causes.find_map(|id| by_id.get(id)).copied()
    };
    let mut path = vec![of];
    let mut at = of;
    while let Some(next) = cause(at) {
        if let Some(circle) = path.iter().position(|before| *before == next) {
            return path[circle..].iter().copied().min().unwrap_or(at);
        }
        path.push(next);
        at = next;
    }
    at
}

fn event(root: &Row<'_>, effects: Vec<Row<'_>>, names: &Names) -> Event {
    let mut effects = Row::fold(effects);
    effects.order_by_key(Row::order);
    let rows = || std::iter::once(root).chain(&effects);
    Event {
        root: root.last().id.clone(),
        rows: rows().map(Row::ids).collect(),
        lines: rows().map(|row| row.line(names)).collect(),
        causes: 1,
    }
}

/// The worst first; among equals what is open, then what began last. Advice comes after all else.
fn order(event: &Event) -> impl Ord + '_ {
    let worst = event.lines.iter().map(|line| (line.severity, line.open)).max();
    let newest = event.lines.iter().map(|line| line.since.epoch).max();
    let advice = event.lines.iter().all(is_advice);
    (advice, Reverse(worst), Reverse(newest), &event.root)
}

/// Whether a finding only says what could be better. The codes of these checks begin alike.
pub(super) fn is_advice(line: &Line) -> bool {
    line.code.starts_with("OPT_") && line.severity == Severity::Info
}
