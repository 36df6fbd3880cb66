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
    /// A Raft group, as one of its members sees it.
    RaftGroup = RaftGroups;
    /// Another member of that group.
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
        /// Name; `_meta_` for the group that places streams and consumers.
        GROUP: SmolStr = "";
        /// How many members it has, whether they answer or not.
        SIZE: u64 = "size";
        /// How many of them have to agree.
        QUORUM: u64 = "quorum_needed";
        /// The last entry of its log on this server; 0 until there was a first leader.
        LAST_ENTRY: u64 = "pindex";
        /// Since when this server leads it; only the leader tells it.
        LEADER_SINCE: Timestamp = "leader_since", reported [(2, 11, 9)];
        /// Role of this server: `LEADER`, `FOLLOWER`, `CANDIDATE` or `CLOSED`.
        STATE: SmolStr = "state" holds Message;
        /// Id of the leader that this server knows; empty for none.
        LEADER: SmolStr = "leader" or Zero holds Peer;
        /// The last entry that a quorum has stored.
        COMMITTED: u64 = "committed";
        /// The last entry that this server has applied.
        APPLIED: u64 = "applied";
        /// Whether this server is fetching entries that it missed.
        CATCHING_UP: bool = "catching_up" or Zero;
        /// Proposals that wait to be replicated.
        QUEUED_PROPOSALS: u64 = "ipq_proposal_len";
        /// Entries of the leader that wait to be stored.
        QUEUED_ENTRIES: u64 = "ipq_entry_len";
        /// Responses of followers that wait to be processed.
        QUEUED_RESPONSES: u64 = "ipq_resp_len";
        /// Committed entries that wait to be applied.
        QUEUED_APPLIES: u64 = "ipq_apply_len";
        /// How often this server has found itself overrun.
        OVERRUNS: u64 = "overrun_count" or Zero, introduced [(2, 14, 0)];
        /// Bytes of its log on this server.
        WAL_BYTES: u64 = "wal.bytes";
    }
}

/// Columns of [`RaftPeer`].
pub mod peer {
    use super::{RaftPeer, SmolStr, columns};

    columns! { RaftPeer:
        /// Id, which is made from the name.
        ID: SmolStr = "" holds Peer;
        /// Name of its server.
        MEMBER: SmolStr = "name";
    }
}
