//! `CLUSTER_004`: a cluster or one of its servers has a blank in its name.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::blanks::has_blank;
use crate::check::Check;
use crate::kit::{Bad, ClusterCheck, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_004",
    slug: "cluster-name-whitespace",
    title: "a cluster or one of its servers has a blank in its name",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan_clusters::<ClusterNameWhitespace>(),
    page: include_str!("cluster_004_cluster_name_whitespace.md"),
    ..ON_CLUSTERS
};

struct ClusterNameWhitespace;

impl ClusterCheck for ClusterNameWhitespace {
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[server::NAME.declared(), server::CLUSTER.declared(), server::GATEWAY.declared()];

    fn judge(servers: &[Seen<'_, Server>], (): &mut (), _: &Judging<'_>) -> Judged {
        let mut found: BTreeMap<(&str, SmolStr), Vec<&SmolStr>> = BTreeMap::new();
        let mut facts = Vec::new();
        for server in servers {
            let names = [
                ("cluster", server::CLUSTER),
                ("gateway", server::GATEWAY),
                ("server", server::NAME),
            ];
            for (what, column) in names {
                let name = server.get(column)?;
                if has_blank(&name) {
                    found.entry((what, name)).or_default().push(server.name());
                    facts.extend(server.told_facts(&[column.declared()]));
                }
            }
        }
        let Some((_, first)) = found.keys().next() else { return Ok(Outcome::Ok) };
        let step = Phrase::from("rename ").name(first).text(" before the next upgrade");
        let claim = Claim::new(Verb::HAVE, "a name with a blank", step)
            .detail(Phrase::default().name(first));
        let row = |((what, name), servers): (&(&str, SmolStr), &Vec<&SmolStr>)| json!({ "what": what, "name": name, "servers": servers });
        let names: Vec<Value> = found.iter().map(row).collect();
        Bad::new(Severity::Warning, claim, "servers from 2.11 on refuse to start with such a name")
            .detail("names", names)
            .facts(facts)
            .into()
    }
}
