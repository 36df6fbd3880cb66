//! `--timings`: what each stage and each check of an analysis costs.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use nats_hindsight_analyzer::engine::Stage;

/// By the name of a stage or the code of a check.
static COSTS: Mutex<BTreeMap<&str, Cost>> = Mutex::new(BTreeMap::new());

#[derive(Default)]
struct Cost {
    total: Duration,
    observe: Duration,
    judge: Duration,
    fold: Duration,
}

/// Measures a stage until the result is called.
pub(super) fn start(stage: Stage) -> Box<dyn FnOnce()> {
    let began = Instant::now();
    Box::new(move || {
        let taken = began.elapsed();
        let (Stage::Shared(name) | Stage::Observe(name) | Stage::Judge(name) | Stage::Fold(name)) =
            stage;
        let mut costs = COSTS.lock().unwrap_or_else(PoisonError::into_inner);
        let cost = costs.entry(name).or_default();
        cost.total += taken;
        match stage {
            Stage::Shared(_) => {}
            Stage::Observe(_) => cost.observe += taken,
            Stage::Judge(_) => cost.judge += taken,
            Stage::Fold(_) => cost.fold += taken,
        }
    })
}

/// What was measured, the most expensive first.
pub(super) fn table() -> String {
    let costs = COSTS.lock().unwrap_or_else(PoisonError::into_inner);
    let mut rows: Vec<_> = costs.iter().collect();
    rows.sort_by_key(|(_, cost)| Reverse(cost.total));
    let mut text = "milliseconds             total   observe     judge      fold\n".to_owned();
    for (name, cost) in rows {
        let cells = [cost.total, cost.observe, cost.judge, cost.fold].map(|time| {
            if time.is_zero() {
                " ".repeat(10)
            } else {
                format!("{:>10.1}", time.as_secs_f64() * 1e3)
            }
        });
        let _ = writeln!(text, "{name:<20}{}", cells.concat().trim_end());
    }
    text
}
