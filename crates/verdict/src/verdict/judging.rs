//! The epoch under judgement, as a check sees it.

use std::sync::{Arc, Mutex, PoisonError};

use serde_json::Value;
use smol_str::SmolStr;

use super::judgement::Members;
use super::{
    Closing, EpochContext, FindingDraft, Judgement, Plain, Reading, Reason, Subjects, Suspicion,
    Verdict,
};
use crate::report::Subject;
use crate::settings::{CheckSettings, Threshold};

type Readings = Vec<(Arc<Subject>, Reading)>;

/// The settings of a check, the epoch under judgement, and the verdicts so far.
#[derive(Debug)]
pub struct Judging<'a> {
    /// Thresholds and exceptions in force.
    pub settings: CheckSettings<'a>,
    /// The epoch and its time.
    pub context: EpochContext,
    judgement: Judgement,
    /// Only if the report is to have curves. Checks on rows measure through a shared reference.
    readings: Option<Mutex<Readings>>,
}

impl<'a> Judging<'a> {
    #[doc(hidden)]
    pub fn new(settings: CheckSettings<'a>, context: EpochContext) -> Self {
        Self { settings, context, judgement: Judgement::default(), readings: None }
    }

    /// Keeps what the check measures.
    #[doc(hidden)]
    #[must_use]
    pub fn measuring(self, is_wanted: bool) -> Self {
        Self { readings: is_wanted.then(Mutex::default), ..self }
    }

    #[doc(hidden)]
    pub fn finish(self) -> Judgement {
        let readings = self.readings.map(Mutex::into_inner).and_then(Result::ok);
        Judgement { readings: readings.unwrap_or_default(), ..self.judgement }
    }

    /// Notes the number that the verdict on a subject rests on. Call it whatever the verdict is, so that the curve
    /// of a finding shows how it came about.
    pub fn measure(&self, subject: &Arc<Subject>, reading: Reading) {
        if let Some(readings) = &self.readings {
            let mut readings = readings.lock().unwrap_or_else(PoisonError::into_inner);
            readings.push((Arc::clone(subject), reading));
        }
    }

    /// Gives verdicts on the subjects of a table, in their order. Those without one may get theirs one by one.
    #[doc(hidden)]
    pub fn plain(&mut self, subjects: &Subjects, mut verdicts: Vec<Option<Plain>>) {
        for (subject, verdict) in subjects.iter().zip(&mut verdicts) {
            if self.may_lack_a_server(subject)
                && matches!(verdict, Some(Plain::Ok | Plain::NotApplicable))
            {
                *verdict = Some(Plain::Unknown(Reason::MembershipUnknown));
            }
        }
        self.judgement.plain.push((Arc::clone(subjects), verdicts));
    }

    /// Whether a server that nobody misses may tell otherwise of a subject.
    fn may_lack_a_server(&self, subject: &Subject) -> bool {
        self.context.header_lost && subject.spans_servers()
    }

    /// Milliseconds of a threshold that says what is recent. It is never shorter than the time
    /// since the previous epoch, because daily epochs would turn every rollout into a stalled one.
    pub fn recent_ms(&self, threshold: &Threshold) -> i64 {
        self.settings.millis(threshold).max(self.context.since_previous_ms())
    }

    /// The subject is good; `members` are those that were seen to be good.
    pub fn ok(
        &mut self,
        subject: impl Into<Arc<Subject>>,
        members: impl IntoIterator<Item = SmolStr>,
    ) {
        self.add_ok(subject, sorted(members), Closing::cured());
    }

    /// The same for sorted members that many subjects share.
    #[doc(hidden)]
    pub fn ok_among(&mut self, subject: impl Into<Arc<Subject>>, members: &Arc<[SmolStr]>) {
        self.add_ok(subject, Some(Arc::clone(members)), Closing::cured());
    }

    /// The subject is good because its bad members left, not because anything was fixed.
    pub fn ok_ended(
        &mut self,
        subject: impl Into<Arc<Subject>>,
        members: impl IntoIterator<Item = SmolStr>,
        because: String,
    ) {
        self.add_ok(subject, sorted(members), Closing::ended(because));
    }

