//! What can cause what. `docs/causes.md` is generated from this table.

use crate::internal::{Relation, Trouble};
#[cfg_attr(
    not(test),
    expect(clippy::enum_glob_use, reason = "the table consists of these names")
)]
use crate::internal::{Relation::*, Trouble::*};

mod settings;

#[doc(hidden)]
pub use settings::{Observed, SETTINGS, setting_explains};

/// Some classes of trouble can cause others, where their subjects are related in one way.
pub struct Link {
    /// In the order in which they are preferred.
    pub causes: &'static [Trouble],
    pub via: Relation,
    /// Empty for every finding that has this relation.
    pub effects: &'static [Trouble],
    /// How soon after the beginning of the cause the effect has to begin. Without it, the two have to overlap.
    pub within_ms: Option<i64>,
}

impl Link {
    const fn within(self, seconds: i64) -> Self {
        Self { within_ms: Some(seconds * 1000), ..self }
    }

    pub fn leads_to(&self, effect: Trouble) -> bool {
        self.effects.is_empty() || self.effects.contains(&effect)
    }
}

const fn link(causes: &'static [Trouble], via: Relation, effects: &'static [Trouble]) -> Link {
    Link { causes, via, effects, within_ms: None }
}

const ANY: &[Trouble] = &[];

const OUT_OF_CONTACT: &[Trouble] = &[ServerIsolated, ServerHung, ServerUnreachable, LinkCut];
const NOT_DRAINING: &[Trouble] = &[NoClient, ConsumerStalled, Redelivery, ConsumerBacklog];
const FILLING: &[Trouble] = &[StreamFull, StreamFilling];

