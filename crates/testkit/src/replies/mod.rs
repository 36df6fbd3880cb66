//! Verbatim replies of every endpoint of one server version, for the tests of the wire structs.
//!
//! The kit fills a small system of that version with streams and consumers and requests every
//! endpoint. Then it stops one follower of a replicated stream, and then the other. With that the
//! meta group loses its quorum. A second system is in operator mode.

mod asked;
mod contents;
mod operator;

use std::fs;
use std::path::Path;
use std::time::Duration;

use serde::Serialize;
use serde_json::Value;

use self::asked::{Ask, Get};
use self::contents::LEADER;
use crate::error::{KitError, Result, io_at};
use crate::scenario::privacy;
use crate::system::{PATIENCE, System};
use crate::wait::wait_until;

pub use self::operator::record_operator_replies;

/// A leader notices a lost quorum after some ten seconds, and the meta group even later.
const LOSS_LIMIT: Duration = Duration::from_mins(1);

/// The requests and replies of one version: `asked.json` beside the replies.
#[derive(Debug, Clone, Serialize)]
pub struct RecordedReplies {
    /// Version of every server of the system.
    pub version: String,
    /// How to record them again.
    pub command: String,
    /// In the order of the requests.
    pub replies: Vec<RecordedReply>,
}

/// One request and where its reply is.
#[derive(Debug, Clone, Serialize)]
pub struct RecordedReply {
    /// The file, below the folder of the version; absent without a reply.
    pub file: Option<String>,
    /// The server that got the request.
    pub server: String,
    /// The subject, with `<id>` for the server's id; or the path and query at the monitor port.
    pub asked: String,
    /// The payload of the request.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub request: String,
    /// 503 for *no responders*; always present over HTTP.
    pub status: Option<u16>,
    /// Size of the reply before compression.
    pub bytes: usize,
}

/// Records the replies of one version into `<folder>/<version>`. The folder is replaced only after
/// everything has worked, and with it the replies of operator mode.
pub fn record_replies(version: &str, folder: &Path) -> Result<RecordedReplies> {
    let mut system = contents::plan(version).start()?;
    let clients = contents::fill(&system)?;
    let mut recorder = Recorder::default();
    record_whole_system(&system, &mut recorder)?;
    record_losses(&mut system, &mut recorder)?;
    drop(clients);
    let recorded = RecordedReplies {
        version: version.to_owned(),
        command: format!("cargo xtask record-replies {version}"),
        replies: recorder.replies,
    };
    publish(&recorded, &recorder.files, &folder.join(version))?;
    Ok(recorded)
}

/// While everything runs, sends each request to a server whose reply is not empty.
fn record_whole_system(system: &System, recorder: &mut Recorder) -> Result<()> {
    recorder.ask_all(system, LEADER, asked::OF_THE_LEADER)?;
    recorder.ask_all(system, "a2", asked::OF_A_FOLLOWER)?;
    let hub = server_with(system, "/leafz", |leafz| !leafz["leafs"][0].is_null())?;
    recorder.ask_all(system, &hub, asked::OF_THE_HUB)?;
    let inbound = server_with(system, "/gatewayz", |gatewayz| {
        !gatewayz["inbound_gateways"]["B"][0].is_null()
    })?;
    recorder.ask_all(system, &inbound, asked::OF_AN_INBOUND_GATEWAY)?;
    let meta = system.monitor(LEADER, "/jsz")?["meta_cluster"]["leader"].clone();
    recorder.ask_all(system, meta.as_str().unwrap_or_default(), asked::OF_THE_META_LEADER)?;
    recorder.get_all(system, LEADER, asked::OVER_HTTP)?;
    recorder.get_all(system, "leaf1", asked::OF_THE_LEAF)
}

/// Finds a server of the first cluster that has the wanted data. The servers choose it by chance.
fn server_with(system: &System, path: &str, has: impl Fn(&Value) -> bool) -> Result<String> {
    for server in system.names().into_iter().filter(|name| name.starts_with('a')) {
        if has(&system.monitor(server, path)?) {
            return Ok(server.to_owned());
        }
    }
    Err(KitError::Protocol(format!("no server has the wanted data at {path}")))
}

/// Stops one follower, then two more servers, and sends the leader its requests after each step.
fn record_losses(system: &mut System, recorder: &mut Recorder) -> Result<()> {
    system.stop("a3")?;
    wait_until("the leader sees that a3 has left", PATIENCE, || {
        let orders = orders(system)?;
        let peers = orders["cluster"]["replicas"].as_array().cloned().unwrap_or_default();
        let left = peers.iter().any(|peer| peer["name"] == "a3" && peer["offline"] == true);
        if left && orders["cluster"]["leader"] == LEADER {
            return Ok(());
        }
        Err(orders["cluster"].to_string())
    })?;
    recorder.ask_all(system, LEADER, asked::ONE_DOWN)?;
    // With a server of the other cluster the meta group loses its quorum too: two of five are left.
    system.stop("b2")?;
    system.stop("a2")?;
    wait_until("neither group has a leader", LOSS_LIMIT, || {
        let jsz = system.monitor(LEADER, "/jsz").map_err(|error| error.to_string())?;
        let orders = orders(system)?;
        let leaders = [&jsz["meta_cluster"]["leader"], &orders["cluster"]["leader"]];
        if leaders.iter().all(|leader| leader.as_str().unwrap_or_default().is_empty()) {
            return Ok(());
        }
        Err(format!("leaders: {leaders:?}"))
    })?;
    recorder.ask_all(system, LEADER, asked::QUORUM_LOST)?;
    recorder.get_all(system, LEADER, asked::QUORUM_LOST_OVER_HTTP)
}

