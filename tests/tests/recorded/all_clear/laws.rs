//! What holds for every recording: whole, epoch by epoch, and without the replies of a server. The
//! truth is taken from the recorded lines, not from the analyzer.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use nats_hindsight_analyzer::engine::{Follower, Options, VerdictRow};
use nats_hindsight_analyzer::report::{Event, Finding, Severity, Subject, SystemReport};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_tests::bundles::{self, Archive, archives, folders, held, opened};
use nats_hindsight_tests::recording::{Epoch, Recording, scenarios};
use nats_hindsight_tests::verdicts::{Judged, judge_opened};
use nats_hindsight_tests::workers::on_all_cores;

use super::{ALL_CLEAR, assert_never_says, outputs};

/// Ids and names of the servers that a route leads to, and that have no reply in the epoch.
fn missing(epoch: &Epoch) -> BTreeSet<(&str, &str)> {
    let answered: BTreeSet<&str> =
        epoch.replies.iter().filter_map(|reply| reply.body["server"]["id"].as_str()).collect();
    let lists = epoch.replies.iter().filter(|reply| reply.line.endpoint == Endpoint::ROUTEZ);
    let routes = lists.filter_map(|reply| reply.body["data"]["routes"].as_array()).flatten();
    let peers = routes
        .filter_map(|route| Some((route["remote_id"].as_str()?, route["remote_name"].as_str()?)));
    peers.filter(|(id, _)| !answered.contains(id)).collect()
}

fn timed_out(epoch: &Epoch, id: &str) -> bool {
    let mut to_it = epoch.captures.iter().filter(|capture| capture.target.as_deref() == Some(id));
    to_it.any(|capture| capture.status == Status::Timeout)
}

fn assert_missing_servers_lead(judged: &Judged, last: &Epoch, case: &str) {
    let system = &judged.report.systems[0];
    let says = system.headline.says.to_string();
    for (id, name) in missing(last) {
        assert!(says.contains(name) && says.contains(" checked."), "{case}: {name}: {says}");
        assert!(!system.headline.complete, "{case}");
        let is_lost = |finding: &&Finding| {
            finding.code == "HINT_001" && finding.is_current() && finding.summary.starts_with(name)
        };
        let finding = system.findings.iter().find(is_lost);
        assert_eq!(finding.is_some(), timed_out(last, id), "{case}: {name}");
        let is_mild =
            |one: &Finding| one.severity < Severity::Warning && one.details["lame_duck"] != true;
        assert!(!finding.is_some_and(is_mild), "{case}: {name}");
    }
    if !system.headline.caveat.is_empty() {
        let clear =
            [ALL_CLEAR, "nothing wrong", "Nothing is open", "nothing that was asked for is"];
        assert_never_says(&judged.report, &clear, case);
    }
}

/// "Did not answer" names a server only in epochs without a reply of it.
fn assert_silent_servers_have_no_reply(system: &SystemReport, recording: &Recording, case: &str) {
    for blind in system.blind.iter().filter(|blind| blind.text.contains("did not answer")) {
        let Some(Subject::Server { server, .. }) = &blind.by else { continue };
        for epoch in blind.epochs.iter().flat_map(|[from, to]| *from..=*to) {
            let answered = recording.epochs[epoch].servers();
            assert!(!answered.iter().any(|name| name == server), "{case}: {server} in {epoch}");
        }
    }
}

fn assert_ends_are_proven(judged: &Judged, case: &str) {
    let system = &judged.report.systems[0];
    let last = system.epochs.len() - 1;
    let is_at_end =
        |finding: &&Finding| finding.closed.is_none() && finding.last_seen.epoch == last;
    for finding in system.findings.iter().filter(|finding| finding.closed.is_none()) {
        assert_eq!(finding.is_current(), is_at_end(&finding), "{case}: {}", finding.says);
        let later = finding.verdicts.iter().filter(|run| run.0 > finding.last_seen.epoch);
        let over: Vec<_> = later.filter(|run| ["ok", "not_applicable"].contains(&run.2)).collect();
        assert!(over.is_empty(), "{case}: {} is open after {over:?}", finding.says);
    }
    let found_at_end = |row: &&VerdictRow| row.epoch == last && row.verdict == "finding";
    let at_end = judged.log.iter().filter(found_at_end).count();
    assert_eq!(system.findings.iter().filter(is_at_end).count(), at_end, "{case}");
    let headline = &system.headline;
    for row in system.events.iter().flat_map(Event::each_row).filter(|row| row.line.open) {
        let first = system.findings.iter().find(|finding| finding.id == row.ids[0]).unwrap();
        assert_eq!(row.line.is_current(), is_at_end(&first), "{case}: {}", row.line.says);
        if !row.line.is_current() {
            let still = format!("Still open: {}", row.line.says);
            assert!(!headline.also.to_string().contains(&still), "{case}: {still}");
            let leads = headline.open && headline.severity == Some(row.line.severity);
            let since = headline.since.to_string();
            assert!(
                !leads || row.line.code.starts_with("OPT_") || !since.contains("at the end"),
                "{case}: {since}"
            );
            let (_, markdown) = &outputs(&judged.report)[3];
            assert!(markdown.contains("last seen at"), "{case}: {markdown}");
        }
    }
}

