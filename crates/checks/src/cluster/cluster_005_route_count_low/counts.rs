//! Missing routes where there are no route lists: servers count fewer peers than are running.

use std::collections::BTreeMap;

use nats_hindsight_model::census::{Census, Server};
use nats_hindsight_model::clusters::Cluster;
use smol_str::SmolStr;

use crate::evidence::peer_count;
use crate::kit::{Bad, LISTED_SERVERS, YOUNG};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

/// The `remotes` of the processes that answered, by their ids.
#[derive(Default)]
pub(super) struct Counts(BTreeMap<SmolStr, Count>);

struct Count {
    last: u64,
    highest: u64,
}

impl Counts {
    pub(super) fn remember(&mut self, census: &Census) {
        let before = std::mem::take(&mut self.0);
        for (id, server) in census.servers.iter().filter(|_| census.has_only_counts()) {
            if let Some(last) = server.remotes {
                let highest = before.get(id).map_or(last, |it| it.highest.max(last));
                self.0.insert(id.clone(), Count { last, highest });
            }
        }
    }

    /// Servers are read at different moments, so only the processes count that answered in the epoch before, too.
    pub(super) fn finding(
        &self,
        cluster: &Cluster,
        census: &Census,
        at: &Judging<'_>,
    ) -> Option<Bad> {
        let running =
            || cluster.answered.iter().filter_map(|id| census.servers.get(id).zip(self.0.get(id)));
        // Separate clusters of one name never counted each other.
        let peers =
            running().map(|(_, count)| count.highest).max()?.min(running().count() as u64 - 1);
        let short = running().filter(|(it, before)| {
            before.last < peers && it.remotes.is_some_and(|now| now < peers)
        });
        let mut short: Vec<&Server> = short.map(|(server, _)| server).collect();
        short.sort_by_key(|it| (it.remotes, &it.name));
        short.truncate(LISTED_SERVERS);
        let first = short.first()?;
        let names: Vec<&str> = short.iter().map(|it| it.name.as_str()).collect();
        let step = Phrase::from("check that the other servers can reach the cluster port of ")
            .name(&first.name);
        let counted = format!(" is connected to {} of {peers} running peers", first.remotes?);
        let claim = Claim::new(Verb::BE, "missing routes", step)
            .run(Command::new("nats server report routes --cluster={cluster}"))
            .detail(Phrase::default().name(&first.name).text(&counted))
            .afterwards(super::find_in_logs("Router connection closed"))
            .concluded("servers counted fewer peers than were running, twice in a row");
        let is_joining = first.age_ms.is_some_and(|age| age < at.settings.millis(&YOUNG));
        let bad = Bad::of(if is_joining { Severity::Info } else { Severity::Warning }, claim)
            .kind("few_peers")
            .detail("servers", names)
            .facts(short.iter().copied().filter_map(peer_count));
        Some(bad.members(short.iter().map(|it| it.name.clone()).collect()))
    }
}
