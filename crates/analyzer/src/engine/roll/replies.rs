//! How the requests to each server went in one epoch.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::epoch::{Epoch, Sighting};
use nats_hindsight_model::rows::tables::link::outbound;
use nats_hindsight_model::rows::tables::{
    Gateways, JetStream, MetaPeer, OutboundGateway, Peer as _, jetstream,
};
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::SmolStr;

use super::lack::{self, Lack};
use crate::check::Check;

/// What an epoch records of servers, without the content of their replies.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(crate) struct Replies {
    /// The servers that answered, by id.
    pub(super) servers: BTreeMap<SmolStr, Answering>,
    /// Requests to single servers, by id or URL.
    pub(super) requests: BTreeMap<SmolStr, Outcomes>,
    /// Endpoints that a server answered, or that were asked of all servers at once.
    pub(super) asked: Endpoints,
    /// Members of the meta group, and whether it counts each as current.
    pub(super) meta_peers: BTreeMap<SmolStr, bool>,
    /// The largest size that a server gives for the meta group.
    pub(super) meta_size: usize,
    /// Clusters that gateways lead to.
    pub(super) gateways: BTreeSet<SmolStr>,
    pub(super) lacks: Vec<Lack>,
    /// Whether the collector asked all servers who is there, and waited for them.
    pub(super) pinged: bool,
    pub(super) whole: bool,
    pub(super) interrupted: bool,
    pub(super) are_metrics: bool,
}

/// A server that answered.
#[derive(Default)]
pub(super) struct Answering {
    /// Its id if no reply has a name.
    pub(super) name: SmolStr,
    pub(super) cluster: SmolStr,
    pub(super) answered: Endpoints,
    pub(super) jetstream: bool,
    /// Whether it answered the system account or on its monitoring port, and not only an account.
    pub(super) is_member: bool,
    pub(super) url: Option<SmolStr>,
}

/// The endpoints that were asked of one server, by outcome.
#[derive(Clone, Copy, Default)]
pub(super) struct Outcomes {
    pub(super) ok: Endpoints,
    pub(super) unanswered: Endpoints,
    pub(super) unusable: Endpoints,
    pub(super) skipped: Endpoints,
}

impl Replies {
    /// `view` shows what any of the `checks` declares.
    pub(crate) fn of(
        epoch: &Epoch,
        view: &View<'_>,
        checks: &[&'static Check],
        are_metrics: bool,
    ) -> Self {
        let interrupted = epoch.end.as_ref().is_none_or(|end| end.interrupted);
        let mut replies = Self { whole: epoch.whole, interrupted, are_metrics, ..Self::default() };
        epoch.sightings.iter().for_each(|sighting| replies.add_sighting(sighting));
        let of_servers = |capture: &&CaptureLine| {
            !Endpoint::VERBS.contains(&capture.endpoint) && capture.endpoint != Endpoint::EVENTS
        };
        epoch.captures.iter().filter(of_servers).for_each(|capture| replies.add_capture(capture));
        for reply in &epoch.malformed {
            add(&mut replies.outcomes(&reply.source).unusable, &reply.endpoint);
        }
        for varz in epoch.varz.iter().filter(|varz| varz.jetstream) {
            replies.servers.entry(varz.server.clone()).and_modify(|one| one.jetstream = true);
        }
        replies.add_peers(view);
        replies.lacks = lack::find(&replies, view, checks);
        replies
    }

    /// Number of servers that answered and belong to this system.
    pub(super) fn members(&self) -> usize {
        self.servers.values().filter(|server| server.is_member).count()
    }

    /// Whether the name of every server that answered is known. A reply to `/jsz` has none.
    pub(super) fn all_have_names(&self) -> bool {
        self.servers.iter().all(|(id, server)| server.name != *id)
    }

    /// How the requests to a server went, by its id or at its URL.
    pub(super) fn requests_to(&self, id: &str, url: Option<&str>) -> Outcomes {
        let known = self.requests.get(id).or_else(|| self.requests.get(url?));
        known.copied().unwrap_or_default()
    }

    fn outcomes(&mut self, target: &str) -> &mut Outcomes {
        self.requests.entry(target.into()).or_default()
    }

    fn add_sighting(&mut self, sighting: &Sighting) {
        let told = &sighting.server;
        let new = || Answering { name: told.id.clone(), ..Answering::default() };
        let server = self.servers.entry(told.id.clone()).or_insert_with(new);
        if let Some(name) = told.name.as_ref().filter(|name| !name.is_empty()) {
            server.name.clone_from(name);
        }
        if let Some(cluster) = &told.cluster {
            server.cluster.clone_from(cluster);
        }
        server.url = server.url.take().or_else(|| sighting.url.clone());
        server.jetstream |= told.jetstream == Some(true);
        server.is_member |= !sighting.by_account;
        add(&mut server.answered, &sighting.endpoint);
        add(&mut self.asked, &sighting.endpoint);
    }

    fn add_capture(&mut self, capture: &CaptureLine) {
        let Some(target) = &capture.target else {
            if matches!(capture.status, Status::Ok | Status::Partial | Status::Timeout) {
                add(&mut self.asked, &capture.endpoint);
                self.pinged |= capture.endpoint == Endpoint::STATSZ && !self.interrupted;
            }
            return;
        };
        let outcomes = self.outcomes(target);
        let endpoints = match capture.status {
            Status::Ok | Status::NotSupported => &mut outcomes.ok,
            Status::Timeout | Status::NoResponders => &mut outcomes.unanswered,
            Status::Skipped | Status::Other(_) => &mut outcomes.skipped,
            _ => &mut outcomes.unusable,
        };
        add(endpoints, &capture.endpoint);
    }

    /// Notes the servers and clusters that replies know of beyond their routes.
    fn add_peers(&mut self, view: &View<'_>) {
        for (_, _, row) in view.rows::<JetStream>() {
            if let Some(leader) = row.text(jetstream::META_LEADER).filter(|name| !name.is_empty()) {
                self.meta_peers.insert(leader.clone(), true);
                let size = row.get(jetstream::META_SIZE).unwrap_or(0);
                self.meta_size = self.meta_size.max(usize::try_from(size).unwrap_or(0));
            }
            for peer in row.below::<MetaPeer>() {
                // A leader that has not met a peer since its own start does not know its name.
                let is_name = |name: &&SmolStr| !name.starts_with("Server name unknown");
                let Some(name) = peer.text(MetaPeer::NAME).filter(is_name) else { continue };
                *self.meta_peers.entry(name.clone()).or_default() |=
                    peer.get(MetaPeer::CURRENT).unwrap_or(false);
            }
        }
        for (_, _, row) in view.rows::<Gateways>() {
            let remotes = row.below::<OutboundGateway>();
            self.gateways.extend(remotes.filter_map(|remote| remote.text(outbound::NAME).cloned()));
        }
    }
}

fn add(endpoints: &mut Endpoints, endpoint: &Endpoint) {
    *endpoints = endpoints.or(Endpoints::of(std::slice::from_ref(endpoint)));
}
