//! A large log of one server, as it gets with many clients and with `debug` on.

use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::path::Path;

use jiff::SignedDuration;
use jiff::civil::date;
use nats_hindsight_testkit::workspace_root;

use super::Any;
use super::chance::Dice;
use super::input::Input;

/// The log whose start it begins with.
const START: &str = "fixtures/logs/healthy-start/a1.log";

/// Writes the log, with about this many megabytes.
pub(super) fn large(inputs: &Path, megabytes: u32) -> Any<Input> {
    let plan =
        "one server with debug on: 90 % debug lines, 9 % known lines and 1 % unknown warnings";
    Input::reuse_or_generate(
        &inputs.join("server.log"),
        &format!("{plan}, up to {megabytes} MB"),
        |path| {
            let start = std::fs::read_to_string(workspace_root().join(START))?;
            let pid = start.split(' ').next().unwrap_or_default();
            let mut file = BufWriter::new(File::create(path)?);
            file.write_all(start.as_bytes())?;
            let (mut dice, mut time, mut bytes) =
                (Dice::of(0, 0), date(2026, 12, 27).at(0, 0, 0, 0), 0);
            while bytes < u64::from(megabytes) * 1_000_000 {
                time += SignedDuration::from_micros((dice.roll() % 4000).cast_signed());
                let line = format!(
                    "{pid} {} {}\n",
                    time.strftime("%Y/%m/%d %H:%M:%S%.6f"),
                    message(&mut dice)
                );
                file.write_all(line.as_bytes())?;
                bytes += line.len() as u64;
            }
            file.flush()?;
            Ok(0)
        },
    )
}

fn message(dice: &mut Dice) -> String {
    let (kind, id) = (dice.roll() % 100, dice.roll() % 1_000_000);
    let client = format!("10.4.{}.{}:{} - cid:{id}", id % 200, id % 251, 30_000 + id % 30_000);
    let named =
        format!("{client} - \"v1.37.0:go:worker-{}\" - \"APP/user:u{}\"", id % 500, id % 50);
    match kind {
        0 => format!("[WRN] {named} - Unusual delay of {id} ns"),
        1..=3 => format!("[ERR] {client} - authentication error - User \"u{id}\""),
        4..=5 => format!("[INF] {named} - Slow Consumer Detected: MaxPending of 67108864 Exceeded"),
        6..=7 => format!("[ERR] {named} - Publish Violation - Subject \"orders.{id}\""),
        8..=9 => {
            format!("[WRN] JetStream cluster stream 'APP > S{}' has NO quorum, stalled", id % 20)
        }
        10..=39 => format!("[DBG] {client} - Client connection created"),
        40..=69 => format!("[DBG] {named} - Client Ping Timer"),
        _ => format!("[DBG] {named} - Client connection closed: Client Closed"),
    }
}
