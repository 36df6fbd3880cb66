//! Compares the diagnosis in a JSON report with the truth of a drill: classes and subjects, not words.
//!
//! The report is read as untyped JSON, so that any build of `hindsight` can be scored.

use std::collections::BTreeMap;
use std::fmt;

use nats_hindsight_testkit::applications::RELEASE_CHECKS;
use nats_hindsight_testkit::drill::{Fault, Signature, Subject, Truth};
use serde_json::Value;

/// What the root of a report is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Lead {
    /// What was injected; of a pair, either fault.
    Cause,
    /// Anything else, also a symptom or a chronic flaw.
    Wrong,
    Nothing,
}

#[derive(Debug)]
pub(super) struct Score {
    pub(super) lead: Lead,
    pub(super) root: String,
    pub(super) sentence: String,
    pub(super) false_links: Vec<String>,
    pub(super) alarms: Vec<String>,
}

/// A finding, a trigger or the root.
struct Node<'a> {
    kind: &'a str,
    subjects: Vec<Subject>,
}

impl<'a> Node<'a> {
    fn new(json: &'a Value) -> Self {
        let kind = text(json.get("trouble").unwrap_or(&json["kind"]));
        Self {
            kind,
            subjects: list(&json["subjects"])
                .iter()
                .chain(json.get("subject"))
                .map(subject)
                .collect(),
        }
    }

    /// To blame an innocent server along with the right one is no match.
    fn matches(&self, signature: &Signature) -> bool {
        let expected = &signature.subjects;
        let is_innocent = |named: &Subject| {
            !expected.contains(named) && expected.iter().any(|other| other.kind == named.kind)
        };
        signature.kinds.iter().any(|kind| kind == self.kind)
            && expected.iter().filter(|one| self.subjects.contains(one)).count()
                >= signature.at_least
            && !self.subjects.iter().any(is_innocent)
    }

    /// The index of the fault whose cause or effect this is.
    fn part_of(&self, faults: &[Fault]) -> Option<usize> {
        faults.iter().position(|fault| {
            fault.causes.iter().chain(&fault.effects).any(|signature| self.matches(signature))
        })
    }
}

impl fmt::Display for Node<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.subjects.iter().map(|subject| subject.name.as_str()).collect();
        write!(out, "{}({})", self.kind, names.join(", "))
    }
}

/// Scores one system of a report.
pub(super) fn score(truth: &Truth, system: &Value) -> Score {
    let root = &system["diagnosis"]["root"];
    let root = root.is_object().then(|| Node::new(root));
    let mut causes = truth.injected.iter().flat_map(|fault| &fault.causes);
    let lead = match &root {
        None => Lead::Nothing,
        Some(root) if causes.any(|cause| root.matches(cause)) => Lead::Cause,
        Some(_) => Lead::Wrong,
    };
    let parts = list(&system["headline"]["says"]).iter();
    Score {
        lead,
        root: root.map_or("no root".to_owned(), |root| root.to_string()),
        sentence: parts.map(|part| text(part.get("name").unwrap_or(&part["text"]))).collect(),
        false_links: false_links(truth, system),
        alarms: if truth.routine { alarms(truth, system) } else { Vec::new() },
    }
}

/// Links that join a chronic flaw with anything else, or the two faults of a pair.
fn false_links(truth: &Truth, system: &Value) -> Vec<String> {
    let all = list(&system["findings"]).iter().chain(list(&system["diagnosis"]["triggers"]));
    let nodes: BTreeMap<_, _> = all.map(|json| (text(&json["id"]), Node::new(json))).collect();
    let links = list(&system["diagnosis"]["links"]);
    let mut faults: BTreeMap<&str, usize> =
        nodes.iter().filter_map(|(id, node)| Some((*id, node.part_of(&truth.injected)?))).collect();
    // A chain may cross to the other fault through findings that the truth does not list.
    for link in links.iter().flat_map(|_| links) {
        if let Some(&fault) = faults.get(text(&link["cause"])) {
            faults.entry(text(&link["effect"])).or_insert(fault);
        }
    }
    let mut found = Vec::new();
    for link in links {
        let (from, to) = (text(&link["cause"]), text(&link["effect"]));
        let (Some(cause), Some(effect)) = (nodes.get(from), nodes.get(to)) else {
            found.push(format!("{from} -> {to}, of which the report lacks one"));
            continue;
        };
        let joins_pair = faults.contains_key(from) && faults.get(from) != faults.get(to);
        if joins_pair || chronic_flaw(truth, cause) != chronic_flaw(truth, effect) {
            found.push(format!("{cause} -> {effect}"));
        }
    }
    found
}

/// A finding that the incident would also have produced does not count as chronic.
fn chronic_flaw(truth: &Truth, node: &Node<'_>) -> Option<usize> {
    if node.part_of(&truth.injected).is_some() { None } else { node.part_of(&truth.chronic) }
}

fn alarms(truth: &Truth, system: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for finding in list(&system["findings"]) {
        let (code, node) = (text(&finding["code"]), Node::new(finding));
        let severity = text(finding.get("worst_severity").unwrap_or(&finding["severity"]));
        if matches!(severity, "warning" | "critical")
            && !RELEASE_CHECKS.contains(&code)
            && node.part_of(&truth.chronic).is_none()
        {
            found.push(format!("{code} {node}"));
        }
    }
    found
}

fn subject(json: &Value) -> Subject {
    let kind = text(&json["kind"]);
    let field = match kind {
        "leaf_node" => "leaf",
        "gateway" => "remote",
        "meta_group" => "domain",
        other => other,
    };
    Subject::new(kind, text(&json[field]))
}

fn text(json: &Value) -> &str {
    json.as_str().unwrap_or_default()
}

fn list(json: &Value) -> &[Value] {
    json.as_array().map_or(&[], Vec::as_slice)
}
