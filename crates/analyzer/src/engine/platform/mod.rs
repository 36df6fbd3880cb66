//! Joins Kubernetes workloads to the servers and services of a system.
//!
//! That is a pass of its own over a few endpoints, because checks need the limits of containers while the epochs
//! are judged.

mod rows;
mod source;

use nats_hindsight_model::intake::{Intake, UNKNOWN_TIME};
use nats_hindsight_model::logs::SystemLogs;
use nats_hindsight_model::platform::{Joined, Platform, Seen};
use nats_hindsight_model::systems::System;
use rayon::ThreadPool;
use rayon::prelude::*;
pub(super) use source::Objects;

use super::logs::slices;
use crate::report::{EpochRow, digest, rfc3339};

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
