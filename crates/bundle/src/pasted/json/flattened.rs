//! Finds the values that PowerShell's `ConvertTo-Json` turned into strings because they lay beyond its `-Depth`.

use crate::pasted::text::holds;
use crate::reading::{Node, Value};

/// Fields that are lists in every reply. PowerShell joins their items with spaces.
const LISTS: [&str; 14] = [
    "account_details",
    "stream_detail",
    "consumer_detail",
    "replicas",
    "subjects",
    "sources",
    "urls",
    "connect_urls",
    "routes",
    "gateways",
    "endpoints",
    "subscriptions_list",
    "connections",
    "leafs",
];

/// Fields whose text a user chooses.
const FREE_TEXTS: [&str; 7] =
    ["name", "server_name", "description", "subject", "last_error", "user", "authorized_user"];

/// Whether a document is worth a closer look. Windows PowerShell puts two spaces behind each colon.
pub(super) fn is_suspect(json: &str) -> bool {
    [
        "\"@{",
        "\"System.",
        "\":  \"",
        "_detail\": \"",
        "_detail\":\"",
        "\"replicas\": \"",
        "\"replicas\":\"",
    ]
    .iter()
    .any(|sign| holds(json, sign))
}

/// Makes flattened values unknown, and opens their containers. Returns the line of the first.
pub(super) fn forget(node: &mut Node, key: &str) -> Option<u32> {
    let mut first = None;
    match &mut node.value {
        Value::Object { fields, open } => {
            for (key, field) in fields {
                let is_lost = is_flattened(field, key)
                    || (LISTS.contains(&key.as_str()) && matches!(field.value, Value::Text(_)));
                if is_lost {
                    field.value = Value::Unknown;
                    *open = true;
                }
                let line = if is_lost { Some(field.line) } else { forget(field, key) };
                first = first.or(line);
            }
        }
        Value::List { items, open } => items.retain_mut(|item| {
            let is_lost = is_flattened(item, key);
            *open |= is_lost;
            let line = if is_lost { Some(item.line) } else { forget(item, key) };
            first = first.or(line);
            !is_lost
        }),
        _ => {}
    }
    first
}

fn is_flattened(node: &Node, key: &str) -> bool {
    let Value::Text(text) = &node.value else { return false };
    let is_object = text.starts_with("@{") && text.ends_with('}') && text.contains('=');
    let is_type = text == "System.Object[]"
        || text.starts_with("System.Collections.")
        || text.starts_with("System.Management.");
    (is_object || is_type) && !FREE_TEXTS.contains(&key)
}
