//! The report as SARIF 2.1.0, for code scanning.

use std::collections::BTreeMap;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::{Report, Severity, Subject, SystemReport};
use nats_hindsight_analyzer::{plain, words};
use nats_hindsight_snapshot::hex;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::file_line::FileLine;
use super::row::{Row, rows};
use super::{json, not_seen};

const SCHEMA: &str = "https://json.schemastore.org/sarif-2.1.0.json";
const PAGES: &str = "https://github.com/nats-hindsight/nats-hindsight/blob/main/docs/checks";

/// GitHub accepts 1,024 characters in the description of a rule.
const DESCRIPTION: usize = 1000;

/// The whole report as one run.
///
/// Code scanning makes an open alert of every result, so only open findings are results. Those that
/// are over are in the run's property `endedResults`.
pub fn render(report: &Report) -> String {
    render_with(report, &Rules::of_process())
}

/// The same for a report of other rules than those of the process.
pub fn render_with(report: &Report, rules: &Rules) -> String {
    let checks = rules.checks();
    let rules: Vec<Value> = checks.iter().map(|check| rule(check)).collect();
    let (open, ended): (Vec<_>, Vec<_>) =
        rows(report).partition(|row| row.finding.closed.is_none());
    let headlines: Vec<Value> = report.systems.iter().map(headline).collect();
    json::render(&json!({
        "$schema": SCHEMA,
        "version": "2.1.0",
        "runs": [{
            "tool": { "driver": { "name": "hindsight", "version": report.tool, "rules": rules } },
            "results": results(&open, checks),
            "invocations": [invocation(report)],
            "properties": { "headlines": headlines, "endedResults": results(&ended, checks) },
        }],
    }))
}

fn rule(check: &Check) -> Value {
    let title = words::capital(check.title);
    let meaning = section(check.page, "What it means").unwrap_or(&title);
    let meaning = meaning.split_whitespace().collect::<Vec<_>>().join(" ");
    json!({
        "id": check.code,
        "name": check.slug,
        "shortDescription": { "text": check.title },
        "fullDescription": { "text": plain::cut(&meaning, DESCRIPTION) },
        "help": {
            "text": section(check.page, "What to do").unwrap_or(check.page),
            "markdown": for_readers(check.page),
        },
        "helpUri": format!("{PAGES}/{}.md", check.code),
        "defaultConfiguration": { "level": level(check.severity) },
    })
}

/// A check's page without the rule and its blind spots, which the reader of an alert does not need.
fn for_readers(page: &str) -> &str {
    page.split("\n## How it is decided").next().unwrap_or(page)
}

/// The text below a heading of a check's page.
fn section<'a>(page: &'a str, heading: &str) -> Option<&'a str> {
    let (_, below) = page.split_once(&format!("## {heading}"))?;
    below.split("\n## ").next().map(str::trim).filter(|text| !text.is_empty())
}

fn headline(system: &SystemReport) -> Value {
    let headline = &system.headline;
    let not_seen: Vec<String> = headline.not_seen.iter().map(ToString::to_string).collect();
    json!({
        "system": system.system,
        "says": headline.says.to_string(),
        "complete": headline.complete,
        "notSeen": not_seen,
    })
}

/// A run that judged nothing has failed. Otherwise its empty list of results would be an all-clear.
fn invocation(report: &Report) -> Value {
    let mut checks = report.systems.iter().flat_map(|system| &system.checks);
    let judged = checks.any(|check| check.ok + check.finding + check.not_applicable > 0);
    let missing = not_seen::lines(report);
    let problems =
        report.problems.iter().map(|one| format!("Problem with the input: {}", one.text));
    let level = if judged { "warning" } else { "error" };
    let notifications: Vec<Value> = missing
        .chain(problems)
        .map(|text| json!({ "level": level, "message": message(&text) }))
        .collect();
    json!({ "executionSuccessful": judged, "toolExecutionNotifications": notifications })
}

