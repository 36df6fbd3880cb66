//! Rows of the report.

use nats_hindsight_analyzer::report::{Finding, Problem, SystemReport, Unknown};
use nats_hindsight_model::conf::ServerConfig;
use serde_json::json;

use crate::table::{Kind, Row, Table, Value};
use crate::{configured, pods};

/// A table whose rows come from the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Judged {
    Findings,
    Unknowns,
    Checks,
    Epochs,
    Problems,
    Pods,
    Settings,
}

const SYSTEM: (&str, Kind, &str) = ("system", Kind::Text, "Label of the system.");

const FINDINGS: [(&str, Kind, &str); 26] = [
    SYSTEM,
    ("id", Kind::Text, "Id of the finding."),
    ("code", Kind::Text, "Code of the check."),
    ("slug", Kind::Text, "Slug of the check."),
    ("severity", Kind::Text, "Severity at the end."),
    ("worst_severity", Kind::Text, "Worst severity it had."),
    ("category", Kind::Text, "Category of the check."),
    ("subject_kind", Kind::Text, "What it is about: `server`, `stream` and so on."),
    ("subject", Kind::Json, "The names of what it is about."),
    ("says", Kind::Text, "The finding in one short sentence."),
    ("summary", Kind::Text, "The finding in one sentence, which may say more."),
    ("sure", Kind::Json, "How sure it is."),
    ("steps", Kind::Json, "What to do, the first step first."),
    ("opened", Kind::Time, "Start of the first epoch with it."),
    (
        "last_good",
        Kind::Time,
        "Start of the last epoch before it that was good. It began between the two.",
    ),
    ("last_seen", Kind::Time, "Start of the last epoch with it."),
    ("closed", Kind::Time, "Start of the first epoch without it; missing while it is open."),
    ("closed_how", Kind::Text, "`cured` or `ended`."),
    ("flaps", Kind::Unsigned, "Earlier findings of this check about the same subject."),
    ("explained_by", Kind::Text, "Id of the finding that explains it."),
    ("told_by", Kind::Text, "Id of the finding of another check that says the same."),
    ("details", Kind::Json, "Fields of the check; its page describes them."),
    ("evidence", Kind::Json, "The recorded values that it rests on."),
    ("fingerprint", Kind::Text, "Digest of check and subject, the same in every recording."),
    ("opened_at", Kind::Time, "When it began exactly, if a server log shows that."),
    ("closed_at", Kind::Time, "When it ended exactly, if a server log shows that."),
];

const UNKNOWNS: [(&str, Kind, &str); 7] = [
    SYSTEM,
    ("code", Kind::Text, "Code of the check."),
    ("reason", Kind::Text, "Name of the reason."),
    ("hides", Kind::Json, "What hides the answer, such as a server that did not answer."),
    ("cure", Kind::Text, "What to do about it."),
    ("epochs", Kind::Json, "First and last epoch of each run of epochs."),
    ("subjects", Kind::Unsigned, "How many subjects could not be judged."),
];

const CHECKS: [(&str, Kind, &str); 7] = [
    SYSTEM,
    ("code", Kind::Text, "Code of the check."),
    ("subjects", Kind::Unsigned, "Different subjects."),
    ("ok", Kind::Unsigned, "Judgements that were good. Each subject counts once in each epoch."),
    ("finding", Kind::Unsigned, "Judgements that were bad."),
    ("unknown", Kind::Unsigned, "Judgements that are missing."),
    ("not_applicable", Kind::Unsigned, "Subjects to which the check does not apply."),
];

const EPOCHS: [(&str, Kind, &str); 9] = [
    SYSTEM,
    ("epoch", Kind::Text, "UUID of the epoch."),
    ("time", Kind::Time, "Its start."),
    ("number", Kind::Unsigned, "Its place in the sequence, from 0."),
    ("collector", Kind::Text, "Id of the collector."),
    ("complete", Kind::Flag, "Whether it is whole, and every request got all answers."),
    ("digest", Kind::Text, "Digest of what was recorded."),
    (
        "time_unknown",
        Kind::Flag,
        "Whether the input has no time. All times then count from 1970-01-01.",
    ),
    ("of_logs", Kind::Flag, "Whether it is only a slice of the time that server logs cover."),
];

const PROBLEMS: [(&str, Kind, &str); 5] = [
    SYSTEM,
    ("epoch", Kind::Text, "UUID of the epoch concerned."),
    ("kind", Kind::Text, "Kind of problem."),
    ("text", Kind::Text, "What was wrong with the input."),
    ("place", Kind::Text, "File and offset."),
];

impl Judged {
    pub(crate) const ALL: [Self; 7] = [
        Self::Findings,
        Self::Unknowns,
        Self::Checks,
        Self::Epochs,
        Self::Problems,
        Self::Pods,
        Self::Settings,
    ];

