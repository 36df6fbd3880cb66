//! The Raft groups of streams, consumers and the meta group, by what their members say in RAFTZ.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::{
    Consumer, RaftAccount, RaftGroup, RaftList, RaftPeer, Stream, raft, raft::group, stream,
};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use smol_str::SmolStr;

use super::account::told;
use super::attendance::Attendance;
use super::entries::{Entity, Entry};
use super::meta::META;
use super::{Entries, Grouped, Hidden, Judged, ON_STREAMS, Seen, ToldRow};
use crate::check::Check;
use crate::report::Subject;
use crate::verdict::{Command, Reason};

/// What all checks on Raft groups declare.
pub(crate) const ON_RAFT_GROUPS: Check = Check {
    subject: "stream, consumer, meta group, server",
    required: &[&[Endpoint::JSZ], &[Endpoint::RAFTZ]],
    ..ON_STREAMS
};

/// The first release that answers RAFTZ on the system account.
const FIRST_RELEASE: (u64, u64, u64) = (2, 10, 26);

/// What is known of a group.
#[derive(Default)]
pub(crate) struct Members {
    /// The row of each member that tells one.
    told: Vec<ToldRow>,
    /// Why that of another member is missing.
    hidden: Option<Hidden>,
    /// How many replicas its stream or consumer should have; `None` for another group.
    pub(crate) replicas: Option<u64>,
}

/// The replies to RAFTZ in one epoch.
struct Replies<'a> {
    /// The rows of each group by its name and account. Names differ early, which makes searches quick.
    groups: BTreeMap<(&'a str, &'a str), Vec<ToldRow>>,
    /// The servers that tell the groups of each account.
    servers: BTreeMap<&'a str, BTreeSet<SmolStr>>,
    attendance: &'a Attendance,
}

impl<'a> Replies<'a> {
    fn of(view: &View<'a>, attendance: &'a Attendance) -> Self {
        let (census, mut all) =
            (view.census(), Self { groups: BTreeMap::new(), servers: BTreeMap::new(), attendance });
        for reply in view.replies::<RaftList>() {
            let server = told(&census, reply.server, reply.bare, &reply.row).server;
            if let Some(asked) = reply.scope.and_then(|scope| scope.account.as_deref()) {
                all.servers.entry(asked).or_default().insert(server.clone());
            }
            for of_account in reply.row.below::<RaftAccount>() {
                let Some(account) = of_account.text(raft::account::ACCOUNT) else { continue };
                all.servers.entry(account).or_default().insert(server.clone());
                for row in of_account.below::<RaftGroup>() {
                    let Some(name) = row.text(group::GROUP) else { continue };
                    let told =
                        ToldRow { row: row.keep(), server: server.clone(), bare: reply.bare };
                    all.groups.entry((name, account)).or_default().push(told);
                }
            }
        }
        // These accounts were requested, even if no server answered.
        for capture in view.captures() {
            if capture.endpoint == Endpoint::RAFTZ
                && capture.status == Status::Timeout
                && let Some(account) = capture.filter.as_ref().and_then(|it| it.account.as_deref())
            {
                all.servers.entry(account).or_default();
            }
        }
        all
    }

    /// Why one of these members has no row: it is silent, too old, or the groups of the account were not requested.
    fn hidden(&self, account: &str, members: &[SmolStr]) -> Option<Hidden> {
        let Some(told) = self.servers.get(account) else { return Some(Reason::NotAsked.into()) };
        let missing = members.iter().find(|name| !told.contains(*name))?;
        let is_old = self.attendance.answered(missing)
            && !self.attendance.has_reached(missing, FIRST_RELEASE);
        Some(if is_old { Reason::NotAsked.into() } else { self.attendance.hidden_by(missing) })
    }

    /// The entry of a stream or consumer, if it has a group.
    fn asset<'n, T: Grouped>(
        &self,
        seen: &Seen<'_, T>,
        name: Option<&'n SmolStr>,
        claimed: &mut Vec<&'n str>,
    ) -> Option<Entry<RaftGroup>> {
        let account = seen.subject().named("account_id")?;
        let told = name
            .and_then(|name| self.groups.get(&(name.as_str(), account)).cloned())
            .unwrap_or_default();
        let replicas = T::configured(seen);
        if replicas < 2 && told.is_empty() {
            return None;
        }
        claimed.extend(name.map(SmolStr::as_str));
        let hidden = self.hidden(account, &T::members(seen));
        Some(entry(Arc::clone(seen.subject()), Members { told, hidden, replicas: Some(replicas) }))
    }
}

fn entry(subject: Arc<Subject>, context: Members) -> Entry<RaftGroup> {
    let unheard = || context.hidden.clone().unwrap_or_else(|| Reason::Electing.into());
    Entry { subject, row: context.told.first().cloned().ok_or_else(unheard), context }
}

impl Entity for RaftGroup {
    type Context = Members;
    const CAN_BE_DELETED: bool = true;

    fn entries_of_silent(view: &View<'_>) -> Vec<Entry<Self>> {
        let entry = |subject: Subject| Entry {
            subject: Arc::new(subject),
            row: Err(Reason::ServerSilent.into()),
            context: Members::default(),
        };
        super::stream::silent(view).into_iter().map(entry).collect()
    }

