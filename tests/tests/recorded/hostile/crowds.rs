//! Valid data in excessive numbers.

use serde_json::{Value, json};

use crate::hostile::support::{EVIL, Folder, START, epoch, frame, header, reply};

/// An epoch in which this many servers answered under one name.
fn crowd(count: usize) -> Vec<u8> {
    let lines: String = (0..count)
        .map(|n| {
            let body = format!(
                r#"{{"server":{{"id":"N{n:06}","name":"a1","cluster":"A","ver":"2.12.2"}},"data":{{"server_id":"N{n:06}","start":"2026-11-20T00:00:00Z","now":"{START}"}}}}"#
            );
            reply("VARZ", &body)
        })
        .collect();
    epoch(START, &[("VARZ", lines)])
}

#[test]
fn too_many_servers_are_refused() {
    let results = Folder::new().with("crowd.ndjson.zst", &crowd(100_000)).results();
    let problems = results.problems("crowd.ndjson.zst");
    let [(kind, _, text)] = problems.as_slice() else { panic!("{problems:#?}") };
    assert_eq!(kind, "limit");
    assert!(text.contains("max_servers"), "{text}");
    for check in results.evil().unwrap()["checks"].as_array().unwrap() {
        assert_eq!((&check["ok"], &check["finding"]), (&0.into(), &0.into()), "{check}");
    }
}

#[test]
fn a_finding_lists_a_bounded_number_of_peers() {
    let varz = |n: u64| {
        let (id, name) = (format!("N{n:03}"), format!("a{n:03}"));
        let load = if n < 3 { 10_000 } else { 300 - n };
        let start = if n == 299 { "2026-11-20T01:00:00Z" } else { "2026-11-20T00:00:00Z" };
        let body = json!({
            "server": { "id": id, "name": name, "cluster": "A", "ver": "2.12.2" },
            "data": { "server_id": id, "start": start, "now": START, "mem": load << 20, "connections": load },
        });
        reply("VARZ", &body.to_string())
    };
    let bytes = epoch(START, &[("VARZ", (0..300).map(varz).collect())]);
    let results = Folder::new().with("crowd.ndjson.zst", &bytes).results();
    let findings = results.evil().unwrap()["findings"].as_array().unwrap();
    let details = |code: &str| &findings.iter().find(|it| it["code"] == code).unwrap()["details"];
    assert_eq!(details("CLUSTER_001")["neighbours"].as_array().unwrap().len(), 100);
    let hotspot = details("OPT_BALANCE_002");
    assert!(hotspot["servers"].as_object().unwrap().len() <= 101);
    assert_eq!(hotspot["servers"]["a299"], 1, "the emptiest server is among them");
    assert_eq!(hotspot["cause"], "after_restart");
}

#[test]
fn too_many_expected_servers_are_refused() {
    let mut head = header(EVIL, START);
    let expected: Vec<Value> = (0..100_000).map(|n| json!({ "id": format!("N{n}") })).collect();
    head["epoch"]["expects"] = json!({ "servers": expected });
    let bytes = frame(0, "epoch", &format!("{head}\n"));
    let results = Folder::new().with("expects.ndjson.zst", &bytes).results();
    let problems = results.problems("expects.ndjson.zst");
    assert!(problems.iter().any(|(kind, _, text)| kind == "limit" && text.contains("max_servers")));
}

#[test]
fn unreadable_expectations_affect_nothing_else() {
    let mut head = header(EVIL, START);
    head["epoch"]["expects"] = json!({ "servers": 5 });
    let body = format!(
        r#"{{"server":{{"id":"N1","name":"a1","cluster":"A","ver":"2.12.2"}},"data":{{"server_id":"N1","start":"2026-11-20T00:00:00Z","now":"{START}"}}}}"#
    );
    let end = json!({ "end": { "end": START, "frames": 2, "complete": true } });
    let bytes = [
        frame(0, "epoch", &format!("{head}\n")),
        frame(1, "VARZ", &reply("VARZ", &body)),
        frame(2, "end", &format!("{end}\n")),
    ];
    let results = Folder::new().with("odd.ndjson.zst", &bytes.concat()).results();
    let problems = results.problems("odd.ndjson.zst");
    let [(kind, _, text)] = problems.as_slice() else { panic!("{problems:#?}") };
    assert_eq!(kind, "line_malformed");
    assert!(text.contains("what is expected cannot be read"), "{text}");
    let evil = results.evil().unwrap();
    assert_eq!(evil["epochs"][0]["complete"], false);
    // The rest of the header and the reply are used.
    assert_eq!(evil["epochs"][0]["collector"], "evil");
    let seen = |check: &Value| check["subjects"] == 1;
    assert!(evil["checks"].as_array().unwrap().iter().any(seen), "{evil:#}");
}

#[test]
fn ten_thousand_servers_with_one_name_are_judged() {
    let results = Folder::new().with("crowd.ndjson.zst", &crowd(10_000)).results();
    assert_eq!(results.problems("crowd.ndjson.zst"), []);
    let checks = results.evil().unwrap()["checks"].as_array().unwrap();
    let subjects = |check: &Value| check["subjects"].as_u64().unwrap();
    assert_eq!(checks.iter().map(subjects).max(), Some(10_000));
    let problems = results.report["problems"].to_string();
    assert!(problems.contains("two servers of cluster A answer as a1 at once"), "{problems}");
}
