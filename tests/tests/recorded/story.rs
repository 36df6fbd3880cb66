//! The headline, the story and the steps tell one event, from its cause to its effects.

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::{Event, Finding, Headline, Severity, SystemReport};
use nats_hindsight_render::{markdown, text};
use nats_hindsight_tests::recording::{Recording, fixtures, open_folder, scenarios};
use nats_hindsight_tests::verdicts::{RECORDED, judge_opened, recorded};
use nats_hindsight_tests::workers::on_all_cores;

fn system(scenario: &str) -> &'static SystemReport {
    &recorded(scenario).report.systems[0]
}

fn archive(path: &str) -> SystemReport {
    let judged = judge_opened(&open_folder(&fixtures().join(path)), Options::default());
    judged.report.systems.into_iter().next().unwrap()
}

fn finding<'a>(system: &'a SystemReport, id: &str) -> &'a Finding {
    system.findings.iter().find(|finding| finding.id == id).unwrap()
}

fn codes(system: &SystemReport, event: &Event) -> Vec<&'static str> {
    event.rows.iter().flatten().map(|id| finding(system, id).code).collect()
}

#[test]
fn two_lost_servers_and_all_that_followed_are_one_event() {
    let system = system("stream-faults");
    assert_eq!(system.headline.says.to_string(), "a2 and a3 were down, so JetStream lost quorum.");
    let event = &system.events[0];
    assert_eq!(event.causes, 1);
    let of_event = codes(system, event);
    assert_eq!(of_event[..2], ["HINT_001", "HINT_001"]);
    for code in ["META_006", "JETSTREAM_008", "CONSUMER_003"] {
        assert!(of_event.contains(&code), "{code}: {of_event:?}");
        assert!(system.events[1..].iter().all(|other| !codes(system, other).contains(&code)));
    }
    let quorum = system.findings.iter().find(|finding| finding.code == "META_006").unwrap();
    assert_eq!((quorum.explained_by.is_some(), quorum.also_explained_by.len()), (true, 1));
    let steps: Vec<String> = system.story.steps.iter().map(|step| step.says.to_string()).collect();
    assert!(steps.iter().all(|step| !step.contains("back online")), "both are back: {steps:?}");
    assert!(
        steps[1].contains("log of a2 and a3")
            && steps[1].ends_with("from 12:19:05 to 12:19:37 UTC"),
        "{steps:?}"
    );
}

#[test]
fn a_stream_with_one_replica_is_offline_with_its_server() {
    let says = system("mirrors").headline.says.to_string();
    assert!(says.starts_with("a2 is down, so stream ORIGIN is offline"), "{says}");
}

/// One archive does not show that a server was there, so no finding is about the server itself.
#[test]
fn a_server_that_only_its_peers_miss_is_the_cause_and_the_doubt_is_stated() {
    let system = archive("bundles/server_lost/epoch-003.zip");
    let says = system.headline.says.to_string();
    assert!(says.starts_with("a3 is offline, so the meta group has an offline peer"), "{says}");
    assert_eq!(says.matches("a3").count(), 1, "{says}");
    assert!(system.story.doubt.to_string().contains("network partition"));
    let [look, remove, ..] = system.story.steps.as_slice() else { panic!("two steps") };
    assert!(!look.run.changes && remove.run.changes);
    assert_eq!(remove.run.line(), "nats server cluster peer-remove a3");
}

#[test]
fn advice_is_never_the_headline() {
    for path in ["healthy/epoch-000.zip", "standalone/epoch-000.zip", "supercluster_by_cluster"] {
        let system = archive(&format!("bundles/{path}"));
        assert!(!system.findings.is_empty(), "{path}");
        assert!(system.headline.says.to_string().starts_with(Headline::ALL_CLEAR), "{path}");
        assert!(system.story.cause.is_empty() && !system.story.good.is_empty(), "{path}");
    }
}

#[test]
fn what_looks_good_needs_a_check_that_passed() {
    let topics = |system: &SystemReport| -> Vec<String> {
        system.story.good.iter().map(|good| good.topic.clone()).collect()
    };
    assert!(topics(system("streams-in-use")).contains(&"Replicas".to_owned()));
    assert_eq!(topics(system("healthy")), ["Servers", "Routes", "Services"], "it has no JetStream");
    assert!(topics(system("hung-server")).is_empty());
}

#[test]
fn a_restart_is_never_ongoing() {
    let system = system("jetstream");
    assert!(system.headline.says.to_string().starts_with("a3 restarted"));
    assert!(!system.headline.open && system.story.at_end.is_empty());
    assert!(!system.headline.since.to_string().contains("still"));
}

