//! Where nats-server 2.10 to 2.15 allocates the memory that it keeps.
//!
//! Every name is a prefix. Functions of the server are written without the path of its package.

use super::Use;

/// A stack fits a rule if it fits both lists. An empty list fits every stack.
pub(super) struct Rule {
    pub(super) used_for: Use,
    /// The site of a stack is its innermost function of the server that is not in [`HELPERS`].
    pub(super) sites: &'static [&'static str],
    /// Functions anywhere in the stack.
    pub(super) frames: &'static [&'static str],
}

const fn at(used_for: Use, sites: &'static [&'static str]) -> Rule {
    Rule { used_for, sites, frames: &[] }
}

const fn under(used_for: Use, frames: &'static [&'static str]) -> Rule {
    Rule { used_for, sites: &[], frames }
}

/// These allocate for their callers. The first two are what Go calls the constructors of global pools.
pub(super) const HELPERS: &[&str] = &[
    "init.func",
    "glob..func",
    "copyBytes",
    "copyString",
    "getHeader",
    "(*ipQueue[",
    "newIPQueue[",
    "elastic.",
];

const STORES: &[&str] = &["(*fileStore).", "(*msgBlock).", "(*memStore)."];

/// The first rule that fits decides.
pub(super) const RULES: &[Rule] = &[
    at(
        Use::MessageIds,
        &["(*stream).storeMsgId", "(*stream).rebuildDedupe", "(*stream).purgeMsgIds", "getMsgId"],
    ),
    at(Use::PendingData, &["nbPoolGet", "(*client).queueOutbound"]),
    // Raft logs share the pool of blocks with streams, so the stack does not say who holds a block now.
    at(
        Use::BlockCache,
        &[
            "getMsgBlockBuf",
            "(*msgBlock).load",
            "(*msgBlock).indexCacheBuf",
            "(*msgBlock).writeMsgRecord",
            "(*msgBlock).setupWriteCache",
            "StoreCompression.",
        ],
    ),
    Rule { used_for: Use::Raft, sites: STORES, frames: &["(*raft)."] },
    Rule { used_for: Use::SubjectIndex, sites: &["stree."], frames: STORES },
    Rule { used_for: Use::Deletes, sites: &["avl."], frames: STORES },
    at(Use::MemoryStreams, &["(*memStore).storeRawMsg"]),
    at(
        Use::AckPending,
        &[
            "(*consumer).trackPending",
            "(*consumer).addToRedeliverQueue",
            "(*consumerFileStore).UpdateDelivered",
            "(*consumerFileStore).copyPending",
            "(*consumerMemStore).UpdateDelivered",
            "decodeConsumerState",
            "encodeConsumerState",
        ],
    ),
    at(
        Use::Queues,
        &[
            "(*stream).queueInbound",
            "(*stream).processInboundJetStreamMsg",
            "(*jetStream).apiDispatch",
            "newJSPubMsg",
            "getJSPubMsgFromPool",
        ],
    ),
    Rule {
        used_for: Use::Compression,
        sites: &["(*client).", "(*Server).negotiate"],
        frames: &["github.com/klauspost/compress/", "compress/flate."],
    },
    // This includes their internal subscriptions and clients, so it comes before those of applications.
    under(
        Use::Assets,
        &[
            "(*stream).addConsumer",
            "(*Account).addStream",
            "(*consumer).setLeader",
            "(*stream).setLeader",
            "(*jetStream).createRaftGroup",
        ],
    ),
    at(
        Use::Raft,
        &[
            "(*raft).",
            "(*appendEntry).",
            "decodeAppendEntry",
            "newAppendEntry",
            "newEntry",
            "encodeStreamMsg",
        ],
    ),
    under(
        Use::Monitoring,
        &[
            "(*Server).Connz",
            "(*Server).Subsz",
            "(*Server).Jsz",
            "(*Server).HandleConnz",
            "(*Server).HandleSubsz",
            "(*Server).HandleJsz",
            "(*Server).zReq",
        ],
    ),
    under(
        Use::Subscriptions,
        &[
            "(*Sublist).Insert",
            "(*client).parseSub",
            "(*client).processSub",
            "(*client).processRemoteSub",
            "(*client).processLeafSub",
            "(*client).processGatewayRSub",
        ],
    ),
    at(Use::Mqtt, &["mqtt", "(*mqtt", "(*client).mqtt", "(*Server).mqtt"]),
    at(
        Use::Connections,
        &[
            "(*Server).createClient",
            "(*Server).createWSClient",
            "(*Server).createMQTTClient",
            "(*Server).createLeafNode",
            "(*Server).acceptConnections",
            "(*Server).saveClosedClient",
            "(*client).initClient",
            "(*client).readLoop",
            "(*client).doTLS",
            "(*client).processConnect",
        ],
    ),
];
