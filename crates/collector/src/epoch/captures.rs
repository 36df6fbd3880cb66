//! Captures record how each request went.

use std::collections::BTreeSet;

use nats_hindsight_snapshot::lines::{CaptureLine, Cause, Status};

use crate::ask::Attempt;
use crate::table::EndpointSpec;

/// Accounts per server that are asked one by one. A capture says how many were left out.
pub(crate) const MAX_ACCOUNTS: usize = 64;

/// Records a broadcast. It has no expected number of answers: missing servers are asked directly,
/// with a capture each.
pub(super) fn broadcast_capture(spec: &EndpointSpec, attempt: Attempt) -> CaptureLine {
    let mut capture = CaptureLine {
        endpoint: spec.endpoint.clone(),
        subject: spec.broadcast(),
        ..CaptureLine::default()
    };
    add_attempt(&mut capture, attempt);
    capture
}

/// Adds an attempt to a capture. The last attempt decides its status.
pub(super) fn add_attempt(capture: &mut CaptureLine, attempt: Attempt) {
    capture.status = attempt.line.status.clone();
    capture.received += attempt.received;
    capture.note = attempt.note.map(str::to_owned);
    capture.through = Some(attempt.through).filter(|id| !id.is_empty());
    capture.attempts.push(attempt.line);
}

pub(super) fn not_asked(spec: &EndpointSpec, id: &str) -> CaptureLine {
    CaptureLine {
        endpoint: spec.endpoint.clone(),
        subject: spec.subject(id),
        target: Some(id.to_owned()),
        status: Status::Skipped,
        note: Some("not asked: the server did not answer STATSZ".to_owned()),
        ..CaptureLine::default()
    }
}

/// Records how many accounts of a server were left out.
pub(super) fn accounts_left_out(
    spec: &EndpointSpec,
    subject: &str,
    target: &str,
    accounts: usize,
) -> Option<CaptureLine> {
    let more = accounts.checked_sub(MAX_ACCOUNTS).filter(|more| *more > 0)?;
    Some(CaptureLine {
        endpoint: spec.endpoint.clone(),
        subject: subject.to_owned(),
        target: Some(target.to_owned()),
        status: Status::Skipped,
        expected: Some(more as u64),
        note: Some(format!(
            "left out: at most {MAX_ACCOUNTS} accounts per server are requested \
             one by one"
        )),
        ..CaptureLine::default()
    })
}

/// Notices an account on two pages of JSZ. The order changed between them, so another account may
/// be on neither.
#[derive(Debug, Default)]
pub(super) struct RepeatedAccounts {
    seen: BTreeSet<String>,
    repeated: bool,
}

impl RepeatedAccounts {
    pub(super) fn add_page(&mut self, accounts: &[String]) {
        for id in accounts.iter().filter(|id| !id.is_empty()) {
            self.repeated |= !self.seen.insert(id.clone());
        }
    }

    /// Makes a capture partial if an account came twice.
    pub(super) fn mark(&self, capture: &mut CaptureLine) {
        if self.repeated && capture.status == Status::Ok {
            capture.status = Status::Partial;
            capture.note = Some(Cause::accounts_repeated());
        }
    }
}
