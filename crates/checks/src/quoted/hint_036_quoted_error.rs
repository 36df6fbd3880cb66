//! `HINT_036`: a text quotes an error of NATS.

use std::collections::BTreeSet;

use nats_hindsight_messages::Explanation;
use nats_hindsight_model::intake::{Identity, Quote, TextErrors};
use nats_hindsight_verdict::quoted::{ErrorFinding, OtherFinding, State, TEXT};
use serde_json::json;
use smol_str::SmolStr;

use super::failures::{self, Failure, Occurrence};
use super::{links, state};
use crate::check::{Check, Scan};
use crate::explained;
use crate::internal::Trouble;
use crate::report::{Evidence, Severity, Subject};
use crate::verdict::{Claim, Command, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_036",
    slug: "quoted-error",
    title: "a ticket or the log of an application quotes an error of NATS",
    severity: Severity::Warning,
    category: "Errors",
    subject: "cluster, stream, consumer",
    required: &[],
    enriching: &[],
    thresholds: &[],
    scan: Scan::only_errors(judge).finds(Trouble::QuotedError),
    page: include_str!("hint_036_quoted_error.md"),
};

fn judge(
    texts: &[TextErrors<'_>],
    state: &State,
    others: &[OtherFinding<'_>],
) -> Vec<ErrorFinding> {
    let failures = failures::group(texts);
    failures
        .iter()
        .filter_map(|(identity, failure)| finding(identity, failure, state, others))
        .collect()
}

fn finding(
    identity: &Identity,
    failure: &Failure<'_>,
    state: &State,
    others: &[OtherFinding<'_>],
) -> Option<ErrorFinding> {
    let errors = || failure.errors.iter().map(|it| it.error);
    // The names of the files must not decide which wording is told.
    let error = errors()
        .max_by_key(|it| (it.identity() == *identity, it.quote.text.len(), &it.quote.text))?;
    let explanation = error.explanation();
    let kind = explanation.as_ref().map_or("unknown", |it| &it.advice().name);
    let code = errors().filter_map(|it| it.quote.code).max();
    let count: u64 = errors().map(|it| u64::from(it.quote.count)).sum();
    let mut found = ErrorFinding {
        key: [&*identity.message, &identity.account, &identity.stream, &identity.consumer]
            .join(" "),
        subject: subject(identity, state, others),
        severity: Severity::Warning,
        claim: unknown(&error.quote),
        details: json!({ "kind": kind, "err_code": code, "count": count }),
        evidence: failure.errors.iter().chain(&failure.symptoms).map(evidence).collect(),
    };
    if let Some(explanation) = &explanation {
        // Nothing shows that it still happens, so it must not hide an outage that other evidence proves.
        found.severity = explained::severity(explanation)?.min(Severity::Warning);
        let words = words(explanation, code);
        found.claim = explained::remedy(explanation).saying(words.clone());
        found = state::narrow(found, explanation, words, state);
        found = links::relate(found, explanation, others);
    }
    found.claim.circumstances_mut().kind = kind.into();
    Some(found)
}

/// What the error says, with a cause that the catalogue lacks, its subject and its code.
fn words(explanation: &Explanation<'_, '_>, code: Option<u16>) -> Phrase {
    let says = explained::says(explanation);
    let is_named = says.to_string().contains(explanation.asset.stream);
    let mut words = Phrase::default().sentence(&says);
    let rest = explanation.text[explanation.operation.range.end..].trim_matches([':', ' ']);
    if explanation.cause.is_none() && code.is_none() && !rest.is_empty() {
        words = words.text(": \"").name(rest).text("\"");
    }
    match (is_named, code) {
        (true, None) => words,
        (true, Some(code)) => words.text(&format!(" (error {code})")),
        (false, None) => words.text(" (").subject().text(")"),
        (false, Some(code)) => words.text(" (").subject().text(&format!(", error {code})")),
    }
}

fn unknown(quote: &Quote) -> Claim {
    let says = Phrase::from("the input quotes a NATS error that Hindsight does not know: \"")
        .name(&quote.text)
        .text("\"");
    match quote.code {
        Some(code) => Claim::new(Verb::CLAUSE, says, format!("look up error code {code}"))
            .run(Command::new("nats errors lookup").word(&code.to_string())),
        None => Claim::new(
            Verb::CLAUSE,
            says,
            "read the whole error in the input, and the server logs from that time",
        ),
    }
}

/// The stream or consumer as other evidence knows it, if only one has these names.
fn subject(identity: &Identity, state: &State, others: &[OtherFinding<'_>]) -> Subject {
    let known = |name: &str| SmolStr::from(if name.is_empty() { "(unknown)" } else { name });
    if identity.stream.is_empty() {
        return Subject::Cluster { cluster: known("") };
    }
    let (account, account_id, stream) =
        (known(&identity.account), known(&identity.account), known(&identity.stream));
    let (domain, cluster) = (SmolStr::default(), SmolStr::default());
    let own = match identity.consumer.as_str() {
        "" => Subject::Stream { account, account_id, domain, cluster, stream },
        name => Subject::Consumer {
            account,
            account_id,
            domain,
            cluster,
            stream,
            consumer: name.into(),
        },
    };
    let seen = state
        .streams
        .iter()
        .chain(state.consumers.iter().map(|it| &it.subject))
        .chain(others.iter().map(|it| it.subject));
    let alike: BTreeSet<&Subject> = seen.filter(|it| links::may_be_same(it, &own)).collect();
    match alike.first() {
        Some(&only) if alike.len() == 1 => only.clone(),
        _ => own,
    }
}

fn evidence(occurrence: &Occurrence<'_>) -> Evidence {
    let quote = &occurrence.error.quote;
    let place = format!("{}:{}", occurrence.path, quote.line);
    Evidence {
        name: "error".to_owned(),
        value: quote.text.as_str().into(),
        epoch: 0,
        endpoint: TEXT.to_owned(),
        source: String::new(),
        path: place.clone(),
        where_: Some(place),
    }
}
