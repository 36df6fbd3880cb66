//! The steps of a finding with their commands. Once it is over, the step is to find its cause.

use nats_hindsight_verdict::configured::CONFIG;
use nats_hindsight_verdict::platform::KUBERNETES;

use crate::internal::LOG;
use crate::report::{Advice, Command, Evidence, Finding, Invocation, Sentence, Severity, Subject};
use crate::words::{is_unknown, known, second_beside};

/// `named` names its subject, and `end` is the time of the last epoch.
pub(super) fn complete(finding: &mut Finding, named: &Sentence, end: &str) {
    finding.steps = of(finding, named, &when(&[finding], end));
    if !is_past(finding) {
        let command = |step: &Advice| step.command.as_ref()?.about(&finding.subject);
        finding.commands =
            finding.claim.advice().iter().map(|step| command(step).unwrap_or_default()).collect();
        return;
    }
    // The commands of the check show the present, in which there is nothing left to see.
    finding.commands = vec![Invocation::default()];
    if let Some(table) = table_that_shows(finding) {
        let time = &finding.last_seen.time;
        let show = Command::new("hindsight show").word(table).word("PATH").flag("--at", time);
        let step = format!(
            "list the {table} as they were at {} UTC, where PATH is the recording",
            second_beside(time, end)
        );
        finding.steps.push(step.as_str().into());
        finding.commands.push(show.about(&finding.subject).unwrap_or_default());
    }
}

/// Whether the steps of its check no longer apply.
fn is_past(finding: &Finding) -> bool {
    finding.closed.is_some() && !finding.momentary && !finding.claim.has_cause()
}

/// The table of `hindsight show` that has the state behind a past problem.
fn table_that_shows(finding: &Finding) -> Option<&'static str> {
    let is_reply = |fact: &Evidence| ![LOG, KUBERNETES, CONFIG].contains(&fact.endpoint.as_str());
    if finding.worst_severity == Severity::Info
        || is_unknown(&finding.last_seen.time)
        || !finding.evidence.iter().any(is_reply)
    {
        return None;
    }
    let largest = finding.claim.largest().and_then(|it| it.largest.first()?.subject.as_ref());
    match largest.unwrap_or(&finding.subject) {
        Subject::Stream { .. } => Some("streams"),
        Subject::Consumer { .. } => Some("consumers"),
        Subject::Service { .. } => Some("services"),
        _ => None,
    }
}

/// The steps of a finding, said of its own subject or of several with the same claim. `when` ends those that need a
/// time.
pub(super) fn of(finding: &Finding, named: &Sentence, when: &str) -> Vec<Sentence> {
    if is_past(finding) {
        return vec![find_cause(finding, named, when)];
    }
    let step = |step: &Advice| {
        with_log_line(step.about(named).text(if step.has_time { when } else { "" }), finding)
    };
    let mut steps: Vec<Sentence> = finding.claim.advice().iter().map(step).collect();
    if let (Some(first), Some((title, shares))) = (steps.first_mut(), shares(finding)) {
        *first = std::mem::take(first).text(&format!(". {title}: ")).then(&shares);
    }
    steps
}

fn find_cause(finding: &Finding, named: &Sentence, when: &str) -> Sentence {
    let own = finding.claim.afterwards_about(named);
    if own.is_none() && finding.worst_severity == Severity::Info {
        return "nothing: it is over".into();
    }
    if let Some((title, shares)) = shares(finding) {
        let start = format!(", start with the {} at that time: ", title.to_lowercase());
        return Sentence::from("to find the cause for ").then(named).text(&start).then(&shares);
    }
    match (own, log_lines(finding).next()) {
        (Some(own), _) => with_log_line(own.text(when), finding),
        (None, Some(line)) => Sentence::from("to find the cause for ")
            .then(named)
            .text(", read the lines before ")
            .name(place(line)),
        (None, None) => read_logs(&finding.subject, named).text(when),
    }
}

/// The title of the largest contributors, and their names with their shares.
fn shares(finding: &Finding) -> Option<(&'static str, Sentence)> {
    let breakdown = finding.claim.largest()?;
    Some((breakdown.title, breakdown.shares()?))
}

/// A step puts what to search a log for in quotes. If the finding cites such a line, this adds where it is.
fn with_log_line(step: Sentence, finding: &Finding) -> Sentence {
    let words = step.to_string();
    for wanted in words.split('"').skip(1).step_by(2) {
        let has_it = |line: &&Evidence| line.value.as_str().is_some_and(|it| it.contains(wanted));
        if let Some(line) = log_lines(finding).find(has_it) {
            return step.text(". There is a match at ").name(place(line));
        }
    }
    step
}

fn log_lines(finding: &Finding) -> impl Iterator<Item = &Evidence> {
    finding.evidence.iter().filter(|fact| fact.endpoint == LOG)
}

fn place(line: &Evidence) -> &str {
    line.path.trim_start_matches("./")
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

/// The command that shows the state of a subject, to confirm a suspicion about it.
pub(super) fn look_at(subject: &Subject) -> Option<Invocation> {
    Command::showing(subject)?.about(subject)
}
