//! One round of `nats bench`, which leaves its stream and its bucket behind.

use std::path::Path;
use std::process::Command;

use super::running::Running;
use crate::error::Result;
use crate::system::{PATIENCE, System};
use crate::wait::wait_until;

/// The default of 100,000 would saturate a small machine, which then is not healthy.
const MESSAGES: &str = "--msgs=2000";

const JETSTREAM: [&str; 7] = [
    "bench js pub async bench.js --create",
    "bench js pub sync bench.js",
    "bench js ordered",
    "bench js consume",
    "bench js fetch",
    "bench kv put",
    "bench kv get",
];

/// `home` is an empty folder, so that the tool finds no contexts of the current user.
pub(super) fn run(nats: &Path, system: &System, home: &Path) -> Result<()> {
    let start = |server: &str, arguments: &'static str| {
        let mut command = Command::new(nats);
        command.env_clear().env("HOME", home).args(["--server", &system.url(server, "APP")?]);
        Running::start(
            arguments,
            command.args(arguments.split(' ')).args([MESSAGES, "--no-progress"]),
        )
    };
    let subscriber = start("a2", "bench sub bench.core")?;
    wait_until("a1 knows the subscriber of nats bench", PATIENCE, || {
        let routes = system.monitor("a1", "/routez?subs=1").map_err(|error| error.to_string())?;
        if routes.to_string().contains("bench.core") {
            Ok(())
        } else {
            Err("it does not".to_owned())
        }
    })?;
    start("a1", "bench pub bench.core")?.finish()?;
    subscriber.finish()?;
    JETSTREAM.into_iter().try_for_each(|arguments| start("a1", arguments)?.finish())
}