    /// The subject is bad.
    pub fn finding(&mut self, subject: impl Into<Arc<Subject>>, draft: FindingDraft) {
        self.add(subject, Verdict::Finding(Box::new(draft)));
    }

    /// The subject cannot be judged; `hides` are the subjects that hide the answer.
    pub fn unknown(
        &mut self,
        subject: impl Into<Arc<Subject>>,
        reason: Reason,
        hides: Vec<Subject>,
    ) {
        self.add(subject, Verdict::Unknown { reason, hides, closes: None });
    }

    /// Says what this epoch shows of a subject that cannot be judged. The report names it unless a later epoch
    /// settles it.
    pub fn suspect(&mut self, subject: impl Into<Arc<Subject>>, suspicion: Suspicion) {
        self.judgement.suspicions.push((subject.into(), suspicion));
    }

    /// The subject cannot be judged as a whole, but the earlier finding is over.
    pub fn unknown_but_cured(
        &mut self,
        subject: impl Into<Arc<Subject>>,
        reason: Reason,
        hides: Vec<Subject>,
    ) {
        self.add(subject, Verdict::Unknown { reason, hides, closes: Some(Closing::cured()) });
    }

    /// The subject was deleted and created again. An open finding ends, whatever the verdict on the
    /// new one is.
    #[doc(hidden)]
    pub fn recreated(&mut self, subject: &Arc<Subject>) {
        self.judgement.recreated.push(Arc::clone(subject));
    }

    /// The check does not apply to the subject. An open finding ends.
    pub fn not_applicable(&mut self, subject: impl Into<Arc<Subject>>) {
        self.add(subject, Verdict::NotApplicable(None));
    }

    /// The subject does not exist any more, or the check does not apply to it any more.
    pub fn ended(&mut self, subject: impl Into<Arc<Subject>>, because: impl Into<String>) {
        self.add(subject, Verdict::NotApplicable(Some(Closing::ended(because))));
    }

    /// Reports something odd about the recording or the system.
    pub fn problem(&mut self, kind: &'static str, text: String) {
        self.judgement.problems.push((kind, text));
    }

    /// The configuration allows what would be a finding, for the reason it states.
    pub fn exception(&mut self, kind: &'static str, subject: Subject, reason: String) {
        self.judgement.exceptions.push((kind, subject, reason));
    }

    /// The display name of an account, which the report shows beside its id.
    pub fn name_account(&mut self, id: &str, name: &str) {
        // An id in place of a name is no name: another epoch or track may know a better one.
        if id != name {
            self.judgement.names.insert(id.into(), name.into());
        }
    }

    /// The display name of a user, which the report shows in place of its public key.
    pub fn name_user(&mut self, id: &str, name: &str) {
        self.name_account(id, name);
    }

    /// Replaces the details of the subject's open interval in an epoch without a finding: the epoch
    /// that closes the interval may be the first to show all numbers, and an epoch that cannot be
    /// judged may still change them. Without an open interval this does nothing.
    pub fn update_details(&mut self, subject: Subject, details: Value) {
        self.judgement.updated_details.insert(subject, details);
    }

    /// The subjects that had a verdict before and have none now may still exist, because replies that
    /// would show them are missing.
    pub fn others_unknown(&mut self, reason: Reason) {
        self.judgement.others = Some(reason);
    }

    /// The subject was judged without this fact, because no reply shows it.
    pub fn unseen(&mut self, facet: &'static str, subject: Subject) {
        self.judgement.unseen.push((facet, subject));
    }

    fn add_ok(&mut self, subject: impl Into<Arc<Subject>>, members: Members, closing: Closing) {
        let subject = subject.into();
        if self.may_lack_a_server(&subject) {
            return self.unknown(subject, Reason::MembershipUnknown, Vec::new());
        }
        self.judgement.verdicts.push((subject, Verdict::Ok(closing), members));
    }

    fn add(&mut self, subject: impl Into<Arc<Subject>>, verdict: Verdict) {
        self.judgement.verdicts.push((subject.into(), verdict, None));
    }
}

fn sorted(members: impl IntoIterator<Item = SmolStr>) -> Members {
    let mut members: Vec<SmolStr> = members.into_iter().collect();
    members.sort_unstable();
    (!members.is_empty()).then(|| members.into())
}
