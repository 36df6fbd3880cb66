//! Kubernetes objects, and which of them run the servers and services of a system.
//!
//! | module | has |
//! |---|---|
//! | `view` | the objects of all inputs, each once, and the workloads that they form |
//! | `pods` | what follows from the fields of a pod |
//! | `printed` | one pod of all the tables, descriptions and events that show it |
//! | `seen` | the processes and instances that the epochs and logs show |
//! | `join` | the workloads of a system; the others are only counted |

mod join;
mod pods;
mod printed;
mod seen;
mod view;

pub use join::{Joined, Seat, Served, Sure};
pub use nats_hindsight_bundle::platform::{
    Condition, Container, Controller, Event, EventKind, Form, Kind, Meta, Node, Pod, Run, UNNAMED,
    message_with,
};
pub use pods::{bytes_of, digest_of, full_name, is_run_of, ordinal};
pub use seen::{Instance, Process, Seen};
pub use view::{Platform, Workload};