    /// A meta group is never deleted, so its members did not tell it. Another group may be in a reply
    /// that is missing for its account.
    fn judge_lost(subject: &Subject, entries: &Entries<Self>) -> Option<Judged> {
        let Some(account) = subject.named("account_id") else {
            return Some(Err(Reason::ServerSilent.into()));
        };
        let mut others = entries.all.iter().filter(|it| it.context.hidden.is_some());
        let other = others.find(|it| it.subject.named("account_id") == Some(account))?;
        other.context.hidden.clone().map(Err)
    }

    fn entries(view: &View<'_>, attendance: &Attendance) -> Vec<Entry<Self>> {
        let (replies, mut claimed) = (Replies::of(view, attendance), Vec::new());
        let (streams, consumers) =
            (Entries::<Stream>::of_streams(view), Entries::<Consumer>::of_streams(view));
        let mut all = Vec::new();
        for seen in streams.iter() {
            let mut rows = seen.context().told.iter().filter_map(|told| told.read::<Stream>().ok());
            let name =
                rows.find_map(|row| row.text(stream::GROUP).or(row.text(stream::RAFT_GROUP)));
            all.extend(replies.asset(&seen, name, &mut claimed));
        }
        for seen in consumers.iter() {
            all.extend(replies.asset(&seen, seen.context().group.as_ref(), &mut claimed));
        }
        let mut metas: BTreeMap<SmolStr, Vec<ToldRow>> = BTreeMap::new();
        claimed.sort_unstable();
        for ((name, account), told) in
            replies.groups.iter().filter(|((name, _), _)| claimed.binary_search(name).is_err())
        {
            if !view.was_read(&Endpoint::JSZ) {
                break;
            } else if *name == META {
                for one in told {
                    metas.entry(domain_of(view, &one.server)).or_default().push(one.clone());
                }
            } else if !streams.incomplete {
                let [account, stream] = [*account, *name].map(SmolStr::new);
                let subject = Subject::Stream {
                    account_id: account.clone(),
                    account,
                    domain: SmolStr::default(),
                    cluster: SmolStr::default(),
                    stream,
                };
                all.push(entry(
                    Arc::new(subject),
                    Members { told: told.clone(), hidden: None, replicas: None },
                ));
            }
        }
        all.extend(metas.into_iter().map(|(domain, told)| meta(domain, told, attendance)));
        all
    }
}

fn domain_of(view: &View<'_>, server: &str) -> SmolStr {
    let sighting = view
        .sightings()
        .find(|it| it.server.name.as_deref() == Some(server) && it.server.domain.is_some());
    sighting.and_then(|it| it.server.domain.clone()).unwrap_or_default()
}

fn meta(domain: SmolStr, told: Vec<ToldRow>, attendance: &Attendance) -> Entry<RaftGroup> {
    let rows = told.iter().filter_map(|told| told.read::<RaftGroup>().ok());
    let peers = rows
        .flat_map(|row| row.below::<RaftPeer>())
        .filter_map(|peer| peer.text(raft::peer::MEMBER));
    let missing =
        peers.filter(|name| !name.is_empty() && told.iter().all(|it| it.server != **name)).min();
    let hidden = missing.map(|name| attendance.hidden_by(name));
    entry(Arc::new(Subject::MetaGroup { domain }), Members { told, hidden, replicas: None })
}

/// A member of a group, and what it says of it.
pub(crate) type Member<'a> = (&'a ToldRow, Row<'a, RaftGroup>);

impl<'a> Seen<'a, RaftGroup> {
    /// The members that answered; at least one.
    pub(crate) fn members(&self) -> Result<impl Iterator<Item = Member<'a>> + use<'a>, Hidden> {
        self.row()?;
        Ok(self.context().told.iter().filter_map(|told| Some((told, told.read().ok()?))))
    }

    /// The member with the largest value. If that is below `least`, it fails unless all members answered.
    pub(crate) fn worst(
        &self,
        least: u64,
        value: impl Fn(&Row<'a, RaftGroup>) -> Result<u64, Hidden>,
    ) -> Result<Option<(Member<'a>, u64)>, Hidden> {
        let mut worst: Option<(Member<'a>, u64)> = None;
        for member in self.members()? {
            let value = value(&member.1)?;
            if value >= least && worst.as_ref().is_none_or(|(_, most)| value > *most) {
                worst = Some((member, value));
            }
        }
        if worst.is_some() { Ok(worst) } else { self.if_all_tell(None) }
    }

    pub(crate) fn if_all_tell<V>(&self, value: V) -> Result<V, Hidden> {
        self.context().hidden.clone().map_or(Ok(value), Err)
    }

    /// The command that shows the members of the group.
    pub(crate) fn report(&self) -> Command {
        Command::new(match **self.subject() {
            Subject::Consumer { .. } => "nats consumer info {stream} {consumer}",
            Subject::Stream { .. } if self.context().replicas.is_some() => {
                "nats stream info {stream}"
            }
            _ => "nats server report jetstream",
        })
    }
}
