//! The law on lost replies where each check fires. Most checks find nothing in any recording, so only
//! their cases show whether a lost reply can hide a finding.

use std::ops::ControlFlow;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::{Limits, Source, open};
use nats_hindsight_tests::cases::{self, Case};
use nats_hindsight_tests::workers::on_all_cores;

use super::{Judge, lost};

/// This check judges only pasted consumers. These lose lines instead of replies.
const OF_PASTES: &str = "HINT_038";

/// What breaks the law in a case; `None` if its epochs have no finding that a loss could hide.
fn violations(case: &Case) -> Option<Vec<String>> {
    let judge = Judge::with_options(case.options()?, false);
    let whole = case.recording();
    if !judge.judge(&whole.open()).log.iter().any(|row| row.verdict == "finding") {
        return None;
    }
    let wrong = lost::wrong(&judge, &whole);
    // Two of the judgements are of the whole recording.
    assert!(judge.count.get() > 2, "{}: no reply was lost", case.path.display());
    Some(wrong.iter().map(|wrong| format!("{} {wrong}", case.path.display())).collect())
}

/// Tests the law on at most this many cases of every check that reads epochs.
fn assert_law_on_cases(per_check: usize) {
    let mut cases = cases::all();
    cases.retain(|case| case.kind == "fires");
    // A case that edits one epoch is usually the fastest.
    cases.sort_by_cached_key(|case| case.edits_epoch().is_none());
    // `CASE=SERVER_011` runs those of one check.
    let wanted = std::env::var("CASE").unwrap_or_default();
    let mut checks = registry::all();
    checks.retain(|check| {
        check.reads_epochs() && check.code != OF_PASTES && check.code.contains(&wanted)
    });
    assert!(!checks.is_empty(), "no check has {wanted:?} in its code");
    let wrong = on_all_cores(&checks, |check: &&Check| {
        let own = cases.iter().filter(|case| case.code == check.code);
        let tested: Vec<_> = own.filter_map(violations).take(per_check).collect();
        if tested.is_empty() {
            return vec![format!("{} has no case in which it fires on epochs", check.code)];
        }
        tested.concat()
    });
    let wrong = wrong.concat();
    assert!(wrong.is_empty(), "{} wrong:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn a_paste_that_is_cut_short_does_not_clear_a_consumer() {
    let mut judged = 0;
    for case in cases::all().iter().filter(|case| case.code == OF_PASTES && case.kind == "fires") {
        let file = std::fs::read_to_string(&case.path).unwrap();
        let Some(text) = file.split("\"\"\"").nth(1) else { continue };
        let judge = Judge::with_options(case.options().unwrap(), false);
        for (end, _) in text.match_indices(['\n', ',']) {
            let paste =
                Source::Held { name: "paste".to_owned(), bytes: text.as_bytes()[..=end].into() };
            let intake =
                open(&[paste], &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap();
            for row in judge.judge(&intake).log {
                assert_ne!(row.verdict, "ok", "{}", &text[..end]);
                judged += 1;
            }
        }
    }
    assert!(judged > 2, "{judged}");
}

#[test]
fn lost_replies_hide_no_finding_of_any_check() {
    assert_law_on_cases(1);
}

#[test]
#[ignore = "long: every case in which a check fires"]
fn lost_replies_hide_no_finding_of_any_case() {
    assert_law_on_cases(usize::MAX);
}