fn assert_one_event(system: &SystemReport, case: &str) {
    let story = &system.story;
    assert!(story.steps.len() <= 3, "{case}");
    assert!(story.steps.first().is_none_or(|step| !step.run.changes), "{case}");
    if system.headline.severity <= Some(Severity::Info) {
        return;
    }
    let first = story.steps.first().unwrap_or_else(|| panic!("{case} has no step"));
    let id = first.finding.as_ref().unwrap();
    assert!(system.events[0].rows.iter().flatten().any(|one| one == id), "{case}: {}", first.says);
    assert_eq!(system.headline.first_step, first.says, "{case}");
    assert!(!story.cause.is_empty(), "{case}");
    let about = finding(system, id);
    // The step of a trigger is about a cause that is known.
    if about.closed.is_some() && !about.momentary && about.root_cause.is_none() {
        assert!(first.says.to_string().starts_with("to find the cause"), "{case}: {}", first.says);
    }
}

#[test]
fn the_first_step_is_about_the_event_of_the_headline() {
    for (scenario, judged) in RECORDED.iter() {
        assert_one_event(&judged.report.systems[0], scenario);
    }
    on_all_cores(&scenarios(), |scenario| {
        let last = Recording::fixture(scenario).epochs.len() - 1;
        let judged = judge_opened(&Recording::epoch(scenario, last).open(), Options::default());
        assert_one_event(&judged.report.systems[0], &format!("{scenario}, last epoch"));
    });
}

#[test]
fn no_effect_began_before_its_cause() {
    for (scenario, judged) in RECORDED.iter() {
        let system = &judged.report.systems[0];
        for effect in system.findings.iter().filter(|finding| finding.told_by.is_none()) {
            for id in effect.explained_by.iter().chain(&effect.also_explained_by) {
                let good = finding(system, id).opened.last_good.as_ref();
                let is_later = match &finding(system, id).onset {
                    Some(onset) => *onset > effect.opened.moment.time,
                    None => good.is_some_and(|good| good.epoch >= effect.opened.moment.epoch),
                };
                // Advice goes with what would be acted on first.
                let is_advice =
                    effect.code.starts_with("OPT_") && effect.worst_severity == Severity::Info;
                assert!(!is_later || is_advice, "{scenario}: {}", effect.says);
            }
        }
    }
}

#[test]
fn what_a_customer_reads_does_not_speak_of_the_tool() {
    for (scenario, judged) in RECORDED.iter() {
        for text in [text::overview(&judged.report, false, 200), markdown::render(&judged.report)] {
            for words in ["judgement", "verdict", "epoch before", ": .", " .\n", "\\`"] {
                let is_name = scenario == "hostile-names";
                assert!(is_name || !text.contains(words), "{scenario} says {words:?}:\n{text}");
            }
        }
    }
}

#[test]
fn a_server_that_only_visited_is_not_to_be_brought_back() {
    let system = system("staging-joined");
    assert!(
        system
            .headline
            .says
            .to_string()
            .starts_with("staging1 left cluster A soon after it joined")
    );
    assert!(system.story.steps[0].says.to_string().starts_with("check whether staging1 belongs"));
}

#[test]
fn an_all_clear_of_a_few_checks_says_so() {
    let checks = vec![registry::find("SERVER_003").unwrap()];
    let judged = judge_opened(
        &Recording::fixture("owners-limits").open(),
        Options { checks, ..Options::default() },
    );
    let says = judged.report.systems[0].headline.says.to_string();
    assert_eq!(says, "No problems found by SERVER_003 in cluster A.");
}

#[test]
fn findings_that_a_baseline_hides_are_still_open() {
    let open = system("stream-faults").findings.iter().filter(|finding| finding.closed.is_none());
    let mut options = Options::default();
    options.settings.exceptions.baseline =
        open.map(|it| (it.fingerprint.clone(), it.severity)).collect();
    let judged = judge_opened(&Recording::fixture("stream-faults").open(), options);
    let also = judged.report.systems[0].headline.also.to_string();
    assert!(
        also.ends_with("known findings are still open.") && !also.contains("Nothing"),
        "{also}"
    );
}

#[test]
fn a_finding_keeps_what_it_said_when_it_opened() {
    let mut all = system("mirrors").findings.iter();
    let peer = all.find(|finding| finding.code == "META_001").unwrap();
    assert!(peer.says.to_string().contains(" 5 min "), "{}", peer.says);
    assert!(!peer.first_said.as_ref().unwrap().to_string().contains(" min "));
}

#[test]
fn a_warning_that_became_info_is_no_all_clear() {
    let checks = vec![registry::find("SKEW_001").unwrap()];
    let judged = judge_opened(
        &Recording::fixture("server-faults").open(),
        Options { checks, ..Options::default() },
    );
    let system = &judged.report.systems[0];
    let severities = (system.findings[0].worst_severity, system.headline.severity);
    assert_eq!(severities, (Severity::Warning, Some(Severity::Info)));
    assert!(system.headline.says.to_string().starts_with("Cluster A has different values"));
}
