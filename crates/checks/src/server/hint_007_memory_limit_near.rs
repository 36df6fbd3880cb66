//! `HINT_007`: a server is about to reach its memory limit.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_007",
    slug: "memory-limit-near",
    title: "a server is about to reach its memory limit",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<MemoryLimitNear>(),
    page: include_str!("hint_007_memory_limit_near.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the limit from which on it is a finding");

struct MemoryLimitNear;

impl RowCheck for MemoryLimitNear {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] =
        &[server::MEMORY.declared(), server::MEMORY_LIMIT.declared()];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let limit = i64::try_from(server.get(server::MEMORY_LIMIT)?).unwrap_or_default();
        let level = Level::of(server.get(server::MEMORY)?, limit);
        level.judge(&SHARE, open, at, |level| {
            let step =
                Phrase::from("give ").subject().text(" more memory, or fewer clients and streams");
            let claim = Claim::new(Verb::HAVE, "little memory left", step)
                .detail(format!("{} % of GOMEMLIMIT", level.percent()));
            Bad::new(Severity::Warning, claim, level.in_words("bytes"))
        })
    }
}
