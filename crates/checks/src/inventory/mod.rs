//! Checks that compare a system with the inventory of its operator.

mod hint_015_server_not_as_listed;
mod hint_016_service_not_as_listed;

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;

use crate::check::Check;
use crate::report::Severity;
use crate::verdict::{Claim, Fact, FindingDraft};

/// The family.
pub const CHECKS: &[&Check] =
    &[&hint_015_server_not_as_listed::CHECK, &hint_016_service_not_as_listed::CHECK];

/// A finding about something that is not as it is listed.
fn draft(kind: &'static str, claim: Claim, summary: &str, evidence: Vec<Fact>) -> FindingDraft {
    FindingDraft {
        severity: Severity::Warning,
        claim,
        summary: summary.to_owned(),
        key_fields: BTreeMap::from([("kind", kind.into())]),
        details: json!({ "kind": kind }),
        evidence,
        members: BTreeSet::new(),
    }
}
