//! The server logs that were read, and the warnings in them that are of no known kind.

use maud::{Markup, html};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::SystemReport;
use nats_hindsight_analyzer::words::capital;

use super::inline::name;
use super::notes::{LISTED, folded, omitted};
use crate::logs::{counted, facts};

pub(super) fn section(system: &SystemReport) -> Markup {
    if system.logs.is_empty() {
        return html! {};
    }
    let body = html! {
        @for log in system.logs.iter().take(LISTED) {
            h4 { (name(&log.server)) }
            dl { @for (label, text) in facts(log) { dt { (capital(label)) } dd { (plain::shown(&text)) } } }
        }
        (omitted(system.logs.len(), LISTED))
        @if !system.unknown_lines.is_empty() {
            h4 { "The most frequent warnings and errors of no known kind" }
            table {
                @for line in system.unknown_lines.iter().take(LISTED) {
                    tr { td { (line.lines) } td { (plain::shown(&line.text)) } td { (name(&line.where_)) } }
                }
            }
        }
    };
    folded("Logs", &html! { (counted(system.logs.iter())) "." }, &body)
}
