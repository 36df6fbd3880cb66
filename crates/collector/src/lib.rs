//! Records a running NATS system, epoch by epoch.
//!
//! [`Settings`] say what to record. `connect` makes the connections, `epoch` asks servers and
//! services for the endpoints listed in `table`, `ask` sends one request and collects its answers,
//! and `record` writes them to the snapshot as they were sent. The collector itself reads only a
//! few fields (`peek`), to decide what to ask next and what the next epoch expects
//! (`expectations`). `leaf` keeps replies small enough for leaf connections. Between epochs,
//! `events` listens. `prometheus` fetches the metrics of a time that nobody recorded.

mod access;
mod ask;
mod connect;
mod connections;
mod coverage;
mod dry_run;
mod epoch;
mod events;
mod expectations;
mod http;
mod leaf;
mod peek;
#[doc(hidden)]
pub mod prometheus;
mod record;
mod release;
mod renamed;
mod retention;
mod run;
mod schedule;
mod secret;
mod selection;
mod settings;
mod stop;
mod summary;
mod table;
mod unpack;
mod watch;

pub use access::NoSystemAccess;
pub use connect::{
    Address, AddressError, ConnectError, ConnectionOptions, ConnectionSpec, ContextError, Field,
    Login, OptionsError, Role, Tls, load_context, selected_context,
};
pub use coverage::Coverage;
pub use dry_run::{DryRun, PlannedRequests, Recipients, dry_run};
pub use expectations::ExpectationsError;
pub use http::HttpTarget;
pub use record::{Output, OutputError};
pub use retention::{Keep, Removed};
pub use run::{CollectError, NewRedaction, run, run_redacted};
pub use secret::Secret;
pub use selection::{Profile, Selection, SelectionError};
pub use settings::{Settings, Timing};
pub use summary::EpochSummary;
pub use watch::Watch;

#[doc(hidden)]
pub use crate::renamed::root::*;
