//! The command of a step in words.

use nats_hindsight_analyzer::report::{Finding, Invocation};

/// Where to run a command and whether it changes something, such as ` (account APP)`. The name is not escaped.
pub(crate) fn note(run: &Invocation) -> String {
    let changes = run.changes.then(|| "this changes the system".to_owned());
    let notes: Vec<String> = run.run_in().into_iter().chain(changes).collect();
    if notes.is_empty() { String::new() } else { format!(" ({})", notes.join("; ")) }
}

/// The command of the first step, if it has one.
pub(crate) fn first_command(finding: &Finding) -> Option<&Invocation> {
    finding.commands.first().filter(|run| !run.command.is_empty())
}
