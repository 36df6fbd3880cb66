//! Folds the lines of one file into bursts while it is read, in memory that does not grow with its length.
//!
//! | module | does |
//! |---|---|
//! | `strand` | gives each line of one label its time |
//! | `fragment` | holds the lines of one process as far as they follow each other |
//! | `said` | finds out what a line says |
//! | `others` | does that for warnings without a kind of their own |
//! | `bursts` | adds it to its burst |
//! | `thinning` | decides which bursts stay when there are too many |
//! | `pieces` | takes it apart for a redacted copy |
//!
//! A file with the newest line first is folded as it comes, and its bursts are turned round at the end.

mod bursts;
mod fragment;
mod others;
mod pieces;
mod said;
mod strand;
mod thinning;

use std::collections::BTreeMap;

use nats_hindsight_bundle::log::{Level, Line, Order, Origin};
use nats_hindsight_messages::Messages;
use nats_hindsight_snapshot::json::utf8;
use smol_str::{SmolStr, format_smolstr};

pub(super) use fragment::Fragment;
pub use others::is_only_a_time;
pub use pieces::{Copier, OnLine, OnPiece, pieces};

use super::catalogue::Kind;
use super::mask;
use super::stacks::{MentionedVersions, StackLine, StackReader};
use super::tally::Tally;
use bursts::Bursts;
use said::Said;
use strand::Strand;

/// Most labels and most fragments of one file. Further lines are added to the last one.
const MAX_STRANDS: usize = 10_000;
const MAX_FRAGMENTS: usize = 20_000;

/// The pod, container or host of a line, and what tells it from others of that name.
pub(super) type Label = (SmolStr, SmolStr);

/// A file of a log, folded.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct LogFile {
    pub(super) labels: Vec<Label>,
    /// In the order of the file.
    pub(super) fragments: Vec<Fragment>,
    /// The forms of the warnings and errors that the catalogue lacks, each with a fragment and a line that has it.
    pub(super) unknown: Tally<(usize, u64), 64>,
    order: Order,
    /// Lines of servers, and of other programs.
    pub(crate) lines: u64,
    pub(crate) others: u64,
    /// Whether a limit made it merge processes or drop bursts.
    pub(crate) is_thinned: bool,
    /// The number of its copy, if a [`Copier`] made one.
    pub(crate) copy: Option<usize>,
    /// The version of the server, if only the text around the log states it.
    pub(crate) mentioned_version: Option<SmolStr>,
}

impl LogFile {
    /// The fragments with their places, the oldest first.
    pub(super) fn in_order(&self) -> impl Iterator<Item = (usize, &Fragment)> {
        let (last, is_forward) =
            (self.fragments.len().saturating_sub(1), self.order == Order::OldestFirst);
        let places =
            (0..self.fragments.len()).map(move |at| if is_forward { at } else { last - at });
        places.map(|at| (at, &self.fragments[at]))
    }
}

/// A file while it is folded.
pub(crate) struct Folder {
    order: Order,
    file: LogFile,
    strands: Vec<Strand>,
    by_label: BTreeMap<SmolStr, usize>,
    /// The strand of the previous line, with its label as the wrapper gave it.
    previous: Option<(usize, [SmolStr; 3])>,
    bursts: Bursts,
    stacks: StackReader,
    versions: MentionedVersions,
    form: String,
    messages: Messages,
}

impl Folder {
    pub(crate) fn new(order: Order, messages: Messages) -> Self {
        let (file, strands, by_label, previous, form) = Default::default();
        Self {
            order,
            file,
            strands,
            by_label,
            previous,
            bursts: Bursts::new(order, messages),
            stacks: StackReader::new(order),
            versions: MentionedVersions::default(),
            form,
            messages,
        }
    }

    /// Adds a line. Returns whether it belongs to the log, and not to the text around it.
    pub(crate) fn add(&mut self, line: &Line<'_>) -> bool {
        if line.origin == Origin::Skipped {
            return true;
        }
        if is_only_a_time(line) {
            if line.origin != Origin::Unsure {
                let (at, _) = self.place(line, None);
                self.file.fragments[at].is_server |= line.origin == Origin::Server;
            }
            return line.origin != Origin::Unsure;
        }
        if let Some(content) = StackLine::of(line) {
            let (at, _) = self.place(&Line { pid: None, ..*line }, None);
            self.stacks.add(at, line.number, content);
            return true;
        }
        let text =
            utf8(line.message).map_or_else(|| String::from_utf8_lossy(line.message), Into::into);
        let mut rebuilt = String::new();
        let said = Said::of(line, text.trim_ascii(), &mut rebuilt);
        let is_own = matches!(line.origin, Origin::Server | Origin::Syslog) && !said.is_foreign();
        let is_other = !said.is_foreign() && said.is_other(line, self.messages);
        let is_own = is_own || (is_other && said.has_words_of_server(self.messages.get()));
        if !is_own && said.entry.is_none() && !self.continues_paste(line) {
            self.versions.add(&text);
            self.file.others += u64::from(!line.message.is_empty());
            return false;
        }
        let (mut safe, text) = (String::new(), said.text);
        let said =
            if is_other { said.as_other(line, self.messages.get(), &mut safe) } else { said };
        let (at, time) = self.place(line, Some(&said));
        if said.kind() == Some(Kind::CrashDump) {
            self.stacks.add_crash(at, line.number, said.message);
        }
        let fragment = &mut self.file.fragments[at];
        if fragment.note(line, &said) {
            self.bursts.add((at, fragment), &said, (time, line.number));
            self.bursts.make_room(&mut self.file.fragments);
        }
        if said.kind() == Some(Kind::Unknown) && line.level >= Some(Level::Warning) {
            self.file.fragments[at].unknown += 1;
            mask::form(text, &mut self.form);
            self.file.unknown.add(&self.form, (at, line.number));
        }
        true
    }

