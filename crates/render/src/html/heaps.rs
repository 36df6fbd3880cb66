//! What each server uses its heap for.

use maud::{Markup, html};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::SystemReport;

use super::inline::{in_full, name, says};
use super::notes::{LISTED, folded, omitted};

pub(super) fn section(system: &SystemReport) -> Markup {
    let Some(largest) = system.heaps.first() else { return html! {} };
    let body = html! {
        @for row in system.heaps.iter().take(LISTED) {
            h4 { (name(row.server.as_ref().unwrap_or(&row.where_))) }
            p { (in_full(&row.says)) " " (plain::shown(&crate::heaps::extent(row))) }
            dl {
                @for share in &row.shares {
                    dt { (share.percent) " %" }
                    dd {
                        (plain::shown(&share.label)) " (" (name(&share.function)) ")"
                        @if !share.likely.is_empty() { ": probably " (says(&share.likely)) }
                    }
                }
            }
        }
        (omitted(system.heaps.len(), LISTED))
    };
    folded("Memory", &in_full(&largest.says), &body)
}
