//! Recordings without some of their replies.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use nats_hindsight_tests::lattice::{Loss, Lost, Record, records};
use nats_hindsight_tests::recording::prepared::Prepared;
use nats_hindsight_tests::recording::{Epoch, Recording};

use super::selection::{Selection, endpoints};

/// The replies that are lost, the epochs, and the traces that this leaves.
#[derive(Debug)]
pub(super) struct Edit {
    pub(super) selection: Selection,
    loss: Loss,
    epochs: BTreeSet<usize>,
}

impl Edit {
    /// Loses every selection in both ways, from all epochs and from single ones: from each if
    /// `thorough`, else from one. Endpoints that no check declares are left to [`Self::undeclared`].
    pub(super) fn all(recording: &Recording, checks: &[&Check], thorough: bool) -> Vec<Self> {
        let mut edits = Vec::new();
        for (number, selection) in Selection::all(recording).into_iter().enumerate() {
            if let Selection::Endpoints(lost) = &selection
                && !checks.iter().any(|check| lost.iter().any(|endpoint| check.declares(endpoint)))
            {
                continue;
            }
            let all = selection_epochs(&selection, recording);
            let one = number % all.len().max(1);
            let each = all.iter().enumerate().filter(|(at, _)| thorough || *at == one);
            let each = each.map(|(_, epoch)| BTreeSet::from([*epoch]));
            let spans: BTreeSet<BTreeSet<usize>> = each.chain([all.clone()]).collect();
            for epochs in spans {
                for loss in [Loss::TimedOut, Loss::Gone] {
                    edits.push(Self { selection: selection.clone(), loss, epochs: epochs.clone() });
                }
            }
        }
        edits
    }

    /// For every check, loses all endpoints that it does not declare. Checks with the same
    /// declaration share one edit.
    pub(super) fn undeclared(recording: &Recording, checks: &[&Check]) -> Vec<Self> {
        let all = endpoints(recording);
        let undeclared = |check: &&Check| -> BTreeSet<Endpoint> {
            all.iter().filter(|endpoint| !check.declares(endpoint)).cloned().collect()
        };
        let sets: BTreeSet<BTreeSet<Endpoint>> = checks.iter().map(undeclared).collect();
        sets.into_iter()
            .map(Selection::Endpoints)
            .map(|selection| {
                let epochs = selection_epochs(&selection, recording);
                Self { selection, loss: Loss::Gone, epochs }
            })
            .collect()
    }

    pub(super) fn lost(&self, whole: &Recording) -> Lost {
        let (epochs, names) = (self.epochs.iter().copied(), self.selection.names(whole));
        Lost::new(whole, self.loss, epochs, names, |record| self.selection.has(record))
    }

    /// The recording without what is lost.
    pub(super) fn bytes(&self, prepared: &Prepared<'_>, lost: &Lost) -> Vec<u8> {
        prepared.without(
            &self.epochs,
            &|at, place| lost.records.contains(&(at, place)),
            &|at, line| self.capture(&prepared.whole.epochs[at], line),
        )
    }

    /// The remaining capture. If only some of its answers are lost, it becomes partial.
    fn capture(&self, epoch: &Epoch, line: &CaptureLine) -> Option<CaptureLine> {
        let answers = |record: &Record<'_>| match record {
            Record::Reply(reply) => {
                let reply = &reply.line;
                (&reply.endpoint, &reply.subject, &reply.account, &reply.filter)
                    == (&line.endpoint, &line.subject, &line.account, &line.filter)
            }
            Record::Event(_) => false,
        };
        let all = records(epoch).filter(answers).count();
        let lost = records(epoch).filter(|r| answers(r) && self.selection.has(r)).count();
        let whole = self.selection.has_request(line) || (lost > 0 && lost == all);
        match self.loss {
            Loss::Gone if whole => None,
            Loss::TimedOut if whole => Some(timed_out(line)),
            Loss::TimedOut if lost > 0 => Some(CaptureLine {
                status: Status::Partial,
                received: line.received.saturating_sub(lost as u64),
                ..line.clone()
            }),
            _ => Some(line.clone()),
        }
    }
}

fn selection_epochs(selection: &Selection, recording: &Recording) -> BTreeSet<usize> {
    let epochs = recording.epochs.iter().enumerate();
    epochs.filter(|(_, epoch)| selection.is_in(epoch)).map(|(at, _)| at).collect()
}

/// A request whose every attempt timed out.
fn timed_out(line: &CaptureLine) -> CaptureLine {
    let mut line = CaptureLine { status: Status::Timeout, received: 0, ..line.clone() };
    line.attempts.iter_mut().for_each(|attempt| attempt.status = Status::Timeout);
    line.listened = None;
    line
}
