//! Replies of a recorded cluster, as templates.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use nats_hindsight_model::intake::{EpochIndex, Source, open};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Limits, Line};
use nats_hindsight_snapshot::lines::{CaptureLine, EpochLine};
use nats_hindsight_testkit::{Template, workspace_root};
use serde_json::Value;

use super::fleet::MEMBERS;
use super::list::List;

/// A recording of three servers and two services.
const SCENARIO: &str = "healthy";

/// A recording of three servers of the same names, with a stream and a consumer.
const WITH_STREAMS: &str = "streams-in-use";

/// The recorded stream.
const STREAM: &str = "ORDERS";

/// What the names of its Raft groups have in common.
pub(super) const GROUP: &str = "-R3F-";

/// Fields of a stream in which no two are alike, if they are not 0.
const COUNTS: [&str; 6] = ["messages", "bytes", "last_seq", "consumer_seq", "stream_seq", "active"];

/// A part of a reply that differs between servers, instances or epochs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Slot {
    /// Id of the member of the cluster at this position.
    Id(usize),
    /// Its name, in quotes.
    Name(usize),
    /// Name of the cluster, in quotes.
    Cluster,
    /// What the name of a Raft group has of its cluster.
    Group,
    /// Version of the server or service, in quotes.
    Version,
    /// The server's clock, in quotes.
    Now,
    /// Start of the server, in quotes.
    Start,
    /// Id of the instance.
    Instance,
    /// Name of the service, in quotes.
    Service,
    /// Description of the service, in quotes.
    Description,
}

/// The parts of the recording that are reused.
pub(super) struct Recorded {
    /// The header.
    pub(super) header: EpochLine,
    /// A reply of each member of the cluster, by endpoint.
    pub(super) servers: BTreeMap<Endpoint, Vec<Template<Slot>>>,
    /// A reply of an instance, by endpoint.
    pub(super) instances: BTreeMap<Endpoint, Template<Slot>>,
    /// The captures of endpoints that are requested once for all.
    pub(super) captures: BTreeMap<Endpoint, CaptureLine>,
}

type Failure = Box<dyn std::error::Error>;

/// One recorded reply.
struct Reply {
    source: String,
    text: String,
}

impl Recorded {
    /// Reads what is reused, with so many streams in each cluster.
    pub(super) fn load(streams: usize) -> Result<Self, Failure> {
        let (header, all, mut captures) = second_epoch(SCENARIO)?;
        let members = members(&header)?;
        let (mut servers, mut instances) = (BTreeMap::new(), BTreeMap::new());
        for (endpoint, replies) in all {
            if endpoint.as_str().starts_with("SRV_") {
                let first = replies.first().ok_or("the recording has no reply of a service")?;
                instances.insert(endpoint, instance_template(first)?);
            } else if endpoint != Endpoint::USER_INFO {
                servers.insert(endpoint, server_templates(&replies, &members)?);
            }
        }
        let (header_of_streams, mut all, more) = second_epoch(WITH_STREAMS)?;
        let mut replies = all.remove(&Endpoint::JSZ).ok_or("no stream was recorded")?;
        for reply in &mut replies {
            reply.text = with_streams(&reply.text, streams)?;
        }
        let members = self::members(&header_of_streams)?;
        servers.insert(Endpoint::JSZ, server_templates(&replies, &members)?);
        captures.extend(more.into_iter().filter(|(endpoint, _)| *endpoint == Endpoint::JSZ));
        Ok(Self { header, servers, instances, captures })
    }
}

/// Header, replies and captures of an epoch.
type Lines = (EpochLine, BTreeMap<Endpoint, Vec<Reply>>, BTreeMap<Endpoint, CaptureLine>);

/// Reads the second epoch of a recording, the first one in which the collector expects servers.
fn second_epoch(scenario: &str) -> Result<Lines, Failure> {
    let folder = workspace_root().join("fixtures").join(scenario);
    let intake =
        open(&[Source::Path(folder)], &Limits::default(), &|_, _| ControlFlow::Continue(()))?;
    let index = intake.epochs.get(1).ok_or("the recording has no second epoch")?;
    let (mut all, mut captures) = (BTreeMap::new(), BTreeMap::new());
    read(index, &mut all, &mut captures);
    Ok((index.header(), all, captures))
}

