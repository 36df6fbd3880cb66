//! `HINT_020`: a server took seconds to handle a message or a request.

use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use crate::logged::stalls;
use crate::report::Severity;
use crate::settings::Threshold;

pub(super) static CHECK: Check = Check {
    code: "HINT_020",
    slug: "server-stalls",
    title: "a server took seconds to handle a message or a request",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&LINES, &LONG],
    scan: Scan::only_logs(stalls::stalls).finds(Trouble::ServerStall),
    page: include_str!("hint_020_server_stalls.md"),
    ..WITHOUT_REPLIES
};

pub(crate) static LINES: Threshold = Threshold::count(
    "lines",
    3,
    "stalls with less than a minute between them at which it is a warning",
);

pub(crate) static LONG: Threshold =
    Threshold::seconds("long", 10, "duration at which a single stall is a warning");
