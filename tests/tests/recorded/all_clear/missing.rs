//! Servers without a reply: asked and silent, or not included.

use nats_hindsight_analyzer::report::{Report, Severity};
use nats_hindsight_render::text;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_tests::bundles::{Archive, archives, bundles, held, opened};
use nats_hindsight_tests::recording::times::minutes;
use nats_hindsight_tests::recording::{Epoch, Recording, fixtures};

use super::{ALL_CLEAR, assert_never_says, outputs, report, says};
use crate::cli_commands::support::hindsight;

const HUNG: &str =
    "a3 did not answer, though its peers still list it. 2 of 3 servers were checked.";

fn lost(report: &Report) -> Vec<(String, Severity)> {
    let findings = report.systems[0].findings.iter().filter(|finding| finding.code == "HINT_001");
    findings.map(|finding| (finding.says.to_string(), finding.severity)).collect()
}

/// The only request to a3 was recorded with this status.
fn a3_ends_with(status: &Status) -> Recording {
    Recording::epoch("healthy", 0).each(|epoch| {
        let id = epoch.id("a3");
        epoch.hang("a3");
        epoch.forget_requests(&id);
        epoch.request_server(&id, status.clone());
    })
}

#[test]
fn a_hung_server_leads_every_format_of_a_single_archive() {
    let archive = bundles().join("service_behind_hung_server/epoch-002.zip");
    let ran = hindsight(&[&"analyze", &archive]);
    assert_eq!((ran.code, ran.stdout.lines().next()), (1, Some(HUNG)));
    for (format, text) in outputs(&report(&opened(&[archive]))) {
        match format {
            "text" | "full" => assert!(text.starts_with(HUNG), "{text}"),
            "html" => assert!(text.contains(&format!(": {HUNG}</title>")), "{text}"),
            _ => assert!(text.contains(&HUNG["a3".len()..]), "{format}: {text}"),
        }
    }
}

#[test]
fn a_hung_server_without_peers_is_a_warning_too() {
    let report = report(&Recording::epoch("hung-afar", 1).open());
    assert!(says(&report).starts_with("b1 did not answer"), "{}", says(&report));
    assert_eq!(report.systems[0].headline.severity, Some(Severity::Warning));
}

#[test]
fn a_server_that_is_missing_from_later_archives_is_lost() {
    let report = report(&opened(&archives(&bundles().join("server_lost"))));
    let expected = ("a3 is down: killed, crashed or cut off".to_owned(), Severity::Warning);
    assert_eq!(lost(&report), [expected]);
}

#[test]
fn a_request_that_was_not_sent_or_was_refused_blames_no_server() {
    for (status, first) in [
        (Status::Skipped, "a3 is not included."),
        (Status::Denied, "a3 could not be checked: no reply is usable."),
    ] {
        let report = report(&a3_ends_with(&status).open());
        assert_eq!(says(&report), format!("{first} 2 of 3 servers were checked."));
        assert_eq!(lost(&report), []);
        assert_never_says(&report, &["did not answer", "server_silent"], first);
    }
}

#[test]
fn a_server_that_misses_one_request_has_answered() {
    let recording = Recording::epoch("jetstream", 0).each(|e| e.drop_reply("a2", &Endpoint::JSZ));
    let report = report(&recording.open());
    assert_eq!(says(&report), "JetStream was not checked on a2: JSZ is missing.");
    assert_never_says(&report, &["did not answer"], "a2 without JSZ");
}

#[test]
fn an_epoch_that_was_cut_short_does_not_stand_for_the_end() {
    let cut = |epoch: &mut Epoch| {
        let id = epoch.id("a3");
        epoch.hang("a3");
        epoch.forget_requests(&id);
        epoch.end = None;
    };
    let whole = report(&Recording::epoch("healthy", 0).repeat(3, minutes(1)).at(2, cut).open());
    assert!(says(&whole).starts_with(ALL_CLEAR), "{}", says(&whole));
    let alone = report(&Recording::epoch("healthy", 0).at(0, cut).open());
    assert!(says(&alone).starts_with("a3 is not included."), "{}", says(&alone));
    for report in [whole, alone] {
        assert_never_says(&report, &["did not answer"], "cut short");
    }
}

#[test]
fn a_cut_archive_blames_no_server() {
    let mut archive = Archive::open("healthy/epoch-000.zip");
    archive.remove(|tag| tag("server") == "a3" || tag("special") == "audit_gather_metadata");
    let report = report(&held(archive.pack()));
    assert!(says(&report).starts_with("a3 could not be checked"), "{}", says(&report));
    assert_never_says(&report, &["did not answer"], "cut archive");
}

/// `nats audit gather --cluster A` drops the replies of other clusters, and does not log them.
#[test]
fn servers_that_a_filter_left_out_are_not_included() {
    let mut archive = Archive::open("supercluster_by_cluster/epoch-000.zip");
    archive.remove(|tag| tag("cluster") == "B" || tag("special") == "audit_gather_log");
    let report = report(&held(archive.pack()));
    assert!(says(&report).contains(" not included."), "{}", says(&report));
    assert_eq!(lost(&report), []);
    assert_never_says(&report, &["did not answer", ALL_CLEAR], "one cluster of two");
}

#[test]
fn the_list_of_systems_counts_those_with_a_caveat() {
    let paths = [fixtures().join("healthy"), fixtures().join("replies/2.14.6/VARZ.json.zst")];
    let report = report(&opened(&paths));
    let list = text::overview(&report, false, 80);
    assert!(list.starts_with("2 systems, 1 not fully checked, 0 with"), "{list}");
    assert!(outputs(&report)[2].1.contains("<title>2 systems, 1 not fully checked</title>"));
}
