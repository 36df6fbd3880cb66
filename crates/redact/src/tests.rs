//! What pseudonyms keep of their originals, and that the final comparison can fail.

use std::net::Ipv4Addr;

use nats_hindsight_model::names::{UNKNOWN_PEER, is_id, peer_id};
use nats_hindsight_model::rows::Holds;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Redaction as _;
use nats_hindsight_snapshot::wire::{self, fields_of};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use crate::naming::Naming;
use crate::verify::{Format, Originals};
use crate::{Key, Map, Redactor};

fn redactor() -> Redactor {
    Redactor::new(Key::new(b"a key for the tests").unwrap())
}

fn restored(redactor: &Redactor, text: &str) -> String {
    let map = Map::new(&redactor.key, redactor.learned().originals.clone());
    Map::from_json(map.to_json().as_bytes()).unwrap().restorer(str::to_owned).unwrap().text(text)
}

/// Later releases have to give the same pseudonyms, or stored maps would not fit new copies.
#[test]
fn a_key_decides_the_pseudonyms() {
    assert_eq!(redactor().name("KV_orders-7"), "KV_mtjmhjwmtk-7");
    assert_ne!(Redactor::new(Key::random().unwrap().0).name("orders"), redactor().name("orders"));
}

#[test]
fn names_keep_their_relations() {
    let it = redactor();
    let [orders, eu] = ["orders", "eu"].map(|word| it.name(word));
    assert_eq!(it.name("$KV.orders.>"), format!("$KV.{orders}.>"));
    assert_eq!(it.name("orders.*.eu-12"), format!("{orders}.*.{eu}-12"));
    assert_eq!(it.name("$SRV.PING.API"), format!("$SRV.PING.{}", it.name("API")));
    assert!(is_id(&it.name("xkYq8bIcJZ0Hmf0f9jnpQe")) && !is_id(&orders));
    for (name, number) in [("ip-10-0-3-17", "-17"), ("tenant.42", ".42"), ("user-4711", "-4711")] {
        assert!(!it.name(name).ends_with(number), "{name}");
    }
}

#[test]
fn the_id_of_a_peer_follows_its_name() {
    let it = redactor();
    let unknown = |name: &str| [UNKNOWN_PEER[0], &peer_id(name), UNKNOWN_PEER[1]].concat();
    it.name(&unknown("a1"));
    let name = it.name("a1");
    assert!(it.has_learned_peers());
    assert_eq!(it.name(&unknown("a1")), unknown(&name));
    assert!(!it.has_learned_peers());
}

#[test]
fn a_message_keeps_only_fixed_words_and_counts() {
    let it = redactor();
    let text = "JetStream stream 'APP > store' is not current: 12 behind acme at 10.1.2.3:4222";
    let [app, store, acme] = ["APP", "store", "acme"].map(|word| it.name(word));
    let address = it.text(Holds::Address, "10.1.2.3");
    let wanted = format!(
        "JetStream stream '{app} > {store}' is not current: 12 behind {acme} at {address}:4222"
    );
    assert_eq!(it.text(Holds::Message, text), wanted);
    assert_eq!(restored(&it, &wanted), text);
}

#[test]
fn a_message_keeps_a_round_limit_but_no_other_long_number() {
    let it = redactor();
    let text = "MaxPending of 67108864 Exceeded";
    assert_eq!(it.text(Holds::Message, text), text);
    assert_eq!(it.text(Holds::Message, "10000000"), "10000000");
    assert_ne!(it.text(Holds::Message, "67108865"), "67108865");
}

#[test]
fn only_declared_fields_of_the_declared_type_leave() {
    let varz = r#"{"version":"2.14.6","cpu":"acme","start":"acme","host":4711,"tags":["acme"],"cluster":{"urls":["acme"]}}"#;
    let body = redactor().body(&Endpoint::VARZ, Some("http://h"), Some(varz));
    assert_eq!(
        body.json().unwrap().get(),
        r#"{"version":"2.14.6","cpu":"?","start":"?","host":0,"cluster":{}}"#
    );
}

