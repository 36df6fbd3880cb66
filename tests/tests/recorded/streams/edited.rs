//! Edits of our recording for situations that no recording shows: missing or invalid fields,
//! replicas that disagree, unknown domains, streams that move, monitoring ports.

use std::ops::ControlFlow;

use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_model::streams::Doubt;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::lines::ExpectsLine;
use nats_hindsight_tests::recording::{Epoch, Recording};
use serde_json::{Value, json};

use super::{counts, decode, leading, only, reporting_and_silent, stream};

/// The last epoch. a1 leads ORDERS, and a2 and a3 follow.
fn recorded() -> Recording {
    Recording::epoch("jetstream", 3)
}

fn jsz<'a>(epoch: &'a mut Epoch, server: &str) -> &'a mut Value {
    let is = |reply: &&mut nats_hindsight_tests::recording::Reply| {
        reply.line.endpoint == Endpoint::JSZ && reply.body["server"]["name"] == server
    };
    &mut epoch.replies.iter_mut().find(is).unwrap().body
}

/// The row of a stream in the reply of a server.
fn row<'a>(epoch: &'a mut Epoch, server: &str, name: &str) -> &'a mut Value {
    let accounts = jsz(epoch, server)["data"]["account_details"].as_array_mut().unwrap();
    let mut rows = accounts.iter_mut().flat_map(|a| a["stream_detail"].as_array_mut().unwrap());
    rows.find(|row| row["name"] == name).unwrap()
}

fn drop_jsz(epoch: &mut Epoch, server: &str) {
    epoch.retain(
        |r| r.line.endpoint != Endpoint::JSZ || r.body["server"]["name"] != server,
        |_| true,
    );
}

#[test]
fn a_follower_without_a_reply_is_silent() {
    let streams = only(&recorded().at(0, |epoch| drop_jsz(epoch, "a3")).open());
    assert_eq!(counts(&streams), [2, 4, 2, 0, 0]);
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert_eq!(reporting_and_silent(orders), (vec!["a1", "a2"], vec!["a3"]));
    let silent = &orders.silent[0];
    assert_eq!(silent.by_leader.as_ref().unwrap().lag, Some(13));
    assert!(silent.server.as_ref().unwrap().starts_with("NBRTIBTB"));
}

/// Followers list each other and name their leader.
#[test]
fn a_leader_without_a_reply_is_silent() {
    let streams = only(&recorded().at(0, |epoch| drop_jsz(epoch, "a1")).open());
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert_eq!(reporting_and_silent(orders), (vec!["a2", "a3"], vec!["a1"]));
    assert_eq!((leading(orders), &orders.silent[0].by_leader), (vec![], &None));
    // a2 leads AUDIT and reports the state of a1.
    let audit = stream(&streams, "APP", "", "AUDIT");
    assert_eq!((reporting_and_silent(audit).1, leading(audit)), (vec!["a1"], vec!["a2"]));
    assert_eq!(audit.silent[0].by_leader.as_ref().unwrap().current, Some(true));
}

#[test]
fn configured_replicas_that_no_server_lists_are_counted() {
    let recording = recorded().at(0, |epoch| {
        for server in ["a1", "a2", "a3"] {
            row(epoch, server, "ORDERS")["config"]["num_replicas"] = 5.into();
        }
    });
    let streams = only(&recording.open());
    assert_eq!(counts(&streams), [3, 7, 0, 2, 0]);
    let configured = stream(&streams, "APP", "", "ORDERS").configured();
    assert_eq!(configured.keys().collect::<Vec<_>>(), [&Some(5)]);
}

#[test]
fn different_reports_of_replicas_are_kept() {
    let recording = recorded().at(0, |epoch| {
        let a2 = row(epoch, "a2", "ORDERS");
        a2["cluster"]["leader"] = "a2".into();
        a2["config"]["num_replicas"] = 1.into();
        a2["state"]["last_seq"] = 4.into();
        row(epoch, "a3", "ORDERS")["cluster"].as_object_mut().unwrap().remove("leader");
    });
    let streams = only(&recording.open());
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert_eq!((leading(orders), orders.last_seq()), (vec!["a1", "a2"], Some((4, 10))));
    let leaders: Vec<(Option<&str>, usize)> =
        orders.leaders().into_iter().map(|(leader, by)| (leader, by.len())).collect();
    assert_eq!(leaders, [(None, 1), (Some("a1"), 1), (Some("a2"), 1)]);
    let configured: Vec<(Option<u64>, usize)> =
        orders.configured().into_iter().map(|(number, by)| (number, by.len())).collect();
    assert_eq!(configured, [(Some(1), 1), (Some(3), 2)]);
    assert!(orders.differs() && orders.unlisted == 0);
    assert!(!stream(&streams, "APP", "", "AUDIT").differs());
}

