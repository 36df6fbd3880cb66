//! Checks on rows. A check declares its columns and judges one row after the other; subjects, silent
//! servers, evidence and details follow from the table.
//!
//! | module | has |
//! |---|---|
//! | `rows`, `process` | how a [`RowCheck`] follows subjects, or the processes of servers, from epoch to epoch |
//! | `outcome` | what a check says: `ok`, a finding, or through `?` that it does not know |
//! | `entries` | every subject that should have a row, and the row that speaks for it |
//! | `server`, `account`, `gateway`, `leaf`, `stream`, `consumer`, `meta` | these subjects in each table |
//! | `jetstream_account`, `account_counters` | accounts with JetStream and their streams; what servers count per account |
//! | `shrinking` | how a stream of each role can be made smaller |
//! | `raft` | the Raft groups of streams, consumers and the meta group |
//! | `folds` | a long time in a few numbers: still, always, share and rising |
//! | `window` | counts within a span of time, however often the system is recorded |
//! | `contributors` | the streams and clients that make up a total |
//! | `storage` | the JetStream storage limits of a server |
//! | `cluster`, `routes` | the servers of a cluster together, and the routes between them |
//! | `clients`, `account_clients`, `user` | the open connections of a server, of an account and of a user |
//! | `ended` | closed connections, and why they ended |
//! | `link`, `programs` | one connection of any kind; clients counted, grouped by program and cited |
//! | `attendance`, `history`, `identity`, `hidden` | who answered now and before, who is who, and why a subject cannot be judged |
//! | `level`, `counter`, `expiry`, `group`, `member`, `followers`, `quorum`, `quorum_findings`, `monitor` | what many checks judge alike |

mod account;
mod account_clients;
mod account_counters;
mod attendance;
mod clients;
mod cluster;
mod consumer;
mod contributors;
mod counter;
mod ended;
mod entries;
mod expiry;
mod folds;
mod followers;
mod gateway;
mod group;
mod hidden;
mod history;
mod identity;
mod jetstream_account;
mod leaf;
mod level;
mod link;
mod member;
mod meta;
pub(crate) mod monitor;
mod neighbours;
mod outcome;
mod process;
mod programs;
mod quorum;
mod quorum_findings;
mod raft;
mod routes;
mod rows;
mod server;
mod shrinking;
mod storage;
mod stream;
#[cfg(test)]
mod tests;
mod user;
mod window;

use nats_hindsight_model::rows::Declared;

pub(crate) use account::{ON_ACCOUNTS, details as account_details, names as account_names};
pub(crate) use account_clients::AccountClients;
pub(crate) use account_counters::{Counted, ON_ACCOUNT_TRAFFIC};
pub(crate) use attendance::YOUNG;
pub(crate) use clients::{Client, ClientLists, Connections};
pub(crate) use cluster::{
    ClusterCheck, ON_CLUSTERS, all_answered, cluster_of, judge_clusters, scan_clusters,
};
pub(crate) use consumer::{
    ON_CONSUMERS, SECOND_LOOK, consumer_clock, idle_ms, is_idle, is_within_ack_wait, unprocessed,
};
pub(crate) use contributors::{FirstSizes, MEMORY_USERS, SUBSCRIBERS, by_filter, with_columns};
pub(crate) use counter::{Counter, HOUR_MS, PER_HOUR, Trouble, TroubleCounter};
pub(crate) use ended::Ended;
pub(crate) use entries::{Entity, Entries, Seen, ToldRow};
pub(crate) use expiry::{CRITICAL_WITHIN, EXPIRING_WITHIN, URGENT_WITHIN, urgency, valid_until};
pub(crate) use folds::{Always, Grown, Rise, Rising, Share, Still};
pub(crate) use gateway::ON_GATEWAYS;
pub(crate) use group::{Grouped, Silent};
pub(crate) use hidden::Hidden;
pub(crate) use history::History;
pub(crate) use identity::Identity;
pub(crate) use jetstream_account::{Domain, ON_JETSTREAM_ACCOUNTS};
pub(crate) use leaf::ON_LEAFS;
pub(crate) use level::{Level, Open};
pub(crate) use link::Link;
pub(crate) use member::SILENT_AFTER;
pub(crate) use meta::{MetaMember, ON_META_GROUPS};
pub(crate) use neighbours::{LISTED_SERVERS, neighbours, per_cluster};
pub(crate) use outcome::{Bad, Gain, Judged, Outcome, report};
pub(crate) use process::scan_processes;
pub(crate) use programs::{Measured, Programs, client_named};
pub(crate) use quorum::{Lead, lost_quorum, quorum, silent_member};
pub(crate) use quorum_findings::{explained, silence};
pub(crate) use raft::ON_RAFT_GROUPS;
pub(crate) use routes::{Mesh, ON_ROUTES, Pair, RouteCheck, scan_routes};
pub(crate) use rows::{scan, scan_both};
pub(crate) use server::{
    ON_CLIENTS, ON_HEALTH, ON_SERVER_LOAD, ON_SERVER_STREAMS, ON_SERVERS, WITHOUT_REPLIES,
};
pub(crate) use shrinking::how_to_shrink;
pub(crate) use storage::{Storage, WITH_STREAMS};
pub(crate) use stream::{ON_STREAMS, member_count, stored_bytes};
pub(crate) use user::{Joined as Users, Login, ON_USERS, USER_COLUMNS, UserCheck, scan_users};
pub(crate) use window::{Events, Excess, Frequency, WINDOW, Window};

use crate::report::Subject;
use crate::verdict::Judging;

/// A check that judges the rows of a table one by one.
///
/// The engine keeps the rows of an epoch until they are judged, so such a check extracts no facts of its own. The
/// cost is that the selected columns of a few epochs are in memory at once.
pub(crate) trait RowCheck: 'static {
    /// The table.
    type Table: Entity;
    /// What it remembers of a subject from epoch to epoch; `()` for nothing.
    type Past: Default + PartialEq + Send + 'static;
    /// The columns that it reads. Those of its own table are its evidence and its details.
    const COLUMNS: &'static [&'static Declared];
    /// Checks that already report the same of a subject.
    const TOLD_BY: &'static [&'static str] = &[];
    /// Whether the row of STATSZ will do for a server without one of VARZ. It has what a server uses and
    /// counts, and no settings.
    const OR_STATSZ: bool = false;
    /// Whether `ok` is said of the time since the epoch before. If the subject was not heard there, it is not
    /// known: what happened in one half of a longer time may be lost in the whole.
    const SINCE_BEFORE: bool = false;
    /// Whether it reads the clients of its servers or accounts ([`Seen::clients`]). A server may have a hundred
    /// thousand, so they are joined only for checks that say so.
    const CLIENTS: bool = false;

    /// Judges a subject. A value that is missing makes the verdict `unknown`: `?` does that.
    fn judge(seen: &Seen<'_, Self::Table>, past: &mut Self::Past, at: &Judging<'_>) -> Judged;

    /// Judges a subject of which no reply tells any more.
    fn judge_lost(
        _: &Subject,
        _: &Entries<Self::Table>,
        _: &mut Self::Past,
        _: &Judging<'_>,
    ) -> Option<Judged> {
        None
    }
}
