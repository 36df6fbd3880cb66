//! Finds the parts that all shapes of a document have in common.

use nats_hindsight_bundle::pasted::Node;

/// A document without its envelope.
pub(super) fn content(tree: &Node) -> &Node {
    let inner = || tree.get("data").or_else(|| tree.get("statsz"));
    tree.get("server").and_then(|_| inner()).unwrap_or(tree)
}

/// The name of a stream in its document.
pub(super) fn stream_name(stream: &Node) -> Option<&str> {
    stream.text("name").or_else(|| stream.text("config.name"))
}

/// The items of the list at a path.
pub(super) fn items<'a>(node: &'a Node, path: &str) -> &'a [Node] {
    node.get(path).map_or(&[], Node::items)
}

/// The id of an account, or its name.
pub(super) fn account_id(account: &Node) -> Option<&str> {
    account.text("id").or_else(|| account.text("name"))
}
