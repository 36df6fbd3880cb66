//! What the findings about a Raft group say: offline members, a lost quorum, and what explains them.

use jiff::SignedDuration;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::Bad;
use super::attendance::Attendance;
use super::entries::Seen;
use super::group::{Group, Grouped, Silent, lacks_peer_state};
use crate::internal::Relation;
use crate::report::{Severity, Subject, rfc3339};
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::duration_ms;

/// A gateway that was never reached counts for the quorum of the meta group, as does a peer that was left
/// behind.
const FIND_UNSEEN: &str = "check that every configured gateway is connected";

/// Shows the servers that run JetStream and the meta group. Unlike `nats stream info`, it answers without a leader.
pub(super) const REPORT: &str = "nats server report jetstream";

const LOSE: Verb = Verb::state("has lost", "have lost", "lost");

/// What a finding says of a group that has no leader, and is not known to have lost its quorum.
pub(super) struct Leaderless {
    pub(super) step: Phrase,
    pub(super) summary: String,
    pub(super) because: &'static str,
}

impl Leaderless {
    fn new(step: Phrase, summary: String) -> Self {
        Self {
            step,
            summary,
            because: "enough peers were online, and none became leader within 20 s",
        }
    }

    /// Too few servers report the group to elect a leader, and nothing is known of the others.
    pub(super) fn of_minority(reporting: &[&SmolStr]) -> Self {
        Self {
step: Phrase::from("check that the peers of ").names(reporting).text(" are running and reachable"),
summary: "the servers that report it have no leader, and the state of its other peers is unknown".to_owned(),
because: "no server that reports it named a leader for 20 s",
}
    }
}

/// Why a group has no leader although enough members are left. `unseen` members count that nobody has ever seen.
pub(super) fn why_leaderless(is_new: bool, size: u64, gone: &[Silent], unseen: u64) -> Leaderless {
    let names: Vec<&str> = gone.iter().map(|silent| silent.name.as_str()).collect();
    // A server with an empty log leads only if all vote for it (`runAsCandidate` in `raft.go`).
    if is_new && (unseen > 0 || !names.is_empty()) {
        let step = match names.len() {
            0 => Phrase::from("start every server that the configured routes and gateways name"),
            _ => Phrase::from("start ").names(&names),
        };
        return Leaderless::new(
            step,
            format!(
                "no leader was ever elected: the first election needs the votes of all {size} peers"
            ),
        );
    }
    if unseen > 0 {
        let summary =
            format!("there is no leader, and {unseen} of its {size} peers have never been seen");
        return Leaderless::new(FIND_UNSEEN.into(), summary);
    }
    let step = "check the routes between the peers, and search their logs for election errors";
    Leaderless::new(step.into(), "its peers are online, but none of them is the leader".to_owned())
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
    let mut claim = offline(&group.silent, seen);
    if lacks_peer_state(seen) {
        claim = claim.concluded("servers that were members are down, or no longer name the leader");
    }
    Bad::new(severity, explained(claim, seen, &names), summary)
        .columns(Vec::new())
        .noting(|it| it.silent_peers = names)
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
    let claim = claim.related(Relation::MissingPeer, lost);
    match &**seen.subject() {
        Subject::Stream { domain, .. } | Subject::Consumer { domain, .. } => {
            claim.related(Relation::MetaGroup, [Subject::MetaGroup { domain: domain.clone() }])
        }
        _ => claim,
    }
}

/// Names what explains that servers keep nothing any more although they answer.
fn stopped_explains(claim: Claim, servers: &[SmolStr], attendance: &Attendance) -> Claim {
    let answering = servers.iter().filter(|name| attendance.answered(name));
    let seats = answering.map(|name| attendance.seat(name));
    claim.related(Relation::StoppedPeer, seats)
}

/// The finding that there is no leader, and that too few members answered a request to all servers to elect one.
pub(super) fn too_few_answer(answered: u64, size: u64, needed: u64) -> Bad {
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
pub(super) fn lost<T: Grouped>(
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
        .related(Relation::MissingPeer, down.map(|name| attendance.seat(name)));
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
        .noting(|it| (it.silent_peers, it.is_single_replica) = (names, size == 1))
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
