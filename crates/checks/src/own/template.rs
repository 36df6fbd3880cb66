//! The texts of a declaration, with placeholders for the names and columns of a row.

use nats_hindsight_model::rows::{Cell, TableKind};
use nats_hindsight_verdict::suggest;

use super::shown;
use super::table::{Column, Table};
use crate::report::{Phrase, Subject};

/// The row that a finding is about.
#[derive(Clone, Copy)]
pub(super) struct About<'a> {
    pub(super) subject: &'a Subject,
    /// The value of a column, if it is known.
    pub(super) cell: &'a dyn Fn(Column) -> Option<Cell>,
}

#[derive(Clone, Debug)]
pub(super) enum Part {
    Text(String),
    /// `{}`.
    Subject,
    /// A name of the subject, such as `{stream}`.
    Name(&'static str),
    Column(Column),
}

/// Reads the placeholders of one table, and remembers what it met.
pub(super) struct Placeholders {
    pub(super) table: Table,
    /// The columns that the texts show.
    pub(super) columns: Vec<Column>,
    /// Whether a text has a placeholder other than `{}`.
    pub(super) has_named: bool,
    /// What is wrong with the first word in braces that is no placeholder. It stays text.
    pub(super) unknown: Option<String>,
}

impl Placeholders {
    pub(super) const fn of(table: Table) -> Self {
        Self { table, columns: Vec::new(), has_named: false, unknown: None }
    }

    /// Other braces, as in JSON, `${HOME}` or `{{name}}`, are text.
    pub(super) fn read(&mut self, text: &str) -> Vec<Part> {
        let (mut parts, mut done) = (Vec::new(), 0);
        for (open, _) in text.match_indices('{') {
            let rest = &text[open + 1..];
            let after = rest.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
            let key = &rest[..rest.len() - after.len()];
            let is_foreign =
                text[..open].ends_with(['$', '{']) || key.starts_with(|c: char| c.is_ascii_digit());
            if !after.starts_with('}') || is_foreign {
                continue;
            }
            let Some(part) = self.part(key) else { continue };
            parts.extend((open > done).then(|| Part::Text(text[done..open].to_owned())));
            parts.push(part);
            done = text.len() - after.len() + 1;
        }
        parts.extend((text.len() > done).then(|| Part::Text(text[done..].to_owned())));
        parts
    }

    fn part(&mut self, key: &str) -> Option<Part> {
        if key.is_empty() {
            return Some(Part::Subject);
        }
        let name = names(self.table).iter().find(|name| **name == key);
        let column =
            self.table.columns().into_iter().find(|column| column.name().to_lowercase() == key);
        let part = match (name, column) {
            (Some(name), _) => Part::Name(name),
            (None, Some(column)) => {
                self.columns.push(column);
                Part::Column(column)
            }
            (None, None) => {
                self.unknown = self.unknown.take().or_else(|| Some(self.refusal(key)));
                return None;
            }
        };
        self.has_named = true;
        Some(part)
    }

    fn refusal(&self, key: &str) -> String {
        let names = names(self.table);
        let columns = self.table.columns().into_iter().map(|column| column.name().to_lowercase());
        let all: Vec<String> = names.iter().map(|name| (*name).to_owned()).chain(columns).collect();
        let near = suggest::nearest(key, all.iter().map(|known| (known, known.as_str())));
        let near = near.map(|near| format!(" (did you mean `{{{near}}}`?)")).unwrap_or_default();
        format!(
            "`{{{key}}}` is not a placeholder{near}; the table {} has {{{}}} and its columns",
            self.table.name(),
            names.join("}, {"),
        )
    }
}

/// The names that the subjects of a table have.
const fn names(table: Table) -> &'static [&'static str] {
    match table {
        Table::Replies(TableKind::Streams) => {
            &["stream", "account", "account_id", "cluster", "domain"]
        }
        Table::Replies(TableKind::Consumers) => {
            &["consumer", "stream", "account", "account_id", "cluster", "domain"]
        }
        Table::Replies(TableKind::AccountDetails) => &["account", "account_id"],
        Table::Replies(TableKind::Leafs) => &["leaf"],
        Table::Replies(TableKind::JetStream) => &["domain"],
        _ => &["server", "cluster"],
    }
}

impl Part {
    /// The value as an argument of a command: a number has no unit there. `None` if there is none.
    pub(super) fn argument(&self, about: About<'_>) -> Option<String> {
        let name = |key| about.subject.named(key).map(str::to_owned);
        match self {
            Self::Text(text) => Some(text.clone()),
            Self::Subject => match about.subject {
                // The `nats` tool knows an account by its id.
                Subject::Account { .. } => name("account_id"),
                Subject::Consumer { .. } => name("consumer"),
                Subject::MetaGroup { .. } => name("domain"),
                other => Some(other.short_name().to_owned()),
            },
            Self::Name(key) => name(key),
            Self::Column(column) => shown::argument(&(about.cell)(*column)?),
        }
    }
}

/// Adds parts to a sentence. The engine writes the first `{}` with its kind, as in `stream ORDERS`, unless the
/// text has that word already or `is_named` says that the sentence has its subject.
pub(super) fn add(
    mut phrase: Phrase,
    parts: &[Part],
    about: About<'_>,
    is_named: &mut bool,
) -> Phrase {
    let mut before = "";
    for part in parts {
        phrase = match part {
            Part::Text(text) => {
                before = text;
                phrase.text(text)
            }
            Part::Subject if *is_named || before.trim_end().ends_with(about.subject.kind()) => {
                phrase.name(about.subject.short_name())
            }
            Part::Subject => {
                *is_named = true;
                phrase.subject()
            }
            Part::Name(key) => match about.subject.named(key) {
                Some(name) => phrase.name(name),
                None => phrase.text("(none)"),
            },
            Part::Column(column) => shown::add(phrase, *column, (about.cell)(*column).as_ref()),
        };
    }
    phrase
}
