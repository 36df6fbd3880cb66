//! The content of a cell, and how values are written in it.

use nats_hindsight_analyzer::report::{
    Amount, Flag, Placed, Replica, Series, TableRow, Unit, Usage,
};
use nats_hindsight_analyzer::words;
use nats_hindsight_analyzer::words::first_of;

/// Stands for a value that the input does not show.
const UNKNOWN: &str = "?";

/// A cell. Its parts are drawn in this order, where present: bar, text, star, note, sparkline, replicas.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Cell<'a> {
    /// The value; `?` if it is unknown.
    pub text: String,
    /// What follows the value in a quieter style, such as `of 256 MiB`.
    pub note: String,
    /// Whether the value deserves no attention: zero, unknown or "no limit".
    pub quiet: bool,
    /// Whether a star follows the value.
    pub star: bool,
    /// The used share of a limit in percent, rounded down. It may exceed 100.
    pub percent: Option<u64>,
    /// Replicas, the leader first.
    pub replicas: &'a [Replica],
    /// The value over time.
    pub series: Option<&'a Series>,
    /// The finding about this value.
    pub finding: Option<&'a Flag>,
}

impl<'a> Cell<'a> {
    pub(super) fn of(text: impl Into<String>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    pub(super) fn quiet(text: impl Into<String>) -> Self {
        Self { quiet: true, ..Self::of(text) }
    }

    pub(super) fn unknown() -> Self {
        Self::quiet(UNKNOWN)
    }

    pub(super) fn known(text: Option<impl Into<String>>) -> Self {
        text.map_or_else(Self::unknown, Self::of)
    }

    pub(super) fn amount(value: Option<u64>, write: fn(u64) -> String) -> Self {
        value.map_or_else(Self::unknown, |it| Self { quiet: it == 0, ..Self::of(write(it)) })
    }

    pub(super) fn count(value: Option<u64>) -> Self {
        Self::amount(value, words::number)
    }

    pub(super) fn size(value: Option<u64>) -> Self {
        Self::amount(value, size)
    }

    /// A value against its limit, if it has one: `1.1 MiB of 1 MiB`.
    pub(super) fn against(used: Option<u64>, max: Option<i64>, write: fn(u64) -> String) -> Self {
        let cell = Self::amount(used, write);
        match (used, max.and_then(|max| u64::try_from(max).ok()).filter(|max| *max > 0)) {
            (Some(used), Some(max)) => Self {
                percent: Some(percent(&Usage { setting: String::new(), used, max })),
                ..cell.note(format!("of {}", write(max)))
            },
            _ => cell,
        }
    }

    /// The share of a limit: `94% of 116 msgs`.
    pub(super) fn usage(usage: &Usage) -> Self {
        let (used, max, percent) = (usage.used, usage.max, percent(usage));
        let (text, of) = match usage.setting.as_str() {
            "max_msgs" => (format!("{percent}%"), format!("{} msgs", words::number(max))),
            "max_consumers" => (words::number(used), format!("{} cons", words::number(max))),
            _ => (format!("{percent}%"), size(max)),
        };
        Self { percent: Some(percent), ..Self::of(text).note(format!("of {of}")) }
    }

    pub(super) fn replicas(replicas: &'a [Replica]) -> Self {
        Self { replicas, ..Self::default() }
    }

    pub(super) fn note(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }

    /// Adds the series and the finding that a row has for one of its fields.
    pub(super) fn field<V>(self, row: &'a TableRow<V>, field: &str) -> Self {
        let finding = row.findings_by_field.get(field).or(self.finding);
        Self { series: row.series.get(field).or(self.series), finding, ..self }
    }

    pub(super) fn is_blank(&self) -> bool {
        self.text.is_empty() && self.replicas.is_empty()
    }

    pub(super) fn is_unknown(&self) -> bool {
        self.quiet && self.text == UNKNOWN
    }
}

/// What is wrong with a replica, such as `lag 35`; `None` if it is current, or if nothing is known.
pub fn replica_state(replica: &Replica) -> Option<String> {
    let above_zero = |value: Option<u64>| value.filter(|it| *it > 0).map(words::number);
    if replica.offline {
        Some("offline".to_owned())
    } else if let Some(lag) = above_zero(replica.lag) {
        Some(format!("lag {lag}"))
    } else if replica.current == Some(false) {
        let behind = above_zero(replica.messages_behind);
        Some(behind.map_or_else(|| "outdated".to_owned(), |it| format!("{it} behind")))
    } else {
        None
    }
}

/// Replicas in one line: `a2* a1 a3 (lag 35)`.
pub(crate) fn replicas(all: &[Replica]) -> String {
    let words = all.iter().map(|replica| {
        let state = replica_state(replica).map(|state| format!(" ({state})"));
        let star = if replica.leader { "*" } else { "" };
        format!("{}{star}{}", replica.server, state.unwrap_or_default())
    });
    words.collect::<Vec<_>>().join(" ")
}

fn percent(usage: &Usage) -> u64 {
    usage.millionths() / 10_000
}

pub(super) fn size(bytes: u64) -> String {
    if bytes < 1024 { format!("{bytes} B") } else { words::bytes(bytes) }
}

/// A duration in its two largest units, as the `nats` tool writes it: `2m29s`.
pub(super) fn span(nanoseconds: u64) -> String {
    let seconds = nanoseconds / 1_000_000_000;
    match seconds {
        0..60 => format!("{seconds}s"),
        60..3_600 => format!("{}m{}s", seconds / 60, seconds % 60),
        3_600..86_400 => format!("{}h{}m", seconds / 3_600, seconds % 3_600 / 60),
        _ => format!("{}d{}h", seconds / 86_400, seconds % 86_400 / 3_600),
    }
}

pub(super) fn rtt(nanoseconds: u64) -> String {
    Unit::Nanoseconds.words(Amount(nanoseconds as f64))
}

/// The pods, nodes, images and restarts of a row. They are blank without Kubernetes objects, which drops their columns.
pub(super) fn placed(placed: Option<&Placed>) -> [Cell<'_>; 4] {
    let Some(Placed { pods, nodes, images, restarts, .. }) = placed else {
        return Default::default();
    };
    let [pods, nodes, images] = [pods, nodes, images].map(|all| Cell::of(first_of(all, 2)));
    [pods, nodes, images, Cell::count(Some(*restarts))]
}
