//! Renders the plan of a dry run.

use std::fmt::Write;

use nats_hindsight_analyzer::plain::shown;
use nats_hindsight_analyzer::words::count;
use nats_hindsight_collector::{DryRun, PlannedRequests, Recipients};

/// Most servers to list by name.
const NAMED: usize = 12;

pub(super) fn render(plan: &DryRun) -> String {
    let mut out = "Dry run: nothing is recorded. A run would use these connections:\n\n".to_owned();
    for connection in &plan.connections {
        let account = connection.account_name.as_ref().or(connection.account.as_ref());
        let account =
            account.map(|account| format!(", account {}", shown(account))).unwrap_or_default();
        let (kind, url) = (&connection.kind, shown(&connection.url));
        let _ = writeln!(out, "  {kind:<8} {url}: {}{account}", shown(&connection.state));
    }
    system(&mut out, plan);
    requests(&mut out, &plan.requests);
    for problem in &plan.problems {
        let _ = writeln!(out, "  problem: {}", shown(problem));
    }
    out.trim_end().to_owned()
}

fn system(out: &mut String, plan: &DryRun) {
    let (streams, consumers) = plan.assets;
    let _ = writeln!(
        out,
        "\n{}, {}, {}, {}, {}",
        count(plan.servers.len(), "server", "servers"),
        count(plan.accounts, "account", "accounts"),
        count(usize::try_from(plan.clients).unwrap_or(usize::MAX), "connection", "connections"),
        count(usize::try_from(streams).unwrap_or(usize::MAX), "stream", "streams"),
        count(usize::try_from(consumers).unwrap_or(usize::MAX), "consumer", "consumers"),
    );
    if let Some(instances) = plan.instances {
        let instances = usize::try_from(instances).unwrap_or(usize::MAX);
        let _ = writeln!(out, "{}", count(instances, "service instance", "service instances"));
    }
    for (name, version) in plan.servers.iter().take(NAMED) {
        let _ = writeln!(out, "  {} {}", shown(name), shown(version));
    }
    if let Some(more) = plan.servers.len().checked_sub(NAMED).filter(|more| *more > 0) {
        let _ = writeln!(out, "  and {more} more");
    }
    for name in plan.missing.iter().take(NAMED) {
        let _ = writeln!(out, "  {} is expected but did not answer", shown(name));
    }
}

fn requests(out: &mut String, requests: &[PlannedRequests]) {
    if requests.is_empty() {
        return;
    }
    out.push_str("\n  endpoint         requests  replies        size  sent to\n");
    for planned in requests {
        let _ = writeln!(
            out,
            "  {:<16} {:>8} {:>8} {:>11}  {}",
            planned.endpoint.as_str(),
            planned.requests,
            planned.replies,
            bytes(planned.bytes),
            recipients(planned.recipients),
        );
    }
    let total: u64 = requests.iter().map(|planned| planned.bytes).sum();
    let _ = writeln!(
        out,
        "\nTogether about {} in replies, and about a fifth of that in the snapshot.\n\
         This is an estimate from the number of connections, accounts, streams and\n\
         consumers, where each replica counts. It includes the connections of all\n\
         clients. A run lists those of services alone, unless it has --profile full\n\
         or there are more than 16 accounts.",
        bytes(total)
    );
}

fn recipients(recipients: Recipients) -> &'static str {
    match recipients {
        Recipients::AllServers => "all servers at once",
        Recipients::EachServer => "each server",
        Recipients::FewAtATime => "each server, a few at a time",
        Recipients::EachPort => "each monitoring port",
        Recipients::Services => "all services of each account",
        Recipients::Connection => "the server of each connection",
    }
}

/// A rounded size, in units of a thousand.
fn bytes(bytes: u64) -> String {
    match bytes {
        0..1_000 => format!("{bytes} B"),
        1_000..1_000_000 => format!("{} KB", bytes.div_ceil(1_000)),
        1_000_000..1_000_000_000 => format!("{:.1} MB", bytes as f64 / 1e6),
        _ => format!("{:.1} GB", bytes as f64 / 1e9),
    }
}
