//! Tells from the start of a file whether it holds time series.

use std::io::{self, Read};

use nats_hindsight_snapshot::format::{Limits, ReadAt};

use crate::container::decompressed;
use crate::log::decoded;

/// Most bytes of a command line and HTTP headers in front of a reply.
const MAX_LEAD: usize = 1024;

/// The fields that mark a reply stand within so many characters.
const MARKED_WITHIN: usize = 300;

/// A file as a stream of UTF-8, whatever its compression and encoding.
pub fn unpacked<'a>(source: &'a dyn ReadAt, limits: &Limits) -> io::Result<impl Read + use<'a>> {
    let budget =
        limits.min_unpacked.saturating_add(source.size()?.saturating_mul(limits.max_ratio));
    let mut rest = decompressed(source, limits)?.take(budget);
    let mut head = Vec::new();
    (&mut rest).take(512).read_to_end(&mut head)?;
    Ok(decoded(&head, io::Cursor::new(head.clone()).chain(rest)))
}

/// Where a reply of the query API or an export begins in the first bytes of a file.
pub fn json_start(head: &[u8]) -> Option<usize> {
    let opens = |at: &usize| {
        let is_line = *at == 0 || head[at - 1] == b'\n';
        let text = head[*at..].trim_ascii_start();
        is_line && text.strip_prefix(b"[").unwrap_or(text).trim_ascii_start().starts_with(b"{")
    };
    let start = (0..head.len().min(MAX_LEAD)).find(opens)?;
    let text = String::from_utf8_lossy(&head[start..]);
    let text: String = text.chars().filter(|c| !c.is_whitespace()).take(MARKED_WITHIN).collect();
    // Loki answers in the same envelope, with logs as `streams`.
    let marks = [
        r#""resultType":"matrix""#,
        r#""resultType":"vector""#,
        r#""resultType":"scalar""#,
        r#""result":[{"metric":{"#,
        r#""result":[{"values":[["#,
        r#"{"status":"error","errorType":"#,
    ];
    let is_marked = marks.iter().any(|mark| text.contains(mark))
        || text.trim_start_matches('[').starts_with(r#"{"metric":{"#);
    // The header of a tar archive has NUL bytes.
    (is_marked && !head[..start].contains(&0)).then_some(start)
}

/// Whether a text is the CSV export of a Grafana panel: a column of times, and only numbers beside it.
pub fn is_panel_csv(head: &[u8]) -> bool {
    const SEPARATORS: [char; 3] = [',', ';', '\t'];
    let text = String::from_utf8_lossy(head);
    let mut lines = text.lines().filter(|line| !line.starts_with("sep="));
    let first = lines.next().and_then(|header| header.split_once(SEPARATORS));
    if first.is_none_or(|(name, _)| name.trim_matches('"') != "Time") {
        return false;
    }
    let is_number = |cell: &str| {
        let cell = cell.trim_matches(['"', '-']);
        cell.is_empty() || (cell.len() < 24 && cell.starts_with(|c: char| c.is_ascii_digit()))
    };
    lines.take(3).all(|row| row.split(SEPARATORS).skip(1).all(is_number))
}
