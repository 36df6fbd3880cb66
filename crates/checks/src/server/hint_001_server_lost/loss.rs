//! What the finding about a missing server says.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::clusters::Member;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::Notice;
use crate::report::{Sentence, Severity, rfc3339};
use crate::verdict::{Claim, Command, Fact, FindingDraft, Phrase, Verb};

/// A member that is missing, and what is known of its end.
pub(super) struct Loss<'a> {
    pub(super) kind: &'static str,
    pub(super) replaced_by: Option<SmolStr>,
    pub(super) notice: Notice,
    pub(super) member: &'a Member,
    /// Servers that still list it.
    pub(super) named_by: Vec<SmolStr>,
    /// Its cluster, if it had only just joined it with a version of its own.
    pub(super) visited: Option<&'a SmolStr>,
}

impl Loss<'_> {
    pub(super) fn draft(&self, long_gone: bool, evidence: Vec<Fact>) -> FindingDraft {
        let mild = self.notice.is_lame_duck() || self.replaced_by.is_some() || long_gone;
        FindingDraft {
            severity: if mild { Severity::Info } else { Severity::Warning },
            claim: self.claim().same_as("HINT_028"),
            summary: self.summary(),
            key_fields: BTreeMap::from([("kind", self.kind.into())]),
            details: self.details(),
            evidence,
            members: BTreeSet::from([self.member.seat.clone()]),
        }
    }

    fn claim(&self) -> Claim {
        if let Some(by) = &self.replaced_by {
            let check =
                Phrase::from("check that ").name(by).text(" has taken over from ").subject();
            return Claim::new(Verb::BE, Phrase::from("replaced by ").name(by), check)
                .run(Command::new("nats server list"));
        }
        let cause = if self.notice.is_lame_duck() || matches!(self.notice, Notice::Given(_)) {
            Phrase::from("to find the cause, check which deployment or operator shut down ")
                .subject()
        } else {
            Phrase::from("to find the cause, search the log of ").subject().text(self.signs())
        };
        let visit = self.visited.filter(|_| self.kind == "lost").map(|cluster| self.visit(cluster));
        visit.unwrap_or_else(|| self.state()).afterwards(cause)
    }

    /// What a server logs when it ends or stalls in this way.
    fn signs(&self) -> &'static str {
        match self.kind {
            "unresponsive" => r#" for "Stale Client Connection" or a gap"#,
            _ => r#" for "Trapped", "panic" or "Stale Client Connection""#,
        }
    }

    fn visit(&self, cluster: &str) -> Claim {
        let what = Phrase::from("cluster ").name(cluster).text(" soon after it joined");
        let step =
            Phrase::from("check whether ").subject().text(" belongs in cluster ").name(cluster);
        let version = self.member.version.as_deref().unwrap_or_default();
        Claim::new(
            Verb::state("left", "left", "left"),
            what,
            step.text(". If so, read the server log"),
        )
        .at_that_time()
        .detail(Phrase::from("version ").name(version).text(", unlike its peers"))
    }

    fn state(&self) -> Claim {
        let look = || {
            let step = Phrase::from("check the process of ")
                .subject()
                .text(", and search the log")
                .text(self.signs());
            Claim::new(Verb::state("did not", "did not", "did not"), "answer", step).at_that_time()
        };
        let start =
            Phrase::from("start ").subject().text(" again, unless the shutdown is meant to last");
        match (self.kind, self.notice) {
            ("unresponsive", notice) if notice.is_lame_duck() => {
                let wait = Phrase::from("wait until ")
                    .subject()
                    .text(" has shut down, then start it again");
                Claim::new(Verb::BE, "in lame duck mode", wait)
            }
            ("unresponsive", _) if self.named_by.is_empty() => {
                look().detail("stopped, hung or cut off").in_part(
                    "a request went unanswered, and no peer shows whether the server still runs",
                )
            }
            ("unresponsive", Notice::NotGiven) => look()
                .detail("hung or cut off")
                .proven("requests timed out while its peers still had routes to it"),
            ("unresponsive", _) => look()
                .detail("hung, cut off or shutting down")
                .concluded("requests timed out while its peers still had routes to it"),
            (_, notice) if notice.is_lame_duck() => {
                Claim::new(Verb::BE, "down", start).detail("shut down after lame duck mode")
            }
            (_, Notice::Given(_)) => {
                Claim::new(Verb::BE, "down", start).detail("shut down cleanly")
            }
            _ => {
                let step = Phrase::from("bring ")
                    .subject()
                    .text(" back online unless retired on purpose, and search the log")
                    .text(self.signs());
                Claim::new(Verb::BE, "down", step)
                    .at_that_time()
                    .detail("killed, crashed or cut off")
                    .concluded("requests went unanswered, and the peers had dropped their routes")
            }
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
        let have = if self.named_by.len() == 1 { "has a route" } else { "have routes" };
        let routes = format!("{} still {have} to it", Sentence::default().names(&self.named_by, 3));
        if let Some(by) = &self.replaced_by {
            return format!("{name} is gone and {by} took its place");
        }
        match (self.kind, self.notice) {
            ("unresponsive", Notice::NotCounted) => {
                format!("{name} is in lame duck mode: it no longer counts as active, and {routes}")
            }
            ("unresponsive", notice) if notice.is_lame_duck() => {
                format!("{name} announced lame duck mode and is shutting down")
            }
            ("unresponsive", _) if self.named_by.is_empty() => {
                format!("{name} does not answer, and no peer shows whether it still runs")
            }
            ("unresponsive", Notice::NotGiven) => {
                format!("{name} does not answer and announced no shutdown, and {routes}")
            }
            ("unresponsive", _) => {
                format!(
                    "{name} does not answer, and {routes}: it is hung, cut off or shutting down"
                )
            }
            (_, notice) if notice.is_lame_duck() => {
                format!("{name} shut down after lame duck mode")
            }
            (_, Notice::Given(_)) => format!("{name} was shut down and has not come back"),
            (_, Notice::NotGiven) => format!(
                "{name} disappeared without a shutdown event, and no peer has a route to it"
            ),
            _ => format!("{name} does not answer, and no peer has a route to it any more"),
        }
    }
}
