//! `PLATFORM_003`: the pods of a workload run different images under one tag.

use nats_hindsight_model::platform::Workload;
use nats_hindsight_verdict::platform::{Beside, Observed};

use super::states::{Moved, moved_tag};
use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::report::Severity;
use crate::verdict::Verb;

pub(super) static CHECK: Check = Check {
    code: "PLATFORM_003",
    slug: "one-tag-two-images",
    title: "the pods of a workload run different images under one tag",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "workload",
    required: &[],
    enriching: &[],
    thresholds: &[],
    scan: Scan::only_platform(judge).finds(Trouble::MixedImages),
    page: include_str!("platform_003_one_tag_two_images.md"),
};

fn judge(workload: &Workload, beside: &Beside<'_>) -> Option<Vec<Observed>> {
    let Some(Moved { cause, may_be_right }) = moved_tag(beside.joined, workload) else {
        return if workload.is_printed() { None } else { Some(Vec::new()) };
    };
    let mut found =
        cause.observed(("moved", Severity::Warning), Verb::RUN, "different images under one tag");
    match may_be_right {
        Some(true) => return None,
        None => {
            found.claim = found
                .claim
                .in_part("the input lacks their nodes, which may differ in their architecture");
        }
        Some(false) => {}
    }
    Some(vec![found])
}
