//! `UPGRADE_003`: the target release brings, keeps or fixes security advisories and known defects.

use nats_hindsight_model::rows::tables::{server, stream};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfigVerdict, Setup};
use serde_json::{Value, json};

use super::members::{Member, members, replies};
use super::wording::WOULD;
use super::{SERVERS_AND_STREAMS, blocking, finding};
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::WITHOUT_REPLIES;
use crate::release::{columns, is_concerned, is_exposed, with_repair};
use crate::releases::{Advisory, Defect, Release, Releases};
use crate::report::Severity;
use crate::verdict::{Claim, Phrase};
use crate::words::count;

pub(super) static CHECK: Check = Check {
    code: "UPGRADE_003",
    slug: "target-release-defects",
    title: "the target release brings, keeps or fixes security advisories and known defects",
    subject: "server, workload",
    enriching: SERVERS_AND_STREAMS,
    scan: Scan::only_configuration(judge, columns::OF_BOTH)
        .finds(Trouble::Release)
        .role(Role::Advisory),
    page: include_str!("upgrade_003_defects.md"),
    ..WITHOUT_REPLIES
};

#[derive(Clone, Copy, PartialEq)]
enum Change {
    Brings,
    /// Also if the release that runs today is unknown.
    Keeps,
    Fixes,
}

/// An advisory or a defect that may concern a server.
struct Issue<'a> {
    id: &'a str,
    what: &'a str,
    defect: Option<&'a Defect>,
    change: Change,
    /// Whether the input shows all of its conditions.
    is_shown: bool,
}

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let Some(target) = setup.target else { return Vec::new() };
    let (data, replies, mut verdicts) = (setup.settings.releases(), replies(setup), Vec::new());
    for member in members(setup, replies.as_ref()) {
        let issues = issues(&member, target, data);
        for change in [Change::Brings, Change::Keeps, Change::Fixes] {
            let same: Vec<_> = issues.iter().filter(|it| it.change == change).collect();
            verdicts.extend(report(setup, &member, &same, target).map(ConfigVerdict::from));
        }
        if member.release.is_none() || data.is_newer(target) {
            verdicts.push(ConfigVerdict::Unknown(member.subject));
        } else if issues.is_empty() {
            verdicts.push(ConfigVerdict::Ok(member.subject));
        }
    }
    blocking(verdicts)
}

/// Those that are known to apply come first.
fn issues<'a>(member: &Member<'_>, target: Release, data: &'a Releases) -> Vec<Issue<'a>> {
    let change =
        |affects: &dyn Fn(Release) -> bool| match (member.release.map(affects), affects(target)) {
            (Some(false), true) => Some(Change::Brings),
            (_, true) => Some(Change::Keeps),
            (Some(true), false) => Some(Change::Fixes),
            (_, false) => None,
        };
    let defects = data.defects.iter().filter_map(|it| {
        let change = change(&|release| it.fix_for(release).is_some())?;
        let applies = has_usage(member, it);
        (applies != Some(false)).then_some(Issue {
            id: &it.source,
            what: &it.what,
            defect: Some(it),
            change,
            is_shown: applies.is_some(),
        })
    });
    let advisories = data.advisories.iter().filter_map(|it| {
        let change = change(&|release| it.affects(release))?;
        let applies = has_exposure(member, it);
        (applies != Some(false)).then_some(Issue {
            id: &it.id,
            what: &it.what,
            defect: None,
            change,
            is_shown: applies.is_some() && it.unseen.is_none(),
        })
    });
    let mut all: Vec<_> = defects.chain(advisories).collect();
    all.sort_by_key(|it| !it.is_shown);
    all
}

fn has_usage(member: &Member<'_>, defect: &Defect) -> Option<bool> {
    if !member.may_have_jetstream {
        return Some(false);
    }
    let seen = member.seen.as_ref()?;
    seen.jetstream().ok()?;
    for (_, row) in seen.replicas().ok()? {
        // Without `num_replicas`, a reply has no configuration at all.
        row.get(stream::REPLICAS).ok()?;
        if is_concerned(defect.needs, &row) {
            return Some(true);
        }
    }
    Some(false)
}

fn has_exposure(member: &Member<'_>, advisory: &Advisory) -> Option<bool> {
    if advisory.needs.is_empty() {
        return Some(true);
    }
    let row = member.seen.as_ref()?.row().ok()?;
    // Only a whole VARZ shows that a port is closed.
    row.text(server::GO)?;
    Some(advisory.needs.iter().all(|need| is_exposed(*need, &row)))
}

/// The finding on issues with the same change.
fn report(
    setup: &Setup<'_>,
    member: &Member<'_>,
    issues: &[&Issue<'_>],
    target: Release,
) -> Option<ConfigFinding> {
    let first = issues.first()?;
    let (defects, advisories): (Vec<&Issue<'_>>, Vec<_>) =
        issues.iter().partition(|it| it.defect.is_some());
    let mut counts = Vec::new();
    if !advisories.is_empty() {
        counts.push(count(advisories.len(), "security advisory", "security advisories"));
    }
    if !defects.is_empty() {
        counts.push(count(defects.len(), "known defect", "known defects"));
    }
    let better = better_target(issues, target, setup.settings.releases());
    let (kind, severity, verb, step) = match first.change {
        Change::Brings => ("brings", Severity::Warning, "be newly exposed to", better),
        Change::Keeps => ("keeps", Severity::Info, "lack the fixes for", better),
        Change::Fixes => (
            "fixes",
            Severity::Info,
            "get the fixes for",
            "move one server at a time, and wait until /healthz passes before the next".to_owned(),
        ),
    };
    let example = Phrase::from(if issues.len() > 1 { "one is " } else { "" })
        .name(first.id)
        .text(", ")
        .name(first.what);
    let mut claim = Claim::new(WOULD, format!("{verb} {} on {target}", counts.join(" and ")), step)
        .detail(example);
    if !first.is_shown {
        claim = claim.in_part("the input does not show whether their conditions are met");
    }
    for defect in defects
        .iter()
        .filter(|it| it.is_shown && it.change == Change::Fixes)
        .filter_map(|it| it.defect)
    {
        if claim.advice().len() == 1 {
            claim = with_repair(claim, defect);
        }
    }
    let rows = |all: &[&Issue<'_>]| -> Value {
        all.iter().map(|it| json!({ "id": it.id, "what": it.what, "applies": if it.is_shown { "yes" } else { "maybe" } })).collect()
    };
    if issues.len() > 1 {
        let ids: Vec<&str> = issues.iter().map(|it| it.id).collect();
        claim = claim.then(Phrase::from("for the details, see ").name(&ids.join(", ")));
    }
    let found = member.cited_in(finding(setup, &member.subject, kind, severity, claim));
    Some(found.detail("advisories", rows(&advisories)).detail("defects", rows(&defects)))
}

fn better_target(issues: &[&Issue<'_>], target: Release, data: &Releases) -> String {
    let has = |release, issue: &Issue<'_>| match issue.defect {
        Some(defect) => defect.fix_for(release).is_some(),
        None => data.advisories.iter().any(|it| it.id == issue.id && it.affects(release)),
    };
    let mut latest = data.lines.iter().map(|line| line.latest);
    match latest.find(|release| *release > target && !issues.iter().any(|it| has(*release, it))) {
        Some(release) => format!("prefer {release}, which has the fixes"),
        None => "wait for a release with the fixes".to_owned(),
    }
}
