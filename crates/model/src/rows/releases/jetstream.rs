//! JSZ and RAFTZ from a leader, from a follower, and from a server without a quorum.

use super::{VERSIONS, is_since, only, rows};
use crate::rows::TableKind::{
    Accounts, Consumers, JetStream, MetaPeers, PriorityGroups, RaftGroups, RaftPeers, Sources,
    StreamPeers, Streams,
};

#[test]
fn an_unlimited_account_reserves_the_largest_number() {
    let unlimited = format!("APP {0} {0}", u64::MAX);
    for version in VERSIONS {
        let accounts = rows(version, "JSZ", Accounts, "ID MAX_MEMORY MAX_STORAGE");
        assert_eq!(accounts, [&unlimited, "OPS 8388608 33554432"], "{version}");
    }
}

#[test]
fn the_leader_reports_state_and_configuration_of_its_streams() {
    for version in VERSIONS {
        let of = |stream, names| only(stream, rows(version, "JSZ", Streams, names));
        let state = "NAME LEADER MESSAGES BYTES FIRST_SEQ LAST_SEQ SUBJECT_COUNT";
        assert_eq!(of("ORDERS", state), ["a1 19 874 1 20 5"], "{version}");
        let limits = "NAME REPLICAS MAX_MSGS MAX_MSG_SIZE MAX_AGE COMPRESSION";
        assert_eq!(of("ORDERS", limits), ["3 1000 -1 3600000000000 s2"], "{version}");
        let queue = "NAME RETENTION STORAGE DISCARD MAX_MSGS MAX_AGE";
        assert_eq!(of("JOBS", queue), ["workqueue memory new -1 0"], "{version}");
        let followers = rows(version, "JSZ", StreamPeers, "streams.NAME NAME CURRENT OFFLINE");
        assert_eq!(only("ORDERS", followers), ["a2 true -", "a3 true -"], "{version}");
    }
}

#[test]
fn a_stream_with_one_replica_has_a_group_name_only_outside_its_cluster_block() {
    for version in VERSIONS {
        let groups = only("JOBS", rows(version, "JSZ", Streams, "NAME GROUP RAFT_GROUP"));
        assert!(groups[0].starts_with("- S-R1"), "{version}: {groups:?}");
    }
}

#[test]
fn consumers_report_their_progress() {
    for version in VERSIONS {
        let of = |consumer, names| only(consumer, rows(version, "JSZ", Consumers, names));
        // 0 replicas are as many as the stream has.
        let progress = "NAME DELIVERED ACKED ACK_PENDING MAX_ACK_PENDING REPLICAS";
        assert_eq!(of("billing", progress), ["6 4 2 100 0"], "{version}");
        // Consumed messages are gone from a work queue, so it begins after the last delivered one.
        assert_eq!(of("worker", "NAME PENDING DELIVERED_SEQ"), ["7 3"], "{version}");
        assert_eq!(of("audit", "NAME PUSH_BOUND MAX_ACK_PENDING"), ["true -"], "{version}");
    }
}

#[test]
fn priority_groups_exist_from_2_11_on() {
    for version in VERSIONS {
        let groups = rows(version, "JSZ", PriorityGroups, "consumers.PRIORITY NAME PINNED");
        let expected = is_since(version, "2.11.11").then_some("pinned_client jobs -");
        assert_eq!(groups, expected.as_slice(), "{version}");
    }
}

#[test]
fn mirrors_and_sources_report_their_lag() {
    for version in VERSIONS {
        let mirrors = rows(version, "JSZ", Streams, "NAME MIRROR MIRROR_LAG MIRROR_ERROR");
        assert_eq!(only("ORDERS_COPY", mirrors), ["ORDERS 0 -"], "{version}");
        let sources = rows(version, "JSZ", Sources, "streams.NAME NAME LAG");
        assert_eq!(sources, ["GATHERED KV_settings 0", "GATHERED ORDERS 0"], "{version}");
    }
}

#[test]
fn a_follower_knows_only_the_state_of_the_leader() {
    for version in VERSIONS {
        let of = |table, names| rows(version, "JSZ_FOLLOWER", table, names);
        assert_eq!(of(Streams, "NAME LEADER LEADER_SINCE"), ["ORDERS a1 -"], "{version}");
        // The group is healthy, although this looks as if the other follower were down.
        assert_eq!(of(StreamPeers, "NAME CURRENT"), ["a1 true", "a3 false"], "{version}");
        // Older followers report a lag that does not exist.
        let lags = of(StreamPeers, "LAG").iter().any(|lag| lag != "-");
        assert_eq!(lags, !is_since(version, "2.12.8"), "{version}");
    }
}

