//! The recorded epochs whose replies and captures are copied.

use std::ops::ControlFlow;

use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::lines::{CaptureLine, EpochLine, ReplyLine};
use nats_hindsight_testkit::workspace_root;
use serde::Deserialize;

use crate::bench::Any;

/// The account with the streams and services.
pub(super) const ACCOUNT: &str = "APP";

/// A recorded reply.
pub(super) struct Reply {
    /// Its line, without the body.
    pub(super) line: ReplyLine<'static>,
    pub(super) body: String,
}

impl Reply {
    /// Whether the request was restricted to [`ACCOUNT`].
    pub(super) fn is_of_account(&self) -> bool {
        self.line.filter.as_ref().is_some_and(|filter| filter.account.as_deref() == Some(ACCOUNT))
    }
}

/// One epoch of a recording.
pub(super) struct Recorded {
    pub(super) header: EpochLine,
    pub(super) replies: Vec<Reply>,
    pub(super) captures: Vec<CaptureLine>,
}

#[derive(Deserialize)]
struct Line<'a> {
    #[serde(borrow)]
    reply: Option<ReplyLine<'a>>,
    capture: Option<CaptureLine>,
}

impl Recorded {
    /// Reads the second epoch of a fixture, the first in which the collector expects servers.
    pub(super) fn load(scenario: &str) -> Any<Self> {
        let folder = workspace_root().join("fixtures").join(scenario);
        let files = std::fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
        let mut files = files.collect::<Any<Vec<_>>>()?;
        files.retain(|path| path.extension().is_some_and(|end| end == "zst"));
        files.sort();
        let file = files.get(1).ok_or("the recording has no second epoch")?;
        let intake = open(&[Source::Path(file.clone())], &Limits::default(), &|_, _| {
            ControlFlow::Continue(())
        })?;
        let header = intake.epochs.first().ok_or("the snapshot has no epoch")?.header();
        let mut recorded = Self { header, replies: Vec::new(), captures: Vec::new() };
        for line in String::from_utf8(zstd::decode_all(std::fs::File::open(file)?)?)?.lines() {
            let Line { reply, capture } = serde_json::from_str(line)?;
            recorded.captures.extend(capture);
            if let Some(line) = reply {
                let body = line.body.ok_or("a reply is not JSON")?.get().to_owned();
                recorded.replies.push(Reply { line: without_body(line), body });
            }
        }
        Ok(recorded)
    }

    /// The id of the server with this name.
    pub(super) fn id(&self, name: &str) -> Any<&str> {
        let server = self.header.expects.servers.iter().find(|server| server.name == name);
        Ok(&server.ok_or_else(|| format!("server {name} was not recorded"))?.id)
    }

    /// The first reply to an endpoint that contains `text`.
    pub(super) fn reply(&self, endpoint: &Endpoint, text: &str) -> Any<&Reply> {
        let mut replies = self.replies.iter().filter(|reply| reply.line.endpoint == *endpoint);
        let reply = replies.find(|reply| reply.body.contains(text));
        Ok(reply.ok_or_else(|| format!("no {endpoint} with `{text}` was recorded"))?)
    }
}

fn without_body(line: ReplyLine<'_>) -> ReplyLine<'static> {
    let ReplyLine { endpoint, subject, source, account, page, filter, scrubbed, .. } = line;
    ReplyLine {
        endpoint,
        subject,
        source,
        account,
        arrival_us: line.arrival_us,
        rtt_us: line.rtt_us,
        page,
        filter,
        scrubbed,
        body: None,
        body_base64: None,
    }
}
