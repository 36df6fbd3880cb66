//! Puts into words what a release does with a setting.

use nats_hindsight_verdict::configured::{ConfigFinding, Setup};

use super::affected::Affected;
use super::finding;
use crate::releases::{Behaviour, Release};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Phrase, Verb};

pub(super) const WOULD: Verb = Verb::state("would", "would", "would");

const REFUSAL: &str = "not start";

/// `{keys}` and `{values}` stand for those of the cited lines, and `{place}` for the first line.
struct Wording {
    kind: &'static str,
    /// Completes "the server would … on 2.12.3".
    effect: &'static str,
    cause: &'static str,
    step: &'static str,
}

const fn refusal(kind: &'static str, cause: &'static str, step: &'static str) -> Wording {
    Wording { kind, effect: REFUSAL, cause, step }
}

const INSECURE_CIPHER: Wording = refusal(
    "insecure_cipher",
    ", which refuses the insecure cipher_suites {values}",
    "remove them ({place}), or add allow_insecure_cipher_suites together with the new release",
);

const fn wording(behaviour: Behaviour) -> Wording {
    match behaviour {
        Behaviour::UnknownKey => {
            refusal("unknown_key", ", which does not know {keys}", "remove {keys} ({place})")
        }
        Behaviour::UnknownValue => {
            refusal("unknown_value", ", which does not know {values}", "replace {values} ({place})")
        }
        Behaviour::InsecureCipher => INSECURE_CIPHER,
        Behaviour::NameWithSpace => refusal(
            "name_with_space",
            ", which refuses the space in {keys} ({values})",
            "remove the space from {keys} ({place})",
        ),
        Behaviour::DuplicateRemote => refusal(
            "duplicate_remote",
            ", which refuses a duplicate remote",
            "remove the remote at {place}",
        ),
        Behaviour::NumberLikeString => refusal(
            "number_like_string",
            ", which reads the unquoted value of {keys} as a number",
            "put the value at {place} in quotes",
        ),
        Behaviour::DroppedVariable => Wording {
            kind: "dropped_variable",
            effect: "lose {keys}",
            cause: ", which drops a setting that is used as a variable",
            step: "move the value at {place} into a variable of its own, and use that in both places",
        },
        Behaviour::LeafWithoutLogin => Wording {
            kind: "leaf_without_login",
            effect: "reject leaf nodes without a login",
            cause: "",
            step: "give credentials to every remote that connects to the leafnode port at {place}",
        },
        Behaviour::OpenLeafPort => Wording {
            kind: "open_leaf_port",
            effect: "admit leaf nodes without a login",
            cause: "",
            step: "add an authorization block for the leafnode port at {place}, and use it in all remotes",
        },
        Behaviour::PoolSize => Wording {
            kind: "pool_size",
            effect: "refuse routes with a different pool_size",
            cause: "",
            step: "use the same pool_size on all servers of the cluster ({place})",
        },
        Behaviour::JetstreamFlag => Wording {
            kind: "jetstream_flag",
            effect: "turn JetStream off at a reload",
            cause: " if only -js enables it",
            step: "enable JetStream in the configuration file instead of with the flag at {place}",
        },
        Behaviour::StoreLimits => Wording {
            kind: "store_limits",
            effect: "need a restart to raise {keys}",
            cause: "",
            step: "restart the server instead of reloading it when you change the limit at {place}",
        },
    }
}

impl Affected<'_> {
    pub(super) fn prevents_start(&self) -> bool {
        wording(self.rule.kind).effect == REFUSAL
    }

    /// Whether it is about leaf nodes of which the input has no configuration.
    pub(super) fn lacks_leaf_nodes(&self) -> bool {
        self.rule.kind == Behaviour::LeafWithoutLogin && self.lines.len() == 1
    }

    /// The finding that a release has the behaviour.
    pub(super) fn on(
        &self,
        release: Release,
        setup: &Setup<'_>,
        subject: &Subject,
        severity: Severity,
    ) -> ConfigFinding {
        let Wording { kind, effect, cause, step } = wording(self.rule.kind);
        let mut step = self.fill(step);
        if let Some(end) = self.rule.end_after(release) {
            step = step.text(&format!(", or use {end}"));
        }
        let mut claim =
            Claim::new(WOULD, self.fill(&format!("{effect} on {release}{cause}")), step);
        if let Some(remedy) = &self.rule.remedy {
            claim = claim.then(remedy.as_str());
        }
        if self.lacks_leaf_nodes() {
            claim = claim.in_part(
                "the input has no configuration of its leaf nodes, which may already log in",
            );
        } else if self.rule.kind == Behaviour::LeafWithoutLogin {
            let remotes: Vec<_> = self.lines.iter().skip(1).map(|it| &it.path).collect();
            claim = claim.detail(Phrase::from("there are no credentials at ").names(&remotes));
        }
        self.cited_in(finding(setup, subject, kind, severity, claim), release)
    }

    /// The finding that a release no longer has it.
    pub(super) fn ended_by(
        &self,
        release: Release,
        setup: &Setup<'_>,
        subject: &Subject,
    ) -> ConfigFinding {
        let what = self.fill(&format!("no longer {} on {release}", wording(self.rule.kind).effect));
        let claim = Claim::new(
            WOULD,
            what,
            self.fill("check that nothing relies on the old behaviour of {keys} ({place})"),
        );
        self.cited_in(finding(setup, subject, "lifted", Severity::Info, claim), release)
    }

    fn cited_in(&self, found: ConfigFinding, release: Release) -> ConfigFinding {
        let keys = self.distinct("keys");
        let found = ConfigFinding { evidence: self.lines.to_vec(), ..found };
        found.key(keys.join(" ")).detail("settings", keys).detail("release", release.to_string())
    }

    fn distinct(&self, part: &str) -> Vec<&str> {
        let mut all: Vec<&str> = match part {
            "keys" => self.lines.iter().map(|it| it.name.as_str()).collect(),
            "values" => self.lines.iter().filter_map(|it| it.value.as_str()).collect(),
            _ => self.lines.iter().take(1).map(|it| it.path.as_str()).collect(),
        };
        all.sort_unstable();
        all.dedup();
        all
    }

    fn fill(&self, template: &str) -> Phrase {
        template.split('{').fold(Phrase::default(), |phrase, piece| match piece.split_once('}') {
            Some((part, rest)) => phrase.names(&self.distinct(part)).text(rest),
            None => phrase.text(piece),
        })
    }
}
