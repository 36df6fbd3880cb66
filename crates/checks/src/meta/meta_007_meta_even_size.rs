//! `META_007`: the meta group has an even number of peers.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "META_007",
    slug: "meta-even-size",
    title: "the meta group has an even number of peers",
    severity: Severity::Info,
    category: "Consistency",
    scan: scan::<MetaEvenSize>().finds(Trouble::Configuration).role(Role::Advice),
    page: include_str!("meta_007_meta_even_size.md"),
    ..ON_META_GROUPS
};

struct MetaEvenSize;

impl RowCheck for MetaEvenSize {
    type Table = JetStream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[jetstream::META_SIZE.declared()];

    fn judge(seen: &Seen<'_, JetStream>, (): &mut (), _: &Judging<'_>) -> Judged {
        let size = seen.get(jetstream::META_SIZE)?;
        if size % 2 == 1 {
            return Ok(Outcome::Ok);
        }
        let severity = if size == 2 { Severity::Warning } else { Severity::Info };
        let spare = (size / 2).saturating_sub(1);
        let smaller = size.max(1) - 1;
        let failures = if spare == 0 {
            "no failure".to_owned()
        } else {
            quantity(spare, "failure", "failures")
        };
        let step = "add a JetStream server, so that the number of peers is odd";
        let claim = Claim::new(Verb::HAVE, "an even number of peers", step)
            .run(Command::new("nats server report jetstream"))
            .detail(format!("{size} peers tolerate {failures}, the same as {smaller}"))
            .afterwards("to find the cause, check which JetStream servers were added or removed");
        let decisive = decisive(seen, size);
        let without = match decisive.len() {
            0 => String::new(),
            _ => format!("; losing cluster {} loses quorum", decisive.join(" or ")),
        };
        let summary = format!(
            "a meta group of {size} peers tolerates {failures}, the same as one of {smaller}{without}"
        );
        Bad::new(severity, claim, summary)
            .detail("spare", spare)
            .detail("decisive", decisive.iter().map(SmolStr::as_str).collect::<Vec<_>>())
            .into()
    }
}

/// The clusters that have half of the members or more, if there are several clusters.
fn decisive(seen: &Seen<'_, JetStream>, size: u64) -> Vec<SmolStr> {
    let mut clusters: BTreeMap<&SmolStr, u64> = BTreeMap::new();
    for name in &seen.context().names {
        if let Some(cluster) = seen.attendance().cluster(name) {
            *clusters.entry(cluster).or_default() += 1;
        }
    }
    let several = clusters.len() > 1;
    let half = clusters.into_iter().filter(|(_, count)| several && count * 2 >= size);
    half.map(|(cluster, _)| cluster.clone()).collect()
}
