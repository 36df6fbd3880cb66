//! Finds the frames of an input, even if it is damaged, cut or joined from several files.

use std::io;

use super::damage::{Damage, DamageKind};
use super::frame::{FrameError, Scratch, check_frame, read_frame};
use super::hashing::{FIRST_READ, HashingReader};
use super::limits::Limits;
use super::preamble::{self, Preamble, crc32_hex};
use super::source::ReadAt;
use super::walk::{self, Walk, walk};
use crate::lines::FrameLine;

#[doc(hidden)]
pub use crate::renamed::scan::*;

/// Position of a frame.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FrameAt {
    /// Offset of the zstd frame.
    pub offset: u64,
    /// Bytes of the zstd frame.
    pub stored: u64,
    /// Bytes of its unpacked lines.
    pub length: u64,
    /// Its first line. If it comes from the preamble, reading the frame has to confirm it.
    pub line: FrameLine,
}

/// What a scan reports, ordered by offset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScanItem {
    /// A frame whose stored bytes are intact.
    Frame(FrameAt),
    /// A part that cannot be used.
    Damage(Damage),
}

/// Summary of a scan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scan {
    /// Length of the input in bytes.
    pub bytes: u64,
    /// `sha256:` and the digest of the whole input.
    pub digest: String,
    /// Number of frames found.
    pub frames: u64,
}

/// Reports the frames and the damage of an input.
///
/// Fails only if the source itself cannot be read.
pub fn scan(
    source: &dyn ReadAt,
    limits: &Limits,
    found: &mut dyn FnMut(ScanItem),
) -> io::Result<Scan> {
    let bytes = source.size()?;
    let mut scanner = Scanner {
        reader: HashingReader::new(source, bytes),
        limits,
        found,
        at: 0,
        open_damage: None,
        wasted: 0,
        frames: 0,
        unpacked: 0,
        scratch: Scratch::default(),
        stored: Vec::new(),
    };
    scanner.run()?;
    let frames = scanner.frames;
    Ok(Scan { bytes, digest: scanner.reader.digest()?, frames })
}

/// What was found at one offset.
enum Step {
    Frame(FrameAt),
    /// A skippable frame that is not ours. It ends at this offset.
    Skip(u64),
    /// Damage with a known end.
    Lost(Damage),
    /// Damage with an unknown end. The search for the next frame starts at `from`.
    Search {
        damage: Damage,
        from: u64,
        cost: u64,
    },
}

struct Scanner<'a> {
    reader: HashingReader<'a>,
    limits: &'a Limits,
    found: &'a mut dyn FnMut(ScanItem),
    at: u64,
    /// Damage whose end is not known yet.
    open_damage: Option<Damage>,
    /// Bytes read without result so far.
    wasted: u64,
    frames: u64,
    /// Bytes that all frames unpack to, including frames that then turned out to be unusable.
    unpacked: u64,
    scratch: Scratch,
    stored: Vec<u8>,
}

