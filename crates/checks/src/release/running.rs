//! The releases that the servers of a cluster run.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::Offset;
use nats_hindsight_model::intake::UNKNOWN_TIME;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::kit::{Bad, Hidden, Judged, Outcome, Seen};
use crate::releases::Release;
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Judging, Reason};

/// The servers of each release, the oldest first.
pub(super) type ByRelease<'s, 'a> = BTreeMap<Release, Vec<&'s Seen<'a, Server>>>;

pub(super) fn by_release<'s, 'a>(
    servers: &'s [Seen<'a, Server>],
) -> Result<ByRelease<'s, 'a>, Hidden> {
    let mut all = ByRelease::new();
    for one in servers {
        all.entry(release_of(one)?).or_default().push(one);
    }
    Ok(all)
}

pub(super) fn release_of(one: &Seen<'_, Server>) -> Result<Release, Hidden> {
    Ok(one.context().version.as_deref().and_then(Release::of).ok_or(Reason::VersionUnseen)?)
}

/// The day of the epoch. An input without a time is taken to be as recent as the data.
pub(super) fn today(at: &Judging<'_>) -> Date {
    let time = at.context.time;
    if time == UNKNOWN_TIME {
        at.settings.releases().date
    } else {
        Offset::UTC.to_datetime(time).date()
    }
}

/// The day on which a release stopped getting fixes, if that was before the epoch.
pub(super) fn ended(release: Release, at: &Judging<'_>) -> Option<Date> {
    at.settings.releases().end_of_support(release).filter(|end| *end <= today(at))
}

/// Where to upgrade to for a fix. The first release with it may have other defects, or be out of support.
pub(super) fn upgrade_target(fix: Release, at: &Judging<'_>) -> String {
    let data = at.settings.releases();
    let patch = data.line_of(fix).map_or(fix, |line| line.latest.max(fix));
    match data.lines_after(fix).find(|line| ended(line.latest, at).is_none()) {
        Some(line) if ended(fix, at).is_some() => {
            format!("{patch}, and then to a supported release such as {}", line.latest)
        }
        _ => patch.to_string(),
    }
}

/// The verdict on releases of which the data knows nothing bad.
pub(super) fn if_known(running: &ByRelease<'_, '_>, at: &Judging<'_>) -> Judged {
    let is_newer = running.keys().any(|release| at.settings.releases().is_newer(*release));
    if is_newer { Err(Reason::ReleaseUnknown.into()) } else { Ok(Outcome::Ok) }
}

/// A finding that rests on the release data, with the versions of some servers as its evidence.
pub(super) fn finding(
    severity: Severity,
    claim: Claim,
    servers: &[&Seen<'_, Server>],
    at: &Judging<'_>,
) -> Bad {
    let source = format!("according to the release data of {}", at.settings.releases().date);
    with_versions(Bad::of(severity, claim.proven(source)), servers, at)
}

/// Adds the date of the data and the versions of some servers to a finding.
pub(super) fn with_versions(bad: Bad, servers: &[&Seen<'_, Server>], at: &Judging<'_>) -> Bad {
    let date = at.settings.releases().date;
    let facts = servers.iter().flat_map(|one| one.told_facts(&[server::VERSION.declared()]));
    let names: Vec<&str> = servers.iter().map(|one| one.name().as_str()).collect();
    let is_standalone = matches!(servers, [only] if matches!(&**only.subject(), Subject::Server { cluster, server } if cluster == server));
    bad.noting(|it| it.is_standalone = is_standalone)
        .detail("data_of", date.to_string())
        .detail("servers", names)
        .facts(facts)
}
