//! `CONF_001`: a server does not start with its configuration.

mod accounts;
mod loading;
mod options;

use nats_hindsight_model::conf::Setting;
use nats_hindsight_verdict::configured::ConfigFinding;

use super::one_server::{OneServer, judge_each, step_at};
use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CONF_001",
    slug: "configuration-does-not-start",
    title: "a server does not start with its configuration",
    severity: Severity::Critical,
    scan: Scan::only_configuration(|setup| judge_each(setup, judge), &[])
        .finds(Trouble::StartSetting)
        .or_by_kind(&[("unreadable_excerpt", Trouble::Configuration)]),
    page: include_str!("conf_001_does_not_start.md"),
    ..WITHOUT_REPLIES
};

fn judge(one: &OneServer<'_>) -> Vec<ConfigFinding> {
    if one.is_loaded() {
        return Vec::new();
    }
    let refusals = options::RULES.iter().chain(accounts::RULES).filter_map(|rule| rule(one));
    loading::findings(one).into_iter().chain(refusals.filter_map(|it| it.finding(one))).collect()
}

fn cannot_start(reason: &Phrase, step: Phrase) -> Claim {
    Claim::new(Verb::state("cannot", "cannot", "could not"), Phrase::from("start as configured, because ").then(reason), step)
        .proven("nats-server exits on such a configuration; a server that is already running is not affected until it restarts")
}

type Rule = for<'a> fn(&OneServer<'a>) -> Option<Refusal<'a>>;

/// Settings that can be read, and with which the server exits.
struct Refusal<'a> {
    kind: &'static str,
    reason: Phrase,
    remedy: &'static str,
    /// The one to correct comes first.
    settings: Vec<&'a Setting>,
    /// The flag that could supply what is missing.
    flag: Option<&'static str>,
}

impl<'a> Refusal<'a> {
    fn new(
        kind: &'static str,
        reason: impl Into<Phrase>,
        remedy: &'static str,
        settings: impl IntoIterator<Item = &'a Setting>,
    ) -> Self {
        Self {
            kind,
            reason: reason.into(),
            remedy,
            settings: settings.into_iter().collect(),
            flag: None,
        }
    }

    fn unless(self, flag: &'static str) -> Self {
        Self { flag: Some(flag), ..self }
    }

    fn finding(self, one: &OneServer<'_>) -> Option<ConfigFinding> {
        let claim = cannot_start(&self.reason, step_at(&self.settings.first()?.place, self.remedy));
        let claim = match self.flag {
            Some(_) if one.runs_with_unknown_flags() => return None,
            Some(flag) => one.unless_flag(claim, flag),
            None => claim,
        };
        let finding = one.server.finding(self.kind, Severity::Critical, claim);
        Some(self.settings.into_iter().fold(finding, ConfigFinding::cite))
    }
}
