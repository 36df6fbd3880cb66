//! The true reason where a check misses a reply of a server.

use std::cell::OnceCell;

use nats_hindsight_snapshot::Endpoints;
use smol_str::SmolStr;

use super::RollCall;
use super::absent::Absence;
use crate::check::Check;
use crate::report::Subject;
use crate::verdict::{Reason, Why};

const NOT_ASKED: Why = Why::Of(Reason::NotAsked);

/// If several servers hide an answer, the first of these reasons that applies to one of them counts.
const RANKS: [Why; 6] = [
    Why::SILENT,
    Why::RequestUnanswered,
    Why::ReplyUnusable,
    Why::NotScraped,
    Why::NotIncluded,
    NOT_ASKED,
];

/// In an epoch of metrics, these mean that no metric has the data. Their own cures are about the collector.
const NOT_EXPORTED: [Reason; 12] = [
    Reason::NotAsked,
    Reason::FieldUnseen,
    Reason::SettingsUnseen,
    Reason::VersionUnseen,
    Reason::ClockUnseen,
    Reason::ClockUntimed,
    Reason::ConnectionsIncomplete,
    Reason::ConnectionsSelected,
    Reason::LoginUnproven,
    Reason::NotMeasured,
    Reason::MembershipUnknown,
    Reason::FacetUnseen,
];

/// Corrects the reasons of one check in one epoch.
pub(crate) struct Blame<'a> {
    roll: &'a RollCall,
    check: &'static Check,
    endpoints: Endpoints,
    /// The reason for a verdict that names no server.
    of_any: OnceCell<Why>,
    /// The reason for all servers that the roll call does not know.
    of_strangers: OnceCell<Why>,
    /// The last list of servers and its result. Thousands of streams may share one.
    last: Option<(Vec<Subject>, Why, Vec<Subject>)>,
}

impl<'a> Blame<'a> {
    pub(crate) fn new(roll: &'a RollCall, check: &'static Check) -> Self {
        Self {
            roll,
            check,
            endpoints: check.endpoints(),
            of_any: OnceCell::new(),
            of_strangers: OnceCell::new(),
            last: None,
        }
    }

    /// The reason to report. Servers to which it does not apply are removed from `hides`.
    pub(crate) fn why(
        &mut self,
        reason: Reason,
        subject: &Subject,
        hides: &mut Vec<Subject>,
    ) -> Why {
        match self.by_requests(reason, subject, hides) {
            why if !self.roll.replies.are_metrics => why,
            Why::Of(reason) if NOT_EXPORTED.contains(&reason) => Why::NotInMetrics,
            Why::ReplyUnusable => Why::NotInMetrics,
            why => why,
        }
    }

    fn by_requests(&mut self, reason: Reason, subject: &Subject, hides: &mut Vec<Subject>) -> Why {
        if !matches!(reason, Reason::ServerSilent | Reason::NoPeer) {
            return reason.into();
        }
        let why = if hides.is_empty() { self.of_subject(subject) } else { self.of_all(hides) };
        if why == Why::SILENT { reason.into() } else { why }
    }

    fn of_all(&mut self, hides: &mut Vec<Subject>) -> Why {
        if let Some((_, why, kept)) = self.last.as_ref().filter(|(given, ..)| given == hides) {
            hides.clone_from(kept);
            return *why;
        }
        let given = std::mem::take(hides);
        let whys: Vec<Why> = given.iter().map(|subject| self.of_subject(subject)).collect();
        let why = first(whys.iter().copied()).unwrap_or(NOT_ASKED);
        let kept = given.iter().zip(whys).filter(|(_, own)| *own == why);
        hides.extend(kept.map(|(subject, _)| subject.clone()));
        self.last = Some((given, why, hides.clone()));
        why
    }

    fn of_subject(&self, subject: &Subject) -> Why {
        match subject {
            Subject::Server { cluster, server } => self.of_server(cluster, server),
            _ => *self.of_any.get_or_init(|| {
                let absent = self.roll.absent.iter().map(|server| server.absence.why());
                let answering = self.roll.replies.servers.iter();
                let members = answering.filter(|(_, server)| server.is_member);
                first(absent.chain(members.map(|(id, _)| self.of_answering(id))))
                    .unwrap_or(NOT_ASKED)
            }),
        }
    }

    /// Sites may share the names of servers, and a Raft group does not say in which cluster a peer is.
    fn of_server(&self, cluster: &SmolStr, name: &SmolStr) -> Why {
        let seats = &self.roll.seats[self.roll.seats.partition_point(|(seat, ..)| seat < name)..];
        let answering = seats.iter().take_while(|(seat, ..)| seat == name);
        let answering = answering.map(|(_, cluster, id)| (cluster, self.of_answering(id)));
        let absent = self.roll.absent_by_name.get(name).into_iter().flatten();
        let absent = absent.map(|at| &self.roll.absent[*at]);
        let all: Vec<(&SmolStr, Why)> =
            answering.chain(absent.map(|one| (&one.cluster, one.absence.why()))).collect();
        first(all.iter().filter(|(of, _)| *of == cluster).map(|(_, why)| *why))
            .or_else(|| first(all.iter().map(|(_, why)| *why)))
            .unwrap_or_else(|| *self.of_strangers.get_or_init(|| self.of_stranger()))
    }

    /// A server that only a stream or a service names.
    fn of_stranger(&self) -> Why {
        let RollCall { replies, absent, presence, .. } = self.roll;
        let is_partial = !presence.clusters.is_empty()
            || absent.iter().any(|server| server.absence == Absence::NotIncluded);
        if !replies.whole {
            Why::ReplyUnusable
        } else if replies.pinged || (self.roll.was_gathered && !is_partial) {
            Why::SILENT
        } else if replies.all_have_names() {
            Why::NotIncluded
        } else {
            NOT_ASKED
        }
    }

    fn of_answering(&self, id: &str) -> Why {
        let replies = &self.roll.replies;
        let Some(server) = replies.servers.get(id) else { return NOT_ASKED };
        let outcomes = replies.requests_to(id, server.url.as_deref());
        let any = |endpoints: Endpoints| endpoints.and(self.endpoints).count() > 0;
        let missing = replies.asked.without(server.answered);
        let never_asked = self.check.required.iter().any(|group| {
            let tried = replies.asked.or(outcomes.unanswered).or(outcomes.unusable);
            Endpoints::of(group).and(tried).count() == 0
        });
        if never_asked && replies.whole {
            NOT_ASKED
        } else if server.is_member && any(outcomes.unanswered) {
            Why::RequestUnanswered
        } else if any(outcomes.unusable) || !replies.whole {
            Why::ReplyUnusable
        } else if any(missing.without(outcomes.skipped)) && server.is_member && replies.pinged {
            // The collector asks every server that answers its ping, or records why it did not.
            Why::RequestUnanswered
        } else {
            NOT_ASKED
        }
    }
}

fn first(whys: impl Iterator<Item = Why>) -> Option<Why> {
    whys.min_by_key(|why| RANKS.iter().position(|rank| rank == why))
}
