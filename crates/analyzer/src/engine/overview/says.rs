//! The sentence of a finding, and how sure it is.

use std::collections::BTreeSet;

use nats_hindsight_verdict::configured::CONFIG;
use nats_hindsight_verdict::platform::KUBERNETES;
use nats_hindsight_verdict::quoted::TEXT;

use super::names::Names;
use super::steps;
use crate::internal::LOG;
use crate::report::{Evidence, Finding, Piece, Sentence, Subject};
use crate::verdict::Claim;

/// Most endpoints and servers that are named as the source.
const SOURCES: usize = 3;

/// Gives a finding its sentences and steps. `end` is the time of the last epoch.
pub(in crate::engine) fn put_into_words(
    mut finding: Finding,
    first_claim: Option<&Claim>,
    names: &Names,
    end: &str,
) -> Finding {
    let subject = names.of(&[&finding.subject]);
    finding.says = sentence(&finding.claim, &subject, false, finding.closed.is_some());
    if finding.summary.is_empty() {
        finding.summary = finding.says.to_string();
    }
    steps::complete(&mut finding, &subject, end);
    if !finding.claim.says_how_sure() && !finding.evidence.is_empty() {
        finding.sure.because = format!("shown by {}", sources(finding.evidence.iter()));
    }
    if let Some(first) = first_claim {
        let said = sentence(first, &subject, false, false);
        finding.first_said = (said != finding.says).then_some(said);
    }
    finding
}

/// The replies that facts are from: `varz and jsz of a1 and a3`.
pub(super) fn sources<'a>(facts: impl Iterator<Item = &'a Evidence>) -> Sentence {
    let named = |fact: &Evidence| match fact.endpoint.as_str() {
        TEXT => "a quoted error".to_owned(),
        CONFIG => "the settings".to_owned(),
        LOG => "the log".to_owned(),
        KUBERNETES => "the Kubernetes objects".to_owned(),
        endpoint => endpoint.to_lowercase(),
    };
    let (endpoints, sources): (BTreeSet<String>, BTreeSet<&str>) =
        facts.map(|fact| (named(fact), fact.source.as_str())).unzip();
    let endpoints: Vec<String> = endpoints.into_iter().collect();
    let is_name = |source: &&str| !source.is_empty() && !Subject::is_stand_in(source);
    let sources: Vec<&str> = sources.into_iter().filter(is_name).collect();
    let list = Sentence::default().list(&endpoints, SOURCES, |all, endpoint| all.text(endpoint));
    if sources.is_empty() { list } else { list.text(" of ").names(&sources, SOURCES) }
}

/// What a claim says of subjects, with its detail.
pub(super) fn sentence(claim: &Claim, subjects: &Sentence, several: bool, over: bool) -> Sentence {
    let short = claim.short(subjects, several, over);
    with_detail(short, &claim.detail_about(subjects, several))
}

/// A detail follows a colon, unless it only says where.
pub(super) fn with_detail(short: Sentence, detail: &Sentence) -> Sentence {
    match detail.pieces().first() {
        None => short,
        Some(Piece::Text(words)) if words.starts_with("on ") => short.text(" ").then(detail),
        Some(_) => short.text(": ").then(detail),
    }
}

/// What findings with the same claim say in one sentence.
pub(super) fn together(findings: &[&Finding], names: &Names) -> Sentence {
    let Some(first) = findings.first() else { return Sentence::default() };
    let (named, several) = (names.of(&subjects(findings)), findings.len() > 1);
    let over = first.closed.is_some();
    let detail = common_detail(findings, &named).unwrap_or_default();
    with_detail(first.claim.short(&named, several, over), &detail)
}

/// The detail of findings with the same claim if they share it, or else the place with which it begins.
pub(super) fn common_detail(findings: &[&Finding], named: &Sentence) -> Option<Sentence> {
    let details = || findings.iter().map(|it| it.claim.detail_about(named, findings.len() > 1));
    common(details()).or_else(|| common(details().map(|detail| place(&detail))))
}

fn common(mut all: impl Iterator<Item = Sentence>) -> Option<Sentence> {
    let first = all.next().filter(|first| !first.is_empty())?;
    all.all(|other| other == first).then_some(first)
}

/// `on a3` of `on a3, last seen 15 s ago`; empty if the detail names no single place.
fn place(detail: &Sentence) -> Sentence {
    match detail.pieces() {
        [Piece::Text(on), Piece::Name(name), Piece::Text(rest)]
            if on == "on " && rest.starts_with(", ") =>
        {
            Sentence::from("on ").name(name)
        }
        _ => Sentence::default(),
    }
}

pub(super) fn subjects<'a>(findings: &[&'a Finding]) -> Vec<&'a Subject> {
    findings.iter().map(|finding| &finding.subject).collect()
}
