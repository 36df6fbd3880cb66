//! Makes an epoch of each run of `nats audit gather` in an archive.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

use foldhash::fast::RandomState;
use jiff::Timestamp;
use nats_hindsight_bundle::{Artifact, ArtifactKind, Container, Gather, Reader};
use nats_hindsight_snapshot::{Digest, Endpoint};

use super::epoch::{ArchiveEpoch, Assembled, Entries, Recording};
use super::listed::{NOT_GATHERED, accounts, discovered, not_gathered, peers};
use super::page::PageKind;
use super::pages::{PageLabel, PagesBuilder};
use super::problem::of_archive;
use super::profiles;
use super::requests::ExpectedReplies;
use super::sender::{Seat, Sender, WITH_SENDER};
use super::streams::StreamServers;
use crate::intake::input::InputSource;
use crate::intake::parallel;
use crate::intake::problem::Problem;
use crate::order::Order as _;

/// What reports show as the collector, and as the format, of an archive.
pub(crate) const GATHERER: &str = "nats audit gather";

/// Problems that take nothing away from an epoch.
const HARMLESS: [&str; 5] =
    ["entry_name_hostile", "servers_share_name", "entry_unlisted", "manifest_twice", NOT_GATHERED];

/// One run of `nats audit gather` while it becomes an epoch.
struct Run<'a, 'r> {
    gather: &'a Gather,
    reader: &'a mut Reader<'r>,
    /// Servers by cluster and name. Several may share both.
    servers: BTreeMap<Seat, Vec<Arc<Sender>>>,
    expected: ExpectedReplies,
    pages: PagesBuilder,
    /// Names by id of servers that the archive mentions and holds no reply of.
    absent: BTreeMap<Arc<str>, String>,
}

/// The epochs of an archive, and the problems of runs that cannot become one.
pub(in crate::intake) fn assemble(
    input: &Arc<InputSource>,
    container: &Arc<Container>,
    reader: &mut Reader<'_>,
    runs: &[Gather],
) -> (Vec<Assembled>, Vec<Problem>) {
    let (mut epochs, mut problems) = (Vec::new(), Vec::new());
    for gather in runs {
        match assemble_run(input, container, reader, gather) {
            Ok(mut epoch) => {
                profiles::add(&mut epoch, gather, reader);
                epochs.push(epoch);
            }
            Err(problem) => problems.push(problem),
        }
    }
    (epochs, problems)
}

fn assemble_run(
    input: &Arc<InputSource>,
    container: &Arc<Container>,
    reader: &mut Reader<'_>,
    gather: &Gather,
) -> Result<Assembled, Problem> {
    let mut second = reader.another();
    let mut run = Run::with_servers(gather, reader);
    let (start, end) = run.times().ok_or_else(|| {
        let text = "no reply in the archive says when it was recorded, so it is not used";
        input.problem("capture_timeless", text)
    })?;
    let (digest, ()) = parallel::both(|| digest(&mut second, gather, start), || run.read());
    let recording = run.recording((start, end), digest);
    let mut problems = problems(input, container, gather, &run.servers);
    problems.extend(run.absent.values().map(|name| not_gathered(name, gather, input)));
    if container.is_salvaged() || gather.metadata.is_none() {
        run.expected.cut_short();
    }
    let epoch = ArchiveEpoch {
        input: Arc::clone(input),
        entries: Some(Entries::Listed(Arc::clone(container))),
        pages: run.pages.finish(),
        captures: run.expected.captures(),
        servers: run.servers.values().flatten().count(),
        saved: None,
    };
    let assembled = Assembled::new(epoch, recording);
    let uuid = &assembled.head.uuid;
    let mut problems: Vec<Problem> = problems.into_iter().map(|p| p.of_epoch(uuid)).collect();
    problems.order();
    let complete = !container.is_salvaged()
        && !gather.identity_from_path
        && gather.metadata.is_some()
        && problems.iter().all(|problem| HARMLESS.contains(&problem.kind));
    Ok(Assembled { complete, problems, ..assembled })
}

