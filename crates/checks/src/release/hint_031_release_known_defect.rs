//! `HINT_031`: servers run a release with a known defect that concerns their streams.

use std::collections::BTreeMap;

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::tables::{
    Consumer, JetStream, Server, Stream, consumer, jetstream, stream,
};
use nats_hindsight_model::rows::{Declared, Row};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::running::{by_release, finding, if_known, upgrade_target};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{ClusterCheck, Hidden, Judged, ON_CLUSTERS, Seen, scan_clusters};
use crate::logged;
use crate::releases::{Defect, Usage};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_031",
    slug: "release-known-defect",
    title: "servers run a release with a known defect that concerns their streams",
    severity: Severity::Warning,
    category: "Consistency",
    enriching: &[Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::JSZ],

    scan: scan_clusters::<ReleaseKnownDefect>()
        .and_logs(logged::releases::known_defects)
        .finds(Trouble::Release)
        .role(Role::Risk),
    page: include_str!("hint_031_release_known_defect.md"),
    ..ON_CLUSTERS
};

/// The defects that write a wrong `index.db`, which a fixed release still trusts.
const STALE_INDEX: [&str; 2] = ["nats-server#8254", "nats-server#8285"];

struct ReleaseKnownDefect;

impl ClusterCheck for ReleaseKnownDefect {
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = super::columns::OF_DEFECTS;

    fn judge(servers: &[Seen<'_, Server>], (): &mut (), at: &Judging<'_>) -> Judged {
        let (running, mut hidden) = (by_release(servers)?, None);
        let defects = at.settings.releases().defects.iter();
        let known = defects.flat_map(|defect| {
            running.iter().filter_map(move |(release, servers)| {
                Some((defect, release, defect.fix_for(*release)?, servers))
            })
        });
        for (defect, release, fix, servers) in known {
            let listed = servers.iter().filter_map(|one| {
                one.replicas().inspect_err(|why| hidden = Some(why.clone())).ok()
            });
            let replicas: Vec<_> = listed.flatten().collect();
            // Without `num_replicas`, a reply has no configuration at all.
            hidden = hidden.or_else(|| {
                replicas
                    .iter()
                    .find_map(|(_, row)| row.get(stream::REPLICAS).err().map(Hidden::from))
            });
            let concerned = replicas.into_iter().filter(|(_, row)| is_concerned(defect.needs, row));
            let streams: BTreeMap<&str, _> = concerned
                .filter_map(|(told, row)| Some((row.text(stream::NAME)?.as_str(), (told, row))))
                .collect();
            if streams.is_empty() {
                continue;
            }
            let names: Vec<&str> = streams.keys().copied().collect();
            let step = Phrase::from("upgrade ")
                .subject()
                .text(&format!(" to {}", upgrade_target(fix, at)));
            let claim = Claim::new(
                Verb::RUN,
                Phrase::default().name(&release.to_string()).text(", which has a known defect"),
                step,
            )
            .together("a release with a known defect")
            .detail(Phrase::default().name(&defect.what).text(", which concerns ").names(&names));
            let facts = streams
                .values()
                .take(5)
                .flat_map(|(told, row)| told.facts(row, &[stream::NAME.declared()]));
            return finding(Severity::Warning, with_repair(claim, defect), servers, at)
                .key("defect", &defect.source)
                .detail("defect", defect.source.as_str())
                .detail("fixed_in", fix.to_string())
                .detail("streams", &names[..names.len().min(50)])
                .facts(facts)
                .into();
        }
        hidden.map_or_else(|| if_known(&running, at), Err)
    }
}

pub(crate) fn with_repair(claim: Claim, defect: &Defect) -> Claim {
    if !STALE_INDEX.contains(&defect.source.as_str()) {
        return claim;
    }
    claim.then(
        "while a server is stopped for the upgrade, move msgs/index.db of these streams out of its store, \
         so that it rebuilds the index from the messages",
    )
}

pub(crate) fn is_concerned(usage: Usage, row: &Row<'_, Stream>) -> bool {
    let is = |column, value: &str| row.text(column).is_some_and(|text| text == value);
    let is_replicated = row.get(stream::REPLICAS).is_ok_and(|replicas| replicas > 1);
    let mut filters = row.below::<Consumer>().filter_map(|one| one.get(consumer::FILTERS).ok());
    let is_wildcard =
        |subject: &SmolStr| subject.split('.').any(|token| matches!(token, "*" | ">"));
    let per_subject = row.get(stream::MAX_MSGS_PER_SUBJECT).unwrap_or(0);
    match usage {
        Usage::BucketWithOneReplica => {
            !is_replicated
                && row.text(stream::NAME).and_then(|name| StreamRole::of_name(name))
                    == Some(StreamRole::Bucket)
        }
        Usage::WorkQueueOrInterest => {
            is(stream::RETENTION, "workqueue") || is(stream::RETENTION, "interest")
        }
        Usage::SeveralFilters => filters.any(|all| all.len() > 1),
        Usage::WildcardAndLiteralFilters => {
            filters.any(|all| all.iter().any(is_wildcard) && !all.iter().all(is_wildcard))
        }
        Usage::ReplicatedFileStream => is_replicated && is(stream::STORAGE, "file"),
        Usage::ReplicatedWorkQueue => is_replicated && is(stream::RETENTION, "workqueue"),
        Usage::ClusteredConsumer => {
            row.above::<JetStream>().get(jetstream::META).is_ok()
                && row.get(stream::CONSUMERS).is_ok_and(|count| count > 0)
        }
        Usage::FileStreamWithLastValue => is(stream::STORAGE, "file") && per_subject == 1,
        Usage::FileStreamWithHistory => is(stream::STORAGE, "file") && per_subject > 1,
        _ => false,
    }
}
