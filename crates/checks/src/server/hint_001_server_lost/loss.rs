//! What the finding about a missing server says.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::clusters::Member;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::Notice;
use crate::report::{Severity, rfc3339};
use crate::verdict::{Claim, Fact, FindingDraft, Phrase, Verb};

/// A member that is missing, and what is known of its end.
pub(super) struct Loss<'a> {
    pub(super) kind: &'static str,
    pub(super) replaced_by: Option<SmolStr>,
    pub(super) notice: Notice,
    pub(super) member: &'a Member,
    /// Servers that still list it.
    pub(super) named_by: Vec<SmolStr>,
}

impl Loss<'_> {
    pub(super) fn draft(&self, long_gone: bool, evidence: Vec<Fact>) -> FindingDraft {
        let mild = self.notice.is_lame_duck() || self.replaced_by.is_some() || long_gone;
        FindingDraft {
            severity: if mild { Severity::Info } else { Severity::Warning },
            claim: self.claim(),
            summary: self.summary(),
            key_fields: BTreeMap::from([("kind", self.kind.into())]),
            details: self.details(),
            evidence,
            members: BTreeSet::from([self.member.seat.clone()]),
        }
    }

    fn claim(&self) -> Claim {
        let look = Phrase::from("look at the machine of ").subject().text(" and at its log");
        let start = Phrase::from("start ").subject().text(" again, or take it out of the cluster");
        if let Some(by) = &self.replaced_by {
            let check =
                Phrase::from("check that ").name(by).text(" has taken over from ").subject();
            return Claim::new(Verb::BE, Phrase::from("replaced by ").name(by), check);
        }
        match (self.kind, self.notice) {
            ("unresponsive", notice) if notice.is_lame_duck() => {
                let wait =
                    Phrase::from("wait until ").subject().text(" has left, then start it again");
                Claim::new(Verb::BE, "leaving", wait).detail("lame duck mode")
            }
            ("unresponsive", _) if self.named_by.is_empty() => {
                Claim::new(Verb::DO_NOT, "answer", look).detail("stopped, hung or cut off").in_part(
                    "a request to it went unanswered, and no peer shows whether it still runs",
                )
            }
            ("unresponsive", notice) => {
                let hangs = matches!(notice, Notice::NotGiven);
                Claim::new(Verb::DO_NOT, "answer", look)
                    .detail(if hangs { "it hangs" } else { "hung, cut off or leaving" })
                    .proven("requests to it timed out, and its peers still list it")
            }
            (_, notice) if notice.is_lame_duck() => {
                Claim::new(Verb::BE, "gone", start).detail("it left in lame duck mode")
            }
            (_, Notice::Given(_)) => Claim::new(Verb::BE, "shut down", start),
            _ => Claim::new(Verb::BE, "lost", look)
                .detail("killed, crashed or cut off")
                .concluded("it does not answer, and no peer lists it any more"),
        }
    }

    fn details(&self) -> Value {
        let mut details = json!({
            "kind": self.kind,
            "named_by": self.named_by,
            "last_seen": self.member.last_seen.map(rfc3339),
            "version": self.member.version,
            "replaced_by": self.replaced_by,
        });
        if let Some(ended) = self.notice.ended() {
            details["ended"] = ended.into();
        }
        if let Some(farewell) = self.notice.farewell() {
            details["ended_at"] = rfc3339(farewell.at).into();
        }
        if self.notice.is_lame_duck() {
            details["lame_duck"] = true.into();
        }
        details
    }

    fn summary(&self) -> String {
        let name = &self.member.name;
        let peers = self.named_by.join(", ");
        let (list, do_not) =
            if self.named_by.len() == 1 { ("lists", "does not") } else { ("list", "do not") };
        if let Some(by) = &self.replaced_by {
            return format!("{name} is gone and {by} took its place");
        }
        match (self.kind, self.notice) {
            ("unresponsive", Notice::NotCounted) => format!(
                "{name} is leaving (lame duck): {peers} still {list} it and {do_not} count it as \
                 active"
            ),
            ("unresponsive", notice) if notice.is_lame_duck() => {
                format!("{name} is leaving: it announced lame duck mode")
            }
            ("unresponsive", _) if self.named_by.is_empty() => {
                format!("{name} does not answer, and no peer shows whether it still runs")
            }
            ("unresponsive", Notice::NotGiven) => format!(
                "{name} hangs: it does not answer, {peers} still {list} it, and it did not \
                 announce that it leaves"
            ),
            ("unresponsive", _) => {
                format!(
                    "{name} does not answer and {peers} still {list} it: hung, cut off or leaving"
                )
            }
            (_, notice) if notice.is_lame_duck() => format!("{name} has left after lame duck mode"),
            (_, Notice::Given(_)) => format!("{name} was shut down and has not come back"),
            (_, Notice::NotGiven) => format!(
                "{name} disappeared without notice: killed, crashed or cut off; no peer lists it"
            ),
            _ => format!("{name} does not answer and no peer lists it any more"),
        }
    }
}
