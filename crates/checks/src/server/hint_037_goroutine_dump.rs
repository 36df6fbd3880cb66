//! `HINT_037`: stacks show what the goroutines of a server run or wait for.

use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use crate::logged::stacks;
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "HINT_037",
    slug: "goroutine-dump",
    title: "stacks show what the goroutines of a server run or wait for",
    severity: Severity::Critical,
    category: "Health",
    scan: Scan::only_logs(stacks::summarised).finds(Trouble::ServerStall),
    page: include_str!("hint_037_goroutine_dump.md"),
    ..WITHOUT_REPLIES
};
