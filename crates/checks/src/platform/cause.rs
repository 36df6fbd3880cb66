//! A cause that Kubernetes objects show, in words and as details.

use jiff::Timestamp;
use nats_hindsight_model::platform::{UNNAMED, Workload, digest_of};
use nats_hindsight_verdict::platform::{EndKey, Observed};
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::report::{Evidence, Severity, rfc3339};
use crate::verdict::{Claim, Command, Phrase, Verb};

/// The reasons that no object writes, so that an operator would not recognize them.
const OWN_REASONS: &[&str] = &[
    "Exited",
    "LivenessProbe",
    "NodeNotReady",
    "NotConnected",
    "NotReady",
    "Partition",
    "Paused",
    "Recreated",
    "Replaced",
    "ScaledDown",
    "ScaledToZero",
    "SeveralWorkloads",
    "StartupProbe",
    "TagMoved",
];

pub(super) struct Cause<'a> {
    pub(super) workload: &'a Workload,
    /// The name of the pod, if it is about one.
    pub(super) pod: SmolStr,
    /// As the object writes it, or else one word of our own.
    pub(super) reason: SmolStr,
    pub(super) says: Phrase,
    /// The steps, and other words for the finding if it needs them.
    pub(super) remedy: Claim,
    pub(super) evidence: Vec<Evidence>,
    /// When the process ended.
    pub(super) time: Option<Timestamp>,
    pub(super) exit_code: Option<i64>,
    /// The node that removed the pod or is gone itself.
    pub(super) lost_node: Option<SmolStr>,
    /// Whether a rollout stands still by its configuration.
    pub(super) is_held: bool,
}

/// What to do first, with a command that only reads.
pub(super) fn remedy(step: impl Into<Phrase>, command: Command) -> Claim {
    Claim::new(Verb::BE, Phrase::default(), step).run(command)
}

/// `pod namespace/name`.
pub(super) fn pod_named(before: &str, workload: &Workload, pod: &str) -> Phrase {
    Phrase::from(before).text("pod ").name(&workload.full_name_of(pod))
}

/// `Deployment namespace/name`.
pub(super) fn workload_named(before: &str, workload: &Workload) -> Phrase {
    Phrase::from(before).text(&workload.kind).text(" ").name(&workload.full_name())
}

impl<'a> Cause<'a> {
    pub(super) fn new(
        (workload, pod): (&'a Workload, &str),
        reason: &str,
        says: Phrase,
        remedy: Claim,
    ) -> Self {
        let (pod, reason) = (pod.into(), reason.into());
        Self {
            workload,
            pod,
            reason,
            says,
            remedy,
            evidence: Vec::new(),
            time: None,
            exit_code: None,
            lost_node: None,
            is_held: false,
        }
    }

    pub(super) fn citing(mut self, evidence: impl IntoIterator<Item = Evidence>) -> Self {
        self.evidence.extend(evidence);
        self
    }

    /// A finding of its own: the workload `verb` `what`.
    pub(super) fn observed(
        self,
        (kind, severity): (&'static str, Severity),
        verb: Verb,
        what: &str,
    ) -> Observed {
        let (details, sure) = (self.details(), "the status of the objects shows it");
        let mut claim = self
            .explaining(Claim::new(verb, what, ""), self.remedy.clone().saying(what).proven(sure));
        // Where no server has the name of the pod, a shortened first sentence still has to name it.
        if self.workload.is_printed() && self.pod != UNNAMED {
            claim.circumstances_mut().reason =
                Some(format!("{}: {}", self.pod, self.reason).into());
        }
        Observed { kind, severity, claim, details, evidence: self.evidence }
    }

    /// A claim with this as its cause.
    pub(super) fn explaining(&self, claim: Claim, remedy: Claim) -> Claim {
        let mut claim = claim.because(self.says.clone(), remedy);
        let known = claim.circumstances_mut();
        known.lost_node.clone_from(&self.lost_node);
        if !OWN_REASONS.contains(&self.reason.as_str()) {
            known.reason = Some(self.reason.clone());
        }
        claim
    }

    pub(super) fn key(&self) -> EndKey {
        (self.workload.full_name_of(&self.pod), self.time)
    }

    /// The detail `platform`. A pod that was made after the end says nothing of the node or the image before it.
    pub(super) fn details(&self) -> Value {
        let pod = self
            .workload
            .pod(&self.pod)
            .filter(|pod| self.time.is_none_or(|time| pod.meta.created <= Some(time)));
        let main = pod.and_then(|pod| self.workload.main(pod));
        let known = |text: &SmolStr| (!text.is_empty()).then(|| text.clone());
        json!({
            "workload": self.workload.full_name(),
            "pod": known(&self.pod).map(|_| self.key().0),
            "node": self.lost_node.clone().or_else(|| known(&pod?.node)),
            "node_lost": self.lost_node.is_some(),
            "image": main.and_then(|it| known(&it.image)),
            "digest": main.and_then(digest_of).map(|(_, digest)| digest),
            "memory_limit": main.and_then(|it| known(&it.limit)),
            "restarts": main.map(|it| it.restarts),
            "reason": self.reason,
            "exit_code": self.exit_code,
            "time": self.time.map(rfc3339),
        })
    }
}
