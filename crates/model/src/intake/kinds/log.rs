//! Opens logs of nats-server. A small file is read whole, because it may also hold replies. A large one is streamed.

use std::io::{self, Read};
use std::sync::Arc;

use nats_hindsight_bundle::container::{Diversion, whole};
use nats_hindsight_bundle::encoding;
use nats_hindsight_bundle::holes::Head;
use nats_hindsight_bundle::log::{self, Line, MAX_LINE, Origin};
use nats_hindsight_messages::Messages;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::format::source::read_up_to;

use super::{Candidate, Found, HEAD};
use crate::intake::digest::InputDigest;
use crate::intake::input::{FileState, InputSource, Outcome};
use crate::logs::{Copier, Embedded, Folder, LogFile, StackLine, version_line};

/// A file with more bytes than this is a log if its first 64 KiB have a line of a server, and then holds nothing else.
pub(super) const SMALL: u64 = 4 << 20;

/// Most NUL bytes that are skipped at the start of a file that does not end like a log. It may be the image of a disk.
const MAX_HOLE: u64 = 256 << 20;

/// How logs are read.
#[derive(Clone, Copy)]
pub(in crate::intake) struct Reading<'a> {
    pub(in crate::intake) limits: &'a Limits,
    pub(in crate::intake) copier: Option<&'a dyn Copier>,
    pub(in crate::intake) messages: Messages,
}

/// A log that was read.
#[derive(Clone, Debug)]
pub(in crate::intake) struct Folded {
    file: Arc<LogFile>,
    /// Why the rest of it was not read.
    failure: Option<String>,
    /// The first line that is torn or has NUL bytes.
    damaged_at: Option<u64>,
}

/// Folds a log in UTF-8. `on_line` gets the number of each line that belongs to it. Also returns whether the whole
/// source is an export.
fn fold(
    head: &[u8],
    source: &mut dyn Read,
    Reading { limits, copier, messages }: Reading<'_>,
    mut on_line: impl FnMut(u64),
) -> Option<(Folded, bool)> {
    let order = log::order(head);
    let mut folder = Folder::new(order, messages);
    let (copy, mut copy_line) = copier.map(Copier::begin).unzip();
    let mut embedded = Embedded::default();
    let summary = log::read(source, order, limits.max_text, &mut |line| {
        let attributed = embedded.attribute(line);
        let line = attributed.as_ref().unwrap_or(line);
        if folder.add(line) {
            on_line(line.number);
            if let Some(copy_line) = &mut copy_line {
                copy_line(line);
            }
        }
    });
    let failure = summary.failure.map(|error| error.to_string());
    let mut file = folder.finish()?;
    file.copy = copy;
    if let Some((version, copy_line)) = file.mentioned_version.as_ref().zip(copy_line.as_mut()) {
        copy_line(&Line::new(0, Origin::Bare, version_line(version).as_bytes()));
    }
    Some((
        Folded { file: Arc::new(file), failure, damaged_at: summary.damaged_at },
        summary.is_export,
    ))
}

/// Whether the start of a file has a line that certainly is from a server.
pub(super) fn is_log(head: &[u8]) -> bool {
    let (text, mut is_log) = (encoding::decode(head).text, false);
    if log::may_hold_lines(text.as_bytes()) {
        log::read(&mut text.as_bytes(), log::Order::OldestFirst, 0, &mut |line| {
            is_log |= matches!(line.origin, Origin::Server | Origin::Syslog);
            is_log |= matches!(StackLine::of(line), Some(StackLine::Frame(_)));
        });
    }
    is_log
}

pub(super) fn stream(head: &[u8], source: &mut dyn Read, how: Reading<'_>) -> Option<Folded> {
    let text = encoding::decode(head).text;
    Some(fold(text.as_bytes(), &mut log::decoded(head, source), how, |_| {})?.0)
}

/// Whether the start of a file is text, apart from NUL bytes.
pub(super) fn is_text_with_holes(head: &[u8]) -> bool {
    let rest = || head.iter().copied().filter(|byte| *byte != 0).collect::<Vec<u8>>();
    encoding::is_text(head) || encoding::is_text(&rest())
}

/// The first 64 KiB of a file after the hole that it may begin with.
pub(super) fn head_of(input: &InputSource) -> io::Result<Vec<u8>> {
    let (source, mut head) = (input.open()?, Head::default());
    let mut rest = whole(source.as_ref());
    head.fill(&mut rest, MAX_HOLE)?;
    if head.hole >= MAX_HOLE {
        let mut end = Vec::new();
        read_up_to(
            source.as_ref(),
            input.size.saturating_sub(MAX_LINE as u64),
            MAX_LINE,
            &mut end,
        )?;
        if is_log(&end) {
            head.fill(&mut rest, u64::MAX)?;
        }
    }
    Ok(head.bytes)
}

