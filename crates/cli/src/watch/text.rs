//! What `watch` prints for people.

use std::fmt::Write as _;

use nats_hindsight_analyzer::plain::shown;
use nats_hindsight_analyzer::report::Invocation;
use nats_hindsight_analyzer::words::{count, duration_ms, first_of};
use nats_hindsight_collector::Settings;

use super::deployed::{Deployed, Members};
use super::groups::{Group, Item};
use crate::output::event_line;

/// Most clusters that the first line names.
const CLUSTERS: usize = 5;

/// What the first epoch found, and how the run goes on.
pub(super) fn start(deployed: &Deployed, settings: &Settings) -> String {
    let servers: usize = deployed.clusters.values().map(Members::count).sum();
    let clusters: Vec<String> =
        deployed.clusters.keys().filter(|name| !name.is_empty()).map(|name| shown(name)).collect();
    let alone = deployed.clusters.get("").map_or(0, Members::count);
    let mut parts = Vec::new();
    if !clusters.is_empty() {
        let kind = if clusters.len() == 1 { "cluster" } else { "clusters" };
        let servers = count(servers - alone, "server", "servers");
        parts.push(format!("{servers} in {kind} {}", first_of(&clusters, CLUSTERS)));
    }
    parts.extend((alone > 0).then(|| count(alone, "standalone server", "standalone servers")));
    let services = deployed.services.len();
    parts.extend((services > 0).then(|| count(services, "service", "services")));
    let what = match parts.as_slice() {
        [] => format!("{} (no server or service has responded yet)", shown(&settings.system)),
        _ => parts.join(" and "),
    };
    let every = settings.every.unwrap_or_default().as_millis();
    format!("watching {what}, every {}\n", duration_ms(i64::try_from(every).unwrap_or(i64::MAX)))
}

/// The causes, their effects indented below them, and the first step. The line of each finding has its time,
/// severity and id, so that `grep` finds whole lines.
pub(super) fn group(time: &str, group: &Group<'_>) -> String {
    let line = |item: &Item<'_>, indent: &str| {
        let says = shown(&item.finding.says.to_string());
        event_line(time, item.mark(), &item.finding.id, &format!("{indent}{says}"))
    };
    let causes = group.causes.iter().map(|cause| line(cause, ""));
    let mut text: String = causes.chain(group.effects.iter().map(|one| line(one, "  "))).collect();
    let margin = " ".repeat(event_line(time, "", "", "").len() - 1);
    if let Some(says) = group.root_cause() {
        let _ = writeln!(text, "{margin}cause: {}", shown(&says.to_string()));
    }
    let Some((step, command)) = group.first_step() else { return text };
    let account = command.and_then(Invocation::run_in).map(|name| format!(" ({})", shown(&name)));
    let step = shown(&step.to_string());
    let _ = writeln!(text, "{margin}first step{}: {step}", account.unwrap_or_default());
    if let Some(command) = command {
        let _ = writeln!(text, "{margin}  {}", command.line());
    }
    text
}