fn assert_laws(intake: &Intake, case: &str) -> Judged {
    let judged = judge_opened(intake, Options::default());
    let recording = Recording::read(intake);
    assert_eq!(judged.report.systems.len(), 1, "{case}");
    assert_missing_servers_lead(&judged, recording.epochs.last().unwrap(), case);
    assert_silent_servers_have_no_reply(&judged.report.systems[0], &recording, case);
    assert_ends_are_proven(&judged, case);
    judged
}

/// `watch` and `gate` have the same findings open, and the same caveat.
fn assert_follower_agrees(intake: &Intake, system: &SystemReport, case: &str) {
    let options = Options { threads: Some(1), ..Options::default() };
    let mut follower = Follower::new(&system.system, &options).unwrap();
    let last = intake.epochs.iter().map(|epoch| follower.add(epoch).epoch).last().unwrap();
    let open = |findings: &[Finding]| -> BTreeSet<(String, bool)> {
        let open = findings.iter().filter(|finding| finding.closed.is_none());
        open.map(|finding| (finding.id.clone(), finding.is_current())).collect()
    };
    assert_eq!(open(&follower.open()), open(&system.findings), "{case}");
    assert_eq!(follower.report(&last).systems[0].headline.caveat, system.headline.caveat, "{case}");
}

/// The last epoch of a healthy part of the recording, with one server hung, and with it left out.
fn assert_laws_without_a_server(whole: &Recording, case: &str) -> usize {
    let Some(epoch) = whole.epochs.iter().rfind(|epoch| missing(epoch).is_empty()) else {
        return 0;
    };
    let without = |name: &String| {
        let mut epoch = epoch.clone();
        let id = epoch.id(name);
        epoch.hang(name);
        (!missing(&epoch).is_empty()).then_some((epoch, id))
    };
    let Some((mut epoch, id)) = epoch.servers().iter().rev().find_map(without) else { return 0 };
    let alone = |epoch: &Epoch| Recording { epochs: vec![epoch.clone()] }.open();
    assert_laws(&alone(&epoch), &format!("{case} with a hung server"));
    epoch.forget_requests(&id);
    let name = missing(&epoch).first().unwrap().1.to_owned();
    let judged = assert_laws(&alone(&epoch), &format!("{case} without {name}"));
    let says = judged.report.systems[0].headline.says.to_string();
    assert!(says.contains(&format!("{name} is not included")), "{case}: {says}");
    let blamed = [format!("{name} did not answer"), format!("did not answer: server {name}")];
    assert_never_says(&judged.report, &[&blamed[0], &blamed[1]], case);
    1
}

/// `nats audit gather` asks every server, so one without files did not answer.
fn assert_laws_without_files_of_a_server(file: &Path) -> usize {
    let path = file.display().to_string();
    let servers = Recording::read(&opened(&[file.to_owned()])).epochs[0].servers();
    // `Archive` knows the manifest of current releases.
    let ([_, .., name], false) = (&servers[..], path.contains("natscli-v")) else { return 0 };
    let mut archive = Archive::open(&path);
    archive.remove(|tag| tag("server") == *name);
    let judged = assert_laws(&held(archive.pack()), &format!("{path} without {name}"));
    assert!(judged.report.systems[0].headline.severity >= Some(Severity::Warning), "{path}");
    1
}

#[test]
fn the_headline_of_every_recording_is_proven() {
    let edited = on_all_cores(&scenarios(), |scenario| {
        let whole = Recording::fixture(scenario);
        let intake = whole.open();
        let judged = assert_laws(&intake, scenario);
        assert_follower_agrees(&intake, &judged.report.systems[0], scenario);
        for at in 0..whole.epochs.len() {
            assert_laws(&Recording::epoch(scenario, at).open(), &format!("{scenario}, epoch {at}"));
        }
        assert_laws_without_a_server(&whole, scenario)
    });
    assert!(edited.iter().sum::<usize>() > 40);
}

#[test]
fn the_headline_of_every_archive_is_proven() {
    let all: Vec<PathBuf> = bundles::scenarios().iter().flat_map(|one| folders(one)).collect();
    let edited = on_all_cores(&all, |folder| {
        let (case, files) = (folder.display().to_string(), archives(folder));
        let intake = opened(&files);
        let judged = assert_laws(&intake, &case);
        assert_follower_agrees(&intake, &judged.report.systems[0], &case);
        for file in files {
            assert_laws(&opened(std::slice::from_ref(&file)), &file.display().to_string());
        }
        assert_laws_without_files_of_a_server(&archives(folder)[0])
    });
    assert!(edited.iter().sum::<usize>() > 8);
}

#[test]
fn healthy_recordings_and_archives_keep_their_all_clear() {
    let mut intakes =
        vec![Recording::fixture("healthy").open(), Recording::epoch("jetstream", 0).open()];
    intakes.push(Recording::fixture("streams-in-use").open());
    intakes.push(Recording::epoch("leaf-nodes", 1).open());
    for folder in folders(&bundles::bundles().join("healthy")) {
        intakes.push(opened(&archives(&folder)));
        intakes.push(opened(&archives(&folder)[..1]));
    }
    for (at, intake) in intakes.iter().enumerate() {
        let says = super::says(&super::report(intake));
        assert!(says.starts_with(ALL_CLEAR), "{at}: {says}");
    }
}
