//! The sentence of a finding, how sure it is, and what to do.

use std::collections::BTreeSet;

use crate::plain;
use crate::report::{Finding, Piece, Sentence, Subject};
use crate::verdict::Claim;

/// Most columns of the sentence of a finding.
const COLUMNS: usize = 60;
/// Fewest columns that a name keeps.
const NAME: usize = 8;
/// Most names in a list, and one more if it is the last.
const NAMES: usize = 3;

pub(super) fn complete(finding: &mut Finding) {
    let subject = names(&[&finding.subject]);
    finding.says = sentence(&finding.claim, &subject, false, finding.closed.is_some());
    finding.steps = finding.claim.steps_about(&subject);
    let replies: BTreeSet<_> =
        finding.evidence.iter().map(|fact| (&fact.endpoint, &fact.source, fact.epoch)).collect();
    finding.sure = finding.claim.certainty(replies.len());
}

/// What a claim says of subjects. The detail is left out, and names are cut, if there is no room.
pub(super) fn sentence(claim: &Claim, subjects: &Sentence, several: bool, over: bool) -> Sentence {
    let short = claim.short(subjects, several, over);
    let detail = claim.detail_about(subjects, several);
    if detail.is_empty() {
        return fit(short);
    }
    let long = short.clone().text(": ").then(&detail);
    if width(&long) <= COLUMNS { long } else { fit(short) }
}

/// What findings with the same claim say in one sentence.
pub(super) fn together(findings: &[&Finding]) -> Sentence {
    let Some(first) = findings.first() else { return Sentence::default() };
    let subjects: Vec<&Subject> = findings.iter().map(|finding| &finding.subject).collect();
    let (named, several) = (names(&subjects), findings.len() > 1);
    let over = first.closed.is_some();
    match common_detail(findings, &named) {
        Some(_) => sentence(&first.claim, &named, several, over),
        None => fit(first.claim.short(&named, several, over)),
    }
}

/// The detail of findings with the same claim, if they share it.
pub(super) fn common_detail(findings: &[&Finding], named: &Sentence) -> Option<Sentence> {
    let detail = |finding: &&Finding| finding.claim.detail_about(named, findings.len() > 1);
    let first = findings.first().map(detail).filter(|detail| !detail.is_empty())?;
    findings.iter().all(|finding| detail(finding) == first).then_some(first)
}

/// The names of subjects. Where a name may be short or common, the kind stands in front.
pub(super) fn names(subjects: &[&Subject]) -> Sentence {
    let mut kinds: Vec<Vec<&Subject>> = Vec::new();
    // Two findings may be about the same subject.
    let mut seen = BTreeSet::new();
    for subject in subjects.iter().filter(|subject| seen.insert(**subject)) {
        match kinds.iter_mut().find(|known| known[0].kind() == subject.kind()) {
            Some(known) => known.push(subject),
            None => kinds.push(vec![subject]),
        }
    }
    let last = kinds.len().saturating_sub(1);
    kinds.iter().enumerate().fold(Sentence::default(), |all, (at, subjects)| {
        let before = match at {
            0 => "",
            at if at == last => " and ",
            _ => ", ",
        };
        all.text(before).then(&names_of_kind(subjects))
    })
}

fn names_of_kind(subjects: &[&Subject]) -> Sentence {
    let names: Vec<&str> = subjects.iter().map(|subject| subject.short_name()).collect();
    let several = subjects.len() > 1;
    let kind = match subjects.first() {
        Some(Subject::MetaGroup { domain }) if domain.is_empty() => return "the meta group".into(),
        Some(Subject::MetaGroup { .. }) => "the meta group of ",
        Some(Subject::Cluster { .. }) if several => "clusters ",
        Some(Subject::Cluster { .. }) => "cluster ",
        Some(Subject::Account { .. }) if several => "accounts ",
        Some(Subject::Account { .. }) => "account ",
        Some(Subject::Stream { .. }) if several => "streams ",
        Some(Subject::Stream { .. }) => "stream ",
        Some(Subject::Consumer { .. }) if several => "consumers ",
        Some(Subject::Consumer { .. }) => "consumer ",
        Some(Subject::User { .. }) if several => "users ",
        Some(Subject::User { .. }) => "user ",
        Some(Subject::Gateway { .. }) if several => "the gateways to ",
        Some(Subject::Gateway { .. }) => "the gateway to ",
        _ => "",
    };
    Sentence::from(kind).names(&names, NAMES)
}

/// The same with the kind in front: `services billing and orders`.
pub(in crate::engine) fn names_with_kind(subjects: &[&Subject]) -> Sentence {
    let Some(first) = subjects.first() else { return Sentence::default() };
    if matches!(first, Subject::Gateway { .. } | Subject::MetaGroup { .. }) {
        return names(subjects);
    }
    let names: Vec<&str> = subjects.iter().map(|subject| subject.short_name()).collect();
    let plural = if subjects.len() > 1 { "s " } else { " " };
    Sentence::from(first.kind()).text(plural).names(&names, NAMES)
}

pub(super) fn width(sentence: &Sentence) -> usize {
    plain::width(&sentence.to_string())
}

/// Cuts names until the sentence has at most [`COLUMNS`].
fn fit(sentence: Sentence) -> Sentence {
    let (all, names) = (width(&sentence), sentence.pieces().iter().filter_map(as_name));
    let of_names: usize = names.clone().map(plain::width).sum();
    if all <= COLUMNS || of_names == 0 {
        return sentence;
    }
    let room = COLUMNS.saturating_sub(all - of_names) / names.count();
    let mut cut = Sentence::default();
    for piece in sentence.pieces() {
        cut = match piece {
            Piece::Text(text) => cut.text(text),
            Piece::Name(name) => cut.name(&plain::cut(name, room.max(NAME))),
        };
    }
    cut
}

fn as_name(piece: &Piece) -> Option<&str> {
    match piece {
        Piece::Name(name) => Some(name),
        Piece::Text(_) => None,
    }
}
