//! The page of `hindsight advise`.

use maud::html;
use nats_hindsight_analyzer::report::Report;
use nats_hindsight_analyzer::words::capital;

use super::frame;
use super::inline::{name, says};
use super::story::steps;
use crate::advice::{limits, suggestions, title};
use crate::overview::recorded;

/// For each system what could be better, with the gain and the steps.
pub fn advice(report: &Report) -> String {
    let main = html! {
        @for system in &report.systems {
            @let all = suggestions(system);
            section {
                p class="soft" { (name(&recorded(system))) }
                h2 class="says" { (title(all.len())) }
                @for limit in limits(system) { p class="soft" { (says(&limit)) } }
                @for (at, one) in all.iter().enumerate() {
                    div class="story" {
                        div {
                            header { h3 { (at + 1) ". " (says(&one.says)) } }
                            dl {
                                @for (label, part) in &one.parts { dt { (capital(label)) } dd { (says(part)) } }
                                dt { "Check" } dd { code { (name(one.code)) } }
                            }
                        }
                        div { header { h3 { "What to check first" } } (steps(&one.steps)) }
                    }
                }
            }
        }
    };
    frame("Suggestions", &main, "").into_string()
}
