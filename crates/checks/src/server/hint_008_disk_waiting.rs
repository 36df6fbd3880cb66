//! `HINT_008`: operations on the files of a server had to wait.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Counter, Judged, ON_SERVERS, Outcome, PER_HOUR, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_008",
    slug: "disk-waiting",
    title: "operations on the files of a server had to wait",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&PER_HOUR],
    scan: scan::<DiskWaiting>(),
    page: include_str!("hint_008_disk_waiting.md"),
    ..ON_SERVERS
};

struct DiskWaiting;

impl RowCheck for DiskWaiting {
    type Table = Server;
    type Past = Counter;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::DISK_WAITS.declared(),
        server::DISK_WAIT_TIME.declared(),
        server::DISK_LONGEST_WAIT.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, past: &mut Counter, at: &Judging<'_>) -> Judged {
        // Servers before 2.12.14 and 2.14.4 do not count them.
        let Ok(count) = server.row()?.get(server::DISK_WAITS) else {
            return Ok(Outcome::NotApplicable);
        };
        let trouble = past.trouble(count, server.get(server::START)?, 1, at)?;
        let Some(trouble) = trouble else { return Ok(Outcome::Ok) };
        let longest = server.get(server::DISK_LONGEST_WAIT)? / 1_000_000;
        let step = Phrase::from("look at the latency of the disk of ").subject();
        let claim = Claim::new(Verb::HAVE, "a disk that does not keep up", step)
            .detail(format!("{} waits", trouble.in_words()));
        let summary = format!(
            "thousands of operations on files ran at once, so others had to wait, up to {longest} ms"
        );
        trouble.count_in(Bad::new(Severity::Warning, claim, summary)).into()
    }
}
