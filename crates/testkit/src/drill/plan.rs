//! Everything that a seed decides.

use std::fmt;
use std::time::Duration;

use sha2::{Digest, Sha256};

use super::flaws::Flaw;
use super::kinds::{Kind, Needs, kinds};
use crate::servers::{V2_11, V2_12, V2_14, V2_15};

const RELEASES: [&str; 4] = [V2_11, V2_12, V2_14, V2_15];

const STREAMS: [&str; 20] = [
    "ORDERS", "PAYMENTS", "CARTS", "CLICKS", "STOCK", "REFUNDS", "REVIEWS", "TRUCKS", "DEPOTS",
    "PARCELS", "INVOICES", "LEDGER", "METERS", "TICKETS", "ROUTES", "QUOTES", "TRADES", "SENSORS",
    "BOOKINGS", "CLAIMS",
];

/// The first streams of a plan have a worker each, as the work queue has.
pub(super) const WORKERS: usize = 6;

/// What is attached to the main cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Remote {
    None,
    Gateway,
    Leaf,
}

/// One drill.
#[derive(Debug, Clone)]
pub struct Plan {
    pub(super) seed: u64,
    pub(super) kind: &'static Kind,
    pub(super) release: &'static str,
    /// The release to upgrade to.
    pub(super) next_release: &'static str,
    pub(super) cluster: &'static str,
    pub(super) servers: Vec<String>,
    /// Servers that a scale out would add.
    pub(super) spares: Vec<String>,
    pub(super) remote: Remote,
    /// The name of the other cluster or of the leaf node.
    pub(super) site: &'static str,
    pub(super) streams: Vec<&'static str>,
    pub(super) queue: &'static str,
    /// The service that publishes into the work queue.
    pub(super) producer: &'static str,
    /// The other services. Incidents hit the first.
    pub(super) services: Vec<&'static str>,
    pub(super) flaws: Vec<Flaw>,
    /// The server that incidents hit.
    pub(super) server: String,
    /// The stream that incidents hit. It has a worker and no chronic flaw.
    pub(super) stream: &'static str,
    /// From the start of the recording to the injection.
    pub(super) onset: Duration,
}

impl Plan {
    /// The drill of a seed. Unless a kind is given, consecutive seeds go through all kinds.
    pub fn new(seed: u64, kind: Option<&'static Kind>) -> Self {
        let all = kinds();
        let kind = kind.unwrap_or(all[usize::try_from(seed).unwrap_or(0) % all.len()]);
        let dice = Dice(seed);
        let newest = RELEASES.len() - 1;
        let release = dice
            .below("release", if kind.needs == Needs::OlderRelease { newest } else { newest + 1 });
        let remote = match (kind.needs, dice.below("remote", 6)) {
            (Needs::Gateway, _) | (Needs::Nothing, 0) => Remote::Gateway,
            (Needs::Leaf, _) | (Needs::Nothing, 1) => Remote::Leaf,
            _ => Remote::None,
        };
        let size = match kind.needs {
            Needs::Servers(size) => size,
            _ if remote == Remote::Gateway => 3,
            _ => dice.pick("size", &[3, 3, 5]),
        };
        let prefix = dice.pick("prefix", &["nats-", "mq-", "bus", "n", "broker-"]);
        let mut servers: Vec<_> = (0..5).map(|number| format!("{prefix}{number}")).collect();
        let spares = servers.split_off(size);
        let streams = dice.draw("streams", &STREAMS, 13);
        Self {
            seed,
            kind,
            release: RELEASES[release],
            next_release: RELEASES[newest.min(release + 1)],
            cluster: dice.pick("cluster", &["east", "fra", "main", "hub"]),
            server: servers[dice.below("server", 3)].clone(),
            servers,
            spares,
            remote,
            site: dice.pick("site", &["west", "plant", "sydney"]),
            stream: dice.pick("stream", &streams[1..WORKERS]),
            streams,
            queue: dice.pick("queue", &["JOBS", "TASKS", "OUTBOX"]),
            producer: dice.pick("producer", &["checkout", "intake", "dispatch"]),
            services: dice.draw("services", &["pricing", "mailer", "geocoder", "search"], 2),
            flaws: dice.draw("flaws", &Flaw::ALL, 2),
            onset: Duration::from_millis(20_000 + dice.below("onset", 15_000) as u64),
        }
    }

