//! Folds verdicts into intervals, and counts them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_verdict::internal::Trouble;
use smol_str::SmolStr;

use super::by_subject::BySubject;
use super::conclude::{Acceptance, Policy};
use super::figures::Figures;
use super::intervals::{Intervals, NOT_RECORDED, PlacedVerdict};
use super::measures::Measures;
use super::numbers::{Number, Numbers};
use super::options::{Checks, Extent, Options};
use super::overview::{Histories, Joins};
use super::roll::{Blame, Lack, Presence, RollCall};
use super::suspicions::Suspicions;
use super::triggers::Recorder;
use super::unknowns::{Cause, Unknowns};
use crate::check::Check;
use crate::report::{CheckTotals, Pause, Subject, is_gap};
use crate::verdict::{
    Closing, EpochContext, Judgement, Plain, Reading, Reason, Subjects, UNKNOWN, Verdict, Why,
};

/// One verdict, as the author of a check wants to see it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct VerdictRow {
    /// Label of the system.
    pub system: String,
    /// Index of the epoch.
    pub epoch: usize,
    /// Code of the check.
    pub code: &'static str,
    /// What it is about; accounts by id.
    pub subject: Subject,
    /// `ok`, `finding`, `unknown` or `not_applicable`.
    pub verdict: &'static str,
    /// Why it is unknown.
    pub reason: Option<&'static str>,
}

