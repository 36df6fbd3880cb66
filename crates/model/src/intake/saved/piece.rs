//! One document, and what it says of where and when it was made.

use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_bundle::pasted::{Body, Document, Kind, Node};
use nats_hindsight_snapshot::{Digest, Endpoint};

use super::facts::Facts;
use super::moment::States;
use crate::intake::archive::Sender;
use crate::intake::input::InputSource;

/// The shape of a document, the id of the server that was asked, and what it was asked for.
pub(super) type Request<'a> = (&'a Kind, Option<&'a Arc<str>>, [&'a String; 2]);

/// One document.
#[derive(Debug)]
pub(in crate::intake) struct Piece {
    pub(super) input: Arc<InputSource>,
    pub(super) document: Document,
    /// Digest of its content.
    pub(super) digest: String,
    /// The server that made it. For a stream or a consumer that is its leader.
    pub(super) sender: Sender,
    /// Whether its envelope, if it has one, no longer says who the sender is.
    pub(super) is_renamed: bool,
    pub(super) facts: Facts,
    pub(super) states: States,
    /// Whether another file has the same bytes.
    pub(super) is_repeated: bool,
}

impl Piece {
    pub(in crate::intake) fn of(input: &Arc<InputSource>, document: Document) -> Self {
        let mut hasher = Digest::default();
        match &document.body {
            Body::Json(json) => hasher.update(json.as_bytes()),
            Body::Tree(tree) => {
                hasher.update(super::write::json(tree, super::write::Reading::default()));
            }
        }
        let (sender, facts, states) = Facts::of(&document);
        let (input, digest) = (Arc::clone(input), hasher.finish());
        Self {
            input,
            document,
            digest,
            sender,
            is_renamed: false,
            facts,
            states,
            is_repeated: false,
        }
    }

    /// A document in a file with the same bytes as another one. That is a copy, unless it is a reply to HEALTHZ:
    /// every healthy server sends the same one.
    pub(in crate::intake) fn repeated(self) -> Option<Self> {
        self.is_anonymous_health().then_some(Self { is_repeated: true, ..self })
    }

    /// What made it, such as `nats stream info`.
    pub(in crate::intake) fn source(&self) -> &'static str {
        self.document.source
    }

    /// The name of the stream, consumer, account, service or server that it is about.
    pub(in crate::intake) fn about(&self) -> Option<&str> {
        [&self.facts.about, &self.sender.name]
            .into_iter()
            .find(|name| !name.is_empty())
            .map(String::as_str)
    }

    pub(super) fn time(&self) -> Option<Timestamp> {
        self.sender.time
    }

    /// Its place among all documents. Only equal documents are ordered by their files.
    pub(super) fn order(&self) -> impl Ord + '_ {
        (self.time(), &self.document.kind, &self.digest, &self.input.name, self.document.line)
    }

    /// The endpoint, if it is a reply of a server or of a service.
    pub(super) fn endpoint(&self) -> Option<&Endpoint> {
        if let Kind::Reply(endpoint) = &self.document.kind { Some(endpoint) } else { None }
    }

    pub(super) fn is_of_service(&self) -> bool {
        self.endpoint().is_some_and(|endpoint| Endpoint::VERBS.contains(endpoint))
    }

    /// Whether a server describes itself in it.
    pub(super) fn is_of_server(&self) -> bool {
        self.endpoint().is_some() && !self.is_of_service()
    }

    /// Whether it is a reply that was saved whole.
    pub(super) fn is_whole_reply(&self) -> bool {
        self.endpoint().is_some() && matches!(self.document.body, Body::Json(_))
    }

    pub(super) fn is_anonymous(&self) -> bool {
        self.sender.id.is_none() && self.sender.name.is_empty()
    }

    fn is_anonymous_health(&self) -> bool {
        self.is_of_server() && self.is_anonymous() && self.time().is_none()
    }

    /// Two documents that answer the same request belong to different epochs.
    pub(super) fn request(&self) -> Request<'_> {
        let server = self.sender.id.as_ref().filter(|_| self.is_of_server());
        (&self.document.kind, server, [&self.facts.page, &self.facts.options])
    }

    /// Its content without the envelope. `file` is its number among the documents of its epoch.
    pub(super) fn content(&self, file: u32) -> Option<Node> {
        let tree = self.document.tree()?;
        let mut content = super::fields::content(&tree).clone();
        super::merge::set_file(&mut content, file);
        Some(content)
    }
}
