//! Runs a check on rows along the sequence: what is remembered of each subject, and what becomes of those that
//! disappear.

use std::marker::PhantomData;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use smol_str::SmolStr;

use super::clients::ClientLists;
use super::history::History;
use super::{Entity, Entries, Hidden, Identity, Judged, Outcome, RowCheck, Seen, report};
use crate::check::{Follow, Scan};
use crate::report::Subject;
use crate::verdict::{Judging, Plain, Reason};

/// The scan of a check on rows.
pub(crate) const fn scan<C: RowCheck>() -> Scan {
    Scan::follow::<Rows<C>>()
}

/// The scan of a check on two tables. Both halves declare the columns of both.
pub(crate) const fn scan_both<A: RowCheck, B: RowCheck>() -> Scan {
    Scan::follow::<Both<A, B>>()
}

/// Epochs after which a subject of which nothing is heard is forgotten, unless it has a finding.
/// Consumers come and go.
const REMEMBERED: u32 = 100;

/// Makes a check on rows follow the sequence.
struct Rows<C>(PhantomData<C>);

/// What a check on rows takes from an epoch.
pub(super) struct Observed<T: Entity> {
    pub(super) entries: Arc<Entries<T>>,
    /// Only for a check that asks for them.
    pub(super) clients: Option<Arc<ClientLists>>,
}

impl<T: Entity> Observed<T> {
    pub(super) fn of(view: &View<'_>, with_clients: bool) -> Self {
        let clients = with_clients.then(|| ClientLists::of(view));
        Self { entries: view.shared(|| Entries::of(view)), clients }
    }
}

/// A check on rows as a value. Checks on one table that remember the same share all code but their own: for
/// each of a hundred it would take a while to build.
struct Rule<T: Entity, P> {
    judge: fn(&Seen<'_, T>, &mut P, &Judging<'_>) -> Judged,
    judge_lost: fn(&Subject, &Entries<T>, &mut P, &Judging<'_>) -> Option<Judged>,
    columns: &'static [&'static Declared],
    or_statsz: bool,
    since_before: bool,
}

/// What is remembered of a sequence. Subjects of which there is nothing to remember are left out. The others
/// are in order, as the subjects of an epoch are, so nothing is searched.
struct Memory<P> {
    subjects: Vec<(Arc<Subject>, Known<P>)>,
    history: History,
}

impl<P> Default for Memory<P> {
    fn default() -> Self {
        Self { subjects: Vec::new(), history: History::default() }
    }
}

/// What is remembered of a subject.
#[derive(Default)]
struct Known<P> {
    past: P,
    /// Whether it had a finding when it was last judged.
    is_bad: bool,
    identity: Option<Identity>,
    /// The server that last spoke for it, if it can be deleted.
    speaker: Option<Speaker>,
    /// The last epoch in which it was heard.
    heard: Option<Timestamp>,
    /// For how many epochs nothing was heard of it.
    unheard: u32,
}

/// The process of a server that told of a subject.
#[derive(PartialEq)]
struct Speaker {
    name: SmolStr,
    id: Option<SmolStr>,
}

impl<C: RowCheck> Rows<C> {
    const RULE: Rule<C::Table, C::Past> = Rule {
        judge: C::judge,
        judge_lost: C::judge_lost,
        columns: C::COLUMNS,
        or_statsz: C::OR_STATSZ,
        since_before: C::SINCE_BEFORE,
    };
}

impl<C: RowCheck> Follow for Rows<C> {
    type Facts = Observed<C::Table>;
    type State = Memory<C::Past>;
    const COLUMNS: &'static [&'static Declared] = C::COLUMNS;
    const TOLD_BY: &'static [&'static str] = C::TOLD_BY;

    fn observe(view: &View<'_>) -> Self::Facts {
        Observed::of(view, C::CLIENTS)
    }

    fn judge(state: &mut Self::State, observed: &Self::Facts, out: &mut Judging<'_>) {
        report_hidden(&observed.entries, out);
        Self::RULE.judge_rows(state, observed, out);
    }
}

/// Says of the servers that hide some subjects that these are not known.
fn report_hidden<T: Entity>(entries: &Entries<T>, out: &mut Judging<'_>) {
    for (server, reason) in &entries.silent {
        out.unknown(Arc::clone(server), *reason, Vec::new());
    }
}

