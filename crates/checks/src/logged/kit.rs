//! What the rules on logs share: subjects, quotes, and the two shapes of an episode.

use std::collections::BTreeMap;

use nats_hindsight_model::logs::{About, Burst, Kind, Link, SECOND, Scene, Server};
use smol_str::SmolStr;

use super::messages::advised;
use crate::report::{Sentence, Severity, Subject};
use crate::subjects;
use crate::verdict::{Claim, Episode, Phrase, Quote};
use crate::words;

/// A burst is over if its log goes on for this long.
pub(super) const MINUTE: i64 = 60 * SECOND;

/// A peer that is away for less than this may only be restarting.
pub(super) const AWAY: i64 = 20 * SECOND;

/// Lines of one burst from which an error between servers is no accident.
pub(super) const SEVERAL: u64 = 3;

/// A burst with the server that wrote it.
pub(super) type Said<'a> = (&'a Server, &'a Burst);

/// The kind in the details of a finding, and its severity.
pub(super) type Grade = (&'static str, Severity);

/// The cluster of a server as subjects name it. A server without a cluster stands for one of its own name.
fn cluster_name(server: &Server) -> SmolStr {
    let has_banner = server.runs.iter().any(|run| run.banner.id.is_some());
    let alone = || if has_banner { server.name.clone() } else { "(unknown)".into() };
    server.cluster.clone().unwrap_or_else(alone)
}

/// The subject of the server that wrote a log.
pub fn seat(server: &Server) -> Subject {
    subjects::server(&cluster_name(server), &server.name)
}

/// The seat of a server that another one names.
pub(super) fn peer_of(scene: &Scene, witness: &Server, name: &str) -> Subject {
    scene.server(name).map_or_else(|| subjects::server(&cluster_name(witness), name), seat)
}

pub(super) fn cluster(server: &Server) -> Subject {
    Subject::Cluster { cluster: cluster_name(server) }
}

pub(super) fn gateway(server: &Server, remote: &str) -> Subject {
    Subject::Gateway { cluster: cluster_name(server), remote: remote.into() }
}

pub(super) fn meta_group(server: &Server) -> Subject {
    Subject::MetaGroup { domain: server.domain().cloned().unwrap_or_default() }
}

/// The bursts of one kind in the logs of each cluster, by time.
pub(super) fn by_cluster(scene: &Scene, kind: Kind) -> BTreeMap<Subject, Vec<Said<'_>>> {
    let mut clusters: BTreeMap<Subject, Vec<Said<'_>>> = BTreeMap::new();
    for server in &scene.servers {
        clusters
            .entry(cluster(server))
            .or_default()
            .extend(server.bursts(kind).iter().map(|burst| (server, burst)));
    }
    for all in clusters.values_mut() {
        all.sort_by_key(|(_, burst)| burst.first.time);
    }
    clusters
}

/// The stream or consumer that a line names.
pub fn asset(server: &Server, about: &About) -> Subject {
    let known = |name: &SmolStr| if name.is_empty() { "(unknown)".into() } else { name.clone() };
    let (account, account_id, stream) =
        (known(&about.account), known(&about.account), known(&about.stream));
    let domain = server.domain().cloned().unwrap_or_default();
    let (cluster, consumer) = (server.cluster.clone().unwrap_or_default(), about.consumer.clone());
    if consumer.is_empty() {
        Subject::Stream { account, account_id, domain, cluster, stream }
    } else {
        Subject::Consumer { account, account_id, domain, cluster, stream, consumer }
    }
}

/// `stream ORDERS`, `consumer ORDERS > billing` or `Raft group S-R3F-1a2b`, or else these words.
pub(super) fn asset_in_words(about: &About, otherwise: &str) -> Sentence {
    match about {
        About { stream, .. } if stream.is_empty() => otherwise.into(),
        About { stream, .. } if stream == "_meta_" => "the meta group".into(),
        About { stream, .. } if is_raft_group(stream) => Sentence::from("Raft group ").name(stream),
        About { stream, consumer, .. } if consumer.is_empty() => {
            Sentence::from("stream ").name(stream)
        }
        About { stream, consumer, .. } => Sentence::from("consumer ").consumer(stream, consumer),
    }
}

/// Whether a file store holds the log of a Raft group, such as `S-R3F-1a2b3c4d`, and not a stream.
pub(super) fn is_raft_group(name: &str) -> bool {
    name == "_meta_"
        || matches!(name.as_bytes(), [b'S' | b'C', b'-', b'R', b'0'..=b'9', b'F' | b'M', b'-', ..])
}

/// The first line of a burst, and the last if there are several.
pub(super) fn quotes(name: &'static str, server: &Server, burst: &Burst) -> Vec<Quote> {
    let last = (burst.count > 1).then(|| Quote::of("last such line", server, burst, burst.last()));
    [first(name, server, burst)].into_iter().chain(last).collect()
}

pub(super) fn first(name: &'static str, server: &Server, burst: &Burst) -> Quote {
    Quote::of(name, server, burst, &burst.first)
}

/// `a3.log:61`.
pub(super) fn place(burst: &Burst) -> String {
    format!("{}:{}", burst.file.trim_start_matches("./"), burst.first.line)
}

/// The step to read what led up to a burst. The time of the finding completes it.
pub(super) fn read_before(burst: &Burst) -> Phrase {
    Phrase::from("to find the cause, read the lines before ").name(&place(burst)).text(", logged")
}

