//! A killed server and, later, a stopped exporter. The metric `up` misleads about both: it stays 1
//! for the dead server, and falls to 0 for the healthy one.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::json;

use super::{Monitoring, NAMESPACE, exporter, exporter_binary, prometheus_binary};
use crate::client::Client;
use crate::drill::{LOGS, METRICS, TRUTH, start_collector};
use crate::error::{KitError, Result, io_at};
use crate::process::run;
use crate::servers::V2_15;
use crate::system::{PATIENCE, System};
use crate::wait::pause;

const UNTOUCHED: &str = "nats-0";
const KILLED: &str = "nats-1";
const UNSCRAPED: &str = "nats-2";

/// About three quarters of the history, so that the collector has to halve its first slice.
const MAX_SAMPLES: u32 = 8_500;

/// Runs the scenario, which takes three minutes. The folder gets the layout of a drill: the fetched
/// metrics, the server logs, a recording of the time around the kill, and the truth.
pub fn record_outage(hindsight: &Path, folder: &Path) -> Result<()> {
    // Before any server starts, since the first may be missing and the second takes time to build.
    prometheus_binary()?;
    exporter_binary()?;
    let logs = folder.join(LOGS);
    fs::create_dir_all(&logs).map_err(io_at("cannot create", &logs))?;
    let servers = [UNTOUCHED, KILLED, UNSCRAPED];
    let mut system = System::builder().cluster("nats", &servers, V2_15).jetstream().start()?;
    let mut client = application(&system)?;
    let mut monitoring = Monitoring::start(&system, MAX_SAMPLES)?;

    let from = Timestamp::now();
    work(&mut client, 20)?;
    let mut collector =
        start_collector(hindsight, folder, &["--server", &system.url(UNTOUCHED, "SYS")?])?;
    work(&mut client, 8)?;
    let killed = Timestamp::now();
    system.kill(KILLED)?;
    // The application rests while leaders are elected.
    pause(Duration::from_secs(20))?;
    collector.terminate(PATIENCE)?;
    work(&mut client, 25)?;
    let restarted = Timestamp::now();
    system.start(KILLED)?;
    work(&mut client, 40)?;
    let unscraped = Timestamp::now();
    monitoring.stop_exporter(UNSCRAPED)?;
    work(&mut client, 40)?;

    let to = Timestamp::now();
    system.save_logs(&logs)?;
    fetch(&monitoring, from, to, hindsight, folder)?;
    let truth = json!({
        "versions": {
            "nats-server": V2_15,
            "prometheus-nats-exporter": exporter::VERSION,
            "prometheus": monitoring.prometheus.version()?,
        },
        "from": from.to_string(),
        "to": to.to_string(),
        "server_down": { "server": KILLED, "from": killed.to_string(), "to": restarted.to_string() },
        "exporter_down": { "server": UNSCRAPED, "from": unscraped.to_string(), "to": to.to_string() },
    });
    let path = folder.join(TRUTH);
    fs::write(&path, format!("{truth:#}\n")).map_err(io_at("cannot write", &path))
}

fn application(system: &System) -> Result<Client> {
    let mut client = system.client(UNTOUCHED, "APP")?;
    client.add_stream(&json!({ "name": "ORDERS", "subjects": ["orders"], "num_replicas": 3 }))?;
    client
        .add_consumer("ORDERS", &json!({ "durable_name": "billing", "ack_policy": "explicit" }))?;
    Ok(client)
}

/// Publishes and processes one message a second.
fn work(client: &mut Client, seconds: u32) -> Result<()> {
    for _ in 0..seconds {
        client.store("orders", "order")?;
        pause(Duration::from_secs(1))?;
        for message in client.pull("ORDERS", "billing", 1)? {
            client.acknowledge(&message)?;
        }
    }
    Ok(())
}

fn fetch(
    monitoring: &Monitoring,
    from: Timestamp,
    to: Timestamp,
    hindsight: &Path,
    folder: &Path,
) -> Result<()> {
    let (status, _) = monitoring.prometheus.samples_since(from)?;
    if status != 422 {
        let problem = format!("Prometheus should refuse the whole history, but answered {status}");
        return Err(KitError::Protocol(problem));
    }
    let mut command = Command::new(hindsight);
    command.env_clear().current_dir(folder);
    command.args(["collect", "--prometheus", &monitoring.prometheus.url(), "--out", METRICS]);
    command.args(["--match", &format!("namespace=\"{NAMESPACE}\"")]);
    command.args(["--from", &format!("{from:.0}"), "--to", &format!("{to:.0}")]);
    run("hindsight collect --prometheus", &mut command).map(drop)
}
