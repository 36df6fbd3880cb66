//! What an epoch lacks that an all-clear would need.

use std::collections::BTreeSet;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::tables::{JetStream, jetstream};
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::SmolStr;

use super::replies::{Answering, Replies};
use crate::check::Check;

/// What every way of recording asks of a server. Input without most of it is a sample.
const BASIC: [Endpoint; 5] =
    [Endpoint::VARZ, Endpoint::CONNZ, Endpoint::ROUTEZ, Endpoint::LEAFZ, Endpoint::ACCOUNTZ];

/// A part of the system that could not be checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Lack {
    /// No server answered the system account or on its monitoring port.
    Servers {
        /// Whether an account got replies.
        has_account: bool,
    },
    /// Servers answered only these few endpoints; empty if the input is not just replies to endpoints.
    AllBut(Vec<Endpoint>),
    /// These servers say that JetStream is disabled, and the input has little else.
    JetStream(Vec<SmolStr>),
    /// VARZ of these servers is missing.
    Varz(Vec<SmolStr>),
    /// These servers run JetStream, and their JSZ is missing.
    Jsz(Vec<SmolStr>),
    /// The JSZ of these servers counts streams and does not list them.
    Streams(Vec<SmolStr>),
    /// The same, but the JetStream API told of some streams.
    OtherStreams,
    /// The epoch is made of metrics, which have only a part of the columns.
    Metrics {
        /// Whether a server with JetStream has no metrics of its streams.
        without_streams: bool,
    },
    /// Most verdicts are missing.
    Verdicts { missing: usize, all: usize },
}

/// Only what the selected checks require can be lacking.
pub(super) fn find(replies: &Replies, view: &View<'_>, checks: &[&'static Check]) -> Vec<Lack> {
    let groups = checks.iter().flat_map(|check| check.required);
    let needed: Endpoints = groups.filter(|group| group.len() == 1).flat_map(|g| *g).collect();
    let members = || replies.servers.values().filter(|server| server.is_member);
    if replies.are_metrics {
        let lacks_jsz =
            |server: &Answering| server.jetstream && !server.answered.contains(&Endpoint::JSZ);
        let without_streams =
            members().any(lacks_jsz) || !view.servers_without_streams().is_empty();
        let rest =
            Lack::Metrics { without_streams: without_streams && needed.contains(&Endpoint::JSZ) };
        return without_jetstream(replies, view).into_iter().chain([rest]).collect();
    }
    if members().next().is_none() {
        let has_account = !replies.servers.is_empty() || view.services().next().is_some();
        let is_needed = needed.contains(&Endpoint::VARZ) || needed.contains(&Endpoint::JSZ);
        return is_needed.then_some(Lack::Servers { has_account }).into_iter().collect();
    }
    let answered = members().fold(Endpoints::default(), |all, server| all.or(server.answered));
    let basic = Endpoints::of(&BASIC).and(needed);
    let has_api_streams = view.jsz().iter().any(|record| record.from_api);
    if basic.count() > 2 && basic.without(answered).count() * 2 > basic.count() {
        let rest = Lack::AllBut(if has_api_streams { Vec::new() } else { endpoints_in(view) });
        return without_jetstream(replies, view).into_iter().chain([rest]).collect();
    }
    let without = |endpoint: Endpoint, applies: fn(&Answering) -> bool| {
        let lacks = |server: &&Answering| applies(server) && !server.answered.contains(&endpoint);
        names(members().filter(lacks).filter(|_| needed.contains(&endpoint)))
    };
    let varz = without(Endpoint::VARZ, |_| true).map(Lack::Varz);
    let jsz = without(Endpoint::JSZ, |server| server.jetstream).map(Lack::Jsz);
    let unlisted =
        view.servers_without_streams().into_iter().filter_map(|id| replies.servers.get(id));
    let streams = names(unlisted.filter(|_| needed.contains(&Endpoint::JSZ))).map(Lack::Streams);
    let streams = streams.map(|lack| if has_api_streams { Lack::OtherStreams } else { lack });
    [varz, jsz, streams].into_iter().flatten().collect()
}

fn without_jetstream(replies: &Replies, view: &View<'_>) -> Option<Lack> {
    let disabled = view
        .rows::<JetStream>()
        .filter(|(_, _, row)| row.get(jetstream::DISABLED).unwrap_or(false));
    let disabled = names(disabled.filter_map(|(id, ..)| replies.servers.get(id)));
    disabled.map(Lack::JetStream)
}

/// The endpoints that the input has replies of. A reply that was derived from another one is not in the input.
fn endpoints_in(view: &View<'_>) -> Vec<Endpoint> {
    let seen: BTreeSet<&Endpoint> = view.sightings().map(|one| &one.endpoint).collect();
    let asked = &view.header().asked.endpoints;
    seen.into_iter().filter(|it| asked.is_empty() || asked.contains(it)).cloned().collect()
}

/// Their names in order; `None` if there is no server.
fn names<'a>(servers: impl Iterator<Item = &'a Answering>) -> Option<Vec<SmolStr>> {
    let mut names: Vec<SmolStr> = servers.map(|server| server.name.clone()).collect();
    names.sort_unstable();
    Some(names).filter(|names| !names.is_empty())
}
