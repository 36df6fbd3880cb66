//! The kinds of drill. A step injects something, waits until it has taken effect, and says which
//! roots of a report would name it truly.

mod applications;
mod changes;
mod network;
mod routine;
mod servers;
mod storage;

use std::time::Duration;

use super::stage::Stage;
use super::truth::{Fault, Subject};
use super::workload::worker;
use crate::error::Result;

type Step = fn(&mut Stage) -> Result<Fault>;

/// An incident, a pair of independent faults, or a routine operation.
#[derive(Debug)]
pub struct Kind {
    /// Its name on the command line.
    pub name: &'static str,
    pub(super) steps: &'static [Step],
    pub(super) needs: Needs,
    pub(super) routine: bool,
    /// The least time from the injection to the end of the recording.
    pub(super) duration: Duration,
}

/// What a kind requires of the system.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Needs {
    Nothing,
    Servers(usize),
    OlderRelease,
    Volumes,
    Proxies,
    Gateway,
    Leaf,
}

impl Kind {
    const fn incident(name: &'static str, steps: &'static [Step]) -> Self {
        Self {
            name,
            steps,
            needs: Needs::Nothing,
            routine: false,
            duration: Duration::from_secs(65),
        }
    }

    const fn routine(name: &'static str, steps: &'static [Step]) -> Self {
        Self { routine: true, ..Self::incident(name, steps).lasts(40) }
    }

    const fn needs(self, needs: Needs) -> Self {
        Self { needs, ..self }
    }

    const fn lasts(self, seconds: u64) -> Self {
        Self { duration: Duration::from_secs(seconds), ..self }
    }
}

const PAIRS: &[Kind] = &[
    Kind::incident("killed-and-bad-rollout", &[servers::killed, changes::bad_rollout]),
    Kind::incident("limit-and-worker-gone", &[changes::limit_edited, applications::worker_gone])
        .lasts(140),
    Kind::incident("service-gone-and-flood", &[applications::service_gone, applications::flood]),
];

/// All kinds of drill.
pub fn kinds() -> Vec<&'static Kind> {
    let groups = [
        PAIRS,
        applications::KINDS,
        routine::KINDS,
        network::KINDS,
        storage::KINDS,
        changes::KINDS,
        servers::KINDS,
    ];
    groups.into_iter().flatten().collect()
}

fn on_server(name: &str) -> [Subject; 1] {
    [Subject::new("server", name)]
}

fn on_stream(name: &str) -> [Subject; 1] {
    [Subject::new("stream", name)]
}

fn on_service(name: &str) -> [Subject; 1] {
    [Subject::new("service", name)]
}

fn on_consumer_of(stream: &str) -> [Subject; 1] {
    [Subject::new("consumer", &worker(stream))]
}

fn on_account() -> [Subject; 1] {
    [Subject::new("account", "APP")]
}
