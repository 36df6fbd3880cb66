//! An object or a list that is being read.

use crate::pasted::{Node, Value};

pub(super) struct Frame {
    pub(super) node: Node,
    /// The key that waits for its value.
    pub(super) key: Option<String>,
    /// Indentation of the line on which it begins, and of its members.
    pub(super) indent: usize,
    pub(super) member_indent: Option<usize>,
    /// The number of fields before its first gap.
    before_gap: Option<usize>,
}

impl Frame {
    pub(super) fn new(bracket: u8, line: u32, indent: usize) -> Self {
        let node = if bracket == b'[' {
            Node::list(line, Vec::new(), false)
        } else {
            Node::object(line, false)
        };
        Self { node, key: None, indent, member_indent: None, before_gap: None }
    }

    pub(super) fn is_list(&self) -> bool {
        matches!(self.node.value, Value::List { .. })
    }

    pub(super) fn set_open(&mut self) {
        if let Value::List { open, .. } | Value::Object { open, .. } = &mut self.node.value {
            *open = true;
        }
    }

    pub(super) fn mark_gap(&mut self) {
        self.set_open();
        self.before_gap.get_or_insert(self.node.fields().len());
    }

    /// Whether it repeats a key. Behind a gap, a repeated key shows that the text went on in another object of the
    /// same kind, so the fields there are dropped instead.
    pub(super) fn repeats_key(&mut self) -> bool {
        let Value::Object { fields, .. } = &mut self.node.value else { return false };
        let repeats =
            |fields: &[(String, Node)]| super::repeats(fields.iter().map(|(key, _)| key.as_str()));
        if !repeats(fields) {
            return false;
        }
        fields.truncate(self.before_gap.unwrap_or(fields.len()));
        repeats(fields)
    }
}
