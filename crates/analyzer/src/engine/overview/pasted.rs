//! What the headline says of pasted streams and consumers that have no finding.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::intake::EpochIndex;

use super::Names;
use super::caveat::joined;
use crate::engine::figures::Sample;
use crate::report::{ConsumerValues, Sentence, Subject};
use crate::words::{count, quantity};

/// Most consumers whose numbers the headline gives.
pub(super) const CONSUMERS: usize = 3;

/// What the last epoch shows, if it was saved by hand.
#[derive(Default)]
pub(crate) struct Pasted {
    /// What made its documents, if the `nats` tool made any.
    pub(super) sources: Vec<String>,
    /// Streams of which it has neither the configuration nor the state.
    only_named: BTreeSet<Subject>,
    /// Streams of which it has the state, but not the configuration.
    unconfigured: BTreeSet<Subject>,
    consumers: BTreeMap<Subject, ConsumerValues>,
}

impl Pasted {
    pub(crate) fn of(epoch: Option<&EpochIndex>, sample: Option<&Sample>) -> Self {
        let mut pasted = Self::default();
        let Some(epoch) = epoch.filter(|epoch| epoch.is_saved()) else { return pasted };
        if epoch.saved_sources().any(|source| source.starts_with("nats ")) {
            pasted.sources = epoch.saved_sources().map(|source| format!("`{source}`")).collect();
        }
        for stream in sample.iter().flat_map(|sample| &sample.streams.all) {
            match &stream.values {
                None => _ = pasted.only_named.insert(stream.subject.clone()),
                Some(values) if values.retention.is_none() => {
                    pasted.unconfigured.insert(stream.subject.clone());
                }
                Some(_) => {}
            }
            let consumers = stream.consumers.iter();
            pasted.consumers.extend(consumers.map(|it| (it.subject.clone(), it.values.clone())));
        }
        pasted
    }

    /// The unprocessed messages of a consumer.
    pub(super) fn backlog(&self, consumer: &Subject) -> Option<u64> {
        self.consumers.get(consumer)?.unprocessed
    }

    /// The state of the consumers among some subjects.
    pub(super) fn consumers(&self, judged: &[Subject]) -> Sentence {
        let (mut caught_up, mut busy) = (Vec::new(), Vec::new());
        for subject in judged {
            let Some(values) = self.consumers.get(subject) else { continue };
            match (values.unprocessed, values.ack_pending.unwrap_or(0)) {
                (None, _) => {}
                (Some(0), 0) => caught_up.push(subject),
                (Some(unprocessed), acks) => busy.push((subject, unprocessed, acks)),
            }
        }
        busy.sort_by_key(|(_, unprocessed, _)| Reverse(*unprocessed));
        let (names, mut says) = (Names::among(judged), Sentence::default());
        for (subject, unprocessed, acks) in busy.iter().take(CONSUMERS) {
            let unprocessed = quantity(*unprocessed, "unprocessed message", "unprocessed messages");
            let mut state = names.with_kind(&[*subject]).text(" has ").text(&unprocessed);
            if *acks > 0 {
                let acks = quantity(*acks, "outstanding ack", "outstanding acks");
                state = state.text(" and ").text(&acks);
            }
            says = joined(says, &state.capitalized().text("."));
        }
        if busy.len() > CONSUMERS {
            let more = count(busy.len() - CONSUMERS, "more has", "more have");
            says = says.text(&format!(" {more} work left."));
        }
        if caught_up.is_empty() {
            return says;
        }
        let is = if caught_up.len() == 1 { " is" } else { " are" };
        let named = names.with_kind(&caught_up).capitalized();
        joined(says, &named.text(is).text(" caught up, with 0 unprocessed messages."))
    }

    /// Which of the other subjects passed, and which show too little for that.
    pub(super) fn others(&self, judged: &[Subject]) -> Sentence {
        let names = Names::among(judged);
        let (thin, passed): (Vec<&Subject>, Vec<&Subject>) = judged
            .iter()
            .filter(|it| !self.only_named.contains(it) && self.backlog(it).is_none())
            .partition(|it| self.unconfigured.contains(it) || self.consumers.contains_key(it));
        let mut says = Sentence::default();
        if !passed.is_empty() {
            says = says.text("No findings for ").then(&names.with_kind(&passed)).text(".");
        }
        if !thin.is_empty() {
            let named = names.with_kind(&thin).capitalized();
            says = joined(says, &named.text(" could be checked only in part."));
        }
        says
    }
}
