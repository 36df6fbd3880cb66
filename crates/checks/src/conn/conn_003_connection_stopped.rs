//! `CONN_003`: a server rejected or lost client connections.

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::{closed, closed_page, open};
use nats_hindsight_model::rows::tables::{ClosedConnection, Server};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::probes::Probes;
use super::reasons::{EXPIRED, Ending, Harmless, ending};
use super::renewals::{Logins, Renewal};
use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{
    Bad, Client, Events, Excess, Frequency, Hidden, Judged, Measured, ON_CLIENTS, Outcome,
    Programs, RowCheck, Seen, Window, scan_processes,
};
use crate::logged;
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CONN_003",
    slug: "connection-stopped",
    title: "a server rejected or lost client connections",
    severity: Severity::Warning,
    category: "Errors",
    required: &[&[Endpoint::CONNZ_CLOSED]],
    thresholds: &[&LEAST, &RECENT],
    scan: scan_processes::<ConnectionStopped>()
        .and_logs(logged::clients::rejected)
        .finds(Trouble::ClientRejected)
        .or_by_kind(&[("denied", Trouble::PermissionDenied), ("acks_denied", Trouble::AcksDenied)])
        .marks_connections(None),
    page: include_str!("conn_003_connection_stopped.md"),
    ..ON_CLIENTS
};

pub(crate) static LEAST: Threshold = Threshold::count(
    "least",
    10,
    "connections closed for one reason at which it is reported; for some reasons one is enough",
);

static RECENT: Threshold =
    Threshold::seconds("recent", 600, "time within which closed connections are counted");

/// Most programs that are listed.
const LISTED: usize = 50;

struct ConnectionStopped;

type Closed<'a> = Client<'a, ClosedConnection>;

/// What is remembered of the last epoch that had the list of a server.
#[derive(Default, PartialEq)]
struct Past {
    /// The clock of the server.
    now: Option<Timestamp>,
    /// The connections that have not been reported yet.
    windows: BTreeMap<Cause, Window>,
    /// The ids of expired connections whose clients still had time to reconnect.
    awaited: BTreeSet<u64>,
    /// Whether a list of open connections was missing in which such a client had to be looked up.
    is_renewal_unseen: bool,
}

/// Why connections ended.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Cause {
    reason: SmolStr,
    harmless: Option<Harmless>,
}

/// The listed connections with one cause.
struct Group<'a> {
    ending: Ending,
    all: Vec<Closed<'a>>,
    /// When those ended that no earlier epoch has counted.
    new: Vec<Timestamp>,
}

impl RowCheck for ConnectionStopped {
    type Table = Server;
    type Past = Past;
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
        closed::ID.declared(),
        closed::START.declared(),
        closed::LANG.declared(),
        closed::USER.declared(),
        open::KIND.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
        open::START.declared(),
    ];
    const CLIENTS: bool = true;

    fn judge(server: &Seen<'_, Server>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let (page, closed) = server.closed()?;
        let stops = closed.iter().map(|one| one.get(closed::STOP));
        let stops: Vec<Timestamp> = stops.collect::<Result<_, _>>()?;
        let is_full = page.get(closed_page::ROWS)? >= page.get(closed_page::LIMIT)?;
        // Early recordings have the first connections instead of the last ones.
        if is_full && stops.first() < stops.last() {
            return Err(Reason::ConnectionsIncomplete.into());
        }
        let now = page.get(closed_page::NOW)?;
        let was_missed = past.now.is_none() && at.context.previous.is_some();
        let since = past.now.replace(now).unwrap_or_else(|| first_look(now, at));
        let is_cut = is_full && stops.iter().min().is_some_and(|oldest| *oldest > since);
        // What ended during the missed epochs is not counted, and might have been enough.
        let is_short = was_missed && closed.iter().any(|one| ending_of(one).is_some());
        let groups = past.group(server, closed, since..now)?;
        let all: usize = groups.values().map(|group| group.new.len()).sum();
        at.measure(server.subject(), Reading::count("rejected or lost connections", all as u64));
        match bad(&past.found(groups, now, at)?, is_cut, server.subject()) {
            Some(bad) => bad.into(),
            None if is_cut || past.is_renewal_unseen => Err(Reason::ConnectionsIncomplete.into()),
            None if is_short => Err(Reason::HistoryShort.into()),
            None => Ok(Outcome::Ok),
        }
    }
}

