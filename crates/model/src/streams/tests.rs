//! Texts of doubts, and methods of streams. Joins are tested on recordings, in
//! `tests/tests/recorded/streams`.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Body;
use serde_json::{Value, json};

use super::*;
use crate::rows::{self, Layout, Quota};

fn ids(count: usize) -> BTreeSet<SmolStr> {
    (0..count).map(|n| SmolStr::from(format!("N{n}"))).collect()
}

#[test]
fn the_text_of_a_doubt_lists_a_few_ids_and_says_what_to_do() {
    let (server, cluster) = (SmolStr::from("a1"), Some(SmolStr::from("A")));
    let doubt = |count| {
        let (server, cluster) = (server.clone(), cluster.clone());
        Doubt::SharedName { server, cluster, ids: ids(count) }
    };
    let two = doubt(2).text(1);
    assert!(two.starts_with("1 stream filed under server a1 of cluster A, but 2 servers"), "{two}");
    assert!(two.contains(": N0, N1;") && two.contains("$SYS.REQ.SERVER.<id>.JSZ"), "{two}");
    let many = doubt(7).text(9);
    assert!(many.starts_with("9 streams") && many.contains("N4 and 2 more;"), "{many}");
}

#[test]
fn the_empty_domain_is_shown_as_none() {
    let domains = BTreeSet::from([SmolStr::default(), SmolStr::from("hub")]);
    let (stream, account, server) = ("S".into(), "A".into(), "N1".into());
    let text = Doubt::Domains { stream, account, server, domains }.text(1);
    assert!(text.contains("in several: none, hub;"), "{text}");
}

fn replica(server: &str, report: &Value) -> Replica {
    let reply = json!({ "account_details": [{ "stream_detail": [report] }] }).to_string();
    let (body, quota) = (Body::new(reply.as_bytes()), Quota::new(9, 9));
    let read = rows::read(&Endpoint::JSZ, &body, true, &Layout::of_joins(), &quota);
    let (table, rows) = read.unwrap().rows.unwrap();
    let account =
        Row::<tables::JetStream>::of_reply(table, &rows).below::<tables::Account>().next();
    Replica {
        server: server.into(),
        name: Some(server.into()),
        cluster: None,
        leads: None,
        reports: 1,
        row: account.unwrap().below::<tables::Stream>().next().unwrap().keep(),
        bare: false,
    }
}

#[test]
fn a_stream_differs_if_its_replicas_report_different_values() {
    let report = |leader: &str, configured: Option<u64>, last_seq: Option<u64>| {
        json!({
            "cluster": { "leader": leader },
            "config": { "num_replicas": configured },
            "state": { "last_seq": last_seq },
        })
    };
    let stream = |reports: [Value; 2]| Stream {
        replicas: reports
            .into_iter()
            .zip(["a", "b"])
            .map(|(report, name)| replica(name, &report))
            .collect(),
        ..Stream::default()
    };
    let same = stream([report("a", Some(2), Some(4)), report("a", Some(2), None)]);
    assert_eq!((same.differs(), same.last_seq()), (false, Some((4, 4))));
    assert!(stream([report("a", Some(2), None), report("b", Some(2), None)]).differs());
    let lacking = stream([report("a", Some(2), Some(u64::MAX)), report("a", None, Some(0))]);
    assert_eq!((lacking.differs(), lacking.last_seq()), (true, Some((0, u64::MAX))));
    assert_eq!(stream([json!({}), json!({})]).last_seq(), None);
}
