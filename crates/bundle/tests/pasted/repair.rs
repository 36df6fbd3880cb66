//! A damaged document gives what is whole in it, and says what is not.

use nats_hindsight_bundle::pasted::RemarkKind::{Partial, Unreadable};
use nats_hindsight_bundle::pasted::{self, Body, Kind, Value};

use crate::support::{http, is_part_of, only, read, remarks, reply, sources};

const HEAD: &str =
    "{\n  \"server_id\": \"N1\",\n  \"server_name\": \"a\",\n  \"version\": \"2.12.8\",\n";

#[test]
fn a_reply_cut_at_any_byte_claims_nothing_else() {
    for (json, step) in
        [(http("VARZ"), 1), (reply("VARZ"), 3), (http("JSZ"), 29), (http("CONNZ"), 17)]
    {
        let whole = pasted::parse(&json, 1).unwrap();
        let kind = read(&json).documents[0].kind.clone();
        for cut in (1..json.len()).step_by(step).filter(|cut| json.is_char_boundary(*cut)) {
            let reading = read(&json[..cut]);
            assert!(cut < 200 || !reading.remarks.is_empty(), "{}", &json[..cut]);
            if cut > 500 || !reading.documents.is_empty() {
                assert!(is_part_of(&only(&reading), &whole), "{}", &json[..cut]);
                assert_eq!(reading.documents[0].kind, kind, "{}", &json[..cut]);
                assert_eq!(reading.remarks[0].kind, Partial);
            }
        }
    }
}

#[test]
fn what_follows_a_cut_is_not_swallowed() {
    let joints = [
        "",
        "\n",
        "[ops@h ~]$ curl h/jsz\n",
        "\nops@h:~$ curl \"h/jsz\"\n",
        "\n...\n\nAnd here:\n",
    ];
    for (first, next) in [(http("VARZ"), http("ROUTEZ")), (reply("VARZ"), reply("HEALTHZ"))] {
        let whole = pasted::parse(&first, 1).unwrap();
        for cut in (600..first.len()).step_by(13) {
            for joint in joints {
                let text = format!("{}{joint}{next}", &first[..cut]);
                let documents = read(&text).documents;
                assert_eq!(documents.len(), 2, "{text}");
                assert!(is_part_of(&documents[0].tree().unwrap(), &whole), "{text}");
                assert_eq!(documents[1].body, Body::Json(next.as_str().into()), "{text}");
            }
        }
    }
}

#[test]
fn any_lines_of_varz_may_be_elided() {
    let varz = http("VARZ");
    let whole = pasted::parse(&varz, 1).unwrap();
    let lines: Vec<&str> = varz.lines().collect();
    let marks =
        ["...", "  …", "// ...", "<snip>", "[...]", "  ... 12 more lines ...", "/* omitted */"];
    for from in 5..lines.len() - 1 {
        for length in [1, 4, 11, 30] {
            let to = (from + length).min(lines.len() - 1);
            let text =
                [&lines[..from], &[marks[from % marks.len()]], &lines[to..]].concat().join("\n");
            let reading = read(&text);
            assert_eq!((reading.documents.len(), reading.remarks[0].kind), (1, Partial), "{text}");
            let tree = only(&reading);
            // Between two objects of the same depth, a gap cannot show that it ended one and began the next.
            let crosses = lines[from..to].iter().any(|line| line.ends_with("},"))
                && lines[to].starts_with("    ");
            assert!(crosses || is_part_of(&tree, &whole), "{text}");
            let shows_mem = !lines[from..to].iter().any(|line| line.starts_with("  \"mem\""));
            assert_eq!(tree.count("mem"), whole.count("mem").filter(|_| shows_mem), "{text}");
        }
    }
}

#[test]
fn a_varz_without_its_beginning_is_one_open_reply() {
    let varz = http("VARZ");
    let whole = pasted::parse(&varz, 1).unwrap();
    for cut in (1..varz.find("\"start\"").unwrap()).step_by(7) {
        let reading = read(&varz[cut..]);
        let tree = only(&reading);
        assert!(tree.is_open() && is_part_of(&tree, &whole), "{}", &varz[cut..]);
        assert_eq!(tree.count("in_msgs"), whole.count("in_msgs"));
        assert!(reading.remarks.iter().all(|remark| remark.kind == Partial), "{}", &varz[cut..]);
    }
}

#[test]
fn repairs_that_lose_nothing_leave_it_closed() {
    let reading = read(format!(
        "{HEAD}  \"mem\": 5 // high\n  \"urls\": [\"a\",], /* ours */\n  \"start\": \"x\", \"in_msgs\": 7, <-- here\n}}"
    ));
    let tree = only(&reading);
    assert_eq!(
        (tree.count("mem"), tree.count("in_msgs"), tree.is_open()),
        (Some(5), Some(7), false)
    );
    assert_eq!(tree.get("in_msgs").unwrap().line, 7);
    assert_eq!(reading.remarks, []);
}

