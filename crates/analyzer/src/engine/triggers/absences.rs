//! Which servers were away, restarted or joined, and which links were cut, over the epochs of one track.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::contacts::{Contacts, Server};
use super::keep_newest;
use crate::engine::episode::Period;
use crate::report::Subject;

/// Servers of one cluster beyond which pairs are not compared.
const MAX_PAIRED: usize = 50;

/// Epochs that have to show a cut link, because routes form one after the other.
const CUT_EPOCHS: u32 = 2;

#[derive(Default)]
pub(super) struct Absences {
    known: BTreeMap<SmolStr, Known>,
    ended: Vec<Absence>,
    /// By the names of both ends, in order.
    cuts: BTreeMap<[SmolStr; 2], Cut>,
    ended_cuts: Vec<Cut>,
    /// New processes under new names.
    pub(super) joined: Vec<(Subject, Period)>,
    /// Whether a collector recorded the track.
    pub(super) is_recorded: bool,
}

struct Known {
    server: Server,
    seen_ms: i64,
    said_farewell: bool,
    away: Option<Absence>,
}

/// A time in which a server did not answer or had no routes, or a restart between two epochs.
#[derive(Clone)]
pub(super) struct Absence {
    pub(super) before: Server,
    /// The server when it was back.
    pub(super) after: Option<Server>,
    pub(super) period: Period,
    pub(super) said_farewell: bool,
    /// Whether its peers all missed it, so that it is more than a lost reply.
    pub(super) was_missed: bool,
    /// Whether it answered, without a route to any of several peers.
    pub(super) was_alone: bool,
}

#[derive(Clone)]
pub(super) struct Cut {
    pub(super) ends: [Subject; 2],
    pub(super) period: Period,
    epochs: u32,
}

impl Absence {
    pub(super) fn is_restart(&self) -> bool {
        self.after.as_ref().is_some_and(|after| after.process != self.before.process)
    }
}

impl Absences {
    pub(super) fn all(&self) -> impl Iterator<Item = &Absence> {
        self.ended.iter().chain(self.known.values().filter_map(|known| known.away.as_ref()))
    }

    /// How many servers of a cluster answered at or after a time.
    pub(super) fn servers_since(&self, cluster: &Subject, time_ms: i64) -> usize {
        let since = self.known.values().filter(|it| it.seen_ms >= time_ms);
        since.filter(|it| it.server.subject.cluster().as_ref() == Some(cluster)).count()
    }

    pub(super) fn cuts(&self) -> impl Iterator<Item = &Cut> {
        self.ended_cuts.iter().chain(self.cuts.values()).filter(|cut| cut.epochs >= CUT_EPOCHS)
    }

    pub(super) fn forget(&mut self, before_ms: i64) {
        self.ended.retain(|absence| absence.period.until >= before_ms);
        self.ended_cuts.retain(|cut| cut.period.until >= before_ms);
        self.joined.retain(|(_, period)| period.until >= before_ms);
        self.known.retain(|_, known| known.seen_ms >= before_ms);
        self.cuts.retain(|ends, _| ends.iter().all(|name| self.known.contains_key(name)));
    }

