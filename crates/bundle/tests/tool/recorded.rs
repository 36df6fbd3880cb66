//! What is read from a recorded text agrees with the JSON of the same moment.

use std::fs;

use jiff::Timestamp;
use nats_hindsight_bundle::pasted::{Document, Kind, Node, Poll, RemarkKind, Value};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value as Json, json};

use crate::support::{all_recorded, assert_has, leaves, only, read, recorded, tree, trees};

/// The text and the JSON were taken one after the other, and some commands wait two seconds for more replies.
const SLACK: i64 = 5_000_000_000;

/// Values that the commands themselves change.
const VOLATILE: [&str; 9] = [
    "cpu",
    "mem",
    "connections",
    "subscriptions",
    "in_msgs",
    "out_msgs",
    "in_bytes",
    "out_bytes",
    "total",
];

/// The JSON that a document stands for.
fn counterpart(document: &Document, node: &Node, values: &[Json]) -> Option<Json> {
    let lists = values.iter().flat_map(|value| {
        let list =
            [value, &value["streams"], &value["consumers"]].into_iter().find_map(Json::as_array);
        list.map_or(std::slice::from_ref(value), Vec::as_slice)
    });
    let mut candidates = lists.cloned();
    let is = |json: &Json, path| json.as_str().is_some() && json.as_str() == node.text(path);
    match &document.kind {
        Kind::Stream | Kind::Consumer => {
            let mut json = candidates
                .find(|json| is(&json["name"], "name") || is(&json["config"]["name"], "name"))?;
            json["name"] = node.text("name").into();
            Some(json)
        }
        Kind::Account => {
            let json = candidates.next()?;
            let limit = |name: &str| json["limits"][name].as_u64().unwrap_or(u64::MAX);
            Some(json!({
                "id": "APP", "name": "APP", "storage": json["storage"], "memory": json["memory"],
                "reserved_storage": limit("max_storage"), "reserved_memory": limit("max_memory"),
            }))
        }
        Kind::Reply(endpoint) if Endpoint::VERBS.contains(endpoint) => {
            let part = if *endpoint == Endpoint::SRV_INFO { "info" } else { "stats" };
            let mut json = candidates
                .map(|json| json.get(part).cloned().unwrap_or(json))
                .find(|json| is(&json["id"], "id"))?;
            // The tool makes its list from INFO, without the endpoints that it does not show.
            if *endpoint == Endpoint::SRV_PING {
                json["type"] = "io.nats.micro.v1.ping_response".into();
            }
            Some(json)
        }
        Kind::Reply(_) => candidates.find(|json| is(&json["server"]["name"], "server.name")),
    }
}

fn time(json: &Json) -> Option<Timestamp> {
    json.as_str()?.parse().ok()
}

fn is_zero(json: &Json) -> bool {
    [json!(null), json!(0), json!(false), json!(""), json!([]), json!({}), json!("none")]
        .contains(json)
}

struct Comparison {
    now: Option<Timestamp>,
    equal: usize,
    different: Vec<String>,
}

impl Comparison {
    fn compare(&mut self, node: &Node, json: &Json, path: &str) {
        let name = path.rsplit('.').next().unwrap();
        let agrees = match &node.value {
            Value::Unknown => return,
            _ if VOLATILE.contains(&name) => json.is_number(),
            Value::Object { fields, open } => {
                for (name, node) in fields {
                    self.compare(node, &json[name], &format!("{path}.{name}"));
                }
                if !open {
                    self.check_omissions(node, json, path);
                }
                return;
            }
            Value::List { items, open } => {
                let all = json.as_array().map_or(&[][..], Vec::as_slice);
                for (at, item) in items.iter().enumerate() {
                    let named = all
                        .iter()
                        .find(|json| item.text("name").is_some_and(|name| json["name"] == name));
                    self.compare(
                        item,
                        named.or(all.get(at)).unwrap_or(&Json::Null),
                        &format!("{path}.{at}"),
                    );
                }
                *open || all.len() == items.len()
            }
            Value::Rounded(rounded) => {
                json.as_u64().is_some_and(|n| (rounded.low..=rounded.high).contains(&n))
            }
            Value::Ago(0) if matches!(name, "ts" | "now" | "time") => true,
            Value::Ago(age) => self.now.zip(time(json)).is_some_and(|(now, then)| {
                (now.duration_since(then).as_nanos() - i128::from(*age)).abs() < SLACK.into()
            }),
            Value::Number(number) if name == "active" || name.ends_with("processing_time") => {
                let (ours, theirs) = (number.as_i64().unwrap(), json.as_i64().unwrap_or_default());
                let slack = if name == "active" { SLACK } else { theirs / 2 + 1_000 };
                (ours > 0) == (theirs > 0) && (ours - theirs).abs() < slack
            }
            _ => {
                let ours: Json = serde_json::from_str(&node.to_json()).unwrap();
                ours == *json || (json.is_null() && is_zero(&ours))
            }
        };
        if agrees {
            self.equal += 1;
        } else {
            self.different
                .push(format!("{path} (line {}): {:?}, but {json}", node.line, node.value));
        }
    }

