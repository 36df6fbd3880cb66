//! Replies that another program retyped, filtered or listed as fields.

use nats_hindsight_bundle::pasted::RemarkKind::{Partial, Unreadable};
use nats_hindsight_bundle::pasted::{Body, Kind};
use nats_hindsight_snapshot::Endpoint;

use crate::support::{http, only, read, remarks};

#[test]
fn retyped_numbers_give_the_reply_as_it_was_sent() {
    let forms: [fn(&str) -> String; 3] = [
        |it| format!("{it}.0"),
        |it| format!("{it}0e-1").replace("00e-1", "0e0"),
        |it| format!("\"{it}\""),
    ];
    for (name, form) in
        ["VARZ", "JSZ", "CONNZ"].into_iter().flat_map(|name| forms.map(|form| (name, form)))
    {
        let clean = http(name);
        let retype = |line: &str| {
            let (key, value) = line.split_once("\": ")?;
            let number = value.trim_end_matches(',');
            number.parse::<i32>().ok()?;
            Some(format!("{key}\": {}{}", form(number), &value[number.len()..]))
        };
        let lines: Vec<_> = clean.lines().map(|line| retype(line).unwrap_or(line.into())).collect();
        let reading = read(lines.join("\n"));
        assert_eq!(reading.documents[0].body, Body::Json(clean.into()), "{name}");
        assert_eq!(reading.remarks, []);
    }
}

#[test]
fn names_and_metadata_of_digits_stay_text() {
    let stream = |bytes: &str| {
        format!(
            r#"{{"config":{{"name":"12","description":"a\": 1.0 ","metadata":{{"max_x":"3"}}}},"cluster":{{"leader":"1"}},"state":{{"messages":1,"bytes":{bytes}}}}}"#
        )
    };
    for (bytes, restored) in [
        ("7", "7"),
        ("\"7\"", "7"),
        ("7.5", "7.5"),
        ("1.8446744073709552E+19", "18446744073709551615"),
    ] {
        assert_eq!(read(stream(bytes)).documents[0].body, Body::Json(stream(restored).into()));
    }
}

#[test]
fn a_selection_of_fields_is_an_open_document() {
    let group = |name: &str| {
        format!(
            r#"{{"name":"east","raft_group":"{name}","leader":"a","replicas":[{{"name":"b"}}]}}"#
        )
    };
    let with_state = format!(r#"{{"cluster":{},"state":{{"bytes":1}}}}"#, group("S-R3F-x"));
    let usage = r#"{"config":{"max_memory":1,"max_storage":9},"storage":8,"memory":0}"#;
    for (text, kind, name) in [
        (usage.to_owned(), Kind::Reply(Endpoint::JSZ), None),
        (group("S-R3F-x"), Kind::Stream, Some("(unnamed, group S-R3F-x)")),
        (group("C-R3F-x"), Kind::Consumer, Some("(unnamed, group C-R3F-x)")),
        (with_state, Kind::Stream, Some("(unnamed, group S-R3F-x)")),
    ] {
        let reading = read(&text);
        let tree = only(&reading);
        assert_eq!((&reading.documents[0].kind, tree.text("name")), (&kind, name));
        assert_eq!(tree.text("cluster.leader"), name.map(|_| "a"));
        assert_eq!((tree.is_open(), remarks(&reading)), (true, vec![(Partial, 1)]));
    }
}

#[test]
fn fields_outside_of_json_are_unreadable_and_prose_is_not() {
    let id = format!("hello\nserver_id\t\"N{}\"", "A".repeat(55));
    for text in
        [&id, "memory : 0\nreserved_storage : 5", "\n  num_ack_pending: 50", "\nmeta_cluster:\n"]
    {
        assert_eq!(remarks(&read(text)), [(Unreadable, 2)], "{text}");
    }
    let prose: [&[u8]; 5] = [
        b"The stream ORDERS is stuck, and num_ack_pending is 50.",
        b"num_pending keeps growing since 10:00",
        b"[mysqld]\nserver_id = 1",
        b"# Server Overview\nWe have three.",
        b"Gr\xfc\xdfe",
    ];
    for text in prose {
        assert_eq!(read(text).remarks, [], "{}", text.escape_ascii());
    }
}
