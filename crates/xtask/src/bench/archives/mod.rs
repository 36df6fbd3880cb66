//! An archive of `nats audit gather`, scaled up from a recorded one, the same way every time.
//!
//! A scaled archive has more servers, accounts, streams and connections than the recorded one. Each
//! is a copy of a recorded one with its own names, ids, times and counts.

mod client;
mod list;
mod out;
mod recorded;
mod scale;

use std::path::Path;

use super::Any;
use super::input::Input;
use recorded::Recorded;
use scale::{Scaled, Size};

/// Archive L: 27 servers.
const LARGE: Size = Size { clusters: 9, accounts: 500, streams: 2000, connections: 1610 };

/// Archive L in `folder`, generated unless it is there already.
pub(super) fn large(folder: &Path) -> Any<Input> {
    let Size { clusters, accounts, streams, connections } = LARGE;
    let servers = clusters * recorded::SERVERS.len();
    let plan = format!(
        "{servers} servers, {accounts} accounts, {streams} streams, {connections} connections per \
         server"
    );
    Input::reuse_or_generate(&folder.join("archive-L.zip"), &plan, |path| {
        let composition = Scaled { recorded: &Recorded::load()?, size: LARGE }.write(path)?;
        Ok(composition.values().map(|(_, bytes)| bytes).sum())
    })
}