/// A finding that the configuration allows: kind, subject and the reason given there.
type Allowed = (&'static str, Subject, String);

/// Epochs and subjects that a check judged without one of its facets.
type WithoutFacet = (BTreeSet<usize>, BTreeSet<Subject>);

/// Everything that the checks said about one system. Checks are known by their position.
pub(super) struct Fold<'a> {
    pub(super) checks: Checks,
    pub(super) options: &'a Options,
    pub(super) extent: Extent,
    pub(super) numbers: Numbers,
    pub(super) measures: Measures,
    pub(super) figures: Figures,
    /// By check and subject.
    pub(super) intervals: Vec<BySubject>,
    pub(super) totals: Vec<CheckTotals>,
    pub(super) unknowns: Unknowns,
    /// Epochs in which the configuration allowed a finding.
    pub(super) exceptions: BTreeMap<(usize, Allowed), BTreeSet<usize>>,
    /// By check and facet.
    pub(super) unseen: BTreeMap<(usize, &'static str), WithoutFacet>,
    /// Names of accounts and users, by id.
    pub(super) names: BTreeMap<SmolStr, SmolStr>,
    pub(super) suspicions: Suspicions,
    pub(super) histories: Histories,
    /// By track.
    pub(super) recorders: BTreeMap<usize, Recorder>,
    /// The start of the first epoch.
    pub(super) start_ms: Option<i64>,
    pub(super) pauses: Vec<Pause>,
    /// How much of the system each epoch shows. Most epochs share theirs with the one before.
    pub(super) presences: Vec<Arc<Presence>>,
    /// Verdicts of the epoch under judgement: those that were reached, and those lost to gaps.
    tally: (usize, usize),
    log: Vec<VerdictRow>,
}

impl<'a> Fold<'a> {
    pub(super) fn new(checks: &Checks, options: &'a Options, extent: Extent) -> Self {
        let totals =
            |check: &&'static Check| CheckTotals { code: check.code, ..CheckTotals::default() };
        Self {
            checks: Arc::clone(checks),
            options,
            extent,
            numbers: Numbers::default(),
            measures: Measures::default(),
            figures: Figures::default(),
            intervals: checks.iter().map(|_| BySubject::default()).collect(),
            totals: checks.iter().map(totals).collect(),
            unknowns: Unknowns::default(),
            exceptions: BTreeMap::new(),
            unseen: BTreeMap::new(),
            names: BTreeMap::new(),
            suspicions: Suspicions::default(),
            histories: Histories::default(),
            recorders: BTreeMap::new(),
            start_ms: None,
            pauses: Vec::new(),
            presences: Vec::new(),
            tally: (0, 0),
            log: Vec::new(),
        }
    }

    /// Adds what one check said about one epoch.
    pub(super) fn add(
        &mut self,
        (check, track): (usize, usize),
        context: &EpochContext,
        roll: &RollCall,
        mut judgement: Judgement,
    ) {
        let epoch = context.epoch;
        let (policy, declared) = (Policy::new(&self.options.settings), self.checks[check]);
        judgement.suspicions.retain(|(subject, _)| {
            policy.accepts(declared, subject, declared.severity, context.time).is_none()
        });
        self.suspicions.add(check, epoch, &mut judgement);
        let time = context.time;
        let placed =
            PlacedVerdict { epoch, time, track, members: &[], updated_details: None, why: None };
        let mut blame = Blame::new(roll, self.checks[check]);
        for number in judgement.recreated.iter().filter_map(|subject| self.numbers.get(subject)) {
            if self.intervals[check].get(number).is_some_and(Intervals::is_open) {
                self.intervals[check].own(number).recreated(&placed);
            }
        }
        for (subject, verdict, members) in judgement.verdicts {
            let mut verdict = self.unless_accepted(check, context, &subject, verdict);
            let why = match &mut verdict {
                Verdict::Unknown { reason, hides, .. } => Some(blame.why(*reason, &subject, hides)),
                _ => None,
            };
            let updated_details = judgement.updated_details.get(&*subject);
            let members = members.as_deref().unwrap_or_default();
            let placed = PlacedVerdict { members, updated_details, why, ..placed };
            let number = self.numbers.of(subject);
            self.count(check, epoch, &[number], &verdict, why);
            let intervals = &mut self.intervals[check];
            match verdict {
                Verdict::Finding(_) => intervals.own(number).add(&placed, verdict),
                _ => intervals.step(number, verdict.word(), |of| of.add(&placed, verdict)),
            }
        }
        for (subjects, verdicts) in &judgement.plain {
            self.add_plain(check, &placed, (subjects, verdicts), &mut blame);
        }
        self.add_readings(
            check,
            context,
            judgement.readings,
            judgement.plain.first().map(|it| &it.0),
        );
        self.names.extend(judgement.names);
        for allowed in judgement.exceptions {
            self.exceptions.entry((check, allowed)).or_default().insert(epoch);
        }
        for (facet, subject) in judgement.unseen {
            let (epochs, subjects) = self.unseen.entry((check, facet)).or_default();
            epochs.insert(epoch);
            subjects.insert(subject);
        }
        self.add_left_out(check, context, judgement.others, &mut blame);
    }

    /// Adds what a check measured, after its verdicts.
    fn add_readings(
        &mut self,
        check: usize,
        context: &EpochContext,
        readings: Vec<(Arc<Subject>, Reading)>,
        table: Option<&Subjects>,
    ) {
        for (number, reading) in self.numbers.along(table, readings) {
            let of = self.intervals[check].get(number);
            let is_found = of.and_then(|of| of.verdict_in(context.epoch)) == Some("finding");
            self.measures.add((check, number), reading, context, is_found);
        }
    }

    /// Adds the verdicts on the subjects of a table, those that follow each other and are equal at once.
    fn add_plain(
        &mut self,
        check: usize,
        placed: &PlacedVerdict<'_>,
        (subjects, verdicts): (&Subjects, &[Option<Plain>]),
        blame: &mut Blame<'_>,
    ) {
        let mut rest = &self.numbers.of_table(subjects)[..];
        for equal in verdicts.chunk_by(PartialEq::eq) {
            let (Some(numbers), Some(plain)) = (rest.split_off(..equal.len()), equal[0]) else {
                continue;
            };
            if let Plain::Unknown(reason) = plain {
                self.add_blamed(check, placed.epoch, (reason, blame), numbers);
                continue;
            }
            let verdict = Verdict::from(plain);
            self.count(check, placed.epoch, numbers, &verdict, None);
            for number in numbers {
                self.intervals[check]
                    .step(*number, verdict.word(), |of| of.add(placed, plain.into()));
            }
        }
    }

    /// Adds the subjects on which a check gave no verdict. `others` is why they may still exist.
    fn add_left_out(
        &mut self,
        check: usize,
        context: &EpochContext,
        others: Option<Reason>,
        blame: &mut Blame<'_>,
    ) {
        let epoch = context.epoch;
        // Without a header nobody knows whom the collector missed.
        let lost = context.header_lost.then_some(Reason::MembershipUnknown);
        if let Some(reason) = others.or(lost) {
            // A server that stood for what it may have hides nothing once it has left.
            let stands_in = self.checks[check].kinds().len() > 1 && lost.is_none();
            let is_server = |number| matches!(self.numbers.subject(number), Subject::Server { .. });
            let hidden = self.intervals[check]
                .those(&|number, of| of.may_exist_in(epoch) && !(stands_in && is_server(number)));
            self.add_blamed(check, epoch, (reason, blame), &hidden);
        }
        // An open finding does not end because the check gave no verdict on its subject.
        let open =
            self.intervals[check].with_findings(&|of| of.is_open() && !of.is_judged_in(epoch));
        self.add_unknowns(check, epoch, Reason::NotSeen.into(), &open);
    }

    /// A finding that the configuration accepts is an exception. Others stay findings.
    fn unless_accepted(
        &mut self,
        check: usize,
        context: &EpochContext,
        subject: &Subject,
        verdict: Verdict,
    ) -> Verdict {
        let Verdict::Finding(draft) = &verdict else { return verdict };
        let accepted = Policy::new(&self.options.settings).accepts(
            self.checks[check],
            subject,
            draft.severity,
            context.time,
        );
        let Some(Acceptance { kind, reason }) = accepted else { return verdict };
        let allowed = (kind, subject.clone(), reason);
        self.exceptions.entry((check, allowed)).or_default().insert(context.epoch);
        Verdict::NotApplicable(Some(Closing::ended("the configuration accepts it")))
    }

    /// No verdict of a check counts in this epoch, for a reason that is true of all its subjects.
    pub(super) fn not_judged(&mut self, check: usize, epoch: usize, reason: Reason) {
        self.add_unknowns(check, epoch, reason.into(), &self.intervals[check].those(&|_, _| true));
    }

    /// Nothing was recorded between two epochs for unusually long.
    pub(super) fn not_recorded(&mut self, from: usize, to: usize, ms: i64) {
        self.pauses.push(Pause { after: from, before: to, ms });
        for intervals in &mut self.intervals {
            for number in intervals.with_findings(&Intervals::is_open) {
                intervals.own(number).add_gap(from, to, NOT_RECORDED);
            }
        }
    }

    /// Adds what ran in an epoch, after all checks judged it.
    pub(super) fn end_epoch(
        &mut self,
        track: usize,
        joins: &Joins,
        context: &EpochContext,
        presence: Presence,
    ) {
        self.start_ms.get_or_insert(context.time.as_millisecond());
        self.add_presence(presence);
        self.numbers.end_epoch();
        self.measures.end_epoch(context.epoch);
        self.intervals.iter_mut().for_each(BySubject::end_epoch);
        let down =
            self.checks.iter().position(|check| check.profile().trouble == Trouble::ServiceDown);
        let intervals = down.map(|check| &self.intervals[check]);
        self.histories.add(track, joins, context, |key| {
            let (account, service) = (key.0.clone(), key.1.clone());
            let subject =
                Subject::Service { account: account.clone(), account_id: account, service };
            intervals?.get(self.numbers.get(&subject)?)?.verdict_in(context.epoch)
        });
    }

    fn add_presence(&mut self, mut presence: Presence) {
        let (reached, missing) = std::mem::take(&mut self.tally);
        if presence.is_full() && missing > reached {
            presence.lacks.push(Lack::Verdicts { missing, all: reached + missing });
        }
        let same = self.presences.last().filter(|last| ***last == presence).cloned();
        self.presences.push(same.unwrap_or_else(|| Arc::new(presence)));
    }

    /// Adds subjects that a check could not judge for one reason, each with the true one.
    fn add_blamed(
        &mut self,
        check: usize,
        epoch: usize,
        (reason, blame): (Reason, &mut Blame<'_>),
        subjects: &[Number],
    ) {
        let mut by_why: BTreeMap<Why, Vec<Number>> = BTreeMap::new();
        for number in subjects {
            let why = blame.why(reason, self.numbers.subject(*number), &mut Vec::new());
            by_why.entry(why).or_default().push(*number);
        }
        for (why, subjects) in by_why {
            self.add_unknowns(check, epoch, why, &subjects);
        }
    }

    fn add_unknowns(&mut self, check: usize, epoch: usize, why: Why, subjects: &[Number]) {
        let intervals = &mut self.intervals[check];
        for number in subjects {
            intervals.step(*number, UNKNOWN, |of| of.not_judged(epoch, why));
        }
        if !subjects.is_empty() {
            self.count_unknown(check, epoch, subjects, why, &[]);
        }
    }

    /// Counts the same verdict on some subjects, and `why` in place of its reason.
    fn count(
        &mut self,
        check: usize,
        epoch: usize,
        subjects: &[Number],
        verdict: &Verdict,
        why: Option<Why>,
    ) {
        let totals = &mut self.totals[check];
        let total = match verdict {
            Verdict::Ok(_) => &mut totals.ok,
            Verdict::Finding(_) => &mut totals.finding,
            Verdict::NotApplicable(_) => &mut totals.not_applicable,
            Verdict::Unknown { reason, hides, .. } => {
                let why = why.unwrap_or((*reason).into());
                return self.count_unknown(check, epoch, subjects, why, hides);
            }
        };
        *total += subjects.len();
        if !matches!(verdict, Verdict::NotApplicable(_)) {
            self.tally.0 += subjects.len();
        }
        self.add_to_log(check, epoch, subjects, (verdict.word(), None));
    }

    fn count_unknown(
        &mut self,
        check: usize,
        epoch: usize,
        subjects: &[Number],
        why: Why,
        hides: &[Subject],
    ) {
        let cause = Cause { check, reason: why, hides: self.unknowns.hides(hides) };
        self.unknowns.add(cause, subjects, epoch);
        self.totals[check].unknown += subjects.len();
        if is_gap(why.name()) {
            self.tally.1 += subjects.len();
        }
        self.add_to_log(check, epoch, subjects, (UNKNOWN, Some(why.name())));
    }

    fn add_to_log(
        &mut self,
        check: usize,
        epoch: usize,
        subjects: &[Number],
        (verdict, reason): (&'static str, Option<&'static str>),
    ) {
        if self.options.keep_verdicts {
            self.log.extend(subjects.iter().map(|number| VerdictRow {
                system: String::new(),
                epoch,
                code: self.checks[check].code,
                subject: self.numbers.subject(*number).clone(),
                verdict,
                reason,
            }));
        }
    }

    /// The verdicts one by one, without the label of the system, if the options ask for them.
    pub(super) fn take_log(&mut self) -> Vec<VerdictRow> {
        std::mem::take(&mut self.log)
    }
}
