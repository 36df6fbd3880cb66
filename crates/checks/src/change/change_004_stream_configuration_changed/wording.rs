//! What the finding says of a stream that changed.

use nats_hindsight_model::rows::tables::stream;
use nats_hindsight_model::rows::{Cell, Declared, Type};

use super::{Change, takes_away};
use crate::report::{Amount, Sentence};
use crate::verdict::{Claim, Command, Phrase, Unit, Verb};
use crate::words;

/// Most settings in the claim, and one more if it is the last.
const SHOWN: usize = 2;

const SIZES: [&Declared; 2] = [stream::MAX_BYTES.declared(), stream::MAX_MSG_SIZE.declared()];

const DURATIONS: [&Declared; 4] = [
    stream::MAX_AGE.declared(),
    stream::DUPLICATE_WINDOW.declared(),
    stream::CONSUMER_INACTIVE.declared(),
    stream::MARKER_TTL.declared(),
];

/// The claim and the summary for a stream that was recreated.
pub(super) fn recreated() -> (Claim, String) {
    let step = Phrase::from("find out which application or user recreated ").subject();
    let claim = claim("deleted and recreated", step)
        .then("if the previous messages are needed, restore them from a backup");
    (claim, "the stream was deleted and recreated under the same name".to_owned())
}

/// The same for changed settings. Those that remove messages or replicas come first.
pub(super) fn changed(changes: &[Change<'_>]) -> (Claim, String) {
    let (mut changes, others): (Vec<_>, Vec<_>) = changes.iter().copied().partition(takes_away);
    changes.extend(others);
    let list = |most| Sentence::default().list(&changes, most, add_change);
    let step = Phrase::from("check that the update of ").subject().text(" was intended");
    let claim = claim("reconfigured", step).detail(Phrase::default().sentence(&list(SHOWN)));
    (claim, format!("the stream configuration changed: {}", list(changes.len())))
}

fn claim(what: &str, step: Phrase) -> Claim {
    Claim::new(Verb::WAS, what, step).run(Command::new("nats stream info {stream}"))
}

/// Adds `max_age from unlimited to 1 day`.
fn add_change(all: Sentence, (column, old, new): &Change<'_>) -> Sentence {
    let all = all.text(column.path.strip_prefix("config.").unwrap_or(column.path));
    match (value(column, old), value(column, new)) {
        // Rounding or a shortened list may hide the difference.
        (Some(old), Some(new)) if old != new => {
            all.text(" from ").then(&old).text(" to ").then(&new)
        }
        _ => all,
    }
}

/// A value with its unit; `None` if it is too long for a sentence.
fn value(column: &'static Declared, cell: &Cell) -> Option<Sentence> {
    let is = |columns: &[&Declared]| columns.iter().any(|one| std::ptr::eq(*one, column));
    let words = match cell {
        Cell::Signed(..0) => "unlimited".to_owned(),
        Cell::Absent | Cell::Unsigned(0) if is(&[stream::MAX_AGE.declared()]) => {
            "unlimited".to_owned()
        }
        Cell::Unsigned(size) if is(&SIZES) => words::bytes(*size),
        Cell::Unsigned(time) if is(&DURATIONS) => Unit::Nanoseconds.words(Amount(*time as f64)),
        Cell::Unsigned(number) => words::number(*number),
        Cell::Flag(flag) => flag.to_string(),
        Cell::Absent if column.of == Type::Flag => false.to_string(),
        Cell::Labels(_) => return None,
        _ if cell.is_empty() => "none".to_owned(),
        Cell::Text(text) => return Some(Sentence::default().name(text)),
        Cell::Names(names) => return Some(Sentence::from("[").names(names, 3).text("]")),
        _ => return None,
    };
    Some(words.into())
}

#[cfg(test)]
mod tests {
    use super::{Cell, changed, stream};

    #[test]
    fn values_have_units_and_lowered_limits_come_first() {
        let (day, gibibyte) = (Cell::Unsigned(86_400_000_000_000), Cell::Unsigned(1 << 30));
        let (_, summary) = changed(&[
            (stream::MAX_BYTES.declared(), &gibibyte, &Cell::Signed(-1)),
            (stream::SEALED.declared(), &Cell::Absent, &Cell::Flag(true)),
            (stream::MAX_AGE.declared(), &Cell::Unsigned(0), &day),
        ]);
        assert_eq!(
            summary,
            "the stream configuration changed: max_age from unlimited to 1 day, \
             max_bytes from 1 GiB to unlimited and sealed from false to true"
        );
    }
}
