//! Writes the epochs, with the writer that the collector uses.

use std::fs::File;
use std::io::{self, BufWriter};
use std::path::Path;

use jiff::SignedDuration;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{SnapshotWriter, file_name};
use nats_hindsight_snapshot::lines::{
    AttemptLine, CaptureLine, EpochLine, ExpectedServer, ExpectedService, ExpectsLine, ReplyLine,
    RunLine, Status,
};
use serde_json::value::RawValue;

use super::form::Fill;
use super::recorded::{ACCOUNT, Recorded};
use super::system::{At, INSTANCES, Plan, SERVERS, SERVICES};
use super::{CLIENTS, FOLLOWER, LEADER, STREAMS, servers, services};
use crate::bench::Any;

/// A recorded reply, and who sends copies of it.
struct Copied {
    line: ReplyLine<'static>,
    body: Fill,
    senders: fn(At) -> Vec<At>,
}

/// Everything that is needed to write any epoch.
pub(super) struct Writer {
    plan: Plan,
    recorded: Recorded,
    replies: Vec<Copied>,
    /// Id of the recorded server whose captures are copied for each server.
    target: String,
}

impl Writer {
    pub(super) fn new(plan: Plan) -> Any<Self> {
        let (recorded, clients) = (Recorded::load(STREAMS)?, Recorded::load(CLIENTS)?);
        let (leader, follower) = (recorded.id(LEADER)?, recorded.id(FOLLOWER)?);
        let mut replies = Vec::new();
        for reply in &recorded.replies {
            let senders: fn(At) -> Vec<At> = match reply.line.source.as_deref() {
                _ if reply.line.endpoint == Endpoint::USER_INFO => |at| vec![at],
                Some(id) if id == leader => |at| vec![at],
                Some(id) if id == follower => At::followers,
                _ => continue,
            };
            let body = servers::reply(reply, &recorded, &clients)?;
            replies.push(Copied { line: reply.line.clone(), body, senders });
        }
        for endpoint in Endpoint::VERBS {
            let reply = clients.reply(endpoint, "")?;
            let (line, body) = (reply.line.clone(), services::reply(reply)?);
            replies.push(Copied { line, body, senders: At::instances });
        }
        let target = leader.to_owned();
        Ok(Self { plan, recorded, replies, target })
    }

    /// Writes the snapshot of an epoch, and returns the size of its replies.
    pub(super) fn write(&self, epoch: usize, folder: &Path) -> io::Result<u64> {
        let first = self.recorded.header.start;
        let at = At { plan: self.plan, first, epoch, server: 0, peer: 0, item: 0 };
        let header = self.header(at);
        let file =
            File::create(folder.join(file_name(&header.system, header.start, &header.uuid)))?;
        let mut writer =
            SnapshotWriter::start(BufWriter::new(file), &header).map_err(io::Error::other)?;
        let (mut text, mut bytes) = (String::new(), 0);
        for Copied { line, body, senders } in &self.replies {
            for sender in senders(at) {
                text.clear();
                body(sender, &mut text);
                bytes += text.len() as u64;
                let body: &RawValue = serde_json::from_str(&text)?;
                writer.reply(&reply(line, sender, body)).map_err(io::Error::other)?;
            }
        }
        for capture in self.recorded.captures.iter().flat_map(|capture| self.captures(capture, at))
        {
            writer.capture(&capture).map_err(io::Error::other)?;
        }
        let end = header.start + SignedDuration::from_secs(2);
        writer.finish(end, false, expects(at)).map_err(io::Error::other)?;
        Ok(bytes)
    }

    fn header(&self, at: At) -> EpochLine {
        let recorded = &self.recorded.header;
        let before = at.epoch.checked_sub(1).map(|epoch| At { epoch, ..at });
        EpochLine {
            uuid: format!("{:08x}-0000-4000-8000-000000000000", at.epoch),
            start: at.time_of(at.minute()),
            run: RunLine { sequence: at.epoch as u64, ..recorded.run.clone() },
            expects: before.map(expects).unwrap_or_default(),
            ..recorded.clone()
        }
    }

