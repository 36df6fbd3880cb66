//! The last event of a server, or its absence, before the server fell silent.

use jiff::SignedDuration;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::{Judged, changes, judge};
use serde_json::Value;

use crate::hint_001::{CODE, hourly};

const EARLIER: SignedDuration = SignedDuration::from_mins(10);

/// A server is killed after the second of three hourly epochs. `edit` changes the periods of
/// listening.
fn lost(edit: impl Fn(usize, &mut Epoch)) -> Judged {
    let mut recording = hourly(3).listened();
    recording = recording.at(2, |epoch| epoch.kill("a3"));
    for (index, epoch) in recording.epochs.iter_mut().enumerate() {
        edit(index, epoch);
    }
    judge(&recording, &[])
}

fn a3_id() -> String {
    hourly(1).epochs[0].id("a3")
}

/// `ended` of the finding, and whether its facet is reported as unseen.
fn ended(judged: &Judged) -> (Value, bool) {
    let unseen = judged.report.systems.iter().flat_map(|system| &system.unseen);
    let named = unseen.filter(|facet| facet.code == CODE).any(|u| u.facet == "how_it_ended");
    (judged.finding(CODE, "A/a3").details["ended"].clone(), named)
}

fn unknown() -> (Value, bool) {
    (Value::Null, true)
}

#[test]
fn a_shutdown_is_distinguished_from_a_crash() {
    let judged = lost(|index, epoch| {
        if index == 2 {
            epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER);
        }
    });
    assert_eq!(ended(&judged), ("shutdown".into(), false));
    let finding = judged.finding(CODE, "A/a3");
    assert_eq!(finding.summary, "a3 was shut down and has not come back");
    assert_eq!(finding.severity.as_str(), "warning", "it is missing, whatever stopped it");
    let ended_at = hourly(3).epochs[2].header.start - EARLIER;
    let ended_at = ended_at.strftime("%Y-%m-%dT%H:%M:%S.%3fZ").to_string();
    assert_eq!(finding.details["ended_at"], ended_at);
    assert_eq!(finding.evidence[0].name, "shutdown");
    assert_eq!(finding.evidence[0].endpoint, "EVENTS");
    let died = lost(|_, _| {});
    assert_eq!(ended(&died), ("without_notice".into(), false));
    let finding = died.finding(CODE, "A/a3");
    assert!(
        finding.summary.starts_with("a3 disappeared without a shutdown event"),
        "{}",
        finding.summary
    );
    assert_eq!(finding.details["kind"], "lost");
}

#[test]
fn without_events_the_way_it_ended_is_unknown() {
    let never = judge(&hourly(3).at(2, |epoch| epoch.kill("a3")), &[]);
    assert_eq!(ended(&never), unknown());
    let dropped = lost(|_, epoch| epoch.drop_endpoint(&Endpoint::EVENTS));
    assert_eq!(ended(&dropped), unknown());
    assert_eq!(changes(dropped.finding(CODE, "A/a3"), "kind"), [(2, "warning", "lost")]);
}

#[test]
fn without_continuous_listening_a_missing_event_proves_nothing() {
    let gap = |at: usize| {
        lost(move |index, epoch| {
            if index == at {
                epoch.gap();
            }
        })
    };
    assert_eq!(ended(&gap(2)), unknown());
    // A gap before the server's last answer hides nothing.
    for at in [0, 1] {
        assert_eq!(ended(&gap(at)), ("without_notice".into(), false), "a gap in epoch {at}");
    }
    for at in [1, 2] {
        for word in ["SHUTDOWN", "LAMEDUCK"] {
            let subject = format!("$SYS.SERVER.*.{word}");
            let denied = lost(|index, epoch| {
                if index == at {
                    epoch.deny(&subject);
                }
            });
            assert_eq!(ended(&denied), unknown(), "{word} denied in epoch {at}");
            let flood = lost(|index, epoch| {
                if index == at {
                    epoch.overflow(&subject);
                }
            });
            assert_eq!(ended(&flood), unknown(), "{word} dropped in epoch {at}");
            let lost_capture = lost(|index, epoch| {
                if index == at {
                    let events = Endpoint::EVENTS;
                    epoch.captures.retain(|c| c.endpoint != events || c.subject != subject);
                }
            });
            assert_eq!(ended(&lost_capture), unknown(), "no capture of {word} in epoch {at}");
        }
    }
    // Dropped events of other subjects do not matter.
    let flood = lost(|_, epoch| epoch.overflow("$SYS.ACCOUNT.*.CONNECT"));
    assert_eq!(ended(&flood), ("without_notice".into(), false));
}

#[test]
fn a_new_run_of_the_collector_may_have_missed_an_earlier_event() {
    let judged = lost(|index, epoch| {
        if index == 2 {
            let start = epoch.header.start;
            for capture in epoch.listening("") {
                let Some(listened) = &mut capture.listened else { continue };
                listened.since = start - SignedDuration::from_secs(5);
            }
        }
    });
    assert_eq!(ended(&judged), unknown());
}

#[test]
fn a_connection_that_stopped_listening_may_have_missed_the_event() {
    let judged = lost(|index, epoch| {
        if index == 2 {
            let start = epoch.header.start;
            for capture in epoch.listening("") {
                let Some(listened) = &mut capture.listened else { continue };
                listened.until = start - SignedDuration::from_mins(50);
            }
        }
    });
    assert_eq!(ended(&judged), unknown());
}