#[test]
fn of_two_reports_by_one_server_the_last_counts() {
    let recording = recorded().at(0, |epoch| {
        row(epoch, "a1", "ORDERS")["state"]["last_seq"] = 9.into();
        let first = epoch
            .replies
            .iter()
            .find(|r| r.line.endpoint == Endpoint::JSZ && r.body["server"]["name"] == "a1");
        let mut again = first.unwrap().clone();
        again.line.arrival_us += 10_000_000;
        // It comes first in the file, but the order of arrival counts.
        epoch.replies.insert(0, again);
        row(epoch, "a1", "ORDERS")["state"]["last_seq"] = 12.into();
    });
    let streams = only(&recording.open());
    assert_eq!(counts(&streams), [3, 7, 0, 0, 0]);
    let a1 = &stream(&streams, "APP", "", "ORDERS").replicas[0];
    assert_eq!((a1.reports, a1.report().last_seq), (2, Some(12)));
}

#[test]
fn large_numbers_stay_exact() {
    let recording = recorded().at(0, |epoch| {
        let state = &mut row(epoch, "a1", "ORDERS")["state"];
        state["last_seq"] = u64::MAX.into();
        state["messages"] = (u64::MAX - 1).into();
        row(epoch, "a1", "ORDERS")["config"]["num_replicas"] = u64::MAX.into();
        for server in ["a2", "a3"] {
            row(epoch, server, "ORDERS")["config"]["num_replicas"] = u64::MAX.into();
            row(epoch, server, "AUDIT")["config"]["num_replicas"] = u64::MAX.into();
        }
        row(epoch, "a1", "AUDIT")["config"]["num_replicas"] = u64::MAX.into();
    });
    let streams = only(&recording.open());
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert_eq!(orders.last_seq(), Some((10, u64::MAX)));
    assert_eq!(orders.replicas[0].report().messages, Some(u64::MAX - 1));
    // Sums are capped at the maximum.
    assert_eq!((orders.unlisted, streams.unlisted()), (u64::MAX - 3, u64::MAX));
}

/// A field that is missing, null or of another type affects only itself.
#[test]
fn an_invalid_field_affects_only_itself() {
    for odd in [None, Some(json!(null)), Some(json!("x")), Some(json!([{}])), Some(json!({"a": 1}))]
    {
        for field in ["state", "config", "created", "stream_raft_group", "consumer_detail"] {
            let recording = recorded().at(0, |epoch| {
                let row = row(epoch, "a2", "ORDERS").as_object_mut().unwrap();
                match &odd {
                    Some(value) => row.insert(field.to_owned(), value.clone()),
                    None => row.remove(field),
                };
            });
            let streams = only(&recording.open());
            assert_eq!(counts(&streams), [3, 7, 0, 0, 0], "{field}: {odd:?}");
            let a2 = &stream(&streams, "APP", "", "ORDERS").replicas[1];
            assert_eq!(a2.report().last_seq.is_none(), field == "state", "{field}: {odd:?}");
            assert_eq!(a2.report().configured.is_none(), field == "config", "{field}: {odd:?}");
            assert_eq!(a2.leads, Some(false));
        }
    }
}

#[test]
fn an_invalid_cluster_leaves_the_leader_unknown() {
    for odd in [json!(null), json!([]), json!("A")] {
        let recording =
            recorded().at(0, |epoch| row(epoch, "a2", "ORDERS")["cluster"] = odd.clone());
        let streams = only(&recording.open());
        // The stream is in the cluster of its server, and the leader still lists the replica.
        assert_eq!(counts(&streams), [3, 7, 0, 0, 0], "{odd}");
        let orders = stream(&streams, "APP", "", "ORDERS");
        assert_eq!(
            (orders.replicas[1].report().leader.as_deref(), leading(orders)),
            (None, vec!["a1"])
        );
    }
}

