//! Edits of recorded archives for situations that none shows: domains, servers with the same name,
//! streams under a foreign account or without a cluster.

use std::collections::BTreeSet;

use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::streams::Doubt;
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoints;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::{counts, held, kinds_of_doubts, leading, only, reporting_and_silent, stream};
use nats_hindsight_tests::bundles::Archive;

const NEWEST: &str = "healthy/epoch-000.zip";
const OLDEST: &str = "healthy/natscli-v0.1.6/epoch-000.zip";

/// Applies an edit to a stream wherever a document holds it.
fn each_stream(document: &mut Value, name: &str, edit: &dyn Fn(&mut Value)) {
    match document {
        Value::Object(fields) => {
            if fields.get("name").is_some_and(|known| known == name) && fields.contains_key("state")
            {
                edit(document);
                return;
            }
            fields.values_mut().for_each(|value| each_stream(value, name, edit));
        }
        Value::Array(rows) => rows.iter_mut().for_each(|row| each_stream(row, name, edit)),
        _ => {}
    }
}

/// Puts JetStream into a domain, in every configuration in a document.
fn set_domain(document: &mut Value, domain: &str) {
    match document {
        Value::Object(fields) => {
            if fields.contains_key("store_dir") {
                fields.insert("domain".to_owned(), domain.into());
            }
            if fields.contains_key("host") && fields.contains_key("seq") {
                fields.insert("domain".to_owned(), domain.into());
            }
            fields.values_mut().for_each(|value| set_domain(value, domain));
        }
        Value::Array(rows) => rows.iter_mut().for_each(|row| set_domain(row, domain)),
        _ => {}
    }
}

/// An archive in which a3 has its own domain, with a stream of the same name as another one. The
/// gatherer stores both under one account and name, as replicas of one stream.
fn two_domains(path: &str) -> Archive {
    let mut archive = Archive::open(path);
    archive.each("server", "a3", |_, document| {
        set_domain(document, "edge");
        each_stream(document, "ORDERS", &|stream| {
            stream["cluster"] = json!({ "name": "A", "leader": "a3" });
            stream["stream_raft_group"] = "S-R1F-edgeedge".into();
            stream["config"]["num_replicas"] = 1.into();
            stream["state"]["last_seq"] = 7.into();
        });
    });
    for server in ["a1", "a2"] {
        archive.each("server", server, |_, document| {
            each_stream(document, "ORDERS", &|stream| {
                stream["cluster"]["leader"] = "a1".into();
                let other = if server == "a1" { "a2" } else { "a1" };
                stream["cluster"]["replicas"] = json!([{ "name": other, "current": true }]);
                stream["config"]["num_replicas"] = 2.into();
            });
        });
    }
    archive
}

#[test]
fn streams_of_one_name_in_two_domains_stay_apart() {
    for path in [NEWEST, OLDEST] {
        let streams = only(&held(two_domains(path).pack()));
        assert_eq!(counts(&streams), [3, 4, 0, 0, 0], "{path}: {:#?}", streams.streams.keys());
        assert!(streams.doubts.is_empty(), "{path}: {:?}", streams.doubts);
        let (hub, edge) =
            (stream(&streams, "APP", "", "ORDERS"), stream(&streams, "APP", "edge", "ORDERS"));
        assert_eq!(
            (reporting_and_silent(hub), reporting_and_silent(edge)),
            ((vec!["a1", "a2"], vec![]), (vec!["a3"], vec![]))
        );
        assert_eq!((leading(hub), leading(edge)), (vec!["a1"], vec!["a3"]), "{path}");
        assert_eq!(edge.last_seq(), Some((7, 7)));
        assert!(!hub.differs() && hub.last_seq().unwrap().0 > 7, "{path}");
    }
}

/// Gives a3 the name a1 everywhere.
fn same_names(path: &str) -> Archive {
    let mut archive = Archive::open(path);
    for server in ["a1", "a2", "a3"] {
        archive.each("server", server, |_, document| rename(document, "a3", "a1"));
    }
    archive.retag("server", "a3", "a1");
    archive
}

/// Replaces a text where it is a complete value.
fn rename(document: &mut Value, from: &str, to: &str) {
    match document {
        Value::String(text) if text == from => to.clone_into(text),
        Value::Object(fields) => fields.values_mut().for_each(|value| rename(value, from, to)),
        Value::Array(rows) => rows.iter_mut().for_each(|row| rename(row, from, to)),
        _ => {}
    }
}

