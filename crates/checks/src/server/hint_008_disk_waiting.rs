//! `HINT_008`: a server had to wait for disk I/O.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Frequency, Judged, ON_SERVERS, Outcome, PER_HOUR, RowCheck, Seen, TroubleCounter, scan,
};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "HINT_008",
    slug: "disk-waiting",
    title: "a server had to wait for disk I/O",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&PER_HOUR],
    scan: scan::<DiskWaiting>().finds(Trouble::DiskSlow),
    page: include_str!("hint_008_disk_waiting.md"),
    ..ON_SERVERS
};

struct DiskWaiting;

impl RowCheck for DiskWaiting {
    type Table = Server;
    type Past = TroubleCounter;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::DISK_WAITS.declared(),
        server::DISK_WAIT_TIME.declared(),
        server::DISK_LONGEST_WAIT.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, past: &mut TroubleCounter, at: &Judging<'_>) -> Judged {
        // Servers before 2.12.14 and 2.14.4 do not count them.
        let Ok(count) = server.row()?.get(server::DISK_WAITS) else {
            if !server.predates(server::DISK_WAITS.declared()) {
                server.get(server::DISK_WAIT_TIME)?;
            }
            return Ok(Outcome::NotApplicable);
        };
        server.measure_growth(("new disk I/O waits", count), past.counter, 0, at);
        let start = server.get(server::START)?;
        let trouble = past.trouble(count, start, Frequency::ONCE, at)?;
        let Some(trouble) = trouble else { return Ok(Outcome::Ok) };
        let longest = server.get(server::DISK_LONGEST_WAIT)? / 1_000_000;
        let longest = words::duration_ms(i64::try_from(longest).unwrap_or(i64::MAX));
        let waits = format!("{}, the longest {longest}", trouble.counted("wait", "waits"));
        let step = Phrase::from("check disk latency and IOPS limits on the host of ")
            .subject()
            .text(", and whether disk_io_wait_stats still grows");
        let claim = Claim::new(Verb::state("waits", "wait", "waited"), "for disk I/O", step)
            .run(Command::new("nats server request variables --name={server}"))
            .detail(waits.as_str())
            .afterwards(Phrase::from("to find the cause, check the disk metrics of ").subject());
        let summary = format!(
            "file operations queued at the server's limit for concurrent disk I/O: {waits}"
        );
        let bad = trouble.count_in(Bad::new(Severity::Warning, claim, summary));
        // A server that starts reads all its streams at once.
        let has_started = at.context.previous.is_some_and(|previous| start > previous);
        if has_started { bad.milder().kind("startup").into() } else { bad.into() }
    }
}
