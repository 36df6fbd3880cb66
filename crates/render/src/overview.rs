//! What the outputs for people say of several systems at once.

use nats_hindsight_analyzer::report::SystemReport;
use nats_hindsight_analyzer::words::count;

/// How many systems there are, and how many of them have a caveat.
pub(crate) fn systems(systems: &[&SystemReport]) -> String {
    let all = count(systems.len(), "system", "systems");
    match systems.iter().filter(|system| !system.headline.caveat.is_empty()).count() {
        0 => all,
        partial => format!("{all}, {partial} not fully checked"),
    }
}
