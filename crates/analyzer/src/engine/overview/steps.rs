//! The steps of a finding with their commands. Once it is over, the step is to find its cause.

use crate::report::{Advice, Command, Finding, Invocation, Sentence, Severity, Subject};
use crate::words::{is_unknown, known, second_beside};

/// `named` names its subject, and `end` is the time of the last epoch.
pub(super) fn complete(finding: &mut Finding, named: &Sentence, end: &str) {
    let advice = finding.claim.advice();
    let command = |step: &Advice| step.command.as_ref()?.about(&finding.subject);
    let first = advice.first().and_then(command).or_else(|| look_at(&finding.subject));
    let rest = advice.iter().skip(1).map(command);
    let mut commands: Vec<Invocation> =
        std::iter::once(first).chain(rest).map(Option::unwrap_or_default).collect();
    finding.steps = of(finding, named, &when(&[finding], end));
    commands.truncate(finding.steps.len());
    finding.commands = commands;
}

/// The steps of a finding, said of its own subject or of several with the same claim. `when` ends those that need a
/// time.
pub(super) fn of(finding: &Finding, named: &Sentence, when: &str) -> Vec<Sentence> {
    if finding.closed.is_some() && !finding.momentary && !finding.claim.has_cause() {
        let find = finding.claim.afterwards_about(named);
        if find.is_none() && finding.worst_severity == Severity::Info {
            return vec!["nothing: it is over".into()];
        }
        return vec![find.unwrap_or_else(|| read_logs(&finding.subject, named)).text(when)];
    }
    let step = |step: &Advice| step.about(named).text(if step.has_time { when } else { "" });
    finding.claim.advice().iter().map(step).collect()
}

/// The time in which findings began, to end a sentence with.
pub(super) fn when(findings: &[&Finding], end: &str) -> String {
    let exact: Option<Vec<&str>> =
        findings.iter().map(|it| it.opened.moment.at.as_deref()).collect();
    if let Some(first) = exact.and_then(|all| all.into_iter().min()) {
        return known(first)
            .map(|first| format!(" at {}", second_beside(first, end)))
            .unwrap_or_default();
    }
    let first = findings.iter().map(|it| it.began_by().time.as_str()).max().unwrap_or(end);
    let to = second_beside(first, end);
    let goods = findings.iter().map(|finding| finding.opened.last_good.as_ref());
    match goods.min_by_key(|good| good.map(|good| good.epoch)).flatten() {
        _ if is_unknown(first) => String::new(),
        Some(good) if !is_unknown(&good.time) => {
            format!(" from {} to {to} UTC", second_beside(&good.time, end))
        }
        _ => format!(" before {to} UTC"),
    }
}

/// Where the cause is recorded, if the check does not know better.
fn read_logs(subject: &Subject, named: &Sentence) -> Sentence {
    let words = match subject {
        Subject::Server { .. } | Subject::LeafNode { .. } | Subject::Service { .. } => {
            "the log of "
        }
        Subject::Cluster { .. } => "the server logs of ",
        _ => "what the server logs say about ",
    };
    Sentence::from("to find the cause, read ").text(words).then(named)
}

/// The command that shows the state of a subject, for a first step that has none of its own.
pub(super) fn look_at(subject: &Subject) -> Option<Invocation> {
    let template = match subject {
        Subject::Cluster { .. } => "nats server list",
        Subject::Server { .. } => "nats server info {server}",
        Subject::LeafNode { .. } => "nats server report leafnodes",
        Subject::Gateway { .. } => "nats server report gateways",
        Subject::Service { .. } => "nats service info {service}",
        Subject::User { .. } => "nats server report connections --account={account_id}",
        Subject::Account { .. } => "nats server account info {account_id}",
        Subject::Stream { .. } => "nats stream info {stream}",
        Subject::Consumer { .. } => "nats consumer info {stream} {consumer}",
        Subject::MetaGroup { .. } => "nats server report jetstream",
        Subject::Workload { .. } | Subject::Other => return None,
    };
    let is_of_account = matches!(subject, Subject::Stream { .. } | Subject::Consumer { .. });
    let fallback = if is_of_account { "nats stream report" } else { "nats server list" };
    [template, fallback].iter().find_map(|template| Command::new(template).about(subject))
}
