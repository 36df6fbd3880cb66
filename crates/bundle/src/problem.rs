//! Parts of an archive that cannot be used.

use nats_hindsight_snapshot::secrets::{Content, quotable};

/// Most problems of one archive that are listed. Further ones are only counted.
const MAX_LISTED: usize = 200;

/// Most characters of an entry's name in a problem.
const MAX_NAME: usize = 200;

/// Something that could not be used, and why.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// A stable name for reports.
    pub kind: &'static str,
    /// One sentence, without the name of the entry.
    pub text: String,
    /// The name of the entry, shortened if it is long. It is not escaped.
    pub entry: Option<String>,
    /// Offset in the archive. If the archive is compressed as a whole, the offset in its unpacked
    /// bytes.
    pub offset: Option<u64>,
}

impl Problem {
    /// A problem without an entry or offset.
    pub(crate) fn new(kind: &'static str, text: impl Into<String>) -> Self {
        // The error of a parser may quote a value.
        let text = quotable(Content::Text, &text.into()).into_owned();
        Self { kind, text, entry: None, offset: None }
    }

    /// Adds the name of an entry.
    pub(crate) fn of(self, entry: &str) -> Self {
        Self { entry: Some(shortened(entry)), ..self }
    }

    /// Adds an offset.
    pub(crate) fn at(self, offset: u64) -> Self {
        Self { offset: Some(offset), ..self }
    }
}

/// A name, shortened to fit into a message.
pub(crate) fn shortened(name: &str) -> String {
    match name.char_indices().nth(MAX_NAME) {
        Some((end, _)) => format!("{}…", &name[..end]),
        None => name.to_owned(),
    }
}

/// Collects problems in order. Those above [`MAX_LISTED`] are only counted.
#[derive(Debug, Default)]
pub(crate) struct Problems {
    listed: Vec<Problem>,
    unlisted: u64,
}

impl Problems {
    pub(crate) fn add(&mut self, problem: Problem) {
        if self.listed.len() < MAX_LISTED {
            self.listed.push(problem);
        } else {
            self.unlisted += 1;
        }
    }

    /// Adds the problems of another collection.
    pub(crate) fn join(&mut self, part: Self) {
        part.listed.into_iter().for_each(|problem| self.add(problem));
        self.unlisted += part.unlisted;
    }

    pub(crate) fn finish(mut self) -> Vec<Problem> {
        if self.unlisted > 0 {
            let text = format!("{} more problems of this archive", self.unlisted);
            self.listed.push(Problem::new("more_problems", text));
        }
        self.listed
    }
}