/// What the leader's monitor port reports of the replicated stream.
fn orders(system: &System) -> std::result::Result<Value, String> {
    let jsz = system.monitor(LEADER, "/jsz?accounts=1&streams=1").map_err(|e| e.to_string())?;
    let accounts = jsz["account_details"].as_array().into_iter().flatten();
    let streams = accounts.filter_map(|account| account["stream_detail"].as_array()).flatten();
    let orders = streams.into_iter().find(|stream| stream["name"] == "ORDERS");
    orders.cloned().ok_or_else(|| "the stream is not there".to_owned())
}

#[derive(Default)]
struct Recorder {
    replies: Vec<RecordedReply>,
    /// Names and bytes of the replies.
    files: Vec<(String, Vec<u8>)>,
}

impl Recorder {
    fn ask_all(&mut self, system: &System, server: &str, asks: &[Ask]) -> Result<()> {
        asks.iter().try_for_each(|ask| self.ask(system, server, ask))
    }

    fn get_all(&mut self, system: &System, server: &str, gets: &[Get]) -> Result<()> {
        gets.iter().try_for_each(|get| self.get(system, server, get))
    }

    fn ask(&mut self, system: &System, server: &str, ask: &Ask) -> Result<()> {
        let mut client = system.client(server, "SYS")?;
        let subject = ask.subject.replace("<id>", &system.id(server)?);
        let body = operator::with_account_id(system, ask.body)?;
        // Every server answers a request to all; only the reply of one server is kept.
        let enough = if subject.contains(".PING.") { system.names().len() } else { 1 };
        let limit = if enough == 1 { PATIENCE } else { Duration::from_secs(1) };
        let replies = client.request_many(&subject, &body, enough, limit)?;
        let silent = replies.iter().find(|reply| reply.status == Some(503));
        let reply = match silent {
            Some(silent) => silent,
            None => replies
                .iter()
                .find(|reply| reply.json()["server"]["name"] == server)
                .ok_or_else(|| KitError::Protocol(format!("{server} does not answer {subject}")))?,
        };
        let file = reply.status.is_none().then(|| format!("{}.json.zst", ask.name));
        let payload = operator::without_signatures(&reply.payload);
        self.keep(file, server, ask.subject, ask.body, reply.status, &payload);
        Ok(())
    }

    fn get(&mut self, system: &System, server: &str, get: &Get) -> Result<()> {
        let (status, body) = system.monitor_bytes(server, get.path)?;
        let json = serde_json::from_slice::<Value>(&body).is_ok();
        let file = json.then(|| format!("http/{}.json.zst", get.name));
        self.keep(file, server, get.path, "", Some(status), &body);
        Ok(())
    }

    fn keep(
        &mut self,
        file: Option<String>,
        server: &str,
        asked: &str,
        request: &str,
        status: Option<u16>,
        body: &[u8],
    ) {
        if let Some(file) = &file {
            self.files.push((file.clone(), body.to_vec()));
        }
        self.replies.push(RecordedReply {
            file,
            server: server.to_owned(),
            asked: asked.to_owned(),
            request: request.to_owned(),
            status,
            bytes: body.len(),
        });
    }
}

/// Writes everything into a folder beside the target, checks it for private data, and moves it.
fn publish(recorded: &RecordedReplies, files: &[(String, Vec<u8>)], folder: &Path) -> Result<()> {
    let fresh = folder.with_extension("fresh");
    if fresh.exists() {
        fs::remove_dir_all(&fresh).map_err(io_at("cannot remove", &fresh))?;
    }
    fs::create_dir_all(&fresh).map_err(io_at("cannot create", &fresh))?;
    let mut text = serde_json::to_string_pretty(recorded)
        .map_err(|error| KitError::Protocol(error.to_string()))?;
    text.push('\n');
    write(&fresh.join("asked.json"), text.as_bytes())?;
    for (name, body) in files {
        let path = fresh.join(name);
        let parent = path.parent().unwrap_or(&fresh);
        fs::create_dir_all(parent).map_err(io_at("cannot create", parent))?;
        let packed = zstd::encode_all(body.as_slice(), 3).map_err(io_at("cannot pack", &path))?;
        write(&path, &packed)?;
    }
    if folder.exists() {
        fs::remove_dir_all(folder).map_err(io_at("cannot replace", folder))?;
    }
    fs::rename(&fresh, folder).map_err(io_at("cannot place", folder))
}

fn write(path: &Path, bytes: &[u8]) -> Result<()> {
    fs::write(path, bytes).map_err(io_at("cannot write", path))?;
    privacy::check(path)
}
