//! What nats-server writes in front of every message: `[7] 2026/01/02 03:04:05.678901 [WRN] `.

use super::stamp::{dated, digits, number};

/// Most bytes in front of a header.
const MAX_PREFIX: usize = 400;

/// The level of a line. It is no severity: a slow consumer is `INF`, and every healthy start writes `WRN`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    Trace,
    Debug,
    Info,
    Warning,
    Error,
    Fatal,
}

impl Level {
    fn named(name: &[u8]) -> Option<Self> {
        Some(match name {
            b"TRC" | b"TRACE" => Self::Trace,
            b"DBG" | b"DEBUG" => Self::Debug,
            b"INF" | b"NOTICE" => Self::Info,
            b"WRN" | b"WARN" => Self::Warning,
            b"ERR" | b"ERROR" => Self::Error,
            b"FTL" | b"FATAL" => Self::Fatal,
            _ => return None,
        })
    }

    /// The level of a syslog priority. The server never uses 6, which the journal gives to standard error.
    pub(super) const fn of_priority(priority: i64) -> Option<Self> {
        match priority % 8 {
            0..=2 => Some(Self::Fatal),
            3 => Some(Self::Error),
            4 => Some(Self::Warning),
            5 => Some(Self::Info),
            7 => Some(Self::Debug),
            _ => None,
        }
    }
}

/// A header. `logtime: false` leaves out the time, and people cut off the process id.
#[derive(Clone, Copy, Debug)]
pub(super) struct Header {
    pub(super) pid: Option<i64>,
    pub(super) time: Option<i64>,
    pub(super) level: Level,
}

/// The number in `[7]`, and the rest.
pub(super) fn bracketed(text: &[u8]) -> Option<(i64, &[u8])> {
    let (all, rest) = digits(text.strip_prefix(b"[")?);
    Some((number(all)?, rest.strip_prefix(b"]")?))
}

impl Header {
    /// The header at the start of a text, and the message.
    pub(super) fn parse(text: &[u8]) -> Option<(Self, &[u8])> {
        if let Some(rest) = text.strip_prefix(b"pid") {
            return Self::of_event_log(rest);
        }
        let (pid, rest) = bracketed(text).map_or((None, text), |(pid, rest)| (Some(pid), rest));
        let rest = rest.trim_ascii_start();
        let (time, rest) = dated(rest, b'/').map_or((None, rest), |(it, rest)| (Some(it), rest));
        let [b'[', a, b, c, b']', message @ ..] = rest.trim_ascii_start() else { return None };
        Some((Self { pid, time, level: Level::named(&[*a, *b, *c])? }, message))
    }

    /// `[7][NOTICE]: `, as the Windows service writes it behind `pid`.
    fn of_event_log(text: &[u8]) -> Option<(Self, &[u8])> {
        let (pid, rest) = bracketed(text)?;
        let rest = rest.strip_prefix(b"[")?;
        let (name, rest) = rest.split_at(rest.iter().take(7).position(|byte| *byte == b']')?);
        let header = Self { pid: Some(pid), time: None, level: Level::named(name)? };
        Some((header, rest.strip_prefix(b"]:")?))
    }

    /// The first header of a line, with what stands before it and the message.
    pub(super) fn find(line: &[u8]) -> Option<(&[u8], Self, &[u8])> {
        let start = &line[..line.len().min(MAX_PREFIX)];
        memchr::memchr3_iter(b'[', b'/', b'p', start).find_map(|at| {
            // The first slash of a date follows its year.
            let at = if line[at] == b'/' { at.checked_sub(4)? } else { at };
            let (header, message) = Self::parse(&line[at..])?;
            Some((&line[..at], header, message))
        })
    }
}
