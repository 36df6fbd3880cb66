//! What a case expects, and how it differs from what the check said.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use nats_hindsight_analyzer::words::first_of;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use toml::Spanned;

use super::evidence;
use crate::verdicts::{Judged, subject_name};

/// The expected result for one subject.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Expected {
    /// As tests write it; `user NAME` and `account NAME` where keys differ from recording to recording.
    pub(super) subject: String,
    /// One word per epoch, or one in all if the case has `evidence`.
    /// Who gives none expects what fits the kind of the case.
    verdicts: Option<Spanned<Vec<String>>>,
    /// First and last epoch with a finding.
    epochs: Option<Spanned<[usize; 2]>>,
    /// Severity of the last finding.
    severity: Option<Spanned<String>>,
    /// How the last finding closed: `cured`, `ended` or `open`.
    closed: Option<Spanned<String>>,
    /// Blind spots behind the unknown verdicts, such as a server that did not answer.
    hidden_by: Option<Spanned<Vec<String>>>,
    /// Fields of the details of the last finding.
    #[serde(default)]
    details: BTreeMap<String, Spanned<Value>>,
}

/// A difference between a case and what the check said.
#[derive(Clone, Debug)]
pub struct Wrong {
    /// In one sentence.
    pub text: String,
    /// Where the case says otherwise, and what it would have to say.
    pub(super) fix: Option<(Range<usize>, String)>,
}

impl Wrong {
    /// A difference that only a person can mend.
    pub fn new(text: String) -> Self {
        Self { text, fix: None }
    }

    /// Leaves it to a person.
    pub(super) fn refuse(&mut self) {
        self.fix = None;
    }

    /// Whether [`Case::accepted`](super::Case::accepted) mends it.
    pub fn can_be_accepted(&self) -> bool {
        self.fix.is_some()
    }
}

impl Expected {
    pub(super) fn mismatches(
        &self,
        code: &str,
        subject: &str,
        verdicts: &[String],
        judged: &Judged,
        configured: &BTreeSet<String>,
    ) -> Vec<Wrong> {
        let epochs = verdicts.iter().enumerate().filter(|(_, word)| word.starts_with("unknown"));
        let hidden: BTreeSet<String> =
            epochs.flat_map(|(epoch, _)| judged.hidden_by(code, epoch)).collect();
        let of = |epoch: Option<usize>| epoch.map_or(Value::Null, Value::from);
        let first = verdicts.iter().position(|word| word == "finding");
        let last = verdicts.iter().rposition(|word| word == "finding");
        let findings = judged.findings(code, subject);
        let finding = findings.last();
        let severity = finding.map_or("", |finding| finding.severity.as_str());
        let closed = finding.map_or("", |f| f.closed.as_ref().map_or("open", |closed| closed.how));
        let mut wrong = vec![
            self.differs("verdicts", self.verdicts.as_ref(), &json!(verdicts)),
            self.differs("hidden by", self.hidden_by.as_ref(), &json!(hidden)),
            self.differs("epochs", self.epochs.as_ref(), &json!([of(first), of(last)])),
            self.differs("severity", self.severity.as_ref(), &severity.into()),
            self.differs("closed", self.closed.as_ref(), &closed.into()),
        ];
        for (key, wanted) in &self.details {
            let found = finding.map_or(&Value::Null, |finding| &finding.details[key]);
            wrong.push(self.differs(key, Some(wanted), found));
        }
        let mut wrong: Vec<Wrong> = wrong.into_iter().flatten().collect();
        if let Some(first) = wrong.first_mut().filter(|_| verdicts.iter().all(|word| word == "-")) {
            first.text = format!("{}\n{}", first.text, subjects_instead(judged, configured));
        }
        wrong
    }

    fn differs<T: Serialize>(
        &self,
        what: &str,
        wanted: Option<&Spanned<T>>,
        found: &Value,
    ) -> Option<Wrong> {
        let wanted = wanted?;
        let value = json!(wanted.get_ref());
        if value == *found {
            return None;
        }
        let text = format!("{}: {what} is {found}, not {value}", self.subject);
        // What JSON and TOML write in the same way.
        let is_toml = toml::from_str::<toml::Table>(&format!("value = {found}")).is_ok();
        Some(Wrong { text, fix: is_toml.then(|| (wanted.span(), found.to_string())) })
    }

    /// Whether it has a key that refers to the verdicts of single epochs.
    pub(super) const fn names_epochs(&self) -> bool {
        self.epochs.is_some() || self.hidden_by.is_some()
    }

    /// The expected verdicts.
    pub(super) fn verdicts(&self) -> Vec<String> {
        self.verdicts.as_ref().map(|verdicts| verdicts.get_ref().clone()).unwrap_or_default()
    }
}

/// For a subject that the check never judged, which is usually misspelt.
fn subjects_instead(judged: &Judged, configured: &BTreeSet<String>) -> String {
    let mut all: BTreeSet<String> =
        judged.log.iter().map(|row| subject_name(&row.subject)).collect();
    all.extend(judged.report.systems.iter().flat_map(|system| evidence::subjects(judged, system)));
    if judged.report.systems.iter().any(|system| !system.checks.is_empty()) {
        all.extend(configured.iter().cloned());
    }
    if all.is_empty() {
        return "the check judged nothing in this recording".to_owned();
    }
    format!("the check judged only {}", first_of(&Vec::from_iter(all), 8))
}

/// A case that fires needs a finding, a quiet one only `ok`, and an unknown one an unknown verdict.
pub(super) fn fits(kind: &str, words: &[String]) -> bool {
    let mut words = words.iter().map(String::as_str);
    match kind {
        "fires" => words.any(|word| word == "finding"),
        "quiet" => {
            let is_fine = |word: &str| {
                // The first epochs cannot show a change.
                let is_early = matches!(word, "unknown(first_epoch)" | "unknown(history_short)");
                word != "finding" && (!word.starts_with("unknown") || is_early)
            };
            words.len() > 0 && words.all(is_fine)
        }
        _ => words.any(|word| word.starts_with("unknown")),
    }
}