impl<T: Entity, P: Default + PartialEq> Rule<T, P> {
    /// Judges all subjects but the servers that hide some.
    fn judge_rows(&self, state: &mut Memory<P>, observed: &Observed<T>, out: &mut Judging<'_>) {
        let Observed { entries, clients } = observed;
        let mut plain = vec![None; entries.len()];
        let mut before = std::mem::take(&mut state.subjects).into_iter().peekable();
        let mut lost = Vec::new();
        state.history.next_epoch(&entries.attendance);
        for (seen, plain) in entries.iter_after(&state.history).zip(&mut plain) {
            let seen = seen.or_statsz(self.or_statsz).with_clients(clients.as_deref());
            let subject = seen.subject();
            T::report_names(&seen, out);
            let (key, known) = loop {
                match before.peek() {
                    Some((earlier, _)) if earlier == subject => break before.next().unzip(),
                    Some((earlier, _)) if earlier < subject => lost.extend(before.next()),
                    _ => break (None, None),
                }
            };
            let (judged, known, is_over) = self.judge_seen(&seen, known.unwrap_or_default(), out);
            if T::NEVER_FORGOTTEN || known.is_bad || known.past != P::default() {
                state.subjects.push((key.unwrap_or_else(|| Arc::clone(subject)), known));
            }
            if is_over {
                out.recreated(subject);
            }
            *plain = as_plain(&judged);
            if plain.is_none() {
                add(self.columns, subject, Some(&seen), judged, out);
            }
        }
        out.plain(&entries.subjects, plain);
        if entries.incomplete {
            out.others_unknown(Reason::ServerSilent);
        }
        lost.extend(before);
        if !lost.is_empty() {
            self.judge_all_lost(lost, state, entries, out);
        }
    }

    /// Judges the subjects that are remembered and of which no reply tells.
    fn judge_all_lost(
        &self,
        lost: Vec<(Arc<Subject>, Known<P>)>,
        state: &mut Memory<P>,
        entries: &Entries<T>,
        out: &mut Judging<'_>,
    ) {
        let mut seen = std::mem::take(&mut state.subjects).into_iter().peekable();
        for (subject, mut known) in lost {
            let judged = (self.judge_lost)(&subject, entries, &mut known.past, out)
                .or_else(|| T::judge_lost(&subject, entries))
                .or_else(|| deleted(entries, known.speaker.as_ref(), out));
            let is_over = matches!(judged, Some(Ok(Outcome::Ended(_))))
                || (known.unheard >= REMEMBERED && !known.is_bad && !T::NEVER_FORGOTTEN);
            if let Some(judged) = judged {
                add::<T>(self.columns, &subject, None, judged, out);
            }
            if !is_over {
                known.unheard = known.unheard.saturating_add(1);
                while let Some(earlier) = seen.next_if(|(other, _)| *other < subject) {
                    state.subjects.push(earlier);
                }
                state.subjects.push((subject, known));
            }
        }
        state.subjects.extend(seen);
    }

    /// Judges a subject that is there. Also returns whether it replaces an earlier one of the same name, whose
    /// finding is over then.
    fn judge_seen(
        &self,
        seen: &Seen<'_, T>,
        before: Known<P>,
        out: &Judging<'_>,
    ) -> (Judged, Known<P>, bool) {
        let identity = || T::identity(seen);
        let known = before.identity.as_ref().zip(before.identity.as_ref().and_then(|_| identity()));
        let speaker = || {
            let name = seen.told().ok()?.server.clone();
            Some(Speaker { id: seen.attendance().process(&name).cloned(), name })
        };
        let is_another = known.as_ref().is_some_and(|(before, now)| !now.is_same(before));
        let is_over = before.is_bad
            && known.is_some_and(|(was, now)| now.replaces(was, speaker() == before.speaker));
        let mut past =
            if is_another && T::FORGOTTEN_IF_RECREATED { P::default() } else { before.past };
        let judged = (self.judge)(seen, &mut past, out);
        let heard = if is_heard(&judged) { Some(out.context.time) } else { before.heard };
        let judged =
            if self.since_before { since_before(judged, before.heard, out) } else { judged };
        let is_bad = match judged {
            Ok(Outcome::Bad(_)) => true,
            Err(_) => before.is_bad && !is_over,
            _ => false,
        };
        let is_kept = is_bad || past != P::default();
        let identity = if is_kept { identity().or(before.identity) } else { None };
        let speaker = (is_kept && T::CAN_BE_DELETED).then(speaker).flatten().or(before.speaker);
        (judged, Known { past, is_bad, identity, speaker, heard, unheard: 0 }, is_over)
    }
}

