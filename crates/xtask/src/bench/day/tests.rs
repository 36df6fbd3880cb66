use std::collections::BTreeSet;
use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoints;
use nats_hindsight_snapshot::format::Limits;

use super::{Plan, generate};
use crate::bench::floor::Floor;

#[test]
fn a_small_day_is_a_sound_recording_with_the_planned_incidents() {
    let folder = tempfile::tempdir().unwrap();
    let json =
        generate(Plan { epochs: 48, streams: 12, is_mostly_idle: false }, folder.path()).unwrap();
    for floor in [Floor::Unpack, Floor::PassOver] {
        assert!(floor.run(folder.path()).unwrap() as u64 > json, "{floor:?} skips replies");
    }
    let go_on = |_, _| ControlFlow::Continue(());
    let intake = open(&[Source::Path(folder.path().into())], &Limits::default(), &go_on).unwrap();
    assert_eq!((intake.epochs.len(), &intake.problems[..]), (48, &[][..]));
    assert!(intake.epochs.iter().all(|epoch| epoch.complete && epoch.problems.is_empty()));

    let (epoch, _) = load(&intake.epochs[47], &|_| true, &DecodeCache::default());
    let joined = JoinCache::default();
    let streams = View::new(&epoch, Endpoints::ALL, &joined).streams();
    assert!(streams.doubts.is_empty(), "{:?}", streams.doubts);
    assert_eq!((streams.streams.len(), streams.replicas(), streams.silent()), (12, 36, 0));

    let report = analyze(&intake, &Options::default(), &|_, _| ControlFlow::Continue(())).unwrap();
    let [system] = &report.systems[..] else { panic!("{} systems", report.systems.len()) };
    assert!(report.problems.is_empty(), "{:?}", report.problems);
    assert_eq!((system.servers.len(), system.services.len()), (9, 10));
    // Only the old ids of restarted servers and the service that is down have no responders.
    let gaps = system.coverage.iter().flat_map(|endpoint| &endpoint.gaps);
    let gaps: Vec<_> = gaps.map(|gap| (gap.status.as_str(), gap.count)).collect();
    assert_eq!(gaps, [("no_responders", 2), ("no_responders", 9)]);
    assert_eq!(system.coverage.len(), 19, "a default `collect` records 19 endpoints");
    let consumers = system.checks.iter().find(|check| check.code == "CONSUMER_001").unwrap();
    assert_eq!((consumers.subjects, consumers.unknown), (12, 0));
    let codes: BTreeSet<&str> = system.findings.iter().map(|finding| finding.code).collect();
    let incidents = [
        ("slow consumers", &["ACCOUNTS_002", "SERVER_004"][..]),
        ("a stream without limits", &["OPT_SYS_001"]),
        ("a stalled consumer", &["OPT_SYS_003"]),
        ("the upgrade and the rollout", &["SERVER_002", "SERVICE_001", "SKEW_003"]),
        ("the outage", &["SERVICE_002"]),
    ];
    assert_eq!(codes, incidents.iter().flat_map(|(_, codes)| *codes).copied().collect());
}