impl Scanner<'_> {
    fn run(&mut self) -> io::Result<()> {
        if self.reader.bytes == 0 {
            let text =
                "the input is empty; check the command that should have written it".to_owned();
            self.report(Damage {
                offset: 0,
                length: 0,
                kind: DamageKind::Empty,
                text,
                frame: None,
            });
        }
        while self.at < self.reader.bytes {
            if let Some(stop) = self.beyond_limits() {
                self.close_damage(self.at);
                self.report(stop);
                return Ok(());
            }
            match self.step()? {
                Step::Frame(frame) => {
                    self.close_damage(self.at);
                    self.at = frame.offset + frame.stored;
                    self.frames += 1;
                    (self.found)(ScanItem::Frame(frame));
                }
                Step::Skip(next) => {
                    self.close_damage(self.at);
                    self.at = next;
                }
                Step::Lost(damage) => {
                    self.close_damage(self.at);
                    self.at = damage.offset + damage.length;
                    self.report(damage);
                }
                Step::Search { damage, from, cost } => {
                    // The first problem describes the whole damaged part.
                    self.open_damage.get_or_insert(damage);
                    self.wasted = self.wasted.saturating_add(cost + FIRST_READ as u64);
                    self.at = self.reader.next_magic(from)?;
                }
            }
        }
        self.close_damage(self.reader.bytes);
        Ok(())
    }

    fn report(&mut self, damage: Damage) {
        (self.found)(ScanItem::Damage(damage));
    }

    /// Reports the open damage, which ends here.
    fn close_damage(&mut self, end: u64) {
        if let Some(damage) = self.open_damage.take() {
            let length = end.saturating_sub(damage.offset);
            self.report(Damage { length, ..damage });
        }
    }

    fn beyond_limits(&self) -> Option<Damage> {
        let Limits { max_frames, max_search, min_unpacked, max_ratio, .. } = *self.limits;
        // A large input may hold many snapshots that were cut short, so the search may cost more
        // there.
        let max_unpacked = min_unpacked.saturating_add(self.reader.bytes.saturating_mul(max_ratio));
        let max_wasted = max_search.max(self.reader.bytes.saturating_mul(4));
        let text = if self.frames >= max_frames {
            format!(
                "the input has more frames than limit `max_frames` allows ({max_frames}); the rest \
                 is not read"
            )
        } else if self.wasted > max_wasted {
            format!(
                "the search for intact frames read more bytes than limit `max_search` allows \
                 ({max_search}); the rest is not read"
            )
        } else if self.unpacked > max_unpacked {
            format!(
                "the frames unpack to more than limits `min_unpacked` and `max_ratio` allow \
                 ({max_unpacked} bytes); the rest is not read"
            )
        } else {
            return None;
        };
        let length = self.reader.bytes - self.at;
        Some(Damage { offset: self.at, length, kind: DamageKind::Limit, text, frame: None })
    }

    fn step(&mut self) -> io::Result<Step> {
        let mut head = Vec::new();
        self.reader.read(self.at, 8, &mut head)?;
        let Some((magic, size)) = head.split_first_chunk::<4>() else {
            return Ok(self.tail(&head));
        };
        if *magic == walk::MAGIC {
            return self.frame_without_preamble(self.at);
        }
        if magic[1..] != preamble::MAGIC[1..] || magic[0] & 0xF0 != 0x50 {
            return Ok(self.search_on(DamageKind::Garbage, "bytes that are not part of any frame"));
        }
        let size = match size.first_chunk::<4>() {
            Some(size) => u64::from(u32::from_le_bytes(*size)),
            None => u64::MAX,
        };
        let ours = *magic == preamble::MAGIC;
        if ours && size != u64::MAX && size > self.limits.max_preamble {
            return Ok(self.search_on(DamageKind::Preamble, "a preamble with an impossible length"));
        }
        let end = (self.at + 8).saturating_add(size);
        if end > self.reader.bytes {
            let text = "the input ends in the middle of a skippable frame";
            return Ok(self.search_on(DamageKind::Truncated, text));
        }
        if ours { self.preamble(end) } else { Ok(Step::Skip(end)) }
    }

    /// Handles fewer bytes than a magic number has.
    fn tail(&self, head: &[u8]) -> Step {
        if walk::MAGIC.starts_with(head) || preamble::MAGIC.starts_with(head) {
            self.search_on(DamageKind::Truncated, "the input ends in the middle of a magic number")
        } else {
            self.search_on(DamageKind::Garbage, "bytes that are not part of any frame")
        }
    }

    fn search_on(&self, kind: DamageKind, text: &str) -> Step {
        self.search_after(kind, text.to_owned(), None, self.at, 0)
    }

    /// Damage that begins at the current offset. The search continues after `tried`.
    fn search_after(
        &self,
        kind: DamageKind,
        text: String,
        frame: Option<FrameLine>,
        tried: u64,
        cost: u64,
    ) -> Step {
        let frame = frame.map(Box::new);
        let damage = Damage { offset: self.at, length: 0, kind, text, frame };
        Step::Search { damage, from: tried + 1, cost }
    }

    /// Reads the preamble between the current offset and `start`, where its frame begins.
    fn preamble(&mut self, start: u64) -> io::Result<Step> {
        let mut content = Vec::new();
        let length = usize::try_from(start - self.at - 8).unwrap_or(0);
        self.reader.read(self.at + 8, length, &mut content)?;
        let Some(preamble) = Preamble::decode(&content) else {
            let text = "a damaged preamble; the frame after it is used if it is intact";
            return Ok(self.search_on(DamageKind::Preamble, text));
        };
        let frame = Some(preamble.frame.clone());
        let lost = |kind, text: String, cost| self.search_after(kind, text, frame, start - 1, cost);
        let end = start.saturating_add(preamble.stored);
        if preamble.stored > self.limits.max_frame_stored {
            let text = format!(
                "the frame has a stored size of {}, limit `max_frame_stored` is {}",
                preamble.stored, self.limits.max_frame_stored
            );
            return Ok(lost(DamageKind::Limit, text, 0));
        }
        if end > self.reader.bytes {
            return Ok(lost(DamageKind::Truncated, FrameError::Truncated.to_string(), 0));
        }
        let mut stored = std::mem::take(&mut self.stored);
        let length = usize::try_from(preamble.stored).unwrap_or(0);
        let read = self.reader.read(start, length, &mut stored);
        let step = read.and_then(|()| self.check_announced(preamble, start, &stored));
        self.stored = stored;
        step
    }

    /// Checks the bytes that an intact preamble announced.
    fn check_announced(
        &mut self,
        preamble: Preamble,
        start: u64,
        stored: &[u8],
    ) -> io::Result<Step> {
        let end = start + preamble.stored;
        if crc32_hex(stored) == preamble.crc32 {
            let checked = check_frame(stored, self.limits);
            let Preamble { frame: line, stored, length, .. } = preamble;
            if checked.as_ref().is_ok_and(|checked| *checked as u64 == length) {
                self.unpacked = self.unpacked.saturating_add(length);
                return Ok(Step::Frame(FrameAt { offset: start, stored, length, line }));
            }
            if let Err(error @ FrameError::Limit { .. }) = checked {
                let damage = Damage::of(&error, self.at, end - self.at);
                return Ok(Step::Lost(Damage { frame: Some(Box::new(line)), ..damage }));
            }
            let text = "a preamble that does not match the frame after it".to_owned();
            return Ok(self.search_after(DamageKind::Preamble, text, None, start - 1, stored));
        }
        let text = "the frame is damaged: its stored bytes do not match their checksum; copy the \
                    file again if the original is intact"
            .to_owned();
        if self.reader.is_boundary(end)? {
            let frame = Some(Box::new(preamble.frame));
            let (offset, length) = (self.at, end - self.at);
            let kind = DamageKind::Corrupt;
            return Ok(Step::Lost(Damage { offset, length, kind, text, frame }));
        }
        // The frame was cut short: something else begins where it should end. Intact frames of
        // another snapshot may follow.
        let text = FrameError::Truncated.to_string();
        let (kind, frame) = (DamageKind::Truncated, Some(preamble.frame));
        Ok(self.search_after(kind, text, frame, start - 1, preamble.stored))
    }

    /// Reads a frame without an intact preamble. Its first line says where it belongs.
    fn frame_without_preamble(&mut self, start: u64) -> io::Result<Step> {
        let mut stored = std::mem::take(&mut self.stored);
        let step = self.load_and_unpack(start, &mut stored);
        self.stored = stored;
        step
    }

    fn load_and_unpack(&mut self, start: u64, stored: &mut Vec<u8>) -> io::Result<Step> {
        let loaded = self.load(start, stored)?;
        let whole = loaded.is_ok();
        let error = match loaded.and_then(|()| self.unpack(stored)) {
            Ok((line, length)) => {
                let stored = stored.len() as u64;
                return Ok(Step::Frame(FrameAt { offset: start, stored, length, line }));
            }
            Err(error) => error,
        };
        let end = start + stored.len() as u64;
        if whole && (matches!(error, FrameError::Foreign(_)) || self.reader.is_boundary(end)?) {
            return Ok(Step::Lost(Damage::of(&error, start, stored.len() as u64)));
        }
        let Damage { kind, text, .. } = Damage::of(&error, start, 0);
        let cost = stored.len() as u64;
        Ok(self.search_after(kind, text, None, start, cost))
    }

    /// Unpacks a frame and returns its first line and the length of its lines.
    fn unpack(&mut self, stored: &[u8]) -> Result<(FrameLine, u64), FrameError> {
        let length = check_frame(stored, self.limits)? as u64;
        self.unpacked = self.unpacked.saturating_add(length);
        let frame = read_frame(stored, self.limits, &mut self.scratch)?;
        Ok((frame.line, length))
    }

    /// Reads the frame at `start`. Its block headers tell where it ends.
    fn load(&mut self, start: u64, stored: &mut Vec<u8>) -> io::Result<Result<(), FrameError>> {
        let limit = usize::try_from(self.limits.max_frame_stored).unwrap_or(usize::MAX);
        let mut want = FIRST_READ;
        loop {
            self.reader.read(start, want.min(limit), stored)?;
            let least = match walk(stored) {
                Walk::Complete(extent) => {
                    stored.truncate(extent.stored);
                    return Ok(Ok(()));
                }
                Walk::Invalid(why) => return Ok(Err(FrameError::Corrupt(why.to_owned()))),
                Walk::Incomplete(least) => least,
            };
            if least > limit {
                let (name, what) = ("max_frame_stored", "a stored size of at least");
                let (found, limit) = (least as u64, limit as u64);
                return Ok(Err(FrameError::Limit { name, what, found, limit }));
            }
            if stored.len() < want.min(limit) || start + least as u64 > self.reader.bytes {
                return Ok(Err(FrameError::Truncated));
            }
            want = least.max(want.saturating_mul(4));
        }
    }
}
