//! Gateways, by the outbound connections of all servers of a cluster to another one.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::rows::tables::link::{gateways, outbound};
use nats_hindsight_model::rows::tables::{Gateways, OutboundGateway};
use nats_hindsight_snapshot::Endpoint;

use super::attendance::Attendance;
use super::entries::Entry;
use super::{Entity, Entries, Hidden, Judged, Link, ON_SERVERS, Outcome, Seen, ToldRow};
use crate::check::Check;
use crate::report::Subject;
use crate::subjects::{self, servers_without, unheard};
use crate::verdict::Reason;

/// What all checks on gateways declare. Their columns include `gateways::LISTED` and `outbound::NAME`.
pub(crate) const ON_GATEWAYS: Check = Check {
    subject: "gateway",
    required: &[&[Endpoint::GATEWAYZ]],
    enriching: SERVER_ENDPOINTS,
    ..ON_SERVERS
};

impl Entity for OutboundGateway {
    /// The connection of each server that has one.
    type Context = Vec<ToldRow>;
    const NEVER_FORGOTTEN: bool = true;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        let census = view.census();
        let mut all: BTreeMap<Subject, Vec<ToldRow>> = BTreeMap::new();
        for (id, bare, list) in view.rows::<Gateways>() {
            let Some(server) = census.servers.get(id) else { continue };
            for row in list.below::<Self>() {
                let Ok(remote) = row.get(outbound::NAME) else { continue };
                let gateway = Subject::Gateway { cluster: server.cluster_name().clone(), remote };
                let told = ToldRow { row: row.keep(), server: server.name.clone(), bare };
                all.entry(gateway).or_default().push(told);
            }
        }
        let entry = |(gateway, links): (Subject, Vec<ToldRow>)| {
            let row = links.first().cloned().ok_or_else(|| Reason::ServerSilent.into());
            Entry { subject: Arc::new(gateway), row, context: links }
        };
        all.into_iter().map(entry).collect()
    }

    fn untold(view: &View<'_>) -> Option<Hidden> {
        let told = view.rows::<Gateways>().filter(|(.., row)| row.get(gateways::LISTED).is_ok());
        let without =
            servers_without(view, &Endpoint::GATEWAYZ, &told.map(|(id, ..)| id).collect());
        let by = without.into_iter().map(|(server, _)| server).collect();
        Some(Hidden::behind_all(unheard(view, &Endpoint::GATEWAYZ), by))
    }

    fn judge_lost(gateway: &Subject, entries: &Entries<Self>) -> Option<Judged> {
        let ended = Outcome::Ended("no server has a connection to this cluster any more");
        Some(all_tell(gateway, entries).map(|()| ended))
    }
}

fn all_tell(gateway: &Subject, entries: &Entries<OutboundGateway>) -> Result<(), Hidden> {
    let Some(untold) = &entries.untold else { return Ok(()) };
    let is_near = |server: &&Subject| match (server, gateway) {
        (Subject::Server { cluster, .. }, Subject::Gateway { cluster: own, .. }) => cluster == own,
        _ => false,
    };
    let by: Vec<Subject> = untold.by.iter().filter(is_near).cloned().collect();
    if by.is_empty() { Ok(()) } else { Err(Hidden::behind_all(untold.reason, by)) }
}

impl<'a> Seen<'a, OutboundGateway> {
    /// The connections to the other cluster: one of each server that has one.
    pub(crate) fn links(&self) -> impl Iterator<Item = Link<'a, OutboundGateway>> + use<'a> {
        self.context().iter().filter_map(|told| Some(Link::new(told, told.read().ok()?)))
    }

    /// Fails if a server of the connecting cluster did not list its gateways.
    pub(crate) fn all_tell(&self) -> Result<(), Hidden> {
        all_tell(self.subject(), self.entries)
    }

    /// The seat of the server that has a connection.
    pub(crate) fn seat_of(&self, link: &Link<'_, OutboundGateway>) -> Subject {
        match &**self.subject() {
            Subject::Gateway { cluster, .. } => subjects::server(cluster, link.server),
            _ => self.attendance().seat(link.server),
        }
    }
}
