//! Writes the snapshot of one epoch.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::time::{Duration, Instant};

use jiff::Timestamp;
use serde::Serialize;

use super::MAX_FRAME_LENGTH;
use super::preamble::{Preamble, crc32_hex};
use crate::Endpoint;
use crate::lines::{
    CaptureLine, EndLine, EpochLine, EventLine, ExpectsLine, FrameLine, OutcomeLine, ReplyLine,
    Status,
};

/// A buffer becomes a frame when it has this many bytes.
const FRAME_SIZE: usize = 1 << 20;

/// A buffer becomes a frame when it is this old. [`SnapshotWriter::flush_due`] is called every half
/// second, so a collector that is killed loses at most two seconds.
const FRAME_AGE: Duration = Duration::from_millis(1_450);

/// Bytes reserved in a frame for its first line. The preamble repeats that line and may have 4 KiB.
const MAX_FIRST_LINE: usize = 3 << 10;

/// Compression level of zstd. The default, and fast enough for a collector that runs beside a
/// server.
const LEVEL: i32 = 3;

/// Why a line or a frame cannot be written.
#[derive(Debug, thiserror::Error)]
pub enum WriteError {
    /// The bytes cannot be written.
    #[error(
        "cannot write the snapshot: {0}; check that the disk has free space and the pipe is still \
         open"
    )]
    Sink(#[from] io::Error),
    /// A line cannot be encoded.
    #[error("cannot encode a line of kind `{kind}`: {source}")]
    Line {
        /// Kind of the line.
        kind: &'static str,
        /// The error of the JSON encoder.
        source: serde_json::Error,
    },
    /// A line is longer than readers accept.
    #[error(
        "a line of kind `{kind}` has {length} bytes, more than a frame can hold; if the label of \
         the system is very long, shorten it"
    )]
    TooLarge {
        /// Kind of the line.
        kind: &'static str,
        /// Its length in bytes.
        length: usize,
    },
}

/// Lines of one endpoint that are not in a frame yet.
struct Buffer {
    text: Vec<u8>,
    since: Instant,
}

/// Writes the snapshot of one epoch, frame by frame.
pub struct SnapshotWriter<W: Write> {
    sink: W,
    epoch: FrameLine,
    buffers: BTreeMap<Endpoint, Buffer>,
    compressor: zstd::bulk::Compressor<'static>,
    replies: u64,
    captures: u64,
    outcomes: BTreeMap<(Endpoint, Option<String>, Status), u64>,
    complete: bool,
}

impl<W: Write> SnapshotWriter<W> {
    /// Starts an epoch. Its header is written and flushed at once.
    pub fn start(sink: W, header: &EpochLine) -> Result<Self, WriteError> {
        let epoch = FrameLine {
            epoch: header.uuid.clone(),
            system: header.system.clone(),
            start: header.start,
            n: 0,
            endpoint: Endpoint::EPOCH,
        };
        let mut writer = Self {
            sink,
            epoch,
            buffers: BTreeMap::new(),
            compressor: compressor()?,
            replies: 0,
            captures: 0,
            outcomes: BTreeMap::new(),
            complete: true,
        };
        let line = encode_line("epoch", header)?;
        writer.frame(Endpoint::EPOCH, &line)?;
        Ok(writer)
    }

    /// Adds a reply.
    pub fn reply(&mut self, reply: &ReplyLine<'_>) -> Result<(), WriteError> {
        let line = self.encode("reply", reply)?;
        self.replies += 1;
        self.push(&reply.endpoint, &line)
    }

    /// Adds something that a server published by itself.
    pub fn event(&mut self, event: &EventLine<'_>) -> Result<(), WriteError> {
        let line = self.encode("event", event)?;
        self.push(&Endpoint::EVENTS, &line)
    }

