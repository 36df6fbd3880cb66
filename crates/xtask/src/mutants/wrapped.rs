//! A copy of a check whose functions call the original ones, and then replace some of their verdicts.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use nats_hindsight_model::View;
use nats_hindsight_model::intake::TextErrors;
use nats_hindsight_model::logs::Scene;
use nats_hindsight_model::platform::Workload;
use nats_hindsight_verdict::check::{Check, Scan};
use nats_hindsight_verdict::configured::{ConfigVerdict, Setup};
use nats_hindsight_verdict::platform::{Beside, Observed};
use nats_hindsight_verdict::quoted::{self, ErrorFinding, OtherFinding};
use nats_hindsight_verdict::verdict::{Closing, Hearing, Judging, Verdict};

use super::Mutant;
use super::replay::replay;

/// By the code of the check. The functions of a check are plain pointers, and cannot capture this.
static STATES: Mutex<BTreeMap<&str, State>> = Mutex::new(BTreeMap::new());

#[derive(Default)]
struct State {
    original: Option<&'static Check>,
    active: Option<Mutant>,
    seen: BTreeSet<Mutant>,
}

fn with_state<T>(check: &Check, work: impl FnOnce(&mut State) -> T) -> T {
    work(STATES.lock().unwrap_or_else(PoisonError::into_inner).entry(check.code).or_default())
}

/// Only one copy of each check may be in use at a time.
pub(super) struct WrappedCheck {
    pub(super) check: &'static Check,
}

impl WrappedCheck {
    pub(super) fn new(original: &'static Check) -> Self {
        with_state(original, |state| state.original = Some(original));
        let scan = match original.scan {
            Scan::Epoch(_) => Scan::Epoch(judge_epoch),
            Scan::Follow(mut follow) => {
                follow.judge = judge_sequence;
                if let Some(rule) = &mut follow.logs {
                    *rule = judge_logs;
                }
                if let Some(rule) = &mut follow.platform {
                    *rule = judge_pods;
                }
                if let Some(rule) = &mut follow.errors {
                    *rule = judge_errors;
                }
                if let Some(rule) = &mut follow.configuration {
                    *rule = judge_configuration;
                }
                Scan::Follow(follow)
            }
        };
        Self { check: Box::leak(Box::new(Check { scan, ..*original })) }
    }

    /// Sets the verdicts that are replaced from now on, and forgets those that were seen.
    pub(super) fn activate(&self, mutant: Option<Mutant>) {
        with_state(self.check, |state| {
            state.active = mutant;
            state.seen.clear();
        });
    }

    /// The kinds of verdicts that the original has given.
    pub(super) fn take_seen(&self) -> BTreeSet<Mutant> {
        with_state(self.check, |state| std::mem::take(&mut state.seen))
    }
}

fn original(copy: &Check) -> &'static Check {
    with_state(copy, |state| state.original)
        .unwrap_or_else(|| unreachable!("`WrappedCheck::new` stores the original"))
}

/// Notes a verdict, and says whether the active mutant replaces it.
fn replaces(
    check: &Check,
    source: &'static str,
    verdict: &'static str,
    kind: Option<&str>,
) -> bool {
    let mutant = Mutant { source, verdict, kind: kind.map(str::to_owned) };
    with_state(check, |state| {
        let is_active = state.active.as_ref() == Some(&mutant);
        state.seen.insert(mutant);
        is_active
    })
}

fn judge_epoch(view: &View<'_>, out: &mut Judging<'_>) {
    if let Scan::Epoch(scan) = original(out.settings.check()).scan {
        mutate(out, |inner| scan(view, inner));
    }
}

fn judge_sequence(state: &mut dyn Any, facts: &dyn Any, out: &mut Judging<'_>) {
    if let Scan::Follow(follow) = original(out.settings.check()).scan {
        mutate(out, |inner| (follow.judge)(state, facts, inner));
    }
}

fn mutate(out: &mut Judging<'_>, judge: impl FnOnce(&mut Judging<'_>)) {
    let check = out.settings.check();
    let mut inner = Judging::new(out.settings, out.context);
    judge(&mut inner);
    replay(inner.finish(), out, |verdict| {
        let kind = match &verdict {
            Verdict::Finding(draft) => draft.details["kind"].as_str(),
            _ => None,
        };
        if !replaces(check, "epochs", verdict.word(), kind) {
            return verdict;
        }
        match verdict {
            Verdict::Ok(_) => Verdict::NotApplicable(None),
            _ => Verdict::Ok(Closing::cured()),
        }
    });
}

fn judge_logs(scene: &Scene, out: &mut Hearing<'_>) {
    let check = out.settings.check();
    let Some(rule) = original(check).log_rule() else { return };
    let mut inner = Hearing::new(out.settings);
    rule(scene, &mut inner);
    let heard = inner.finish();
    for episode in heard.episodes {
        if episode.only_confirms || !replaces(check, "logs", "finding", Some(episode.kind)) {
            out.tell(episode);
        }
    }
    for (subject, from, to) in heard.watched {
        let mut logs = scene.servers.iter();
        if let Some(log) = logs.find(|log| log.is_whole() && log.from == from && log.to == to) {
            out.watched(subject, log);
        }
    }
}

/// This kind of rule is not told its check, and only one check has it.
fn judge_errors(
    texts: &[TextErrors<'_>],
    state: &quoted::State,
    others: &[OtherFinding<'_>],
) -> Vec<ErrorFinding> {
    let states = STATES.lock().unwrap_or_else(PoisonError::into_inner);
    let original = states.values().find_map(|it| Some((it.original?, it.original?.error_rule()?)));
    drop(states);
    let Some((check, rule)) = original else { return Vec::new() };
    let mut findings = rule(texts, state, others);
    findings.retain(|_| !replaces(check, "texts", "finding", None));
    findings
}

fn judge_pods(workload: &Workload, beside: &Beside<'_>) -> Option<Vec<Observed>> {
    let check = beside.settings.check();
    let Some(mut findings) = original(check).platform_rule()?(workload, beside) else {
        return replaces(check, "pods", "unknown", None).then(Vec::new);
    };
    if findings.is_empty() && replaces(check, "pods", "ok", None) {
        return None;
    }
    findings.retain(|finding| !replaces(check, "pods", "finding", Some(finding.kind)));
    Some(findings)
}

fn judge_configuration(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let check = setup.settings.check();
    let Some(rule) = original(check).config_rule() else { return Vec::new() };
    let is_replaced = |verdict, kind| replaces(check, "configuration", verdict, kind);
    let mutate = |verdict| match verdict {
        ConfigVerdict::Ok(subject) if is_replaced("ok", None) => ConfigVerdict::Unknown(subject),
        ConfigVerdict::Unknown(subject) if is_replaced("unknown", None) => {
            ConfigVerdict::Ok(subject)
        }
        ConfigVerdict::Finding(found) if is_replaced("finding", Some(found.kind)) => {
            ConfigVerdict::Ok(found.subject)
        }
        other => other,
    };
    rule(setup).into_iter().map(mutate).collect()
}