    /// A closed object may lack only what is zero, or what no column reads as zero when it is absent.
    fn check_omissions(&mut self, node: &Node, json: &Json, path: &str) {
        const NOT_SHOWN: [&str; 16] = [
            "type",
            "created",
            "name",
            "peer",
            "first_ts",
            "last_ts",
            "system_account",
            "traffic_account",
            "alternates",
            "deliver_policy",
            "pause_until",
            "pause_remaining",
            "total",
            "offset",
            "limit",
            "src",
        ];
        for (name, value) in json.as_object().into_iter().flatten() {
            // A server outside a cluster names itself as the leader, which the tool does not print.
            let is_standalone = name == "cluster" && value["name"].is_null();
            // The tool hides the metadata that servers add.
            if node.get(name).is_none()
                && !name.starts_with("_nats.")
                && !is_standalone
                && !is_zero(value)
                && !NOT_SHOWN.contains(&name.as_str())
            {
                self.different.push(format!("{path}.{name} is left out, but is {value}"));
            }
        }
    }
}

#[test]
fn every_value_equals_that_of_the_json() {
    let (mut equal, mut different) = (0, Vec::new());
    for (path, text) in all_recorded() {
        let Ok(json) = fs::read_to_string(path.with_extension("json")) else { continue };
        let values: Vec<Json> =
            serde_json::Deserializer::from_str(&json).into_iter().map(Result::unwrap).collect();
        let documents = read(&text).documents;
        assert_ne!(documents, [], "{}", path.display());
        for document in documents {
            let mut node = tree(&document);
            let json = counterpart(&document, &node, &values)
                .unwrap_or_else(|| panic!("{}: {node:?}", path.display()));
            if document.kind == Kind::Account {
                assert_has(&node.take("server").unwrap(), "name=n1");
            }
            let now = time(&json["ts"]).or(time(&json["server"]["time"]));
            let mut comparison = Comparison { now, equal: 0, different: Vec::new() };
            comparison.compare(&node, &json, "");
            equal += comparison.equal;
            different.extend(
                comparison.different.iter().map(|one| format!("{}: {one}", path.display())),
            );
        }
    }
    assert!(different.is_empty(), "{}", different.join("\n"));
    assert!(equal > 2_000, "{equal}");
}

#[test]
fn every_text_is_read_in_full_or_named() {
    for (path, text) in all_recorded() {
        let reading = read(&text);
        assert!(
            !reading.documents.is_empty()
                || !reading.remarks.is_empty()
                || !reading.errors.is_empty(),
            "{}",
            path.display()
        );
        let is_unread = path.ends_with("server-report-connections.txt");
        for remark in reading.remarks {
            let expected = if is_unread {
                &[RemarkKind::Unreadable][..]
            } else {
                &[RemarkKind::Note, RemarkKind::Trouble]
            };
            assert!(expected.contains(&remark.kind), "{}: {remark:?}", path.display());
            let is_healthy = path.parent().unwrap().ends_with("healthy");
            assert!(
                !is_healthy || remark.kind != RemarkKind::Trouble,
                "{}: {remark:?}",
                path.display()
            );
        }
    }
}

#[test]
fn all_releases_give_the_same_documents() {
    let kinds = |text: &str| {
        read(text).documents.into_iter().map(|document| document.kind).collect::<Vec<_>>()
    };
    for (path, text) in all_recorded() {
        let moment = path.parent().unwrap().file_name().unwrap().to_str().unwrap();
        let newest = recorded(&format!("{moment}/{}", path.file_stem().unwrap().to_str().unwrap()));
        assert_eq!(kinds(&text), kinds(&newest), "{}", path.display());
    }
}

#[test]
fn a_value_has_the_line_that_shows_it() {
    let text = recorded("troubled/stream-info-JOBS");
    let stream = only(&text);
    let line =
        |path: &str| text.lines().nth(leaves(&stream)[path].line as usize - 1).unwrap().trim();
    assert_eq!(line("config.max_msgs"), "Maximum Messages: 200");
    assert_eq!(line("state.messages"), "Messages: 200");
    assert!(line("cluster.replicas.n3.current").starts_with("Replica: n3, outdated"));
    assert!(!stream.is_open() && !stream.get("cluster.replicas").unwrap().is_open());
}

#[test]
fn a_report_marks_the_replica_that_is_behind() {
    let streams = trees(&recorded("troubled/stream-report"));
    let stream = |name| streams.iter().find(|stream| stream.text("name") == Some(name)).unwrap();
    assert_has(
        stream("ORDERS"),
        "config.num_replicas=3 state.messages=1600 cluster.replicas.n3.current=false cluster.replicas.n3.offline=?",
    );
    assert_has(stream("COPY"), "config.mirror.name=ORDERS mirror.lag=0 config.num_replicas=1");
    assert!(streams.len() == 4 && streams.iter().all(Node::is_open));
}

#[test]
fn only_the_meta_leader_has_replicas() {
    let servers = trees(&recorded("troubled/server-report-jetstream"));
    assert_eq!(servers.len(), 2);
    for server in servers {
        assert_has(&server, "data.meta_cluster.cluster_size=3");
        let is_leader = server.text("server.name") == server.text("data.meta_cluster.leader");
        let replicas =
            server.get("data.meta_cluster.replicas").map(|replicas| replicas.items().len());
        assert_eq!(replicas, is_leader.then_some(2));
    }
}

#[test]
fn the_warning_gives_a_poll_and_no_leader() {
    let reading = read(&recorded("no-leader/server-report-jetstream"));
    assert_eq!(reading.documents[0].poll, Some(Poll { expected: 3, answered: 1 }));
    let server = tree(&reading.documents[0]);
    assert_has(&server, "data.meta_cluster.cluster_size=3 data.meta_cluster.leader=-");
    assert!(!server.get("data.meta_cluster").unwrap().is_open());
}
