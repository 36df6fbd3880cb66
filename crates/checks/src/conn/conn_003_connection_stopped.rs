//! `CONN_003`: a server refused clients, or lost them.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::rows::tables::connection::{closed, closed_page};
use nats_hindsight_model::rows::tables::{ClosedConnection, ClosedPage};
use nats_hindsight_model::rows::{Declared, Missing, Row};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::programs::{Group, Programs, Told};
use super::reasons::{Ending, ending};
use super::servers::{Server, closed_connections};
use crate::check::{Check, Follow, Scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Claim, FindingDraft, Judging, Reason, Verb, with_rows};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CONN_003",
    slug: "connection-stopped",
    title: "a server refused clients, or lost them",
    severity: Severity::Warning,
    category: "Errors",
    subject: "server",
    required: &[&[Endpoint::CONNZ_CLOSED]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&LEAST, &RECENT],
    scan: Scan::follow::<ConnectionStopped>(),
    page: include_str!("conn_003_connection_stopped.md"),
};

static LEAST: Threshold =
    Threshold::count("least", 10, "connections that ended for one reason, unless one is enough");

static RECENT: Threshold =
    Threshold::seconds("recent", 600, "in the first epoch, what ended within this time counts");

/// Most programs that are listed.
const LISTED: usize = 50;

struct ConnectionStopped;

/// The connections that ended on a server for a reason that is worth a look.
struct Stopped {
    /// The server's clock.
    now: Timestamp,
    /// End of the oldest listed connection, if there are more than the list has.
    oldest: Option<Timestamp>,
    /// When they ended, by reason.
    by_reason: BTreeMap<SmolStr, Programs<Timestamp>>,
}

impl Follow for ConnectionStopped {
    type Facts = Vec<Server<Stopped>>;
    /// The clock of each server in the last epoch that had its list, by its id.
    type State = BTreeMap<SmolStr, Timestamp>;
    const COLUMNS: &'static [&'static Declared] = &[
        closed_page::NOW.declared(),
        closed_page::ROWS.declared(),
        closed_page::LIMIT.declared(),
        closed::KIND.declared(),
        closed::STOP.declared(),
        closed::REASON.declared(),
        closed::ACCOUNT.declared(),
        closed::NAME.declared(),
        closed::IP.declared(),
    ];

    fn observe(view: &View<'_>) -> Self::Facts {
        closed_connections(view, stopped)
    }

    fn judge(before: &mut Self::State, servers: &Self::Facts, out: &mut Judging<'_>) {
        for server in servers {
            let subject = server.subject.clone();
            let stopped = match &server.told {
                Ok(stopped) => stopped,
                Err(reason) => {
                    out.unknown(subject, *reason, Vec::new());
                    continue;
                }
            };
            let known = before.insert(server.id.clone(), stopped.now);
            let since = known.unwrap_or_else(|| first_look(stopped.now, out));
            let is_cut = stopped.oldest.is_some_and(|oldest| oldest > since);
            let found = found(stopped, since, out);
            match draft(&found, is_cut) {
                Some(draft) => {
                    let claim = explained(draft.claim, &subject, &found);
                    out.finding(subject, FindingDraft { claim, ..draft });
                }
                None if is_cut => out.unknown(subject, Reason::ConnectionsIncomplete, Vec::new()),
                None => out.ok(subject, []),
            }
        }
    }
}

