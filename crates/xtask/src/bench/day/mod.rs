//! A day of recordings, as `hindsight collect` makes them with its default profile.
//!
//! Every reply is a copy of a recorded one, with the names, ids, times and counters of a simulated
//! system.

mod form;
mod jetstream;
mod recorded;
mod servers;
mod services;
mod system;
#[cfg(test)]
mod tests;
mod write;

use std::path::Path;
use std::{fs, io};

use nats_hindsight_tests::workers::on_all_cores;

use super::Any;
use super::input::Input;
use system::{INSTANCES, Plan, SERVERS, SERVICES};
use write::Writer;

/// The fixture that servers are copied from. It has one stream with a consumer.
const STREAMS: &str = "streams-in-use";
/// Its server that leads all Raft groups.
const LEADER: &str = "a3";
/// One of its other servers.
const FOLLOWER: &str = "a2";
/// The fixture that service instances and connections are copied from.
const CLIENTS: &str = "jetstream";

/// A recording of so many epochs in `folder`, generated unless it is there already.
pub(super) fn recording(folder: &Path, epochs: usize) -> Any<Input> {
    of_plan(folder, Plan { epochs, streams: 1000, is_mostly_idle: false })
}

/// The same with nine of ten streams idle.
pub(super) fn idle_recording(folder: &Path, epochs: usize) -> Any<Input> {
    of_plan(folder, Plan { epochs, streams: 1000, is_mostly_idle: true })
}

fn of_plan(folder: &Path, plan: Plan) -> Any<Input> {
    let epochs = plan.epochs;
    let (name, kind) = if plan.is_mostly_idle { ("idle", "mostly idle ") } else { ("epochs", "") };
    let description = format!(
        "{epochs} epochs of {SERVERS} servers, {} {kind}streams with a consumer each, and {} service \
         instances",
        plan.streams,
        SERVICES * INSTANCES
    );
    let path = folder.join(format!("{name}-{epochs}"));
    Input::reuse_or_generate(&path, &description, |path| generate(plan, path))
}

/// Writes all epochs, and returns the size of their replies.
fn generate(plan: Plan, folder: &Path) -> Any<u64> {
    fs::create_dir_all(folder)?;
    let writer = Writer::new(plan)?;
    let epochs: Vec<usize> = (0..plan.epochs).collect();
    let sizes = on_all_cores(&epochs, |epoch| writer.write(*epoch, folder));
    Ok(sizes.into_iter().sum::<io::Result<u64>>()?)
}
