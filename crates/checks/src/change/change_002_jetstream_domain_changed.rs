//! `CHANGE_002`: the JetStream domain of a cluster changed.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, ClusterCheck, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::logged;
use crate::report::{Sentence, Severity};
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "CHANGE_002",
    slug: "jetstream-domain-changed",
    title: "the JetStream domain of a cluster changed",
    severity: Severity::Warning,
    category: "Change",
    scan: scan_clusters::<JetstreamDomainChanged>()
        .and_logs(logged::changes::domains)
        .finds(Trouble::DomainChange),
    page: include_str!("change_002_jetstream_domain_changed.md"),
    ..ON_CLUSTERS
};

struct JetstreamDomainChanged;

impl ClusterCheck for JetstreamDomainChanged {
    /// The domain that most servers had; empty for none.
    type Past = Option<SmolStr>;
    const COLUMNS: &'static [&'static Declared] =
        &[server::JETSTREAM.declared(), server::JS_DOMAIN.declared()];

    fn judge(servers: &[Seen<'_, Server>], past: &mut Self::Past, _: &Judging<'_>) -> Judged {
        let mut domains: BTreeMap<SmolStr, usize> = BTreeMap::new();
        let with_jetstream: Vec<&Seen<'_, Server>> =
            servers.iter().filter(|server| matches!(server.has_jetstream(), Ok(true))).collect();
        for server in &with_jetstream {
            *domains.entry(server.get(server::JS_DOMAIN)?).or_default() += 1;
        }
        if with_jetstream.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        let most = domains.into_iter().find(|(_, servers)| servers * 2 > with_jetstream.len());
        // Without a majority the change is under way.
        let Some((now, _)) = most else { return Ok(Outcome::Ok) };
        let Some(before) = past.replace(now.clone()) else { return Err(Reason::FirstEpoch.into()) };
        if before == now {
            return Ok(Outcome::Ok);
        }
        let change = match (before.as_str(), now.as_str()) {
            ("", now) => Sentence::from("from none to ").name(now),
            (before, "") => Sentence::from("from ").name(before).text(" to none"),
            (before, now) => Sentence::from("from ").name(before).text(" to ").name(now),
        };
        let step = if before.is_empty() {
            Phrase::from("check that clients on leaf nodes use the JetStream domain ").name(&now)
        } else {
            Phrase::from("update the clients, mirrors and sources that still use the domain ")
                .name(&before)
        };
        let claim = Claim::new(Verb::event("changed"), "its JetStream domain", step)
            .run(Command::new("nats server report jetstream"))
            .detail(Phrase::default().sentence(&change));
        let summary = format!(
            "the JetStream domain changed {change}; requests to a previous domain get no response"
        );
        let facts = with_jetstream.iter().flat_map(|one| one.told_facts(Self::COLUMNS));
        Bad::new(Severity::Warning, claim, summary)
            .detail("before", before.as_str())
            .detail("now", now.as_str())
            .facts(facts)
            .into()
    }
}
