//! Logins as users of the `nats` tool have them: they work or are refused by name, and no output
//! contains them.

mod certificates;
mod environment;
mod first_try;
mod mock;
mod old_snapshots;
mod permissions;
mod planted;
mod references;
mod user;
