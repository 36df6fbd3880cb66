//! Rows of server logs.

use jiff::Timestamp;
use nats_hindsight_model::logs::{Burst, Clock, Run, Scene, Server, SystemLogs, Tally};
use serde_json::json;

use crate::table::{Kind, Row, Table, Value};

/// A table whose rows come from logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Logged {
    Runs,
    Bursts,
}

const COMMON: [(&str, Kind, &str); 8] = [
    ("system", Kind::Text, "Label of the system."),
    ("time", Kind::Time, "Time of its first line; missing if the lines have no times."),
    ("last", Kind::Time, "Time of its last line."),
    ("clock", Kind::Text, "The server by whose clock these times are; missing if they are in UTC."),
    ("cluster", Kind::Text, "Cluster of the server."),
    ("server", Kind::Text, "Name of the server, or what stands for it."),
    ("run", Kind::Unsigned, "Place of the process among those of the server, from 1."),
    ("lines", Kind::Unsigned, "Its lines."),
];

const RUNS: [(&str, Kind, &str); 5] = [
    ("pid", Kind::Signed, "Process id."),
    ("started", Kind::Flag, "Whether the log shows how it began."),
    ("server_id", Kind::Text, "Server id in its banner."),
    ("version", Kind::Text, "Version in its banner."),
    ("config_digest", Kind::Text, "Digest of the configuration with which it started."),
];

const BURSTS: [(&str, Kind, &str); 11] = [
    ("kind", Kind::Text, "Kind of its lines, as `docs/log-lines.md` names it."),
    ("class", Kind::Text, "Which form of that kind they have, or the reason that they give."),
    ("account", Kind::Text, "The account that they name."),
    ("stream", Kind::Text, "The stream or Raft group that they name."),
    ("consumer", Kind::Text, "The consumer that they name."),
    ("peer", Kind::Text, "The server, cluster or address that they name."),
    (
        "most",
        Kind::Unsigned,
        "The largest number in them: an attempt, a count, or a duration in milliseconds.",
    ),
    (
        "names",
        Kind::Json,
        "The most frequent clients, users, options or errors in them, with their counts.",
    ),
    ("addresses", Kind::Json, "The most frequent addresses in them, with their counts."),
    ("place", Kind::Text, "File and number of its first line."),
    ("message", Kind::Text, "Message of that line, without secrets and cut at 300 bytes."),
];

/// Most values of a tally in a cell.
const VALUES: usize = 10;

impl Logged {
    pub(crate) const ALL: [Self; 2] = [Self::Runs, Self::Bursts];

    pub(crate) fn table(self) -> Table {
        match self {
            Self::Runs => {
                Table::new("log_runs", "A process in a server log.", &[&COMMON[..], &RUNS].concat())
            }
            Self::Bursts => {
                let doc = "Lines of one process, kind and subject with little time between them.";
                Table::new("log_bursts", doc, &[&COMMON[..], &BURSTS].concat())
            }
        }
    }

    /// The rows of one system that overlap a time.
    pub(crate) fn rows(
        self,
        (label, logs): (&str, &SystemLogs),
        (from, to): (Option<Timestamp>, Option<Timestamp>),
    ) -> Vec<Row> {
        let overlaps = |first: i64, last: i64| {
            from.is_none_or(|from| last >= from.as_microsecond())
                && to.is_none_or(|to| first <= to.as_microsecond())
        };
        let mut rows = Vec::new();
        for (scene, server) in
            logs.scenes.iter().flat_map(|scene| scene.servers.iter().map(move |it| (scene, it)))
        {
            let mut add = |times: (i64, i64), counts: (usize, u64), own: Row| {
                if overlaps(times.0, times.1) {
                    rows.push([common(label, (scene, server), times, counts), own].concat());
                }
            };
            match self {
                Self::Runs => server
                    .runs
                    .iter()
                    .enumerate()
                    .for_each(|(at, it)| add((it.from, it.to), (at, it.lines), run(it))),
                Self::Bursts => {
                    let mut bursts: Vec<&Burst> = server.all_bursts().iter().collect();
                    bursts.sort_by_key(|burst| burst.first.time);
                    for it in bursts {
                        add((it.first.time, it.last().time), (it.run, it.count), burst(it));
                    }
                }
            }
        }
        rows
    }
}

fn common(
    label: &str,
    (scene, server): (&Scene, &Server),
    (from, to): (i64, i64),
    (run, lines): (usize, u64),
) -> Row {
    let time =
        |micros| Timestamp::from_microsecond(micros).ok().filter(|_| scene.clock != Clock::Missing);
    let clock = if let Clock::Of(name) = &scene.clock { Some(name) } else { None };
    vec![
        Value::text(label),
        time(from).map_or(Value::Null, Value::Time),
        time(to).map_or(Value::Null, Value::Time),
        Value::known(clock),
        Value::known(server.cluster.as_ref()),
        Value::text(&server.name),
        Value::count(run + 1),
        Value::Unsigned(lines),
    ]
}

fn run(run: &Run) -> Row {
    let banner = [&run.banner.id, &run.banner.version, &run.banner.digest]
        .map(|it| Value::known(it.as_ref()));
    [run.pid.map_or(Value::Null, Value::Signed), Value::Flag(run.has_start)]
        .into_iter()
        .chain(banner)
        .collect()
}

fn burst(burst: &Burst) -> Row {
    let about = &burst.about;
    let named = [&burst.class, &about.account, &about.stream, &about.consumer, &about.peer];
    let named = named.map(|name| Value::known(Some(name).filter(|name| !name.is_empty())));
    let tally = |tally: &Tally| {
        let values = tally
            .ranked()
            .into_iter()
            .take(VALUES)
            .map(|(value, count, ())| json!({ "value": value, "lines": count }));
        Value::json(&values.collect())
    };
    let rest = [
        if burst.most > 0 { Value::Unsigned(burst.most) } else { Value::Null },
        tally(&burst.names),
        tally(&burst.addresses),
        Value::text(format!("{}:{}", burst.file, burst.first.line)),
        Value::text(&burst.first.text),
    ];
    [Value::text(burst.kind.entry().name)].into_iter().chain(named).chain(rest).collect()
}
