//! `HINT_018`: a server could not start, or could not reload its configuration.

use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use crate::logged::startup;
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "HINT_018",
    slug: "start-refused",
    title: "a server could not start or reload its configuration",
    severity: Severity::Critical,
    category: "Health",
    scan: Scan::only_logs(startup::refused).finds(Trouble::NotReady),
    page: include_str!("hint_018_start_refused.md"),
    ..WITHOUT_REPLIES
};
