//! `META_009`: the meta group has fewer members than before.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "META_009",
    slug: "meta-size-decreased",
    title: "the meta group has fewer members than before",
    severity: Severity::Info,
    category: "Consistency",
    scan: scan::<MetaSizeDecreased>(),
    page: include_str!("meta_009_meta_size_decreased.md"),
    ..ON_META_GROUPS
};

struct MetaSizeDecreased;

/// The members in the epoch before.
#[derive(Debug, Default, PartialEq, Eq)]
struct Before {
    size: u64,
    names: Vec<SmolStr>,
}

impl RowCheck for MetaSizeDecreased {
    type Table = JetStream;
    type Past = Before;
    const COLUMNS: &'static [&'static Declared] =
        &[jetstream::META_SIZE.declared(), jetstream::META_LEADER.declared()];

    fn judge(seen: &Seen<'_, JetStream>, past: &mut Before, _: &Judging<'_>) -> Judged {
        let (size, leader) = (seen.get(jetstream::META_SIZE)?, seen.get(jetstream::META_LEADER)?);
        let membership = seen.context();
        let mut others = membership.told.iter().filter(|member| *member.name() != leader);
        if size < past.size && !others.any(|member| member.size == size) {
            // The next epoch shows whether the others agree.
            return Err(Reason::Contradiction.into());
        }
        let now = Before { size, names: membership.names.clone() };
        let before = std::mem::replace(past, now);
        if before.size == 0 {
            return Err(Reason::FirstEpoch.into());
        }
        if size >= before.size {
            return Ok(Outcome::Ok);
        }
        let gone: Vec<SmolStr> =
            before.names.into_iter().filter(|name| !membership.names.contains(name)).collect();
        let weak = size % 2 == 0 || size < 3;
        let severity = if weak { Severity::Warning } else { Severity::Info };
        let step = match gone.len() {
            0 => Phrase::from("check that somebody removed a member on purpose"),
            _ => Phrase::from("check that somebody removed ").names(&gone).text(" on purpose"),
        };
        let claim = Claim::new(Verb::HAVE, "fewer members", step)
            .detail(format!("{size}, before {}", before.size));
        let summary = format!("{} members became {size}: peers were removed", before.size);
        Bad::new(severity, claim, summary)
            .detail("before", before.size)
            .detail("removed", gone.iter().map(SmolStr::as_str).collect::<Vec<_>>())
            .into()
    }
}
