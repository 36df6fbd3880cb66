//! How much of a text is read.

/// Most bytes of JSON that become a tree, which takes about ten times as much memory.
pub const MAX_TREE: usize = 32 << 20;

/// Most levels of objects and lists in a tree.
pub const MAX_DEPTH: usize = 64;

/// Most remarks about one text. One more says that there were too many.
pub const MAX_REMARKS: usize = 1000;
