//! Puts everything that was found in the inputs together into epochs.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::lines::EpochLine;

use super::index::EpochIndex;
use super::metrics::{self, MetricsEpoch};
use super::open::Opened;
use super::origin::Origin;
use super::problem::Problem;
use super::snapshot::SnapshotFiles;
use super::{archive, snapshot};
use crate::order::Order as _;

/// The epochs by start, place in their run, and UUID; and the problems of everything that belongs
/// to none of them.
pub(super) fn assemble(opened: Opened, limits: &Limits) -> (Vec<EpochIndex>, Vec<Problem>) {
    let Opened { sources, frames, lost, archives, metrics, mut problems, .. } = opened;
    let limits = Arc::new(limits.clone());
    let files = Arc::new(SnapshotFiles::new(sources, Arc::clone(&limits)));
    let mut epochs = Vec::new();
    for assembled in snapshot::assemble(frames, lost, &files, &mut problems) {
        match assembled {
            Ok(epoch) => epochs.push(of_snapshot(epoch, &limits)),
            Err(unusable) => problems.push(unusable),
        }
    }
    let mut epochs = with_bounds(epochs);
    let mut archives = archive::without_repeats(archives, &mut problems);
    archive::mark_overlaps(&mut archives);
    epochs.extend(archives.into_iter().map(|epoch| of_archive(epoch, &limits)));
    sort(&mut epochs);
    let scraped = metrics::assemble(metrics, &epochs, &limits, &mut problems);
    epochs.extend(scraped.into_iter().map(|epoch| of_metrics(epoch, &limits)));
    sort(&mut epochs);
    (epochs, problems)
}

fn sort(epochs: &mut [EpochIndex]) {
    epochs.order_by(|a, b| {
        let order = |epoch: &EpochIndex| (epoch.head.start, epoch.head.run.sequence);
        order(a).cmp(&order(b)).then_with(|| a.uuid.cmp(&b.uuid))
    });
}

fn of_metrics(epoch: MetricsEpoch, limits: &Arc<Limits>) -> EpochIndex {
    EpochIndex {
        totals: Some(epoch.end()),
        ..index(epoch.head(), format!("sha256:{}", epoch.digest()), Origin::Metrics(epoch), limits)
    }
}

/// An epoch of which nothing was lost.
fn index(head: EpochLine, digest: String, origin: Origin, limits: &Arc<Limits>) -> EpochIndex {
    EpochIndex {
        uuid: head.uuid.clone(),
        head,
        has_header: true,
        totals: None,
        end_known: true,
        digest,
        complete: true,
        problems: Vec::new(),
        origin,
        limits: Arc::clone(limits),
        platform: None,
        configurations: Arc::default(),
        profiles: Arc::default(),
        bounds: None,
        skipped: Arc::default(),
    }
}

/// A redacted copy stores the bounds of an epoch with rounded numbers as snapshots of their own.
fn with_bounds(all: Vec<EpochIndex>) -> Vec<EpochIndex> {
    let is_bound = |epoch: &EpochIndex| epoch.head.redacted.as_ref().is_some_and(|it| it.is_bound);
    let (bounds, mut epochs): (Vec<_>, Vec<_>) = all.into_iter().partition(is_bound);
    let mut bounds: BTreeMap<_, _> = bounds.into_iter().map(|it| (it.uuid.clone(), it)).collect();
    for epoch in &mut epochs {
        if let Some([least, most]) = epoch.head.redacted.as_ref().and_then(|it| it.bounds.as_ref())
        {
            let both = bounds.remove(least).zip(bounds.remove(most));
            epoch.bounds = both.map(|both| Box::new(both.into()));
        }
    }
    epochs
}

fn of_snapshot(assembled: snapshot::Assembled, limits: &Arc<Limits>) -> EpochIndex {
    EpochIndex {
        has_header: assembled.has_header,
        totals: assembled.totals,
        end_known: assembled.end_known,
        complete: assembled.complete,
        problems: assembled.problems,
        ..index(assembled.head, assembled.digest, Origin::Snapshot(assembled.epoch), limits)
    }
}

fn of_archive(assembled: archive::Assembled, limits: &Arc<Limits>) -> EpochIndex {
    EpochIndex {
        totals: Some(assembled.end),
        complete: assembled.complete,
        problems: assembled.problems,
        bounds: assembled.bounds.map(|both| Box::new(both.map(|one| of_archive(one, limits)))),
        ..index(
            assembled.head,
            assembled.digest,
            Origin::Archive(Box::new(assembled.epoch)),
            limits,
        )
    }
}
