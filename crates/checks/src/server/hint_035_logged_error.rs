//! `HINT_035`: a server logged a warning or an error that no other check judges.

use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use crate::logged::messages;
use crate::report::Severity;
use crate::settings::Threshold;

pub(super) static CHECK: Check = Check {
    code: "HINT_035",
    slug: "logged-error",
    title: "a server logged a warning or an error that no other check judges",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&UNKNOWN_LINES],
    scan: Scan::only_logs(messages::logged_errors).finds(Trouble::LoggedError),
    page: include_str!("hint_035_logged_error.md"),
    ..WITHOUT_REPLIES
};

pub(crate) static UNKNOWN_LINES: Threshold = Threshold::count(
    "unknown_lines",
    10,
    "errors of no known kind in a row at which they are reported",
);
