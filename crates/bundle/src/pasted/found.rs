//! Collects what is found in a text, within the limits.

use std::collections::BTreeSet;

use nats_hindsight_snapshot::format::Limits;

use super::limits::MAX_REMARKS;
use crate::quoted::Quote;
use crate::reading::{Document, Other, Reading, Remark, RemarkKind};

/// A reading in the making.
pub(super) struct Found {
    pub(super) reading: Reading,
    max_documents: usize,
    /// The texts of the notes so far. A note is made once, however often it applies.
    notes: BTreeSet<String>,
}

impl Found {
    pub(super) fn new(limits: &Limits) -> Self {
        let max_documents = usize::try_from(limits.max_entries).unwrap_or(usize::MAX);
        Self { reading: Reading::default(), max_documents, notes: BTreeSet::new() }
    }

    /// An empty one with the same limits.
    pub(super) fn sibling(&self) -> Self {
        Self {
            reading: Reading::default(),
            max_documents: self.max_documents,
            notes: BTreeSet::new(),
        }
    }

    /// Whether there are too many documents. One more than the limit is kept, to tell where reading stopped.
    pub(super) fn is_full(&self) -> bool {
        self.count() > self.max_documents
    }

    /// Whether there is neither a document nor a remark.
    pub(super) fn is_empty(&self) -> bool {
        self.reading.documents.is_empty() && self.reading.remarks.is_empty()
    }

    pub(super) fn count(&self) -> usize {
        self.reading.documents.len()
    }

    pub(super) fn document(&mut self, document: Document) {
        if !self.is_full() {
            self.reading.documents.push(document);
        }
    }

    pub(super) fn remark(&mut self, kind: RemarkKind, line: u32, text: impl Into<String>) {
        if self.reading.remarks.len() <= MAX_REMARKS {
            let text = text.into();
            let is_repeated = self
                .reading
                .remarks
                .last()
                .is_some_and(|last| last.line == line && last.text == text);
            if !is_repeated && (kind != RemarkKind::Note || self.notes.insert(text.clone())) {
                self.reading.remarks.push(Remark { kind, line, text });
            }
        }
    }

    /// Notes the error of an API response.
    pub(super) fn refusal(&mut self, quote: Quote) {
        let all = &mut self.reading.refusals;
        let is_new = || all.iter().all(|it| it.code != quote.code);
        // Beyond the limit, repetitions of a code are no longer counted.
        if all.len() < MAX_REMARKS || (all.len() < 2 * MAX_REMARKS && is_new()) {
            all.push(quote);
        }
    }

    pub(super) fn other(&mut self, other: Other) {
        self.reading.others.insert(other);
    }

    /// Sorts by line, and says which limits were exceeded.
    pub(super) fn finish(self) -> Reading {
        let Reading { mut documents, mut remarks, others, errors, .. } = self.reading;
        let limit = |line, text| Remark { kind: RemarkKind::Limit, line, text };
        documents.sort_by_key(|document| document.line);
        remarks.sort_by_key(|remark| remark.line);
        if let Some(line) = remarks.get(MAX_REMARKS).map(|remark| remark.line) {
            remarks.truncate(MAX_REMARKS);
            let text = format!(
                "There are more than {MAX_REMARKS} remarks about this text; the rest are not listed."
            );
            remarks.push(limit(line, text));
        }
        let max = self.max_documents;
        if let Some(line) = documents.get(max).map(|document| document.line) {
            documents.truncate(max);
            let text = format!(
                "The text has more documents than limit `max_entries` allows ({max}); the rest are not read."
            );
            remarks.push(limit(line, text));
            remarks.sort_by_key(|remark| remark.line);
        }
        Reading { documents, remarks, others, errors, ..Reading::default() }
    }
}