#[test]
fn rows_without_a_name_or_an_account_are_counted() {
    let recording = recorded().at(0, |epoch| {
        row(epoch, "a3", "ORDERS")["name"] = 7.into();
        let a2 = &mut jsz(epoch, "a2")["data"]["account_details"][0];
        (a2["id"], a2["name"]) = (Value::Null, json!([]));
    });
    let streams = only(&recording.open());
    // One row of a3 and two of a2 are invalid. The leaders list both servers.
    assert_eq!(counts(&streams), [3, 4, 3, 0, 3], "{streams:#?}");
    assert!(streams.doubts.keys().all(|doubt| doubt.kind() == "stream_nameless"));
}

/// A reply that is not JSZ is reported, and its server is silent on its streams.
#[test]
fn a_server_with_an_invalid_reply_is_silent() {
    for data in [json!(null), json!([]), json!("x"), json!({ "account_details": {} })] {
        let recording = recorded().at(0, |epoch| jsz(epoch, "a3")["data"] = data.clone());
        let streams = only(&recording.open());
        assert_eq!(counts(&streams), [2, 4, 2, 0, 0], "{data}");
    }
}

/// a1 and a2 have streams of one name in two domains. a3 does not report its domain.
fn domains(edit: impl FnOnce(&mut Epoch)) -> Recording {
    recorded().at(0, |epoch| {
        for (server, domain) in [("a1", "hub"), ("a2", "edge")] {
            jsz(epoch, server)["data"]["config"]["domain"] = domain.into();
            let row = row(epoch, server, "ORDERS");
            row["cluster"] = json!({ "name": "A", "leader": server });
            row["config"]["num_replicas"] = 1.into();
        }
        jsz(epoch, "a3")["data"]["config"] = Value::Null;
        edit(epoch);
    })
}

#[test]
fn a_report_that_fits_two_domains_is_not_joined() {
    let streams = only(&domains(|_| ()).open());
    let doubts: Vec<&Doubt> = streams.doubts.keys().collect();
    assert_eq!(doubts.len(), 2, "{doubts:#?}");
    for doubt in doubts {
        let Doubt::Domains { server, domains, .. } = doubt else { panic!("{doubt:?}") };
        assert!(server.starts_with("NBRTIBTB") && domains.len() == 2, "{doubt:?}");
        assert_eq!(doubt.kind(), "stream_join_ambiguous");
        let text = doubt.text(1);
        assert!(text.contains("edge, hub") && text.contains("Ask the server"), "{text}");
    }
    assert_eq!(streams.not_joined, 2);
    assert_eq!(stream(&streams, "APP", "hub", "ORDERS").replicas.len(), 1);
    assert_eq!(stream(&streams, "APP", "edge", "ORDERS").replicas.len(), 1);
    // CACHE is nowhere else, so it is not ambiguous, but its domain is unknown.
    let cache: Vec<_> = streams.streams.keys().filter(|key| key.name == "CACHE").collect();
    assert_eq!((cache.len(), &cache[0].domain), (1, &None));
}

#[test]
fn a_server_without_a_domain_joins_the_domain_of_its_stream() {
    let recording = recorded().at(0, |epoch| {
        for server in ["a1", "a2"] {
            jsz(epoch, server)["data"]["config"]["domain"] = "hub".into();
        }
        jsz(epoch, "a3")["data"].as_object_mut().unwrap().remove("config");
    });
    let streams = only(&recording.open());
    assert!(streams.doubts.is_empty(), "{:?}", streams.doubts);
    assert_eq!(
        reporting_and_silent(stream(&streams, "APP", "hub", "ORDERS")),
        (vec!["a1", "a2", "a3"], vec![])
    );
}

/// The envelope may have the domain if JSZ does not.
#[test]
fn the_domain_may_come_from_the_envelope() {
    let recording = domains(|epoch| jsz(epoch, "a3")["server"]["domain"] = "edge".into());
    let streams = only(&recording.open());
    assert!(streams.doubts.is_empty(), "{:?}", streams.doubts);
    let edge = stream(&streams, "APP", "edge", "ORDERS");
    assert_eq!(reporting_and_silent(edge), (vec!["a2", "a3"], vec![]));
    // An invalid domain in the envelope is ignored.
    let recording = domains(|epoch| jsz(epoch, "a3")["server"]["domain"] = json!(["x"]));
    assert_eq!(only(&recording.open()).not_joined, 2);
}

