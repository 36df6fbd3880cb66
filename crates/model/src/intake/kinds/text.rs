//! Opens text: saved replies, output of the `nats` tool, lines of a log, and whatever else a ticket holds.

use std::collections::BTreeMap;
use std::io;

use nats_hindsight_bundle::encoding;
use nats_hindsight_bundle::pasted::{self, Other, Remark, RemarkKind};

use super::{Candidate, Found, log, metrics, platform, profile};
use crate::conf;
use crate::intake::configuration::TextFile;
use crate::intake::input::{FileState, InputSource, Outcome};
use crate::intake::problem::{Problem, REPORTED_TROUBLE};
use crate::intake::saved::Piece;

/// Most names of streams, servers and so on in the description of a file.
const NAMES: usize = 8;

const NOTHING: &str = "text without NATS replies, server logs or output of the `nats` tool";

const ASK: &str = "ask for the output of `nats audit gather`, or of `curl` on `/varz` and \
                   `/jsz?consumers=true&config=true` of each server";

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let bytes = file.input.read_up_to(file.limits.max_entry_length)?;
    Ok(Some(match metrics::in_text(file, &bytes)? {
        Some((metrics, rest)) if rest.trim().is_empty() => metrics,
        Some((metrics, rest)) => with_rest(metrics, without_metrics(file, rest.as_bytes())?),
        None => without_metrics(file, &bytes)?,
    }))
}

fn without_metrics(file: &Candidate<'_>, bytes: &[u8]) -> io::Result<Found> {
    match profile::in_text(file.input, bytes) {
        Some((profiles, rest)) if rest.trim_ascii().is_empty() => Ok(profiles),
        Some((profiles, rest)) => Ok(with_rest(profiles, without_profiles(file, &rest)?)),
        None => without_profiles(file, bytes),
    }
}

fn without_profiles(file: &Candidate<'_>, bytes: &[u8]) -> io::Result<Found> {
    let is_candidate = bytes.len() <= conf::MAX_TEXT_BYTES
        && conf::may_hold_configuration(&encoding::decode(bytes).text);
    let read = if is_candidate { around_configuration } else { of_nats };
    let mut found = match platform::in_text(file, bytes)? {
        Some((objects, rest)) => {
            let rest = read(file, rest.as_bytes());
            if rest.outcome.state == FileState::Ignored { objects } else { both(objects, rest) }
        }
        None => read(file, bytes),
    };
    if is_candidate || (found.pieces.is_empty() && found.log.is_none()) {
        let text = TextFile::of(file.input, is_candidate);
        found
            .texts
            .extend(text.map(|it| TextFile { has_credentials: found.has_credentials, ..it }));
    }
    Ok(found)
}

/// Reads a text without its lines of configuration, which may hold passwords.
fn around_configuration(file: &Candidate<'_>, bytes: &[u8]) -> Found {
    let rest = conf::without_configuration(&file.input.name, &encoding::decode(bytes).text);
    of_nats(file, rest.as_ref().map_or(bytes, String::as_bytes))
}

fn of_nats(file: &Candidate<'_>, bytes: &[u8]) -> Found {
    let Some((log, rest)) = log::in_text(bytes, file.logs()) else { return documents(file, bytes) };
    with_rest(log.found(file.input), documents(file, rest.as_bytes()))
}

fn with_rest(first: Found, rest: Found) -> Found {
    // Prose around the lines needs no mention, but a key or a configuration does.
    if rest.outcome.what == NOTHING || rest.outcome.what == outcome_of(Other::Json).what {
        return Found { texts: rest.texts, ..first };
    }
    both(first, rest)
}

/// A text that holds two kinds of evidence.
fn both(first: Found, rest: Found) -> Found {
    let is_whole = [&first, &rest]
        .iter()
        .all(|it| matches!(it.outcome.state, FileState::Read | FileState::Ignored));
    let is_lost = rest.outcome.state != FileState::Ignored;
    let outcome = Outcome {
        state: if is_whole { FileState::Read } else { FileState::PartlyRead },
        what: format!("{}; {}", first.outcome.what, rest.outcome.what),
        redacted: false,
        advice: rest.outcome.advice.filter(|advice| is_lost || advice != ASK),
    };
    let problems =
        first.problems.into_iter().chain(rest.problems.into_iter().filter(|_| is_lost)).collect();
    let kind = if rest.pieces.is_empty() { first.kind } else { rest.kind };
    Found {
        kind,
        outcome,
        problems,
        pieces: rest.pieces,
        errors: rest.errors,
        log: first.log.or(rest.log),
        objects: first.objects.or(rest.objects),
        profiles: [first.profiles, rest.profiles].concat(),
        texts: rest.texts,
        ..first
    }
}

