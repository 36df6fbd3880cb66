//! The two questions about every Raft group: is a member silent, and are enough left to decide?

use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::rows::tables::Peer as _;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entries, Seen};
use super::group::{Group, Grouped, Silent};
use super::hidden::Hidden;
use super::member::Member;
use super::{Bad, Judged, Outcome};
use crate::report::{Severity, Subject, rfc3339};
use crate::verdict::{
    Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb, millis_between,
};
use crate::words::duration_ms;

/// Elections take up to ten seconds. A group that has no leader for longer is in trouble.
const ELECTION_MS: i64 = 20_000;

/// A gateway that was never reached counts for the quorum of the meta group, as does a peer that was left
/// behind.
const FIND_UNSEEN: &str = "check that every configured gateway is connected";

/// Shows the servers that run JetStream and the meta group. Unlike `nats stream info`, it answers without a leader.
const REPORT: &str = "nats server report jetstream";

const LOSE: Verb = Verb::state("has lost", "have lost", "lost");

/// The checks that tell why a server that answers keeps nothing any more: its disk or memory is full, or its
/// JetStream stopped.
const STOPPED: &[&str] = &["JETSTREAM_016", "JETSTREAM_007", "SERVER_014"];

/// What is remembered of a group.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Lead {
    leader: SmolStr,
    /// The first epoch in which it led.
    since: Option<Timestamp>,
    /// The first epoch without a leader.
    leaderless: Option<Timestamp>,
    members: Vec<SmolStr>,
}

impl Lead {
    /// For how long the leader has led at least.
    fn leads_ms(&mut self, (leader, told): (SmolStr, Option<Timestamp>), now: Timestamp) -> i64 {
        if self.leader != leader {
            (self.leader, self.since) = (leader, Some(now));
        }
        self.leaderless = None;
        let since = told.or(self.since).unwrap_or(now);
        millis_between(since, now)
    }

    /// The group as its leader sees it.
    pub(crate) fn group<T: Grouped>(
        &mut self,
        seen: &Seen<'_, T>,
        at: &Judging<'_>,
    ) -> Result<Group, Hidden> {
        let leads_ms = self.leads_ms(T::leader(seen)?, at.context.time);
        Group::of::<T, T::Peer>(seen, leads_ms, at)
    }

    /// Judges a group that could decide and has no leader. That is an election, unless it lasts.
    fn without_leader(
        &mut self,
        hidden: Hidden,
        (step, summary): (Phrase, String),
        at: &Judging<'_>,
    ) -> Result<Bad, Hidden> {
        if hidden.reason != Reason::Electing {
            return Err(hidden);
        }
        let since = *self.leaderless.get_or_insert(at.context.time);
        if millis_between(since, at.context.time) < ELECTION_MS {
            return Err(hidden);
        }
        let claim = Claim::new(Verb::HAVE, "no leader", step)
            .run(Command::new(REPORT))
            .afterwards("to find the cause, read the Raft messages in the server logs")
            .concluded("enough peers were online, and none became leader within 20 s");
        Ok(Bad::new(Severity::Critical, claim, summary).kind("leaderless"))
    }
}

/// Why a group has no leader although enough members are left: what to do first, and a summary. `unseen`
/// members count that nobody has ever seen.
fn why_leaderless(is_new: bool, size: u64, gone: &[Silent], unseen: u64) -> (Phrase, String) {
    let names: Vec<&str> = gone.iter().map(|silent| silent.name.as_str()).collect();
    // A server with an empty log leads only if all vote for it (`runAsCandidate` in `raft.go`).
    if is_new && (unseen > 0 || !names.is_empty()) {
        let step = match names.len() {
            0 => Phrase::from("start every server that the configured routes and gateways name"),
            _ => Phrase::from("start ").names(&names),
        };
        return (
            step,
            format!(
                "no leader was ever elected: the first election needs the votes of all {size} peers"
            ),
        );
    }
    if unseen > 0 {
        let summary =
            format!("there is no leader, and {unseen} of its {size} peers have never been seen");
        return (FIND_UNSEEN.into(), summary);
    }
    let step = "check the routes between the peers, and search their logs for election errors";
    (step.into(), "its peers are online, but none of them is the leader".to_owned())
}

/// Judges whether a member is silent while the others go on.
pub(crate) fn silent_member<T: Grouped>(
    seen: &Seen<'_, T>,
    lead: &mut Lead,
    at: &Judging<'_>,
) -> Judged {
    let group = lead.group(seen, at).map_err(|hidden| hidden.suspecting(not_current(seen)))?;
    if group.size < 2 {
        return Ok(Outcome::NotApplicable);
    }
    measure::<T>(seen.subject(), (group.heard, group.needed), at);
    if group.silent.is_empty() {
        return Ok(Outcome::Ok);
    }
    silence(group, seen, at).into()
}

