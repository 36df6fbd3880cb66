//! `UPGRADE_002`: the move to the target release is a downgrade, a jump or otherwise unsafe.

use std::collections::BTreeSet;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{server, stream};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfigVerdict, Setup};

use super::members::{Member, members, replies};
use super::wording::WOULD;
use super::{SERVERS_AND_STREAMS, blocking, finding};
use crate::check::{Check, Scan};
use crate::internal::{Bearing, Role, Trouble};
use crate::jetstream::needed_level;
use crate::kit::WITHOUT_REPLIES;
use crate::release::{REFUSING, downgrade_floor, skipped_lines};
use crate::releases::Release;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase};

pub(super) static CHECK: Check = Check {
    code: "UPGRADE_002",
    slug: "unsafe-release-path",
    title: "the move to the target release is a downgrade, a jump or otherwise unsafe",
    subject: "server, workload",
    enriching: SERVERS_AND_STREAMS,
    scan: Scan::only_configuration(judge, COLUMNS).finds(Trouble::Release).role(Role::Advisory),
    page: include_str!("upgrade_002_path.md"),
    ..WITHOUT_REPLIES
};

const COLUMNS: &[&Declared] = &[
    server::VERSION.declared(),
    server::JETSTREAM.declared(),
    stream::NAME.declared(),
    stream::METADATA.declared(),
];

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let Some(target) = setup.target else { return Vec::new() };
    let (replies, mut verdicts) = (replies(setup), Vec::new());
    for member in members(setup, replies.as_ref()) {
        let step = Move { setup, member: &member, target };
        let path = member.release.and_then(|from| {
            if target < from { Some(step.downgrade(from)) } else { step.upgrade(from) }
        });
        let mut found: Vec<_> = path.into_iter().collect();
        // A target that cannot be used needs no further remarks.
        if found.iter().all(|it| it.severity < Severity::Critical) {
            found.extend(step.destination());
        }
        if member.release.is_none_or(|it| setup.settings.releases().is_newer(it)) {
            verdicts.push(ConfigVerdict::Unknown(member.subject.clone()));
        } else if found.is_empty() {
            verdicts.push(ConfigVerdict::Ok(member.subject.clone()));
        }
        verdicts.extend(found.into_iter().map(ConfigVerdict::from));
    }
    blocking(verdicts)
}

struct Move<'a> {
    setup: &'a Setup<'a>,
    member: &'a Member<'a>,
    target: Release,
}

impl Move<'_> {
    fn finding(&self, kind: &'static str, severity: Severity, claim: Claim) -> ConfigFinding {
        self.member.cited_in(finding(self.setup, &self.member.subject, kind, severity, claim))
    }

    /// The oldest release that can read the store of `newer`, if `older` cannot.
    fn floor(&self, newer: Release, older: Release) -> Option<Release> {
        if !self.member.may_have_jetstream {
            return None;
        }
        downgrade_floor(newer, older, self.setup.settings.releases())
    }

    fn destination(&self) -> Option<ConfigFinding> {
        let (data, target) = (self.setup.settings.releases(), self.target);
        if data.is_newer(target) {
            let claim = Claim::new(
                WOULD,
                "run a release whose changes are unknown",
                format!("check that {target} exists, and read its release notes"),
            )
            .then("update hindsight, or give it newer release data with --releases");
            return Some(self.finding("unknown_release", Severity::Warning, claim));
        }
        let end = data.end_of_support(target).filter(|end| *end <= data.date)?;
        let step = format!("plan a further upgrade towards {}", data.lines.last()?.latest);
        let mut claim = Claim::new(WOULD, format!("be out of support on {target}"), step)
            .detail(format!("no fixes since {end}"));
        claim.circumstances_mut().bearing = Bearing::Later;
        Some(self.finding("out_of_support", Severity::Info, claim))
    }

    fn upgrade(&self, from: Release) -> Option<ConfigFinding> {
        let (data, target) = (self.setup.settings.releases(), self.target);
        let (skipped, floor) = (skipped_lines(from, target, data), self.floor(target, from));
        let rollback = floor
            .map(|floor| format!("a JetStream store cannot go back below {floor}"))
            .unwrap_or_default();
        if skipped.is_empty() {
            let patch = data.line_of(from)?.latest.max(floor?);
            let claim = Claim::new(
                WOULD,
                format!("have no way back from {target} to {from}"),
                format!("upgrade to {patch} first, or back up the streams"),
            );
            return Some(self.finding("no_rollback", Severity::Info, claim.detail(rollback)));
        }
        let stops: Vec<_> =
            data.lines_after(from).take(skipped.len()).map(|it| it.latest.to_string()).collect();
        let what = Phrase::from("skip ")
            .names(&skipped)
            .text(&format!(" on the way from {from} to {target}"));
        let step = Phrase::from("upgrade by way of ")
            .names(&stops)
            .text(", and read the upgrade guide of each release line");
        // No upgrade guide forbids skipping, so it is unsafe only if it cannot be undone.
        let severity = if floor.is_some() { Severity::Warning } else { Severity::Info };
        Some(
            self.finding("skips_minor", severity, Claim::new(WOULD, what, step).detail(rollback))
                .detail("skipped", skipped),
        )
    }

    fn downgrade(&self, from: Release) -> ConfigFinding {
        let target = self.target;
        let what = format!("be downgraded from {from} to {target}");
        if let Some(floor) = self.floor(from, target) {
            let claim = Claim::new(
                WOULD,
                what,
                format!("choose {floor} or later, and back up the streams first"),
            )
            .detail(format!("{floor} is the oldest release that can read its JetStream store"));
            return self.finding("below_floor", Severity::Critical, claim);
        }
        let level = self.setup.settings.releases().api_level(target);
        let replicas = self.member.seen.iter().filter_map(|it| it.replicas().ok()).flatten();
        let newer: BTreeSet<&str> = replicas
            .filter(|(_, row)| needed_level(row) > level)
            .filter_map(|(_, row)| Some(row.text(stream::NAME)?.as_str()))
            .collect();
        if !newer.is_empty() {
            let names: Vec<&str> = newer.into_iter().collect();
            let effect = if target < REFUSING {
                "that release ignores newer settings of "
            } else {
                "that release cannot load "
            };
            let claim = Claim::new(
                WOULD,
                what,
                format!("first replace the streams that need a JetStream API level above {level}"),
            )
            .detail(Phrase::from(effect).names(&names));
            return self.finding("api_level", Severity::Critical, claim).detail("streams", names);
        }
        let (severity, step) = if self.member.may_have_jetstream && target.line() < from.line() {
            (
                Severity::Warning,
                format!(
                    "back up the streams, and read the downgrade notes in the upgrade guide of {}.{}",
                    from.0, from.1
                ),
            )
        } else {
            (Severity::Info, "check that the downgrade is intended".to_owned())
        };
        self.finding("downgrade", severity, Claim::new(WOULD, what, step))
    }
}
