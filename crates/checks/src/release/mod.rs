//! Checks about what a release of nats-server is known for.

pub(crate) mod columns;
mod hint_029_release_advisories;
mod hint_030_release_out_of_support;
mod hint_031_release_known_defect;
mod hint_032_downgrade;
mod hint_033_upgrade_skips_minor;
mod running;

pub(crate) use hint_029_release_advisories::is_exposed;
pub(crate) use hint_030_release_out_of_support::out_of_support_claim;
pub(crate) use hint_031_release_known_defect::{is_concerned, with_repair};
pub(crate) use hint_032_downgrade::{REFUSING, downgrade_floor};
pub(crate) use hint_033_upgrade_skips_minor::{skipped_claim, skipped_lines};

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_029_release_advisories::CHECK,
    &hint_030_release_out_of_support::CHECK,
    &hint_031_release_known_defect::CHECK,
    &hint_032_downgrade::CHECK,
    &hint_033_upgrade_skips_minor::CHECK,
];
