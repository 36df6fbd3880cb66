//! How the requests to services went, and which of them the recording lost.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use smol_str::SmolStr;

use super::Roster;
use crate::epoch::Tables;
use crate::order::Order as _;

/// A request to a service by name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Request {
    /// Microseconds from the start of the epoch to the sending.
    pub at_us: u64,
    /// Microseconds until it was over.
    pub waited_us: u64,
    /// How it ended.
    pub status: Status,
    /// Server that the collector was connected to.
    pub through: Option<SmolStr>,
}

impl Roster {
    pub(super) fn add_requests(&mut self, tables: &Tables<'_>) {
        for capture in tables.captures().filter(|c| c.endpoint == Endpoint::SRV_PING) {
            let account = capture.account.clone().unwrap_or_default();
            let Some(name) = &capture.service else {
                self.accounts.insert(account.into(), capture.status.clone());
                continue;
            };
            let service = self.service_mut(&account, name);
            // The collector skips a request without an attempt only if the name fits no subject.
            let unaskable = capture.status == Status::Skipped && capture.attempts.is_empty();
            if let Some(id) = &capture.target {
                if capture.status != Status::Ok && !unaskable {
                    service.silent_instances.insert(id.into());
                }
                continue;
            }
            service.unaskable |= unaskable;
            service.requests.extend(capture.attempts.iter().map(|attempt| Request {
                at_us: attempt.at_us,
                waited_us: attempt.waited_us,
                status: attempt.status.clone(),
                through: capture.through.clone().map(SmolStr::from),
            }));
        }
        for service in self.services.values_mut() {
            service.requests.order_by_key(|request| request.at_us);
        }
        self.compare_with_header(tables);
    }

    /// Compares the requests that the header announces with those that were recorded.
    fn compare_with_header(&mut self, tables: &Tables<'_>) {
        let header = tables.header();
        if header.asked.endpoints.contains(&Endpoint::SRV_PING) {
            let connected = header.connections.iter().filter(|connection| {
                connection.kind == "account" && connection.state == "connected"
            });
            self.requests_lost = connected
                .filter_map(|connection| connection.account.as_deref().map(SmolStr::new))
                .filter(|account| !self.accounts.contains_key(account))
                .collect();
        }
        let mut captures =
            tables.captures().filter(|capture| capture.endpoint == Endpoint::CONNZ).peekable();
        let refused = |status: &Status| {
            matches!(
                status,
                Status::Denied | Status::NotSupported | Status::NoResponders | Status::Skipped
            )
        };
        // Without its header, an epoch does not show what was left out on purpose.
        let asked = &header.asked.endpoints;
        let was_planned = asked.contains(&Endpoint::CONNZ) || (asked.is_empty() && !tables.whole());
        // A damaged recording may have lost exactly the captures of requests that succeeded.
        self.connections_requested = was_planned
            && (!tables.whole()
                || captures.peek().is_none()
                || captures.any(|capture| !refused(&capture.status)));
    }
}
