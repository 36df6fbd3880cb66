//! The streams of one epoch, with their replicas and the servers that did not report theirs.

use nats_hindsight_model::decode;
use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::intake::{EpochIndex, Problem};
use nats_hindsight_model::streams::{Replica, SilentReplica, Stream, StreamKey, Streams};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use schemars::JsonSchema;
use serde::Serialize;
use smol_str::SmolStr;

/// Most doubts of one epoch that are listed.
const MAX_DOUBTS: usize = 20;

/// The streams of one epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct StreamsSurvey {
    /// Number of streams.
    pub streams: u64,
    /// Replicas that their servers report.
    pub replicas: u64,
    /// Replicas that other servers list, but their own servers do not report.
    pub silent: u64,
    /// Replicas that the configuration asks for, but no server reports or lists.
    pub unlisted: u64,
    /// Reports that could not be assigned to one stream for certain; problems say why.
    pub not_joined: u64,
    /// Number of reports of streams, if there are more than limit `max_streams`. Nothing else is known
    /// of streams then.
    pub beyond: u64,
    /// All streams in the last epoch of a system that has any. In the other epochs, only streams with
    /// a missing replica, or with replicas that disagree.
    pub rows: Vec<StreamSurvey>,
}

/// One stream.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct StreamSurvey {
    /// Id of its account; without operator mode, the name.
    pub account: String,
    /// Display name of its account, if a reply has one.
    pub account_name: Option<String>,
    /// Name.
    pub stream: String,
    /// JetStream domain: empty if there is none, null if no reply says.
    pub domain: Option<String>,
    /// Cluster of its servers, if they are in one.
    pub cluster: Option<String>,
    /// Whether replicas disagree about the leader, the number of replicas or the Raft group.
    pub differs: bool,
    /// Replicas that their servers report.
    pub replicas: Vec<ReplicaSurvey>,
    /// Replicas that other servers list, but their own servers do not report.
    pub silent: Vec<SilentSurvey>,
    /// Number of replicas that the configuration asks for, but no server reports or lists.
    pub unlisted: u64,
}

/// One replica, as its server reports it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ReplicaSurvey {
    /// Server id.
    pub server: String,
    /// Server name, if a reply has it.
    pub name: Option<String>,
    /// Whether it reports itself as the leader; null if that is not known.
    pub leads: Option<bool>,
    /// The leader that it reports; null if it has none.
    pub leader: Option<String>,
    /// Number of replicas in the configuration that it reports.
    pub configured: Option<u64>,
    /// Its Raft group.
    pub group: Option<String>,
    /// Messages.
    pub messages: Option<u64>,
    /// Their bytes.
    pub bytes: Option<u64>,
    /// First sequence.
    pub first_seq: Option<u64>,
    /// Last sequence.
    pub last_seq: Option<u64>,
    /// Consumers with a replica on its server.
    pub consumers: Option<u64>,
}

/// One replica that its server did not report, as the leader sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct SilentSurvey {
    /// Name of its server.
    pub name: String,
    /// Id of its server, if just one server has that name.
    pub server: Option<String>,
    /// Whether the leader sees it as up to date.
    pub current: Option<bool>,
    /// Whether the leader has not heard from it for a while.
    pub offline: Option<bool>,
    /// Number of operations it is behind.
    pub lag: Option<u64>,
    /// How long ago the leader last heard from it, in nanoseconds; 0 for never.
    pub active_ns: Option<i64>,
}

/// Surveys the streams of an epoch, and lists those that lack a replica or whose replicas disagree.
/// Returns nothing if no server was asked for streams.
pub(super) fn streams(at: &EpochIndex, epoch: &Epoch) -> Option<(StreamsSurvey, Vec<Problem>)> {
    if !at.endpoints().contains(&Endpoint::JSZ) {
        return None;
    }
    let joins = JoinCache::default();
    let streams = View::new(epoch, Endpoints::ALL, &joins).streams();
    let not_whole = streams.streams.iter().filter(|(_, stream)| !is_whole(stream));
    let survey = StreamsSurvey {
        streams: streams.streams.len() as u64,
        replicas: streams.replicas(),
        silent: streams.silent(),
        unlisted: streams.unlisted(),
        not_joined: streams.not_joined,
        beyond: streams.beyond,
        rows: not_whole.map(|(key, stream)| row(key, stream)).collect(),
    };
    Some((survey, doubts(at, &streams)))
}

/// Lists all streams of an epoch.
pub(super) fn all(at: &EpochIndex) -> Vec<StreamSurvey> {
    let (epoch, _) = decode::load(at, &|_| true, &decode::DecodeCache::default());
    let joins = JoinCache::default();
    let streams = View::new(&epoch, Endpoints::ALL, &joins).streams();
    streams.streams.iter().map(|(key, stream)| row(key, stream)).collect()
}

fn is_whole(stream: &Stream) -> bool {
    stream.silent.is_empty() && stream.unlisted == 0 && !stream.differs()
}

fn doubts(at: &EpochIndex, streams: &Streams) -> Vec<Problem> {
    let problem =
        |kind, text| Problem { epoch: Some(at.uuid.clone()), kind, text, where_: at.input() };
    let listed = streams.doubts.iter().take(MAX_DOUBTS);
    let mut problems: Vec<Problem> =
        listed.map(|(doubt, count)| problem(doubt.kind(), doubt.text(*count))).collect();
    let more = streams.doubts.len().saturating_sub(MAX_DOUBTS);
    if more > 0 {
        let text = format!("{more} more reports cannot be assigned to one stream for certain");
        problems.push(problem("stream_join_ambiguous", text));
    }
    problems
}

fn row(key: &StreamKey, stream: &Stream) -> StreamSurvey {
    StreamSurvey {
        account: key.account.to_string(),
        account_name: text(stream.account_name.as_ref()),
        stream: key.name.to_string(),
        domain: text(key.domain.as_ref()),
        cluster: text(key.cluster.as_ref()),
        differs: stream.differs(),
        replicas: stream.replicas.iter().map(replica).collect(),
        silent: stream.silent.iter().map(silent).collect(),
        unlisted: stream.unlisted,
    }
}

fn replica(replica: &Replica) -> ReplicaSurvey {
    let report = replica.report();
    ReplicaSurvey {
        server: replica.server.to_string(),
        name: text(replica.name.as_ref()),
        leads: replica.leads,
        leader: text(report.leader.as_ref()),
        configured: report.configured,
        group: text(report.group.as_ref()),
        messages: report.messages,
        bytes: report.bytes,
        first_seq: report.first_seq,
        last_seq: report.last_seq,
        consumers: report.consumers,
    }
}

fn silent(silent: &SilentReplica) -> SilentSurvey {
    let state = silent.by_leader.as_ref();
    SilentSurvey {
        name: silent.name.to_string(),
        server: text(silent.server.as_ref()),
        current: state.and_then(|state| state.current),
        offline: state.and_then(|state| state.offline),
        lag: state.and_then(|state| state.lag),
        active_ns: state.and_then(|state| state.active_ns),
    }
}

fn text(text: Option<&SmolStr>) -> Option<String> {
    text.map(ToString::to_string)
}
