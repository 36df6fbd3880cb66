use nats_hindsight_bundle::log::Order;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::line::function_name;
use super::reader::{MAX_DUMPS, MAX_FUNCTIONS, MAX_GROUPS};
use super::{Dump, GoroutineState, MentionedVersions, StackLine, StackReader, redacted_stack_line};
use crate::logs::fold::Fragment;

const SERVER: &str = "github.com/nats-io/nats-server/v2/server";

fn read(lines: &[String], order: Order) -> Vec<Dump> {
    let mut numbered: Vec<_> = lines.iter().zip(1..).collect();
    if order == Order::NewestFirst {
        numbered.reverse();
    }
    let mut reader = StackReader::new(order);
    for (text, number) in numbered {
        if let Some(line) = StackLine::parse(text) {
            reader.add(0, number, line);
        }
    }
    let mut fragments = [Fragment::default()];
    reader.finish(&mut fragments);
    std::mem::take(&mut fragments[0].dumps)
}

#[test]
fn a_closure_has_the_name_of_its_function() {
    for (symbol, name) in [
        ("server.(*raft).run.func1.2", "raft.run"),
        ("server/stree.(*SubjectTree[...]).match", "stree.SubjectTree.match"),
        ("server.(*stream).purge.(*fileStore).each.func3", "fileStore.each"),
        ("server.(*Server).Connz-range1", "Server.Connz"),
    ] {
        assert_eq!(function_name(symbol), name);
    }
}

#[test]
fn a_frame_needs_no_major_version_in_its_path() {
    let frame = StackLine::parse("github.com/nats-io/nats-server/server.(*raft).run(0xc0001)");
    assert_eq!(frame, Some(StackLine::Frame("server.(*raft).run".into())));
}

#[test]
fn imports_types_and_client_names_are_no_frames() {
    for text in ["import \"$\"", "cannot use $.Options as a value", "\"name\": \"$.f(0x1)\""] {
        assert_eq!(StackLine::parse(&text.replace('$', SERVER)), None, "{text}");
    }
}

#[test]
fn idle_goroutines_never_displace_a_blocked_one() {
    let stack =
        |state: &str, number| [format!("goroutine 1 [{state}]:"), format!("{SERVER}.f{number}()")];
    let idle = (0..2 * MAX_GROUPS).flat_map(|number| stack("select", number));
    let lines: Vec<String> = idle.chain(stack("sync.Mutex.Lock, 3 minutes", 0)).collect();
    let groups = &read(&lines, Order::OldestFirst)[0].groups;
    assert!(groups.len() <= MAX_GROUPS);
    assert_eq!(groups.last().unwrap().state, GoroutineState::Blocked);
}

#[test]
fn only_one_version_of_the_server_is_taken_from_a_text() {
    for (text, expected) in [
        ("We run NATS 2.10.4.", Some("2.10.4")),
        ("image: nats:2.11.3-alpine", Some("2.11.3")),
        ("## Versions\n\nv2.10.4, with nats-py 2.7.2", Some("2.10.4")),
        ("the NATS Java client 2.17.1", None),
        ("one server has 2.10.4, another 2.10.9", None),
        ("was the server fixed in 2.10.9?", None),
        ("server 2.10.4.7 is down", None),
    ] {
        let mut versions = MentionedVersions::default();
        text.lines().for_each(|line| versions.add(line));
        assert_eq!(versions.finish(&mut []).as_deref(), expected, "{text}");
    }
}

fn any_line() -> impl Strategy<Value = String> {
    prop_oneof![
        r"goroutine [0-9]{1,3} \[(running|select|semacquire|sync\.Mutex\.Lock)(, [0-9]{1,12} minutes)?\]:",
        r"(created by |#\t0x1f\t)?github\.com/nats-io/nats-server/v2/server(/stree)?\.(\(\*[ab]\)\.)?[a-cé.]{0,4}(\(0x1\)|\+0x2)?",
        r"\t/go/github\.com/nats-io/nats-server/v2(@v2\.1[0-9]\.[0-9]{1,3})?/server/a\.go:[0-9]{0,12}",
        r"WARNING: DATA RACE|panic\(\{0x1\}\)|sync\.\(\*Mutex\)\.Lock\(\.\.\.\)|[0-9]{1,12} @ 0x1",
        r"\PC{0,30}",
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 128, rng_seed: RngSeed::Fixed(37), ..ProptestConfig::default() })]

    #[test]
    fn order_and_redaction_change_nothing(lines in prop::collection::vec(any_line(), 0..150)) {
        let dumps = read(&lines, Order::OldestFirst);
        let copy: Vec<String> = lines.iter().map(|it| redacted_stack_line(it).unwrap_or_default()).collect();
        prop_assert_eq!(&dumps, &read(&copy, Order::OldestFirst));
        prop_assert_eq!(&dumps, &read(&lines, Order::NewestFirst));
        prop_assert!(dumps.len() <= MAX_DUMPS);
        for dump in &dumps {
            prop_assert!(dump.groups.iter().map(|it| it.count).sum::<u64>() <= dump.goroutines);
            prop_assert!(dump.groups.iter().all(|it| (1..=MAX_FUNCTIONS).contains(&it.functions.len())));
        }
    }
}
