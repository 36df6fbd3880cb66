//! Repairs output of the `nats` tool that was saved in an encoding without its characters, as by PowerShell's
//! `Out-File -Encoding ascii`. Each character became one `?`, or one for each of its bytes.

use std::borrow::Cow;

use super::{around_strings, change_lines};
use crate::pasted::text::holds;

/// Fewest question marks in a horizontal border.
const MIN_RULE: usize = 8;

/// Draws the borders of tables in ASCII.
pub(super) fn redraw_borders(text: &str) -> Option<String> {
    if !["????????", " ? ", "?─"].iter().any(|sign| holds(text, sign)) {
        return None;
    }
    let mut in_table = false;
    change_lines(text, |line| {
        let line = line.trim();
        if line.is_empty() {
            return None;
        }
        let after_border = std::mem::take(&mut in_table);
        let mark = &line[..line.len() - line.trim_start_matches('?').len()];
        // The OEM code pages lack only the rounded corners.
        if line.starts_with("?─") {
            return Some(line.replace('?', "+").into());
        }
        if mark.len() >= MIN_RULE && mark == line {
            in_table = true;
            return Some(format!("+{}+", "-".repeat(line.len() - 2)).into());
        }
        matches!(mark.len(), 1 | 3).then_some(())?;
        let bars = line.split(' ').filter(|word| *word == mark).count();
        // The tool's own questions begin with `? ` too.
        in_table = bars >= if after_border { 2 } else { 4 };
        let words = line.split(' ').map(|word| if word == mark { "|" } else { word });
        in_table.then(|| words.collect::<Vec<_>>().join(" ").into())
    })
}

/// Restores the unit of durations such as `186?s`.
pub(super) fn restore_micro(text: &str) -> Option<String> {
    holds(text, "?s").then_some(())?;
    change_lines(text, |line| {
        line.contains("?s").then_some(())?;
        let mut plain = String::with_capacity(line.len());
        for (mut outside, string) in around_strings(line) {
            while let Some((before, after)) = outside.split_once("?s") {
                let number = before.strip_suffix('?').unwrap_or(before);
                let is_unit = number.ends_with(|c: char| c.is_ascii_digit())
                    && (after.is_empty() || after.starts_with([' ', ',', ')']));
                plain.extend(if is_unit { [number, "µs"] } else { [before, "?s"] });
                outside = after;
            }
            plain.extend([outside, string]);
        }
        Some(Cow::Owned(plain))
    })
}
