//! Removes control sequences of terminals, and makes all line ends line feeds.

use std::borrow::Cow;

use memchr::{memchr, memchr_iter, memchr3};

use super::{around_strings, change_lines, meter};
use crate::pasted::text::holds;

/// Most bytes of a window title, a link or the parameters of a sequence.
const MAX_SEQUENCE: usize = 512;

/// How ESC looks once it was made visible or was escaped.
const VISIBLE_ESCAPES: [&str; 10] =
    ["^[", "␛", "←", "\u{fffd}", "ESC", "\\u001b", "\\x1b", "\\033", "\\e", "#033"];

/// Removes escape sequences and bells, and applies backspaces. JSON cannot hold any of them.
pub(super) fn remove_sequences(text: &str) -> Option<String> {
    let next = |text: &str| memchr3(0x1b, 0x07, 0x08, text.as_bytes());
    next(text)?;
    let (mut plain, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(at) = next(rest) {
        plain.push_str(&rest[..at]);
        let (control, after) = (rest.as_bytes()[at], &rest[at + 1..]);
        if control == 0x08 && !plain.ends_with('\n') {
            plain.pop();
        }
        rest = &after[if control == 0x1b { sequence_length(after.as_bytes()) } else { 0 }..];
    }
    Some(plain + rest)
}

/// The length of the sequence behind an ESC. It always ends with an ASCII character.
fn sequence_length(after: &[u8]) -> usize {
    let after = &after[..after.len().min(MAX_SEQUENCE)];
    let ended = |start: usize, last_inner: u8| {
        let end = start
            + after[start..].iter().take_while(|byte| (0x20..=last_inner).contains(*byte)).count();
        end + usize::from(after.get(end).is_some_and(u8::is_ascii_graphic))
    };
    match after.first() {
        Some(b'[') => ended(1, 0x3f),
        Some(b']' | b'P' | b'_' | b'^' | b'k') => memchr3(0x07, 0x1b, b'\n', after).unwrap_or(1),
        _ => ended(0, 0x2f),
    }
}

/// Removes colour codes whose ESC was lost or made visible.
pub(super) fn remove_visible_colours(text: &str) -> Option<String> {
    if !["[0m", "[m", "[00m", "[39m", "[0;0m", "[0;22m"].iter().any(|reset| holds(text, reset)) {
        return None;
    }
    change_lines(text, |line| {
        line.contains('[').then_some(())?;
        let mut plain = String::with_capacity(line.len());
        for (mut outside, string) in around_strings(line) {
            while let Some((before, after)) = outside.split_once('[') {
                plain.push_str(before);
                let code =
                    after.trim_start_matches(|c: char| c.is_ascii_digit() || ";?".contains(c));
                let escape = VISIBLE_ESCAPES.iter().find(|escape| plain.ends_with(**escape));
                let is_reset_or_code = code.len() < after.len()
                    || !code.get(1..).is_some_and(|rest| rest.starts_with(char::is_alphabetic));
                let is_code = (code.starts_with(['m', 'K']) && is_reset_or_code)
                    || (escape.is_some() && code.starts_with(['m', 'K', 'h', 'l', 'J', 'H']));
                if is_code {
                    plain.truncate(plain.len() - escape.map_or(0, |escape| escape.len()));
                    outside = &code[1..];
                } else {
                    plain.push('[');
                    outside = after;
                }
            }
            plain.extend([outside, string]);
        }
        Some(Cow::Owned(plain))
    })
}

/// A carriage return by itself ends a line if most lines end that way. Otherwise it redraws the line.
pub(super) fn unify_line_ends(text: &str) -> Option<String> {
    let bytes = text.as_bytes();
    memchr(b'\r', bytes)?;
    let is_lone = |at: &usize| !matches!(bytes.get(at + 1), Some(b'\r' | b'\n'));
    let lone = memchr_iter(b'\r', bytes)
        .filter(is_lone)
        .filter(|at| meter::length(&text[at + 1..]).is_none());
    if lone.count() > memchr_iter(b'\n', bytes).count() {
        return Some(text.replace("\r\n", "\n").replace('\r', "\n"));
    }
    change_lines(text, |line| {
        let line = line.trim_end_matches('\r');
        let Some((redrawn, last)) = line.rsplit_once('\r') else { return Some(line.into()) };
        // What was overwritten is a spinner or a prompt, unless it is a part of a reply.
        let is_kept =
            redrawn.contains(['{', '}', '"', ',', ']', '│']) || meter::length(last).is_some();
        Some(if is_kept { line.replace('\r', "").into() } else { last.into() })
    })
}
