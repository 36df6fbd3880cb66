//! Writes the lines of server logs while they are read, in wrappers that the reader of logs knows.
//!
//! A line of no known kind leaves only its time and its level, which show that the process was alive and how often it
//! warned. Of debug and trace lines, the first and the last one between two others do.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use jiff::Timestamp;
use jiff::tz::Offset;
use nats_hindsight_bundle::log::{Level, Line, Origin, Stamp};
use nats_hindsight_files::NewFolder;
use nats_hindsight_model::intake::ENTRY_SEPARATOR;
use nats_hindsight_model::logs::{Copier, OnLine, is_only_a_time, pieces, redacted_stack_line};
use nats_hindsight_model::rows::Holds;
use smol_str::SmolStr;

use crate::names::is_number;
use crate::naming::Naming;
use crate::redactor::count;

/// Most processes whose last debug line waits to be written.
const MAX_WAITING: usize = 256;

/// The words in the name of a file that tell which files are one log.
const FILE_WORDS: [&str; 10] =
    ["log", "txt", "out", "err", "syslog", "messages", "previous", "prev", "json", "csv"];

/// The copies of all logs, until their names are known.
pub(crate) struct Logs<'a> {
    naming: &'a Naming<'a>,
    /// It is never committed, so it is private and is also removed after a signal.
    folder: Mutex<NewFolder>,
    failure: Mutex<Option<io::Error>>,
}

impl<'a> Logs<'a> {
    pub(crate) fn new(naming: &'a Naming<'a>) -> io::Result<Self> {
        let folder = Mutex::new(NewFolder::create(&std::env::temp_dir())?);
        Ok(Self { naming, folder, failure: Mutex::default() })
    }

    /// Opens a finished copy.
    pub(crate) fn open(&self, number: usize) -> io::Result<File> {
        if let Some(error) = self.failure.lock().unwrap_or_else(PoisonError::into_inner).take() {
            return Err(error);
        }
        let folder = self.folder.lock().unwrap_or_else(PoisonError::into_inner);
        File::open(folder.files().get(number).ok_or(io::ErrorKind::NotFound)?)
    }

    fn note(&self, result: io::Result<()>) {
        if let Err(error) = result {
            *self.failure.lock().unwrap_or_else(PoisonError::into_inner) = Some(error);
        }
    }
}

impl Copier for Logs<'_> {
    fn begin(&self) -> (usize, Box<OnLine<'_>>) {
        let mut folder = self.folder.lock().unwrap_or_else(PoisonError::into_inner);
        let number = folder.files().len();
        let file =
            folder.file(Path::new(&number.to_string())).map_err(|error| self.note(Err(error)));
        let mut copy =
            LogCopy { logs: self, file: file.ok().map(BufWriter::new), waiting: BTreeMap::new() };
        (number, Box::new(move |line| copy.add(line)))
    }
}

struct LogCopy<'a> {
    logs: &'a Logs<'a>,
    file: Option<BufWriter<File>>,
    /// For each process that has logged only debug lines since the last other line: the last of them but the first.
    waiting: BTreeMap<([SmolStr; 3], Option<i64>), Option<Line<'static>>>,
}

impl LogCopy<'_> {
    fn add(&mut self, line: &Line<'_>) {
        let naming = self.logs.naming;
        if line.origin == Origin::Skipped {
            return naming.count_dropped_line();
        }
        let mut message = String::new();
        let is_debug = is_only_a_time(line);
        let mut add = |holds: Option<Holds>, text: &str| naming.append(holds, text, &mut message);
        if let Some(frame) = frame(line) {
            message = frame;
        } else if is_debug || !pieces(line, &mut add) {
            naming.count_dropped_line();
            naming.placeholder().clone_into(&mut message);
        }
        if !is_debug || self.waiting.len() > MAX_WAITING {
            self.write_waiting();
        }
        let process = ([line.label, line.within[0], line.within[1]].map(SmolStr::from), line.pid);
        if let Some(last) = self.waiting.get_mut(&process) {
            let Line { number, origin, stamp, pid, time, level, .. } = *line;
            *last = Some(Line {
                number,
                origin,
                label: "",
                within: [""; 2],
                stamp,
                pid,
                time,
                level,
                message: b"",
            });
        } else {
            self.write(line, &message);
            self.waiting.extend(is_debug.then_some((process, None)));
        }
    }

    fn write_waiting(&mut self) {
        for (([label, namespace, container], _), last) in std::mem::take(&mut self.waiting) {
            if let Some(last) = last {
                self.write(
                    &Line { label: &label, within: [&namespace, &container], ..last },
                    self.logs.naming.placeholder(),
                );
            }
        }
    }

    fn write(&mut self, line: &Line<'_>, message: &str) {
        let start = self.logs.naming.start(line);
        if let Some(file) = &mut self.file {
            self.logs.note(writeln!(file, "{start}{message}"));
        }
    }
}

impl Drop for LogCopy<'_> {
    fn drop(&mut self) {
        self.write_waiting();
        if let Some(file) = &mut self.file {
            self.logs.note(file.flush());
        }
    }
}

/// A line of a stack, without its arguments and private paths.
fn frame(line: &Line<'_>) -> Option<String> {
    if line.level.is_some() {
        return None;
    }
    redacted_stack_line(str::from_utf8(line.message).ok()?)
}

fn formatted(time: i64, format: &str) -> String {
    Offset::UTC
        .to_datetime(Timestamp::from_microsecond(time).unwrap_or_default())
        .strftime(format)
        .to_string()
}

