//! Removing replies never turns a verdict good or bad. It only makes verdicts unknown, and the
//! report names the lost data.
//!
//! A recording without some replies is judged once, by all checks together, and then every check is
//! compared. So the time of these tests grows with the number of checks, not with its square.

mod cases;
mod edits;
mod lost;
mod named;
mod selection;
mod unasked;

use std::cell::Cell;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_model::intake::Intake;
use nats_hindsight_tests::recording::{DISTINCT, Recording, scenarios};
use nats_hindsight_tests::verdicts::{Judged, judge_opened};
use nats_hindsight_tests::workers::on_all_cores;

/// Judges with a list of checks, and counts how often.
struct Judge {
    options: Options,
    /// Whether replies are lost from each epoch in turn. Otherwise one epoch stands for all.
    thorough: bool,
    count: Cell<usize>,
}

impl Judge {
    fn new(checks: Vec<&'static Check>, thorough: bool) -> Self {
        Self::with_options(Options { checks, ..Options::default() }, thorough)
    }

    fn with_options(options: Options, thorough: bool) -> Self {
        Self { options, thorough, count: Cell::new(0) }
    }

    fn judge(&self, intake: &Intake) -> Judged {
        self.count.set(self.count.get() + 1);
        judge_opened(intake, self.options.clone())
    }
}

/// Tries every edit of a kind on a recording, and describes every judgement that breaks the law.
type Law = fn(&Judge, &Recording) -> Vec<String>;

const LAWS: [Law; 2] = [lost::wrong, unasked::wrong];

/// Tests a law on recordings that together allow at least this many edits.
fn assert_law(law: Law, scenarios: &[String], thorough: bool, at_least: usize) {
    let done = on_all_cores(scenarios, |scenario| {
        let judge = Judge::new(registry::all(), thorough);
        let wrong = law(&judge, &Recording::fixture(scenario));
        let wrong = wrong.into_iter().map(|wrong| format!("{scenario} {wrong}"));
        (judge.count.get(), wrong.collect::<Vec<_>>())
    });
    let (counts, wrong): (Vec<usize>, Vec<Vec<String>>) = done.into_iter().unzip();
    let (count, wrong) = (counts.iter().sum::<usize>(), wrong.concat());
    assert!(count >= at_least, "only {count} edits changed anything");
    assert!(wrong.is_empty(), "{} wrong after {count} edits:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn lost_replies_only_make_verdicts_unknown() {
    assert_law(lost::wrong, &DISTINCT.map(str::to_owned), false, 500);
}

#[test]
fn lost_replies_of_leaf_nodes_that_answer_only_an_account_change_no_other_check() {
    assert_law(lost::wrong, &["client-faults", "hung-afar"].map(str::to_owned), false, 100);
}

#[test]
fn endpoints_that_were_never_asked_only_make_verdicts_unknown() {
    assert_law(unasked::wrong, &DISTINCT.map(str::to_owned), false, 100);
}

#[test]
#[ignore = "long: thousands of edits, in every epoch of every recording"]
fn lost_replies_of_any_epoch_only_make_verdicts_unknown() {
    // `RECORDINGS=healthy,mirrors` runs only these.
    match std::env::var("RECORDINGS") {
        Ok(names) => {
            let names: Vec<String> = names.split(',').map(str::to_owned).collect();
            assert_law(lost::wrong, &names, true, 10);
        }
        Err(_) => assert_law(lost::wrong, &scenarios(), true, 300),
    }
}

#[test]
#[ignore = "long: every endpoint, in every recording"]
fn endpoints_that_no_recording_asked_only_make_verdicts_unknown() {
    // A server without a cluster has no neighbours, so its checks are certain without lists of routes.
    let scenarios: Vec<_> =
        scenarios().into_iter().filter(|name| name != "broken-stream").collect();
    assert_law(unasked::wrong, &scenarios, true, 300);
}

#[test]
fn more_checks_need_no_more_judgements() {
    let Ok(original) = registry::find("SERVER_002") else { panic!("it is gone: copy another") };
    let copies = (0..10).map(|number| -> &'static Check {
        let code = Box::leak(format!("COPY_{number:03}").into_boxed_str());
        Box::leak(Box::new(Check { code, ..*original }))
    });
    let whole = Recording::epoch("healthy", 0);
    for law in LAWS {
        let few = Judge::new(registry::all(), true);
        let many = Judge::new(registry::all().into_iter().chain(copies.clone()).collect(), true);
        assert_eq!((law(&few, &whole), law(&many, &whole)), (Vec::new(), Vec::new()));
        assert_eq!(few.count, many.count);
    }
}