    /// The name of its folder.
    pub fn name(&self) -> String {
        format!("{}-{}", self.kind.name, self.seed)
    }

    /// The servers of the main cluster in the order in which a client tries them.
    pub(super) fn servers_for(&self, client: &str) -> Vec<String> {
        Dice(self.seed).draw(client, &self.servers, self.servers.len())
    }

    pub(super) fn remote_servers(&self) -> Vec<String> {
        match self.remote {
            Remote::None => Vec::new(),
            Remote::Gateway => vec![format!("{}-0", self.site), format!("{}-1", self.site)],
            Remote::Leaf => vec![self.site.to_owned()],
        }
    }

    /// A server of the main cluster that incidents do not hit first.
    pub(super) fn bystander(&self) -> &str {
        &self.servers[usize::from(self.servers[0] == self.server)]
    }
}

impl fmt::Display for Plan {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} servers on {}", self.servers.len(), self.release)?;
        match self.remote {
            Remote::None => Ok(()),
            Remote::Gateway => write!(out, ", gateway to {}", self.site),
            Remote::Leaf => write!(out, ", leaf node {}", self.site),
        }
    }
}

/// Each choice depends only on the seed and its own label, so a new choice changes no other.
struct Dice(u64);

impl Dice {
    fn below(&self, label: &str, limit: usize) -> usize {
        let digest = Sha256::digest(format!("{} {label}", self.0));
        usize::from(u16::from_be_bytes([digest[0], digest[1]])) % limit
    }

    fn pick<T: Copy>(&self, label: &str, from: &[T]) -> T {
        from[self.below(label, from.len())]
    }

    fn draw<T: Clone>(&self, label: &str, from: &[T], count: usize) -> Vec<T> {
        let mut left = from.to_vec();
        (0..count)
            .map(|turn| left.remove(self.below(&format!("{label} {turn}"), left.len())))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_seed_and_a_kind_always_give_the_same_drill() {
        let plan = Plan::new(7, kinds().into_iter().find(|kind| kind.name == "link-cut"));
        assert_eq!(plan.name(), "link-cut-7");
        assert_eq!((plan.release, plan.servers.len()), (V2_11, 3));
        assert_eq!((plan.server.as_str(), plan.stream), ("bus0", "LEDGER"));
        assert_eq!(plan.flaws, [Flaw::AbandonedConsumer, Flaw::PoisonMessage]);
        assert_eq!(plan.onset.as_millis(), 32_762);
    }

    #[test]
    fn consecutive_seeds_cover_all_kinds_and_releases() {
        let plans: Vec<_> = (500..).take(kinds().len()).map(|seed| Plan::new(seed, None)).collect();
        let names: BTreeSet<_> = plans.iter().map(|plan| plan.kind.name).collect();
        assert_eq!(names.len(), kinds().len());
        assert_eq!(plans.iter().map(|plan| plan.release).collect::<BTreeSet<_>>(), RELEASES.into());
    }

    #[test]
    fn every_plan_has_what_its_kind_needs() {
        for plan in (0..500).map(|seed| Plan::new(seed, None)) {
            assert_ne!(plan.flaws[0], plan.flaws[1]);
            assert_ne!(plan.server, plan.bystander());
            match plan.kind.needs {
                Needs::Servers(count) => assert_eq!(plan.servers.len(), count),
                Needs::OlderRelease => assert_ne!(plan.release, plan.next_release),
                Needs::Gateway => assert_eq!(plan.remote, Remote::Gateway),
                Needs::Leaf => assert_eq!(plan.remote, Remote::Leaf),
                Needs::Nothing | Needs::Volumes | Needs::Proxies => {}
            }
        }
    }
}
