//! Epochs that are judged as they come give the findings of the whole recording.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::{EngineError, Follower, Options, analyze, each_system};
use nats_hindsight_analyzer::report::Finding;
use nats_hindsight_model::intake::{IntakeError, Source, open};
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_tests::recording::{Recording, fixtures, scenarios};
use nats_hindsight_tests::workers::on_all_cores;

/// What is told of a finding in the end.
fn told(finding: &Finding) -> String {
    let closed = finding.closed.as_ref().map(|closed| (&closed.moment.time, closed.how));
    format!(
        "{} {} opened {} ({:?}), closed {closed:?}, {} earlier: {}",
        finding.code,
        finding.id,
        finding.opened.moment.time,
        finding.severity,
        finding.flaps,
        finding.says
    )
}

fn assert_same(scenario: &str) {
    let intake = Recording::fixture(scenario).open();
    let options = Options::default();
    let report = analyze(&intake, &options, &|_, _| ControlFlow::Continue(())).unwrap();
    let [system] = &report.systems[..] else { return };
    let mut follower = Follower::new(&system.system, &options).unwrap();
    let (mut open, mut over) = (BTreeSet::new(), BTreeMap::new());
    for epoch in &intake.epochs {
        let news = follower.add(epoch);
        for finding in &news.opened {
            assert!(open.insert(finding.id.clone()), "{scenario}: {} opened twice", finding.id);
        }
        for finding in &news.changed {
            assert!(open.contains(&finding.id), "{scenario}: {} never opened", finding.id);
        }
        for finding in news.closed {
            // A finding can begin and end in one epoch if two collectors disagree.
            open.remove(&finding.id);
            over.insert(finding.id.clone(), told(&finding));
        }
    }
    let last = follower.open();
    assert_eq!(last.iter().map(|finding| finding.id.clone()).collect::<BTreeSet<_>>(), open);
    let followed: BTreeSet<String> = last.iter().map(told).chain(over.into_values()).collect();
    let whole: BTreeSet<String> = system.findings.iter().map(told).collect();
    assert_eq!(followed, whole, "{scenario}");
}

/// Kilobytes of memory that this process uses.
fn memory() -> usize {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
    line.trim().trim_end_matches(" kB").parse().unwrap()
}

/// Servers and leaders are lost and come back all the time.
#[test]
#[ignore = "long: a week of epochs, one a minute"]
fn the_length_of_a_watch_takes_no_memory() {
    // Other tests use memory too, so this one starts itself again in a process of its own.
    if !std::env::args().any(|argument| argument == "--exact") {
        let name = "followed::the_length_of_a_watch_takes_no_memory";
        let mut alone = std::process::Command::new(std::env::current_exe().unwrap());
        let output = alone.args(["--ignored", "--exact", name]).output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains("ok. 1 passed"), "{printed}");
        return;
    }
    let hour = Recording::fixture("stream-faults");
    let options = Options::default();
    let mut follower = Follower::new("prod", &options).unwrap();
    let (mut count, mut after_a_day) = (0, 0);
    while count < 7 * 24 * 60 {
        let mut next = hour.clone();
        for epoch in &mut next.epochs {
            epoch.later(jiff::SignedDuration::from_mins(count), count.unsigned_abs() + 1);
            count += 1;
        }
        next.open().epochs.iter().for_each(|epoch| drop(follower.add(epoch)));
        if after_a_day == 0 && count >= 24 * 60 {
            after_a_day = memory();
        }
    }
    let after_a_week = memory();
    assert!(after_a_week < after_a_day + after_a_day / 10, "{after_a_day} and {after_a_week} kB");
}

#[test]
fn epochs_one_by_one_give_the_same_findings() {
    on_all_cores(&scenarios(), |scenario| assert_same(scenario));
}

#[test]
fn reading_and_judging_stop_when_asked() {
    let source = || [Source::Path(fixtures().join("rolling-upgrade"))];
    let stopped = open(&source(), &Limits::default(), &|_, _| ControlFlow::Break(()));
    assert!(matches!(stopped, Err(IntakeError::Stopped)));
    let intake = open(&source(), &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap();
    let until = |last: usize| {
        move |done: usize, _: usize| {
            assert!(done <= last, "epoch {done} was judged after the caller wanted no more");
            if done == last { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        }
    };
    let stopped = analyze(&intake, &Options::default(), &until(2));
    assert!(matches!(stopped, Err(EngineError::Stopped)));
    let mut systems = 0;
    let stopped = each_system(&intake, &Options::default(), &until(usize::MAX), &mut |_, _| {
        systems += 1;
        ControlFlow::Break(())
    });
    assert!(matches!(stopped, Err(EngineError::Stopped)));
    assert_eq!(systems, 1);
}