fn stamped(stamp: Stamp) -> String {
    let time = formatted(
        stamp.local,
        if stamp.has_year { "%Y-%m-%dT%H:%M:%S%.6f" } else { "%b %e %H:%M:%S%.6f" },
    );
    let zone = stamp.offset.map(|offset| {
        let minutes = offset.abs() / 60_000_000;
        format!("{}{:02}:{:02}", if offset < 0 { '-' } else { '+' }, minutes / 60, minutes % 60)
    });
    format!("{time}{} ", zone.unwrap_or_default())
}

/// A text with only the characters that a label and the name of a file may have.
fn harmless(text: &str) -> String {
    text.replace(|c: char| !c.is_ascii_alphanumeric() && !".-_".contains(c), "_")
}

impl Naming<'_> {
    /// What stands for a message that is left out.
    const fn placeholder(&self) -> &'static str {
        match self {
            Self::Pseudonyms(_) => "(dropped by hindsight redact)",
            Self::Originals => "(dropped by hindsight cut)",
        }
    }

    fn count_dropped_line(&self) {
        if let Self::Pseudonyms(redactor) = self {
            count(&redactor.dropped.lines, 1);
        }
    }

    /// What stands before the message of a line.
    fn start(&self, line: &Line<'_>) -> String {
        let mut start = line.stamp.map(stamped).unwrap_or_default();
        if !line.label.is_empty() {
            let [pod, namespace, container] = [line.label, line.within[0], line.within[1]]
                .map(|it| harmless(&self.text(Holds::Address, it)));
            let _ = write!(
                start,
                r#"{{pod="{pod}", namespace="{namespace}", container="{container}"}} "#
            );
        }
        let (level, priority) = match line.level {
            Some(Level::Trace) => ("TRC", "<7>"),
            Some(Level::Debug) => ("DBG", "<7>"),
            Some(Level::Info) => ("INF", "<5>"),
            Some(Level::Warning) => ("WRN", "<4>"),
            Some(Level::Error) => ("ERR", "<3>"),
            Some(Level::Fatal) => ("FTL", "<2>"),
            None => ("", ""),
        };
        match line.origin {
            Origin::Server | Origin::Unsure => {
                let pid = line.pid.map(|pid| format!("[{pid}] ")).unwrap_or_default();
                let time = line
                    .time
                    .map(|time| formatted(time, "%Y/%m/%d %H:%M:%S%.6f "))
                    .unwrap_or_default();
                format!("{start}{pid}{time}[{level}] ")
            }
            Origin::Syslog => format!("{start}{priority}nats-server[{}]: ", line.pid.unwrap_or(0)),
            Origin::Supervisor => start + "systemd[1]: nats-server.service: ",
            Origin::Bare | Origin::Logger { .. } | Origin::Skipped => start,
        }
    }

    /// Where the copies of logs with these paths go. Their folders tell which of them are one log, and at times the pod.
    pub(crate) fn log_paths(&self, paths: &[&str]) -> Vec<PathBuf> {
        let parts = |path: &str| -> Vec<String> {
            let parts = path.split(['/', '\\']).flat_map(|part| part.split(ENTRY_SEPARATOR));
            parts.filter(|part| !["", ".", ".."].contains(part)).map(str::to_owned).collect()
        };
        let all: Vec<Vec<String>> = paths.iter().map(|path| parts(path)).collect();
        let shared = |path: &Vec<String>| {
            // A container runtime writes `NAMESPACE_POD_UID/CONTAINER/0.log`.
            let own = if path.last().is_some_and(|it| it.starts_with(|c: char| c.is_ascii_digit()))
            {
                3
            } else {
                1
            };
            path.iter()
                .zip(&all[0])
                .take_while(|(a, b)| a == b)
                .count()
                .min(path.len().saturating_sub(own))
        };
        let shared = all.iter().map(shared).min().unwrap_or(0);
        let replaced = |path: &Vec<String>| {
            let parts = path[shared..].iter().map(|part| self.file_name(part));
            Path::new("logs").join(parts.collect::<PathBuf>())
        };
        let places: Vec<PathBuf> = all.iter().map(replaced).collect();
        let folders: BTreeSet<&Path> =
            places.iter().flat_map(|it| it.ancestors().skip(1)).collect();
        let mut taken: BTreeMap<PathBuf, usize> = BTreeMap::new();
        let place = |place: &PathBuf| {
            let mut place = place.clone();
            // A dump of Kubernetes may have lines of its own beside the logs inside it.
            while folders.contains(place.as_path()) {
                place.as_mut_os_string().push(".log");
            }
            let earlier = taken.entry(place.clone()).and_modify(|count| *count += 1).or_default();
            if *earlier > 0 {
                place.as_mut_os_string().push(format!(".{earlier}"));
            }
            place
        };
        places.iter().map(place).collect()
    }

    fn file_name(&self, name: &str) -> String {
        let name = [".gz", ".zst"].iter().find_map(|it| name.strip_suffix(it)).unwrap_or(name);
        // A log without a banner is named after its file.
        if matches!(self, Self::Originals) {
            return if name.trim_matches('.').is_empty() { "log" } else { name }.to_owned();
        }
        let is_counted = name.split('.').filter(|token| is_number(token)).count() < 3;
        let token = |token: &str| {
            let mark = ["-previous", "_previous", "-prev", "_prev"]
                .into_iter()
                .find(|it| token.ends_with(it));
            let (stem, mark) = token.split_at(token.len() - mark.map_or(0, str::len));
            let stays =
                FILE_WORDS.contains(&stem) || (is_counted && is_number(stem) && stem.len() <= 3);
            (if stays { stem.to_owned() } else { self.name(stem) }) + mark
        };
        let replaced = harmless(&name.split('.').map(token).collect::<Vec<_>>().join("."));
        // File systems allow 255 bytes.
        if replaced.len() > 240 || replaced.trim_matches('.').is_empty() {
            self.text(Holds::Prose, name).into()
        } else {
            replaced
        }
    }
}
