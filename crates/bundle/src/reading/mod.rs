//! What was found in a text: documents, remarks, and parts that nothing reads.

mod tree;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;

use crate::quoted::{Quote, QuotedError};
pub use tree::{Node, Rounded, Value};

/// A line that was joined to the one before it. It keeps the numbers of later lines, and unlike a blank line it does
/// not separate two outputs.
pub(crate) const JOINED_LINE: &str = "\r\n";

/// Everything that was found in one text.
#[derive(Clone, Debug, Default)]
pub struct Reading {
    /// The documents, in the order of the text.
    pub documents: Vec<Document>,
    /// What the text says besides, and what is wrong with it, in the order of the text.
    pub remarks: Vec<Remark>,
    /// Other things that it holds.
    pub others: BTreeSet<Other>,
    /// The different errors that it quotes, in the order of the text.
    pub errors: Vec<QuotedError>,
    /// The errors of API responses, until they are looked up.
    pub(crate) refusals: Vec<Quote>,
    /// The lines that were read as blocks of the `nats` tool.
    pub(crate) blocks: Vec<RangeInclusive<u32>>,
}

/// One reply, or one stream or consumer, in the shape in which a server sends it.
#[derive(Clone, Debug, PartialEq)]
pub struct Document {
    /// Its shape.
    pub kind: Kind,
    /// What made it, as a user would say it: `/varz`, `nats stream info`.
    pub source: &'static str,
    /// Line on which it begins, counted from 1.
    pub line: u32,
    /// Its content.
    pub body: Body,
    /// Set if the tool asked all servers, and printed that too few of them answered.
    pub poll: Option<Poll>,
}

/// The shape of a document.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A reply of a server, bare as over HTTP or in the envelope of `$SYS`; or a reply of a service.
    Reply(Endpoint),
    /// One stream, as the JetStream API or an item of `stream_detail` has it. Its name is in `name` or in
    /// `config.name`.
    Stream,
    /// One consumer, as the JetStream API or an item of `consumer_detail` has it, with `stream_name` if that is
    /// known.
    Consumer,
    /// One account, as an item of `account_details` has it. `reserved_storage` and `reserved_memory` are its limits.
    /// A field `server` names the server that answered, as an envelope does, if that is known.
    Account,
}

/// The content of a document.
#[derive(Clone, Debug, PartialEq)]
pub enum Body {
    /// Valid JSON, on the same lines as in the text.
    Json(Arc<str>),
    /// JSON that had to be repaired, or text of the `nats` tool.
    Tree(Node),
}

/// How many servers answered a request to all of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Poll {
    /// Members of the meta group.
    pub expected: u64,
    /// Those that answered.
    pub answered: u64,
}

/// One sentence about a place in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// What it is about.
    pub kind: RemarkKind,
    /// Line, counted from 1.
    pub line: u32,
    /// The sentence. It never quotes a configuration or a credential.
    pub text: String,
}

/// What a remark is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RemarkKind {
    /// The text reports trouble that no table holds, such as a limit that is reached.
    Trouble,
    /// A document is cut off, elided or altered, and only its intact parts are read.
    Partial,
    /// Something looks like a reply or like output of the tool, and cannot be read.
    Unreadable,
    /// A limit of the reader was exceeded, so a part is not read.
    Limit,
    /// The text was understood, but has nothing to judge, or was read under an assumption.
    Note,
}

/// Something in a text that is recognised and not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Other {
    /// Log lines of nats-server.
    ServerLog,
    /// Kubernetes objects, or output of `kubectl`.
    Kubernetes,
    /// A configuration of nats-server.
    Configuration,
    /// Credentials, a seed or a private key.
    Credentials,
    /// A report or other output of Hindsight itself.
    OwnOutput,
    /// JSON that is not from NATS.
    Json,
}

impl Document {
    /// A document that is not plain JSON.
    pub(crate) fn of_tree(kind: Kind, source: &'static str, tree: Node) -> Self {
        Self { kind, source, line: tree.line, body: Body::Tree(tree), poll: None }
    }
}