/// For each effect, the first row that finds a cause counts.
pub static LINKS: &[Link] = &[
    // A server or a Raft group is unavailable.
    link(&[NoLeader], Hosts, &[AssetsUnhealthy]),
    link(
        &[FileStoreFull, MemoryStoreFull],
        LimitedBy,
        &[AssetsUnhealthy, JetstreamUnhealthy, LeaderFlapping],
    ),
    link(OUT_OF_CONTACT, Same, &[ServerDown, ServerStall, NoMetaLeader, StaleConnection]),
    link(&[ServerDown, LeafDown], MissingPeer, ANY),
    link(OUT_OF_CONTACT, MissingPeer, ANY),
    link(&[FileStoreFull, MemoryStoreFull, JetstreamUnhealthy], StoppedPeer, ANY),
    link(OUT_OF_CONTACT, StoppedPeer, ANY),
    link(&[JetstreamUnhealthy], MissingPeer, &[Elections]),
    link(&[ReplicaOffline], MetaGroup, &[ReplicaOffline, ReplicaLag, ReplicaCount, NoLeader]),
    link(
        &[NoLeader],
        MetaGroup,
        &[JetstreamUnhealthy, NoMetaLeader, LeaderFlapping, ApiLoad, ApiBacklog, ApiErrors],
    ),
    link(&[LeaderUnknown], MetaGroup, &[JetstreamUnhealthy, NoMetaLeader]),
    link(&[NoLeader], Same, &[LeaderUnknown, ApiBacklog]),
    link(&[NoLeader], Origin, &[Sourcing]),
    link(&[RouteMissing], Implicated, &[StaleConnection, SlowConsumer]),
    link(&[RaftSlow], Same, &[RaftBacklog, ReplicaLag]),
    link(&[ReplicaLag], Implicated, &[ReplicaDivergence]),
    link(
        &[ServerIsolated, LinkCut],
        Peer,
        &[
            RouteMissing,
            NoLeader,
            ReplicaOffline,
            ReplicaLag,
            LeaderUnknown,
            LeaderFlapping,
            Elections,
        ],
    ),
    link(&[GatewayDown, LeafDown], Affects, &[ServerDown, StaleConnection, NoMetaLeader]),
    link(OUT_OF_CONTACT, Peer, &[NoMetaLeader, StaleConnection, LinkBacklog, Elections]),
    link(OUT_OF_CONTACT, Implicated, &[Latency]),
    link(&[AcceptFailed], Same, &[JetstreamUnhealthy, AssetsUnhealthy, StoreDamaged]).within(120),
    link(&[JetstreamUnhealthy, FileStoreFull], Same, &[AssetsUnhealthy, StoreDamaged]).within(60),
    link(&[ServerDown, Restart], Peer, &[NoMetaLeader, ConnectionSurge, ApiSurge]).within(20),
    // A process ends.
    link(&[MemoryLimit], LimitedBy, &[Restart, RestartLoop]),
    link(&[PodNotRunning], Workload, &[ServerDown, RestartLoop, ServiceDown, MixedVersions]),
    link(&[ProcessKilled], Implicated, &[PodNotRunning]),
    link(&[MixedImages], Implicated, &[MixedVersions]),
    link(&[ServerDown], Implicated, &[Churn]),
    link(
        &[Restart, RestartLoop, MixedVersions],
        Implicated,
        &[JetstreamUnhealthy, NoMetaLeader, AssetsUnhealthy, Churn, Inventory],
    ),
    link(&[Restart, RestartLoop, ServerDown], RunsOn, &[MessagesLost, RaftBacklog]),
    link(&[ServiceDown], Implicated, &[Inventory]),
    // Data is lost.
    link(&[Downgrade, AssetsUnhealthy, DomainChange], Implicated, &[StreamsLost]),
    link(&[StreamsLost], RunsOn, &[StreamEdit]),
    link(&[StreamEdit], Implicated, &[Sourcing]),
    link(&[MessagesLost], Implicated, &[StreamSize]),
    link(&[MessagesLost], Stream, &[ConsumerAhead]),
    // A configuration file has a fault. `setting_explains` narrows these rows.
    link(&[StartSetting], Affects, &[NotReady]),
    link(&[RouteSetting], Affects, &[RouteMissing, ClientRejected, LoggedError]),
    link(&[GatewaySetting], Affects, &[GatewayDown]),
    link(&[LeafSetting], Affects, &[LeafDown]),
    link(&[LoginSetting], Affects, &[ClientRejected]),
    link(&[StoreSetting], Affects, &[StreamsLost]),
    // A limit is reached.
    link(&[StreamFull, StreamFilling], LimitedBy, &[Sourcing]),
    link(&[StreamFull, StreamFilling], Stream, &[MessagesMissed]),
    link(&[ConnectionLimit], LimitedBy, &[ClientRejected]),
    link(&[HighCount], Same, &[ConsumerLimit]),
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
    // Somebody changed something.
    link(
        &[StreamEdit],
        Affects,
        &[StreamFull, StreamFilling, MessagesMissed, HighCount, ConsumerLimit],
    )
    .within(120),
    link(&[StreamDeleted], Origin, &[Sourcing]).within(180),
    link(
        &[ConsumerEdit],
        Same,
        &[NoClient, ConsumerStalled, Redelivery, ConsumerBacklog, AckFloorStuck],
    )
    .within(30),
    link(&[ConsumerEdit, ConsumerDeleted], DrainedBy, &[StreamFull, StreamFilling, Stranded])
        .within(120),
    link(&[Rollout], Affects, &[ServiceErrors]).within(120),
    link(&[Rollout], Same, &[ServiceDown]).within(30),
    link(
        &[Reload],
        Affects,
        &[
            PermissionDenied,
            AcksDenied,
            ClientRejected,
            ConnectionLimit,
            ConnectionSurge,
            JetstreamUnhealthy,
        ],
    )
    .within(15),
    link(&[Reload], Implicated, &[ServiceDown]).within(15),
    link(&[Reload], Cluster, &[Drift]).within(15),
    // Load steps up.
    link(
        &[MessageSurge],
        Same,
        &[StreamFull, StreamFilling, StreamSize, ReplicaLag, RaftSlow, RaftBacklog],
    ),
    link(&[MessageSurge], Stream, &[ConsumerBacklog, MessagesMissed]),
    link(
        &[MessageSurge],
        Affects,
        &[
            SlowConsumer,
            ClientPending,
            PublisherStalled,
            LinkBacklog,
            CpuHigh,
            FileStoreFull,
            FileStoreLow,
            MemoryStoreFull,
            MemoryStoreLow,
            StorageGrowth,
            AccountStorage,
        ],
    ),
    link(&[ConnectionSurge], Peer, &[Churn]),
    link(&[ConnectionSurge], Same, &[ConnectionLimit, AcceptFailed]),
    link(&[ApiSurge], Peer, &[ApiLoad, ApiBacklog, ApiErrors]),
    // Messages are not taken, so a queue fills, so its publishers are refused.
    link(&[AcksDenied], Affects, &[NoClient, ConsumerStalled, Redelivery, AckFloorStuck])
        .within(30),
    link(&[NoLeader], Same, NOT_DRAINING),
    link(
        &[ServerDown, ServerIsolated, ServerHung, ServerUnreachable, LinkCut, JetstreamUnhealthy],
        RunsOn,
        NOT_DRAINING,
    )
    .within(15),
    link(&[ConsumerStalled], Same, &[Redelivery]),
    link(NOT_DRAINING, Same, &[MessagesMissed]),
    link(&[Stranded], Same, FILLING),
    link(NOT_DRAINING, DrainedBy, FILLING),
    link(&[StreamFull, NoLeader], PublishesTo, &[ServiceErrors]),
    link(&[StreamDeleted], PublishesTo, &[ServiceErrors]).within(30),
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
    // A client reports an error.
    link(
        &[NoLeader, LeaderUnknown, NoMetaLeader, JetstreamUnhealthy, ApiBacklog],
        Implicated,
        &[RequestFailed],
    ),
    link(&[NoLeader, ConsumerStalled, ConsumerAhead, AcksDenied], Implicated, &[PullFailed]),
    link(
        &[ConnectionLimit, AcceptFailed, RestartLoop, ServerDown, PodNotRunning],
        Implicated,
        &[ConnectFailed],
    ),
    link(
        &[FileStoreFull, StorageReserved, AccountStorage, FileStoreLow],
        Implicated,
        &[StorageRefused],
    ),
    // A consumer cannot work without its stream.
    link(&[NoLeader], Stream, ANY),
    link(&[RollingRestart, ScaleIn, ScaleOut, ReplicaChange, StepDown, Deployment], PartOf, ANY),
];