#[test]
fn files_of_two_servers_with_one_name_are_not_joined() {
    let intake = held(same_names(NEWEST).pack());
    let shared = intake.epochs[0].problems.iter().filter(|p| p.kind == "servers_share_name");
    assert_eq!(shared.count(), 1, "{:#?}", intake.epochs[0].problems);
    let streams = only(&intake);
    let ids = |doubt: &Doubt| match doubt {
        Doubt::SharedName { server, ids, .. } if server == "a1" => Some(ids.len()),
        _ => None,
    };
    let shared: Vec<(usize, u64)> =
        streams.doubts.iter().filter_map(|(doubt, count)| Some((ids(doubt)?, *count))).collect();
    // Each of the two has one file for ORDERS.
    assert_eq!(shared, [(2, 2)], "{:#?}", streams.doubts);
    assert_eq!(
        kinds_of_doubts(&streams).into_iter().collect::<Vec<_>>(),
        ["stream_join_ambiguous"]
    );
    // JSZ identifies both by id, so they are distinguished. It is unknown which one is silent.
    assert_eq!(counts(&streams), [2, 4, 0, 0, 2]);
    let orders = stream(&streams, "APP", "", "ORDERS");
    assert_eq!(reporting_and_silent(orders).0, ["a1", "a1", "a2"]);
    let reports: Vec<u64> = orders.replicas.iter().map(|r| r.reports).collect();
    assert_eq!(reports, [1, 1, 2]);
}

/// If two servers have the name of the leader, neither is reported as leader.
#[test]
fn a_leader_with_the_name_of_two_servers_is_unknown() {
    let mut archive = same_names(NEWEST);
    for server in ["a1", "a2"] {
        archive.each("server", server, |_, document| {
            each_stream(document, "ORDERS", &|stream| stream["cluster"]["leader"] = "a1".into());
        });
    }
    let streams = only(&held(archive.pack()));
    let orders = stream(&streams, "APP", "", "ORDERS");
    let leads: Vec<Option<bool>> = orders.replicas.iter().map(|r| r.leads).collect();
    assert_eq!(leads, [None, None, Some(false)]);
    let led = streams
        .doubts
        .keys()
        .any(|d| matches!(d, Doubt::SharedLeader { ids, .. } if ids.len() == 2));
    assert!(led, "{:#?}", streams.doubts);
}

/// If a server up to 2.10.12 does not know the requested account, it answers for another one.
fn misfiled(path: &str) -> Archive {
    let mut archive = Archive::open(path);
    let stream = archive.stream("ORDERS", "a1");
    archive.add_stream("PAY", ("A", "a1"), &stream);
    archive
}

#[test]
fn a_stream_under_a_foreign_account_is_not_counted_twice() {
    let streams = only(&held(misfiled(NEWEST).pack()));
    assert_eq!(counts(&streams), [2, 4, 0, 0, 1], "{:#?}", streams.streams.keys());
    let doubts: Vec<&Doubt> = streams.doubts.keys().collect();
    let [Doubt::Misfiled { stream, account, reported }] = doubts[..] else { panic!("{doubts:?}") };
    assert_eq!((stream.as_str(), account.as_str()), ("ORDERS", "PAY"));
    assert_eq!(reported.iter().map(SmolStr::as_str).collect::<Vec<_>>(), ["APP"]);
}

/// Without JSZ it is unknown which account is right.
#[test]
fn without_jsz_the_right_account_is_unknown() {
    let streams = only(&held(misfiled(OLDEST).pack()));
    assert_eq!(counts(&streams), [1, 1, 0, 0, 4], "{:#?}", streams.streams.keys());
    let doubts: Vec<(&Doubt, &u64)> = streams.doubts.iter().collect();
    let [(doubt @ Doubt::Accounts { accounts, .. }, 4)] = doubts[..] else { panic!("{doubts:?}") };
    assert_eq!((accounts.len(), doubt.kind()), (2, "stream_join_ambiguous"));
}

/// Another Raft group shows that these are two streams.
#[test]
fn two_accounts_may_have_a_stream_of_one_name() {
    for path in [NEWEST, OLDEST] {
        let mut archive = Archive::open(path);
        let mut other = archive.stream("ORDERS", "a1");
        other["stream_raft_group"] = "S-R1F-another0".into();
        other["cluster"] = json!({ "name": "A", "leader": "a1" });
        other["config"]["num_replicas"] = 1.into();
        archive.add_stream("PAY", ("A", "a1"), &other);
        let streams = only(&held(archive.pack()));
        assert_eq!((counts(&streams), streams.doubts.len()), ([3, 5, 0, 0, 0], 0), "{path}");
        assert_eq!(leading(stream(&streams, "PAY", "", "ORDERS")), ["a1"]);
    }
}

