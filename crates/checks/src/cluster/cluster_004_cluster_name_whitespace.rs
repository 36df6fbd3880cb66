//! `CLUSTER_004`: a cluster, gateway or server name contains whitespace.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::blanks::{BEFORE_RENAMING, blank_in, has_blank, severity_of};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, ClusterCheck, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::report::{Sentence, Severity};
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_004",
    slug: "cluster-name-whitespace",
    title: "a cluster, gateway or server name contains whitespace",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan_clusters::<ClusterNameWhitespace>().finds(Trouble::Configuration),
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
        let worst = found.keys().rev().max_by_key(|(_, name)| severity_of(name));
        let Some((kind, first)) = worst else { return Ok(Outcome::Ok) };
        let quoted = Sentence::from("\"").name(first).text("\"");
        let step = Phrase::from(format!("rename {kind} "))
            .sentence(&quoted)
            .text(" before you upgrade to 2.11 or later");
        let blank = blank_in(first);
        let place =
            if *kind == "cluster" { "its name".to_owned() } else { format!("a {kind} name") };
        let claim = Claim::new(Verb::HAVE, format!("{blank} in {place}"), step)
            .run(Command::new("nats server list"))
            .detail(Phrase::default().sentence(&quoted))
            .afterwards(
                Phrase::from("to find the cause, check the server configurations that ")
                    .subject()
                    .text(" had"),
            );
        let claim = if *kind == "server" { claim.then(BEFORE_RENAMING) } else { claim };
        let summary = format!(
            "{kind} name {quoted} contains {blank}; since 2.11, servers refuse to start \
             with a space in their name or cluster name"
        );
        let row = |((what, name), servers): (&(&str, SmolStr), &Vec<&SmolStr>)| json!({ "what": what, "name": name, "servers": servers });
        let names: Vec<Value> = found.iter().map(row).collect();
        Bad::new(severity_of(first), claim, summary).detail("names", names).facts(facts).into()
    }
}
