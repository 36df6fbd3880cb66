//! The classes of trouble. The table of causes is written in these, so it names no check.

use serde::{Deserialize, Serialize};

macro_rules! troubles {
    ($($class:ident = $name:literal: $description:literal;)+) => {
        /// What is wrong or what happened, whichever check or source of evidence found it.
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum Trouble {
            $(#[serde(rename = $name)] $class,)+
            /// Not declared, or a class of a later release.
            #[default]
            #[serde(other, rename = "other")]
            Other,
        }

        impl Trouble {
            /// All classes that can be declared.
            pub const ALL: &[Self] = &[$(Self::$class),+];

            /// The class with this name.
            pub fn named(name: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|class| class.name() == name)
            }

            /// Its name in files and reports.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$class => $name,)+
                    Self::Other => "other",
                }
            }

            pub const fn description(self) -> &'static str {
                match self {
                    $(Self::$class => $description,)+
                    Self::Other => "",
                }
            }

            pub const fn is_other(&self) -> bool {
                matches!(self, Self::Other)
            }
        }
    };
}

troubles! {
    ServerDown = "server_down": "A server does not answer.";
    Restart = "restart": "A server restarted.";
    RestartLoop = "restart_loop": "A server keeps restarting.";
    NotReady = "not_ready": "A server cannot start or reload, or is slow to start.";
    LoggedError = "logged_error": "A server logged an error that has no class of its own.";
    CpuHigh = "cpu_high": "A server is short of CPU.";
    MemoryHigh = "memory_high": "A server uses more memory than its peers.";
    MemoryLimit = "memory_limit": "A server is near its memory limit.";
    DiskSlow = "disk_slow": "A server waits for its disk.";
    ServerStall = "server_stall": "A server takes seconds to handle a message.";
    FileStoreFull = "file_store_full": "JetStream file storage is exhausted.";
    MemoryStoreFull = "memory_store_full": "JetStream memory storage is exhausted.";
    FileStoreLow = "file_store_low": "JetStream file storage is running out.";
    MemoryStoreLow = "memory_store_low": "JetStream memory storage is running out.";
    StorageGrowth = "storage_growth": "At its present growth, the storage will soon be full.";
    AccountStorage = "account_storage": "An account is at or near its storage limit.";
    StorageReserved = "storage_reserved": "Streams have reserved most of the storage.";
    JetstreamUnhealthy = "jetstream_unhealthy": "JetStream on a server is disabled or cannot write.";
    AssetsUnhealthy = "assets_unhealthy": "Streams or consumers fail the health check of a server.";
    Latency = "latency": "Connections have a high RTT.";
    RouteMissing = "route_missing": "Two servers of a cluster have no route.";
    GatewayDown = "gateway_down": "A gateway is disconnected.";
    LeafDown = "leaf_down": "A leaf node is disconnected.";
    LinkBacklog = "link_backlog": "Data backs up on a route or a gateway.";
    StaleConnection = "stale_connection": "Connections stopped answering pings.";
    ClientPending = "client_pending": "Data backs up for a client.";
    SlowConsumer = "slow_consumer": "A connection could not keep up with its messages.";
    PublisherStalled = "publisher_stalled": "Publishers wait for a slow subscriber.";
    ConnectionLimit = "connection_limit": "A connection limit is reached or near.";
    AcceptFailed = "accept_failed": "A server cannot accept connections, mostly for lack of file descriptors.";
    ClientRejected = "client_rejected": "Clients are refused or disconnected.";
    PermissionDenied = "permission_denied": "Permissions deny what a client does.";
    Churn = "churn": "Clients keep reconnecting.";
    Expiry = "expiry": "A JWT or a certificate expires.";
    AccountBroken = "account_broken": "An account or one of its imports cannot be used.";
    NoLeader = "no_leader": "A stream, a consumer or the meta group is offline or has no leader.";
    LeaderUnknown = "leader_unknown": "The members of a Raft group agree on no leader.";
    LeaderFlapping = "leader_flapping": "A leader changes repeatedly.";
    ReplicaOffline = "replica_offline": "A member of a Raft group is not heard.";
    ReplicaLag = "replica_lag": "A replica is behind its leader.";
    ReplicaCount = "replica_count": "A Raft group has too few or too many members.";
    ReplicaDivergence = "replica_divergence": "Replicas hold different data.";
    RaftSlow = "raft_slow": "A member of a Raft group is slow to apply entries.";
    RaftBacklog = "raft_backlog": "Entries of a Raft group pile up.";
    ApiLoad = "api_load": "The JetStream API gets many requests.";
    ApiBacklog = "api_backlog": "JetStream API requests wait.";
    ApiErrors = "api_errors": "JetStream API requests fail.";
    StreamFull = "stream_full": "A stream is at a limit, and rejects or discards messages.";
    StreamFilling = "stream_filling": "A stream is near such a limit.";
    StreamSize = "stream_size": "A stream holds more or less than its owner expects.";
    Stranded = "stranded": "A stream holds messages that no consumer will take.";
    Sourcing = "sourcing": "A mirror or source does not follow its origin.";
    StreamsLost = "streams_lost": "Streams are gone from a server.";
    MessagesLost = "messages_lost": "A stream lost messages.";
    StoreDamaged = "store_damaged": "Stored data is inconsistent or was repaired.";
    MessagesMissed = "messages_missed": "Messages were removed before a consumer received them.";
    ConsumerAhead = "consumer_ahead": "A consumer is ahead of its stream.";
    NoClient = "no_client": "No client reads a consumer any more.";
    ConsumerStalled = "consumer_stalled": "A consumer cannot deliver.";
    ConsumerBacklog = "consumer_backlog": "A consumer is behind.";
    Redelivery = "redelivery": "Many messages are redelivered.";
    AckFloorStuck = "ack_floor_stuck": "Single messages are never acknowledged.";
    ServiceDown = "service_down": "A service has no instance that answers.";
    ServiceErrors = "service_errors": "A service answers with errors.";
    HighCount = "high_count": "There are very many subjects, subscriptions, connections or consumers.";
    ConsumerLimit = "consumer_limit": "A stream is at or near max_consumers.";
    MixedVersions = "mixed_versions": "Servers or instances run different versions.";
    VersionHistory = "version_history": "Two versions ran side by side.";
    Drift = "drift": "Servers or instances that should be alike differ.";
    Inventory = "inventory": "The system differs from its inventory.";
    Downgrade = "downgrade": "A server was downgraded.";
    Release = "release": "A release has defects or is no longer supported.";
    Reload = "reload": "Servers reloaded their configuration.";
    DomainChange = "domain_change": "The JetStream domain changed.";
    AccountChange = "account_change": "An account was added or removed.";
    StreamEdit = "stream_edit": "A stream was reconfigured or recreated.";
    PeerRemoval = "peer_removal": "A peer was removed from the meta group.";
    PodNotRunning = "pod_not_running": "A pod cannot start or is not ready.";
    ProcessKilled = "process_killed": "Kubernetes or the kernel ended a process.";
    MixedImages = "mixed_images": "Pods run different images under one tag.";
    PodAtRisk = "pod_at_risk": "Pods are set up to be killed or lost together.";
    Security = "security": "Access is less restricted than it should be.";
    Configuration = "configuration": "A setting is wrong or could be better.";
    StartSetting = "start_setting": "The configuration of a server cannot be loaded or started.";
    RouteSetting = "route_setting": "A setting prevents a route.";
    GatewaySetting = "gateway_setting": "A setting prevents a gateway connection.";
    LeafSetting = "leaf_setting": "A setting prevents a leaf node connection.";
    LoginSetting = "login_setting": "A setting makes a server reject valid credentials.";
    StoreSetting = "store_setting": "A setting puts the JetStream store where it does not last.";
    NoLimits = "no_limits": "A stream or an account can grow without limit.";
    StreamDesign = "stream_design": "A stream could be cheaper, faster or safer.";
    Idle = "idle": "An account, a stream or a consumer is not used.";
    ConsumerLeak = "consumer_leak": "Unused consumers accumulate.";
    UnusedReservation = "unused_reservation": "Reserved file storage is not used.";
    Waste = "waste": "Something else is not used.";
    LeaderSkew = "leader_skew": "Leaders are spread unevenly.";
    ConnectionSkew = "connection_skew": "Connections are spread unevenly.";
    SubscriptionSkew = "subscription_skew": "Subscriptions are spread unevenly.";
    StorageSkew = "storage_skew": "Streams are spread unevenly.";
    StorageHotspot = "storage_hotspot": "One server is short of storage that its peers have.";
    RemoteClients = "remote_clients": "Clients are in another cluster than their data.";
    GatewayTraffic = "gateway_traffic": "Much traffic crosses gateways.";
    NoMetaLeader = "no_meta_leader": "A server is not in contact with a meta leader.";
    AcksDenied = "acks_denied": "Permissions deny acks or pull requests.";
    RequestFailed = "request_failed": "A quoted error says that a request got no answer.";
    PullFailed = "pull_failed": "A quoted error says that a pull request got no message.";
    ConnectFailed = "connect_failed": "A quoted error says that a client cannot reach a server.";
    StorageRefused = "storage_refused": "A quoted error says that there is too little file storage for a request.";
    QuotedError = "quoted_error": "A text quotes another error.";
    ConsumerEdit = "consumer_edit": "A consumer was reconfigured or paused.";
    ConsumerDeleted = "consumer_deleted": "A durable consumer was deleted.";
    StreamDeleted = "stream_deleted": "A stream was deleted.";
    Rollout = "rollout": "A new version of a service appeared.";
    Elections = "elections": "A server lost the meta leadership or several others at once.";
    MessageSurge = "message_surge": "The message rate of a stream or an account stepped up.";
    ConnectionSurge = "connection_surge": "The rate of new connections stepped up.";
    ApiSurge = "api_surge": "The rate of JetStream API requests stepped up.";
    LinkCut = "link_cut": "Two servers do not hear each other, while a third hears both.";
    ServerIsolated = "server_isolated": "A server keeps running without contact to its peers.";
    ServerHung = "server_hung": "The process of a server stood still.";
    ServerUnreachable = "server_unreachable": "A server was hung or isolated, and nothing shows which.";
    RollingRestart = "rolling_restart": "Servers were restarted or upgraded one at a time.";
    ScaleOut = "scale_out": "A server was added.";
    ScaleIn = "scale_in": "A server was shut down and removed from the meta group.";
    StepDown = "step_down": "A server gave up some leaderships and kept others, without any sign of trouble.";
    Deployment = "deployment": "A new version of a service replaced the old one without trouble.";
    ReplicaChange = "replica_change": "The number of replicas of a stream was changed.";
}