/// While a stream moves, servers of both clusters have replicas of one Raft group.
#[test]
fn a_moving_stream_is_one_stream() {
    let moved = |group: &'static str| {
        recorded().at(0, |epoch| {
            for reply in &mut epoch.replies {
                if reply.body["server"]["name"] == "a3" {
                    reply.body["server"]["cluster"] = "B".into();
                }
            }
            let row = row(epoch, "a3", "ORDERS");
            row["cluster"]["name"] = "B".into();
            row["stream_raft_group"] = group.into();
            row["cluster"]["raft_group"] = group.into();
        })
    };
    let streams = only(&moved("S-R3F-qYxChgJe").open());
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert_eq!(reporting_and_silent(orders), (vec!["a1", "a2", "a3"], vec![]));
    assert_eq!(orders.replicas[2].cluster.as_deref(), Some("B"));
    let home = streams.streams.keys().find(|key| key.name == "ORDERS").unwrap();
    assert_eq!(home.cluster.as_deref(), Some("A"));
    // Another Raft group is another stream, although account, domain and name are the same.
    let streams = only(&moved("S-R3F-other000").open());
    let clusters: Vec<_> = streams
        .streams
        .keys()
        .filter(|k| k.name == "ORDERS")
        .map(|k| k.cluster.as_deref())
        .collect();
    assert_eq!(clusters, [Some("A"), Some("B")]);
}

/// On monitoring ports JSZ has an id and no name. The names are in VARZ.
fn over_http(with_varz: bool) -> Recording {
    recorded().at(0, |epoch| {
        let wanted = |e: &Endpoint| *e == Endpoint::JSZ || (with_varz && *e == Endpoint::VARZ);
        epoch.retain(|r| wanted(&r.line.endpoint), |c| wanted(&c.endpoint));
        epoch.header.expects = ExpectsLine::default();
        for reply in &mut epoch.replies {
            let name = reply.body["server"]["name"].as_str().unwrap().to_owned();
            reply.line.source = Some(format!("http://{name}.example:8222"));
            reply.body = reply.body["data"].take();
        }
    })
}

#[test]
fn streams_can_come_from_monitoring_ports() {
    let streams = only(&over_http(true).open());
    assert_eq!(counts(&streams), [3, 7, 0, 0, 0], "{:?}", streams.doubts);
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert_eq!(
        (reporting_and_silent(orders), leading(orders)),
        ((vec!["a1", "a2", "a3"], vec![]), vec!["a1"])
    );
    let without_a3 = over_http(true).at(0, |epoch| {
        epoch.retain(|r| r.line.endpoint != Endpoint::JSZ || !is_from(r, "a3"), |_| true);
    });
    assert_eq!(
        reporting_and_silent(stream(&only(&without_a3.open()), "APP", "", "ORDERS")).1,
        ["a3"]
    );
}

fn is_from(reply: &nats_hindsight_tests::recording::Reply, server: &str) -> bool {
    reply.line.source.as_deref().is_some_and(|url| url.contains(&format!("//{server}.")))
}

/// Without names it is unknown which server leads, and which of the listed ones are silent. Missing
/// replicas are only counted.
#[test]
fn without_names_silent_servers_are_only_counted() {
    let recording = over_http(false).at(0, |epoch| epoch.replies.retain(|r| !is_from(r, "a3")));
    let streams = only(&recording.open());
    assert_eq!(counts(&streams), [2, 4, 0, 2, 0]);
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert!(orders.replicas.iter().all(|replica| replica.leads.is_none()));
    assert_eq!(orders.unlisted, 1);
}

/// A part of the streams would look like all of them.
#[test]
fn with_too_many_streams_the_epoch_has_none() {
    let bytes = recorded().to_bytes();
    for (limit, known) in [(7, true), (6, false), (0, false)] {
        let limits = Limits { max_streams: limit, ..Limits::default() };
        let source = Source::Held { name: "crowd".to_owned(), bytes: bytes.clone().into() };
        let intake = open(&[source], &limits, &|_, _| ControlFlow::Continue(())).unwrap();
        let index = &intake.epochs[0];
        let (epoch, problems) = decode::load(index, &|_| true, &decode::DecodeCache::default());
        let streams = super::streams(index);
        assert_eq!(epoch.varz.len(), 3);
        if known {
            assert_eq!((counts(&streams), problems.len()), ([3, 7, 0, 0, 0], 0));
            continue;
        }
        assert_eq!((counts(&streams), streams.beyond), ([0; 5], 7));
        let [problem] = &problems[..] else { panic!("{problems:?}") };
        assert!(problem.kind == "limit" && problem.text.contains("max_streams"), "{problem:?}");
    }
}