/// Notes how many members are online, and how many make a quorum.
fn measure<T: Grouped>(group: &Arc<Subject>, (online, needed): (u64, u64), at: &Judging<'_>) {
    let name = if T::MEMBER == "peer" { "peers online" } else { "replicas online" };
    at.measure(group, Reading::count(name, online).limit("quorum", needed));
}

/// The members that a report of the `nats` tool marks with `!`, which means offline or not current.
fn not_current<T: Grouped>(seen: &Seen<'_, T>) -> Option<Suspicion> {
    let marked = seen.row().ok()?.below::<T::Peer>().filter(|row| Member::of(row).is_err());
    let marked = marked.filter(|row| row.get(T::Peer::CURRENT).is_ok_and(|current| !current));
    let names: Vec<SmolStr> = marked.filter_map(|row| row.get(T::Peer::NAME).ok()).collect();
    let what = if names.len() == 1 { "a replica that is" } else { "replicas that are" };
    let what = Phrase::from(format!("{what} offline or not current on ")).names(&names);
    let proof = "check when each replica was last seen, and its lag";
    (!names.is_empty()).then(|| Suspicion::new(Verb::HAVE, what, proof))
}

/// Whether the leader and the members that it calls current are a quorum, whatever is unknown of the others.
fn most_are_current<T: Grouped>(seen: &Seen<'_, T>) -> bool {
    let Ok(row) = seen.row() else { return false };
    let peers = || row.below::<T::Peer>();
    let current =
        peers().filter(|peer| peer.get(T::Peer::CURRENT).is_ok_and(|is| is)).count() as u64;
    let size = T::configured(seen).max(peers().count() as u64 + 1);
    current > 0 && current + 1 > size / 2
}

/// That a group has no leader at this moment.
fn leaderless<T: Grouped>(seen: &Seen<'_, T>) -> Suspicion {
    let unseen = T::never_seen(seen);
    let what = match unseen.len() {
        0 => Phrase::from("no leader"),
        1 => Phrase::from("no leader, and ").names(&unseen).text(" is not seen"),
        _ => Phrase::from("no leader, and ").names(&unseen).text(" are not seen"),
    };
    let proof = "an election takes seconds, so check again in a minute whether there is a leader";
    Suspicion::new(Verb::HAVE, what, proof)
}

/// The finding that the leader does not hear some members.
pub(crate) fn silence<T: Grouped>(group: Group, seen: &Seen<'_, T>, at: &Judging<'_>) -> Bad {
    let names = group.names();
    let passing = names.iter().all(|name| seen.is_excused(name, at));
    let severity = if passing { Severity::Info } else { Severity::Warning };
    let spare = group.heard.saturating_sub(group.needed);
    let margin = match spare {
        _ if group.heard < group.needed => "that is no quorum".to_owned(),
        0 => "one more failure loses quorum".to_owned(),
        _ => format!("{} more failures lose quorum", spare + 1),
    };
    let summary = format!("{} of {} {}s are online; {margin}", group.heard, group.size, T::MEMBER);
    let claim = offline(&group.silent, seen);
    Bad::new(severity, explained(claim, seen, &names), summary)
        .columns(Vec::new())
        .detail("silent", details(&group.silent, at))
        .detail("spare", spare)
        .facts(group.facts)
}

/// That members are offline, or unresponsive if their servers answer.
fn offline<T: Grouped>(silent: &[Silent], seen: &Seen<'_, T>) -> Claim {
    let names: Vec<SmolStr> = silent.iter().map(|one| one.name.clone()).collect();
    let are_up = names.iter().all(|name| seen.attendance().answered(name));
    let (state, member) = (if are_up { "unresponsive" } else { "offline" }, T::MEMBER);
    let what = match names.len() {
        1 => format!("an {state} {member}"),
        _ => format!("{state} {member}s"),
    };
    let seen_ms = silent.iter().map(|one| one.for_ms).min().filter(|ms| *ms > 0);
    let last_seen = seen_ms.map(|ms| format!(", last seen {} ago", duration_ms(ms)));
    let claim = Claim::new(Verb::HAVE, what, bring_back(&names, seen.attendance()))
        .detail(Phrase::from("on ").names(&names).text(&last_seen.unwrap_or_default()))
        .afterwards(find_cause(&names));
    match (&**seen.subject(), names.as_slice()) {
        (Subject::MetaGroup { .. }, [name]) if !are_up => {
            let remove = Phrase::from("only if ").name(name).text(
                " is gone for good, remove it from the meta group. This needs a meta leader, and the messages of its R1 streams are lost",
            );
            let command = Command::new("nats server cluster peer-remove").arg(name);
            claim.then(remove).run(command.changing())
        }
        _ => claim,
    }
}