/// Files of streams on a standalone server have an empty cluster tag. The other files of the server
/// say `unclustered`, or, for a leaf node, its own name.
#[test]
fn an_empty_cluster_tag_means_the_only_server_of_that_name() {
    let recorded = Archive::open(NEWEST).stream("ORDERS", "a1");
    let mut bare = recorded;
    bare["cluster"] = json!({ "leader": "solo" });
    bare["config"]["num_replicas"] = 1.into();
    bare.as_object_mut().unwrap().remove("stream_raft_group");
    for (cluster, server_cluster) in [("unclustered", None), ("solo", Some("solo"))] {
        for version in ["natscli-v0.2.0", "natscli-v0.3.1"] {
            let mut archive = Archive::open(&format!("standalone/{version}/epoch-000.zip"));
            archive.retag("cluster", "unclustered", cluster);
            archive.each("server", "solo", |_, document| {
                if document["server"]["id"].is_string() {
                    document["server"]["jetstream"] = true.into();
                    document["server"]["cluster"] = server_cluster.into();
                }
            });
            archive.add_stream("$G", ("", "solo"), &bare);
            let intake = held(archive.pack());
            assert_eq!(intake.epochs[0].problems, [], "{version} {cluster}");
            let streams = only(&intake);
            assert_eq!((counts(&streams), streams.doubts.len()), ([1, 1, 0, 0, 0], 0), "{version}");
            let (key, orders) = streams.streams.first_key_value().unwrap();
            assert_eq!((key.cluster.as_deref(), key.domain.as_deref()), (server_cluster, Some("")));
            assert_eq!(
                (reporting_and_silent(orders).0, leading(orders)),
                (vec!["solo"], vec!["solo"])
            );
            assert!(orders.replicas[0].server.starts_with('N'));
        }
    }
}

/// A file of a stream is the only trace of the server.
#[test]
fn a_server_with_only_one_file_is_not_added() {
    let mut archive = Archive::open(NEWEST);
    let stream = archive.stream("ORDERS", "a1");
    archive.add_stream("APP", ("A", "a9"), &stream);
    let streams = only(&held(archive.pack()));
    assert_eq!(counts(&streams), [2, 4, 0, 0, 1]);
    let doubts: Vec<&Doubt> = streams.doubts.keys().collect();
    let [Doubt::UnknownServer { server }] = doubts[..] else { panic!("{doubts:?}") };
    assert_eq!((server.as_str(), doubts[0].kind()), ("a9", "stream_server_unknown"));
}

/// The server's JSZ still has the stream.
#[test]
fn a_damaged_file_affects_only_itself() {
    let mut archive = Archive::open(NEWEST);
    let path = archive.tagged("stream", "ORDERS").swap_remove(0);
    archive.entries.insert(path, b"{\"name\":".to_vec());
    let intake = held(archive.pack());
    let (_, problems) = load(&intake.epochs[0], &|_| true, &DecodeCache::default());
    assert_eq!(problems.len(), 1, "{problems:?}");
    assert_eq!(counts(&only(&intake)), [2, 4, 0, 0, 0]);
}

#[test]
fn without_copies_only_the_files_of_a_server_without_jsz_are_read() {
    let mut archive = Archive::open(NEWEST);
    archive.remove(|tag| tag("artifact_type") == "jetstream_info" && tag("server") == "a2");
    let intake = held(archive.pack());
    let (epoch, _) = load(&intake.epochs[0], &|_| true, &DecodeCache::default().without_copies());
    let files = epoch.jsz.iter().filter(|record| record.filed);
    let servers: BTreeSet<_> = files.map(|file| file.server.name.as_deref()).collect();
    assert_eq!(servers, BTreeSet::from([Some("a2")]));
    let streams = View::new(&epoch, Endpoints::ALL, &JoinCache::default()).streams();
    assert_eq!([counts(&streams), counts(&only(&intake))], [[2, 4, 0, 0, 0]; 2]);
}

/// A truncated archive has no manifest. The paths of its files still identify them.
#[test]
fn an_archive_without_a_manifest_has_the_same_streams() {
    for path in [NEWEST, OLDEST] {
        let archive = Archive::open(path);
        let whole = only(&held(archive.pack()));
        let streams = only(&held(archive.pack_without_manifest()));
        assert_eq!(
            (counts(&streams), counts(&whole)),
            ([2, 4, 0, 0, 0], [2, 4, 0, 0, 0]),
            "{path}"
        );
    }
}
