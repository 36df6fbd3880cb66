//! One input: a file, or bytes in memory; and what became of it.

use std::fmt::Display;
use std::fs::File;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use nats_hindsight_snapshot::format::ReadAt;
use nats_hindsight_snapshot::format::source::read_up_to;
use schemars::JsonSchema;
use serde::Serialize;

use super::attached::Attached;
use super::kinds::Folded;
use super::problem::Problem;

/// One input, whether it was read or not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Input {
    /// The path as it was named or found.
    pub path: String,
    /// `sha256:` and the digest of its bytes, or `unknown:` and the reason.
    pub digest: String,
    /// `snapshot`, `archive` (of `nats audit gather`), `bundle` (an archive of other inputs),
    /// `replies` (saved by hand, or printed by the `nats` tool), `log`, `metrics`, `kubernetes`, `configuration`, `profile`, `captures`, `redaction`, `empty` or `foreign`.
    pub kind: &'static str,
    /// How many bytes it has.
    pub bytes: u64,
    /// What became of it.
    #[serde(flatten)]
    pub outcome: Outcome,
    /// The files in it, if it is an archive of other inputs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub entries: Vec<Input>,
    #[serde(skip)]
    pub(super) attached: Attached,
}

/// What a file was read as, or why it was not read.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
pub struct Outcome {
    /// How much of it was read.
    #[serde(default)]
    pub state: FileState,
    /// What it is, and why a part or all of it was not read.
    #[serde(default)]
    pub what: String,
    /// How to get something that can be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
    /// Whether it says that its names are replaced by pseudonyms.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub redacted: bool,
}

/// How much of a file was read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum FileState {
    /// All evidence in it was read.
    #[default]
    Read,
    /// Some evidence in it was not read, which rules out an all-clear.
    PartlyRead,
    /// It looks like evidence and was not read, which rules out an all-clear.
    NotRead,
    /// It holds nothing to judge, like a screenshot.
    Ignored,
}

impl Outcome {
    pub(super) fn new(state: FileState, what: impl Into<String>, advice: &str) -> Self {
        let advice = (!advice.is_empty()).then(|| advice.to_owned());
        Self { state, what: what.into(), advice, redacted: false }
    }

    pub(super) fn read(what: impl Into<String>) -> Self {
        Self::new(FileState::Read, what, "")
    }
}

impl Display for Outcome {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.what)?;
        self.advice.iter().try_for_each(|advice| write!(f, "; {advice}"))
    }
}

/// The bytes of an input.
#[derive(Clone, Debug)]
pub(super) enum Content {
    /// In a file. It is opened only while it is read: there may be more snapshots than a process
    /// may have open files.
    File(PathBuf),
    /// In memory.
    Held(Arc<[u8]>),
    /// In the files of an unpacked archive of `nats audit gather`, each with its name in the archive.
    Unpacked(Arc<[(String, InputSource)]>),
    /// In the files of a dump or a support bundle of Kubernetes.
    Dump(Arc<[InputSource]>),
    /// Gone: it is a log that was folded while its archive was unpacked.
    Folded(Folded),
    /// Nowhere, because it is no file or cannot be opened.
    Unavailable(Box<Outcome>, Option<&'static str>),
}

/// Where to read one input.
#[derive(Clone, Debug)]
pub(super) struct InputSource {
    /// The path as it was named or found.
    pub(super) name: String,
    pub(super) content: Content,
    pub(super) size: u64,
    /// Whether the user named it, or its name is that of a snapshot. It is a problem if such an input holds
    /// nothing to judge; other files are only listed.
    pub(super) explicit: bool,
    /// Its share of limit `max_held`, if it is inside an archive.
    pub(super) may_hold: Option<u64>,
}

impl InputSource {
    /// An input in memory.
    pub(super) fn held(name: String, bytes: Arc<[u8]>, explicit: bool) -> Self {
        Self {
            name,
            size: bytes.len() as u64,
            content: Content::Held(bytes),
            explicit,
            may_hold: None,
        }
    }

    /// A log that is already read.
    pub(super) fn folded(name: String, log: Folded) -> Self {
        Self { content: Content::Folded(log), ..Self::held(name, Arc::default(), false) }
    }

    /// An input without bytes, and the kind of problem that this is, if it is one.
    pub(super) fn unavailable(name: String, why: Outcome, problem: Option<&'static str>) -> Self {
        let content = Content::Unavailable(Box::new(why), problem);
        Self { name, size: 0, content, explicit: false, may_hold: None }
    }

    pub(super) fn open(&self) -> io::Result<Box<dyn ReadAt>> {
        Ok(match &self.content {
            Content::File(path) => Box::new(File::open(path)?),
            Content::Held(bytes) => Box::new(Arc::clone(bytes)),
            Content::Unpacked(_)
            | Content::Dump(_)
            | Content::Folded(_)
            | Content::Unavailable(..) => Box::new(Arc::<[u8]>::default()),
        })
    }

    /// Its first bytes, at most `most`.
    pub(super) fn read_up_to(&self, most: u64) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        let want = usize::try_from(most.min(self.size)).unwrap_or(usize::MAX);
        read_up_to(self.open()?.as_ref(), 0, want, &mut bytes)?;
        Ok(bytes)
    }

    /// How a problem names an offset in this input.
    pub(super) fn position(&self, offset: u64) -> String {
        format!("{}, offset {offset}", self.name)
    }

    /// How problems and evidence name a line of this input.
    pub(super) fn line(&self, line: u32) -> String {
        format!("{}:{line}", self.name)
    }

    /// A problem with this input.
    pub(super) fn problem(&self, kind: &'static str, text: impl Into<String>) -> Problem {
        Problem { epoch: None, kind, text: text.into(), where_: Some(self.name.clone()) }
    }

    /// The problem that this input, or something in it, cannot be read.
    pub(super) fn unreadable(&self, error: &dyn Display) -> Problem {
        self.problem("input_unreadable", format!("cannot be read: {error}"))
    }
}