impl<'a, 'r> Run<'a, 'r> {
    fn with_servers(gather: &'a Gather, reader: &'a mut Reader<'r>) -> Self {
        let mut run = Self {
            gather,
            reader,
            servers: BTreeMap::new(),
            expected: ExpectedReplies::of_gather(),
            pages: PagesBuilder::default(),
            absent: BTreeMap::new(),
        };
        run.find_servers();
        run
    }

    fn read(&mut self) {
        self.add_pages();
        self.expect_accounts();
        self.expect_servers();
    }

    /// When the run began and ended, from its replies and metadata; `None` if neither has a time.
    fn times(&self) -> Option<(Timestamp, Timestamp)> {
        let times = self.servers.values().flatten().filter_map(|sender| sender.time);
        let ended = self.gather.metadata.as_ref().and_then(|metadata| metadata.capture_timestamp);
        let start = times.clone().min().or(ended)?;
        Some((start, ended.or(times.max()).unwrap_or(start).max(start)))
    }

    /// Who recorded the run.
    fn recording(&self, (start, end): (Timestamp, Timestamp), digest: String) -> Recording {
        let metadata = self.gather.metadata.clone().unwrap_or_default();
        let url = metadata.connect_url.unwrap_or_default();
        Recording {
            recorder: GATHERER,
            version: metadata.version.unwrap_or_default(),
            system: host(&url).unwrap_or("gathered").to_owned(),
            url,
            start,
            end,
            interrupted: self.gather.metadata.is_none(),
            asked: self.expected.asked(),
            digest,
        }
    }

    fn artifacts(&self, kind: ArtifactKind) -> impl Iterator<Item = &'a Artifact> + use<'a> {
        let all = &self.gather.artifacts;
        let first = all.partition_point(|artifact| artifact.kind < kind);
        all[first..].iter().take_while(move |artifact| artifact.kind == kind)
    }

    /// Finds out which servers answered: for each name, from the first kind of reply with an id.
    fn find_servers(&mut self) {
        self.add_seats();
        for kind in WITH_SENDER {
            for artifact in self.artifacts(kind) {
                let Some(seat) = seat(artifact) else { continue };
                if self.servers.get(&seat).is_some_and(|senders| !senders.is_empty()) {
                    continue;
                }
                let senders = artifact.pages.iter().filter_map(|page| {
                    let sender = Sender::of_page(self.reader, *page)?;
                    sender.id.is_some().then(|| Arc::new(sender.or_seat(&seat)))
                });
                let mut senders: Vec<Arc<Sender>> = senders.collect();
                senders.order_by(|a, b| a.id.cmp(&b.id));
                senders.dedup_by(|a, b| a.id == b.id);
                self.servers.insert(seat, senders);
            }
        }
        for sender in self.servers.values().flatten() {
            if let Some(id) = &sender.id {
                self.expected.add_server(id, sender.jetstream);
            }
        }
    }

    /// Adds every cluster and name of a server that the manifest has.
    fn add_seats(&mut self) {
        let of_streams = |artifact: &&Artifact| artifact.kind == ArtifactKind::StreamInfo;
        let is_alike = |a: &Artifact, b: &Artifact| {
            (&a.kind, &a.cluster, &a.server) == (&b.kind, &b.cluster, &b.server)
        };
        let firsts: Vec<&Artifact> =
            self.gather.artifacts.chunk_by(is_alike).filter_map(<[_]>::first).collect();
        let others = firsts.iter().copied().filter(|artifact| !of_streams(artifact));
        self.servers.extend(others.filter_map(seat).map(|seat| (seat, Vec::new())));
        let names: BTreeSet<Arc<str>> =
            self.servers.keys().map(|(_, name)| Arc::clone(name)).collect();
        for (cluster, name) in firsts.into_iter().filter(of_streams).filter_map(seat) {
            // A stream without a cluster may be on a server that has one.
            if cluster.is_some() || !names.contains(&name) {
                self.servers.entry((cluster, name)).or_default();
            }
        }
    }