    pub(crate) fn table(self) -> Table {
        match self {
            Self::Findings => Table::new("findings", "Something that a check found.", &FINDINGS),
            Self::Unknowns => {
                let doc = "Judgements of a check that are missing for one reason.";
                Table::new("unknowns", doc, &UNKNOWNS)
            }
            Self::Checks => Table::new("checks", "How often a check judged what.", &CHECKS),
            Self::Epochs => Table::new("epochs", "An epoch of a system.", &EPOCHS),
            Self::Settings => configured::table(),
            Self::Pods => {
                Table::new("pods", "A Kubernetes pod of a server or a service.", &pods::COLUMNS)
            }
            Self::Problems => {
                Table::new("problems", "Something wrong with the recording itself.", &PROBLEMS)
            }
        }
    }

    /// The rows of one system.
    pub(crate) fn rows(self, system: &SystemReport, configurations: &[ServerConfig]) -> Vec<Row> {
        let label = || Value::text(&system.system);
        match self {
            Self::Settings => configured::rows(system, configurations),
            Self::Findings => system.findings.iter().map(|one| finding(label(), one)).collect(),
            Self::Unknowns => system.unknowns.iter().map(|one| unknown(label(), one)).collect(),
            Self::Checks => {
                let row = |check: &nats_hindsight_analyzer::report::CheckTotals| {
                    let counts = [
                        check.subjects,
                        check.ok,
                        check.finding,
                        check.unknown,
                        check.not_applicable,
                    ];
                    let counts = counts.into_iter().map(Value::count);
                    [label(), Value::text(check.code)].into_iter().chain(counts).collect()
                };
                system.checks.iter().map(row).collect()
            }
            Self::Epochs => {
                let row = |epoch: &nats_hindsight_analyzer::report::EpochRow| {
                    vec![
                        label(),
                        Value::text(&epoch.uuid),
                        Value::time(&epoch.time),
                        Value::count(epoch.index),
                        Value::text(&epoch.collector),
                        Value::Flag(epoch.complete),
                        Value::text(&epoch.digest),
                        Value::Flag(epoch.time_unknown),
                        Value::Flag(epoch.from.is_some()),
                    ]
                };
                system.epochs.iter().map(row).collect()
            }
            // They may concern no system.
            Self::Pods => pods::rows(&label(), system),
            Self::Problems => Vec::new(),
        }
    }

    /// The rows that belong to no single system.
    pub(crate) fn rows_of_all(self, problems: &[Problem]) -> Vec<Row> {
        if self == Self::Problems { problems.iter().map(problem).collect() } else { Vec::new() }
    }
}

fn finding(system: Value, finding: &Finding) -> Row {
    let closed = finding.closed.as_ref();
    let steps: Vec<String> = finding.steps.iter().map(ToString::to_string).collect();
    vec![
        system,
        Value::text(&finding.id),
        Value::text(finding.code),
        Value::text(finding.slug),
        Value::text(finding.severity.as_str()),
        Value::text(finding.worst_severity.as_str()),
        Value::text(finding.category),
        Value::text(finding.subject.kind()),
        Value::json(&json!(finding.subject)),
        Value::text(finding.says.to_string()),
        Value::text(&finding.summary),
        Value::json(&json!(finding.sure)),
        Value::json(&json!(steps)),
        Value::time(&finding.opened.moment.time),
        finding.opened.last_good.as_ref().map_or(Value::Null, |good| Value::time(&good.time)),
        Value::time(&finding.last_seen.time),
        closed.map_or(Value::Null, |closed| Value::time(&closed.moment.time)),
        Value::maybe(closed.map(|closed| closed.how)),
        Value::count(finding.flaps),
        Value::maybe(finding.explained_by.as_ref()),
        Value::maybe(finding.told_by.as_ref()),
        Value::json(&finding.details),
        Value::json(&json!(finding.evidence)),
        Value::text(&finding.fingerprint),
        finding.opened.moment.at.as_deref().map_or(Value::Null, Value::time),
        closed.and_then(|closed| closed.moment.at.as_deref()).map_or(Value::Null, Value::time),
    ]
}

fn unknown(system: Value, unknown: &Unknown) -> Row {
    vec![
        system,
        Value::text(unknown.code),
        Value::text(unknown.reason),
        Value::json(&json!(unknown.hides)),
        Value::text(&unknown.cure),
        Value::json(&json!(unknown.epochs)),
        Value::count(unknown.count),
    ]
}

fn problem(problem: &Problem) -> Row {
    vec![
        Value::maybe(problem.system.as_ref()),
        Value::maybe(problem.epoch.as_ref()),
        Value::text(&problem.kind),
        Value::text(&problem.text),
        Value::maybe(problem.where_.as_ref()),
    ]
}
