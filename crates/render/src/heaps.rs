//! Heap profiles, as far as all outputs show them alike.

use nats_hindsight_analyzer::report::{HeapRow, SystemReport};
use nats_hindsight_analyzer::words::{bytes, time_range};

/// `About 2 GiB of heap in use, 5 GiB resident, 21 Nov 2026, 12:20:55 UTC.`
pub(crate) fn extent(row: &HeapRow) -> String {
    let parts = [
        Some(format!("About {} of heap in use", bytes(row.sampled_bytes))),
        row.resident_bytes.map(|all| format!("{} resident", bytes(all))),
        row.time.as_ref().map(|time| time_range(time, time)),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ") + "."
}

/// One line for each share. A heap that is too small to tell has one line without a share.
pub fn csv(systems: &[&SystemReport]) -> String {
    let names = [
        "system",
        "server",
        "where",
        "time",
        "sampled_bytes",
        "kind",
        "percent",
        "function",
        "likely",
    ];
    let mut text = crate::csv::line(&names.map(str::to_owned));
    for system in systems {
        for row in &system.heaps {
            let heap = [
                system.system.clone(),
                row.server.clone().unwrap_or_default(),
                row.where_.clone(),
                row.time.clone().unwrap_or_default(),
                row.sampled_bytes.to_string(),
            ];
            let shares = row.shares.iter().map(|it| {
                [
                    it.kind.clone(),
                    it.percent.to_string(),
                    it.function.clone(),
                    it.likely.to_string(),
                ]
            });
            for share in shares.chain(row.shares.is_empty().then(Default::default)) {
                text += &crate::csv::line(&[&heap[..], &share[..]].concat());
            }
        }
    }
    text
}