    fn add_pages(&mut self) {
        let of_streams = StreamServers::of(&self.servers);
        let entries = self.reader.container().entries();
        let stored = |entry: usize| entries.get(entry).map_or(0, |entry| entry.stored);
        for artifact in &self.gather.artifacts {
            if artifact.kind == ArtifactKind::StreamInfo {
                of_streams.add_pages(artifact, &stored, &mut self.pages);
            } else if let Some(endpoint) = endpoint(artifact)
                && let Some(seat) = self.seat(artifact)
            {
                self.add_artifact(artifact, &endpoint, &seat, &stored);
            }
        }
    }

    fn add_artifact(
        &mut self,
        artifact: &Artifact,
        endpoint: &Endpoint,
        seat: &Seat,
        stored: &dyn Fn(usize) -> u64,
    ) {
        let senders = self.servers.get(seat).map_or(&[][..], Vec::as_slice);
        for entry in &artifact.pages {
            // If servers share a name, each page says itself which of them sent it.
            let sender = match senders {
                [one] => Some(Arc::clone(one)),
                _ => Sender::of_page(self.reader, *entry).map(|it| Arc::new(it.or_seat(seat))),
            };
            let id = sender.as_ref().and_then(|sender| sender.id.as_ref());
            if let (Some(id), None) = (id, &artifact.account) {
                self.expected.add_page(id, endpoint);
            }
            let kind = PageKind { endpoint: endpoint.clone(), of_stream: false };
            let account = artifact.account.as_ref();
            let label = PageLabel { kind, account, stream: None, sender: sender.as_ref() };
            self.pages.add_entry(label, *entry, stored(*entry));
        }
        let missing = u64::from(artifact.missing);
        for id in senders.iter().filter_map(|sender| sender.id.as_ref()).filter(|_| missing > 0) {
            self.expected.add_missing(id, endpoint, missing);
        }
    }

    /// The server of an artifact. If the manifest is lost, it is the only one that fits the folder
    /// `<cluster>__<server>`.
    fn seat(&self, artifact: &Artifact) -> Option<Seat> {
        seat(artifact).or_else(|| {
            let folder = artifact.folder.as_deref()?;
            let mut fitting = self.servers.keys().filter(|(cluster, name)| {
                format!("{}__{name}", cluster.as_deref().unwrap_or("unclustered")) == folder
            });
            let seat = fitting.next().cloned();
            seat.filter(|_| fitting.next().is_none())
        })
    }

    /// Expects a reply of every server that a peer lists, or that the log says was discovered.
    fn expect_servers(&mut self) {
        let routes = self.artifacts(ArtifactKind::Routes).flat_map(|artifact| &artifact.pages);
        let listed: Vec<_> = routes.flat_map(|entry| peers(self.reader, *entry)).collect();
        let log = self.gather.log.as_deref().unwrap_or_default();
        for (id, name) in listed.into_iter().chain(discovered(log)) {
            if !self.expected.has_server(&id) {
                self.expected.add_server(&id, false);
                // The archive has files of it, so it answered.
                if self.servers.iter().any(|((_, of), read)| **of == name && read.is_empty()) {
                    self.expected.add_unreadable(&id);
                }
                self.absent.insert(id, name);
            }
        }
    }

    /// Expects the connections of every account that a server lists.
    fn expect_accounts(&mut self) {
        let present: HashSet<(Option<Seat>, Option<&Arc<str>>), RandomState> = self
            .artifacts(ArtifactKind::AccountConnections)
            .map(|artifact| (self.seat(artifact), artifact.account.as_ref()))
            .collect();
        // `nats audit gather` has an option that leaves accounts out.
        if present.is_empty() {
            return;
        }
        for artifact in self.artifacts(ArtifactKind::Accounts) {
            let Some(seat) = seat(artifact) else { continue };
            let Some([sender]) = self.servers.get(&seat).map(Vec::as_slice) else { continue };
            let Some(id) = &sender.id else { continue };
            for entry in &artifact.pages {
                for account in accounts(self.reader, *entry) {
                    if !present.contains(&(Some(seat.clone()), Some(&account))) {
                        self.expected.add_missing_account(id, &account);
                    }
                }
            }
        }
    }
}

