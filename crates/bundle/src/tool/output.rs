//! Collects the documents and remarks of one text, within the limits.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_snapshot::secrets::{Content, quotable};

use super::{MAX_DOCUMENTS, MAX_LINE, MAX_REMARKS, MAX_ROWS};
use crate::reading::{Document, Kind, Node, Poll, Reading, Remark, RemarkKind};

/// Most characters that a remark quotes.
const MAX_QUOTE: usize = 200;

#[derive(Default)]
pub(super) struct Output {
    documents: Vec<Document>,
    remarks: Vec<Remark>,
    said: BTreeSet<String>,
    /// The first line of each account without a name, by what tells it from others.
    pub(super) unnamed_accounts: BTreeMap<Vec<String>, u32>,
    /// The first line with a document beyond the limit.
    no_documents_from: Option<u32>,
    /// The first line with a remark beyond the limit.
    no_remarks_from: Option<u32>,
}

impl Output {
    pub(super) fn document(&mut self, kind: Kind, source: &'static str, tree: Node) {
        self.polled(kind, source, tree, None);
    }

    pub(super) fn polled(
        &mut self,
        kind: Kind,
        source: &'static str,
        tree: Node,
        poll: Option<Poll>,
    ) {
        if self.documents.len() < MAX_DOCUMENTS {
            self.documents.push(Document { poll, ..Document::of_tree(kind, source, tree) });
        } else {
            self.no_documents_from.get_or_insert(tree.line);
        }
    }

    /// Adds a remark, unless the same was said about an earlier line.
    pub(super) fn remark(&mut self, kind: RemarkKind, line: u32, text: String) {
        if self.said.contains(&text) {
            return;
        }
        if self.remarks.len() < MAX_REMARKS {
            self.said.insert(text.clone());
            self.remarks.push(Remark { kind, line, text });
        } else {
            self.no_remarks_from.get_or_insert(line);
        }
    }

    pub(super) fn beyond_limits(&mut self, command: &str, line: u32) {
        let text = format!(
            "The output of `{command}` has more than {MAX_ROWS} rows or a line of more than {} KiB; what exceeds \
             these limits is not read.",
            MAX_LINE >> 10
        );
        self.remark(RemarkKind::Limit, line, text);
    }

    pub(super) fn finish(mut self, reading: &mut Reading) {
        let limits = [
            (self.no_documents_from, MAX_DOCUMENTS, "streams, consumers and servers", "read"),
            (self.no_remarks_from, MAX_REMARKS, "errors and remarks", "listed"),
        ];
        for (line, limit, what, done) in limits {
            self.remarks.extend(line.map(|line| Remark {
                kind: RemarkKind::Limit,
                line,
                text: format!(
                    "The output of `nats` has more than {limit} {what}; the rest is not {done}."
                ),
            }));
        }
        self.documents.sort_by_key(|document| document.line);
        self.remarks.sort_by_key(|remark| remark.line);
        reading.documents.append(&mut self.documents);
        reading.remarks.append(&mut self.remarks);
    }
}

/// A text for a remark: short, and without secrets.
pub(super) fn quoted(text: &str) -> String {
    let text = quotable(Content::Text, text);
    let mut clean = text.split_whitespace().take(MAX_QUOTE).collect::<Vec<_>>().join(" ");
    if clean.chars().nth(MAX_QUOTE).is_some() {
        clean = clean.chars().take(MAX_QUOTE - 1).chain(['…']).collect();
    }
    clean
}

/// Stands for a name that the text does not show. Real names have no spaces.
pub(super) fn unnamed(line: u32) -> String {
    format!("(unnamed, line {line})")
}
