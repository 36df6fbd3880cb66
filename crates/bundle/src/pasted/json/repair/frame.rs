//! An object or a list that is being read.

use crate::pasted::json;
use crate::reading::{Node, Value};

pub(super) struct Frame {
    pub(super) node: Node,
    /// The key that waits for its value.
    pub(super) key: Option<String>,
    /// Indentation of the line on which it begins, and of its members.
    pub(super) indent: usize,
    pub(super) member_indent: Option<usize>,
    /// The number of members before its first gap.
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
        self.node.set_open(true);
    }

    pub(super) fn mark_gap(&mut self) {
        self.set_open();
        self.before_gap.get_or_insert(self.members());
    }

    /// Marks a gap in the member that is being read, which itself began before it.
    pub(super) fn mark_gap_inside(&mut self) {
        self.set_open();
        self.before_gap.get_or_insert(self.members() + 1);
    }

    fn members(&self) -> usize {
        self.node.fields().len() + self.node.items().len()
    }

    pub(super) fn drop_behind_gap(&mut self) {
        let kept = self.before_gap.unwrap_or(usize::MAX);
        match &mut self.node.value {
            Value::List { items, .. } => items.truncate(kept),
            Value::Object { fields, .. } => fields.truncate(kept),
            _ => {}
        }
    }

    /// Whether it repeats a key. Behind a gap, a repeated key shows that the text went on in another object of the
    /// same kind, so the fields there are dropped instead.
    pub(super) fn repeats_key(&mut self) -> bool {
        let repeats =
            |node: &Node| json::repeats(node.fields().iter().map(|(key, _)| key.as_str()));
        if !repeats(&self.node) {
            return false;
        }
        self.drop_behind_gap();
        repeats(&self.node)
    }
}