/// Names what explains that most connections ended: an account that expired, a server that is full, or one that
/// hung or was lost.
fn explained(claim: Claim, server: &Subject, found: &[Found<'_>]) -> Claim {
    let Some(first) = found.first() else { return claim };
    if matches!(first.reason, "Read Error" | "Write Error") {
        return claim.explained_by("HINT_001", server.clone());
    }
    if first.reason == "Maximum Connections Exceeded" {
        return claim.explained_by("SERVER_011", server.clone());
    }
    let is_expired = first.reason == "Authentication Expired";
    let groups = first.groups.iter().filter(|_| is_expired);
    let accounts: BTreeSet<&SmolStr> = groups.map(|(group, _)| group.program.account()).collect();
    claim.explained_by_any("HINT_014", accounts.into_iter().map(subjects::account))
}

/// The time from which on connections count if the server was not heard before.
fn first_look(now: Timestamp, out: &Judging<'_>) -> Timestamp {
    let recent = out.settings.millis(&RECENT);
    let since_ms =
        if out.context.previous.is_some() { out.context.since_previous_ms() } else { recent };
    now.checked_sub(SignedDuration::from_millis(since_ms)).unwrap_or(Timestamp::MIN)
}

/// What the list of a server says.
fn stopped(
    page: &Row<'_, ClosedPage>,
    clients: Vec<Told<'_, ClosedConnection>>,
) -> Result<Stopped, Reason> {
    let mut by_reason: BTreeMap<SmolStr, Vec<(Told<'_, ClosedConnection>, Timestamp)>> =
        BTreeMap::new();
    let stop = |row: Row<'_, ClosedConnection>| row.get(closed::STOP);
    let stops: Result<Vec<Timestamp>, Missing> = page.below().map(stop).collect();
    let stops = stops.map_err(|_| Reason::FieldUnseen)?;
    for told in clients {
        let (reason, stop) = (told.row.get(closed::REASON), told.row.get(closed::STOP));
        let (Ok(reason), Ok(stop)) = (reason, stop) else { return Err(Reason::FieldUnseen) };
        if ending(&reason).is_some() {
            by_reason.entry(reason).or_default().push((told, stop));
        }
    }
    let number = |column| page.get(column).map_err(|_| Reason::FieldUnseen);
    let is_full = number(closed_page::ROWS)? >= number(closed_page::LIMIT)?;
    // Early recordings have the first connections instead of the last ones.
    if is_full && stops.first() < stops.last() {
        return Err(Reason::ConnectionsIncomplete);
    }
    let grouped = by_reason.into_iter().map(|(reason, all)| {
        (reason, Programs::of(all.into_iter(), ("reason", closed::REASON.declared())))
    });
    Ok(Stopped {
        now: page.get(closed_page::NOW).map_err(|_| Reason::FieldUnseen)?,
        oldest: stops.into_iter().min().filter(|_| is_full),
        by_reason: grouped.into_map(),
    })
}

/// Connections that ended for one reason since the epoch before.
struct Found<'a> {
    reason: &'a str,
    ending: Ending,
    number: usize,
    /// The programs, each with the number of its connections; most first.
    groups: Vec<(&'a Group<Timestamp>, usize)>,
}

/// What is worth a finding, the worst first.
fn found<'a>(stopped: &'a Stopped, since: Timestamp, out: &Judging<'_>) -> Vec<Found<'a>> {
    let least = usize::try_from(out.settings.count(&LEAST)).unwrap_or(usize::MAX);
    let new = |all: &[Timestamp]| all.iter().filter(|stop| **stop > since).count();
    let of_reason = |(reason, programs): (&'a SmolStr, &'a Programs<Timestamp>)| {
        let ending = ending(reason)?;
        let groups = programs.worst.iter().map(|group| (group, new(&group.all)));
        let mut groups: Vec<_> = groups.filter(|(_, number)| *number > 0).collect();
        groups.order_by_key(|(_, number)| Reverse(*number));
        let number = programs.all().filter(|stop| **stop > since).count();
        let is_enough = number >= if ending.one_is_enough { 1 } else { least.max(1) };
        is_enough.then_some(Found { reason, ending, number, groups })
    };
    let mut found: Vec<Found<'_>> = stopped.by_reason.iter().filter_map(of_reason).collect();
    found.order_by_key(|found| Reverse((found.ending.severity, found.number)));
    found
}

fn draft(found: &[Found<'_>], is_cut: bool) -> Option<FindingDraft> {
    let first = found.first()?;
    let names: Vec<&str> = first.groups.iter().map(|(group, _)| group.program.name()).collect();
    let names: Vec<&str> = names.into_iter().collect::<BTreeSet<_>>().into_iter().collect();
    let number = format!("{}{}", if is_cut { "at least " } else { "" }, first.number);
    let claim = Claim::new(Verb::HAVE, first.ending.what(), first.ending.step(&names))
        .detail(format!("{number} times {}", first.reason));
    let each = found.iter().map(|one| format!("{} times {}", one.number, one.reason));
    let each: Vec<String> = each.collect();
    let rows = found.iter().flat_map(|one| {
        one.groups.iter().map(|(group, number)| {
            let mut row = group.program.row(*number);
            row.insert("reason".to_owned(), one.reason.into());
            Value::from(row)
        })
    });
    let evidence = found.iter().flat_map(|one| &one.groups).map(|(group, _)| group.worst.clone());
    let reasons: BTreeMap<&str, usize> =
        found.iter().map(|one| (one.reason, one.number)).into_map();
    let details = json!({ "reasons": reasons, "at_least": is_cut });
    Some(FindingDraft {
        severity: first.ending.severity,
        claim,
        summary: format!("connections ended since the epoch before: {}", words::first_of(&each, 4)),
        key_fields: BTreeMap::from([("reason", first.reason.into())]),
        details: with_rows(details, [("clients", rows.take(LISTED).collect())]),
        evidence: evidence.take(LISTED).collect(),
        members: BTreeSet::new(),
    })
}
