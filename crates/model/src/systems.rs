//! Groups epochs by the system they recorded, puts them in order, and divides them into tracks, one
//! for each collector.
//!
//! A configured label names a system. A default label, the host of a URL, says little: epochs that
//! share a server id are of one system under any default label, and epochs without a common server
//! are of two systems even under one label. Otherwise twenty edge sites recorded as `localhost`
//! would look like one cluster that upgrades and rolls back all the time.

mod candidate;
mod labels;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::census::Census;
use crate::order::Order as _;
use candidate::Candidate;

#[doc(hidden)]
pub use crate::renamed::systems::*;

/// The fields of an epoch that show which system it recorded.
#[derive(Clone, Debug)]
pub struct Identity {
    /// Label of the system.
    pub label: String,
    /// Whether the label was configured.
    pub label_set: bool,
    /// Id of the collector.
    pub collector: String,
    /// Place in the collector's run.
    pub sequence: u64,
    /// Start of the epoch.
    pub start: Timestamp,
    /// UUID of the epoch.
    pub uuid: String,
    /// Server processes that answered.
    pub servers: Arc<[Process]>,
}

/// A server process, with the fields that distinguish systems.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Process {
    /// Server id.
    pub id: SmolStr,
    /// Cluster and seat.
    pub seat: (SmolStr, SmolStr),
    /// Start of the process.
    pub start: Option<Timestamp>,
}

/// The epochs of one system in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct System {
    /// Label, with a number from the second system of that label on.
    pub label: String,
    /// Epochs, as positions in the list of identities, each with its track.
    pub epochs: Vec<(usize, usize)>,
    /// Ids of the collectors, by track.
    pub tracks: Vec<String>,
}

/// The server processes of a census.
pub fn processes(census: &Census) -> Vec<Process> {
    census
        .servers
        .values()
        .map(|server| Process {
            id: server.id.clone(),
            seat: (
                server.cluster.clone().unwrap_or_default(),
                server.seat().unwrap_or(&server.id).to_owned(),
            ),
            start: server.start.as_ref().map(|start| start.value),
        })
        .collect()
}

/// Groups epochs by system. Problems are returned as kind and text.
pub fn group(identities: &[Identity]) -> (Vec<System>, Vec<(&'static str, String)>) {
    let labels = labels::merge(identities);
    let mut order: Vec<usize> = (0..identities.len()).collect();
    order.order_by(|a, b| identities[*a].order().cmp(&identities[*b].order()));
    let mut candidates: BTreeMap<&str, Vec<Candidate>> = BTreeMap::new();
    for index in order {
        let of_label = candidates.entry(labels[index].as_str()).or_default();
        candidate::assign(of_label, identities, index);
    }
    let mut systems = Vec::new();
    let mut problems = Vec::new();
    for (label, of_label) in candidates {
        for (number, candidate) in of_label.into_iter().enumerate() {
            let name =
                if number == 0 { label.to_owned() } else { format!("{label} ({})", number + 1) };
            if number > 0 {
                let text = format!(
                    "epochs labelled {label} come from different systems, which share no server; \
                     one of them is shown as {name}; name each with `hindsight collect --system`"
                );
                problems.push(("several_systems", text));
            }
            systems.push(candidate.into_system(name, identities));
        }
    }
    (systems, problems)
}

impl Identity {
    /// The key by which epochs are sorted.
    fn order(&self) -> (Timestamp, u64, &str, &str) {
        (self.start, self.sequence, &self.collector, &self.uuid)
    }
}
