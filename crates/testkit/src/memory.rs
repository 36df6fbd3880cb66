//! Plants a known cause of high memory usage on a real server, and saves its heap profile.

use std::path::Path;

use serde_json::{Value, json};

use crate::client::Client;
use crate::error::{Result, io_at};
use crate::http::fetch;
use crate::natscli::nats_binary;
use crate::ports::free_port;
use crate::scenario::gatherer::Gatherer;
use crate::system::{PATIENCE, System};
use crate::wait::wait_until;

/// The name of the stream or client that holds the memory.
pub const CULPRIT: &str = "CULPRIT";

const SERVER: &str = "n1";

/// Lines that are sent before the server has to catch up. A stream drops messages if too many wait.
const BATCH: usize = 1000;

/// Each takes about 40 MB of heap.
#[derive(Clone, Copy, Debug)]
pub enum Cause {
    /// A long duplicate window on a stream that keeps almost nothing.
    MessageIds,
    /// A file stream with one subject for each message.
    Subjects,
    /// A large memory stream.
    MemoryStream,
    /// A subscriber that does not read.
    SlowClient,
    /// A client that never unsubscribes.
    Subscriptions,
}

/// A server with a planted cause and a harmless client.
pub struct Planted {
    system: System,
    profile: Vec<u8>,
    _clients: [Client; 2],
}

impl Planted {
    /// Starts a server of this version, and plants the cause.
    pub fn start(version: &str, cause: Cause) -> Result<Self> {
        let port = free_port()?;
        // 2.10 stalls publishers once half of `max_pending` is used.
        let settings = format!("prof_port: {port}\nmax_pending: 256MB\nwrite_deadline: \"120s\"");
        let system =
            System::builder().standalone(SERVER, version).jetstream().extra(&settings).start()?;
        let mut client = system.client(SERVER, "APP")?;
        let mut culprit =
            Client::connect_as(&system.login(SERVER, "APP")?, &json!({"name": CULPRIT}))?;
        plant(cause, &mut client, &mut culprit)?;
        // Pools keep their buffers through one garbage collection.
        let collect =
            || wait_until("a profile is taken", PATIENCE, || fetch(port, "/debug/pprof/heap?gc=1"));
        collect()?;
        Ok(Self { profile: collect()?.1, system, _clients: [client, culprit] })
    }

    /// Saves the profile as `heap.prof`, and the replies of the monitoring port beside it.
    pub fn save(&self, folder: &Path) -> Result<()> {
        let write = |name: &str, bytes: &[u8]| {
            std::fs::write(folder.join(name), bytes).map_err(io_at("cannot write to", folder))
        };
        for (endpoint, query) in
            [("varz", ""), ("connz", ""), ("jsz", "?consumers=true&config=true")]
        {
            let (_, reply) = self.system.monitor_bytes(SERVER, &format!("/{endpoint}{query}"))?;
            write(&format!("{endpoint}.json"), &reply)?;
        }
        write("heap.prof", &self.profile)
    }

    /// Runs `nats audit gather` with profiles, and returns the name of the archive in the folder. The tool fails
    /// on streams of a server without a cluster, so this needs a cause without one.
    pub fn gather(&self, folder: &Path) -> Result<String> {
        Gatherer::new(&nats_binary()?, true, folder, folder)?.gather(&self.system, SERVER, 0)
    }
}

fn plant(cause: Cause, client: &mut Client, culprit: &mut Client) -> Result<()> {
    let payload = "x".repeat(8000);
    match cause {
        Cause::MessageIds => {
            let config = json!({"storage": "memory", "max_msgs": 10, "duplicate_window": 3_600_000_000_000_u64});
            fill(client, config, 70, &|id| {
                let headers = format!("NATS/1.0\r\nNats-Msg-Id: {id:0500}\r\n\r\n");
                format!("HPUB data.x {0} {0}\r\n{headers}\r\n", headers.len())
            })
        }
        Cause::Subjects => {
            fill(client, json!({}), 200, &|id| format!("PUB data.{id}.state 0\r\n\r\n"))
        }
        Cause::MemoryStream => fill(client, json!({"storage": "memory"}), 5, &|_| {
            format!("PUB data.x {}\r\n{payload}\r\n", payload.len())
        }),
        Cause::SlowClient => {
            culprit.subscribe("feed")?;
            client.flood("feed", &payload, 5 * BATCH)
        }
        Cause::Subscriptions => {
            let subjects: Vec<String> = (0..70 * BATCH).map(|id| format!("device.{id}")).collect();
            subjects.chunks(BATCH).try_for_each(|batch| culprit.subscribe_all(batch))
        }
    }
}

/// Creates the stream beside a harmless one, and sends it batches of protocol lines.
fn fill(
    client: &mut Client,
    mut config: Value,
    batches: usize,
    line: &dyn Fn(usize) -> String,
) -> Result<()> {
    client.add_stream(&json!({"name": "BYSTANDER", "storage": "memory"}))?;
    client.store("BYSTANDER", "x")?;
    config["name"] = json!(CULPRIT);
    config["subjects"] = json!(["data.>"]);
    client.add_stream(&config)?;
    (0..batches).try_for_each(|batch| {
        client.send(&(batch * BATCH..(batch + 1) * BATCH).map(line).collect::<String>())?;
        client.store("data.x", "")
    })
}