/// Opens a log that is large, or has a hole near its start.
pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let is_small = file.input.size <= SMALL;
    if is_small && encoding::is_text(&file.input.read_up_to(HEAD)?) {
        return Ok(None);
    }
    let head = head_of(file.input)?;
    // Standard error may hold only a crash dump, which has no header.
    let may_be_log =
        is_log(&head) || (is_small && is_text_with_holes(&head) && log::may_hold_lines(&head));
    if !may_be_log {
        return Ok(None);
    }
    let (digest, source) = (InputDigest::begin(file.input)?, file.input.open()?);
    let mut source = Advancing { source: whole(source.as_ref()), advance: file.advance };
    let folded = stream(&head, &mut source, file.logs());
    Ok(folded.map(|folded| Found { digest: Some(digest), ..folded.found(file.input) }))
}

struct Advancing<'a, R> {
    source: R,
    advance: &'a dyn Fn(u64),
}

impl<R: Read> Read for Advancing<'_, R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        self.source.read(into).inspect(|count| (self.advance)(*count as u64))
    }
}

/// Folds the lines of a server in a text. Returns the rest of the text, with its lines in their places.
pub(super) fn in_text(bytes: &[u8], how: Reading<'_>) -> Option<(Folded, String)> {
    let mut text = encoding::decode(bytes).text;
    if !log::may_hold_lines(text.as_bytes()) {
        return None;
    }
    if !text.contains('\n') {
        text = text.replace('\r', "\n").into();
    }
    let (mut taken, bytes) = (Vec::new(), text.as_bytes());
    let head = &bytes[..bytes.len().min(MAX_LINE)];
    let (folded, is_export) = fold(head, &mut &*bytes, how, |line| taken.push(line))?;
    let kept = |(line, number)| if taken.binary_search(&number).is_ok() { "\n" } else { line };
    let rest = if is_export {
        String::new()
    } else {
        text.split_inclusive('\n').zip(1..).map(kept).collect()
    };
    Some((folded, rest))
}

/// Folds the large logs in an archive while it is unpacked, so that they are never held.
pub(super) struct InArchive<'a> {
    how: Reading<'a>,
    /// By the offset of their entries.
    pub(super) logs: Vec<(u64, Folded)>,
}

impl<'a> InArchive<'a> {
    pub(super) const fn new(how: Reading<'a>) -> Self {
        Self { how, logs: Vec::new() }
    }
}

impl Diversion for InArchive<'_> {
    fn least(&self) -> u64 {
        SMALL
    }

    fn wants(&self, head: &[u8]) -> bool {
        is_log(head)
    }

    fn take(&mut self, offset: u64, head: &[u8], whole: &mut dyn Read) {
        self.logs.extend(stream(head, whole, self.how).map(|folded| (offset, folded)));
    }
}

impl Folded {
    pub(in crate::intake) fn found(&self, input: &InputSource) -> Found {
        let LogFile { lines, others, is_thinned, .. } = *self.file;
        let count = |lines: u64| format!("{lines} {}", if lines == 1 { "line" } else { "lines" });
        let others = if others > 0 {
            format!(", and {} of other text", count(others))
        } else {
            String::new()
        };
        let what = format!("a log of nats-server: {}{others}", count(lines));
        let mut problems = Vec::new();
        if let Some(why) = &self.failure {
            problems.push(input.problem("log_cut", format!("the rest is not read: {why}")));
        }
        if is_thinned {
            let text = "it has more processes or bursts of lines than are kept, so findings may be missing or seem to last longer than they did";
            problems.push(input.problem("limit", text));
        }
        let outcome = match problems.first() {
            Some(problem) => {
                Outcome::new(FileState::PartlyRead, format!("{what}; {}", problem.text), "")
            }
            None => Outcome::read(what),
        };
        // All of the file was read, and sending it again would not bring the lost lines back.
        if let Some(line) = self.damaged_at {
            let text = format!(
                "line {line} is torn or has NUL bytes, as after a full disk or a power failure, so lines may be missing there"
            );
            problems.push(input.problem("log_damaged", text));
        }
        Found {
            kind: "log",
            outcome,
            problems,
            log: Some(Arc::clone(&self.file)),
            ..Found::default()
        }
    }
}
