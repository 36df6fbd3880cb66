//! Files, flags and environments that the server cannot read.

use nats_hindsight_model::conf::{Flaw, FlawKind, Form, HoleKind, MemoryLimit};
use nats_hindsight_verdict::configured::ConfigFinding;

use super::cannot_start;
use crate::configured::one_server::{OneServer, key_in_words, step_at};
use crate::report::Severity;
use crate::verdict::{Claim, Verb};

/// The last release line that the table of keys describes.
const NEWEST_KNOWN: (u64, u64) = (2, 15);

struct LoadError {
    kind: &'static str,
    reason: String,
    remedy: String,
}

pub(super) fn findings(one: &OneServer<'_>) -> Vec<ConfigFinding> {
    one.config
        .flaws
        .iter()
        .filter_map(|flaw| finding(one, flaw))
        .chain(go_memory_limit(one))
        .collect()
}

fn finding(one: &OneServer<'_>, flaw: &Flaw) -> Option<ConfigFinding> {
    let is_unknown_name =
        matches!(flaw.kind, FlawKind::UnknownKey { .. } | FlawKind::UnknownFlag { .. });
    if is_unknown_name && one.release_line() > Some(NEWEST_KNOWN) {
        return None;
    }
    let LoadError { kind, reason, mut remedy } = describe(flaw)?;
    let needs_size =
        matches!(&flaw.kind, FlawKind::WrongType { expected } if expected.contains("size"));
    if needs_size && one.config.form == Form::HelmValues {
        "write a whole size such as << 8MB >>, because the chart quotes all other strings"
            .clone_into(&mut remedy);
    }
    let step = step_at(&flaw.place, &remedy);
    let config = one.config;
    let is_pasted = config.form == Form::Pasted;
    let is_excerpt = is_pasted || config.is_fragment;
    let is_edited = is_excerpt || config.holes.iter().any(|it| it.kind == HoleKind::Placeholder);
    // Cutting, pasting and blanking break the syntax and add stray words, but do not misspell a key.
    let may_be_damage = match flaw.kind {
        _ if kind == "encoding" => is_pasted,
        FlawKind::Syntax { .. } | FlawKind::UnknownKey { nearest: None } => is_edited,
        _ => false,
    };
    let found = if may_be_damage {
        let step = step_at(
            &flaw.place,
            "compare the text with the file that the server loads, and analyze that file",
        );
        let claim = Claim::new(Verb::HAVE, "a configuration that could only be read in part", step)
            .detail(reason.clone())
            .in_part("the text may be an excerpt or a template, or may have been changed when it was copied");
        one.server.finding("unreadable_excerpt", Severity::Info, claim)
    } else if is_excerpt
        && matches!(flaw.kind, FlawKind::UnknownKey { .. } | FlawKind::WrongType { .. })
    {
        let claim = Claim::new(Verb::HAVE, format!("a configuration in which {reason}"), step)
            .concluded("the server refuses this text, but it may be an excerpt that belongs in another block");
        one.server.finding(kind, Severity::Warning, claim)
    } else {
        one.server.finding(kind, Severity::Critical, cannot_start(&reason.clone().into(), step))
    };
    Some(found.key(reason.clone()).cite_line("error", reason, &flaw.place))
}

/// An unknown key or flag is never named, because it may be a part of a password.
fn describe(flaw: &Flaw) -> Option<LoadError> {
    const SAVE: &str = "save the file as UTF-8 without a byte order mark";
    let error = |kind, reason: &str, remedy: &str| LoadError {
        kind,
        reason: reason.to_owned(),
        remedy: remedy.to_owned(),
    };
    let key = key_in_words(&flaw.key);
    let block = if flaw.key.is_empty() { "the top level" } else { &key };
    Some(match &flaw.kind {
        FlawKind::ByteOrderMark => {
            error("encoding", "a byte order mark (BOM) becomes a part of the first key", SAVE)
        }
        FlawKind::Utf16 => error("encoding", "the file is in UTF-16", SAVE),
        FlawKind::Syntax { problem, .. } if problem.contains("UTF-") => {
            error("encoding", "the file is not in UTF-8", SAVE)
        }
        FlawKind::Syntax { column, problem } => error(
            "syntax",
            &format!("the syntax is invalid: {problem}"),
            &format!("correct the syntax in column {column}"),
        ),
        FlawKind::UnknownKey { nearest: Some(nearest) } => error(
            "unknown_key",
            &format!("{block} has an unknown key that resembles {nearest}"),
            &format!("write {nearest}, or remove the key"),
        ),
        FlawKind::UnknownKey { nearest: None } => error(
            "unknown_key",
            &format!("{block} has an unknown key"),
            "remove the key or move it to its block; a variable that is never used is also an unknown key",
        ),
        FlawKind::UnknownFlag { .. } if !flaw.key.is_empty() => error(
            "unknown_flag",
            &format!("{key} is not a flag"),
            "remove the flag and set the value in a configuration file; the server only prints its usage and exits",
        ),
        FlawKind::UnknownFlag { nearest: Some(nearest) } => error(
            "unknown_flag",
            &format!("the command line has an unknown flag that resembles {nearest}"),
            "correct the flag; the server only prints its usage and exits",
        ),
        FlawKind::UnknownFlag { nearest: None } => error(
            "unknown_flag",
            "the command line has an unknown flag or argument",
            "remove it; the server only prints its usage and exits",
        ),
        FlawKind::FlagConflict => error(
            "flag_conflict",
            &format!("{key} is set both by a flag and in the file"),
            "remove either the flag or the setting, and keep the directory that has the data",
        ),
        FlawKind::WrongType { expected } => error(
            "wrong_type",
            &format!("{key} has an invalid value"),
            &format!("change the value to {expected}"),
        ),
        _ => return None,
    })
}

fn go_memory_limit(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let Some(MemoryLimit::Malformed(place)) = &one.config.container.as_ref()?.go_memory_limit
    else {
        return None;
    };
    let step = step_at(
        place,
        "write GOMEMLIMIT as a whole number of B, KiB, MiB, GiB or TiB, such as 2GiB; Go refuses Gi and GB",
    );
    let claim = cannot_start(&"GOMEMLIMIT is malformed".into(), step);
    Some(one.server.finding("gomemlimit", Severity::Critical, claim).cite_line(
        "GOMEMLIMIT",
        "malformed",
        place,
    ))
}
