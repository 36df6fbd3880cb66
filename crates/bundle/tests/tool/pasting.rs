//! Recorded output as it arrives in a ticket: reformatted, surrounded, elided and cut.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use nats_hindsight_bundle::pasted::{Kind, RemarkKind, Value};

use crate::support::{
    all_recorded, assert_has, assert_remark, leaves, only, read, recorded, trees,
};

/// The values of all documents, without their lines.
fn values(text: &str) -> Vec<(bool, BTreeMap<String, Value>)> {
    let of =
        |tree| leaves(tree).into_iter().map(|(path, leaf)| (path, leaf.value.clone())).collect();
    trees(text).iter().map(|tree| (tree.is_open(), of(tree))).collect()
}

fn each_line(text: &str, change: impl Fn(&str) -> String) -> String {
    text.lines().map(|line| change(line) + "\n").collect()
}

#[test]
fn formatting_changes_nothing() {
    let words = |line: &str, gap| line.split_whitespace().collect::<Vec<_>>().join(gap);
    for (path, text) in all_recorded() {
        let ascii = text
            .replace('│', "|")
            .replace('─', "-")
            .replace(['╭', '╮', '╰', '╯', '├', '┤', '┬', '┴', '┼'], "+");
        let forms = [
            each_line(&text, |line| words(line, " ")),
            each_line(&text, |line| words(line, "\t")),
            each_line(&text, |line| words(line, "\u{a0}")),
            each_line(&text, |line| format!("    {line}  \n")),
            text.lines().filter(|line| !line.trim().is_empty()).collect::<Vec<_>>().join("\n")
                + "\n",
            format!(
                "Hello,\n\nName: Kim\nthis is it:\n```text\n{text}```\nLeader: no idea. Messages: lost.\n"
            ),
            format!("```{}```", text.trim()),
            ascii,
        ];
        let expected = values(&text);
        for (number, form) in forms.iter().enumerate() {
            assert_eq!(values(form), expected, "form {number} of {}", path.display());
        }
    }
}

#[test]
fn outputs_that_follow_each_other_stay_apart() {
    let all = all_recorded();
    let mut ticket = String::new();
    for (_, text) in &all {
        writeln!(ticket, "{}", text.trim()).unwrap();
    }
    assert_eq!(values(&ticket), all.iter().flat_map(|(_, text)| values(text)).collect::<Vec<_>>());
}

/// The text from the line with a label on.
fn from(text: &str, label: &str) -> String {
    text[text.find(label).unwrap()..].to_owned()
}

#[test]
fn a_fragment_takes_its_name_from_the_command() {
    let state = from(&recorded("troubled/consumer-info-ORDERS-billing"), "Last Delivered");
    for prompt in [
        "$ nats -s nats://demo:4222 con info ORDERS billing --context=prod | tail\n...",
        "$ nats consumer info\n? Select a Stream ORDERS\n? Select a Consumer billing",
        "Here is `nats consumer info ORDERS billing`:\n```",
    ] {
        let consumer = only(&format!("{prompt}\n{state}"));
        assert_has(
            &consumer,
            "stream_name=ORDERS name=billing num_ack_pending=50 config.max_ack_pending=50",
        );
        assert!(consumer.is_open());
    }
    let text = format!("I ran nats consumer info and got\n{state}");
    assert_has(&only(&text), "name=(unnamed,_line_2) stream_name=-");
    assert_remark(&text, RemarkKind::Partial, &["nats consumer info", "heading"]);
}

#[test]
fn a_cluster_section_is_told_by_its_group_and_its_state() {
    for (name, kind) in
        [("stream-info-JOBS", Kind::Stream), ("consumer-info-ORDERS-billing", Kind::Consumer)]
    {
        let rest = from(&recorded(&format!("troubled/{name}")), "Cluster Information");
        for text in [
            &rest,
            &rest[..rest.find("State:").unwrap()],
            &from(&rest, "Name:"),
            &from(&rest, "Leader:"),
        ] {
            assert_eq!(read(text).documents[0].kind, kind, "{text}");
            assert_has(&only(text), "cluster.replicas.n3.current=false");
        }
    }
}

#[test]
fn an_elided_leader_is_unknown_and_an_empty_one_is_none() {
    let text = recorded("troubled/stream-info-JOBS");
    let with_leader = |row: &str| {
        each_line(&text, |line| if line.contains("Leader:") { row } else { line }.to_owned())
    };
    let elided = only(&with_leader("[...]"));
    assert_has(&elided, "cluster.leader=? state.messages=200 config.sealed=false");
    assert!(elided.is_open() && elided.get("cluster.replicas").unwrap().is_open());
    assert_remark(&with_leader("…"), RemarkKind::Partial, &["JOBS", "incomplete"]);
    assert_has(&only(&with_leader("Leader:")), "cluster.leader=-");
    assert_has(&only(&with_leader("Leader: ...")), "cluster.leader=?");
}

#[test]
fn an_altered_value_is_named_and_not_read() {
    let text = recorded("troubled/stream-info-JOBS")
        .replace("Maximum Messages: 200", "Maximum Messages: 2,00");
    assert_has(&only(&text), "config.max_msgs=- state.messages=200");
    assert_remark(&text, RemarkKind::Partial, &["Maximum Messages"]);
}

#[test]
fn a_table_that_a_narrow_terminal_trimmed_keeps_its_whole_cells() {
    let text = each_line(&recorded("troubled/server-list"), |line| {
        line.chars().take(52).collect::<String>() + " ≈"
    });
    let servers = trees(&text);
    assert_eq!(servers.len(), 2);
    assert_has(&servers[1], "server.name=n2 server.ver=2.11.11 statsz.mem=-");
    assert_remark(&text, RemarkKind::Partial, &["nats server list"]);
}

#[test]
fn a_version_is_not_carried_over_missing_rows() {
    let text = "│ Name │ Version │ ID │ Description │\n│ pay │ 1.0.0 │ a │ │\n...\n│ │ │ c │ │\n│ ship │ │ d │ │\n";
    let instances = trees(text);
    assert_eq!(instances.len(), 2);
    assert_has(&instances[1], "name=ship id=d version=-");
}

#[test]
fn rows_without_a_header_are_named_and_not_read() {
    let text = from(&recorded("troubled/stream-report"), "│ JOBS");
    let text = &text[..text.find('╰').unwrap()];
    assert_eq!(read(text).documents, []);
    assert_remark(text, RemarkKind::Unreadable, &["header"]);
}
