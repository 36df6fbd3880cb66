//! The kinds of inputs. The first row of [`KINDS`] that recognises the content of a file and can open it decides
//! what the file is, so one more kind of input is one more row.

mod archive;
mod captures;
mod errors;
mod log;
mod metrics;
mod platform;
mod profile;
mod redaction;
mod snapshot;
mod stored_settings;
mod text;

use std::cell::OnceCell;
use std::io;
use std::sync::Arc;

use nats_hindsight_bundle::encoding;
use nats_hindsight_bundle::platform::Objects;
use nats_hindsight_bundle::quoted::QuotedError;
use nats_hindsight_messages::{Catalogue, Messages};
use nats_hindsight_snapshot::format::Limits;

use super::archive::Assembled;
use super::budget::OpenBudget;
use super::configuration::TextFile;
use super::digest::{InputDigest, digest};
use super::input::{Content, FileState, InputSource, Outcome};
use super::metrics::Slice;
use super::problem::Problem;
use super::saved::Piece;
use super::snapshot::Scanned;

use crate::conf::ServerConfig;
use crate::heap::HeapProfile;
use crate::logs::{Copier, LogFile};

pub(super) use archive::is_large as is_large_archive;
pub use captures::NOT_FETCHED;
pub use errors::ErrorFile;
pub(super) use log::{Folded, Reading};
pub use redaction::RedactionNote;
pub use stored_settings::SettingsFile;

/// Bytes at the start of a file that decide which rows are tried.
const HEAD: u64 = 512;

const UNPACK: &str = "unpack it and pass the folder, or pack it as ZIP or tar.gz";
const PASTE: &str = "if it shows output of NATS, ask for that output as a text file";

/// One kind of input.
struct Kind {
    /// Whether a file may be of this kind, by its first bytes.
    is: fn(&[u8]) -> bool,
    open: Open,
}

/// What is done with a file of a kind.
enum Open {
    /// It is read. `None` if it turns out to be something else.
    With(fn(&Candidate<'_>) -> io::Result<Option<Found>>),
    /// It may hold evidence and cannot be read: what it is, and what to do.
    Unsupported(&'static str, &'static str),
    /// It is only listed.
    Unrelated(&'static str, &'static str),
}

const fn kind(is: fn(&[u8]) -> bool, open: Open) -> Kind {
    Kind { is, open }
}

/// Archives come before snapshots: a snapshot is found anywhere in a file, also where an archive stores it as it is.
static KINDS: &[Kind] = &[
    kind(metrics::may_begin, Open::With(metrics::open)),
    kind(archive::begins, Open::With(archive::open)),
    kind(|it| it.starts_with(b"7z\xbc\xaf\x27\x1c"), Open::Unsupported("a 7z archive", UNPACK)),
    kind(|it| it.starts_with(b"Rar!\x1a\x07"), Open::Unsupported("a RAR archive", UNPACK)),
    kind(|it| it.starts_with(b"\xfd7zXZ\0"), Open::Unsupported("xz data", UNPACK)),
    kind(is_bzip2, Open::Unsupported("bzip2 data", UNPACK)),
    kind(|it| it.starts_with(b"\x04\x22\x4d\x18"), Open::Unsupported("LZ4 data", UNPACK)),
    kind(|it| it.starts_with(b"MSCF\0\0\0\0"), Open::Unsupported("a CAB archive", UNPACK)),
    kind(is_encrypted, Open::Unsupported("encrypted data", "decrypt it and pass the result")),
    kind(profile::begins, Open::With(profile::open)),
    kind(captures::begins, Open::With(captures::open)),
    kind(errors::begins, Open::With(errors::open)),
    kind(stored_settings::begins, Open::With(stored_settings::open)),
    kind(redaction::begins, Open::With(redaction::open)),
    kind(encoding::is_text, Open::With(platform::open)),
    kind(log::is_text_with_holes, Open::With(log::open)),
    kind(|_| true, Open::With(snapshot::open)),
    kind(archive::is_zstd, Open::With(archive::open)),
    kind(archive::begins, Open::Unsupported("an archive that is damaged", "ask for it again")),
    kind(snapshot::is_unpacked, Open::With(snapshot::open_unpacked)),
    kind(is_image, Open::Unrelated("an image", PASTE)),
    kind(|it| it.starts_with(b"%PDF-"), Open::Unrelated("a PDF document", PASTE)),
    kind(|it| it.starts_with(b"\xd0\xcf\x11\xe0"), Open::Unrelated("an Office document", PASTE)),
    kind(|it| it.starts_with(b"{\\rtf"), Open::Unrelated("an RTF document", PASTE)),
    kind(|it| it.get(4..8) == Some(b"ftyp"), Open::Unrelated("a video or a photo", PASTE)),
    kind(|it| it.starts_with(b"PAR1"), Open::Unrelated("a Parquet file", "")),
    kind(|it| it.starts_with(b"SQLite format 3\0"), Open::Unrelated("an SQLite database", "")),
    kind(|it| it.starts_with(b"\x7fELF"), Open::Unrelated("a program or a core dump", "")),
    kind(encoding::is_text, Open::With(text::open)),
];

fn is_bzip2(head: &[u8]) -> bool {
    head.starts_with(b"BZh") && head.get(4..10) == Some(b"1AY&SY")
}

fn is_encrypted(head: &[u8]) -> bool {
    let marks: [&[u8]; 3] = [b"age-encryption.org/", b"-----BEGIN PGP MESSAGE", b"Salted__"];
    marks.iter().any(|mark| head.starts_with(mark))
}

fn is_image(head: &[u8]) -> bool {
    let marks: [&[u8]; 5] = [b"\x89PNG", b"\xff\xd8\xff", b"GIF8", b"II*\0", b"MM\0*"];
    marks.iter().any(|mark| head.starts_with(mark)) || head.get(8..12) == Some(b"WEBP")
}

/// An input while the rows are tried on it.
pub(super) struct Candidate<'a> {
    input: &'a Arc<InputSource>,
    limits: &'a Limits,
    copier: Option<&'a dyn Copier>,
    messages: Messages,
    budget: &'a OpenBudget,
    /// How many archives it is inside.
    depth: usize,
    /// Takes the number of bytes that are done since the last call.
    advance: &'a dyn Fn(u64),
    /// Set by a row that has read all bytes.
    digest: OnceCell<String>,
}

/// What an input turned out to be, and what is in it.
#[derive(Default)]
pub(super) struct Found {
    /// As in [`Input::kind`](super::Input::kind).
    pub(super) kind: &'static str,
    pub(super) outcome: Outcome,
    pub(super) digest: Option<InputDigest>,
    /// The frames of a snapshot, and where to read them.
    pub(super) frames: Option<(Scanned, Arc<InputSource>)>,
    /// Epochs of `nats audit gather`.
    pub(super) epochs: Vec<Assembled>,
    /// Documents of a text.
    pub(super) pieces: Vec<Piece>,
    pub(super) log: Option<Arc<LogFile>>,
    pub(super) errors: Vec<QuotedError>,
    pub(super) objects: Option<Objects>,
    pub(super) profiles: Vec<HeapProfile>,
    pub(super) metrics: Option<Slice>,
    /// Texts in which configuration is looked for when all inputs are open.
    pub(super) texts: Vec<TextFile>,
    /// Whether its outcome is the warning that it holds credentials.
    pub(super) has_credentials: bool,
    /// Configuration that needs no other input.
    pub(super) configurations: Vec<ServerConfig>,
    /// Files in an archive, which are inputs themselves.
    pub(super) nested: Vec<InputSource>,
    pub(super) problems: Vec<Problem>,
}

impl Found {
    /// A file of which nothing is read. That is a problem if it looks like evidence, or if the user named it.
    fn foreign(input: &InputSource, outcome: Outcome) -> Self {
        let is_problem = input.explicit || outcome.state == FileState::NotRead;
        let problem =
            is_problem.then(|| input.problem("input_foreign", format!("not read: {outcome}")));
        Self {
            kind: "foreign",
            outcome,
            problems: problem.into_iter().collect(),
            ..Self::default()
        }
    }

