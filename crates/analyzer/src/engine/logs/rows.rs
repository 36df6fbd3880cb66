//! The logs as a report lists them, with the lines in them that no finding is about.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_messages::Severity;
use nats_hindsight_model::logs::{
    Burst, Clock, Kind, NamedBy, Normal, SECOND, Scene, Server, SystemLogs, ZoneBy,
};

use super::axis::{Axis, timestamp};
use crate::report::{LineCount, LogRow, Sentence, UnknownLine, rfc3339};
use crate::verdict::Episode;
use crate::words::quantity;

/// Healthy servers complain for this long before and after a restart.
const NEAR: i64 = 60 * SECOND;

/// Most kinds of line that get a note.
const NOTES: usize = 3;

/// Times, in the order in which they begin, each with the latest end so far.
#[derive(Default)]
struct Times(Vec<(i64, i64)>);

impl Times {
    fn of(mut all: Vec<(i64, i64)>) -> Self {
        all.sort_unstable();
        (1..all.len()).for_each(|at| all[at].1 = all[at].1.max(all[at - 1].1));
        Self(all)
    }

    fn touch(&self, burst: &Burst) -> bool {
        let begun = self.0.partition_point(|(from, _)| *from <= burst.last().time);
        self.0[..begun].last().is_some_and(|(_, to)| *to >= burst.first.time)
    }
}

/// The times of the episodes that the report tells, by the kinds of line that they quote.
#[derive(Default)]
pub(super) struct ReportedLines(BTreeMap<Kind, Vec<(i64, i64)>>);

impl ReportedLines {
    pub(super) fn has(&self, kind: Kind) -> bool {
        self.0.contains_key(&kind)
    }

    pub(super) fn add(&mut self, episode: &Episode) {
        for quote in &episode.quotes {
            let time = (
                episode.from.min(quote.time),
                episode.until.unwrap_or(episode.seen).max(quote.time),
            );
            self.0.entry(quote.kind).or_default().push(time);
        }
    }
}

pub(super) fn of(
    logs: &SystemLogs,
    axis: &Axis,
    told: &ReportedLines,
) -> (Vec<LogRow>, Vec<UnknownLine>) {
    let by_kind: BTreeMap<Kind, Times> =
        told.0.iter().map(|(kind, all)| (*kind, Times::of(all.clone()))).collect();
    let mut rows = Vec::new();
    for scene in &logs.scenes {
        let restarts = [Kind::Start, Kind::LameDuck, Kind::Shutdown]
            .into_iter()
            .flat_map(|kind| scene.bursts(kind));
        let restarts = restarts.map(|(_, burst)| (burst.first.time, burst.first.time));
        let busy = restarts.chain(told.0.values().flatten().copied());
        let busy = Times::of(busy.map(|(from, to)| (from - NEAR, to + NEAR)).collect());
        let is_explained = |burst: &Burst| {
            by_kind.get(&burst.kind).is_some_and(|times| times.touch(burst))
                || (burst.kind.entry().normal == Normal::AtRestarts && busy.touch(burst))
                || (burst.kind == Kind::Other
                    && burst.explanation().is_some_and(|known| {
                        known.severity() == Severity::Harmless
                            || (known.matches().any(|it| it.entry.at_restarts) && busy.touch(burst))
                    }))
                || ["Duplicate Route", "probe", "recovered"].contains(&burst.class.as_str())
        };
        rows.extend(scene.servers.iter().map(|server| row(server, scene, axis, &is_explained)));
    }
    rows.sort_by(|a, b| a.server.cmp(&b.server));
    let unknown = logs.unknown.iter().map(|line| {
        let mut row = UnknownLine::default();
        (row.text, row.lines, row.where_) = (line.form.clone(), line.count, line.place.clone());
        row
    });
    (rows, unknown.collect())
}

fn row(
    server: &Server,
    scene: &Scene,
    axis: &Axis,
    is_explained: &dyn Fn(&Burst) -> bool,
) -> LogRow {
    let mut row = LogRow::default();
    let time = |time| (scene.clock != Clock::Missing).then(|| rfc3339(timestamp(time)));
    (row.server, row.cluster) =
        (server.name.to_string(), server.cluster.as_ref().map(ToString::to_string));
    (row.named_by, row.offset_by) =
        (named_by(server.named_by).to_owned(), zone_by(server.zone_by).to_owned());
    row.files = server.files.iter().map(ToString::to_string).collect();
    row.versions = server
        .runs
        .iter()
        .filter_map(|run| Some(run.banner.version.as_ref()?.to_string()))
        .collect();
    row.versions.dedup();
    (row.processes, row.lines) =
        (server.runs.len() as u64, server.runs.iter().map(|run| run.lines).sum());
    (row.offset_minutes, row.aligned) = (server.offset / SECOND / 60, axis.has(scene));
    row.clock = if let Clock::Of(name) = &scene.clock { Some(name.to_string()) } else { None };
    (row.from, row.to) = (time(server.from), time(server.to));
    (row.excerpt, row.mixed, row.unknown) = (server.is_excerpt, server.is_mixed, server.unknown);
    let kinds = server.all_bursts().chunk_by(|a, b| a.kind == b.kind);
    let count = |bursts: &[Burst]| {
        let unexplained = || bursts.iter().filter(|burst| !is_explained(burst));
        let (mut count, shown) = (LineCount::default(), unexplained().next().unwrap_or(&bursts[0]));
        (count.kind, count.lines) =
            (shown.kind.entry().name.to_owned(), bursts.iter().map(|it| it.count).sum());
        (count.text, count.where_) =
            (shown.first.text.clone(), format!("{}:{}", shown.file, shown.first.line));
        count.unexplained = unexplained().map(|burst| burst.count).sum();
        count
    };
    row.kinds = kinds
        .filter(|bursts| {
            bursts[0].kind.entry().normal != Normal::Always && bursts[0].kind != Kind::Unknown
        })
        .map(count)
        .collect();
    row
}

const fn named_by(by: NamedBy) -> &'static str {
    match by {
        NamedBy::Banner => "banner",
        NamedBy::Strand => "strand",
        NamedBy::RaftNode => "raft_node",
        NamedBy::Connection => "connection",
        NamedBy::Label => "label",
        _ => "file",
    }
}

const fn zone_by(by: ZoneBy) -> &'static str {
    match by {
        ZoneBy::Option => "option",
        ZoneBy::Wrapper => "wrapper",
        ZoneBy::Start => "start",
        ZoneBy::Connection => "connection",
        ZoneBy::Pairs => "pairs",
        _ => "nothing",
    }
}

/// A sentence for each of the most frequent kinds of line that are too few or too short for a finding.
pub(super) fn notes(rows: &[LogRow]) -> Vec<Sentence> {
    let mut by_kind: BTreeMap<&str, (u64, &LineCount)> = BTreeMap::new();
    for count in rows.iter().flat_map(|row| &row.kinds).filter(|count| count.unexplained > 0) {
        by_kind.entry(&count.kind).or_insert((0, count)).0 += count.unexplained;
    }
    let mut all: Vec<_> = by_kind.into_values().collect();
    all.sort_by_key(|(lines, _)| Reverse(*lines));
    let note = |(lines, first): (u64, &LineCount)| {
        let words = format!("too little for a finding: {} like ", quantity(lines, "line", "lines"));
        Sentence::from(words)
            .name(first.where_.trim_start_matches("./"))
            .text(", \"")
            .name(&first.text)
            .text("\"")
    };
    all.into_iter().take(NOTES).map(note).collect()
}
