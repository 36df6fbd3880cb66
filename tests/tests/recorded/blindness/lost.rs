//! Lost replies: every change of a verdict is allowed and explained, and a check does not notice
//! the loss of an endpoint that it does not declare.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use nats_hindsight_analyzer::engine::VerdictRow;
use nats_hindsight_tests::lattice::Lattice;
use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::recording::prepared::{Prepared, open_bytes};
use nats_hindsight_tests::verdicts::Judged;
use serde_json::{Value, json};

use super::Judge;
use super::edits::Edit;
use super::selection::Selection;

pub(super) fn wrong(judge: &Judge, whole: &Recording) -> Vec<String> {
    let before = judge.judge(&whole.open());
    let lattice = Lattice::new(whole, &before);
    let before = shown(&before);
    let prepared = Prepared::new(whole);
    let mut wrong = Vec::new();
    let mut tried: BTreeSet<u64> = BTreeSet::new();
    let checks = &judge.options.checks;
    let undeclared = Edit::undeclared(whole, checks);
    for edit in Edit::all(whole, checks, judge.thorough).into_iter().chain(undeclared) {
        let lost = edit.lost(whole);
        let bytes = edit.bytes(&prepared, &lost);
        if !tried.insert(hash(&bytes)) {
            continue;
        }
        let after = judge.judge(&open_bytes(bytes));
        let moves = lattice.wrong(&after, &lost);
        let moves = moves.into_iter().chain(noticed(&edit.selection, &before, &after));
        wrong.extend(moves.map(|wrong| format!("after {edit:?}: {wrong}")));
    }
    wrong
}

fn hash(bytes: &[u8]) -> u64 {
    let mut hasher = DefaultHasher::new();
    bytes.hash(&mut hasher);
    hasher.finish()
}

/// Checks that declare none of the lost endpoints and still report something else.
fn noticed(selection: &Selection, before: &Shown, after: &Judged) -> Vec<String> {
    let Selection::Endpoints(endpoints) = selection else { return Vec::new() };
    let checks = after.checks.iter();
    let blind = checks.filter(|check| !endpoints.iter().any(|endpoint| check.declares(endpoint)));
    let now = shown(after);
    let changed = blind.filter(|check| before.get(check.code) != now.get(check.code));
    let only_in = |these: &Shown, those: &Shown, code: &str| -> Vec<String> {
        let parts = these.get(code).into_iter().flatten();
        parts
            .filter(|part| those.get(code).is_none_or(|all| !all.contains(part)))
            .cloned()
            .collect()
    };
    let describe = |code| {
        format!(
            "{code} reports {:?} instead of {:?}",
            only_in(&now, before, code),
            only_in(before, &now, code)
        )
    };
    changed.map(|check| describe(check.code)).collect()
}

/// What a finding says by itself. Which other finding explains it depends on the other check, and
/// its sentences name the account only if the report has findings in several.
fn without_causes(mut finding: Value) -> Value {
    if let Some(finding) = finding.as_object_mut() {
        let links = ["explained_by", "also_explained_by", "told_by", "root_cause"];
        finding.retain(|key, _| !links.contains(&key.as_str()));
    }
    if let Some(account) = finding["subject"]["account"].as_str() {
        let qualifier = format!(" (account {account})");
        for key in ["says", "first_said", "summary", "do"] {
            finding[key] = words(&finding[key]).replace(&qualifier, "").into();
        }
    }
    finding
}

/// The text of one or more sentences.
fn words(sentence: &Value) -> String {
    match sentence {
        Value::Array(pieces) => pieces.iter().map(words).collect(),
        Value::Object(piece) => piece.values().map(words).collect(),
        other => other.as_str().unwrap_or_default().to_owned(),
    }
}

/// A check only says that it lacks a reply of a server. The engine chooses one of these reasons from all
/// replies of the epoch (law 1): a leaf node that answered an account was "not asked", and without that
/// answer it is "not included". So they count as one reason, for the same subjects in the same epochs.
const BY_ROLL_CALL: [&str; 4] =
    ["server_silent", "not_asked", "reply_unusable", "server_not_included"];

/// What a reader sees of each check: findings, unknowns, denominators, unseen facets.
type Shown = BTreeMap<&'static str, Vec<String>>;

fn shown(judged: &Judged) -> Shown {
    let mut all = Shown::new();
    for system in &judged.report.systems {
        let findings = system.findings.iter().map(|of| (of.code, without_causes(json!(of))));
        let unknowns = system.unknowns.iter().filter(|of| !BY_ROLL_CALL.contains(&of.reason));
        let unknowns = unknowns.map(|of| (of.code, json!(of)));
        let totals = system.checks.iter().map(|of| (of.code, json!(of)));
        let unseen = system.unseen.iter().map(|of| (of.code, json!(of)));
        for (code, part) in findings.chain(unknowns).chain(totals).chain(unseen) {
            all.entry(code).or_default().push(part.to_string());
        }
    }
    let by_roll_call =
        |row: &&VerdictRow| row.reason.is_some_and(|one| BY_ROLL_CALL.contains(&one));
    for row in judged.log.iter().filter(by_roll_call) {
        let part = format!("{:?} lacks a reply in epoch {}", row.subject, row.epoch);
        all.entry(row.code).or_default().push(part);
    }
    all
}
