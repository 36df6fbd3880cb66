//! Trouble on the connections between servers: routes, gateways and leaf nodes.

use std::time::Duration;

use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::Server;

use crate::internal::Relation;
use crate::kit::Seen;
use crate::report::Subject;
use crate::verdict::{Claim, Command, Phrase, Reading, Verb};

/// The kinds of connections, in the order of their counters, each with the command that lists them.
const KINDS: [(&str, &str); 3] = [
    ("route", "nats server report routes --host={server}"),
    ("gateway", "nats server report gateways --host={server}"),
    ("leaf node", "nats server report leafnodes --host={server}"),
];

/// The kinds of connections on which a server has counted trouble since it started.
pub(super) struct Links<'s, 'a> {
    server: &'s Seen<'a, Server>,
    kinds: Vec<(&'static str, &'static str)>,
}

impl<'s, 'a> Links<'s, 'a> {
    /// From the counters of routes, gateways and leaf nodes.
    pub(super) fn of(server: &'s Seen<'a, Server>, counters: [Column<Server, u64>; 3]) -> Self {
        let counted = KINDS.into_iter().zip(counters);
        let counted =
            counted.filter(|(_, counter)| server.get(*counter).is_ok_and(|count| count > 0));
        let kinds: Vec<_> = counted.map(|(kind, _)| kind).collect();
        Self { server, kinds: if kinds.is_empty() { KINDS.to_vec() } else { kinds } }
    }

    /// `route`, or `route or gateway` if there are several.
    pub(super) fn kind(&self) -> String {
        self.kinds.iter().map(|(kind, _)| *kind).collect::<Vec<_>>().join(" or ")
    }

    /// A claim that a lost server or a missing route explains. The counters do not say which server it was, and a
    /// server that hangs has the same trouble with all its peers.
    pub(super) fn claim(&self, verb: Verb, what: impl Into<Phrase>) -> Claim {
        let step = Phrase::from(format!("check the {} connections of ", self.kind()))
            .subject()
            .text(", the servers at their other end, and the network between them");
        let own = &self.server.context().cluster;
        let only_routes = self.kinds == KINDS[..1];
        let may_be_peer = |seat: &Subject| {
            !only_routes || matches!(seat, Subject::Server { cluster, .. } if cluster == own)
        };
        Claim::new(verb, what, step)
            .run(Command::new(self.kinds[0].1))
            .related(Relation::MissingPeer, self.server.attendance().seats().filter(may_be_peer))
            .related(Relation::Implicated, [Subject::Cluster { cluster: own.clone() }])
    }
}

/// An RTT with its threshold.
pub(super) fn rtt_reading(name: &'static str, rtt: Duration, threshold: Duration) -> Reading {
    let nanoseconds = |time: Duration| u64::try_from(time.as_nanos()).unwrap_or(u64::MAX);
    Reading::nanoseconds(name, nanoseconds(rtt)).limit("threshold", nanoseconds(threshold))
}
