//! The value of a column in a sentence or in a command.

use nats_hindsight_model::rows::{Cell, ColumnUnit};

use super::table::Column;
use crate::report::{Amount, Phrase, Unit, rfc3339};
use crate::words;

/// Adds a value with its unit. Texts from the recording are names.
pub(super) fn add(phrase: Phrase, column: Column, cell: Option<&Cell>) -> Phrase {
    let amount = |number: f64| unit(column).words(Amount(number));
    match cell {
        None | Some(Cell::Absent | Cell::Other) => phrase.text("(unknown)"),
        Some(Cell::Text(text)) if text.is_empty() => phrase.text("(none)"),
        Some(Cell::Names(names)) if names.is_empty() => phrase.text("(none)"),
        Some(Cell::Labels(labels)) if labels.is_empty() => phrase.text("(none)"),
        Some(Cell::Text(text)) => phrase.name(text),
        Some(Cell::Names(names)) => phrase.names(names),
        Some(Cell::Labels(labels)) => {
            let all = labels.iter().map(|(name, text)| format!("{name}={text}"));
            phrase.names(&all.collect::<Vec<_>>())
        }
        Some(Cell::Block) => phrase.text("true"),
        Some(Cell::Flag(flag)) => phrase.text(&flag.to_string()),
        Some(Cell::Time(time)) => {
            phrase.text(words::second(&words::clock(&rfc3339(*time)))).text(" UTC")
        }
        Some(Cell::Unsigned(number)) => phrase.text(&amount(*number as f64)),
        Some(Cell::Float(number)) => phrase.text(&amount(*number)),
        // -1 stands for no limit, and not for an amount.
        Some(Cell::Signed(number)) => phrase.text(&number.to_string()),
    }
}

/// A single value as the server reports it.
pub(super) fn argument(cell: &Cell) -> Option<String> {
    match cell {
        Cell::Text(text) if !text.is_empty() => Some(text.to_string()),
        Cell::Flag(flag) => Some(flag.to_string()),
        Cell::Time(time) => Some(rfc3339(*time)),
        Cell::Unsigned(number) => Some(number.to_string()),
        Cell::Signed(number) => Some(number.to_string()),
        Cell::Float(number) => Some(number.to_string()),
        _ => None,
    }
}

const fn unit(column: Column) -> Unit {
    match column.unit() {
        ColumnUnit::Count => Unit::Count,
        ColumnUnit::Bytes => Unit::Bytes,
        ColumnUnit::Nanoseconds => Unit::Nanoseconds,
        ColumnUnit::Percent => Unit::Percent,
    }
}

#[cfg(test)]
mod tests {
    use nats_hindsight_model::rows::TableKind::{Consumers, Servers, Streams};
    use nats_hindsight_model::rows::tables::columns;

    use super::{Column, Unit, unit};

    #[test]
    fn columns_have_their_units() {
        for (table, names, wanted) in [
            (Streams, "bytes max_bytes max_msg_size", Unit::Bytes),
            (Streams, "max_age duplicate_window mirror_active", Unit::Nanoseconds),
            (Streams, "messages max_msgs replicas", Unit::Count),
            (Servers, "memory memory_limit max_pending js_storage js_max_memory", Unit::Bytes),
            (Servers, "cpu", Unit::Percent),
            (Servers, "disk_wait_time disk_longest_wait", Unit::Nanoseconds),
            (Consumers, "pending max_ack_pending", Unit::Count),
        ] {
            for name in names.split(' ') {
                let column = columns(table).iter().find(|one| one.name.eq_ignore_ascii_case(name));
                assert_eq!(unit(Column::Reply(column.unwrap())), wanted, "{name}");
            }
        }
    }
}
