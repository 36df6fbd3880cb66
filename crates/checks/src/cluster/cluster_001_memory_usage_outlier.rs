//! `CLUSTER_001`: a server uses much more memory than its peers.

use std::sync::Arc;

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::{Value, json};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Hidden, Judged, LISTED_SERVERS, MEMORY_USERS, ON_SERVERS, Outcome, RowCheck, Seen,
    WITH_STREAMS, neighbours, per_cluster, scan, with_columns,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_001",
    slug: "memory-usage-outlier",
    title: "a server uses much more memory than its peers",
    severity: Severity::Info,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&FACTOR, &FLOOR, &WARM],
    scan: scan::<MemoryUsageOutlier>().finds(Trouble::MemoryHigh).marks("memory"),
    page: include_str!("cluster_001_memory_usage_outlier.md"),
    ..ON_SERVERS
};

static FACTOR: Threshold = Threshold::count(
    "factor",
    2,
    "multiple of the median of the other servers at which it is reported",
);

static FLOOR: Threshold =
    Threshold::bytes("floor", 512 * MIB, "minimum difference from that median");

static WARM: Threshold = Threshold::seconds(
    "warm",
    600,
    "minimum uptime of the servers that are compared, because memory usage grows after a start",
);

struct MemoryUsageOutlier;

/// Bytes of a mebibyte.
const MIB: u64 = 1 << 20;

impl RowCheck for MemoryUsageOutlier {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &with_columns::<{ 4 + MEMORY_USERS.len() }>(
        &[
            server::MEMORY.declared(),
            server::JS_MEMORY.declared(),
            server::CONNECTIONS.declared(),
            server::SUBSCRIPTIONS.declared(),
        ],
        MEMORY_USERS,
    );
    const CLIENTS: bool = true;

    fn judge(server: &Seen<'_, Server>, (): &mut (), at: &Judging<'_>) -> Judged {
        let own = server.get(server::MEMORY)?;
        let warm = at.settings.millis(&WARM);
        let all = per_cluster(server, warm, sorted_memory)?;
        if all.len() < 3 || !is_warm(server, warm) {
            return Ok(Outcome::NotApplicable);
        }
        let median = median_without(&all, own);
        let factor = median.saturating_mul(at.settings.count(&FACTOR));
        let threshold = factor.max(median.saturating_add(at.settings.count(&FLOOR)));
        at.measure(server.subject(), Reading::bytes("memory", own).limit("threshold", threshold));
        if own < threshold {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("compare the connections, subscriptions and memory streams of ")
            .subject()
            .text(" with those of the other servers");
        let used =
            format!("{}, compared with a median of {}", words::bytes(own), words::bytes(median));
        let claim =
            Claim::new(Verb::state("uses", "use", "used"), "much more memory than its peers", step)
                .breakdown(server.memory_users())
                .run(Command::new("nats server list --sort=mem"))
                .detail(used.as_str())
                .same_as("HINT_007");
        let summary = format!("the server uses {used} on the other servers of its cluster");
        let others: Vec<Value> =
            neighbours(server).take(LISTED_SERVERS).filter_map(|other| load(&other)).collect();
        Bad::new(Severity::Info, claim, summary)
            .columns(vec![
                server::MEMORY.declared(),
                server::JS_MEMORY.declared(),
                server::CONNECTIONS.declared(),
                server::SUBSCRIPTIONS.declared(),
            ])
            .detail("median", median)
            .detail("neighbours", others)
            .into()
    }
}

fn is_warm(server: &Seen<'_, Server>, warm: i64) -> bool {
    server.context().age_ms.is_some_and(|age| age >= warm)
}

/// The memory of the servers that are warm.
fn sorted_memory(servers: &[Seen<'_, Server>], warm: i64) -> Result<Arc<[u64]>, Hidden> {
    let mut all = Vec::new();
    for one in servers {
        let memory = one.get(server::MEMORY).map_err(|hidden| hidden.behind(one.subject()))?;
        all.extend(is_warm(one, warm).then_some(memory));
    }
    all.order();
    Ok(all.into())
}

/// The median of sorted numbers without one of them.
fn median_without(numbers: &[u64], own: u64) -> u64 {
    let other = |at: usize| if numbers[at] < own { numbers[at] } else { numbers[at + 1] };
    let (low, high) = (other((numbers.len() - 2) / 2), other((numbers.len() - 1) / 2));
    low + (high - low) / 2
}

/// What usually explains the memory of a server.
fn load(server: &Seen<'_, Server>) -> Option<Value> {
    let row = server.row().ok()?;
    Some(json!({
        "server": server.name(),
        "memory": row.get(server::MEMORY).ok(),
        "js_memory": row.get(server::JS_MEMORY).ok(),
        "connections": row.get(server::CONNECTIONS).ok(),
        "subscriptions": row.get(server::SUBSCRIPTIONS).ok(),
    }))
}

#[cfg(test)]
mod tests {
    use super::median_without;

    #[test]
    fn the_median_of_an_even_number_is_between_the_middle_ones() {
        assert_eq!(median_without(&[3, 7], 3), 7);
        assert_eq!(median_without(&[1, 3, 9], 3), 5);
        assert_eq!(median_without(&[1, 2, 9, 20], 20), 2);
    }
}
