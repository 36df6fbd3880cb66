//! The period of the logs that a cut keeps.

use std::ops::RangeInclusive;

use jiff::Timestamp;
use nats_hindsight_analyzer::report::Finding;
use nats_hindsight_model::logs::{Kind, SECOND, SystemLogs};
use nats_hindsight_settings::range::Range;

/// The seconds that are added on both sides, in turn, until the findings have the lines that they need.
const MARGINS: [i64; 7] = [0, 1, 10, 60, 600, 7200, 86_400];

/// Microseconds on the clock of the report, both ends included.
#[derive(Clone, Copy)]
pub(super) struct Period {
    from: i64,
    to: i64,
}

impl Period {
    pub(super) const ALL: Self = Self { from: i64::MIN, to: i64::MAX };

    pub(super) fn of_range(range: Range) -> Self {
        Self {
            from: range.from.map_or(i64::MIN, Timestamp::as_microsecond),
            to: range.to.map_or(i64::MAX, Timestamp::as_microsecond),
        }
    }

    pub(super) fn of_findings(findings: &[&Finding]) -> Self {
        let moments = findings.iter().flat_map(|it| {
            [&it.opened.moment, it.closed.as_ref().map_or(&it.last_seen, |end| &end.moment)]
        });
        let times: Vec<Timestamp> = moments.filter_map(|it| it.when().parse().ok()).collect();
        Self::of_range(Range { from: times.iter().min().copied(), to: times.iter().max().copied() })
    }

    /// This period, and then ever wider ones.
    pub(super) fn widening(self) -> [Self; MARGINS.len()] {
        MARGINS.map(|margin| Self {
            from: self.from.saturating_sub(margin * SECOND),
            to: self.to.saturating_add(margin * SECOND),
        })
    }

    /// The times to keep of one file, on its own clock. They include the start of each process that was already
    /// running, because only that names the server and its version.
    pub(super) fn in_file(self, path: &str, logs: &[SystemLogs]) -> Vec<RangeInclusive<i64>> {
        let servers = logs.iter().flat_map(|it| &it.scenes).flat_map(|scene| &scene.servers);
        let mut periods = Vec::new();
        for server in servers.filter(|server| server.files.iter().any(|file| **file == *path)) {
            let local = |time: i64| time.saturating_add(server.offset);
            periods.push(local(self.from)..=local(self.to));
            if let Some(at) = server.runs.iter().rposition(|run| run.from < self.from) {
                let start = server.runs[at].from;
                let ready = server.of_run(Kind::Ready, at).next().map_or(start, |it| it.first.time);
                // The server names its cluster just after it is ready.
                periods.push(local(start)..=local(ready.saturating_add(SECOND).min(self.to)));
            }
        }
        periods
    }
}
