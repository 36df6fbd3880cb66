//! Decides what an object is, by its keys, and turns it into documents and remarks.

mod account;
mod fragment;
mod jetstream;
mod reply;

pub(super) use fragment::{TELLING, field_of};

use nats_hindsight_snapshot::secrets::{Content, quotable};

use super::found::Found;
use super::json::{self, Fields, View};
use super::{embedded, others};
use crate::quoted::Quote;
use crate::reading::{Document, Kind, Node, Other, RemarkKind};

/// Most levels of objects and lists around a reply that are searched.
const MAX_WRAPPERS: usize = 6;

/// What became of an object, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    /// It is not from NATS.
    Foreign,
    /// It looks like a part of a reply, and gave nothing.
    Unusable,
    /// A remark or an entry of `others` accounts for it.
    Named,
    /// It gave documents.
    Read,
}

/// Where an object stands.
#[derive(Clone, Copy)]
pub(super) struct Context {
    /// Levels of objects and lists around it.
    depth: usize,
    /// Levels of strings around it.
    escapes: usize,
    /// Whether its beginning is missing.
    is_headless: bool,
    /// Whether its place makes it likely to be a reply, which those with few or common keys need.
    is_expected: bool,
}

impl Context {
    pub(super) fn outermost(escapes: usize, is_headless: bool) -> Self {
        Self { depth: 0, escapes, is_headless, is_expected: true }
    }
}

pub(super) fn tree(node: &Node, context: Context, found: &mut Found) -> Outcome {
    let view = View::Tree(node);
    object(view, &view.fields(), context, found)
}

pub(super) fn object(
    view: View<'_>,
    fields: &Fields<'_>,
    context: Context,
    found: &mut Found,
) -> Outcome {
    if fields.repeats_key() {
        return repeated_key(fields, view.line(), found);
    }
    let known = reply::envelope(view, fields, found)
        .or_else(|| jetstream::read(view, fields, context, found))
        .or_else(|| reply::bare(view, fields, context, found))
        .or_else(|| {
            found.other(others::of_object(fields)?);
            Some(Outcome::Named)
        })
        .or_else(|| fragment::read(view, fields, context, found));
    if let Some(outcome) = known {
        return outcome;
    }
    let mut outcome = Outcome::Foreign;
    for (key, value) in &fields.0 {
        let is_named = ["health", "varz", "jsz", "connz", "routez", "data", "connection_info"]
            .iter()
            .any(|name| key.contains(name));
        let is_expected = is_named
            || (context.depth == 0 && fields.0.iter().take(8).all(|(_, value)| value.is_object()));
        let inner = Context { is_headless: false, is_expected, ..context };
        outcome = outcome.max(wrapped(*value, inner, found));
    }
    if outcome == Outcome::Foreign && context.depth == 0 {
        if fragment::looks_like_nats(fields) || (view.is_open() && fields.has(&["server_id"])) {
            return Outcome::Unusable;
        }
        if !view.is_open() {
            found.other(Other::Json);
        }
    }
    outcome
}

/// Searches a value of an object that is not itself a reply.
fn wrapped(value: View<'_>, context: Context, found: &mut Found) -> Outcome {
    let context = Context { depth: context.depth + 1, ..context };
    let mut outcome = Outcome::Foreign;
    if context.depth > MAX_WRAPPERS || found.is_full() {
        return outcome;
    }
    if value.is_object() {
        outcome = object(value, &value.fields(), context, found);
    } else if value.is_list() {
        value.all_items(|item| {
            outcome = outcome.max(wrapped(item, context, found));
            true
        });
    } else if let Some(text) = value.text() {
        let before = found.count();
        if text.contains('{') && text.contains("\":") {
            json::unescape(&text, value.line(), context.escapes, found);
        }
        if embedded::read(&text, value.line(), found) {
            outcome = Outcome::Named;
        }
        if found.count() > before {
            outcome = Outcome::Read;
        }
    }
    outcome
}

/// Refuses an object that repeats a key, because readers would disagree on its value.
pub(super) fn repeated_key(fields: &Fields<'_>, line: u32, found: &mut Found) -> Outcome {
    if !fragment::looks_like_nats(fields)
        && reply::endpoint(fields, true).is_none()
        && !fields.has(&["server", "data"])
    {
        found.other(Other::Json);
        return Outcome::Foreign;
    }
    found.remark(
        RemarkKind::Unreadable,
        line,
        "The reply repeats a key, so its values are ambiguous and it is not read.",
    );
    Outcome::Named
}

fn add(kind: Kind, source: &'static str, view: View<'_>, found: &mut Found) -> Outcome {
    found.document(Document { kind, source, line: view.line(), body: view.body(), poll: None });
    Outcome::Read
}

fn note(view: View<'_>, text: &str, found: &mut Found) -> Outcome {
    found.remark(RemarkKind::Note, view.line(), text);
    Outcome::Named
}

/// Reports the `error` of an API response or of an envelope, if there is one.
fn error(view: Option<View<'_>>, who: &str, found: &mut Found) -> Option<Outcome> {
    let view = view.filter(|error| error.is_object())?;
    let error = view.fields();
    if let Some(code) = error.get("err_code").and_then(|it| u16::try_from(it.count()?).ok())
        && code > 10_000
    {
        let text = shortened(&error.text("description").unwrap_or_default());
        found.refusal(Quote { text, code: Some(code), line: view.line(), ..Quote::default() });
        return Some(Outcome::Named);
    }
    let description = error
        .text("description")
        .map_or_else(String::new, |text| format!(": {}", shortened(&text)));
    let code = ["err_code", "code"]
        .iter()
        .find_map(|key| Some(format!(" (`{key}` {})", error.get(key)?.count()?)));
    let text = format!("{who} returned an error{description}{}.", code.unwrap_or_default());
    found.remark(RemarkKind::Trouble, view.line(), text);
    Some(Outcome::Named)
}

/// A name or a description from a reply, without secrets and at a length that fits into a sentence.
fn shortened(text: &str) -> String {
    const MAX: usize = 200;
    let text = quotable(Content::Text, text);
    let end = text.floor_char_boundary(MAX);
    format!("{}{}", &text[..end], if end < text.len() { "…" } else { "" })
}
