//! What changed between epochs. The engine follows it in the pass that judges, and `nats-hindsight-changes` presents it.
//!
//! | module | has |
//! |---|---|
//! | `state` | the servers, services, streams and consumers of one epoch |
//! | `facts` | the values of one of them |
//! | `compare` | what differs between two states |
//! | `tracker` | compares each epoch with the one before |
//! | `says` | changes as sentences |

mod compare;
mod facts;
mod says;
mod state;
mod tracker;

pub(crate) use compare::LEADER;
pub use compare::{Change, What, compare};
pub use facts::Facts;
pub(crate) use facts::Served;
pub(crate) use state::columns;
pub use state::{State, Thing};
pub use tracker::DatedChange;
pub(crate) use tracker::Tracker;