fn results(rows: &[Row<'_>], checks: &[&Check]) -> Vec<Value> {
    let mut occurrences: BTreeMap<String, usize> = BTreeMap::new();
    let one = |row: &Row<'_>| {
        // GitHub matches alerts across uploads by this value alone, so it has no time in it.
        let both = Sha256::new().chain_update(&row.finding.fingerprint).chain_update(row.system);
        let hash = hex(&both.finalize()[..8]);
        let occurrence = occurrences.entry(hash.clone()).or_default();
        *occurrence += 1;
        let rule = checks.iter().position(|check| check.code == row.finding.code);
        result(row, rule, &format!("{hash}:{occurrence}"))
    };
    rows.iter().map(one).collect()
}

fn result(row: &Row<'_>, rule: Option<usize>, line_hash: &str) -> Value {
    let finding = row.finding;
    let (uri, line) = match FileLine::of(finding) {
        Some(FileLine { file, line }) => {
            (encoded(&file).replace("%2F", "/").replace("%2E", "."), line)
        }
        None => (path(row.system, &finding.subject), 1),
    };
    json!({
        "ruleId": finding.code,
        "ruleIndex": rule,
        "level": level(finding.worst_severity),
        "message": message(&format!("{}: {} ({})", row.subject(), finding.says, row.times())),
        "locations": [{
            "physicalLocation": {
                "artifactLocation": { "uri": uri },
                "region": { "startLine": line },
            },
        }],
        "partialFingerprints": {
            "finding/v1": finding.fingerprint,
            "primaryLocationLineHash": line_hash,
        },
        "properties": {
            "id": finding.id,
            "subject": row.subject_key(),
            "severity": finding.severity.as_str(),
            "open": finding.closed.is_none(),
            "goodUntil": row.good_until(),
            "firstSeen": row.first_seen(),
            "lastSeen": row.last_seen(),
            "ended": row.ended(),
        },
    })
}

/// In SARIF, `[text](target)` is a link even in plain text. A name must not make one.
fn message(text: &str) -> Value {
    json!({ "text": plain::shown(text).replace("](", "] (") })
}

const fn level(severity: Severity) -> &'static str {
    match severity {
        Severity::Critical => "error",
        Severity::Warning => "warning",
        Severity::Info => "note",
    }
}

/// Code scanning refuses a file if one result has no relative path, so system and subject make one.
fn path(system: &str, subject: &Subject) -> String {
    let owner = match subject {
        Subject::Server { cluster, .. } | Subject::Gateway { cluster, .. } => cluster.as_str(),
        Subject::Service { account, .. }
        | Subject::Account { account, .. }
        | Subject::User { account, .. }
        | Subject::Stream { account, .. } => account.as_str(),
        Subject::Consumer { stream, .. } => stream.as_str(),
        Subject::Cluster { .. }
        | Subject::LeafNode { .. }
        | Subject::MetaGroup { .. }
        | Subject::Workload { .. }
        | Subject::Other => "",
    };
    let parts = [system, subject.kind(), owner, subject.short_name()];
    let parts: Vec<String> =
        parts.iter().filter(|part| !part.is_empty()).map(|part| encoded(part)).collect();
    parts.join("/")
}

/// A segment of a path: everything but letters, digits, `-` and `_` is percent-encoded, so that no
/// name makes `..` or a scheme.
fn encoded(text: &str) -> String {
    let byte = |byte: u8| match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' => char::from(byte).to_string(),
        byte => format!("%{byte:02X}"),
    };
    text.bytes().map(byte).collect()
}

#[cfg(test)]
mod tests {
    use super::{message, path};
    use nats_hindsight_analyzer::report::Subject;

    #[test]
    fn names_make_no_link() {
        assert_eq!(message("[a](https://b)")["text"], "[a] (https://b)");
    }

    #[test]
    fn names_stay_in_their_segment() {
        let subject = Subject::Server { cluster: "A".into(), server: "../a:1".into() };
        assert_eq!(path("prod", &subject), "prod/server/A/%2E%2E%2Fa%3A1");
    }
}
