//! The streams of a survey as a table.

use std::collections::{BTreeMap, BTreeSet};

use super::canvas::Canvas;
use super::table::Table;
use nats_hindsight_analyzer::survey::{EpochSurvey, StreamSurvey, StreamsSurvey};
use nats_hindsight_analyzer::words::{clock, count};

/// Streams and epochs listed before the rest is only counted.
const ROWS: usize = 20;

/// The streams in the last epoch of each system that has any, and earlier epochs that lack replicas.
pub(super) fn streams(canvas: &mut Canvas, epochs: &[EpochSurvey]) {
    let mut systems: BTreeMap<&str, Vec<(&EpochSurvey, &StreamsSurvey)>> = BTreeMap::new();
    for epoch in epochs {
        if let Some(streams) = &epoch.streams {
            systems.entry(&epoch.system).or_default().push((epoch, streams));
        }
    }
    let several = systems.len() > 1;
    for (system, mut epochs) in systems {
        epochs.retain(|(_, streams)| **streams != StreamsSurvey::default());
        // If no epoch has streams that could be read, the last one says why.
        let last = epochs.iter().rposition(|(_, streams)| streams.streams > 0);
        let Some(last) = last.or(epochs.len().checked_sub(1)) else { continue };
        let (last, streams) = epochs.remove(last);
        let system = if several { format!(" of system {system}") } else { String::new() };
        let (index, time) = (last.index, clock(&last.time));
        canvas.heading(&format!("Streams{system} in epoch {index}, {time}"));
        canvas.paragraph(2, &totals(streams));
        table(canvas, &streams.rows);
        other_epochs(canvas, &epochs);
    }
}

/// How many streams and replicas there are, and how many replicas are missing.
fn totals(streams: &StreamsSurvey) -> String {
    if streams.beyond > 0 {
        return format!(
            "Streams are not shown: servers report {} replicas, more than limit `max_streams`.",
            streams.beyond
        );
    }
    let mut parts = vec![
        count(len(streams.streams), "stream", "streams"),
        format!("{} reported", count(len(streams.replicas), "replica", "replicas")),
        format!("{} not reported", streams.silent),
    ];
    if streams.unlisted > 0 {
        parts.push(format!("{} listed by no server", streams.unlisted));
    }
    if streams.not_joined > 0 {
        let reports = count(len(streams.not_joined), "report", "reports");
        parts.push(format!("{reports} not assigned to a stream"));
    }
    format!("{}.", parts.join(", "))
}

fn len(number: u64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

/// Streams that lack a replica or whose replicas disagree come first, because only a few are shown.
fn table(canvas: &mut Canvas, rows: &[StreamSurvey]) {
    if rows.is_empty() {
        return;
    }
    let mut order: Vec<&StreamSurvey> = rows.iter().collect();
    order.sort_by_key(|row| row.silent.is_empty() && row.unlisted == 0 && !row.differs);
    let shown = &order[..order.len().min(ROWS)];
    let column =
        |cell: &dyn Fn(&StreamSurvey) -> String| shown.iter().map(|row| cell(row)).collect();
    let mut table = Table::default();
    table.column(
        "account",
        column(&|row| row.account_name.as_ref().unwrap_or(&row.account).clone()),
    );
    table.column("stream", column(&|row| row.stream.clone()));
    if rows.iter().any(|row| row.domain.as_deref() != Some("")) {
        table.column("domain", column(&|row| row.domain.clone().unwrap_or_else(|| "?".to_owned())));
    }
    table.column("cluster", column(&|row| row.cluster.clone().unwrap_or_default()));
    table.column("replicas", column(&replicas));
    table.column("leader", column(&leader));
    table.column("no report", column(&silent));
    table.column("last seq", column(&last_seq));
    table.draw(canvas, 2);
    canvas.rest(rows.len(), ROWS, "in the JSON output");
}

/// How many replicas were reported, and how many the stream should have.
fn replicas(row: &StreamSurvey) -> String {
    let configured: BTreeSet<u64> = row.replicas.iter().filter_map(|r| r.configured).collect();
    let configured: Vec<String> = configured.iter().map(ToString::to_string).collect();
    let configured = if configured.is_empty() { "?".to_owned() } else { configured.join(" or ") };
    format!("{} of {configured}", row.replicas.len())
}

fn leader(row: &StreamSurvey) -> String {
    let leaders: BTreeSet<&str> =
        row.replicas.iter().map(|r| r.leader.as_deref().unwrap_or("none")).collect();
    leaders.into_iter().collect::<Vec<_>>().join(" or ")
}

fn silent(row: &StreamSurvey) -> String {
    let names = row.silent.iter().map(|silent| silent.name.clone());
    let unlisted = (row.unlisted > 0).then(|| format!("{} unlisted", row.unlisted));
    names.chain(unlisted).collect::<Vec<_>>().join(", ")
}

/// The last sequence, from the lowest to the highest that a replica reports.
fn last_seq(row: &StreamSurvey) -> String {
    let seqs: BTreeSet<u64> = row.replicas.iter().filter_map(|r| r.last_seq).collect();
    match (seqs.first(), seqs.last()) {
        (Some(least), Some(most)) if least < most => format!("{least} to {most}"),
        (Some(seq), _) => seq.to_string(),
        _ => "?".to_owned(),
    }
}

/// The other epochs with missing replicas.
fn other_epochs(canvas: &mut Canvas, epochs: &[(&EpochSurvey, &StreamsSurvey)]) {
    let is_missing_some = |streams: &StreamsSurvey| {
        streams.silent > 0 || streams.unlisted > 0 || streams.not_joined > 0 || streams.beyond > 0
    };
    let missing: Vec<_> = epochs.iter().filter(|(_, streams)| is_missing_some(streams)).collect();
    for (epoch, streams) in missing.iter().take(ROWS) {
        let text = format!("epoch {}: {}", epoch.index, totals(streams));
        canvas.paragraph(2, &format!("{text}{}", silent_servers(&streams.rows)));
    }
    canvas.rest(missing.len(), ROWS, "epochs with missing replicas, in the JSON output");
}

/// The first few servers that did not report their replicas.
fn silent_servers(rows: &[StreamSurvey]) -> String {
    const SHOWN: usize = 5;
    let names: BTreeSet<&str> =
        rows.iter().flat_map(|row| &row.silent).map(|silent| silent.name.as_str()).collect();
    let shown: Vec<&str> = names.iter().copied().take(SHOWN).collect();
    match names.len().saturating_sub(SHOWN) {
        _ if names.is_empty() => String::new(),
        0 => format!(" No report from {}.", shown.join(", ")),
        more => format!(" No report from {} and {more} more.", shown.join(", ")),
    }
}
