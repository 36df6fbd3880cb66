//! The server logs of a report in words, for the formats that list them.

use nats_hindsight_analyzer::report::{LineCount, LogRow};
use nats_hindsight_analyzer::words::{quantity, time_range_in};

/// What a log is, by topic.
pub(crate) fn facts(log: &LogRow) -> Vec<(&'static str, String)> {
    let versions = if log.versions.is_empty() {
        String::new()
    } else {
        format!(" on {}", log.versions.join(", then "))
    };
    let filtered =
        if log.excerpt && !log.mixed { "; other lines seem to be filtered out" } else { "" };
    let (lines, processes) =
        (quantity(log.lines, "line", "lines"), quantity(log.processes, "process", "processes"));
    let mut facts = vec![
        ("lines", format!("{lines} of {processes}{versions}{filtered}")),
        ("files", log.files.join(", ")),
        ("server", named_by(log).to_owned()),
        ("time", time(log)),
    ];
    let kinds: Vec<String> = log.kinds.iter().map(kind).collect();
    let unknown = (log.unknown > 0).then(|| format!("{} of no known kind", log.unknown));
    facts.push(("notable", kinds.into_iter().chain(unknown).collect::<Vec<_>>().join(", ")));
    facts.retain(|(_, text)| !text.is_empty());
    facts
}

fn kind(count: &LineCount) -> String {
    match count.unexplained {
        0 => format!("{} {}", count.lines, count.kind),
        _ => format!(
            "{} {} ({} in no finding, first at {})",
            count.lines, count.kind, count.unexplained, count.where_
        ),
    }
}

fn named_by(log: &LogRow) -> &'static str {
    match log.named_by.as_str() {
        "banner" => "named by its banner",
        "strand" => "named by the banner of another process in its files",
        "raft_node" => "named by its Raft node",
        "connection" => "named by a connection that an epoch lists",
        "label" => "named by the pod, container or host in front of its lines",
        _ if log.mixed => "not known, because several are mixed",
        _ => "not known",
    }
}

fn time(log: &LogRow) -> String {
    let (Some(from), Some(to)) = (&log.from, &log.to) else {
        return "its lines have no times".to_owned();
    };
    let zone = log
        .clock
        .as_ref()
        .map_or_else(|| "UTC".to_owned(), |server| format!("by the clock of {server}"));
    let (sign, minutes) =
        (if log.offset_minutes < 0 { '-' } else { '+' }, log.offset_minutes.unsigned_abs());
    let offset = format!("{sign}{:02}:{:02}", minutes / 60, minutes % 60);
    let own = if log.clock.is_some() && minutes == 0 {
        "its own clock agrees".to_owned()
    } else if log.clock.is_some() {
        format!("its own clock differs by {offset}")
    } else {
        format!("written in UTC{offset}")
    };
    let how = match log.offset_by.as_str() {
        "option" => format!("{own}, as --log-zone says"),
        "wrapper" => format!("{own}, as the times in front of its lines show"),
        "start" => format!("{own}, as the start of its process in an epoch shows"),
        "connection" => format!("{own}, as a connection in an epoch shows"),
        "pairs" => format!("{own}, as routes and elections in other logs show"),
        _ => "zone not known".to_owned(),
    };
    format!("{}; {how}", time_range_in(from, to, &zone))
}

/// `3 logs with 683 lines`.
pub(crate) fn counted<'a>(logs: impl Iterator<Item = &'a LogRow> + Clone) -> String {
    // The servers that the banners of a mixed file name have no lines of their own.
    let (number, lines) =
        (logs.clone().filter(|log| log.lines > 0).count(), logs.map(|log| log.lines));
    let lines = lines.fold(0, u64::saturating_add);
    format!("{} with {}", quantity(number as u64, "log", "logs"), quantity(lines, "line", "lines"))
}
