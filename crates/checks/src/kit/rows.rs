//! Runs a check on rows along the sequence: what is remembered of each subject, and what becomes of those that
//! disappear.

use std::any::Any;
use std::marker::PhantomData;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;

use super::clients::ClientLists;
use super::history::History;
use super::identity::{Incarnation, Speaker};
use super::{Entity, Entries, Hidden, Judged, Outcome, RowCheck, Seen, report};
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

/// A check on rows as a value. All checks on one table share the code that runs them, which keeps the build short.
struct Rule<T: Entity> {
    judge: fn(&Seen<'_, T>, &mut Past, &Judging<'_>) -> Judged,
    judge_lost: fn(&Subject, &Entries<T>, &mut Past, &Judging<'_>) -> Option<Judged>,
    columns: &'static [&'static Declared],
    or_statsz: bool,
    since_before: bool,
}

/// What is remembered of a sequence. Subjects of which there is nothing to remember are left out. The others
/// are in order, as the subjects of an epoch are, so nothing is searched.
#[derive(Default)]
struct Memory {
    subjects: Vec<(Arc<Subject>, Known)>,
    history: History,
}

/// The [`RowCheck::Past`] of a subject, unless it is the default.
#[derive(Default)]
struct Past(Option<Box<dyn Any + Send>>);

impl Past {
    fn with<P: Any + Default + PartialEq + Send, R>(&mut self, judge: impl Fn(&mut P) -> R) -> R {
        let mut new = P::default();
        let past = self.0.as_mut().and_then(|past| past.downcast_mut()).unwrap_or(&mut new);
        let judged = judge(past);
        if *past == P::default() {
            self.0 = None;
        } else if self.0.is_none() {
            self.0 = Some(Box::new(new));
        }
        judged
    }
}

/// What is remembered of a subject.
#[derive(Default)]
struct Known {
    past: Past,
    /// Whether it had a finding when it was last judged.
    is_bad: bool,
    incarnation: Incarnation,
    /// The last epoch in which it was heard.
    heard: Option<Timestamp>,
    /// For how many epochs nothing was heard of it.
    unheard: u32,
}

impl Known {
    const fn is_worth_keeping(&self) -> bool {
        self.is_bad || self.past.0.is_some()
    }
}

impl<C: RowCheck> Rows<C> {
    const RULE: Rule<C::Table> = Rule {
        judge: |seen, past, at| past.with(|past| C::judge(seen, past, at)),
        judge_lost: |subject, entries, past, at| {
            past.with(|past| C::judge_lost(subject, entries, past, at))
        },
        columns: C::COLUMNS,
        or_statsz: C::OR_STATSZ,
        since_before: C::SINCE_BEFORE,
    };
}

impl<C: RowCheck> Follow for Rows<C> {
    type Facts = Observed<C::Table>;
    type State = Memory;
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

/// Checks remember the same copy of a subject, so only the first one has to compare its names.
fn is_same<T: Entity>(earlier: &Arc<Subject>, seen: &Seen<'_, T>) -> bool {
    let known = &seen.entries.earlier[seen.at];
    let is_same = earlier == known.get().unwrap_or(seen.subject());
    if is_same {
        known.get_or_init(|| Arc::clone(earlier));
    }
    is_same
}

/// Says of the servers that hide some subjects that these are not known.
fn report_hidden<T: Entity>(entries: &Entries<T>, out: &mut Judging<'_>) {
    for (server, reason) in &entries.silent {
        out.unknown(Arc::clone(server), *reason, Vec::new());
    }
}

impl<T: Entity> Rule<T> {
    /// Judges all subjects but the servers that hide some.
    fn judge_rows(&self, state: &mut Memory, observed: &Observed<T>, out: &mut Judging<'_>) {
        let Observed { entries, clients } = observed;
        let mut plain = vec![None; entries.len()];
        let mut before = std::mem::take(&mut state.subjects).into_iter().peekable();
        state.subjects.reserve(before.len());
        let mut lost = Vec::new();
        state.history.next_epoch(&entries.attendance);
        for (seen, plain) in entries.iter_after(&state.history).zip(&mut plain) {
            let seen = seen.or_statsz(self.or_statsz).with_clients(clients.as_deref());
            let subject = seen.subject();
            T::report_names(&seen, out);
            let (key, known) = loop {
                match before.peek() {
                    Some((earlier, _)) if is_same(earlier, &seen) => break before.next().unzip(),
                    Some((earlier, _)) if earlier < subject => lost.extend(before.next()),
                    _ => break (None, None),
                }
            };
            let mut known = known.unwrap_or_default();
            let judged = self.judge_seen(&seen, &mut known, out);
            if T::NEVER_FORGOTTEN || known.is_worth_keeping() {
                state.subjects.push((key.unwrap_or_else(|| Arc::clone(subject)), known));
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
        lost: Vec<(Arc<Subject>, Known)>,
        state: &mut Memory,
        entries: &Entries<T>,
        out: &mut Judging<'_>,
    ) {
        let mut seen = std::mem::take(&mut state.subjects).into_iter().peekable();
        for (subject, mut known) in lost {
            let judged = (self.judge_lost)(&subject, entries, &mut known.past, out)
                .or_else(|| T::judge_lost(&subject, entries))
                .or_else(|| deleted(entries, known.incarnation.speaker.as_deref(), out));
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

    /// Judges a subject that is there. If it replaces an earlier one of the same name, the finding of that one is over.
    fn judge_seen(&self, seen: &Seen<'_, T>, known: &mut Known, out: &mut Judging<'_>) -> Judged {
        if let Some(was) = &known.incarnation.identity
            && let Incarnation { identity: Some(now), speaker } =
                Incarnation::of(seen, &known.incarnation)
            && !now.is_same(was)
        {
            if known.is_bad && now.replaces(was, *speaker == known.incarnation.speaker) {
                known.is_bad = false;
                out.recreated(seen.subject());
            }
            if T::FORGOTTEN_IF_RECREATED {
                known.past = Past::default();
            }
        }
        let mut judged = (self.judge)(seen, &mut known.past, out);
        if self.since_before && is_heard(&judged) {
            judged = since_before(judged, known.heard.replace(out.context.time), out);
        }
        if let Ok(outcome) = &judged {
            known.is_bad = matches!(outcome, Outcome::Bad(_));
        }
        if known.is_worth_keeping() {
            known.incarnation.update(Incarnation::of(seen, &known.incarnation));
        }
        known.unheard = 0;
        judged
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
