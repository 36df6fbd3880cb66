//! Gives a response of `$JS.API.INFO` the shape of an item of `account_details`.

use super::{Outcome, shortened};
use crate::pasted::found::Found;
use crate::pasted::json::{Fields, View};
use crate::reading::{Document, Kind, Node, RemarkKind, Value};

/// The field of the usage, that of its limit in the response, and that of its limit in `account_details`.
const SPACES: [(&str, &str, &str); 2] = [
    ("storage", "limits.max_storage", "reserved_storage"),
    ("memory", "limits.max_memory", "reserved_memory"),
];

/// Whether an object without its `type` is such a response, as client libraries print it.
pub(super) fn is_info(fields: &Fields<'_>) -> bool {
    fields.has(&["memory", "storage", "limits"])
        && !fields.has(&["server_id"])
        && fields.inner("limits").has_any(&["max_storage", "max_streams"])
}

pub(super) fn info(view: View<'_>, found: &mut Found) -> Option<Outcome> {
    let mut account = view.tree()?;
    let tiers = account.take("tiers");
    let tiers = tiers.as_ref().map_or(&[][..], Node::fields);
    for (name, tier) in tiers {
        streams_limit(tier, &format!("Tier `{}` of the account", shortened(name)), found);
    }
    streams_limit(&account, "The account", found);
    let fullest = tiers.iter().rev().max_by(|a, b| fullness(&a.1).total_cmp(&fullness(&b.1)));
    if let Some((name, tier)) = fullest {
        for key in ["memory", "storage", "limits"] {
            account
                .set(key, tier.get(key).cloned().unwrap_or(Node::new(tier.line, Value::Unknown)));
        }
        if tiers.len() > 1 {
            let text = format!(
                "The account has {} tiers. Tier `{}` is judged, because it is closest to its limit.",
                tiers.len(),
                shortened(name)
            );
            found.remark(RemarkKind::Note, tier.line, text);
        }
    }
    if SPACES.iter().all(|(used, ..)| account.count(used).is_none()) {
        return Some(Outcome::Unusable);
    }
    for (_, limit, reserved) in SPACES {
        let node =
            account.get(limit).map_or(
                Node::new(account.line, Value::Unknown),
                |limit| match &limit.value {
                    Value::Number(number) if number.as_i64().is_some_and(i64::is_negative) => {
                        Node::new(limit.line, u64::MAX)
                    }
                    _ => limit.clone(),
                },
            );
        account.set(reserved, node);
    }
    account.take("type");
    // The response does not list the streams, which must not read as an account without any.
    if let Value::Object { open, .. } = &mut account.value {
        *open = true;
    }
    found.document(Document::of_tree(Kind::Account, "$JS.API.INFO", account));
    Some(Outcome::Read)
}

/// The greatest share of a limit that a tier uses.
fn fullness(tier: &Node) -> f64 {
    let share = |(used, limit, _): &(&str, &str, &str)| {
        Some(tier.count(used)? as f64 / tier.count(limit).filter(|limit| *limit > 0)? as f64)
    };
    SPACES.iter().filter_map(share).fold(0.0, f64::max)
}

fn streams_limit(usage: &Node, who: &str, found: &mut Found) {
    if let (Some(streams), Some(limit)) =
        (usage.count("streams"), usage.count("limits.max_streams"))
        && limit > 0
        && streams >= limit
    {
        let line = usage.get("streams").map_or(usage.line, |node| node.line);
        let text = format!(
            "{who} has reached its limit of streams: {streams} of {limit} (`max_streams`)."
        );
        found.remark(RemarkKind::Trouble, line, text);
    }
}
