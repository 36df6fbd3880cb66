//! The kinds of line that are known. The table makes the matcher, and the page `docs/log-lines.md`.

mod table;

pub use table::{CATALOGUE, Kind};

use nats_hindsight_snapshot::secrets::Content;

use super::SECOND;

/// One kind of line.
#[derive(Debug)]
#[non_exhaustive]
pub struct Entry {
    pub kind: Kind,
    /// Its stable name, in reports and tables.
    pub name: &'static str,
    /// What such a line means, in Markdown.
    pub means: &'static str,
    pub normal: Normal,
    /// The codes of the checks that read it.
    pub feeds: &'static [&'static str],
    pub(super) folding: Folding,
    pub(super) forms: &'static [Form],
}

impl Entry {
    /// The words that its lines begin with. `{stream}` and the like stand for values, and `{_}` for any text.
    pub fn words(&self) -> impl Iterator<Item = &'static str> {
        self.forms.iter().map(|form| form.words)
    }
}

impl Kind {
    /// Its row of the catalogue.
    pub fn entry(self) -> &'static Entry {
        &CATALOGUE[self as usize]
    }
}

/// When a healthy system writes a kind of line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Normal {
    Always,
    /// While it or a peer starts or shuts down.
    AtRestarts,
    Never,
}

/// Which lines of a kind are one burst.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Folding {
    /// None: each has a time that matters.
    Single,
    /// None, and it ends the bursts of [`Self::UntilCured`].
    Cure,
    /// Those with less than this time between them.
    Within(i64),
    /// Those within a minute, unless a cure lies between them.
    UntilCured,
    /// Those within a minute, unless the count of attempts begins again.
    Attempts,
}

const MINUTE: Folding = Folding::Within(60 * SECOND);

/// The connections of one route pool open and close together.
const TOGETHER: Folding = Folding::Within(1_200_000);

/// Who writes a form. A client cannot pass its name or payload off as a line of another writer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Writer {
    /// The server, about anything but a client.
    Server,
    /// The server, about any connection.
    Connection,
    /// The process, to standard error and without a header.
    Stderr,
    Supervisor,
}

/// One way in which a kind of line is worded.
#[derive(Debug)]
pub(super) struct Form {
    pub(super) words: &'static str,
    /// The class of its lines, unless they state it.
    pub(super) class: &'static str,
    pub(super) writer: Writer,
    /// What its lines can hold besides its words, names and numbers.
    pub(super) content: Content,
}

impl Form {
    const fn class(self, class: &'static str) -> Self {
        Self { class, ..self }
    }

    const fn holding(self, content: Content) -> Self {
        Self { content, ..self }
    }
}

const fn server(words: &'static str) -> Form {
    Form { words, class: "", writer: Writer::Server, content: Content::Text }
}

const fn connection(words: &'static str) -> Form {
    Form { words, class: "", writer: Writer::Connection, content: Content::Text }
}

const fn stderr(words: &'static str) -> Form {
    Form { words, class: "", writer: Writer::Stderr, content: Content::Text }
}

const fn supervisor(words: &'static str) -> Form {
    Form { words, class: "", writer: Writer::Supervisor, content: Content::Text }
}