    /// The captures that correspond to a recorded one.
    fn captures(&self, recorded: &CaptureLine, at: At) -> Vec<CaptureLine> {
        let capture = CaptureLine { through: Some(at.id()), ..recorded.clone() };
        match &recorded.target {
            Some(id) if *id == self.target => {
                let of = |server: At| CaptureLine {
                    subject: recorded.subject.replace(id, &server.id()),
                    target: Some(server.id()),
                    ..capture.clone()
                };
                at.servers().into_iter().map(of).collect()
            }
            Some(_) => Vec::new(),
            None if Endpoint::VERBS.contains(&recorded.endpoint) => of_services(capture, at),
            None if recorded.received > 1 => {
                let expected = recorded.expected.map(|_| SERVERS as u64);
                let mut all = of_old_ids(&capture, at);
                all.insert(0, CaptureLine { received: SERVERS as u64, expected, ..capture });
                all
            }
            None => vec![capture],
        }
    }
}

fn reply<'a>(recorded: &ReplyLine<'a>, sender: At, body: &'a RawValue) -> ReplyLine<'a> {
    let is_service = Endpoint::VERBS.contains(&recorded.endpoint);
    let id = if is_service { sender.instance_id() } else { sender.id() };
    let subject = match &recorded.source {
        Some(source) => recorded.subject.replace(source, &id),
        None => recorded.subject.clone(),
    };
    let delay = sender.noise(13, 2000);
    ReplyLine {
        subject,
        source: recorded.source.as_ref().map(|_| id),
        arrival_us: recorded.arrival_us + delay,
        rtt_us: recorded.rtt_us + delay,
        body: Some(body),
        ..recorded.clone()
    }
}

/// After a restart, the collector asks the old id of the server for STATSZ.
fn of_old_ids(broadcast: &CaptureLine, at: At) -> Vec<CaptureLine> {
    let old_id = |server: At| {
        let id = At { epoch: server.epoch.checked_sub(1)?, ..server }.id();
        (broadcast.endpoint == Endpoint::STATSZ && id != server.id()).then_some(id)
    };
    let capture = |id: String| CaptureLine {
        subject: format!("$SYS.REQ.SERVER.{id}.STATSZ"),
        target: Some(id),
        status: Status::NoResponders,
        attempts: vec![attempt(600_000, Status::NoResponders)],
        expected: None,
        received: 0,
        ..broadcast.clone()
    };
    at.servers().into_iter().filter_map(old_id).map(capture).collect()
}

fn attempt(at_us: u64, status: Status) -> AttemptLine {
    AttemptLine { at_us, waited_us: 500, status }
}

/// The first instance of each service, whether it runs or not.
fn each_service(at: At) -> impl Iterator<Item = At> {
    (0..SERVICES).map(move |service| At { item: service * INSTANCES, ..at })
}

/// The broadcast to all services. As the collector does, it pings a missing service twice by name.
fn of_services(recorded: CaptureLine, at: At) -> Vec<CaptureLine> {
    let broadcast = CaptureLine {
        status: Status::Ok,
        attempts: vec![attempt(100_000, Status::Ok)],
        received: at.instances().len() as u64,
        ..recorded
    };
    let is_pinged = |service: &At| service.is_down() && broadcast.endpoint == Endpoint::SRV_PING;
    let by_name = each_service(at).filter(is_pinged).map(|service| CaptureLine {
        subject: format!("$SRV.PING.{}", service.service_name()),
        service: Some(service.service_name()),
        status: Status::NoResponders,
        attempts: [600_000, 1_700_000].map(|at_us| attempt(at_us, Status::NoResponders)).into(),
        received: 0,
        ..broadcast.clone()
    });
    std::iter::once(broadcast.clone()).chain(by_name).collect()
}

/// What the collector knows after an epoch.
fn expects(at: At) -> ExpectsLine {
    let last_seen = Some(at.time_of(at.minute()));
    let servers = at.servers().into_iter().map(|server| ExpectedServer {
        id: server.id(),
        name: server.name(),
        cluster: Some("A".to_owned()),
        version: Some(server.version().to_owned()),
        last_seen,
        by_account: false,
    });
    let services = each_service(at).map(|service| {
        let mut instances = at.instances();
        instances.retain(|instance| instance.service() == service.service());
        ExpectedService {
            account: ACCOUNT.to_owned(),
            account_name: Some(ACCOUNT.to_owned()),
            name: service.service_name(),
            last_seen,
            instances: instances.iter().map(|instance| instance.instance_id()).collect(),
            servers: instances.iter().map(|instance| instance.id()).collect(),
        }
    });
    ExpectsLine { servers: servers.collect(), services: services.collect(), services_overflow: 0 }
}