    /// Adds the outcome of a request.
    pub fn capture(&mut self, capture: &CaptureLine) -> Result<(), WriteError> {
        let line = self.encode("capture", capture)?;
        self.captures += 1;
        // The totals name only servers. Requests to single service instances are too many for that,
        // and their captures are always read together.
        let target = capture.service.is_none().then(|| capture.target.clone()).flatten();
        let outcome = (capture.endpoint.clone(), target, capture.status.clone());
        *self.outcomes.entry(outcome).or_default() += 1;
        // No check requires events, so a missed event does not make the epoch incomplete.
        self.complete &= capture.endpoint == Endpoint::EVENTS || is_complete(capture);
        self.push(&capture.endpoint, &line)
    }

    /// Flushes old buffers. To be called every half second.
    pub fn flush_due(&mut self) -> Result<(), WriteError> {
        let due = |buffer: &Buffer| buffer.since.elapsed() >= FRAME_AGE;
        self.flush_where(due)
    }

    /// Ends the epoch: flushes everything, writes the totals and returns the sink.
    pub fn finish(
        mut self,
        end: Timestamp,
        interrupted: bool,
        remember: ExpectsLine,
    ) -> Result<(EndLine, W), WriteError> {
        self.flush_where(|_| true)?;
        let outcomes = std::mem::take(&mut self.outcomes)
            .into_iter()
            .map(|((endpoint, target, status), count)| OutcomeLine {
                endpoint,
                target,
                status,
                count,
            })
            .collect();
        let line = EndLine {
            end,
            frames: self.epoch.n,
            replies: self.replies,
            captures: self.captures,
            complete: self.complete && !interrupted,
            interrupted,
            outcomes,
            remember,
        };
        let text = encode_line("end", &line)?;
        self.frame(Endpoint::END, &text)?;
        Ok((line, self.sink))
    }

    /// Encodes a line. If that fails, the epoch is incomplete.
    /// Ends the copy of another epoch with the totals of that one. If it had lost frames, so has the copy.
    ///
    /// # Errors
    /// If the rest cannot be written.
    #[doc(hidden)]
    pub fn finish_copy(mut self, end: EndLine, has_lost_frames: bool) -> Result<W, WriteError> {
        self.flush_where(|_| true)?;
        self.epoch.n += u64::from(has_lost_frames);
        let (frames, replies, captures) = (self.epoch.n, self.replies, self.captures);
        let text = encode_line("end", &EndLine { frames, replies, captures, ..end })?;
        self.frame(Endpoint::END, &text)?;
        Ok(self.sink)
    }

    fn encode<T: Serialize>(
        &mut self,
        kind: &'static str,
        value: &T,
    ) -> Result<Vec<u8>, WriteError> {
        let line = encode_line(kind, value);
        self.complete &= line.is_ok();
        line
    }

    fn push(&mut self, endpoint: &Endpoint, line: &[u8]) -> Result<(), WriteError> {
        let full = |buffer: &Buffer| {
            buffer.text.len() + line.len() > FRAME_SIZE || buffer.since.elapsed() >= FRAME_AGE
        };
        if self.buffers.get(endpoint).is_some_and(full) {
            self.flush(endpoint)?;
        }
        self.buffers
            .entry(endpoint.clone())
            .or_insert_with(|| Buffer { text: Vec::new(), since: Instant::now() })
            .text
            .extend_from_slice(line);
        if self.buffers.get(endpoint).is_some_and(|buffer| buffer.text.len() >= FRAME_SIZE) {
            self.flush(endpoint)?;
        }
        Ok(())
    }

    fn flush_where(&mut self, which: impl Fn(&Buffer) -> bool) -> Result<(), WriteError> {
        let due: Vec<Endpoint> = self
            .buffers
            .iter()
            .filter(|(_, buffer)| which(buffer))
            .map(|(endpoint, _)| endpoint.clone())
            .collect();
        due.iter().try_for_each(|endpoint| self.flush(endpoint))
    }