#[test]
fn placeholders_are_unknown() {
    for placeholder in
        ["<redacted>", "<my host>", "xxx", "***", "...", "\"...\"", "10.0.x.x", "[REDACTED]", "12…"]
    {
        let reading = read(format!(
            "{HEAD}  \"host\": {placeholder},\n  \"cluster\": {{...}},\n  \"urls\": [...],\n  \"mem\": 5\n}}"
        ));
        let tree = only(&reading);
        assert_eq!(tree.get("host").unwrap().value, Value::Unknown, "{placeholder}");
        assert!(tree.get("cluster").unwrap().is_open() && tree.get("urls").unwrap().is_open());
        assert_eq!(tree.count("mem"), Some(5));
        assert_eq!(remarks(&reading)[0], (Partial, 1));
    }
}

#[test]
fn dots_in_valid_json_are_gaps() {
    let tree = only(&read(format!("{HEAD}  \"...\": \"...\",\n  \"urls\": [\"a\", \"...\"]\n}}")));
    assert_eq!(
        tree.to_json(),
        r#"{"server_id":"N1","server_name":"a","version":"2.12.8","urls":["a"]}"#
    );
    assert!(tree.is_open() && tree.get("urls").unwrap().is_open());
}

#[test]
fn a_fragment_gets_the_reply_that_it_belongs_to() {
    let cases = [
        (r#""jetstream": {"stats": {"storage": 7}},"#, "/varz", "jetstream.stats.storage"),
        (r#"{"config": {}, "stats": {"storage": 7}}"#, "/varz", "jetstream.stats.storage"),
        (
            r#"It says "meta_cluster": {"cluster_size": 7} there"#,
            "/jsz",
            "meta_cluster.cluster_size",
        ),
        (r#"{"name": "a", "leader": "b", "cluster_size": 7}"#, "/jsz", "meta_cluster.cluster_size"),
        (
            r#"{"name": "A", "cluster": {"leader": "a", "replicas": []}, "size": 7}"#,
            "stream_detail",
            "size",
        ),
        (r#"{"server_name": "a", "slow_consumers": 7}"#, "/varz", "slow_consumers"),
    ];
    for (text, source, path) in cases {
        let reading = read(text);
        let tree = only(&reading);
        assert_eq!(
            (reading.documents[0].source, tree.count(path), tree.is_open()),
            (source, Some(7), true)
        );
        assert_eq!(remarks(&reading), [(Partial, 1)], "{text}");
    }
}

#[test]
fn a_stream_behind_an_elision_is_kept() {
    let stream = "        {\n          \"name\": \"A\",\n          \"state\": {\"messages\": 1, \"bytes\": 2}\n        }";
    let reading =
        read(format!("{{\n  \"meta_cluster\": {{}},\n  ...\n{stream}\n      ]\n    }}\n  ]\n}}"));
    assert_eq!(sources(&reading), [("/jsz", 1), ("stream_detail", 4)]);
    assert_eq!(reading.documents[1].kind, Kind::Stream);
}

#[test]
fn the_end_of_jsz_gives_its_whole_items() {
    let reading = read(
        "  \"last_seq\": 4\n}},\n{\"name\": \"A\", \"state\": {\"messages\": 1, \"bytes\": 2}}\n]}],\n\"total\": 1}",
    );
    assert_eq!(
        (sources(&reading), remarks(&reading)),
        (vec![("stream_detail", 3)], vec![(Partial, 1)])
    );
}

#[test]
fn a_cut_list_keeps_its_items_as_json() {
    let item = reply("STATSZ");
    assert_eq!(read(format!("[\n{item},\n{item}\n]")).remarks, []);
    let reading = read(format!("[\n{item},\n{item},\n"));
    assert!(
        reading.documents.iter().all(|document| document.body == Body::Json(item.as_str().into()))
    );
    assert_eq!((reading.documents.len(), remarks(&reading)), (2, vec![(Partial, 3)]));
}

#[test]
fn values_that_powershell_flattened_are_unknown() {
    let reading = read(
        r#"{"server_id": "N1", "memory": 0, "storage": 9, "api": {},
            "meta_cluster": {"replicas": ["@{name=a2; current=True}"]},
            "account_details": [{"name": "A", "api": "@{total=3}", "stream_detail": " "}]}"#,
    );
    let tree = only(&reading);
    let (replicas, account) = (
        tree.get("meta_cluster.replicas").unwrap(),
        &tree.get("account_details").unwrap().items()[0],
    );
    assert!(
        replicas.is_open() && replicas.items().is_empty() && account.is_open() && !tree.is_open()
    );
    assert_eq!(account.to_json(), r#"{"name":"A","api":null,"stream_detail":null}"#);
    assert_eq!(remarks(&reading), [(Partial, 2)]);
}

#[test]
fn what_looks_like_a_reply_and_gives_nothing_is_unreadable() {
    let repeated = format!("{HEAD}  \"version\": \"secret\"");
    let texts = [
        "{\n  \"server_id\": \"NDsecret",
        &format!("{repeated}}}"),
        &format!("{repeated},"),
        r#""state": {"messages": 1, "first_seq": 1, "secret": 2}"#,
        "{'server_id': 'Nsecret', 'mem': 5}",
        "map[mem:5 server_id:Nsecret]",
        "RawContentLength  : 1166",
    ];
    for text in texts {
        let reading = read(text);
        assert_eq!(
            (reading.documents.len(), remarks(&reading)),
            (0, vec![(Unreadable, 1)]),
            "{text}"
        );
        assert!(!reading.remarks[0].text.contains("secret"));
    }
}