/// Names what explains that most connections ended: an account that expired or is full, a server that is full, or
/// one that hung or was lost.
fn explained(claim: Claim, server: &Subject, first: &Found) -> Claim {
    let accounts = || first.programs.accounts().into_iter().map(subjects::account);
    match first.reason.as_str() {
        "Read Error" | "Write Error" => claim.related(Relation::MissingPeer, [server.clone()]),
        "Maximum Connections Exceeded" => claim.related(Relation::LimitedBy, [server.clone()]),
        "Maximum Account Connections Exceeded" => claim.related(Relation::LimitedBy, accounts()),
        EXPIRED => claim.related(Relation::Implicated, accounts()),
        _ => claim,
    }
}

/// The time from which on connections count if the server was not heard before.
fn first_look(now: Timestamp, out: &Judging<'_>) -> Timestamp {
    let recent = out.settings.millis(&RECENT);
    let since_ms =
        if out.context.previous.is_some() { out.context.since_previous_ms() } else { recent };
    now.checked_sub(SignedDuration::from_millis(since_ms)).unwrap_or(Timestamp::MIN)
}

/// What the end of a client connection says, or that of a leaf connection that the server refused. Those that it
/// lost are `HINT_013`.
fn ending_of(one: &Closed<'_>) -> Option<Ending> {
    let is_leaf = one.row.text(closed::KIND).is_some_and(|kind| kind == "Leafnode");
    ending(one.reason()).filter(|ending| one.is_client() || (is_leaf && ending.is_of_leafs))
}

/// Connections that ended for one reason often enough.
struct Found {
    reason: SmolStr,
    harmless: Option<Harmless>,
    ending: Ending,
    number: u64,
    /// The same since the finding began.
    total: u64,
    since: Timestamp,
    programs: Programs<Timestamp>,
}

impl Past {
    /// Sorts the connections that ended badly by their cause. `time` is that since the previous list.
    fn group<'a>(
        &mut self,
        server: &Seen<'_, Server>,
        closed: Vec<Closed<'a>>,
        time: Range<Timestamp>,
    ) -> Result<BTreeMap<Cause, Group<'a>>, Hidden> {
        let (probes, logins) = (Probes::among(&closed), LazyCell::new(|| Logins::around(server)));
        let (awaited, mut groups) = (std::mem::take(&mut self.awaited), BTreeMap::new());
        self.is_renewal_unseen = false;
        for one in closed {
            let reason = one.get(closed::REASON)?;
            let Some(ending) = ending_of(&one) else { continue };
            let (id, stop) = (one.get(closed::ID)?, one.get(closed::STOP)?);
            let is_new = stop > time.start;
            let harmless = if reason != EXPIRED {
                probes.includes(&one).then_some(Harmless::Probes)
            } else if is_new || awaited.contains(&id) {
                let renewal = logins.after(&one.row, stop, time.end);
                if renewal == Renewal::Awaited {
                    self.awaited.insert(id);
                }
                self.is_renewal_unseen |= renewal == Renewal::Unseen && !is_new;
                match renewal {
                    Renewal::Failed => None,
                    Renewal::Reconnected => Some(Harmless::Reconnected),
                    Renewal::Awaited | Renewal::Unseen => Some(Harmless::Expired),
                }
            } else {
                continue;
            };
            let empty =
                Group { ending: ending.excused(harmless), all: Vec::new(), new: Vec::new() };
            let group = groups.entry(Cause { reason, harmless }).or_insert(empty);
            if is_new || (harmless.is_none() && awaited.contains(&id)) {
                group.new.push(stop);
            }
            group.all.push(one);
        }
        Ok(groups)
    }

    /// What is worth a finding, the worst first.
    fn found(
        &mut self,
        groups: BTreeMap<Cause, Group<'_>>,
        now: Timestamp,
        at: &Judging<'_>,
    ) -> Result<Vec<Found>, Hidden> {
        for (cause, window) in &mut self.windows {
            if !groups.contains_key(cause) {
                window.close();
            }
        }
        let mut found = Vec::new();
        for (cause, Group { ending, all, mut new }) in groups {
            let (window, often) =
                (self.windows.entry(cause.clone()).or_default(), frequency(ending, at));
            new.sort_unstable();
            for stop in new {
                window.add(Events::between(stop, stop, 1), often);
            }
            let Some(Excess { events, total }) = window.judge(now, often) else { continue };
            let counted = Measured::of(all, |one| {
                Ok(Some(one.get(closed::STOP)?).filter(|stop| *stop >= events.from))
            })?;
            let programs =
                counted.programs(|_| true, ("reason", closed::REASON.declared())).most_first();
            let Cause { reason, harmless } = cause;
            found.push(Found {
                reason,
                harmless,
                ending,
                number: events.count,
                total,
                since: events.from,
                programs,
            });
        }
        found.sort_by_key(|found| Reverse((found.ending.severity, found.number)));
        Ok(found)
    }
}

