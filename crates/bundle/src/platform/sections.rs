//! The logs between the objects of `kubectl cluster-info dump`. They may be JSON, so only their markers tell them apart.

use std::io::{self, BufRead, BufReader, Read};

use memchr::memmem;

const START: &str = "==== START logs for container ";
const END: &str = "==== END logs for container ";

/// Most bytes of a line that are held. A longer line is passed on in parts.
const PART: u64 = 64 << 10;

/// The log of one container.
#[derive(Debug)]
pub struct Section {
    /// `namespace/pod`.
    pub pod: String,
    /// Lines of the file before it.
    pub before: u64,
}

/// Whether a text has such a log.
pub fn has_logs(text: &[u8]) -> bool {
    memmem::find(text, START.as_bytes()).is_some()
}

/// The lines of a text, each with the knowledge whether it is inside a log.
struct Lines<R> {
    source: BufReader<R>,
    line: Vec<u8>,
    /// Bytes of the line that were passed on.
    taken: usize,
    number: u64,
}

impl<R: Read> Lines<R> {
    fn new(source: R) -> Self {
        Self { source: BufReader::new(source), line: Vec::new(), taken: 0, number: 0 }
    }

    /// Returns whether there is another line.
    fn next(&mut self) -> io::Result<bool> {
        self.line.clear();
        self.taken = 0;
        (&mut self.source).take(PART).read_until(b'\n', &mut self.line)?;
        self.number += u64::from(self.line.ends_with(b"\n"));
        Ok(!self.line.is_empty())
    }

    /// What follows `START` in this line.
    fn started(&self) -> Option<String> {
        let rest = String::from_utf8_lossy(self.line.strip_prefix(START.as_bytes())?);
        Some(rest.trim_end().to_owned())
    }

    /// Where the end of the log stands in this line. It follows a last line without a line break at once.
    fn end_of(&self, started: &str) -> Option<usize> {
        let line = self.line.trim_ascii_end().strip_suffix(started.as_bytes())?;
        line.strip_suffix(END.as_bytes()).map(<[u8]>::len)
    }

    fn pass_on(&mut self, into: &mut [u8]) -> io::Result<usize> {
        (&self.line[self.taken..]).read(into).inspect(|count| self.taken += count)
    }
}

/// A text with empty lines in place of its logs.
pub(super) struct WithoutLogs<R> {
    lines: Lines<R>,
    inside: Option<String>,
    /// Whether the text has begun, and is YAML.
    is_yaml: Option<bool>,
    /// Whether the current document of YAML has had its `apiVersion`.
    has_version: bool,
}

impl<R: Read> WithoutLogs<R> {
    pub(super) fn new(source: R) -> Self {
        Self { lines: Lines::new(source), inside: None, is_yaml: None, has_version: false }
    }

    fn prepare(&mut self) {
        let lines = &mut self.lines;
        self.inside = self.inside.take().or_else(|| lines.started());
        if let Some(started) = &self.inside {
            let is_end = lines.end_of(started).is_some();
            lines.line.retain(|byte| *byte == b'\n');
            self.inside.take_if(|_| is_end);
            return;
        }
        self.is_yaml = self.is_yaml.or(lines
            .line
            .trim_ascii_start()
            .first()
            .map(|first| !b"{[".contains(first)));
        // A dump, or several commands in one file, have no separator between their documents.
        if self.is_yaml == Some(true)
            && lines.line.starts_with(b"apiVersion:")
            && std::mem::replace(&mut self.has_version, true)
        {
            lines.line.splice(..0, *b"---\n");
        } else if lines.line.starts_with(b"---") {
            self.has_version = false;
        }
    }
}

impl<R: Read> Read for WithoutLogs<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.lines.taken == self.lines.line.len() {
            if !self.lines.next()? {
                return Ok(0);
            }
            self.prepare();
        }
        self.lines.pass_on(into)
    }
}

/// The same for a text in memory, which need not be a document.
pub(super) fn without_logs(text: &str) -> String {
    let (mut source, mut rest) =
        (WithoutLogs { is_yaml: Some(false), ..WithoutLogs::new(text.as_bytes()) }, Vec::new());
    // Reading from memory does not fail.
    let _ = source.read_to_end(&mut rest);
    String::from_utf8_lossy(&rest).into_owned()
}

/// One log.
struct Inside<'a, R> {
    lines: &'a mut Lines<R>,
    started: &'a str,
    is_over: bool,
}

impl<R: Read> Read for Inside<'_, R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.lines.taken == self.lines.line.len() && !self.is_over {
            self.is_over = !self.lines.next()?;
            if let Some(end) = self.lines.end_of(self.started) {
                self.lines.line.truncate(end);
                self.is_over = true;
            }
        }
        self.lines.pass_on(into)
    }
}

/// Calls `each` with the text of every log. It need not read all of it.
///
/// # Errors
/// If the source fails, or `each`.
pub fn each_log(
    source: &mut dyn Read,
    each: &mut dyn FnMut(Section, &mut dyn Read) -> io::Result<()>,
) -> io::Result<()> {
    let mut lines = Lines::new(source);
    while lines.next()? {
        let Some(started) = lines.started() else { continue };
        let pod = started
            .split_once(" of pod ")
            .map_or("", |(_, rest)| rest.trim_end_matches([' ', '=']));
        let section = Section { pod: pod.to_owned(), before: lines.number };
        lines.taken = lines.line.len();
        let mut log = Inside { lines: &mut lines, started: &started, is_over: false };
        each(section, &mut log)?;
        io::copy(&mut log, &mut io::sink())?;
    }
    Ok(())
}
