//! How the subject of a cause is related to the subject of its effect.

/// Where the cause of a finding may lie, as seen from its subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Relation {
    Same,
    Stream,
    Account,
    MetaGroup,
    MissingPeer,
    StoppedPeer,
    RunsOn,
    Hosts,
    Origin,
    LimitedBy,
    Workload,
    Implicated,
    Cluster,
    Peer,
    DrainedBy,
    PublishesTo,
    PartOf,
    /// The cause states this one, about the subjects that it reaches.
    Affects,
    /// The servers whose logs miss a server. No link follows it.
    MissedBy,
    /// The finding of the check with this code, for [`Claim::explained_by`](crate::report::Claim::explained_by).
    FoundBy(&'static str),
}

impl Relation {
    /// Where the cause lies, in words.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Same => "the same subject",
            Self::Stream => "its stream",
            Self::Account => "its account",
            Self::MetaGroup => "its meta group",
            Self::MissingPeer => "a server that it needs and cannot reach",
            Self::StoppedPeer => "a server that answers, but is silent in its Raft group",
            Self::RunsOn => "a server that it runs on",
            Self::Hosts => "something that runs on it",
            Self::Origin => "a stream that it mirrors or sources",
            Self::LimitedBy => "the server or account whose limit it reached",
            Self::Workload => "the Kubernetes workload of its pods",
            Self::Cluster => "its cluster",
            Self::Peer => "a server of its cluster",
            Self::DrainedBy => "a consumer that has to ack its messages",
            Self::PublishesTo => "a stream of its account, while its errors come from JetStream",
            Self::PartOf => "planned work that is expected to have this effect",
            Self::Affects => "a change or fault that reaches it",
            Self::MissedBy => "a server that misses it",
            Self::Implicated | Self::FoundBy(_) => "a subject that its evidence names",
        }
    }
}