fn frequency(ending: Ending, at: &Judging<'_>) -> Frequency {
    if ending.one_is_enough {
        return Frequency::ONCE;
    }
    let usual =
        Frequency { least: at.settings.count(&LEAST), window_ms: at.settings.millis(&RECENT) };
    ending.per_minute.map_or(usual, |least| Frequency { least, window_ms: 60_000 })
}

/// There may be more connections than were counted if the list is cut.
fn claim(first: &Found, is_cut: bool) -> Claim {
    let ((did, one), ending) = (first.ending.did, first.ending);
    let (many, at_least) = (format!("{one}s"), if is_cut { "at least " } else { "" });
    let what = format!("{at_least}{}", words::quantity(first.total, one, &many));
    let claim = Claim::new(Verb::event(did), what, ending.step(&first.programs.distinct_names()))
        .run(Command::new("nats server report connections --host={server} --state=closed"))
        .together(many)
        .detail(
            Phrase::default().name(&first.reason).text(first.harmless.map_or("", Harmless::remark)),
        );
    match ending.logged {
        Some(text) => {
            let log =
                Phrase::from("search the log of ").subject().text(&format!(" for \"{text}\""));
            claim.then(log).at_that_time()
        }
        None => claim,
    }
}

fn bad(found: &[Found], is_cut: bool, server: &Subject) -> Option<Bad> {
    let first = found.first()?;
    let claim = claim(first, is_cut);
    let each = found.iter().map(|one| {
        format!("{} with {}", words::quantity(one.number, "connection", "connections"), one.reason)
    });
    let summary = format!("the server closed {}", words::first_of(&each.collect::<Vec<_>>(), 4));
    let rows = found.iter().flat_map(|one| one.programs.rows("reason", |_| json!(one.reason)));
    let mut reasons: BTreeMap<&str, u64> = BTreeMap::new();
    for one in found {
        *reasons.entry(&one.reason).or_default() += one.number;
    }
    let bad = Bad::new(first.ending.severity, explained(claim, server, first), summary)
        .noting(|it| it.counted_since = Some(first.since))
        .key("reason", &first.reason)
        .detail("reasons", json!(reasons))
        .detail("at_least", is_cut)
        .detail("clients", rows.take(LISTED).collect::<Value>())
        .facts(found.iter().flat_map(|one| one.programs.facts()).take(LISTED));
    Some(match first.harmless {
        Some(harmless) => bad.detail("harmless", harmless.word()),
        None => bad,
    })
}