#[test]
fn the_leader_sees_a_follower_go_offline() {
    for version in VERSIONS {
        let peers = rows(version, "JSZ_ONE_DOWN", StreamPeers, "streams.NAME NAME OFFLINE");
        assert_eq!(only("ORDERS", peers), ["a2 -", "a3 true"], "{version}");
    }
}

#[test]
fn without_a_quorum_there_is_no_leader_and_the_server_lists_itself() {
    for version in VERSIONS {
        let of = |table, names| rows(version, "JSZ_QUORUM_LOST", table, names);
        assert_eq!(only("ORDERS", of(Streams, "NAME LEADER MESSAGES")), ["- 19"], "{version}");
        assert_eq!(only("JOBS", of(Streams, "NAME LEADER")), ["a1"], "{version}");
        let members = ["a1 -", "a2 true", "a3 true"];
        assert_eq!(only("ORDERS", of(StreamPeers, "streams.NAME NAME OFFLINE")), members);
        assert_eq!(of(JetStream, "META_LEADER META_SIZE"), ["- 5"], "{version}");
        // Only 2.15 lists the members of a meta group without a leader.
        let mut listed = of(MetaPeers, "NAME OFFLINE");
        listed.retain(|peer| peer.starts_with('a'));
        let expected = if is_since(version, "2.15.1") { &members[..] } else { &[] };
        assert_eq!(listed, expected, "{version}");
    }
}

#[test]
fn followers_list_the_members_of_the_meta_group_only_from_2_15_on() {
    for version in VERSIONS {
        assert_eq!(rows(version, "JSZ_META_LEADER", MetaPeers, "OFFLINE"), ["-"; 4], "{version}");
        for (reply, server) in [("JSZ", "a1"), ("JSZ_FOLLOWER", "a2")] {
            let expected: &[&str] = if rows(version, reply, JetStream, "META_LEADER") == [server] {
                &["true"; 4]
            } else if is_since(version, "2.15.1") {
                &["false", "false", "false", "true"]
            } else {
                &[]
            };
            assert_eq!(rows(version, reply, MetaPeers, "CURRENT"), expected, "{version} {reply}");
        }
    }
}

#[test]
fn pages_are_by_account_and_have_the_totals_of_the_server() {
    for version in VERSIONS {
        let streams = rows(version, "JSZ_PAGE", Streams, "accounts.ID NAME");
        assert_eq!(streams, ["OPS EVENTS"], "{version}");
        assert_eq!(rows(version, "JSZ_PAGE", JetStream, "STREAMS"), ["6"], "{version}");
    }
}

#[test]
fn jsz_is_the_same_over_http_and_a_leaf_server_has_a_domain() {
    for version in VERSIONS {
        let of = |reply| rows(version, reply, Consumers, "streams.RAFT_GROUP NAME");
        assert!(!of("JSZ").is_empty() && of("JSZ") == of("http/JSZ"), "{version}");
        let leaf = rows(version, "http/JSZ_LEAF", JetStream, "DOMAIN META_SIZE STREAMS");
        assert_eq!(leaf, ["edge - 0"], "{version}");
    }
}

#[test]
fn raftz_covers_one_account_and_only_its_replicated_groups() {
    // 2.10.25 has RAFTZ over HTTP only.
    let both = |version| [(version, "http/"), (version, "")];
    for (version, via) in VERSIONS.into_iter().flat_map(both).filter(|at| *at != ("2.10.25", "")) {
        let names = "raft-accounts.ACCOUNT GROUP SIZE QUORUM";
        let meta = rows(version, &format!("{via}RAFTZ"), RaftGroups, names);
        assert_eq!(meta, ["SYS _meta_ 5 3"], "{version} {via}");
        let reply = format!("{via}RAFTZ_ACCOUNT");
        let mut groups = rows(version, "JSZ", Consumers, "GROUP");
        groups.extend(rows(version, "JSZ", Streams, "RAFT_GROUP"));
        groups.retain(|group| group.contains("-R3"));
        assert_eq!(rows(version, &reply, RaftGroups, "GROUP"), groups, "{version} {via}");
        let peers = rows(version, &reply, RaftPeers, "raft-groups.GROUP MEMBER");
        assert_eq!(only(&groups[3], peers), ["a2", "a3"], "{version} {via}");
    }
    for version in &VERSIONS[1..] {
        assert!(rows(version, "RAFTZ_OTHER_ACCOUNT", RaftGroups, "GROUP").is_empty(), "{version}");
    }
}