/// Makes a check on two tables follow the sequence.
struct Both<A, B>(PhantomData<(A, B)>);

impl<A: RowCheck, B: RowCheck> Follow for Both<A, B> {
    type Facts = (<Rows<A> as Follow>::Facts, <Rows<B> as Follow>::Facts);
    type State = (<Rows<A> as Follow>::State, <Rows<B> as Follow>::State);
    const COLUMNS: &'static [&'static Declared] = A::COLUMNS;
    const TOLD_BY: &'static [&'static str] = A::TOLD_BY;

    fn observe(view: &View<'_>) -> Self::Facts {
        (Rows::<A>::observe(view), Rows::<B>::observe(view))
    }

    fn judge(state: &mut Self::State, facts: &Self::Facts, out: &mut Judging<'_>) {
        Rows::<A>::judge(&mut state.0, &facts.0, out);
        // The same servers hide the rows of both.
        Rows::<B>::RULE.judge_rows(&mut state.1, &facts.1, out);
    }
}

/// Judges a subject that had a finding and of which no reply tells any more. A server that has just restarted
/// may still recover it, but not the very process that had it. One that its peers dropped is not missed any more, and may still have it.
fn deleted<T: Entity>(
    entries: &Entries<T>,
    speaker: Option<&Speaker>,
    at: &Judging<'_>,
) -> Option<Judged> {
    let attendance = &entries.attendance;
    let had_it = |server: &Speaker| {
        server.id.is_some() && attendance.process(&server.name) == server.id.as_ref()
    };
    let is_sure = T::CAN_BE_DELETED
        && !entries.incomplete
        && speaker.is_none_or(|server| attendance.answered(&server.name))
        && (speaker.is_some_and(had_it) || !attendance.any_young(at));
    is_sure.then_some(Ok(Outcome::Ended("all servers answer, and none has it any more")))
}

/// Whether a verdict stands on replies about the subject.
pub(super) fn is_heard(judged: &Judged) -> bool {
    judged.as_ref().err().is_none_or(|hidden| hidden.reason == Reason::FirstEpoch)
}

/// A verdict that is said of the time since the epoch before. `heard` is the last one that told of the subject.
pub(super) fn since_before(judged: Judged, heard: Option<Timestamp>, at: &Judging<'_>) -> Judged {
    let is_whole = heard.is_some() && heard == at.context.previous;
    match judged {
        Ok(Outcome::Ok) if !is_whole => Err(Reason::FirstEpoch.into()),
        other => other,
    }
}

/// The verdict, if it has nothing to add.
fn as_plain(judged: &Judged) -> Option<Plain> {
    match judged {
        Ok(Outcome::Ok) => Some(Plain::Ok),
        Ok(Outcome::NotApplicable) => Some(Plain::NotApplicable),
        Err(Hidden { reason, by, suspicion: None }) if by.is_empty() => {
            Some(Plain::Unknown(*reason))
        }
        _ => None,
    }
}

/// Adds a verdict. `columns` are those that the check reads.
pub(super) fn add<T: Entity>(
    columns: &[&'static Declared],
    subject: &Arc<Subject>,
    seen: Option<&Seen<'_, T>>,
    judged: Judged,
    out: &mut Judging<'_>,
) {
    let subject = Arc::clone(subject);
    let Ok(Outcome::Bad(mut bad)) = judged else { return report(subject, judged, out) };
    let own = || columns.iter().copied().filter(|column| column.table == T::KIND).collect();
    let columns: Vec<&'static Declared> = bad.columns.take().unwrap_or_else(own);
    out.finding(subject, bad.draft(seen.map(|seen| seen.cite(&columns)).unwrap_or_default()));
}
