//! Removes the progress meter of curl, which lands in front of a reply or in the middle of it.

use crate::pasted::text::{behind, holds};

/// The widths of the twelve columns of the meter, each with the space before it.
const COLUMNS: [usize; 12] = [3, 6, 5, 6, 5, 6, 7, 7, 9, 9, 9, 6];
const WIDTH: usize = 78;
/// Where the first colon of the time spent is.
const SPENT: usize = 57;

/// The length of the meter at the start of a text.
pub(super) fn length(text: &str) -> Option<usize> {
    let mut rest = text.get(..WIDTH).filter(|meter| meter.is_ascii())?;
    for (column, width) in COLUMNS.into_iter().enumerate() {
        let (cell, after) = rest.split_at(width);
        let cell = cell.trim_start_matches(' ');
        let fits = if (8..11).contains(&column) {
            ["--:--:--", "9:99:99", "99:99:99"].iter().any(|time| behind(cell, time) == Some(""))
        } else {
            cell.starts_with(|c: char| c.is_ascii_digit())
                && cell.bytes().all(|byte| b"0123456789.kMG".contains(&byte))
        };
        fits.then_some(())?;
        rest = after;
    }
    Some(WIDTH)
}

/// Removes each meter, and the notes of `curl -v` on received data. If one interrupts a line, the two halves are
/// joined, and the line break follows them.
pub(super) fn remove(text: &str) -> Option<String> {
    if !["--:--:--", "Dload", " bytes data]"].iter().any(|sign| holds(text, sign)) {
        return None;
    }
    let (mut plain, mut owed) = (String::with_capacity(text.len()), 0);
    for mut line in super::lines(text) {
        let mut interrupted = false;
        while let Some((start, end)) = next_meter(line).or_else(|| data_note(line)) {
            plain.push_str(&line[..start]);
            line = &line[end..];
            interrupted = line == "\n" && !plain.is_empty() && !plain.ends_with(['\n', '}']);
        }
        if interrupted {
            owed += 1;
        } else {
            plain.push_str(line);
            plain.extend(std::iter::repeat_n('\n', std::mem::take(&mut owed)));
        }
    }
    Some(plain)
}

fn next_meter(line: &str) -> Option<(usize, usize)> {
    memchr::memchr_iter(b':', line.as_bytes()).find_map(|colon| {
        let start = colon.checked_sub(SPENT)?;
        Some((start, start + length(line.get(start..)?)?))
    })
}

/// A note such as `{ [1166 bytes data]` at the end of a line.
fn data_note(line: &str) -> Option<(usize, usize)> {
    let note = line.trim_end();
    let before = note.strip_suffix(" bytes data]")?.trim_end_matches(|c: char| c.is_ascii_digit());
    let before = before.strip_suffix(" [")?.strip_suffix(['{', '}'])?;
    Some((before.len(), note.len()))
}
