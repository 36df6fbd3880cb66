//! Finds gaps that the collector of a snapshot took for complete answers, and corrects its captures.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{Cause, Status};
use smol_str::SmolStr;

use crate::epoch::{Epoch, Sighting};
use crate::order::Order as _;

/// What the replies of an epoch show while they are stored.
#[derive(Default)]
pub(super) struct Amendments {
    /// The offset of the page of JSZ that has an account, by server and account.
    pages: BTreeMap<(SmolStr, SmolStr), u64>,
    /// Servers with an account on two pages.
    repeating: BTreeSet<SmolStr>,
    /// Positions of the sightings whose server was assumed from the URL, and of their rows.
    assumed: Vec<(usize, Option<usize>)>,
}

impl Amendments {
    /// Notes the accounts on a page of JSZ.
    pub(super) fn add_page(&mut self, server: &SmolStr, offset: u64, accounts: &[SmolStr]) {
        for account in accounts {
            if *self.pages.entry((server.clone(), account.clone())).or_insert(offset) != offset {
                self.repeating.insert(server.clone());
            }
        }
    }

    /// Notes that the next sighting, and the next rows if there are any, are of a reply without a
    /// server id.
    pub(super) fn add_assumed(&mut self, epoch: &Epoch, has_rows: bool) {
        self.assumed.push((epoch.sightings.len(), has_rows.then_some(epoch.rows.len())));
    }

    pub(super) fn apply(self, epoch: &mut Epoch) {
        let urls = epoch.sightings.iter().filter(|one| self.repeating.contains(&one.server.id));
        let urls = urls.filter_map(|sighting| sighting.url.clone());
        let targets: BTreeSet<SmolStr> = urls.chain(self.repeating.iter().cloned()).collect();
        mark(epoch, |endpoint, target| {
            (*endpoint == Endpoint::JSZ && targets.contains(target)).then(Cause::accounts_repeated)
        });
        let mixed = self.mixed_urls(epoch);
        if !mixed.is_empty() {
            self.remove_misfiled(epoch, &mixed);
            mark(epoch, |endpoint, url| {
                mixed.get(url).filter(|_| *endpoint != Endpoint::VARZ).cloned()
            });
        }
    }

    /// The URLs from which several processes answered, each with a note on why.
    fn mixed_urls(&self, epoch: &Epoch) -> BTreeMap<SmolStr, String> {
        let assumed: BTreeSet<usize> = self.assumed.iter().map(|(at, _)| *at).collect();
        let mut by_url: BTreeMap<&SmolStr, Vec<&Sighting>> = BTreeMap::new();
        for (at, sighting) in epoch.sightings.iter().enumerate() {
            // Saved replies have no times, and no URL that tells their servers apart.
            if let Some(url) = &sighting.url
                && sighting.rtt_us.is_some()
                && !assumed.contains(&at)
            {
                by_url.entry(url).or_default().push(sighting);
            }
        }
        let note = |(url, mut sightings): (&SmolStr, Vec<&Sighting>)| {
            sightings.order_by_key(|sighting| sighting.arrival_us);
            sightings.dedup_by(|later, first| later.server.id == first.server.id);
            let note = match sightings[..] {
                [] | [_] => return None,
                [old, new] if !are_peers(epoch, &old.server.id, &new.server.id) => {
                    Cause::Restarted.note(format_args!("a new process answered at {url}"))
                }
                _ => Cause::shared_url(url),
            };
            Some((url.clone(), note))
        };
        by_url.into_iter().filter_map(note).collect()
    }

    /// Removes the replies from these URLs that name no server, and the servers that are known
    /// only by their id in other replies from there.
    fn remove_misfiled(&self, epoch: &mut Epoch, mixed: &BTreeMap<SmolStr, String>) {
        let is_mixed = |one: &Sighting| one.url.as_ref().is_some_and(|url| mixed.contains_key(url));
        let doubtful =
            self.assumed.iter().filter(|(at, _)| epoch.sightings.get(*at).is_some_and(is_mixed));
        let (sightings, rows): (BTreeSet<usize>, BTreeSet<Option<usize>>) =
            doubtful.copied().unzip();
        let described =
            epoch.sightings.iter().filter(|one| !is_mixed(one) || one.endpoint == Endpoint::VARZ);
        let kept: BTreeSet<SmolStr> =
            described.map(|sighting| sighting.server.id.clone()).collect();
        let mut at = 0..;
        epoch.sightings.retain(|one| {
            at.next().is_some_and(|at| !sightings.contains(&at)) && kept.contains(&one.server.id)
        });
        let mut at = 0..;
        epoch.rows.retain(|reply| !rows.contains(&at.next()) && kept.contains(&reply.server));
        epoch.routez.retain(|record| kept.contains(&record.server));
        epoch.accountz.retain(|record| kept.contains(&record.server));
        epoch.leafz.retain(|record| kept.contains(&record.server));
        epoch.jsz.retain(|record| kept.contains(&record.server.id));
        epoch.connz.retain(|page| kept.contains(&page.server));
        epoch.closed.retain(|page| kept.contains(&page.server));
    }
}

/// Whether one of two processes has a route to the other, so that both ran at the same time.
fn are_peers(epoch: &Epoch, one: &SmolStr, other: &SmolStr) -> bool {
    epoch.routez.iter().any(|record| {
        let mut peers = record.peers.iter();
        peers.any(|peer| [(one, other), (other, one)].contains(&(&record.server, &peer.id)))
    })
}

/// Makes those `ok` captures partial for whose endpoint and target there is a note.
fn mark(epoch: &mut Epoch, note: impl Fn(&Endpoint, &str) -> Option<String>) {
    for capture in epoch.captures.iter_mut().filter(|capture| capture.status == Status::Ok) {
        let Some(note) = capture.target.as_deref().and_then(|to| note(&capture.endpoint, to))
        else {
            continue;
        };
        (capture.status, capture.note) = (Status::Partial, Some(note));
    }
}
