//! Declares where the value of a label or a column belongs in a document.

use super::lines::{captures, is_one_of};
use super::value::{self, Parser};
use crate::reading::{Node, Value};

/// A label of a block, or a column of a table.
#[derive(Clone, Copy)]
pub(super) struct Field {
    /// Its names in all releases, separated by `|`. The first one identifies it.
    pub(super) names: &'static str,
    read: Read,
    pub(super) absent: Absent,
    pub(super) occurs: Occurs,
    /// Only the tool prints this label, so it identifies a block without a heading.
    pub(super) is_telling: bool,
}

/// A pattern with `{}`, and the path and the parser of each part. An empty path drops the part.
pub(super) type Form = (&'static str, &'static [(&'static str, Parser)]);

#[derive(Clone, Copy)]
enum Read {
    Skip,
    At(&'static str, Parser),
    Words(&'static str),
    Forms(&'static [Form]),
    With(fn(&mut Node, &str, u32) -> Option<()>),
}

/// What it means if a complete block lacks a label.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Absent {
    /// The release does not print it.
    Unknown,
    /// The block is not complete after all.
    Required,
    /// Its value is zero.
    Zero,
    /// Its value is zero if the block has this other label or title, which shows that the release would print it.
    ZeroWith(&'static str),
    /// It has this printed value.
    Implied(&'static str),
}

/// How a label occurs in its section.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Occurs {
    Once,
    /// Once, and a complete block may end with it.
    Last,
    Repeatedly,
    /// Possibly repeatedly, and with more values on lines without a label.
    Continued,
}

const fn field(names: &'static str, read: Read) -> Field {
    Field { names, read, absent: Absent::Unknown, occurs: Occurs::Once, is_telling: false }
}

/// A value that goes to one path.
pub(super) const fn at(names: &'static str, path: &'static str, parser: Parser) -> Field {
    field(names, Read::At(path, parser))
}

/// A list of words that goes to one path.
pub(super) const fn words(names: &'static str, path: &'static str) -> Field {
    field(names, Read::Words(path))
}

/// A value of several parts, in the first of these forms that fits.
pub(super) const fn forms(names: &'static str, forms: &'static [Form]) -> Field {
    field(names, Read::Forms(forms))
}

/// A value that a function puts into the document.
pub(super) const fn with(
    names: &'static str,
    read: fn(&mut Node, &str, u32) -> Option<()>,
) -> Field {
    field(names, Read::With(read))
}

/// A label that is known, and that no path takes.
pub(super) const fn known(names: &'static str) -> Field {
    field(names, Read::Skip)
}

impl Field {
    pub(super) const fn required(self) -> Self {
        Self { absent: Absent::Required, ..self }
    }

    pub(super) const fn or_zero(self) -> Self {
        Self { absent: Absent::Zero, ..self }
    }

    pub(super) const fn or_zero_with(self, witness: &'static str) -> Self {
        Self { absent: Absent::ZeroWith(witness), ..self }
    }

    pub(super) const fn or(self, printed: &'static str) -> Self {
        Self { absent: Absent::Implied(printed), ..self }
    }

    pub(super) const fn last(self) -> Self {
        Self { occurs: Occurs::Last, ..self }
    }

    pub(super) const fn repeated(self) -> Self {
        Self { occurs: Occurs::Repeatedly, ..self }
    }

    pub(super) const fn continued(self) -> Self {
        Self { occurs: Occurs::Continued, ..self }
    }

    pub(super) const fn telling(self) -> Self {
        Self { is_telling: true, ..self }
    }

    pub(super) fn name(&self) -> &'static str {
        self.names.split('|').next().unwrap_or_default()
    }

    pub(super) fn is_named(&self, name: &str) -> bool {
        is_one_of(self.names, name)
    }

    /// Puts a printed value into a document. `None` if it cannot be parsed.
    pub(super) fn apply(&self, node: &mut Node, text: &str, line: u32) -> Option<()> {
        match self.read {
            Read::Skip => {}
            Read::At(path, parser) => put(node, path, line, parser(text)?),
            Read::Words(path) => node.set(path, value::words(text, line)?),
            Read::With(read) => read(node, text, line)?,
            Read::Forms(forms) => {
                let values = forms.iter().find_map(|(pattern, parts)| {
                    let printed = captures(pattern, text)?;
                    let parts = parts.iter().zip(printed);
                    parts
                        .map(|((path, parser), text)| Some((*path, parser(text)?)))
                        .collect::<Option<Vec<_>>>()
                })?;
                for (path, value) in values.into_iter().filter(|(path, _)| !path.is_empty()) {
                    put(node, path, line, value);
                }
            }
        }
        Some(())
    }

    /// Says in a closed document that the value was not shown.
    pub(super) fn mark_unknown(&self, node: &mut Node) {
        let path = match self.read {
            Read::At(path, _) | Read::Words(path) => path,
            Read::Forms([(_, parts), ..]) => {
                parts.iter().map(|part| part.0).find(|path| !path.is_empty()).unwrap_or_default()
            }
            _ => "",
        };
        if !path.is_empty() && node.get(path).is_none() {
            put(node, path, node.line, Value::Unknown);
        }
    }
}

/// Sets a value that was read from a line.
pub(super) fn put(node: &mut Node, path: &str, line: u32, value: impl Into<Value>) {
    node.set(path, Node::new(line, value));
}

/// Appends to the list at a path, which is made if it is missing.
pub(super) fn push(node: &mut Node, path: &str, item: Node) {
    if let Some(Node { value: Value::List { items, .. }, .. }) = node.get_mut(path) {
        items.push(item);
    } else {
        node.set(path, Node::list(item.line, vec![item], node.is_open()));
    }
}

/// Says whether the object or list at a path may have had more in it.
pub(super) fn set_open(node: &mut Node, path: &str, is_open: bool) {
    if let Some(inner) = node.get_mut(path) {
        inner.set_open(is_open);
    }
}
