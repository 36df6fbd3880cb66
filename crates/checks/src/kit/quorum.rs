//! The two questions about every Raft group: is a member silent, and are enough left to decide?

use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::Peer as _;
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entries, Seen};
use super::followers::Followers;
use super::group::{Group, Grouped, Silent, lacks_peer_state};
use super::hidden::Hidden;
use super::member::Member;
use super::quorum_findings::{Leaderless, REPORT, lost, silence, too_few_answer, why_leaderless};
use super::{Bad, Judged, Outcome};
use crate::report::{Severity, Subject};
use crate::verdict::{
    Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb, millis_between,
};

/// Elections take up to ten seconds. A group that has no leader for longer is in trouble.
const ELECTION_MS: i64 = 20_000;

/// What is remembered of a group.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Lead {
    leader: SmolStr,
    /// The first epoch in which it led.
    since: Option<Timestamp>,
    /// The last epoch with a leader.
    last_led: Option<Timestamp>,
    /// The first epoch without a leader.
    leaderless: Option<Timestamp>,
    members: Vec<SmolStr>,
    /// Whether the leader gave a time of last contact for every member when it last reported.
    had_contact: bool,
    /// The size of the group then. A member that was added since had no contact.
    size: u64,
    /// Only if the leader does not report the state of its peers.
    followers: Option<Box<Followers>>,
}

impl Lead {
    /// For how long the leader has led at least.
    fn leads_ms(&mut self, (leader, told): (SmolStr, Option<Timestamp>), now: Timestamp) -> i64 {
        if self.leader != leader {
            (self.leader, self.since) = (leader, Some(now));
            self.had_contact = false;
        }
        (self.last_led, self.leaderless) = (Some(now), None);
        let since = told.or(self.since).unwrap_or(now);
        millis_between(since, now)
    }

    /// The group as its leader sees it.
    pub(crate) fn group<T: Grouped>(
        &mut self,
        seen: &Seen<'_, T>,
        at: &Judging<'_>,
    ) -> Result<Group, Hidden> {
        let leader = T::leader(seen)?;
        if (self.followers.is_some() || T::configured(seen) > 1) && lacks_peer_state(seen) {
            if leader.0.is_empty() {
                return Err(Reason::Electing.into());
            }
            self.leads_ms(leader, at.context.time);
            let followers =
                self.followers.get_or_insert_with(|| Box::new(Followers::new(self.size == 1)));
            return followers.group(seen, &self.leader, at);
        }
        self.followers = None;
        let leads_ms = self.leads_ms(leader, at.context.time);
        let group = Group::of::<T, T::Peer>(seen, leads_ms, self.had_contact, at)?;
        self.had_contact = group.has_contact;
        self.size = group.size;
        Ok(group)
    }

    /// Judges a group that could decide and has no leader. That is an election, unless it lasts.
    fn without_leader(
        &mut self,
        hidden: Hidden,
        Leaderless { step, summary, because }: Leaderless,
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
            .concluded(because);
        Ok(Bad::new(Severity::Critical, claim, summary).kind("leaderless"))
    }
}

