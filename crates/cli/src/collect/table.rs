//! Renders the summary of an epoch.

use std::fmt::Write;

use nats_hindsight_analyzer::plain::shown;
use nats_hindsight_analyzer::words::count;
use nats_hindsight_collector::{EpochSummary, Removed};
use nats_hindsight_settings::size;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;

/// Most silent servers and accounts to list by name.
const NAMED: usize = 10;

/// One epoch in one line.
pub(super) fn headline(summary: &EpochSummary) -> String {
    let state = match (summary.complete, summary.interrupted) {
        (true, _) => "complete",
        (false, true) => "interrupted",
        (false, false) => "partial",
    };
    format!(
        "{}: {state}, {} and {} answered, {} in {:.1} s{}",
        shown(&summary.place),
        count(summary.servers, "server", "servers"),
        count(summary.services, "service", "services"),
        count(usize::try_from(summary.replies).unwrap_or(usize::MAX), "reply", "replies"),
        summary.took.as_secs_f64(),
        removed(summary.removed),
    )
}

fn removed(removed: Removed) -> String {
    if removed.files == 0 {
        return String::new();
    }
    let files = usize::try_from(removed.files).unwrap_or(usize::MAX);
    format!("; deleted {}, {}", count(files, "old file", "old files"), size::shown(removed.bytes))
}

/// The headline, what is missing, and what to do about it.
pub(super) fn render(summary: &EpochSummary, with_endpoints: bool) -> String {
    let mut out = headline(summary) + "\n";
    if with_endpoints {
        endpoints(&mut out, summary);
    }
    silent(&mut out, summary);
    accounts(&mut out, summary);
    for remark in &summary.coverage.remarks {
        let _ = writeln!(out, "  note: {}", shown(remark));
    }
    if summary.coverage.more_remarks > 0 {
        let _ = writeln!(out, "  and {} more notes in the snapshot", summary.coverage.more_remarks);
    }
    out.trim_end().to_owned()
}

fn endpoints(out: &mut String, summary: &EpochSummary) {
    out.push_str("  endpoint          asked      ok  other\n");
    for endpoint in Endpoint::KNOWN {
        let Some(outcomes) = summary.coverage.endpoints.get(endpoint) else { continue };
        let ok = outcomes.get(&Status::Ok).copied().unwrap_or(0);
        let others: Vec<String> = outcomes
            .iter()
            .filter(|(status, _)| **status != Status::Ok)
            .map(|(status, count)| format!("{count} {status}"))
            .collect();
        let asked = summary.coverage.asked(endpoint);
        let name = endpoint.as_str();
        let line = format!("  {name:<16} {asked:>6} {ok:>7}  {}", others.join(", "));
        out.push_str(line.trim_end());
        out.push('\n');
    }
}

fn silent(out: &mut String, summary: &EpochSummary) {
    for server in summary.silent.iter().take(NAMED) {
        let _ = writeln!(
            out,
            "  silent: {} did not answer. It hangs, or is in lame duck mode: check its process, \
             its log and /healthz on its monitoring port.",
            shown(server)
        );
    }
    if let Some(more) = summary.silent.len().checked_sub(NAMED).filter(|more| *more > 0) {
        let _ = writeln!(out, "  and {more} more silent servers");
    }
}

fn accounts(out: &mut String, summary: &EpochSummary) {
    if summary.unasked_accounts.is_empty() {
        return;
    }
    let named: Vec<String> =
        summary.unasked_accounts.iter().take(NAMED).map(|account| shown(account)).collect();
    let more = match summary.unasked_accounts.len().saturating_sub(NAMED) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let _ = writeln!(
        out,
        "  not asked: services of {}{more} are known only from their connections; to ask them, \
         add --account-server, --account-context or --account-creds.",
        named.join(", ")
    );
}
