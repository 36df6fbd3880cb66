//! Whether a report names the lost data.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::engine::VerdictRow;
use nats_hindsight_analyzer::report::{Report, Subject, SystemReport};

use super::Lattice;
use super::lost::Lost;

/// Whether the coverage of an epoch with a loss or a problem names the lost data.
///
/// If nothing else in those epochs names it, the report cannot know of it and need not name it.
pub(super) fn is_named(report: &Report, lost: &Lost, lattice: &Lattice) -> bool {
    if !lattice.naming.is_known(lost) {
        return true;
    }
    let uuids: BTreeSet<&str> =
        lost.epochs.iter().map(|epoch| lattice.uuids[*epoch].as_str()).collect();
    let in_problems = report.problems.iter().any(|problem| {
        let place = problem.where_.as_deref().unwrap_or_default();
        problem.epoch.as_deref().is_none_or(|epoch| uuids.contains(epoch))
            && lost.names.iter().any(|name| problem.text.contains(name) || place.contains(name))
    });
    let names_it = |system: &SystemReport| {
        is_in_coverage(system, lost, &uuids) || is_judged_unknown(system, lost, &uuids)
    };
    in_problems || report.systems.iter().any(names_it)
}

/// Whether the report says of the lost server itself that it is unknown in these epochs.
fn is_judged_unknown(system: &SystemReport, lost: &Lost, uuids: &BTreeSet<&str>) -> bool {
    let lost_here = places(system, uuids);
    system.unknowns.iter().any(|unknown| {
        let in_time = |epoch| unknown.epochs.iter().any(|[from, to]| (from..=to).contains(&epoch));
        unknown.subjects.iter().any(|subject| lost.names.iter().any(|name| names(subject, name)))
            && lost_here.iter().any(in_time)
    })
}

/// Whether an unknown verdict itself names the lost data.
pub(super) fn is_in_unknowns(report: &Report, lost: &Lost, now: &VerdictRow) -> bool {
    let unknowns = report.systems.iter().flat_map(|system| &system.unknowns);
    let mut covering = unknowns.filter(|unknown| {
        unknown.code == now.code
            && Some(unknown.reason) == now.reason
            && unknown.epochs.iter().any(|[from, to]| (from..=to).contains(&&now.epoch))
    });
    covering.any(|unknown| {
        lost.names.iter().any(|name| {
            unknown.text.contains(name)
                || unknown.cure.contains(name)
                || unknown.hides.iter().any(|subject| names(subject, name))
                || names(&now.subject, name)
        })
    })
}

fn is_in_coverage(system: &SystemReport, lost: &Lost, uuids: &BTreeSet<&str>) -> bool {
    let lost_here = places(system, uuids);
    system.coverage.iter().any(|row| {
        row.gaps.iter().any(|gap| {
            let in_time = gap
                .epochs
                .iter()
                .any(|[from, to]| lost_here.iter().any(|epoch| (from..=to).contains(&epoch)));
            let named = |name: &String| *name == row.endpoint || gap.targets.contains(name);
            in_time && lost.names.iter().any(named)
        })
    })
}

/// The places of some epochs in the timeline of a system.
fn places(system: &SystemReport, uuids: &BTreeSet<&str>) -> Vec<usize> {
    let rows = system.epochs.iter().filter(|row| uuids.contains(row.uuid.as_str()));
    rows.map(|row| row.index).collect()
}

/// Whether a part of a subject has this name.
fn names(subject: &Subject, name: &str) -> bool {
    match subject {
        Subject::Cluster { cluster } => cluster == name,
        Subject::Server { server, .. } => server == name,
        Subject::LeafNode { leaf } => leaf == name,
        Subject::Service { account, account_id, service } => {
            [account, account_id, service].into_iter().any(|part| part == name)
        }
        Subject::User { account, account_id, user_id, .. } => {
            [account, account_id, user_id].into_iter().any(|part| part == name)
        }
        Subject::Gateway { cluster, remote } => cluster == name || remote == name,
        Subject::Stream { account_id, stream, .. } => account_id == name || stream == name,
        Subject::Consumer { account_id, stream, consumer, .. } => {
            [account_id, stream, consumer].into_iter().any(|part| part == name)
        }
        Subject::Account { account_id, .. } => account_id == name,
        Subject::MetaGroup { domain } => domain == name,
        Subject::Workload { .. } | Subject::Other => false,
    }
}