/// What happens at one moment, and is worth naming before a problem even without a link.
pub const CHANGES: &[Trouble] = &[
    Reload,
    StreamEdit,
    StreamDeleted,
    ConsumerEdit,
    ConsumerDeleted,
    AccountChange,
    DomainChange,
    Rollout,
    Restart,
    PeerRemoval,
    Elections,
    MessageSurge,
    ConnectionSurge,
    ApiSurge,
    RollingRestart,
    ScaleIn,
    ScaleOut,
    ReplicaChange,
    StepDown,
    Deployment,
];

/// The changes that somebody makes to the applications or their permissions.
pub const DELIBERATE: &[Trouble] =
    &[Reload, StreamEdit, StreamDeleted, ConsumerEdit, ConsumerDeleted, Rollout, Deployment];

/// Trouble whose cause often cannot be seen, so that the headline names a deliberate change just before it.
pub const SYMPTOMS: &[Trouble] = &[
    NoClient,
    ConsumerStalled,
    ConsumerBacklog,
    Redelivery,
    ServiceDown,
    ServiceErrors,
    SlowConsumer,
    ClientRejected,
    ApiErrors,
    AccountStorage,
    Sourcing,
    LeafDown,
];

/// The findings that only repeat the trigger which explains them.
pub const RESTATED: &[Trouble] =
    &[ServerDown, RouteMissing, StaleConnection, Restart, PeerRemoval, ApiLoad, Churn];

/// What planned work is expected to bring for a short time. It is empty for everything else.
pub const fn expected_of(work: Trouble) -> &'static [Trouble] {
    match work {
        RollingRestart | ScaleIn => &[
            ServerDown,
            Restart,
            PeerRemoval,
            NotReady,
            MixedVersions,
            NoLeader,
            NoMetaLeader,
            LeaderFlapping,
            ReplicaOffline,
            ReplicaLag,
            ReplicaCount,
            RouteMissing,
            Churn,
            Stranded,
            Latency,
        ],
        ScaleOut => &[NotReady, NoMetaLeader, RouteMissing, Latency],
        StepDown => &[NoLeader, NoMetaLeader, ReplicaLag],
        Deployment => &[MixedVersions],
        ReplicaChange => &[StreamEdit, ReplicaOffline, ReplicaLag, ReplicaCount],
        _ => &[],
    }
}

/// A change that is planned work, unless certain trouble goes with it.
pub struct Uneventful {
    pub change: Trouble,
    pub work: Trouble,
    pub unless: &'static [Trouble],
}

pub const UNEVENTFUL: &[Uneventful] = &[
    Uneventful {
        change: Elections,
        work: StepDown,
        unless: &[
            ServerDown,
            Restart,
            ServerStall,
            ReplicaOffline,
            RouteMissing,
            StaleConnection,
            LeaderFlapping,
            JetstreamUnhealthy,
            DiskSlow,
            CpuHigh,
        ],
    },
    Uneventful { change: Rollout, work: Deployment, unless: &[ServiceDown, ServiceErrors, Drift] },
];

/// The first step for a change that is a finding, once it has caused trouble.
pub const fn how_to_revert(change: Trouble) -> Option<&'static str> {
    match change {
        Reload => {
            Some("compare the configuration with its previous version, correct it and reload again")
        }
        StreamEdit => Some(
            "unless the edit was intended, restore the previous settings. That does not bring back removed messages",
        ),
        _ => None,
    }
}

/// Trouble that applications notice.
pub struct Felt {
    pub trouble: Trouble,
    /// The kind of subject.
    pub subject: &'static str,
    pub kind: Option<&'static str>,
    pub words: &'static str,
}

pub const FELT: &[Felt] = &[
    Felt { trouble: StreamFull, subject: "stream", kind: Some("refuses"), words: "refused writes" },
    Felt {
        trouble: NoLeader,
        subject: "stream",
        kind: None,
        words: "could not be written or read",
    },
    Felt { trouble: ServiceDown, subject: "service", kind: None, words: "did not answer" },
    Felt { trouble: ServiceErrors, subject: "service", kind: None, words: "failed requests" },
];