/// Where the cause is recorded once silent members are back.
fn find_cause(names: &[SmolStr]) -> Phrase {
    match names.len() {
        0 => "to find the cause, read the server logs".into(),
        1 => Phrase::from("to find the cause, read the log of ").names(names),
        _ => Phrase::from("to find the cause, read the logs of ").names(names),
    }
}

/// Names what explains that members are silent or behind. A lost server does. Where nothing shows that it
/// is lost, its silence in the meta group does.
pub(crate) fn explained<T: Grouped>(
    claim: Claim,
    seen: &Seen<'_, T>,
    servers: &[SmolStr],
) -> Claim {
    let attendance = seen.attendance();
    let answered = servers.iter().filter(|name| attendance.answered(name)).count();
    // Members that are silent for different reasons have no common cause.
    if answered == servers.len() && answered > 0 {
        return stopped_explains(claim, servers, attendance);
    } else if answered > 0 {
        return claim;
    }
    let lost = servers.iter().map(|name| attendance.seat(name));
    let claim = claim.explained_by_any("HINT_001", lost);
    match &**seen.subject() {
        Subject::Stream { domain, .. } | Subject::Consumer { domain, .. } => {
            claim.explained_by("META_001", Subject::MetaGroup { domain: domain.clone() })
        }
        _ => claim,
    }
}

/// Names what explains that servers keep nothing any more although they answer.
fn stopped_explains(claim: Claim, servers: &[SmolStr], attendance: &Attendance) -> Claim {
    let answering = servers.iter().filter(|name| attendance.answered(name));
    let seats = answering.map(|name| attendance.seat(name));
    STOPPED.iter().fold(claim, |claim, code| claim.explained_by_any(code, seats.clone()))
}

/// Judges whether enough members are left to decide. Lost quorum is the outage itself, whatever
/// caused it.
pub(crate) fn quorum<T: Grouped>(seen: &Seen<'_, T>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
    let named = T::members(seen).into_iter().map(|name| seen.name_of(&name));
    let hidden = match lead.group(seen, at) {
        Ok(group) => {
            lead.members = named.collect();
            measure::<T>(seen.subject(), (group.heard, group.needed), at);
            if group.heard >= group.needed {
                return Ok(Outcome::Ok);
            }
            if group.heard + group.unshown >= group.needed {
                return Err(Reason::FieldUnseen.into());
            }
            let counts = (group.heard, group.size, group.needed);
            let bad = lost::<T>(&group.silent, counts, seen.attendance(), at);
            return bad.facts(group.facts).into();
        }
        Err(_) if most_are_current(seen) => return Ok(Outcome::Ok),
        Err(hidden) => hidden,
    };
    // Without a leader, servers may name nobody but themselves.
    lead.members.extend(named);
    lead.members.sort();
    lead.members.dedup();
    let known = lead.members.len() as u64;
    let (told, needed) = T::told(seen);
    let size = told.unwrap_or_else(|| T::configured(seen)).max(known);
    let gone = gone((seen.subject(), &lead.members), seen.attendance(), at);
    let needed = needed.unwrap_or(size / 2 + 1);
    // Those that nobody has ever seen may be out of sight of this recording.
    if size.saturating_sub(gone.len() as u64) < needed {
        let counts = (known - gone.len() as u64, size, needed);
        measure::<T>(seen.subject(), (counts.0, needed), at);
        return lost::<T>(&gone, counts, seen.attendance(), at).into();
    }
    let (unseen, is_new) = (size - known, T::is_new(seen));
    let is_electing = hidden.reason == Reason::Electing;
    if let Some(answered) = T::answered(seen).filter(|answered| is_electing && *answered < needed) {
        return too_few_answer(answered, size, needed).facts(T::size_facts(seen)).into();
    }
    let hidden = hidden.suspecting(is_electing.then(|| leaderless(seen)));
    let bad = lead.without_leader(hidden, why_leaderless(is_new, size, &gone, unseen), at)?;
    bad.detail("never_seen", unseen).into()
}

/// The finding that there is no leader, and that too few members answered a request to all servers to elect one.
fn too_few_answer(answered: u64, size: u64, needed: u64) -> Bad {
    let step = "start the servers that are missing from the report, or restore their routes";
    let claim = Claim::new(LOSE, "quorum", step)
        .run(Command::new(REPORT))
        .detail(format!("{answered} of {size} peers online"))
        .concluded("there is no leader, and the other servers did not answer the `nats` tool");
    Bad::new(
        Severity::Critical,
        claim,
        format!("{answered} of {size} peers are online, and a quorum needs {needed}"),
    )
    .columns(Vec::new())
    .kind("lost")
    .detail("silent", Vec::<Value>::new())
    .detail("size", size)
    .detail("needed", needed)
    .detail("never_seen", size.saturating_sub(answered))
}

