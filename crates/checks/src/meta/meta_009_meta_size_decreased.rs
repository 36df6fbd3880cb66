//! `META_009`: a peer was removed from the meta group.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "META_009",
    slug: "meta-size-decreased",
    title: "a peer was removed from the meta group",
    severity: Severity::Info,
    category: "Consistency",
    scan: scan::<MetaSizeDecreased>().finds(Trouble::PeerRemoval),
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

    fn judge(seen: &Seen<'_, JetStream>, past: &mut Before, at: &Judging<'_>) -> Judged {
        let (size, leader) = (seen.get(jetstream::META_SIZE)?, seen.get(jetstream::META_LEADER)?);
        at.measure(seen.subject(), Reading::count("peers", size));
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
        let gone: Vec<SmolStr> = before
            .names
            .into_iter()
            .filter(|name| !membership.names.contains(name) && !seen.has_unnamed_members())
            .collect();
        let weak = size % 2 == 0 || size < 3;
        let severity = if weak { Severity::Warning } else { Severity::Info };
        let (step, removed) = match gone.len() {
            0 => (Phrase::from("confirm that the peer removal was intended"), Phrase::default()),
            _ => (
                Phrase::from("confirm that the removal of ").names(&gone).text(" was intended"),
                Phrase::default().names(&gone).text(" removed"),
            ),
        };
        let sizes = format!("from {} to {}", before.size, quantity(size, "peer", "peers"));
        let mut claim = Claim::new(Verb::event("shrank"), sizes.as_str(), step)
            .run(Command::new("nats server report jetstream"))
            .together("by peer removal")
            .detail(removed);
        if weak {
            claim =
                claim.then("add JetStream servers until the number of peers is odd and at least 3");
        }
        let summary = format!("a peer removal reduced the meta group {sizes}");
        Bad::new(severity, claim, summary)
            .detail("before", before.size)
            .detail("removed", gone.iter().map(SmolStr::as_str).collect::<Vec<_>>())
            .into()
    }
}