    /// Whether a line has the header of the server without its process id, as earlier lines that were known had.
    fn continues_paste(&self, line: &Line<'_>) -> bool {
        let fragment = self.file.fragments.last();
        line.origin == Origin::Unsure && fragment.is_some_and(|it| it.pid.is_none() && it.is_server)
    }

    /// Counts a line in its fragment. Returns that fragment and the time of the line.
    fn place(&mut self, line: &Line<'_>, said: Option<&Said<'_>>) -> (usize, i64) {
        let label = self.strand(line);
        let (strand, fragments) = (&mut self.strands[label], &mut self.file.fragments);
        let kind = said.and_then(Said::kind);
        // The line that announces a rotation is in local time, even if all others are in UTC.
        let is_rotation =
            said.is_some_and(|it| it.kind() == Some(Kind::Rotated) && it.values.class == "size");
        let (time, clock) = strand.time(line, is_rotation);
        let begins = matches!(kind, Some(Kind::Start | Kind::ConfigRefused));
        // What the runtime or a supervisor says belongs to the process before it.
        let pid = line.pid.filter(|_| !matches!(kind, Some(Kind::CrashDump | Kind::Supervisor)));
        let is_forward = self.order == Order::OldestFirst;
        let open = strand.open(pid).filter(|_| !(begins && is_forward));
        let open = open.filter(|at| !fragments[*at].is_across_lost_start(said, time, self.order));
        let step = open.and_then(|at| fragments[at].step((time, clock), self.order));
        let at = match open.filter(|_| step.is_none()) {
            Some(at) => at,
            None if fragments.len() >= MAX_FRAGMENTS => {
                self.file.is_thinned = true;
                strand.open(None).unwrap_or(fragments.len() - 1)
            }
            None => {
                let set_back = open.filter(|_| step == Some(fragment::Step::SetBack));
                fragments.push(Fragment::new(label, clock, set_back.is_some() && is_forward));
                set_back
                    .iter()
                    .filter(|_| !is_forward)
                    .for_each(|at| fragments[*at].is_set_back = true);
                fragments.len() - 1
            }
        };
        fragments[at].count(pid, (time, clock), line.number);
        if let Some(said) = said {
            fragments[at].note_banner_line(said, time, line.number, self.order);
        }
        strand.keep_open(pid, (is_forward || !begins || self.file.is_thinned).then_some(at));
        (at, time)
    }

    fn strand(&mut self, line: &Line<'_>) -> usize {
        let parts = [line.label, line.within[0], line.within[1]];
        // Most parts are empty, and `memcmp` is very slow for the dangling pointer of an empty text.
        let is_same = |known: &str, part: &str| {
            known.len() == part.len() && (part.is_empty() || known == part)
        };
        let is_previous = |known: &[SmolStr; 3]| {
            known.iter().zip(parts).all(|(known, part)| is_same(known, part))
        };
        if let Some((at, _)) = self.previous.as_ref().filter(|(_, known)| is_previous(known)) {
            return *at;
        }
        let key = format_smolstr!("{}/{}/{}", parts[0], parts[1], parts[2]);
        let at = self.by_label.get(&key).copied().unwrap_or_else(|| {
            if self.strands.len() == MAX_STRANDS {
                self.file.is_thinned = true;
                return MAX_STRANDS - 1;
            }
            self.by_label.insert(key, self.strands.len());
            self.file.labels.push((parts[0].into(), format_smolstr!("{}/{}", parts[1], parts[2])));
            self.strands.push(Strand::default());
            self.strands.len() - 1
        });
        self.previous = Some((at, parts.map(SmolStr::from)));
        at
    }

    /// The folded file, or `None` if it has no line of a server.
    pub(crate) fn finish(self) -> Option<LogFile> {
        let Self { mut file, order, bursts, stacks, versions, .. } = self;
        file.order = order;
        file.is_thinned |= bursts.is_thinned();
        file.is_thinned |= stacks.finish(&mut file.fragments);
        file.mentioned_version = versions.finish(&mut file.fragments);
        fragment::settle(&mut file.fragments, file.labels.len(), order);
        // What looks like a panic or an exit in the lines of another program is no evidence.
        let mut is_server = vec![false; file.labels.len()];
        file.fragments.iter().for_each(|it| is_server[it.label] |= it.is_server);
        for fragment in &mut file.fragments {
            fragment.is_server = is_server[fragment.label];
            *(if fragment.is_server { &mut file.lines } else { &mut file.others }) +=
                fragment.lines;
        }
        (file.lines > 0).then_some(file)
    }
}