    /// A file that the system does not let us read.
    pub(super) fn unreadable(input: &InputSource, error: &io::Error) -> Self {
        let outcome = Outcome::new(FileState::NotRead, format!("cannot be read: {error}"), "");
        let problems = vec![input.unreadable(error)];
        Self { kind: "foreign", outcome, problems, ..Self::default() }
    }
}

impl<'a> Candidate<'a> {
    pub(super) fn new(
        input: &'a Arc<InputSource>,
        (Reading { limits, copier, messages }, budget): (Reading<'a>, &'a OpenBudget),
        depth: usize,
        advance: &'a dyn Fn(u64),
    ) -> Self {
        Self { input, limits, copier, messages, budget, depth, advance, digest: OnceCell::new() }
    }

    const fn logs(&self) -> Reading<'a> {
        Reading { limits: self.limits, copier: self.copier, messages: self.messages }
    }

    /// Finds out what the input is, and opens it.
    pub(super) fn open(mut self) -> io::Result<Found> {
        let mut found = match &self.input.content {
            Content::Unavailable(why, problem) => {
                let problem = problem.map(|kind| self.input.problem(kind, why.to_string()));
                let (outcome, problems) = (Outcome::clone(why), problem.into_iter().collect());
                return Ok(Found { kind: "foreign", outcome, problems, ..Found::default() });
            }
            Content::Folded(log) => return Ok(log.found(self.input)),
            Content::Dump(files) => return Ok(platform::open_dump(&self, files)),
            Content::Unpacked(files) => archive::open_unpacked(&self, files)?,
            Content::File(_) | Content::Held(_) => self.by_content()?,
        };
        if found.kind == "empty" {
            // A configuration may include an empty file.
            found.texts.extend(TextFile::of(self.input, false));
        }
        if found.digest.is_none() && self.digest.get().is_none() && self.is_small() {
            self.digest = digest(self.input.open()?.as_ref())?.into();
        }
        found.digest = found.digest.or(self.digest.into_inner().map(InputDigest::Known));
        Ok(found)
    }

    fn by_content(&self) -> io::Result<Found> {
        let head = self.input.read_up_to(HEAD)?;
        let foreign =
            |state, what, advice| Found::foreign(self.input, Outcome::new(state, what, advice));
        for kind in KINDS.iter().filter(|kind| (kind.is)(&head)) {
            let found = match kind.open {
                Open::With(open) => open(self)?,
                Open::Unsupported(what, advice) => Some(foreign(FileState::NotRead, what, advice)),
                Open::Unrelated(what, advice) => Some(foreign(FileState::Ignored, what, advice)),
            };
            if let Some(found) = found {
                return Ok(found);
            }
        }
        Ok(foreign(FileState::Ignored, "a file of an unknown kind", ""))
    }

    /// The catalogue that quoted errors are looked up in.
    fn catalogue(&self) -> &'static Catalogue {
        self.messages.get()
    }

    /// Whether the input is small enough to pass over it although it does not look like a recording.
    fn is_small(&self) -> bool {
        self.input.size <= self.limits.max_entry_length
    }
}