fn documents(file: &Candidate<'_>, bytes: &[u8]) -> Found {
    let (input, limit) = (file.input, file.limits.max_entry_length);
    let mut reading = pasted::read_with(bytes, file.limits, &|| file.catalogue());
    if input.size > limit {
        let text = format!(
            "it has more bytes than limit `max_entry_length`, {limit}; the rest is not read"
        );
        reading.remarks.push(Remark { kind: RemarkKind::Limit, line: 0, text });
    }
    let pieces: Vec<Piece> = reading.documents.into_iter().map(|it| Piece::of(input, it)).collect();
    let remarks = |kinds: &'static [RemarkKind]| {
        reading.remarks.iter().filter(move |remark| kinds.contains(&remark.kind))
    };
    let lost = remarks(&[RemarkKind::Partial, RemarkKind::Unreadable, RemarkKind::Limit]).next();
    let said = remarks(&[RemarkKind::Trouble]).chain(remarks(&[RemarkKind::Note])).next();
    let others: Vec<Outcome> = reading.others.iter().map(|other| outcome_of(*other)).collect();
    let unread = others.iter().find(|other| other.state == FileState::NotRead);
    let mut problems: Vec<Problem> =
        reading.remarks.iter().filter_map(|it| problem(input, it)).collect();
    let errors = reading.errors;
    if pieces.is_empty() && errors.is_empty() && said.is_none() && lost.is_none() {
        let nothing = || Outcome::new(FileState::Ignored, NOTHING, "");
        let mut outcome = unread
            .or(others.first())
            .cloned()
            .or_else(|| profile::printed(bytes))
            .unwrap_or_else(nothing);
        outcome.advice = outcome.advice.or_else(|| input.explicit.then(|| ASK.to_owned()));
        let has_credentials =
            unread.is_none() && reading.others.first() == Some(&Other::Credentials);
        return Found { has_credentials, ..Found::foreign(input, outcome) };
    }
    problems.extend(
        unread.map(|it| input.problem("input_foreign", format!("a part is not read: {it}"))),
    );
    // Reported trouble is evidence, but a note only says why there is none.
    let is_read = !pieces.is_empty()
        || !errors.is_empty()
        || remarks(&[RemarkKind::Trouble]).next().is_some();
    let state = match (is_read, lost.is_some() || unread.is_some()) {
        (true, false) => FileState::Read,
        (true, true) => FileState::PartlyRead,
        (false, true) => FileState::NotRead,
        (false, false) => FileState::Ignored,
    };
    let besides = reading.others.iter().filter(|other| **other != Other::Json);
    let besides = besides.map(|other| format!("not read: {}", outcome_of(*other).what));
    let remarks = said.into_iter().chain(lost).map(|remark| remark.text.clone());
    let quoted = match errors.len() {
        0 => None,
        1 => Some("1 NATS error".to_owned()),
        count => Some(format!("{count} different NATS errors")),
    };
    let what: Vec<String> =
        describe(&pieces).into_iter().chain(quoted).chain(remarks).chain(besides).collect();
    let outcome = Outcome::new(state, what.join("; "), "");
    let kind = if is_read { "replies" } else { "foreign" };
    Found { kind, outcome, pieces, errors, problems, ..Found::default() }
}

/// What is said of a text that holds something else than replies. Nothing of it is quoted.
fn outcome_of(other: Other) -> Outcome {
    let (state, what, advice) = match other {
        Other::ServerLog => (
            FileState::NotRead,
            "lines like those of a server log, in a form that is not known",
            "ask for the log as the server wrote it",
        ),
        Other::Kubernetes => (
            FileState::NotRead,
            "output of `kubectl` that shows no pods, or in a form that is not read",
            platform::GET,
        ),
        Other::Configuration => (
            FileState::Ignored,
            "settings that resemble a configuration of nats-server, in a form that is not read",
            "ask for the file that the server reads, or for `/varz`",
        ),
        Other::Credentials => (
            FileState::Ignored,
            "credentials or a private key",
            "remove the file from the ticket and replace the key",
        ),
        Other::OwnOutput => (FileState::Ignored, "a report or configuration of Hindsight", ""),
        Other::Json => (FileState::Ignored, "JSON in which no reply of NATS was found", ""),
    };
    Outcome::new(state, what, advice)
}

fn problem(input: &InputSource, remark: &Remark) -> Option<Problem> {
    let kind = match remark.kind {
        RemarkKind::Trouble => REPORTED_TROUBLE,
        RemarkKind::Partial => "document_partial",
        RemarkKind::Unreadable => "document_damaged",
        RemarkKind::Limit => "limit",
        RemarkKind::Note => return None,
    };
    let where_ = if remark.line == 0 { input.name.clone() } else { input.line(remark.line) };
    Some(Problem { where_: Some(where_), ..input.problem(kind, remark.text.as_str()) })
}

/// What made the documents of a text, each with what they are about: `nats stream info (ORDERS)`.
fn describe(pieces: &[Piece]) -> Option<String> {
    let mut sources: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for piece in pieces {
        sources.entry(piece.source()).or_default().extend(piece.about());
    }
    let of_source = |(source, mut names): (&str, Vec<&str>)| {
        names.sort_unstable();
        names.dedup();
        let more = names.len().saturating_sub(NAMES);
        names.truncate(NAMES);
        match (names.join(", "), more) {
            (names, _) if names.is_empty() => source.to_owned(),
            (names, 0) => format!("{source} ({names})"),
            (names, more) => format!("{source} ({names} and {more} more)"),
        }
    };
    let all: Vec<String> = sources.into_iter().map(of_source).collect();
    (!all.is_empty()).then(|| all.join(", "))
}
