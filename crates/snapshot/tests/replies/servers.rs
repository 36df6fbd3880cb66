//! The structs that Hindsight itself reads.

use nats_hindsight_snapshot::wire::{Accountz, BareReply, Connz, Envelope, Leafz, Varz};

use crate::{VERSIONS, is_since, read, read_http, reply};

#[test]
fn the_list_names_every_account() {
    for version in VERSIONS {
        let (_, accountz): (_, Accountz<'_>) = read(version, "ACCOUNTZ");
        let mut names = accountz.accounts;
        names.sort_unstable();
        assert_eq!(names, ["$G", "APP", "OPS", "SYS"], "{version}");
    }
}

#[test]
fn both_ends_report_a_leaf_connection() {
    for version in VERSIONS {
        let (server, leafz): (_, Leafz<'_>) = read(version, "LEAFZ");
        assert_eq!(leafz.leafs.len(), 1, "{version}");
        let leaf = &leafz.leafs[0];
        assert_eq!((leaf.name.as_deref(), leaf.account.as_deref()), (Some("leaf1"), Some("APP")));
        assert_eq!((leaf.is_spoke, leaf.ip.as_deref()), (Some(false), Some("127.0.0.1")));
        assert!(leaf.rtt.as_deref().unwrap().ends_with('s'), "{version}");
        assert!(leaf.subscriptions > Some(0), "{version}");
        assert_eq!(leaf.compression.as_deref(), Some("s2_uncompressed"), "{version}");
        let spoke: Leafz<'_> = read_http(version, "LEAFZ_LEAF");
        assert_eq!((spoke.leafs.len(), spoke.leafs[0].is_spoke), (1, Some(true)), "{version}");
        assert_eq!(spoke.leafs[0].name, server.name, "{version}");
    }
}

#[test]
fn an_unexpected_value_affects_one_field_and_an_unknown_field_none() {
    let text = r#"{"leafs":[{"name":"a","rtt":[{}],"subscriptions":"many","new":[[]]}],"new":1}"#;
    let leafz: Leafz<'_> = serde_json::from_str(text).unwrap();
    let [leaf] = &leafz.leafs[..] else { panic!("{leafz:?}") };
    assert_eq!((leaf.name.as_deref(), &leaf.rtt, leaf.subscriptions), (Some("a"), &None, None));
}

#[test]
fn an_error_is_in_the_envelope() {
    let errors = [
        ("CONNZ_ERROR", 500, "account filtering"),
        ("ACCOUNTZ_DETAIL_UNKNOWN", 500, "NOBODY"),
        ("JSZ_BAD_REQUEST", 400, "JSON"),
    ];
    for version in VERSIONS {
        for (name, code, text) in errors {
            let envelope: Envelope<'_> = serde_json::from_str(reply(version, name)).unwrap();
            assert!(envelope.data.is_none() && envelope.server.is_some(), "{version} {name}");
            let error = envelope.error.unwrap();
            assert_eq!(error.code, Some(code), "{version} {name}");
            assert!(error.description.unwrap().contains(text), "{version} {name}");
        }
    }
}

#[test]
fn connections_are_listed_and_varz_shows_jetstream() {
    for version in VERSIONS {
        let (_, connz): (_, Connz<'_>) = read(version, "CONNZ");
        assert!(connz.connections.len() >= 3, "{version}");
        let (server, varz): (_, Varz<'_>) = read(version, "VARZ");
        assert!(varz.jetstream && server.jetstream == Some(true), "{version}");
    }
}

/// The collector relies on this when it checks which server is behind a monitoring URL.
#[test]
fn subsz_over_http_names_its_server_from_2_12_on() {
    for version in VERSIONS {
        let reply: BareReply<'_> = read_http(version, "SUBSZ");
        assert_eq!(reply.server_id.is_some(), is_since(version, "2.12.8"), "{version}");
    }
}
