//! The rows of the catalogue. Of the forms that match a line, the first one counts.

use nats_hindsight_snapshot::secrets::Content::{Configuration, Protocol, Url};

use super::Folding::{Attempts, Cure, Single, UntilCured};
use super::Normal::{Always, AtRestarts, Never};
use super::{Entry, MINUTE, TOGETHER, connection, server, stderr, supervisor};

macro_rules! catalogue {
    ($($kind:ident $name:literal $normal:ident $folding:ident [$($feeds:literal)*] $means:literal { $($form:expr,)* })*) => {
        /// A kind of line.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[non_exhaustive]
        pub enum Kind { $(#[doc = $means] $kind,)* }

        /// All kinds of line, in the order of [`Kind`].
        pub static CATALOGUE: &[Entry] = &[$(Entry {
            kind: Kind::$kind,
            name: $name,
            means: $means,
            normal: $normal,
            feeds: &[$($feeds),*],
            folding: $folding,
            forms: &[$($form),*],
        },)*];
    };
}

catalogue! {
    // The life of a process
    Start "start" Always Single ["SERVER_008"] "A new process starts." {
        server("Starting nats-server"),
    }
    Banner "banner" Always Single ["SERVER_002" "SKEW_003" "HINT_029" "HINT_030" "HINT_032" "HINT_033"] "The version, name, cluster and id of a process." {
        server("Version:{name}").class("version"),
        server("Name:{name}").class("name"),
        server("ID:{name}").class("id"),
        server("Node:{name}").class("node"),
        server("Git:{name}").class("git"),
        server("Cluster:{name}").class("cluster"),
        server("Cluster name is {name}").class("cluster"),
    }
    ConfigFile "config_file" Always Single ["SERVER_008"] "The configuration file, with its digest from 2.11 on." {
        server("Using configuration file: {_} (sha256:{name})"),
        server("Using configuration file:"),
    }
    Listening "listening" Always Single ["HINT_001"] "A port is open. Peers are recognised by these addresses." {
        server("Listening for {class} connections on {address}"),
    }
    JsLimits "js_limits" Always Single ["CHANGE_002" "CONF_003"] "The limits and the domain of JetStream." {
        server("Max Memory:{name}").class("memory"),
        server("Max Storage:{name}").class("storage"),
        server("Domain:{name}").class("domain"),
    }
    Ready "ready" Always Single ["SERVER_001" "HINT_018"] "The server accepts clients." {
        server("Server is ready"),
    }
    Signal "signal" Always Single ["SERVER_008"] "The process received a signal." {
        server("Trapped \"{class}\" signal"),
    }
    LameDuck "lame_duck" Always Single ["SERVER_008" "HINT_001"] "The server enters lame duck mode." {
        server("Entering lame duck mode"),
    }
    Shutdown "shutdown" Always Single ["SERVER_008" "HINT_001"] "The server shuts down cleanly." {
        server("Initiating Shutdown").class("begun"),
        server("Initiating JetStream Shutdown").class("jetstream"),
        server("Server Exiting").class("done"),
    }
    Interrupted "interrupted" AtRestarts MINUTE [] "A Raft group could not finish its work, because the server is shutting down." {
        server("Failed to install snapshot for {_}: store is closed"),
        server("Failed to install snapshot for {_}: raft: node is closed"),
        server("Error subscribing to forwarded {_}: system account not setup"),
    }
    Fatal "fatal" Never MINUTE ["HINT_018"] "The server cannot go on, and exits. Every line of the level `FTL` is of this kind." {
        server("Can't start {_}").holding(Url),
        server("Can't set system account").holding(Url),
        server("Could not start resolver").holding(Url),
        server("Error listening on {_}port"),
        server("Unable to listen for {_} connections"),
    }
    ConfigRefused "config_refused" Never Single ["HINT_018"] "The configuration is invalid, so the process exits before it logs anything." {
        stderr("nats-server: {text}").holding(Configuration),
    }
    CrashDump "crash_dump" Never MINUTE ["SERVER_008" "HINT_001" "HINT_037"] "The Go runtime ends the process and prints its stacks." {
        stderr("panic: {text}").class("panic"),
        stderr("fatal error: {text}").class("fatal error"),
        stderr("SIGABRT: ").class("SIGABRT"),
        stderr("SIGQUIT: ").class("SIGQUIT"),
        stderr("SIGSEGV: ").class("SIGSEGV"),
        stderr("SIGBUS: ").class("SIGBUS"),
        stderr("SIGILL: ").class("SIGILL"),
        stderr("SIGTRAP: ").class("SIGTRAP"),
    }
    Supervisor "supervisor" AtRestarts Single ["SERVER_008" "HINT_001"] "systemd, the kernel or compose say how the process ended." {
        supervisor("Main process exited, code={class}, status={text}"),
        supervisor("exited with code {text} ").class("exited"),
        supervisor("exited with code {text}").class("exited"),
        supervisor("Killed process ").class("oom"),
        supervisor("A process of this unit has been killed by the OOM killer").class("oom"),
        supervisor("Failed with result 'oom-kill'").class("oom"),
    }
    Reloaded "reloaded" Always Single ["CHANGE_001"] "The configuration was reloaded." {
        server("Reloaded server configuration (sha256:{name})"),
        server("Reloaded server configuration"),
    }
    OptionReloaded "option_reloaded" Always TOGETHER ["CHANGE_001"] "A reload applied an option. Its value is never kept." {
        server("Reloaded: {name} = "),
        server("Reloaded: {name} value is"),
        server("Reloaded: {name}"),
    }
    ReloadRefused "reload_refused" Never MINUTE ["HINT_018"] "A reload failed, and the server runs on with its previous configuration." {
        server("Failed to reload server configuration: {text}").holding(Configuration),
    }
    Rotated "rotated" Always Single [] "The log file was rotated or reopened." {
        server("Rotated log, backup saved as").class("size"),
        server("File log re-open"),
    }
    Advice "advice" Always MINUTE ["CONF_003"] "A remark on the configuration." {
        server("Cluster name was dynamically generated").class("cluster name"),
        server("Plaintext passwords detected"),
        server("Maximum payloads over"),
        server("Temporary storage directory used").class("temporary store"),
        server("Trusted Operators should utilize a System Account"),
        server("Healthcheck: js-enabled deprecated"),
        server("TLS certificate chain and hostname of solicited {_} will not be verified"),
        server("Websocket not configured with TLS"),
        server("Clients that are not using \"TLS Handshake First\""),
    }

    // Links between servers
    LinkOpened "link_opened" Always TOGETHER ["HINT_001" "HINT_013" "CLUSTER_007"] "A route, gateway or leafnode connection was established." {
        server("Route connection created"),
        server("Leafnode connection created for account").class("solicited"),
        server("Leafnode connection created"),
        server("Outbound gateway connection to \"{peer}\"").class("outbound"),
        server("Inbound gateway connection from \"{peer}\"").class("inbound"),
        server("System account connected from {peer}").class("system account"),
    }
    RouteClosed "route_closed" AtRestarts TOGETHER ["HINT_001" "SERVER_012"] "A route closed. To its peers, a kill and a clean exit of a server look the same." {
        server("Router connection closed: {class} - Remote: {peer}"),
        server("Router connection closed: {class} - "),
        server("Router connection closed: {class}"),
    }
    GatewayClosed "gateway_closed" AtRestarts TOGETHER ["CLUSTER_007"] "A gateway connection closed." {
        server("Gateway connection closed: {class} - Remote: {peer}"),
        server("Gateway connection closed: {class} - "),
        server("Gateway connection closed: {class}"),
    }
    LeafClosed "leaf_closed" AtRestarts TOGETHER ["HINT_013"] "A leafnode connection closed." {
        server("Leafnode connection closed: {class} - {_}Remote: {peer}, "),
        server("Leafnode connection closed: {class} - {_}Remote: {peer}"),
        server("Leafnode connection closed: {class} - "),
        server("Leafnode connection closed: {class} account:"),
        server("Leafnode connection closed: {class}"),
    }
    RouteUnreachable "route_unreachable" AtRestarts Attempts ["HINT_001"] "A configured route cannot be connected." {
        server("Error trying to connect to route (attempt {number}): {_}lookup for host \"{peer}\": {text}"),
        server("Error trying to connect to route (attempt {number}): {_}lookup {peer} on {_}: {text}"),
        server("Error trying to connect to route (attempt {number}): {_}lookup {peer}: {text}"),
        server("Error trying to connect to route (attempt {number}): dial tcp {peer}: {text}"),
        server("Error trying to connect to route (attempt {number}): {text}"),
    }
    GatewayUnreachable "gateway_unreachable" AtRestarts MINUTE ["CLUSTER_007"] "A gateway cannot be connected." {
        server("Error connecting to {_} gateway \"{peer}\" {_} at {address} (attempt {number}): {text}"),
        server("Error getting IP for {_} gateway \"{peer}\" {_}): {text}"),
    }
    LeafUnreachable "leaf_unreachable" AtRestarts Attempts ["HINT_013"] "A leaf node cannot connect to its hub." {
        server("Error trying to connect as leafnode to remote server \"{address}\" (attempt {number}): {text}").holding(Url),
    }
    ClusterNameConflict "cluster_name_conflict" Never MINUTE ["CLUSTER_005"] "A route was rejected, because its two servers have different cluster names." {
        server("Rejecting connection, cluster name {text}"),
        server("Route Error {_}Rejecting connection, cluster name {text}"),
        server("cluster name from remote server conflicts"),
    }
    DuplicateName "duplicate_name" Never MINUTE ["CLUSTER_005"] "A connection was rejected, because two servers have the same `server_name`." {
        server("Remote server has a duplicate name: \"{name}\""),
    }
    LinkTls "link_tls" Never MINUTE ["CLUSTER_005" "CLUSTER_007" "HINT_013" "HINT_006"] "The TLS handshake with another server failed." {
        server("TLS route handshake error: {text}").class("route"),
        server("TLS gateway handshake error: {text}").class("gateway"),
        server("TLS leafnode handshake error: {text}").class("leafnode"),
    }
    LinkError "link_error" AtRestarts MINUTE ["CLUSTER_005" "CLUSTER_007" "HINT_013"] "Another server sent an error, or was rejected." {
        connection("Error flushing: {text}").class("flush"),
        server("Route Error {text}").class("route"),
        server("Gateway Error {text}").class("gateway"),
        server("Rejecting connection from gateway \"{peer}\"").class("gateway"),
        server("Failing connection to gateway \"{peer}\"").class("gateway"),
        server("Leafnode Error {text}").class("leafnode"),
        server("Loop detected for leafnode").class("leafnode"),
        server("Leafnode connection dropped {text}. ").class("leafnode"),
    }

    // Clients
    SlowConsumer "slow_consumer" Never MINUTE ["SERVER_004" "ACCOUNTS_002"] "A connection exceeded `max_pending` or `write_deadline`. A client is disconnected." {
        connection("Slow Consumer Detected"),
    }
    SlowLink "slow_link" Never MINUTE ["SERVER_004"] "A route, gateway or leafnode connection is still a slow consumer, or has recovered." {
        connection("Slow Consumer State").class("state"),
        connection("Slow Consumer Recovered").class("recovered"),
    }
    ProducerStalled "producer_stalled" Never MINUTE ["SERVER_013"] "A publisher was stalled, because a subscriber is slow." {
        connection("Producer was stalled for a total of {duration} "),
        connection("Producer was stalled for a total of {duration}"),
        connection("Timed out of fast producer stall ({duration})"),
    }
    AuthFailed "auth_failed" Never MINUTE ["CONN_003" "CLUSTER_005" "CLUSTER_007" "HINT_013"] "A login was rejected." {
        connection("authentication error - Token").holding(Protocol),
        connection("authentication error - {_} \"{name}\""),
        connection("authentication error"),
    }
    Permission "permission" Never MINUTE ["CONN_003"] "A client published or subscribed to a subject that its permissions deny." {
        connection("Publish Violation - {_}Subject \"$JS.ACK.").class("$JS.ACK.>"),
        connection("Publish Violation - {_}Subject \"$JS.API.CONSUMER.MSG.NEXT.").class("$JS.API.CONSUMER.MSG.NEXT.>"),
        connection("Publish Violation - {_}User \"{name}\""),
        connection("Publish Violation"),
        connection("Subscription Violation - {_}User \"{name}\""),
        connection("Subscription Violation"),
    }
    MaxConnections "max_connections" Never MINUTE ["SERVER_011" "CONN_003"] "A client was rejected at `max_connections`." {
        connection("maximum connections exceeded"),
    }
    AccountLimit "account_limit" Never MINUTE ["CONN_003" "ACCOUNTS_001" "ACCOUNTS_006"] "An account has reached its limit of connections, or a client its limit of subscriptions." {
        connection("maximum account active connections exceeded - Account:{account} - ").class("connections"),
        connection("maximum account active connections exceeded - Account:{account}").class("connections"),
        connection("maximum account active connections exceeded").class("connections"),
        connection("maximum subscriptions exceeded").class("subscriptions"),
    }
    BadProtocol "bad_protocol" Never MINUTE ["CONN_003"] "A client sent too much, or something that is not the NATS protocol. Its bytes are never kept." {
        connection("maximum payload exceeded").class("payload"),
        connection("maximum control line exceeded").class("control line").holding(Protocol),
        connection("Client parser ERROR").class("parser").holding(Protocol),
    }
    ClientTls "client_tls" Never MINUTE ["CONN_003"] "The TLS handshake with a client failed. Probes of load balancers end in `EOF` or a reset." {
        connection("TLS handshake error: EOF").class("probe"),
        connection("TLS handshake error: {_}connection reset by peer").class("probe"),
        connection("TLS handshake error: {text}"),
        connection("TLS handshake timeout"),
    }
    AcceptError "accept_error" Never MINUTE ["SERVER_011"] "The server cannot accept connections, usually because it has run out of file descriptors." {
        server("Temporary {_} Accept Error({text}), "),
        server("Client Accept error: {text}"),
    }
    AccountFetch "account_fetch" Never MINUTE ["SERVER_016"] "The resolver did not return the JWT of an account, or took long to." {
        server("Account fetch failed: {text}").class("failed").holding(Url),
        server("Account [{account}] fetch took {duration}").class("slow"),
    }
    ReadLoopSlow "read_loop_slow" Never MINUTE ["HINT_020"] "Processing what one connection had sent took 2 s or more." {
        connection("Readloop processing time: {duration}"),
    }
    HandlerSlow "handler_slow" Never MINUTE ["HINT_020"] "An internal subscription, such as one of the JetStream API, took 2 s or more." {
        connection("Internal subscription on \"{name}\" took too long: {duration}"),
    }

    // JetStream
    MetaLeader "meta_leader" Always Cure ["META_003" "META_006"] "The meta group has a new leader." {
        server("Self is new JetStream cluster metadata leader").class("self"),
        server("JetStream cluster new metadata leader: {peer}/"),
        server("JetStream cluster new metadata leader: {peer}"),
        server("JetStream cluster new remote metadata leader"),
    }
    MetaNoLeader "meta_no_leader" AtRestarts UntilCured ["META_006" "SERVER_014"] "The server knows no meta leader." {
        server("JetStream cluster no metadata leader"),
        server("JetStream has not established contact with a meta leader"),
        server("Waiting for routing to be established"),
        server("Healthcheck failed: \"JetStream has not established contact with a meta leader"),
    }
    Leader "leader" Always Cure ["JETSTREAM_008" "CONSUMER_003"] "This server became the leader of a stream or consumer." {
        server("JetStream cluster new stream leader for '{account} > {stream}'"),
        server("JetStream cluster new consumer leader for '{account} > {stream} > {consumer}'"),
    }
    StreamNoQuorum "stream_no_quorum" Never UntilCured ["JETSTREAM_008" "HINT_005"] "A replica of a stream hears too few of its peers." {
        server("JetStream cluster stream '{account} > {stream}' has NO quorum"),
    }
    ConsumerNoQuorum "consumer_no_quorum" Never UntilCured ["CONSUMER_003" "CONSUMER_001"] "A replica of a consumer hears too few of its peers." {
        server("JetStream cluster consumer '{account} > {stream} > {consumer}' has NO quorum"),
    }
    HealthFailed "health_failed" AtRestarts MINUTE ["SERVER_014" "SERVER_015" "SERVER_016"] "A request to `/healthz` failed, such as a probe of Kubernetes." {
        server("Healthcheck failed: \"JetStream is not current with the meta leader").class("meta"),
        server("Healthcheck failed: \"JetStream is still recovering meta layer").class("meta"),
        server("Healthcheck failed: \"JetStream meta layer {_}error: {text}").class("write_error"),
        server("Healthcheck failed: \"JetStream {_}not enabled").class("off"),
        server("Healthcheck failed: \"JetStream stream '{account} > {stream}' could not be recovered").class("broken"),
        server("Healthcheck failed: \"JetStream stream '{account} > {stream}' write error").class("broken"),
        server("Healthcheck failed: \"JetStream stream '{account} > {stream}' is not current").class("behind"),
        server("Healthcheck failed: \"JetStream consumer '{account} > {stream} > {consumer}' is not current").class("behind"),
        server("Healthcheck failed: \"JetStream account '{account}' could not be resolved").class("account"),
        server("Healthcheck failed: {text}"),
    }
    FallingBehind "falling_behind" AtRestarts UntilCured ["SERVER_015" "SERVER_014"] "A replica has not applied everything that its group has committed." {
        server("Falling behind in health check"),
        server("Quorum paused"),
        server("Leader falling behind, stepping down"),
        server("JetStream is not current with the meta leader").class("meta"),
        server("JetStream stream '{account} > {stream}' is not current"),
        server("JetStream consumer '{account} > {stream} > {consumer}' is not current"),
        server("{number} append entries pending"),
        server("Catchup for stream '{account} > {stream}' resetting first sequence{text}"),
    }
    CaughtUp "caught_up" Always Cure ["SERVER_015"] "A replica has caught up." {
        server("Health check OK, no longer falling behind"),
        server("Quorum resumed"),
        server("Catchup for stream '{account} > {stream}' complete"),
    }
    CatchupFailed "catchup_failed" Never UntilCured ["SERVER_015"] "A replica of a stream could not catch up with its leader." {
        server("Catchup for stream '{account} > {stream}' stalled"),
        server("Catchup for stream '{account} > {stream}' errored{text}"),
        server("Catchup for stream '{account} > {stream}' was aborted{text}"),
    }
    Election "election" AtRestarts MINUTE [] "The leadership of a Raft group changes hands." {
        server("JetStream initiating meta leader transfer"),
        server("JetStream timeout waiting for meta leader transfer"),
        server("Detected another leader with higher term"),
    }
    ReplicaReset "replica_reset" Never MINUTE ["HINT_019"] "The server could not apply the log of a Raft group, or discarded its replica to fetch it again." {
        server("Resetting stream cluster state for '{account} > {stream}'"),
        server("Error applying {_}entries to '{account} > {stream}': {text}"),
        server("Detected stream cluster node skew '{account} > {stream}'"),
        server("Detected bad stream state, resetting '{account} > {stream}'"),
        server("Resetting WAL state"),
    }
    AccountFull "account_full" Never MINUTE ["OPT_ACCT_001"] "A message was rejected, because the account has used up its JetStream quota." {
        server("JetStream {_}resource limits exceeded for account: \"{account}\""),
        server("JetStream account limits exceeded for '{account}'"),
    }
    ServerFull "server_full" Never MINUTE ["JETSTREAM_016" "JETSTREAM_007"] "A message was rejected at `max_file_store` or `max_memory_store`. Servers say which from 2.12 on." {
        server("JetStream resource limits exceeded for server"),
        server("JetStream {class} resource limits exceeded for server"),
    }
    JsDisabled "js_disabled" Never MINUTE ["SERVER_014"] "The server turns off JetStream until it is restarted." {
        server("JetStream out of {_}will be DISABLED").class("it ran out of storage"),
        server("JetStream being DISABLED").class("it was removed from the cluster"),
        server("File system permission denied").class("the file system denied a write"),
        server("Filesystem permission denied").class("the file system denied a write"),
    }
    WriteError "write_error" Never MINUTE ["SERVER_014"] "A write to a stream or a Raft log failed." {
        server("Critical write error: {text}"),
        server("JetStream failed to store a msg on stream '{account} > {stream}': {text}"),
        server("JetStream stream '{account} > {stream}' critical write error: {text}"),
        server("JetStream consumer '{account} > {stream} > {consumer}' critical write error: {text}"),
        server("JetStream cluster meta group critical write error: {text}"),
    }
    ApiDropped "api_dropped" Never MINUTE ["JETSTREAM_005"] "The queue of the JetStream API was full, and its requests were dropped." {
        server("JetStream API {_}limit reached, dropping {number} "),
        server("Routed JS API {_}limit reached, dropping {number} "),
    }
    IngestDropped "ingest_dropped" Never MINUTE ["HINT_020"] "Messages arrived faster than a stream could store them, and were dropped." {
        server("Dropping messages due to excessive stream ingest rate on '{account}' > '{stream}'"),
    }
    MetaSnapshotSlow "meta_snapshot_slow" AtRestarts MINUTE ["META_004"] "A snapshot of the meta group was taken, with its duration if it was blocking or slow." {
        server("Metalayer {_}took {duration} "),
        server("Metalayer "),
    }
    Restored "restored" Always Single ["HINT_019" "SERVER_015"] "A stream was restored from disk at startup." {
        server("Restored {number} messages for stream '{account} > {stream}'"),
    }
    IndexRebuilt "index_rebuilt" AtRestarts MINUTE ["HINT_019"] "The index of a file store did not match its blocks. That is normal after a kill, but not after a clean shutdown." {
        server("Stream state outdated"),
        server("Stream state detected prior state"),
        server("Recovering stream state from index errored"),
    }
    StoreCorrupt "store_corrupt" Never MINUTE ["HINT_019"] "A block of a file store, a Raft log or a snapshot is corrupt." {
        server("indexCacheBuf corrupt"),
        server("loadBlock error"),
        server("Corrupt WAL"),
        server("Snapshot corrupt"),
        server("Stream state checksum did not match"),
    }
    NotRecovered "not_recovered" Never MINUTE ["SERVER_015"] "A stream or consumer could not be restored at startup." {
        server("Stream metafile \"{_}jetstream/{account}/streams/{stream}/{_}checksums do not match").class("the checksum of its metadata does not match"),
        server("Stream metafile {_}checksums do not match").class("the checksum of its metadata does not match"),
        server("Missing stream metafile for \"{_}jetstream/{account}/streams/{stream}/").class("its metadata is missing"),
        server("Missing stream metafile").class("its metadata is missing"),
        server("Error recreating stream \"{stream}\": {text}").class("it could not be recreated"),
        server("Error decrypting our").class("its metadata cannot be decrypted"),
        server("Detected unsupported stream '{account} > {stream}'").class("it needs a newer server"),
        server("Detected unsupported consumer '{account} > {stream} > {consumer}'").class("it needs a newer server"),
    }
    OrphanRemoved "orphan_removed" Never MINUTE ["HINT_019"] "The server deleted a stream or consumer that the meta group does not assign to it." {
        server("Detected orphaned stream '{account} > {stream}'"),
        server("Detected orphaned {_}consumer '{account} > {stream} > {consumer}'"),
    }
    ConsumerAhead "consumer_ahead" Never MINUTE ["CONSUMER_005"] "A consumer is at a sequence that its stream has not reached." {
        server("JetStream consumer '{account} > {stream} > {consumer}' {_}past last stream sequence"),
        server("Detected consumer '{account} > {stream} > {consumer}' {_}is ahead of stream"),
    }
    SourceFailed "source_failed" AtRestarts MINUTE ["HINT_010" "HINT_031"] "A mirror or source could not create its consumer, or could not store a message." {
        server("JetStream error response for stream {stream} create source consumer {_}: {text}"),
        server("JetStream error response for {_}: {text}"),
        server("Error processing inbound {_} for '{account}' > '{stream}': {text}"),
    }

    // Everything else
    Other "other" Never MINUTE ["HINT_035"] "Any other warning or error that the catalogue of messages explains." {}
    Unknown "unknown" Never MINUTE ["HINT_035"] "A warning or error that the catalogue of messages lacks. Its cause may be known." {}
}
