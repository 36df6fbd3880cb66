//! A healthy system at work, recorded for long: whatever a check finds in it above info is a false alarm.

use std::collections::{BTreeMap, VecDeque};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use serde_json::json;

use crate::client::{Client, Door};
use crate::error::{KitError, Result};
use crate::process::{Process, live_for};
use crate::servers::V2_14;
use crate::services::Service;
use crate::system::System;

/// How long to record, and how often.
#[derive(Clone, Copy, Debug)]
pub struct BusyPlan {
    /// Time between two epochs.
    pub every: Duration,
    /// Number of epochs.
    pub epochs: u64,
}

/// Time to start, and to end.
const LONGER: Duration = Duration::from_mins(5);

/// The pace of the load.
const ROUND: Duration = Duration::from_secs(1);

/// Rounds in which the load goes from a quiet night to a busy noon and back.
const DAY: u64 = 900;

/// Rounds after which instances are added or taken away, as an autoscaler does.
const SCALED: u64 = 300;

/// Rounds after which a client comes and leaves again.
const VISIT: u64 = 60;

/// Rounds after which the batch job runs again, and how many of them it takes.
const BATCH: (u64, u64) = (420, 30);

/// Watchers of the bucket that are connected at any time.
const WATCHERS: usize = 8;

/// Messages of the work queue that are always unprocessed.
const BACKLOG: usize = 300;

/// Runs three servers with streams, watchers and services under changing load, and records them into a folder. The
/// consumer `batch` of `EVENTS` has a client only now and then.
pub fn record_busy(plan: BusyPlan, hindsight: &Path, folder: &Path) -> Result<()> {
    let names = ["a1", "a2", "a3"];
    let epochs = u32::try_from(plan.epochs).unwrap_or(u32::MAX);
    live_for(plan.every.saturating_mul(epochs) + LONGER);
    let system = System::builder().cluster("A", &names, V2_14).jetstream().start()?;
    let mut orders = Service::python("orders", "1.2.0").on(&names).instances(3).start(&system)?;
    let billing = Service::python("billing", "2.0.1").on(&names).instances(2).start(&system)?;
    let mut client = system.client("a1", "APP")?;
    create_streams(&mut client)?;
    let mut collector = collect(&system, plan, hindsight, folder)?;
    let (mut watchers, mut batch) = (VecDeque::new(), None);
    for round in 1.. {
        if let Some(status) = collector.exited() {
            let output = format!("it ended with {status}");
            let failed = KitError::Tool { what: "hindsight collect".to_owned(), output };
            return if status.success() { Ok(()) } else { Err(failed) };
        }
        let requests = usize::try_from(busy(round) / 20).unwrap_or(0) + 1;
        orders.send(&system, "a2", "{}", requests)?;
        orders.send(&system, "a2", "fail", requests / 4)?;
        billing.send(&system, "a3", if round % 7 == 0 { "fail" } else { "{}" }, 1)?;
        if watchers.len() < WATCHERS || round % VISIT == 0 {
            watchers.push_back(watch(&system, round)?);
            watchers.drain(..watchers.len().saturating_sub(WATCHERS)).for_each(|it| it.close());
        }
        if round % BATCH.0 == 1 {
            batch = Some(run_batch(&system)?);
        } else if let Some(job) = batch.take_if(|_| round % BATCH.0 > BATCH.1) {
            job.close();
        }
        work(&mut client, round)?;
        match round % (2 * SCALED) {
            0 => orders.stop(1)?,
            SCALED => orders.start_more(&system, 1)?,
            _ => {}
        }
        if round % VISIT == 0 {
            system.client("a3", "APP")?.subscribe("news.>")?;
        }
        std::thread::sleep(ROUND);
    }
    Ok(())
}

/// Messages of a round: a triangle between 1 and 100.
fn busy(round: u64) -> u64 {
    let hour = round % DAY;
    1 + hour.min(DAY - hour) * 200 / DAY
}

