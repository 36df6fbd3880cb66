//! The diagnosis on recorded drills: busy systems with chronic flaws and one incident or routine operation.

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::path::PathBuf;

use nats_hindsight_analyzer::engine::{Follower, Options};
use nats_hindsight_analyzer::internal::Trouble;
use nats_hindsight_analyzer::report::{Finding, Severity, Subject, SystemReport};
use nats_hindsight_analyzer::{Analysis, Limits, Source, Ticket, open};
use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::fixtures;

/// Each drill with its root.
const DRILLS: [(&str, &str); 9] = [
    ("acks-denied-by-reload-68", "reload east"),
    ("bad-rollout-70", "rollout geocoder"),
    ("disk-full-65", "jetstream_unhealthy bus2"),
    ("flood-47", "message_surge SENSORS"),
    ("gateway-cut-63", "gateway_down sydney"),
    ("limit-and-worker-gone-42", "no_client tasks-worker"),
    ("link-cut-61", "link_cut broker-0 broker-2"),
    ("rolling-upgrade-53", "rolling_restart east"),
    ("server-cut-off-60", "server_isolated nats-1"),
];

fn folder(drill: &str) -> PathBuf {
    fixtures().join("drills").join(drill)
}

fn analyze(paths: impl IntoIterator<Item = PathBuf>, options: Options) -> SystemReport {
    Analysis::from(options).run(&Ticket::open(paths).unwrap()).unwrap().systems.remove(0)
}

fn with_logs(drill: &str) -> SystemReport {
    analyze([folder(drill)], Options::default())
}

fn root(system: &SystemReport) -> String {
    let root = system.diagnosis.root.as_ref().unwrap();
    let names: Vec<&str> = root.subjects.iter().map(Subject::short_name).collect();
    format!("{} {}", root.kind.name(), names.join(" "))
}

fn new_problems(system: &SystemReport) -> impl Iterator<Item = &Finding> {
    system
        .findings
        .iter()
        .filter(|it| it.worst_severity > Severity::Info && !it.background && !it.role.is_risk())
}

#[test]
fn the_story_begins_with_what_was_injected() {
    let mut stories = Vec::new();
    for (drill, expected) in DRILLS {
        let system = with_logs(drill);
        assert_eq!(root(&system), expected, "{drill}: {}", system.headline.says);
        assert!(
            system.findings.iter().filter(|it| it.background).all(|it| it.root_cause.is_none()),
            "{drill}"
        );
        let (headline, story) = (&system.headline, &system.story);
        let parts = [
            &headline.says,
            &story.cause,
            &story.began,
            &story.impact,
            &story.changed,
            &story.background,
            &headline.first_step,
        ];
        let parts: Vec<String> =
            parts.iter().filter(|part| !part.is_empty()).map(ToString::to_string).collect();
        stories.push(format!("{drill}\n  {}", parts.join("\n  ")));
    }
    insta::assert_snapshot!(stories.join("\n\n"));
}

#[test]
fn a_chronic_warning_does_not_change_the_lead() {
    let mut options = Options::default();
    options.settings.severities.insert("OPT_SYS_021".to_owned(), Severity::Warning);
    for (drill, expected) in DRILLS {
        let system = analyze([folder(drill)], options.clone());
        assert!(
            system.findings.iter().any(|it| it.code == "OPT_SYS_021" && it.background),
            "{drill}"
        );
        assert_eq!(root(&system), expected, "{drill}");
    }
}

