//! The checks on a move to another release of nats-server.

mod affected;
mod leaf_login;
mod members;
pub(crate) mod readiness;
mod upgrade_001_settings;
mod upgrade_002_path;
mod upgrade_003_defects;
mod upgrade_004_restart;
mod upgrade_005_current_release;
mod wording;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_verdict::configured::{ConfigFinding, Setup};

use crate::check::{Check, Scan};
use crate::releases::Release;
use crate::report::{Evidence, Severity, Subject};
use crate::verdict::{Claim, Fact};

pub(crate) const CHECKS: &[&Check] = &[
    &upgrade_001_settings::CHECK,
    &upgrade_002_path::CHECK,
    &upgrade_003_defects::CHECK,
    &upgrade_004_restart::CHECK,
    &upgrade_005_current_release::CHECK,
];

/// What all of them declare.
const ON_RELEASES: Check = Check {
    code: "",
    slug: "",
    title: "",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "server",
    required: &[],
    enriching: &[],
    thresholds: &[],
    scan: Scan::Epoch(|_, _| ()),
    page: "",
};

const SERVERS_AND_STREAMS: &[Endpoint] =
    &[Endpoint::VARZ, Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::JSZ];

/// The detail that says whether a finding stands in the way of the move, whichever severity is configured for it.
const BLOCKS: &str = "blocks";

fn target(setup: &Setup<'_>) -> Option<Release> {
    setup.target.map(|(major, minor, patch)| Release(major, minor, patch))
}

/// A finding that rests on the release data.
fn finding(
    setup: &Setup<'_>,
    subject: &Subject,
    kind: &'static str,
    severity: Severity,
    claim: Claim,
) -> ConfigFinding {
    let date = setup.settings.releases().date;
    let claim = if claim.says_how_sure() {
        claim
    } else {
        claim.proven(format!("according to the release data of {date}"))
    };
    let found = ConfigFinding::new(subject.clone(), kind, severity, claim)
        .detail("data_of", date.to_string());
    match target(setup) {
        Some(target) => {
            found.detail("target", target.to_string()).detail(BLOCKS, severity > Severity::Info)
        }
        None => found,
    }
}

/// The engine fills in its epoch.
fn evidence(fact: Fact) -> Evidence {
    let Fact { name, value, endpoint, source, path, .. } = fact;
    Evidence { name: name.to_owned(), value, epoch: 0, endpoint, source, path, where_: None }
}
