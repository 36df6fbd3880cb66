//! Archives of `nats audit gather`, compared with what really ran while they were made.

mod accounts;
mod archive;
mod expected;
mod facts;
mod lattice;
mod packed;
mod threads;
mod wrapped;

use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_model::intake::{Intake, Source, open};
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_tests::bundles::{
    SCALED, archives, bundles, folders, opened, scenarios, sorted_entries,
};
use nats_hindsight_tests::verdicts::{Judged, judge_opened, settings};

/// The founding checks, for which `expected.json` is complete.
const FOUNDING: [&str; 3] = ["SERVER_002", "SERVICE_001", "SERVICE_002"];

fn held(archives: &[(String, Vec<u8>)]) -> Intake {
    let sources: Vec<Source> = archives
        .iter()
        .map(|(name, bytes)| Source::Held { name: name.clone(), bytes: bytes.clone().into() })
        .collect();
    open(&sources, &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap()
}

fn founding(intake: &Intake) -> Judged {
    judged_by(&FOUNDING, intake)
}

fn judged_by(codes: &[&str], intake: &Intake) -> Judged {
    let checks = registry::all().into_iter().filter(|check| codes.contains(&check.code));
    let options =
        Options { checks: checks.collect(), settings: settings(SCALED), ..Options::default() };
    judge_opened(intake, options)
}
