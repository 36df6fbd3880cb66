//! Lets the checks on workloads judge them, and makes findings of what they observe.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use nats_hindsight_model::platform::Joined;
use nats_hindsight_verdict::platform::{Beside, EndKey, Observed};
use serde_json::json;

use crate::check::Check;
use crate::engine::findings::{Outside, of_outside};
use crate::engine::options::Options;
use crate::report::{
    CheckTotals, Exception, Finding, Moment, Subject, SystemReport, VerdictRun, digest,
};
use crate::settings::CheckSettings;
use crate::verdict::UNKNOWN;

/// What the objects have explained.
#[derive(Default)]
pub(super) struct Explained {
    pub(super) ends: BTreeSet<EndKey>,
    /// The findings by the workload that explains them, each with whether it lasts.
    pub(super) findings: BTreeMap<String, Vec<(&'static str, Subject, bool)>>,
}

pub(super) fn add(
    report: &mut SystemReport,
    (joined, explained): (&Joined, &Explained),
    options: &Options,
    with_figures: bool,
) {
    let Some(row) = report.epochs.get(joined.epoch) else { return };
    let moment = Moment { epoch: joined.epoch, time: row.time.clone(), at: None };
    let now = moment.time.parse().ok().max(joined.newest).unwrap_or_default();
    for check in options.selected_for_platform() {
        let Some(rule) = check.platform_rule().filter(|_| !joined.workloads.is_empty()) else {
            continue;
        };
        let beside = Beside {
            joined,
            told: &explained.ends,
            now,
            settings: CheckSettings::new(check, &options.settings),
        };
        let mut totals = CheckTotals {
            code: check.code,
            subjects: joined.workloads.len(),
            ok: 0,
            finding: 0,
            unknown: 0,
            not_applicable: 0,
        };
        for workload in &joined.workloads {
            let subject = Subject::Workload { workload: workload.full_name().into() };
            let observed =
                catch_unwind(AssertUnwindSafe(|| rule(workload, &beside))).ok().flatten();
            *match observed.as_deref() {
                None => &mut totals.unknown,
                Some([]) => &mut totals.ok,
                Some(_) => &mut totals.finding,
            } += 1;
            for mut one in observed.into_iter().flatten() {
                one.severity =
                    options.settings.severities.get(check.code).copied().unwrap_or(one.severity);
                if let Some((kind, reason)) =
                    options.settings.exceptions.accept(check.code, &subject, (one.severity, now))
                {
                    let (code, subject, epochs) =
                        (check.code, subject.clone(), vec![[joined.epoch; 2]]);
                    report.exceptions.push(Exception { kind, code, subject, reason, epochs });
                    continue;
                }
                let others = explained.findings.get(subject.short_name()).into_iter().flatten();
                for (code, other, _) in others.filter(|(.., lasts)| is_part(check.code, *lasts)) {
                    one.claim = one.claim.explained_by(code, other.clone());
                }
                report.findings.push(finding(
                    check,
                    (&subject, one),
                    (&moment, report.epochs.len()),
                    with_figures,
                ));
            }
        }
        report.checks.push(totals);
    }
    report.exceptions.sort();
    report.exceptions.dedup();
}

/// Whether a finding about a workload belongs to the event of another one that the workload explains. What waits
/// now is no part of what is over, but a risk is.
fn is_part(code: &str, lasts: bool) -> bool {
    code == "PLATFORM_004" || (lasts && code != "PLATFORM_002")
}

fn finding(
    check: &'static Check,
    (subject, observed): (&Subject, Observed),
    (moment, epochs): (&Moment, usize),
    with_figures: bool,
) -> Finding {
    let Observed { kind, severity, claim, details, mut evidence } = observed;
    for fact in &mut evidence {
        fact.epoch = moment.epoch;
    }
    let at = moment.epoch;
    let runs = [(0, at, UNKNOWN), (at, at + 1, "finding"), (at + 1, epochs, UNKNOWN)].into_iter();
    let outside = Outside {
        subject: subject.clone(),
        kind,
        severity,
        claim,
        details: json!({ "kind": kind, "platform": details }),
        evidence,
        opened: moment.clone(),
        last_seen: moment.clone(),
        verdicts: runs
            .filter(|(from, to, _)| from < to)
            .map(|(from, to, word)| VerdictRun(from, to - 1, word))
            .collect(),
    };
    let mut finding = of_outside(check, outside, with_figures);
    finding.opened.at_or_before = true;
    finding.id = digest(&[&finding.fingerprint, kind]);
    finding
}