    fn flush(&mut self, endpoint: &Endpoint) -> Result<(), WriteError> {
        match self.buffers.remove(endpoint) {
            Some(buffer) => self.frame(endpoint.clone(), &buffer.text),
            None => Ok(()),
        }
    }

    fn frame(&mut self, endpoint: Endpoint, lines: &[u8]) -> Result<(), WriteError> {
        let line = FrameLine { endpoint, ..self.epoch.clone() };
        // Use up the number even if writing fails. A reader then sees that a frame is missing, and
        // never finds two different frames with one number.
        self.epoch.n += 1;
        let written = self.write_frame(line, lines);
        self.complete &= written.is_ok();
        written
    }

    fn write_frame(&mut self, frame: FrameLine, lines: &[u8]) -> Result<(), WriteError> {
        let bytes = pack(&mut self.compressor, frame, lines)?;
        self.sink.write_all(&bytes)?;
        self.sink.flush()?;
        Ok(())
    }
}

/// One frame with its preamble, made from its first line and the complete lines after it. For
/// editing recordings; to record, use [`SnapshotWriter`].
pub fn frame_bytes(first: FrameLine, lines: &[u8]) -> Result<Vec<u8>, WriteError> {
    pack(&mut compressor()?, first, lines)
}

/// The preamble of a frame that is already stored.
pub fn preamble_of(first: FrameLine, stored: &[u8]) -> io::Result<Vec<u8>> {
    let length = zstd::zstd_safe::get_frame_content_size(stored).ok().flatten().unwrap_or(0);
    let crc32 = crc32_hex(stored);
    let preamble = Preamble { frame: first, stored: stored.len() as u64, length, crc32 };
    preamble.encode().map_err(io::Error::other)
}

fn compressor() -> io::Result<zstd::bulk::Compressor<'static>> {
    let mut compressor = zstd::bulk::Compressor::new(LEVEL)?;
    compressor.include_checksum(true)?;
    compressor.include_contentsize(true)?;
    Ok(compressor)
}

fn pack(
    compressor: &mut zstd::bulk::Compressor<'static>,
    frame: FrameLine,
    lines: &[u8],
) -> Result<Vec<u8>, WriteError> {
    let mut text = encode_line("frame", &frame)?;
    // Readers limit the first line, because they keep one per frame in memory.
    if text.len() > MAX_FIRST_LINE {
        return Err(WriteError::TooLarge { kind: "frame", length: text.len() });
    }
    text.extend_from_slice(lines);
    let stored = compressor.compress(&text)?;
    let preamble = Preamble {
        frame,
        stored: stored.len() as u64,
        length: text.len() as u64,
        crc32: crc32_hex(&stored),
    };
    let mut bytes =
        preamble.encode().map_err(|source| WriteError::Line { kind: "frame", source })?;
    bytes.extend_from_slice(&stored);
    Ok(bytes)
}

/// Encodes one line: an object whose only key is the kind.
fn encode_line<T: Serialize>(kind: &'static str, value: &T) -> Result<Vec<u8>, WriteError> {
    let mut line = Vec::with_capacity(256);
    line.extend_from_slice(b"{\"");
    line.extend_from_slice(kind.as_bytes());
    line.extend_from_slice(b"\":");
    serde_json::to_writer(&mut line, value).map_err(|source| WriteError::Line { kind, source })?;
    line.extend_from_slice(b"}\n");
    if line.len() > MAX_FRAME_LENGTH - MAX_FIRST_LINE {
        return Err(WriteError::TooLarge { kind, length: line.len() });
    }
    Ok(line)
}

/// Whether a request got everything it asked for.
fn is_complete(capture: &CaptureLine) -> bool {
    match capture.status {
        Status::Ok | Status::NotSupported => true,
        // No reply was expected, so "no responders" is the complete answer.
        Status::NoResponders => capture.expected.unwrap_or(0) == 0,
        _ => false,
    }
}
