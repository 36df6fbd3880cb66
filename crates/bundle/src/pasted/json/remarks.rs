//! Says what is missing from a repaired document, and where.

use super::repair::{Exceeded, MAX_VALUES, Repaired};
use crate::pasted::found::Found;
use crate::pasted::limits::{MAX_DEPTH, MAX_TREE};
use crate::reading::RemarkKind;

pub(super) fn limit(limit: Exceeded, line: u32, found: &mut Found) {
    let text = match limit {
        Exceeded::Size => format!(
            "Damaged JSON is read only up to {} MiB and {MAX_VALUES} values.",
            MAX_TREE >> 20
        ),
        Exceeded::Depth => format!("Damaged JSON is read only to a depth of {MAX_DEPTH} levels."),
    };
    found.remark(RemarkKind::Limit, line, text);
}

/// Remarks on the JSON that gave the last document.
pub(super) fn damage(repaired: &Repaired, is_headless: bool, found: &mut Found) {
    let Some(source) = found.reading.documents.last().map(|document| document.source) else {
        return;
    };
    let mut partial = |line, what: &str| {
        let text = format!("The JSON of `{source}` {what}; the missing values are unknown.");
        found.remark(RemarkKind::Partial, line, text);
    };
    if is_headless {
        partial(repaired.node.line, "is a fragment that begins here");
    }
    match repaired.gaps {
        Some((line, 1)) => partial(line, "has a part left out here"),
        Some((line, places)) => {
            partial(line, &format!("has parts left out in {places} places, first here"));
        }
        None => {}
    }
    if let Some(line) = repaired.cut_at {
        partial(line, "is cut off here");
    }
}

pub(super) fn flattened(line: u32, found: &mut Found) {
    let text = "PowerShell's `ConvertTo-Json` replaced nested values with strings, so they are \
                unknown. Save the reply with `curl.exe -o FILE URL`, or add `-Depth 100`.";
    found.remark(RemarkKind::Partial, line, text);
}

pub(super) fn cut_list(line: u32, found: &mut Found) {
    let text = "The list is cut off or elided after this item; the missing items are unknown.";
    found.remark(RemarkKind::Partial, line, text);
}

pub(super) fn cut_start(line: u32, found: &mut Found) {
    let text = "The beginning of this JSON is missing; only the items that are whole are read.";
    found.remark(RemarkKind::Partial, line, text);
}

pub(super) fn unusable(line: u32, found: &mut Found) {
    let text = "This looks like a part of a NATS reply, but too little of it is there to read it. \
                Save the whole reply, for example with `curl -o varz.json http://HOST:8222/varz` \
                or `nats stream info STREAM --json`.";
    found.remark(RemarkKind::Unreadable, line, text);
}