/// The most frequent error that the lines of a burst give.
pub(super) fn error(burst: &Burst) -> Phrase {
    let text = burst.names.values().first().map(|text| text.trim_matches([':', ',', ' ']));
    let bare =
        |text: &'_ str, quote| Some(text.strip_prefix(quote)?.strip_suffix(quote)?.to_owned());
    let text =
        text.map(|it| bare(it, '"').or_else(|| bare(it, '\'')).unwrap_or_else(|| it.to_owned()));
    text.filter(|text| !text.is_empty())
        .map_or_else(Phrase::default, |text| Phrase::default().name(&text))
}

/// `at least 3 logins`. The server limits many lines to one a second.
pub(super) fn at_least(count: u64, one: &str, many: &str) -> String {
    format!("at least {}", words::quantity(count, one, many))
}

pub(super) fn duration(micros: i64) -> String {
    words::duration_ms(micros / 1000)
}

/// What the lines of a burst report as they happen. It is over if the log goes on without them.
pub(super) fn happened(
    (server, burst): (&Server, &Burst),
    subject: Subject,
    grade: Grade,
    claim: Claim,
) -> Episode {
    let last = burst.last().time;
    Episode::new(subject, grade, advised(claim, burst), burst.first.time)
        .lasting(last, (server.to >= last + MINUTE).then_some(last))
        .quoting(quotes(burst.kind.entry().name, server, burst))
        .detail("lines", burst.count)
}

/// A condition that the server reports again and again while it lasts. Only a line can show its end.
pub(super) fn repeated(
    (server, burst): (&Server, &Burst),
    subject: Subject,
    grade: Grade,
    claim: Claim,
) -> Episode {
    let episode = happened((server, burst), subject, grade, claim);
    episode.lasting(seen_until(server, burst), None)
}

/// The time until which a repeated condition lasted: the end of the log, if its next line was not yet due.
pub(super) fn seen_until(server: &Server, burst: &Burst) -> i64 {
    let last = burst.last().time;
    if server.to - last < MINUTE / 2 { server.runs[burst.run].to } else { last }
}

/// A condition that lasts until a later line, or else as long as the log shows that none came.
pub(super) fn until(
    episode: Episode,
    server: &Server,
    cure: Option<(&'static str, &Burst)>,
) -> Episode {
    let seen = if server.is_whole() { server.to.max(episode.seen) } else { episode.seen };
    let quote = cure.map(|(name, cure)| first(name, server, cure));
    episode.lasting(seen, cure.map(|(_, cure)| cure.first.time)).quoting(quote)
}

/// The first connection of a kind that opened at or after a time, and was not closed again at once.
pub(super) fn reconnected(
    server: &Server,
    link: Link,
    time: i64,
    is: impl Fn(&Burst) -> bool,
) -> Option<&Burst> {
    let closed = if link == Link::Leaf { Kind::LeafClosed } else { Kind::GatewayClosed };
    let stays = |opened: &&Burst| {
        // Of the routes that open together, a healthy server closes half as duplicates.
        let closings = server.between(closed, opened.first.time..opened.last().time + SECOND);
        link == Link::Route || closings.iter().map(|it| it.count).sum::<u64>() < opened.count
    };
    let opened = server.between(Kind::LinkOpened, time - 5 * SECOND..i64::MAX).iter().take(1000);
    opened.filter(|it| it.link == link && it.last().time >= time && is(it)).find(stays)
}

/// The times at which a server of a scene started or began to shut down, or lost a route. Healthy servers complain
/// around them.
pub(super) struct Restarts(Vec<i64>);

impl Restarts {
    pub(super) fn of(scene: &Scene) -> Self {
        let kinds = [Kind::Start, Kind::LameDuck, Kind::Shutdown, Kind::RouteClosed];
        let bursts =
            scene.servers.iter().flat_map(|server| kinds.map(|kind| server.bursts(kind))).flatten();
        let bursts = bursts.filter(|burst| burst.class != "Duplicate Route");
        let mut times: Vec<i64> = bursts.map(|burst| burst.first.time).collect();
        times.sort_unstable();
        Self(times)
    }

    pub(super) fn any_between(&self, from: i64, to: i64) -> bool {
        self.0.get(self.0.partition_point(|time| *time < from)).is_some_and(|time| *time <= to)
    }
}

/// Whether a server had begun to shut down when it wrote a burst.
pub(super) fn is_leaving(server: &Server, burst: &Burst) -> bool {
    let mut farewells = [Kind::LameDuck, Kind::Shutdown]
        .into_iter()
        .flat_map(|kind| server.of_run(kind, burst.run));
    // Mixed lines do not show which process wrote them.
    let reach = if server.is_mixed { 3 * MINUTE } else { i64::MAX };
    farewells.any(|farewell| (0..reach).contains(&(burst.first.time - farewell.first.time)))
}

/// How long after a server its peers may start, as in an ordered rollout or while their images are pulled.
const STAGGERED: i64 = 5 * MINUTE;

/// Whether a server only waited for others that started after it: it complained from a regular start on, and was
/// connected soon.
pub(super) fn waited_at_start(server: &Server, burst: &Burst, connected: Option<&Burst>) -> bool {
    let (run, time) = (&server.runs[burst.run], burst.first.time);
    let is_regular =
        burst.run == 0 || server.of_run(Kind::Shutdown, burst.run - 1).next().is_some();
    let closed = [Kind::RouteClosed, Kind::GatewayClosed, Kind::LeafClosed]
        .map(|kind| server.between(kind, run.from..burst.last().time + 1));
    let has_lost_link = closed.into_iter().flatten().any(|it| it.class != "Duplicate Route");
    let is_soon =
        connected.is_some_and(|it| it.run == burst.run && it.first.time < run.from + STAGGERED);
    run.has_start && is_regular && time < run.from + AWAY && !has_lost_link && is_soon
}
