//! Finds out how large a system is.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use nats_hindsight_snapshot::lines::{Cause, Status};

use crate::ask::{Attempt, Next, Request, WaitLimits, ask};
use crate::connect::Link;
use crate::connections::Connections;
use crate::epoch::Process;
use crate::http::{HttpClient, HttpTarget};
use crate::leaf::{Attachment, LeafMap, estimate};
use crate::peek::{self, ServerSize};
use crate::record::Clock;
use crate::settings::{Settings, Timing};
use crate::table::{ACCOUNTZ, EndpointSpec, JSZ, STATSZ, VARZ};

/// One server and its size.
#[derive(Clone, Debug, Default)]
pub(crate) struct ProbedServer {
    pub(crate) name: String,
    pub(crate) version: String,
    pub(crate) size: ServerSize,
    pub(crate) accounts: BTreeSet<String>,
    pub(crate) streams: u64,
    pub(crate) consumers: u64,
}

/// A system and its size.
#[derive(Clone, Debug, Default)]
pub(crate) struct Probe {
    /// Servers by id, from the system connection and from monitoring ports.
    pub(crate) servers: BTreeMap<String, ProbedServer>,
    /// Ids of the servers behind monitoring ports.
    pub(crate) ports: Vec<String>,
    /// Number of instances that answered, per account connection.
    pub(crate) instances: Vec<u64>,
    pub(crate) problems: Vec<String>,
    /// Monitoring ports that did not answer, and why.
    pub(crate) dead_ports: BTreeMap<String, String>,
}

impl Probe {
    /// Asks everything that the settings reach.
    pub(crate) async fn at(connections: &Connections, settings: &Settings, clock: &Clock) -> Self {
        let mut probe = Self::default();
        let timing = &settings.timing;
        if let Some(link) = connections.system() {
            probe.at_servers(link, timing, clock).await;
        }
        for account in connections.accounts() {
            let subject = "$SRV.PING".to_owned();
            let request =
                Request { link: account.link, subject, body: Bytes::new(), compressed: false };
            let mut instances = 0;
            replies(&request, timing, clock, |body| {
                instances += u64::from(peek::service_instance(body).is_some());
            })
            .await;
            probe.instances.push(instances);
        }
        let ports = settings.http.iter().map(|target| at_port(target, timing.timeout));
        for (target, port) in settings.http.iter().zip(join_all(ports).await) {
            match port {
                Ok((id, server)) => {
                    probe.ports.push(id.clone());
                    probe.servers.insert(id, server);
                }
                Err(note) => drop(probe.dead_ports.insert(target.to_string(), note)),
            }
        }
        probe
    }

    async fn at_servers(&mut self, link: &Link, timing: &Timing, clock: &Clock) {
        let (mut map, at) = (LeafMap::default(), Attachment::of(link));
        for spec in [&STATSZ, &VARZ, &ACCOUNTZ, &JSZ] {
            let subjects = self.safe_subjects(spec, &map, &at);
            let asked = subjects.into_iter().map(async |subject| {
                let mut taken = Vec::new();
                // Without options, JSZ answers with totals.
                let request =
                    Request { link, subject, body: Bytes::new(), compressed: spec.compressed };
                let attempt =
                    replies(&request, timing, clock, |body| taken.push(body.clone())).await;
                (attempt, taken)
            });
            for (attempt, taken) in join_all(asked).await {
                for body in taken {
                    self.take(spec, &body, &mut map);
                }
                if spec.token == STATSZ.token && attempt.line.status == Status::NoResponders {
                    self.problems.push(
                        "no server answers this user, because it is not in the system account; use \
                         a user of that account, or the monitoring port with --http"
                            .to_owned(),
                    );
                }
            }
        }
    }

    /// The broadcast, or if that could close a leaf connection, the subjects of the servers whose
    /// reply fits.
    fn safe_subjects(&self, spec: &EndpointSpec, map: &LeafMap, at: &Attachment) -> Vec<String> {
        if spec.token == STATSZ.token || !map.is_exposed(at) {
            return vec![spec.broadcast()];
        }
        let bytes = |id: &str| estimate::reply(spec.endpoint, false, &map.counts(id));
        let fits = |id: &&String| map.limit(at, id).is_none_or(|limit| bytes(id) <= limit);
        self.servers.keys().filter(fits).map(|id| spec.directed(id)).collect()
    }

    fn take(&mut self, spec: &EndpointSpec, body: &[u8], map: &mut LeafMap) {
        let Some((who, _)) = peek::envelope(body) else { return };
        map.learn(&who, spec, body);
        let server = self.servers.entry(who.id).or_default();
        server.name = who.name;
        server.version = who.version.unwrap_or_default();
        server.take(spec, body);
    }

    /// All accounts.
    pub(crate) fn accounts(&self) -> BTreeSet<&String> {
        self.servers.values().flat_map(|server| &server.accounts).collect()
    }

    /// Number of streams and consumers.
    pub(crate) fn assets(&self) -> (u64, u64) {
        let sum = |of: fn(&ProbedServer) -> u64| self.servers.values().map(of).sum();
        (sum(|server| server.streams), sum(|server| server.consumers))
    }

    /// The servers of the system connection.
    pub(crate) fn over_nats(&self) -> impl Iterator<Item = &ProbedServer> {
        self.servers.iter().filter(|(id, _)| !self.ports.contains(id)).map(|(_, server)| server)
    }

    /// The servers behind monitoring ports.
    pub(crate) fn over_http(&self) -> impl Iterator<Item = &ProbedServer> {
        self.ports.iter().filter_map(|id| self.servers.get(id))
    }
}

impl ProbedServer {
    fn take(&mut self, spec: &EndpointSpec, body: &[u8]) {
        if spec.token == VARZ.token {
            self.size = peek::server_size(body).unwrap_or_default();
        } else if spec.token == ACCOUNTZ.token {
            self.accounts.extend(peek::accounts(body));
        } else if spec.token == JSZ.token {
            (self.streams, self.consumers) = peek::jetstream_size(body).unwrap_or_default();
        }
    }
}

/// Sends one request and passes each reply to `take`.
async fn replies(
    request: &Request<'_>,
    timing: &Timing,
    clock: &Clock,
    mut take: impl FnMut(&Bytes),
) -> Attempt {
    let stall = timing.stall.min(timing.timeout);
    let limits = WaitLimits { total: timing.timeout, stall, after_all: stall };
    ask(request, clock, limits, async |answer| {
        take(&answer.body);
        Next::More
    })
    .await
}

/// Id and size of the server behind a port.
async fn at_port(target: &HttpTarget, timeout: Duration) -> Result<(String, ProbedServer), String> {
    let client = HttpClient::new(target).map_err(|failure| failure.note)?;
    let body = client.get("/varz", timeout).await.map_err(|failure| failure.note)?;
    let process = Process::of(&body).ok_or("the reply is not from a NATS server")?;
    if process.shares(&client, false, timeout).await {
        return Err(Cause::shared_url(&target.to_string()));
    }
    let who = process.server;
    let version = who.version.unwrap_or_default();
    let mut server = ProbedServer { name: who.name, version, ..ProbedServer::default() };
    server.take(&VARZ, &body);
    for (spec, path) in [(&ACCOUNTZ, "/accountz"), (&JSZ, "/jsz")] {
        if let Ok(body) = client.get(path, timeout).await {
            server.take(spec, &body);
        }
    }
    Ok((who.id, server))
}
