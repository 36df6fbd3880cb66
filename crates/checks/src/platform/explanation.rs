//! What a cause in Kubernetes adds to a finding. Its verdicts, severities and times stay as they are.

use jiff::Timestamp;
use nats_hindsight_model::platform::{Joined, Sure};
use nats_hindsight_verdict::platform::EndKey;
use serde_json::{Value, json};

use super::cause::Cause;
use super::causes::cause;
use super::ends::{self, EXITED, GRACE, SLACK};
use super::rollouts::DEADLINE;
use super::{states, waits};
use crate::internal::{Relation, Trouble};
use crate::report::{Claim, Closed, Evidence, Opened, Subject};

/// What epochs or logs show, and the objects may explain.
#[doc(hidden)]
pub struct Symptom<'a> {
    pub trouble: Trouble,
    pub subject: &'a Subject,
    pub claim: &'a Claim,
    pub opened: &'a Opened,
    pub closed: Option<&'a Closed>,
    /// Whether a log or a farewell of the server tells how it ended, which says more than an exit code.
    pub is_explained: bool,
}

/// When a finding began.
#[derive(Clone, Copy)]
pub struct Brackets {
    /// Its last good time, if there is one.
    pub from: Option<Timestamp>,
    /// Its first bad time.
    pub to: Timestamp,
    /// Whether it lasts in the epoch of the objects. Otherwise their present state says nothing about it.
    pub lasts: bool,
}

impl Brackets {
    /// A process is told to end some time before it stops answering.
    pub(super) fn holds(self, time: Option<Timestamp>) -> bool {
        time.is_some_and(|time| {
            time.duration_since(self.to) <= SLACK
                && self.from.unwrap_or(self.to).duration_since(time) <= GRACE
        })
    }
}

/// What the objects add to a symptom.
#[doc(hidden)]
pub struct Explanation {
    /// The claim of the symptom, with its cause.
    pub claim: Claim,
    pub details: Value,
    pub evidence: Vec<Evidence>,
    /// The full name of the workload.
    pub workload: String,
    /// The ends of containers that the finding accounts for.
    pub ends: Vec<EndKey>,
}

/// The cause of a symptom, if the objects show one.
pub fn explain(symptom: &Symptom<'_>, joined: &Joined, brackets: Brackets) -> Option<Explanation> {
    let (cause, sure) = cause(symptom, joined, brackets)?;
    let mut ends = vec![cause.key()];
    if matches!(symptom.subject, Subject::Service { .. }) {
        ends.extend(
            ends::all(cause.workload).iter().filter(|end| brackets.holds(end.time)).map(Cause::key),
        );
    }
    let (level, how) = sure.about();
    let mut details = json!({ "platform": cause.details() });
    details["platform"]["sure"] = level.into();
    details["platform"]["joined"] = how.into();
    if cause.is_held {
        details["stage"] = "held".into();
    }
    let mut claim = symptom.claim.clone();
    if symptom.trouble != Trouble::MemoryLimit && !(cause.reason == EXITED && symptom.is_explained)
    {
        let origin =
            if sure == Sure::Name || cause.pod.is_empty() { "a workload" } else { "a pod" };
        let because = format!("the cause comes from {origin}, which is {how}");
        let remedy = match level {
            "proven" => cause.remedy.clone().proven(because),
            "concluded" => cause.remedy.clone().concluded(because),
            _ => cause.remedy.clone().in_part(because),
        };
        claim = cause.explaining(claim, remedy);
        if let Some(kind) = kind_of_restart(symptom, &cause) {
            details["kind"] = kind.into();
            claim.circumstances_mut().kind = kind.into();
        }
    }
    let workload = cause.workload.full_name();
    if brackets.lasts
        && let Some(relation) = relation(&cause)
    {
        claim = claim.related(relation, [Subject::Workload { workload: workload.as_str().into() }]);
    }
    Some(Explanation { claim, details, evidence: cause.evidence, workload, ends })
}

/// How a process ended, where NATS could only guess.
fn kind_of_restart(symptom: &Symptom<'_>, cause: &Cause<'_>) -> Option<&'static str> {
    match (symptom.trouble, symptom.claim.circumstances().kind.as_str(), cause.reason.as_str()) {
        (Trouble::Restart, "not_known", EXITED) => Some("exited"),
        (Trouble::Restart, "not_known", "Replaced" | "Recreated") => Some("pod_replaced"),
        (_, _, EXITED | "Replaced" | "Recreated") => None,
        (
            Trouble::Restart,
            "not_known" | "without_notice" | "rolling" | "reconfigured",
            "OOMKilled",
        ) => Some("oom_killed"),
        (Trouble::Restart, "not_known" | "rolling" | "reconfigured", _) => Some("killed"),
        _ => None,
    }
}

/// The trouble of a workload is the cause only if it is that of this pod: another pod may be stuck by itself.
fn relation(cause: &Cause<'_>) -> Option<Relation> {
    let workload = cause.workload;
    let is_stuck = workload.pod(&cause.pod).is_some_and(|pod| {
        states::stuck(workload, pod).is_some()
            || waits::creating(workload, pod).is_some()
            || waits::unready_sidecar(workload, pod).is_some()
    });
    if is_stuck || cause.reason == DEADLINE {
        Some(Relation::Workload)
    } else {
        (cause.reason == "TagMoved").then_some(Relation::Implicated)
    }
}
