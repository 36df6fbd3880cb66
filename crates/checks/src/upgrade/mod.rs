//! The checks on a move to another release of nats-server.

mod affected;
mod leaf_login;
mod members;
#[doc(hidden)]
pub mod readiness;
mod upgrade_001_settings;
mod upgrade_002_path;
mod upgrade_003_defects;
mod upgrade_004_restart;
mod upgrade_005_current_release;
mod wording;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_verdict::configured::{ConfigFinding, ConfigVerdict, Setup};

use crate::check::Check;
use crate::internal::Bearing;
use crate::report::{Evidence, Severity, Subject};
use crate::verdict::{Claim, Fact};

pub(crate) const CHECKS: &[&Check] = &[
    &upgrade_001_settings::CHECK,
    &upgrade_002_path::CHECK,
    &upgrade_003_defects::CHECK,
    &upgrade_004_restart::CHECK,
    &upgrade_005_current_release::CHECK,
];

const SERVERS_AND_STREAMS: &[Endpoint] =
    &[Endpoint::VARZ, Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::JSZ];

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
    match setup.target {
        Some(target) => found.detail("target", target.to_string()),
        None => found,
    }
}

/// Declares that the warnings of a check block the move to the target release.
fn blocking(mut verdicts: Vec<ConfigVerdict>) -> Vec<ConfigVerdict> {
    for verdict in &mut verdicts {
        if let ConfigVerdict::Finding(found) = verdict {
            let blocks = found.severity > Severity::Info;
            found.details.insert("blocks".to_owned(), blocks.into());
            if blocks {
                found.claim.circumstances_mut().bearing = Bearing::Blocks;
            }
        }
    }
    verdicts
}

/// The engine fills in its epoch.
fn evidence(fact: Fact) -> Evidence {
    let Fact { name, value, endpoint, source, path, .. } = fact;
    Evidence { name: name.to_owned(), value, epoch: 0, endpoint, source, path, where_: None }
}
