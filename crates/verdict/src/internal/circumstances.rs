//! The typed facts of a claim, from which the engine links, groups and ranks findings.

use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::conf::UserName;
use smol_str::SmolStr;

use super::{Relation, Trouble};
use crate::report::{Sentence, Subject};

/// What a check knows about a finding besides its words.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Circumstances {
    /// Which of the cases of its check it is; empty if the check has only one.
    pub kind: SmolStr,
    /// Its class, if that follows from a message and not from its check.
    pub trouble: Option<Trouble>,
    pub meaning: Option<Meaning>,
    /// The other subjects that are involved.
    pub related: Vec<(Relation, Subject)>,
    /// When the symptom began, if that was before the check could confirm it.
    pub onset: Option<Timestamp>,
    /// The first of the events that a check counted toward its threshold.
    pub counted_since: Option<Timestamp>,
    /// The members of its Raft group that are not heard in the latest epoch.
    pub silent_peers: Vec<SmolStr>,
    /// Whether that group has only one member.
    pub is_single_replica: bool,
    /// Whether its subject is behind a cut link, where it may still work.
    pub is_out_of_sight: bool,
    pub gain: Option<Gain>,
    /// The reason that Kubernetes gives, such as `OOMKilled`.
    pub reason: Option<SmolStr>,
    /// The Kubernetes node that failed or evicted the pod.
    pub lost_node: Option<SmolStr>,
    /// When the process started whose end is reported.
    pub previous_start: Option<Timestamp>,
    /// When the process started that replaced it.
    pub start: Option<Timestamp>,
    /// Whether the cluster that it is about is a single server without a cluster.
    pub is_standalone: bool,
    pub timing: Timing,
    pub bearing: Bearing,
    /// The logins that were rejected, or that a setting makes a server reject.
    pub logins: Option<Logins>,
}

/// Where evidence stands in time. A source without times declares on which side of the dated evidence it belongs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Timing {
    /// A condition that holds throughout, such as a setting. It says what would happen, and can only be a cause.
    Standing,
    #[default]
    Dated,
    /// Something that happened at an unknown time, such as a quoted error. Trouble at any time can be its cause.
    Reported,
}

/// What a finding means for the move to a target release, whichever severity is configured for it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Bearing {
    Blocks,
    #[default]
    Informs,
    /// It matters only after the move.
    Later,
}

/// Some of the logins to a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Logins {
    WithToken,
    Of(Arc<[UserName]>),
    OtherThan(Arc<[UserName]>),
}

/// What the catalogue says of the message behind a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Meaning {
    /// The cause in a few words, for a sentence that has no room for the whole error.
    pub cause: Option<Sentence>,
    pub means: String,
    pub causes: String,
    /// 0 for a symptom with many possible causes, 1 for most messages, and 2 for one that names the cause.
    pub specificity: u8,
}

/// What acting on advice would gain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gain {
    pub amount: u64,
    pub unit: &'static str,
}

impl Circumstances {
    /// The subjects that stand in one relation to that of the finding.
    pub fn related_by(&self, relation: Relation) -> impl Iterator<Item = &Subject> {
        self.related.iter().filter(move |(own, _)| *own == relation).map(|(_, subject)| subject)
    }
}
