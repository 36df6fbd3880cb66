//! Keeping a steady cluster changes the time, never the result.

use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_snapshot::lines::EpochLine;
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use proptest::prelude::*;
use smol_str::{SmolStr, format_smolstr};

use super::{RememberedCluster, State};
use crate::census::{Census, SERVER_ENDPOINTS};
use crate::epoch::{Epoch, PeerRecord, RoutezRecord, ServerIdentity, Sighting, Tables, VarzRecord};
use crate::expected::{Expected, ExpectedServer};

/// The cluster in which each server begins. The last one has none.
const HOMES: [Option<&str>; 6] = [Some("A"), Some("A"), Some("A"), Some("B"), Some("B"), None];

/// What may be unusual about a server.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Odd {
    Silent,
    CutOff,
    Restarted,
    Upgraded,
    Moved,
    Unclustered,
    Nameless,
    NamedAsCluster,
    OtherPort,
    OtherRoutes,
    ExpectsStranger,
}

use Odd::{
    CutOff, ExpectsStranger, Moved, NamedAsCluster, Nameless, OtherPort, OtherRoutes, Restarted,
    Silent, Unclustered, Upgraded,
};

const ALL: &[Odd] = &[
    Silent,
    CutOff,
    Restarted,
    Upgraded,
    Moved,
    Unclustered,
    Nameless,
    NamedAsCluster,
    OtherPort,
    OtherRoutes,
    ExpectsStranger,
];

struct System {
    has_routes: bool,
    odd: Vec<(usize, Odd)>,
}

impl System {
    fn is(&self, at: usize, odd: Odd) -> bool {
        self.odd.contains(&(at, odd))
    }

    fn server(&self, at: usize) -> ServerIdentity {
        let cluster = if self.is(at, Moved) { Some("B") } else { HOMES[at] };
        let name = if self.is(at, NamedAsCluster) { "A".into() } else { format_smolstr!("s{at}") };
        ServerIdentity {
            id: format_smolstr!("N{at}{}", self.is(at, Restarted)),
            name: Some(name).filter(|_| !self.is(at, Nameless)),
            cluster: cluster.filter(|_| !self.is(at, Unclustered)).map(SmolStr::new),
            version: Some(format_smolstr!("2.12.{}", u8::from(self.is(at, Upgraded)))),
            ..ServerIdentity::default()
        }
    }

    fn peers(&self, at: usize) -> Vec<PeerRecord> {
        let site = |at| if self.is(at, Moved) { Some("B") } else { HOMES[at] };
        let is_peer = |other: &usize| {
            *other != at
                && site(*other) == site(at)
                && self.is(*other, CutOff) == self.is(at, CutOff)
        };
        let peers = (0..HOMES.len()).filter(is_peer).map(|other| self.server(other));
        peers
            .map(|peer| PeerRecord { id: peer.id, name: peer.name.unwrap_or_default(), ip: None })
            .collect()
    }

    fn census(&self, time: Timestamp) -> Census {
        let header = r#"{"format":{"name":"n","version":"1.0"},"uuid":"u","system":"s","collector":{"id":"c"},"start":"2026-11-21T09:00:00Z"}"#;
        let header: EpochLine = serde_json::from_str(header).unwrap();
        let strangers =
            (0..HOMES.len()).filter(|at| self.is(*at, ExpectsStranger)).map(|at| ExpectedServer {
                id: format_smolstr!("X{at}"),
                cluster: HOMES[at].map(SmolStr::new),
                last_seen: Some(time),
                ..ExpectedServer::default()
            });
        let expected = Expected { servers: strangers.collect(), services: Vec::new() };
        let mut epoch = Epoch::empty(header.with_expects(Arc::new(expected)));
        for at in (0..HOMES.len()).filter(|at| !self.is(*at, Silent)) {
            self.answer(at, &mut epoch);
        }
        Census::of(&Tables::new(&epoch, Endpoints::of(SERVER_ENDPOINTS)))
    }

    fn answer(&self, at: usize, epoch: &mut Epoch) {
        let (server, peers) = (Arc::new(self.server(at)), self.peers(at));
        epoch.varz.push(Arc::new(VarzRecord {
            server: server.id.clone(),
            remotes: Some(peers.len() as u64),
            host: Some(format_smolstr!("h{at}")),
            port: Some(self.is(at, OtherPort).into()),
            ..VarzRecord::default()
        }));
        if self.has_routes != self.is(at, OtherRoutes) {
            epoch.routez.push(Arc::new(RoutezRecord {
                server: server.id.clone(),
                bare: false,
                peers,
            }));
        }
        let endpoint = Endpoint::VARZ;
        epoch.sightings.push(Sighting {
            endpoint,
            server,
            url: None,
            by_account: false,
            arrival_us: 0,
            rtt_us: None,
        });
    }
}

#[test]
fn only_the_cluster_in_which_a_seat_changed_is_made_anew() {
    for has_routes in [false, true] {
        let (mut state, time) = (State::default(), Timestamp::UNIX_EPOCH);
        let [before, now] = [vec![], vec![(3, Upgraded)]]
            .map(|odd| state.next_epoch(&System { has_routes, odd }.census(time), time).all);
        let kept = before.iter().zip(&now).filter(|(before, now)| Arc::ptr_eq(before, now));
        assert_eq!(kept.map(|(_, now)| &*now.key).collect::<Vec<_>>(), ["A", "s5"]);
    }
}

/// Something that is unusual about a server in some epochs.
fn fault() -> impl Strategy<Value = ((usize, Odd), std::ops::Range<i64>)> {
    let epochs = (0..10_i64, 1..8_i64).prop_map(|(from, count)| from..from + count);
    ((0..HOMES.len(), prop::sample::select(ALL)), epochs)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(3000))]

    #[test]
    fn clusters_are_the_same_as_if_all_were_made_anew(has_routes: bool, faults in prop::collection::vec(fault(), 1..8)) {
        let (mut keeping, mut anew) = (State::default(), State::default());
        for epoch in 0..12 {
            let odd = faults.iter().filter(|(_, epochs)| epochs.contains(&epoch)).map(|(odd, _)| *odd).collect();
            let time = Timestamp::from_second(epoch).unwrap();
            let census = System { has_routes, odd }.census(time);
            anew.known.iter_mut().for_each(RememberedCluster::unsettle);
            let [kept, made] = [&mut keeping, &mut anew].map(|state| format!("{:?}", state.next_epoch(&census, time)));
            prop_assert_eq!(kept, made);
        }
    }
}
