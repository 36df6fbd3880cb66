//! What can cause what. `docs/causes.md` is generated from this table.

use crate::internal::{Relation, Trouble};
#[expect(clippy::enum_glob_use, reason = "the table consists of these names")]
use crate::internal::{Relation::*, Trouble::*};

/// Some classes of trouble can cause others, where their subjects are related in one way.
pub struct Link {
    /// In the order in which they are preferred.
    pub causes: &'static [Trouble],
    pub via: Relation,
    /// Empty for every finding that has this relation.
    pub effects: &'static [Trouble],
}

impl Link {
    pub fn leads_to(&self, effect: Trouble) -> bool {
        self.effects.is_empty() || self.effects.contains(&effect)
    }
}

const fn link(causes: &'static [Trouble], via: Relation, effects: &'static [Trouble]) -> Link {
    Link { causes, via, effects }
}

const ANY: &[Trouble] = &[];

/// For each effect, the first row that finds a cause counts.
pub static LINKS: &[Link] = &[
    // A server or a Raft group is unavailable.
    link(&[NoLeader], Hosts, &[AssetsUnhealthy]),
    link(
        &[FileStoreFull, MemoryStoreFull],
        LimitedBy,
        &[AssetsUnhealthy, JetstreamUnhealthy, LeaderFlapping],
    ),
    link(&[ServerDown, LeafDown], MissingPeer, ANY),
    link(&[FileStoreFull, MemoryStoreFull, JetstreamUnhealthy], StoppedPeer, ANY),
    link(&[ReplicaOffline], MetaGroup, &[ReplicaOffline, ReplicaLag, ReplicaCount, NoLeader]),
    link(
        &[NoLeader],
        MetaGroup,
        &[JetstreamUnhealthy, LeaderFlapping, ApiLoad, ApiBacklog, ApiErrors],
    ),
    link(&[LeaderUnknown], MetaGroup, &[JetstreamUnhealthy]),
    link(&[NoLeader], Same, &[LeaderUnknown, ApiBacklog]),
    link(&[NoLeader], Origin, &[Sourcing]),
    link(&[RouteMissing], Implicated, &[StaleConnection, SlowConsumer]),
    link(&[RaftSlow], Same, &[RaftBacklog, ReplicaLag]),
    link(&[ReplicaLag], Implicated, &[ReplicaDivergence]),
    // A process ends.
    link(&[MemoryLimit], LimitedBy, &[Restart, RestartLoop]),
    link(&[PodNotRunning], Workload, &[ServerDown, RestartLoop, ServiceDown, MixedVersions]),
    link(&[ProcessKilled], Implicated, &[PodNotRunning]),
    link(&[MixedImages], Implicated, &[MixedVersions]),
    link(&[ServerDown], Implicated, &[Churn]),
    link(
        &[Restart, RestartLoop, MixedVersions],
        Implicated,
        &[JetstreamUnhealthy, AssetsUnhealthy, Churn, Inventory],
    ),
    link(&[Restart, RestartLoop, ServerDown], RunsOn, &[MessagesLost, RaftBacklog]),
    link(&[ServiceDown], Implicated, &[Inventory]),
    // Data is lost.
    link(&[Downgrade, AssetsUnhealthy, DomainChange], Implicated, &[StreamsLost]),
    link(&[StreamsLost], RunsOn, &[StreamEdit]),
    link(&[StreamEdit], Implicated, &[Sourcing]),
    link(&[MessagesLost], Implicated, &[StreamSize]),
    link(&[MessagesLost], Stream, &[ConsumerAhead]),
    // A limit is reached.
    link(&[StreamFull, StreamFilling], LimitedBy, &[Sourcing]),
    link(&[StreamFull, StreamFilling], Stream, &[MessagesMissed]),
    link(&[ConnectionLimit], LimitedBy, &[ClientRejected]),
    link(&[Expiry], Implicated, &[AccountBroken, ClientRejected]),
    link(&[MemoryStoreLow], Same, &[MemoryHigh]),
    link(&[CpuHigh], Implicated, &[Latency]),
    link(&[CpuHigh], Same, &[Latency]),
    // A client does not keep up.
    link(&[ClientPending], Same, &[PublisherStalled]),
    link(&[ClientPending], Implicated, &[SlowConsumer]),
    link(&[SlowConsumer], Implicated, &[PublisherStalled]),
    link(&[SlowConsumer], RunsOn, &[SlowConsumer, ServiceDown]),
    link(&[ConsumerStalled], Same, &[ConsumerBacklog]),
    link(&[Stranded], Implicated, &[AckFloorStuck]),
    link(&[Stranded], Same, &[AckFloorStuck]),
    // Advice goes with what would be acted on first.
    link(&[ServerDown, Restart, RestartLoop, MemoryLimit, MixedVersions], Hosts, &[PodAtRisk]),
    link(&[UnusedReservation], Same, &[StorageReserved]),
    link(&[StorageGrowth], RunsOn, &[NoLimits]),
    link(&[FileStoreFull, FileStoreLow], Same, &[StorageHotspot]),
    link(&[StorageHotspot], Same, &[StorageSkew]),
    link(&[ConsumerLeak], Implicated, &[Idle]),
    link(&[Idle], Stream, &[Idle]),
    link(&[Idle], Account, &[Idle]),
    link(&[Idle], Origin, &[Idle]),
    link(&[Idle], Same, &[StreamDesign, NoLimits]),
    link(&[LeaderSkew], RunsOn, &[LeaderSkew]),
    link(&[ConnectionSkew], RunsOn, &[ConnectionSkew]),
    link(&[ConnectionSkew], Same, &[SubscriptionSkew]),
    link(&[RemoteClients, GatewayTraffic], Account, &[RemoteClients]),
    link(&[RemoteClients], Same, &[GatewayTraffic]),
    // A consumer cannot work without its stream.
    link(&[NoLeader], Stream, ANY),
];