/// JSZ with copies of the recorded stream, each with its consumer.
fn with_streams(text: &str, count: usize) -> Result<String, Failure> {
    let list = List::cut(text, &["data", "account_details"])?;
    let account = list.rows.iter().find(|row| row.contains(&quoted(STREAM)));
    let details = List::cut(account.ok_or("no stream was recorded")?, &["stream_detail"])?;
    let recorded = details.rows.iter().find(|row| row.contains(&quoted(STREAM)));
    let recorded = recorded.ok_or("no stream was recorded")?;
    let streams = (0..count).map(|at| copy(recorded, at));
    Ok(list.with(&[details.with(&streams.collect::<Vec<_>>())]))
}

/// A copy of a stream with names, subjects, times and counts of its own. Equal values are read faster, and streams
/// of one name and one Raft group are one stream.
fn copy(recorded: &str, number: usize) -> String {
    let mut text = recorded.replace(STREAM, &format!("{STREAM}-{number:05}"));
    text = text.replace("\"orders.", &format!("\"orders.{number}."));
    text = text.replace(GROUP, &format!("{GROUP}{number}"));
    let ends: Vec<usize> = text.match_indices("Z\"").map(|(end, _)| end).collect();
    for end in ends {
        if text[end - 4..end].bytes().all(|byte| byte.is_ascii_digit()) {
            text.replace_range(end - 4..end, &format!("{:04}", number % 10_000));
        }
    }
    for field in COUNTS.map(|field| format!("\"{field}\":")) {
        let raised = |part: &str| {
            let rest = part.trim_start_matches(|c: char| c.is_ascii_digit());
            let count = part[..part.len() - rest.len()].parse().ok().filter(|count| *count > 0);
            count
                .map_or_else(|| part.to_owned(), |count: usize| format!("{}{rest}", count + number))
        };
        text = text.split(&field).map(raised).collect::<Vec<_>>().join(&field);
    }
    text
}

fn read(
    index: &EpochIndex,
    all: &mut BTreeMap<Endpoint, Vec<Reply>>,
    captures: &mut BTreeMap<Endpoint, CaptureLine>,
) {
    index.read(&|_| true, &mut |line| match line {
        Line::Reply(reply) => {
            let text = reply.body.and_then(|body| body.text());
            if let (Some(source), Some(text)) = (reply.source, text) {
                let (source, text) = (source.into_owned(), text.to_owned());
                all.entry(reply.endpoint).or_default().push(Reply { source, text });
            }
        }
        Line::Capture(capture) => {
            captures.entry(capture.endpoint.clone()).or_insert(*capture);
        }
        _ => {}
    });
}

/// Id and name of the three servers.
fn members(header: &EpochLine) -> Result<Vec<(String, String)>, Failure> {
    let members: Vec<(String, String)> =
        header.expects.servers.iter().map(|one| (one.id.clone(), one.name.clone())).collect();
    if members.len() != MEMBERS {
        return Err(format!("fixtures/{SCENARIO} has {} servers", members.len()).into());
    }
    Ok(members)
}

fn quoted(text: &str) -> String {
    format!("\"{text}\"")
}

/// The reply of each member, in their order.
fn server_templates(
    replies: &[Reply],
    members: &[(String, String)],
) -> Result<Vec<Template<Slot>>, Failure> {
    let find = |id: &str| replies.iter().find(|reply| reply.source == *id);
    let template = |(id, _): &(String, String)| {
        let reply = find(id).ok_or("a server did not answer")?;
        let body: Value = serde_json::from_str(&reply.text)?;
        let server = &body["server"];
        let mut words = vec![
            (GROUP.to_owned(), Slot::Group),
            (quoted(server["cluster"].as_str().unwrap_or_default()), Slot::Cluster),
            (quoted(server["ver"].as_str().unwrap_or_default()), Slot::Version),
            (quoted(server["time"].as_str().unwrap_or_default()), Slot::Now),
        ];
        for part in ["data", "statsz"] {
            for (field, slot) in [("now", Slot::Now), ("start", Slot::Start)] {
                if let Some(time) = body[part][field].as_str() {
                    words.push((quoted(time), slot));
                }
            }
        }
        for (at, (id, name)) in members.iter().enumerate() {
            words.push((id.clone(), Slot::Id(at)));
            words.push((quoted(name), Slot::Name(at)));
        }
        Ok(Template::new(&reply.text, &words))
    };
    members.iter().map(template).collect()
}

fn instance_template(reply: &Reply) -> Result<Template<Slot>, Failure> {
    let body: Value = serde_json::from_str(&reply.text)?;
    let mut words = vec![(reply.source.clone(), Slot::Instance)];
    for (field, slot) in
        [("name", Slot::Service), ("version", Slot::Version), ("description", Slot::Description)]
    {
        if let Some(word) = body[field].as_str() {
            words.push((quoted(word), slot));
        }
    }
    Ok(Template::new(&reply.text, &words))
}