#[test]
fn more_epochs_lose_no_problem_and_logs_contradict_no_epoch() {
    for (drill, _) in DRILLS {
        let files = sorted_entries(&folder(drill).join("recording"));
        let half = analyze(files.iter().step_by(2).cloned(), Options::default());
        let (recorded, logged) = (analyze(files, Options::default()), with_logs(drill));
        for problem in new_problems(&half) {
            assert!(
                recorded.findings.iter().any(|it| it.fingerprint == problem.fingerprint),
                "{drill}: {}",
                problem.says
            );
        }
        for problem in new_problems(&recorded) {
            let same = logged.findings.iter().find(|it| it.id == problem.id);
            assert!(
                same.is_some_and(|it| it.worst_severity >= problem.worst_severity),
                "{drill}: {}",
                problem.says
            );
        }
        // Logs may only show a cause further up.
        let first = &recorded.diagnosis.root.as_ref().unwrap().id;
        assert!(
            root(&logged) == root(&recorded)
                || logged.diagnosis.links.iter().any(|link| link.effect == *first),
            "{drill}"
        );
    }
}

#[test]
fn independent_faults_stay_apart() {
    let system = with_logs("limit-and-worker-gone-42");
    let full = system.findings.iter().filter(|it| it.trouble == Trouble::StreamFull);
    let roots: BTreeSet<_> =
        full.map(|it| (it.subject.short_name(), it.root_cause.as_ref().unwrap().kind)).collect();
    assert_eq!(
        roots,
        BTreeSet::from([("REVIEWS", Trouble::StreamEdit), ("TASKS", Trouble::NoClient)])
    );
}

#[test]
fn time_alone_is_no_link() {
    let system =
        analyze([folder("acks-denied-by-reload-68").join("recording")], Options::default());
    assert_eq!(root(&system), "consumer_stalled jobs-worker");
    assert!(
        system.headline.says.to_string().contains("at about the time when cluster east reloaded")
    );
}

#[test]
fn planned_work_raises_no_alarm_unless_the_configuration_asks_for_one() {
    assert_eq!(
        new_problems(&with_logs("rolling-upgrade-53"))
            .map(|it| it.says.to_string())
            .collect::<Vec<_>>(),
        [""; 0]
    );
    let mut options = Options::default();
    options.settings.severities.insert("JETSTREAM_008".to_owned(), Severity::Critical);
    assert_eq!(
        analyze([folder("rolling-upgrade-53")], options).headline.severity,
        Some(Severity::Critical)
    );
}

#[test]
fn routine_work_is_one_planned_event() {
    for (drill, expected) in [
        ("blue-green-250", "deployment geocoder"),
        ("rolling-restart-244", "rolling_restart fra"),
        ("scale-out-246", "scale_out mq-3"),
        ("step-down-248", "step_down n1"),
    ] {
        let system = with_logs(drill);
        assert_eq!(root(&system), expected);
        assert_eq!(new_problems(&system).next().map(|it| it.says.to_string()), None, "{drill}");
    }
}

#[test]
fn a_stream_behind_a_cut_link_is_not_offline() {
    let system = with_logs("gateway-cut-63");
    let stream = system.findings.iter().find(|it| it.code == "JETSTREAM_008").unwrap();
    assert!(stream.says.to_string().starts_with("stream CARTS is out of sight"), "{}", stream.says);
}

#[test]
fn an_isolated_server_does_not_speak_for_the_meta_group() {
    assert!(
        with_logs("server-cut-off-60")
            .findings
            .iter()
            .all(|it| it.code != "META_006" && it.trouble != Trouble::LeaderUnknown)
    );
}

#[test]
fn a_follower_knows_the_root_when_a_finding_opens() {
    for (drill, subject, expected) in [
        ("bad-rollout-70", "geocoder", Trouble::Rollout),
        ("limit-and-worker-gone-42", "TASKS", Trouble::NoClient),
    ] {
        let recording = [Source::Path(folder(drill).join("recording"))];
        let intake =
            open(&recording, &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap();
        let options = Options::default();
        let mut follower = Follower::new("prod", &options).unwrap();
        let mut opened = intake.epochs.iter().flat_map(|epoch| follower.add(epoch).opened);
        let first = opened
            .find(|it| it.subject.short_name() == subject && it.severity > Severity::Info)
            .unwrap();
        assert_eq!(first.root_cause.map(|root| root.kind), Some(expected), "{}", first.says);
    }
}