#[test]
fn without_the_system_account_no_event_can_arrive() {
    // The servers were requested over HTTP alone, which has no STATSZ.
    let judged = lost(|index, epoch| {
        if index == 2 {
            epoch.replies.retain(|reply| reply.line.endpoint != Endpoint::STATSZ);
        }
    });
    assert_eq!(ended(&judged), unknown());
}

#[test]
fn an_event_counts_in_spite_of_a_gap() {
    let judged = lost(|index, epoch| {
        if index == 2 {
            epoch.gap();
            epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER);
        }
    });
    assert_eq!(ended(&judged), ("shutdown".into(), false));
}

#[test]
fn a_farewell_counts_for_one_process_and_is_remembered() {
    // The event came in the epoch of the server's last answer: it left during that epoch.
    let judged = lost(|index, epoch| {
        if index == 1 {
            epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER);
        }
    });
    assert_eq!(ended(&judged).0, "shutdown");
    // An earlier process of the same seat sent it.
    let judged = lost(|index, epoch| {
        if index == 1 {
            epoch.farewell("NEARLIER", "SHUTDOWN", EARLIER);
        }
    });
    assert_eq!(ended(&judged).0, "without_notice");
    // It is still known hours later.
    let later = hourly(5).listened().during([2, 3, 4], |epoch| epoch.kill("a3"));
    let judged = judge(&later.at(2, |epoch| epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER)), &[]);
    assert_eq!(ended(&judged).0, "shutdown");
}

#[test]
fn an_answer_outweighs_a_farewell() {
    let recording = hourly(3).listened();
    let recording_with_farewell =
        recording.at(2, |epoch| epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER));
    assert_eq!(judge(&recording_with_farewell, &[]).verdicts(CODE, "A/a3"), ["ok"; 3]);
    let unasked = lost(|index, epoch| {
        if index == 2 {
            epoch.forget_requests(&a3_id());
            epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER);
        }
    });
    assert_eq!(unasked.verdicts(CODE, "A/a3"), ["ok", "ok", "unknown(not_asked)"]);
}

#[test]
fn an_unreadable_farewell_is_reported_and_ignored() {
    let judged = lost(|index, epoch| {
        if index == 2 {
            epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER);
            epoch.events[0].body["id"] = "NOTHER".into();
        }
    });
    assert_eq!(ended(&judged).0, "without_notice");
    assert_eq!(judged.problems("reply_unreadable").len(), 1);
    // Only the system connection receives farewells.
    let judged = lost(|index, epoch| {
        if index == 2 {
            epoch.farewell(&a3_id(), "SHUTDOWN", EARLIER);
            epoch.events[0].account = Some("APP".to_owned());
        }
    });
    assert_eq!(ended(&judged).0, "without_notice");
}

fn silent(word: Option<&str>) -> Judged {
    let recording = hourly(4)
        .listened()
        .during([2], |epoch| epoch.hang("a3"))
        .during([3], |epoch| epoch.kill("a3"));
    judge(
        &recording.at(2, |epoch| {
            if let Some(word) = word {
                epoch.farewell(&a3_id(), word, EARLIER);
            }
        }),
        &[],
    )
}

#[test]
fn a_lame_duck_is_distinguished_from_a_hang() {
    let duck = silent(Some("LAMEDUCK"));
    let finding = duck.finding(CODE, "A/a3");
    assert_eq!(changes(finding, "kind"), [(2, "info", "unresponsive"), (3, "info", "lost")]);
    assert_eq!(finding.details["lame_duck"], true);
    assert_eq!(ended(&duck), ("lame_duck".into(), false));
    assert_eq!(finding.summary, "a3 shut down after lame duck mode");
    let hang = silent(None);
    let finding = hang.finding(CODE, "A/a3");
    assert_eq!(changes(finding, "kind"), [(2, "warning", "unresponsive"), (3, "warning", "lost")]);
    assert_eq!(finding.details["lame_duck"], Value::Null);
    assert_eq!(ended(&hang), ("without_notice".into(), false));
}

#[test]
fn while_peers_still_name_it_the_summary_distinguishes_them() {
    let first = |word: Option<&str>| {
        let recording = hourly(3).listened().at(2, |epoch| {
            epoch.hang("a3");
            if let Some(word) = word {
                epoch.farewell(&a3_id(), word, EARLIER);
            }
        });
        judge(&recording, &[]).finding(CODE, "A/a3").summary.clone()
    };
    assert_eq!(first(Some("LAMEDUCK")), "a3 announced lame duck mode and is shutting down");
    assert!(first(None).contains("announced no shutdown"), "{}", first(None));
    assert!(
        first(Some("SHUTDOWN")).ends_with("hung, cut off or shutting down"),
        "{}",
        first(Some("SHUTDOWN"))
    );
}

#[test]
fn a_server_from_the_header_may_have_left_before_the_listening() {
    let recording: Recording = hourly(1).listened().at(0, |epoch| {
        epoch.expect_server("NEARLIER", "a4", "A", "2.12.8");
        epoch.request_server("NEARLIER", Status::NoResponders);
        let start = epoch.header.start;
        for expected in &mut epoch.header.expects.servers {
            expected.last_seen = Some(start - SignedDuration::from_hours(9));
        }
    });
    let judged = judge(&recording, &[]);
    assert_eq!(judged.finding(CODE, "A/a4").details["ended"], Value::Null);
}
