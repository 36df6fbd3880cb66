//! `HINT_019`: a server repaired or discarded stored data.

use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use crate::logged::storage;
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "HINT_019",
    slug: "store-damaged",
    title: "a server repaired or discarded stored data",
    severity: Severity::Warning,
    category: "Consistency",
    scan: Scan::only_logs(storage::damaged).finds(Trouble::StoreDamaged),
    page: include_str!("hint_019_store_damaged.md"),
    ..WITHOUT_REPLIES
};