/// A ring buffer that soon is full, a work queue, and a bucket of settings.
fn create_streams(client: &mut Client) -> Result<()> {
    let streams = [
        json!({ "name": "EVENTS", "subjects": ["events.>"], "num_replicas": 3, "max_msgs": 50_000 }),
        json!({
            "name": "WORK", "subjects": ["work.>"], "num_replicas": 3, "retention": "workqueue",
            "max_msgs": 100_000, "discard": "new"
        }),
        json!({
            "name": "KV_settings", "subjects": ["$KV.settings.>"], "num_replicas": 3,
            "max_msgs_per_subject": 5, "allow_direct": true, "discard": "new",
            "max_bytes": 1_048_576
        }),
    ];
    streams.iter().try_for_each(|config| client.add_stream(config).map(drop))?;
    let consumer = json!({ "durable_name": "workers", "ack_policy": "explicit" });
    client.add_consumer("WORK", &consumer)?;
    client.flood("work.parcel", "carry it", BACKLOG)?;
    client.add_consumer("EVENTS", &json!({ "durable_name": "batch", "ack_policy": "none" }))?;
    let reader = json!({ "durable_name": "reader", "ack_policy": "explicit" });
    client.add_consumer("EVENTS", &reader).map(drop)
}

/// A client that watches the bucket, as client libraries do: with an ephemeral push consumer.
fn watch(system: &System, number: u64) -> Result<Door> {
    let (mut client, inbox) = (system.client("a2", "APP")?, format!("watch.{number}"));
    client.subscribe(&inbox)?;
    let config = json!({
        "deliver_subject": inbox, "deliver_policy": "last_per_subject", "filter_subject": "$KV.settings.>",
        "ack_policy": "none", "max_deliver": 1, "mem_storage": true, "num_replicas": 1
    });
    let request = json!({ "stream_name": "KV_settings", "config": config });
    client.jetstream("CONSUMER.CREATE.KV_settings", &request)?;
    keep_reading(client)
}

/// A job that takes all that has gathered, and waits for more until it is closed.
fn run_batch(system: &System) -> Result<Door> {
    let mut client = system.client("a3", "APP")?;
    client.ask("$JS.API.CONSUMER.MSG.NEXT.EVENTS.batch", r#"{"batch":1000000}"#)?;
    keep_reading(client)
}

fn keep_reading(client: Client) -> Result<Door> {
    let door = client.door()?;
    std::thread::spawn(move || client.answer_until_closed(&BTreeMap::new()));
    Ok(door)
}

/// Publishes as much as the time of day asks for, and gets all of the work done.
fn work(client: &mut Client, round: u64) -> Result<()> {
    let count = busy(round);
    for number in 0..count {
        client.store(&format!("events.{}", number % 7), "something happened")?;
        client.store("work.parcel", "carry it")?;
    }
    client.store(&format!("$KV.settings.{}", round % 20), "on")?;
    let count = usize::try_from(count).unwrap_or(0);
    for consumer in [("WORK", "workers"), ("EVENTS", "reader")] {
        for message in client.pull(consumer.0, consumer.1, count)? {
            client.acknowledge(&message)?;
        }
    }
    Ok(())
}

fn collect(system: &System, plan: BusyPlan, hindsight: &Path, folder: &Path) -> Result<Process> {
    let mut command = Command::new(hindsight);
    command.args(["collect", "--system", "busy", "--server", &system.url("a1", "SYS")?]);
    command.args(["--account-server", &system.url("a1", "APP")?]);
    command.args(["--every", &format!("{}ms", plan.every.as_millis())]);
    command.args(["--count", &plan.epochs.to_string(), "--out"]).arg(folder);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    Process::spawn("hindsight collect", &mut command)
}

#[cfg(test)]
mod tests {
    use super::{DAY, busy};

    #[test]
    fn the_load_rises_and_falls() {
        assert_eq!([0, DAY / 2, DAY].map(busy), [1, 101, 1]);
    }
}
