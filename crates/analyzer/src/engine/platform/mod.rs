//! Adds what Kubernetes objects show to the report of a system.
//!
//! The join comes first, in a pass of its own over a few endpoints, because `HINT_007` needs the limits of containers
//! while the epochs are judged. Causes and the findings about workloads come last.

mod own;
mod rows;

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_checks::platform::{Brackets, explain};
use nats_hindsight_model::intake::{Intake, UNKNOWN_TIME};
use nats_hindsight_model::logs::SystemLogs;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::platform::{Joined, Platform, Seen};
use nats_hindsight_model::systems::System;
use rayon::ThreadPool;
use rayon::prelude::*;
use smol_str::SmolStr;

use super::logs::slices;
use super::options::Options;
use super::range::Range;
use super::report::order;
use crate::report::{EpochRow, Finding, SystemReport, digest, rfc3339};

/// The label of the system of an input that has nothing but objects.
pub(super) const LABEL: &str = "kubernetes";

/// The workloads of a recorded system.
pub(super) fn join(intake: &Intake, system: &System, pool: &ThreadPool) -> Option<Joined> {
    let view = intake.platform()?;
    let each = system
        .epochs
        .par_iter()
        .enumerate()
        .map(|(number, (at, _))| Seen::in_epoch(&intake.epochs[*at], number));
    Some(view.join(
        &pool.install(|| each.reduce(Seen::default, Seen::then)),
        system.epochs.len().saturating_sub(1),
    ))
}

/// The workloads of a system of which there are only logs. If the input has nothing else, and the logs prove no pod,
/// all pods of servers are judged.
pub(super) fn join_logs(view: &Platform, logs: &SystemLogs, is_first: bool) -> Joined {
    let last = slices(logs).len().saturating_sub(1);
    let joined = view.join(&Seen::in_logs(logs), last);
    if is_first && joined.workloads.is_empty() { view.alone(last) } else { joined }
}

/// What stands for the epoch of objects alone.
pub(super) fn moment(view: &Platform) -> EpochRow {
    let time = rfc3339(view.newest.unwrap_or(UNKNOWN_TIME));
    EpochRow {
        index: 0,
        uuid: digest(&[LABEL, &time]),
        time,
        time_unknown: view.newest.is_none(),
        from: Some(LABEL.to_owned()),
        collector: String::new(),
        complete: false,
        digest: String::new(),
    }
}

/// Completes a report that has all its other findings. `names` are those of accounts.
pub(super) fn add_to(
    report: &mut SystemReport,
    options: &Options,
    names: &BTreeMap<SmolStr, SmolStr>,
    (range, with_figures): (&Range, bool),
) {
    let Some(joined) = options.settings.inventory.platform.as_deref() else { return };
    let mut explained = own::Explained::default();
    for finding in &mut report.findings {
        let Some(brackets) = brackets(finding, joined.epoch) else { continue };
        let Some(by) = explain(finding, joined, brackets) else { continue };
        explained.ends.extend(by.ends);
        explained.findings.entry(by.workload).or_default().push((
            finding.code,
            finding.subject.clone(),
            brackets.lasts,
        ));
    }
    own::add(report, (joined, &explained), options, with_figures);
    report.findings.retain(|finding| range.touches(finding));
    report.findings.order_by(|a, b| order(a).cmp(&order(b)));
    report.checks.order_by_key(|totals| totals.code);
    rows::add(report, joined, names);
}

/// There are none for a finding that began after the objects were saved.
fn brackets(finding: &Finding, epoch: usize) -> Option<Brackets> {
    let time = |text: &str| text.parse::<Timestamp>().ok();
    let from = finding.opened.last_good.as_ref().filter(|_| finding.opened.moment.at.is_none());
    let lasts = finding.closed.as_ref().is_none_or(|closed| closed.moment.epoch > epoch);
    let to = time(finding.began_by().when()).filter(|_| finding.opened.moment.epoch <= epoch)?;
    Some(Brackets { from: from.and_then(|good| time(&good.time)), to, lasts })
}
