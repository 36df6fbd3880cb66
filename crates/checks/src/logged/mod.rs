//! How checks judge server logs. Each rule is a function that its check names with `Scan::and_logs`.
//!
//! | module | has the rules on |
//! |---|---|
//! | `restarts`, `startup`, `versions`, `changes` | restarts and loops, starts that fail or are slow, versions and reloads |
//! | `stacks`, `crashes`, `defects`, `releases` | goroutine dumps, and what the release data knows of a crash, a message or a version |
//! | `absences` | servers that their peers miss |
//! | `quorum`, `meta` | Raft groups without a leader |
//! | `links` | routes, gateways and leaf nodes |
//! | `clients`, `stalls` | slow consumers, rejected clients, and handling that takes seconds |
//! | `health`, `storage`, `temporary_store` | JetStream on one server: failed health checks, and full, damaged or temporary stores |
//! | `messages` | all other warnings and errors, by the catalogue of messages |
//!
//! `ends` and `peers` find out how a process ended and who is behind an address, and `kit` has what all rules share.
//! Silence proves nothing: a server writes no heartbeat, and the log of a killed one ends like that of an idle one.

pub(crate) mod absences;
pub(crate) mod changes;
pub(crate) mod clients;
mod crashes;
mod defects;
mod ends;
pub(crate) mod health;
pub(crate) mod kit;
pub(crate) mod links;
pub(crate) mod messages;
pub(crate) mod meta;
mod peers;
pub(crate) mod quorum;
pub(crate) mod releases;
pub(crate) mod restarts;
pub(crate) mod stacks;
pub(crate) mod stalls;
pub(crate) mod startup;
pub(crate) mod storage;
pub(crate) mod temporary_store;
pub(crate) mod versions;