/// Otherwise a copy would silently lack a field that the census or the roster reads.
#[test]
fn every_field_that_a_struct_of_the_model_reads_is_declared() {
    let read: [(&str, &[&str]); 11] = [
        ("VARZ.server", fields_of::<wire::ServerIdentity<'_>>()),
        ("VARZ.error", fields_of::<wire::ApiError<'_>>()),
        ("VARZ.data", fields_of::<wire::BareReply<'_>>()),
        ("VARZ.data", fields_of::<wire::Varz<'_>>()),
        ("STATSZ.statsz", fields_of::<wire::Statsz<'_>>()),
        ("ROUTEZ.data.routes[]", fields_of::<wire::Peer<'_>>()),
        ("ACCOUNTZ.data", fields_of::<wire::Accountz<'_>>()),
        ("CONNZ.data", fields_of::<wire::Connz<'_>>()),
        ("CONNZ_CLOSED.data.connections[]", fields_of::<wire::Connection<'_>>()),
        ("SRV_STATS", fields_of::<wire::ServiceOutline<'_>>()),
        ("SRV_STATS.endpoints[]", fields_of::<wire::ServiceEndpoint<'_>>()),
    ];
    let allowed = crate::allowed();
    let is_declared = |path: &String| {
        let mut below = allowed.iter().filter_map(|(it, _)| it.strip_prefix(path.as_str()));
        below.any(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let paths =
        read.iter().flat_map(|(at, fields)| fields.iter().map(move |it| format!("{at}.{it}")));
    assert_eq!(paths.filter(|path| !is_declared(path)).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn no_log_takes_the_place_of_a_folder() {
    let paths = Naming::Pseudonyms(&redactor()).log_paths(&["dump", "dump, entry nats-0"]);
    assert!(!paths[1].starts_with(&paths[0]), "{paths:?}");
}

#[test]
fn the_comparison_finds_whole_values_and_substrings() {
    let it = redactor();
    let pseudonyms = ["qz1", "payments-eu", "connection"].map(|name| it.name(name));
    it.text(Holds::Address, "10.1.2.3:4222");
    it.text(Holds::Address, "8.8.8.8:53");
    let words = it.learned().originals.clone();
    let originals = Originals::of(&it, &words).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    let found = |text: &str| {
        std::fs::write(file.path(), format!("{{\"name\":\"{text}\"}}\n")).unwrap();
        originals.in_file(file.path(), Format::Json).unwrap().map(|hit| hit.original)
    };
    for (text, original) in [
        ("qz1", "qz1"),
        ("xpaymentsx", "payments"),
        ("at 10.1.2.3:1", "10.1.2.3"),
        ("8.8.8.8:53", "8.8.8.8"),
    ] {
        assert_eq!(found(text).as_deref(), Some(original));
    }
    for text in [&pseudonyms[1], "maximum connections exceeded", "10.1.2.34"] {
        assert_eq!(found(text), None, "{text}");
    }
}

#[test]
fn the_id_of_a_connection_is_no_leak_of_an_equal_number() {
    let it = redactor();
    it.name("orders.31415926");
    let words = it.learned().originals.clone();
    let originals = Originals::of(&it, &words).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    let found = |line: &str| {
        std::fs::write(file.path(), line).unwrap();
        originals.in_file(file.path(), Format::Log).unwrap().map(|hit| hit.original)
    };
    assert_eq!(found("[ERR] 10.0.0.1:1 - cid:31415926 - Publish Violation\n"), None);
    let leaked = found("[ERR] 10.0.0.1:1 - cid:31415926 - Subject \"x.31415926\"\n");
    assert_eq!(leaked.as_deref(), Some("31415926"));
}

#[test]
fn a_hit_names_its_field_or_its_line() {
    let it = redactor();
    it.name("acme");
    let words = it.learned().originals.clone();
    let originals = Originals::of(&it, &words).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    for (format, text, place) in [
        (
            Format::Json,
            r#"{"endpoint":"CONNZ","body":{"lang":"acme"}}"#,
            "the field `lang` of CONNZ",
        ),
        (Format::Log, "[INF] Name: acme", "the line `[INF] Name: acme`"),
        (
            Format::Note,
            r#""Server `acme` returned an error.""#,
            "the text `Server `acme` returned an error.`",
        ),
    ] {
        std::fs::write(file.path(), text).unwrap();
        assert_eq!(originals.in_file(file.path(), format).unwrap().unwrap().place, place);
    }
}

#[test]
fn the_words_around_a_number_say_whether_it_is_a_name() {
    let it = redactor();
    for text in [
        "200 chunks of 48123456 total bytes.",
        "commit 123456789 != applied 123456700",
        "index out of range [5] with length 3",
        "old=[REDACTED], token \"[REDACTED]\"",
    ] {
        assert_eq!(it.message(text), text);
    }
    for text in ["lookup Stream 5550123: timeout", "old=5550123,", "stream 5550123 messages"] {
        assert_eq!(it.message(text), text.replace("5550123", &it.name("5550123")));
    }
    assert_eq!(
        it.error("no 4711 after 5s (10059)"),
        format!("no {} after 5s (10059)", it.name("4711"))
    );
}

#[test]
fn a_shortened_id_comes_back() {
    let it = redactor();
    let id = it.name("NAPH2IVEOD7TE2U6KEHGAJWMTH2UY6LAYKLX6D7NHQR3KMO4A22BEU62");
    let text = format!("{} ({}…{}), NAAA…AAAA", it.name("a1"), &id[..4], &id[52..]);
    assert_eq!(restored(&it, &text), "a1 (NAPH…EU62), NAAA…AAAA");
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(7), failure_persistence: None, ..Config::default() })]

    #[test]
    fn any_name_comes_back(name in "[a-cA-C0-9é*>$_. -]{0,24}") {
        let it = redactor();
        prop_assert_eq!(restored(&it, &it.name(&name)), name);
    }

    #[test]
    fn no_text_breaks_a_rule_or_the_comparison(text in "(\\PC|[ '\":.=/>(-]|[0-9]){0,40}") {
        let it = redactor();
        for holds in [Holds::Name, Holds::Address, Holds::User, Holds::Peer, Holds::Version, Holds::Jwt, Holds::Message] {
            it.text(holds, &text);
        }
        it.system(&text);
        it.sentence(&format!("These streams are offline: {text}. `nats server report jetstream` shows more."));
        restored(&it, &format!("{text}…{text}"));
        Naming::Pseudonyms(&it).log_paths(&[&text]);
        let words = it.learned().originals.clone();
        prop_assert_eq!(Originals::of(&it, &words).unwrap().in_pseudonyms(), None);
    }

    #[test]
    fn an_address_keeps_its_class_and_its_network(first in prop::sample::select(vec![8_u8, 10, 100, 172, 192]), rest: [u8; 4]) {
        let it = redactor();
        let [a, b] = [rest[2], rest[3]].map(|host| Ipv4Addr::new(first, rest[0], rest[1], host));
        let [x, y] = [a, b].map(|address| it.text(Holds::Address, &address.to_string()).parse::<Ipv4Addr>().unwrap());
        prop_assert!(x != a && x.is_private() == a.is_private() && !x.is_loopback());
        prop_assert_eq!((x.to_bits() ^ y.to_bits()).leading_zeros(), (a.to_bits() ^ b.to_bits()).leading_zeros());
    }
}
