//! Columns of Raft groups, from RAFTZ. Without a leader it is the only reply that lists the members of the
//! meta group.

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::column::{columns, types};

types! {
    /// The Raft groups of a server.
    RaftList = RaftLists;
    /// The Raft groups of an account on one server.
    RaftAccount = RaftAccounts;
    /// A Raft group, as one of its peers reports it.
    RaftGroup = RaftGroups;
    /// Another peer of that group.
    RaftPeer = RaftPeers;
}

/// Columns of [`RaftAccount`].
pub mod account {
    use super::{RaftAccount, SmolStr, columns};

    columns! { RaftAccount:
        /// Name.
        ACCOUNT: SmolStr = "";
    }
}

/// Columns of [`RaftGroup`].
pub mod group {
    use super::{RaftGroup, SmolStr, Timestamp, columns};

    columns! { RaftGroup:
        /// Name; `_meta_` for the meta group.
        GROUP: SmolStr = "";
        /// Number of peers, including offline ones.
        SIZE: u64 = "size";
        /// Number of peers that a quorum needs.
        QUORUM: u64 = "quorum_needed";
        /// Index of the last log entry on this server; 0 until the first leader is elected.
        LAST_ENTRY: u64 = "pindex";
        /// When this server became the leader. Only the leader reports it.
        LEADER_SINCE: Timestamp = "leader_since", reported [(2, 11, 9)];
        /// Role of this server: `LEADER`, `FOLLOWER`, `CANDIDATE` or `CLOSED`.
        STATE: SmolStr = "state" holds Message;
        /// Id of the leader that this server knows; empty for none.
        LEADER: SmolStr = "leader" or Zero holds Peer;
        /// Index of the last committed entry.
        COMMITTED: u64 = "committed";
        /// Index of the last entry that this server has applied.
        APPLIED: u64 = "applied";
        /// Whether this server is catching up.
        CATCHING_UP: bool = "catching_up" or Zero;
        /// Length of the proposal queue.
        QUEUED_PROPOSALS: u64 = "ipq_proposal_len";
        /// Length of the queue of append entries from the leader.
        QUEUED_ENTRIES: u64 = "ipq_entry_len";
        /// Length of the queue of responses from followers.
        QUEUED_RESPONSES: u64 = "ipq_resp_len";
        /// Length of the apply queue.
        QUEUED_APPLIES: u64 = "ipq_apply_len";
        /// How often this server has found itself overrun.
        OVERRUNS: u64 = "overrun_count" or Zero, introduced [(2, 14, 0)];
        /// Size of its write-ahead log on this server, in bytes.
        WAL_BYTES: u64 = "wal.bytes" in Bytes;
    }
}

/// Columns of [`RaftPeer`].
pub mod peer {
    use super::{RaftPeer, SmolStr, columns};

    columns! { RaftPeer:
        /// Peer id, which is derived from the server name.
        ID: SmolStr = "" holds Peer;
        /// Name of its server.
        MEMBER: SmolStr = "name";
    }
}