/// Judges a group of which no server tells any more.
pub(crate) fn lost_quorum<T: Grouped>(
    (subject, entries): (&Subject, &Entries<T>),
    lead: &Lead,
    at: &Judging<'_>,
) -> Judged {
    let attendance = &entries.attendance;
    let gone = gone((subject, &lead.members), attendance, at);
    let (size, members) = (lead.members.len() as u64, &lead.members);
    let (alive, needed) = (size.saturating_sub(gone.len() as u64), size / 2 + 1);
    if alive < needed && size > 0 {
        measure::<T>(&Arc::new(subject.clone()), (alive, needed), at);
        return lost::<T>(&gone, (alive, size, needed), attendance, at).into();
    }
    let by: Vec<Subject> = members
        .iter()
        .filter(|name| !attendance.answered(name))
        .map(|name| attendance.seat(name))
        .collect();
    if by.is_empty() && !entries.incomplete {
        return Ok(Outcome::Ended("all its servers answer, and none has it any more"));
    }
    Err(Hidden::behind_all(Reason::ServerSilent, by))
}

/// The members of a group whose servers are gone. For how long is not known.
fn gone(
    (group, members): (&Subject, &[SmolStr]),
    attendance: &Attendance,
    at: &Judging<'_>,
) -> Vec<Silent> {
    // Members of the meta group can be in several clusters.
    let cluster = match group {
        Subject::Stream { cluster, .. } | Subject::Consumer { cluster, .. } => Some(cluster),
        _ => None,
    };
    let cluster = cluster.filter(|cluster| !cluster.is_empty());
    let gone = members.iter().filter(|name| attendance.is_gone(name, cluster, at));
    gone.map(|name| Silent { name: name.clone(), for_ms: 0 }).collect()
}

/// What to do first for members that are silent.
fn bring_back(names: &[SmolStr], attendance: &Attendance) -> Phrase {
    if names.is_empty() {
        FIND_UNSEEN.into()
    } else if names.iter().all(|name| attendance.answered(name)) {
        Phrase::from("check the JetStream storage and the log of ").names(names)
    } else {
        Phrase::from("bring ").names(names).text(" back online")
    }
}

/// The finding that too few members are heard.
fn lost<T: Grouped>(
    silent: &[Silent],
    (heard, size, needed): (u64, u64, u64),
    attendance: &Attendance,
    at: &Judging<'_>,
) -> Bad {
    let names: Vec<SmolStr> = silent.iter().map(|silent| silent.name.clone()).collect();
    let never_seen = size.saturating_sub(heard).saturating_sub(names.len() as u64);
    let (step, member) = (bring_back(&names, attendance), T::MEMBER);
    let online = format!("{heard} of {size} {member}s");
    let claim = match names.as_slice() {
        [only] if size == 1 => Claim::new(Verb::BE, "offline", step)
            .detail(Phrase::from(format!("its only {member} is on ")).name(only)),
        _ => Claim::new(LOSE, "quorum", step).detail(format!("{online} online")),
    };
    let down = names.iter().filter(|name| !attendance.answered(name));
    let claim = claim
        .run(Command::new(REPORT))
        .afterwards(find_cause(&names))
        .concluded(format!("the missing {member}s did not respond to their peers"))
        .explained_by_any("HINT_001", down.map(|name| attendance.seat(name)));
    let claim = stopped_explains(claim, &names, attendance);
    let missing = match names.len() {
        0 => String::new(),
        _ => format!("; offline: {}", names.join(", ")),
    };
    let unseen = match never_seen {
        0 => String::new(),
        _ => format!("; never seen: {never_seen}"),
    };
    let summary = match size {
        1 => format!("the only {member} is not online{missing}"),
        _ => format!("{online} are online, and a quorum needs {needed}{missing}{unseen}"),
    };
    Bad::new(Severity::Critical, claim, summary)
        .columns(Vec::new())
        .kind("lost")
        .detail("silent", details(silent, at))
        .detail("size", size)
        .detail("needed", needed)
        .detail("never_seen", never_seen)
}

/// Silent members as details: their servers, and since when at the latest if that is known.
fn details(silent: &[Silent], at: &Judging<'_>) -> Vec<Value> {
    let since = |for_ms: i64| {
        let since = at.context.time.checked_sub(SignedDuration::from_millis(for_ms));
        since.ok().filter(|_| for_ms > 0).map(rfc3339)
    };
    let row = |silent: &Silent| json!({ "server": silent.name, "since": since(silent.for_ms) });
    silent.iter().map(row).collect()
}