/// Judges whether a member is silent while the others go on.
pub(crate) fn silent_member<T: Grouped>(
    seen: &Seen<'_, T>,
    lead: &mut Lead,
    at: &Judging<'_>,
) -> Judged {
    let had_contact =
        lead.had_contact && T::leader(seen).is_ok_and(|(name, _)| name == lead.leader);
    let size_before = lead.size;
    let was_missed = lead.since.is_none() && at.context.previous.is_some();
    let group = lead.group(seen, at).map_err(|hidden| hidden.suspecting(not_current(seen)))?;
    // A reply that is missing, now or in the epoch before, does not make an `active` of 0 mean "never".
    let may_be_heard = |member: &Silent| {
        (had_contact
            && group.size <= size_before
            && !seen.attendance().is_gone(&member.name, None, at))
            || (was_missed && seen.attendance().answered(&member.name))
    };
    // Several members do not answer in that same instant.
    if let [member] = &group.silent[..]
        && !group.is_silence_certain
        && may_be_heard(member)
    {
        return Err(Reason::HistoryShort.into());
    }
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

/// Judges whether enough members are left to decide. Lost quorum is the outage itself, whatever
/// caused it.
pub(crate) fn quorum<T: Grouped>(seen: &Seen<'_, T>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
    let named = T::members(seen).into_iter().map(|name| seen.name_of(&name));
    let group = lead.group(seen, at);
    if let Some(followers) = &lead.followers {
        lead.members = followers.names().cloned().collect();
    }
    let hidden = match group {
        Ok(group) => {
            if lead.followers.is_none() {
                lead.members = named.collect();
            }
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
        Err(_) if lead.followers.as_ref().is_some_and(|it| it.agree(seen, at)) => {
            lead.leaderless = None;
            return Ok(Outcome::Ok);
        }
        Err(hidden) => hidden,
    };
    // Without a leader, servers may name nobody but themselves.
    lead.members.extend(named);
    lead.members.sort();
    lead.members.dedup();
    by_attendance(seen, lead, hidden, at)
}

/// Judges the quorum by the servers that are left, where no leader's report decides.
fn by_attendance<T: Grouped>(
    seen: &Seen<'_, T>,
    lead: &mut Lead,
    hidden: Hidden,
    at: &Judging<'_>,
) -> Judged {
    let known = lead.members.len() as u64;
    let (told, needed) = T::told(seen);
    let followed = lead.followers.as_ref().map(|followers| followers.size(seen));
    let size = told.or(followed).unwrap_or_else(|| T::configured(seen)).max(known);
    let gone = gone((seen.subject(), lead), seen.attendance(), at);
    let needed = needed.unwrap_or(size / 2 + 1);
    // Those that nobody has ever seen may be out of sight of this recording.
    let is_lost = size.saturating_sub(gone.len() as u64) < needed;
    // The time for an election starts when enough members are back.
    if followed.is_some() && (is_lost || hidden.reason != Reason::Electing) {
        lead.leaderless = None;
    }
    if is_lost {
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
    let reporting: Vec<&SmolStr> = T::named_leaders(seen).into_keys().collect();
    let is_minority = (1..needed).contains(&(reporting.len() as u64));
    let why = if is_minority && !is_new && (followed.is_some() || seen.attendance().has_only_counts)
    {
        // The others may have a leader that a starting server has not met yet.
        if reporting.iter().all(|name| seen.attendance().is_young(name, at)) {
            return Err(hidden);
        }
        Leaderless::of_minority(&reporting)
    } else {
        why_leaderless(is_new, size, &gone, unseen)
    };
    let bad = lead.without_leader(hidden, why, at)?;
    bad.detail("never_seen", unseen).into()
}

/// Judges a group of which no server tells any more.
pub(crate) fn lost_quorum<T: Grouped>(
    (subject, entries): (&Subject, &Entries<T>),
    lead: &Lead,
    at: &Judging<'_>,
) -> Judged {
    let attendance = &entries.attendance;
    let gone = gone((subject, lead), attendance, at);
    let (size, members) = (lead.members.len() as u64, &lead.members);
    let (alive, needed) = (size.saturating_sub(gone.len() as u64), size / 2 + 1);
    if alive < needed && size > 0 && lead.followers.as_ref().is_none_or(|it| it.is_whole) {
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

/// The members of a group whose servers are gone or have lost JetStream. For how long is not known.
fn gone(
    (group, lead): (&Subject, &Lead),
    attendance: &Attendance,
    at: &Judging<'_>,
) -> Vec<Silent> {
    // Members of the meta group can be in several clusters.
    let cluster = match group {
        Subject::Stream { cluster, .. } | Subject::Consumer { cluster, .. } => Some(cluster),
        _ => None,
    };
    let cluster = cluster.filter(|cluster| !cluster.is_empty());
    let led_ms = lead.last_led.map_or(i64::MAX, |time| millis_between(time, at.context.time));
    let gone = lead.members.iter().filter(|name| {
        attendance.is_gone(name, cluster, at) || attendance.has_lost_jetstream(name, led_ms)
    });
    gone.map(|name| Silent { name: name.clone(), for_ms: 0 }).collect()
}