fn seat(artifact: &Artifact) -> Option<Seat> {
    Some((artifact.cluster.clone(), artifact.server.clone()?))
}

/// The endpoint whose replies an artifact holds. Of artifacts of one account only two kinds are used: the
/// lists of connections, which say which account a connection belongs to, and its details.
fn endpoint(artifact: &Artifact) -> Option<Endpoint> {
    let of_server = artifact.account.is_none() && artifact.stream.is_none();
    let of_account = [ArtifactKind::AccountConnections, ArtifactKind::AccountInfo];
    let wanted = of_server || of_account.contains(&artifact.kind);
    artifact.kind.endpoint().filter(|_| wanted)
}

/// The host of a URL, which is the label of a system that has no other.
fn host(url: &str) -> Option<&str> {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let rest = rest.split([',', '/']).next().unwrap_or(rest);
    let rest = rest.rsplit_once('@').map_or(rest, |(_, rest)| rest);
    let name = rest.rsplit_once(':').map_or(rest, |(name, _)| name);
    Some(name).filter(|name| !name.is_empty())
}

/// A digest of what is in an archive, whatever its name and however it was packed. ZIP has a
/// checksum of each page, and for tar it is computed.
fn digest(reader: &mut Reader<'_>, gather: &Gather, start: Timestamp) -> String {
    let container = reader.container();
    let mut hasher = Digest::default();
    hasher.update(start.to_string());
    // The digest is slow on a few bytes at a time.
    let mut bytes = Vec::new();
    for artifacts in gather.artifacts.chunks(64) {
        for artifact in artifacts {
            bytes.extend(artifact.kind.as_str().as_bytes());
            for tag in [&artifact.cluster, &artifact.server, &artifact.account, &artifact.stream] {
                bytes.push(0);
                bytes.extend(tag.as_deref().unwrap_or_default().as_bytes());
            }
            for page in &artifact.pages {
                let Some(entry) = container.entries().get(*page) else { continue };
                bytes.extend(entry.length.to_be_bytes());
                bytes.extend(reader.checksum(*page).unwrap_or_default().to_be_bytes());
            }
        }
        hasher.update(bytes.drain(..));
    }
    hasher.finish()
}

fn problems(
    input: &InputSource,
    container: &Container,
    gather: &Gather,
    servers: &BTreeMap<Seat, Vec<Arc<Sender>>>,
) -> Vec<Problem> {
    let parts = container.problems().iter().chain(&gather.problems);
    let mut all: Vec<Problem> = parts.map(|problem| of_archive(problem, input)).collect();
    for ((cluster, name), senders) in servers {
        let cluster = cluster.as_deref().unwrap_or("no cluster");
        if senders.len() > 1 {
            let ids: Vec<&str> = senders.iter().filter_map(|sender| sender.id.as_deref()).collect();
            let text = format!(
                "{} servers in {cluster} have the name {name}; each reply is used for the id in \
                 it: {}",
                senders.len(),
                ids.join(", ")
            );
            all.push(input.problem("servers_share_name", text));
        } else if senders.is_empty() {
            let text = format!(
                "no reply has the id of server {name} in {cluster}; replies without an id cannot be \
                 used"
            );
            all.push(input.problem("server_without_id", text));
        }
    }
    if gather.metadata.is_none() {
        let text = "`nats audit gather` was stopped or failed before it was done; what it had not \
                    gathered by then is missing";
        all.push(input.problem("capture_cut", text));
    }
    all
}
