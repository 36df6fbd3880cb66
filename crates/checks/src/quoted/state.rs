//! Narrows the meaning of an error by the state that the input shows beside it.

use nats_hindsight_messages::Explanation;
use nats_hindsight_verdict::quoted::{ErrorFinding, State, Store};

use crate::kit::Storage;
use crate::verdict::{Claim, Command, Phrase, Verb};
use crate::words::{bytes, quantity};

/// The storage that a request was refused for.
pub(super) fn lacking_storage(explanation: &Explanation<'_, '_>) -> Option<Storage> {
    let has_code = |code| explanation.matches().any(|it| it.entry.codes.contains(&code));
    if has_code(10_028) {
        Some(Storage::Memory)
    } else if has_code(10_047) || explanation.text.contains("insufficient storage") {
        Some(Storage::File)
    } else {
        None
    }
}

/// `words` is what the finding says so far.
pub(super) fn narrow(
    mut found: ErrorFinding,
    explanation: &Explanation<'_, '_>,
    words: Phrase,
    state: &State,
) -> ErrorFinding {
    let entry = explanation.advice();
    let reserved = match lacking_storage(explanation) {
        Some(Storage::Memory) => fullest(&state.memory_stores, "max_memory_store"),
        // Older servers give no reason why they found no place for a stream.
        None if !entry.codes.contains(&10_005) => None,
        _ => fullest(&state.file_stores, "max_file_store"),
    };
    if let Some(reserved) = reserved {
        found.claim = found.claim.saying(words.text("; ").then(&reserved));
    }
    if entry.name == "no_message_received" { empty_pull(found, state) } else { found }
}

/// The server with the least room. Placement counts what is reserved or what is used, whichever is more.
fn fullest(stores: &[Store], option: &str) -> Option<Phrase> {
    let taken = |store: &Store| store.reserved.max(store.used);
    let store = stores.iter().min_by_key(|it| (it.limit.saturating_sub(taken(it)), &it.server))?;
    let alike = stores.iter().filter(|it| it.limit == store.limit && taken(it) == taken(store));
    let servers = match alike.count() {
        1 => Phrase::default().name(&store.server),
        count => format!("each of {count} servers").into(),
    };
    let how = if store.reserved >= store.used { "reserved" } else { "used" };
    let words =
        format!("{} of {} ({option}) is {how} on ", bytes(taken(store)), bytes(store.limit));
    Some(Phrase::from(words).then(&servers))
}

fn empty_pull(mut found: ErrorFinding, state: &State) -> ErrorFinding {
    let consumer = match state.consumers.as_slice() {
        [only] if found.subject.account().is_none() => Some(only),
        all => all.iter().find(|it| it.subject == found.subject),
    };
    let Some(consumer) = consumer else { return found };
    let values = &consumer.values;
    let opening = Phrase::from("no message was received from ").subject();
    let outstanding = values.ack_pending.unwrap_or(0);
    let limit = values.max_ack_pending.and_then(|it| u64::try_from(it).ok());
    if limit.is_some_and(|limit| outstanding >= limit) {
        let why = format!(
            ", which is at max_ack_pending with {}",
            quantity(outstanding, "outstanding ack", "outstanding acks")
        );
        found.claim = Claim::new(
            Verb::CLAUSE,
            opening.text(&why),
            "check that its clients acknowledge their messages",
        )
        .run(Command::new("nats consumer info {stream} {consumer}"));
    } else if values.unprocessed == Some(0) {
        let step = "if you expect messages, compare the subjects in the stream with the consumer's filter and deliver policy";
        found.claim = Claim::new(
            Verb::CLAUSE,
            opening.text(", which has nothing to deliver: 0 unprocessed messages"),
            step,
        )
        .run(Command::new("nats stream subjects {stream}"));
    } else {
        return found;
    }
    found.subject = consumer.subject.clone();
    found
}