    pub(super) fn add(&mut self, contacts: &Contacts, interval: Period) {
        self.is_recorded |= contacts.is_recorded;
        let mut clusters: BTreeMap<Option<Subject>, Vec<(&SmolStr, &Server)>> = BTreeMap::new();
        for (name, server) in &contacts.servers {
            clusters.entry(server.subject.cluster()).or_default().push((name, server));
        }
        for (name, known) in &mut self.known {
            let peers = clusters.get(&known.server.subject.cluster()).into_iter().flatten();
            let peers: Vec<_> =
                peers.filter(|(other, _)| *other != name).take(MAX_PAIRED).collect();
            let own = contacts.servers.get(name);
            let is_heard = peers.iter().any(|(_, peer)| peer.hears(name));
            let has_routes =
                own.and_then(|own| own.routes.as_ref()).is_some_and(|routes| !routes.is_empty());
            known.said_farewell |= contacts.farewells.contains(&known.server.process);
            let is_missed = !is_heard && peers.iter().any(|(_, peer)| peer.misses(name));
            self.ended.extend(known.follow(own, is_missed, interval));
            for (other, peer) in peers {
                let is_joined = peer.routes.as_ref().is_none_or(|routes| !routes.is_empty());
                let is_cut = is_joined
                    && ((is_heard && peer.misses(name)) || (has_routes && peer.lacks_route(name)));
                if is_cut && !known.said_farewell {
                    let mut ends = [(name, &known.server), (*other, *peer)];
                    ends.sort_by_key(|(name, _)| *name);
                    let period = known.away.as_ref().map_or(interval, |away| away.period);
                    let cut = self.cuts.entry(ends.map(|(name, _)| name.clone()));
                    let cut = cut.or_insert_with(|| Cut {
                        ends: ends.map(|(_, it)| it.subject.clone()),
                        period: Period { until: i64::MIN, ..period },
                        epochs: 0,
                    });
                    cut.epochs += u32::from(cut.period.until != interval.by);
                    cut.period.until = interval.by;
                }
            }
        }
        self.end_cuts(contacts, interval.by);
        self.add_newcomers(contacts, interval);
        keep_newest(&mut self.ended);
    }

    /// A cut lasts until both ends answer and neither misses the other.
    fn end_cuts(&mut self, contacts: &Contacts, time_ms: i64) {
        self.cuts.retain(|[a, b], cut| {
            let reaches = |from, to| {
                contacts.servers.get(from).is_some_and(|server: &Server| !server.misses(to))
            };
            let is_over = reaches(a, b) && reaches(b, a);
            cut.period.until = if is_over { time_ms } else { i64::MAX };
            if is_over && cut.epochs >= CUT_EPOCHS {
                self.ended_cuts.push(cut.clone());
            }
            !is_over
        });
    }

    fn add_newcomers(&mut self, contacts: &Contacts, interval: Period) {
        // While a server is away, a new one may be its replacement.
        let is_calm = contacts.is_complete
            && !self.known.is_empty()
            && self.known.values().all(|it| it.away.is_none());
        for (name, server) in &contacts.servers {
            if self.known.contains_key(name) {
                continue;
            }
            let has_peers = server.routes.as_ref().is_some_and(|routes| !routes.is_empty());
            if is_calm && has_peers && server.start_ms > Some(interval.after.saturating_sub(60_000))
            {
                self.joined.push((server.subject.clone(), interval));
            }
            self.known.insert(
                name.clone(),
                Known {
                    server: server.clone(),
                    seen_ms: interval.by,
                    said_farewell: false,
                    away: None,
                },
            );
        }
    }
}

impl Known {
    /// Takes what the server itself reports in the next epoch, and returns an absence that ends with it.
    fn follow(
        &mut self,
        own: Option<&Server>,
        is_missed: bool,
        interval: Period,
    ) -> Option<Absence> {
        let routes = |server: &Server| server.routes.as_ref().map(std::collections::BTreeSet::len);
        let is_same = own.is_some_and(|own| own.process == self.server.process);
        let is_alone = is_same && own.and_then(routes) == Some(0) && routes(&self.server) > Some(0);
        if !is_same || is_alone {
            let period = Period { after: self.seen_ms, by: interval.by, until: i64::MAX };
            let away = self.away.get_or_insert_with(|| Absence {
                before: self.server.clone(),
                after: None,
                period,
                said_farewell: false,
                was_missed: false,
                was_alone: false,
            });
            away.said_farewell = self.said_farewell;
            away.was_missed |= is_missed;
            away.was_alone |= is_alone;
        }
        if is_alone {
            return None;
        }
        let own = own?;
        self.said_farewell &= is_same;
        (self.server, self.seen_ms) = (own.clone(), interval.by);
        let away = self.away.take()?;
        Some(Absence {
            after: Some(own.clone()),
            period: Period { until: interval.by, ..away.period },
            ..away
        })
    }
}
