//! Scenarios with things that could be better: idle assets, cost, balance and placement.

use serde_json::{Value, json};

use super::Action::{Api, Assets, Configure, Hang, Leave, Pause, Publish, Read, Strangers};
use super::{Action, Scenario, seconds, step};
use crate::plan::Account;
use crate::servers::V2_14;
use crate::strangers::Stranger;
use crate::system::System;

/// A stream on subjects below its name, with more configuration.
pub(super) fn stream(name: &str, mut config: Value) -> Value {
    config["name"] = json!(name);
    config["subjects"] = json!([format!("{}.>", name.to_lowercase())]);
    config
}

/// A stream and a durable consumer of it with more configuration.
pub(super) fn with_consumer(stream: &Value, name: &str, mut config: Value) -> Action {
    config["durable_name"] = json!(name);
    config["ack_policy"] = json!("explicit");
    Assets(Box::new((stream.clone(), config)))
}

fn configure(name: &str, config: Value) -> Action {
    Configure(Box::new(stream(name, config)))
}

fn clients(server: &str, name: &str, number: usize) -> impl Iterator<Item = Stranger> {
    (1..=number).map(move |n| Stranger::new("APP", server, &format!("{name} {n}")))
}

fn forgotten_assets() -> Vec<Action> {
    let nightly = |n: u32| stream(&format!("nightly-{n}"), json!({ "num_replicas": 3 }));
    let orders = stream("ORDERS", json!({ "num_replicas": 3, "max_msgs": 1000 }));
    let mut all: Vec<Action> = (2..=6).map(|n| Configure(Box::new(nightly(n)))).collect();
    all.extend([
        with_consumer(&nightly(1), "report", json!({})),
        Publish("nightly-1.row", 1000, 20),
        Publish("nightly-2.row", 1000, 50),
        Read("nightly-1", "report", 20),
        with_consumer(
            &orders,
            "mailer",
            json!({ "deliver_subject": "mail.orders", "num_replicas": 1 }),
        ),
    ]);
    all.extend(
        (1..=5).map(|n| with_consumer(&orders, &format!("run-{n}"), json!({ "num_replicas": 1 }))),
    );
    all.extend([
        configure(
            "CACHE",
            json!({ "storage": "memory", "max_bytes": 50 << 20, "placement": { "tags": ["a1"] } }),
        ),
        configure("SPARE", json!({ "max_bytes": 200 << 20, "placement": { "tags": ["a2"] } })),
        Publish("cache.a", 10_000, 30),
        Api(
            "OTHER",
            "STREAM.CREATE.MINE",
            Box::new(stream("MINE", json!({ "max_msgs": 10, "placement": { "tags": ["a1"] } }))),
        ),
    ]);
    all
}

pub(super) fn waste() -> Scenario {
    let mut begin = forgotten_assets();
    begin.push(Strangers("pool", clients("a2", "pool", 12).collect()));
    let orders = || Publish("orders.new", 40, 10);
    Scenario {
        name: "waste",
        about: "Streams, consumers, connections and an account that nobody uses, and reservations that stay empty.",
        system: System::builder()
            .cluster("A", &["a1", "a2", "a3"], V2_14)
            .account(Account::new("APP"))
            .account(Account::new("OTHER"))
            .jetstream(),
        through: "a1",
        accounts: vec!["APP"],
        all_connections: true,
        steps: vec![
            step("everything is set up, and only ORDERS gets messages", begin),
            step("ten seconds later", vec![Pause(seconds(10)), orders()]),
            step("and again", vec![Pause(seconds(10)), orders()]),
        ],
        ..Scenario::default()
    }
}

/// What grows in each step of `growth`: storage, keys, deletes and subscriptions.
fn grow(key: &'static str, subject: &'static str, step: usize) -> Vec<Action> {
    let leak = (0..step * 40).fold(Stranger::new("APP", "a3", "leak"), |client, n| {
        client.answers(&format!("leak.{n}"), "")
    });
    let before =
        ["first", "second", "third", "fourth"].get(step.wrapping_sub(2)).map(|key| Leave(key));
    let now = [
        Strangers(key, vec![leak]),
        Publish("logs.a", 21_500, 10),
        Publish("news", 10, 1),
        Publish(subject, 10, 50),
        Pause(seconds(5)),
    ];
    before.into_iter().chain(now).collect()
}

pub(super) fn growth() -> Scenario {
    let on_a3 = json!({ "tags": ["a3"] });
    let mut first = vec![
        configure("LOGS", json!({ "placement": on_a3, "duplicate_window": 3_600_000_000_000_u64 })),
        configure("KV_sessions", json!({ "placement": on_a3, "max_msgs_per_subject": 1 })),
        configure("AUDIT", json!({ "placement": on_a3, "max_msgs": 10 })),
        Publish("kv_sessions.never", 10, 1),
        Strangers(
            "fans",
            clients("a3", "screen", 20).map(|client| client.ignores("news")).collect(),
        ),
    ];
    first.extend(grow("first", "kv_sessions.a", 1));
    Scenario {
        name: "growth",
        about: "Streams, keys and subscriptions keep growing on one server with a small disk, while its peers are empty.",
        system: System::builder()
            .cluster("A", &["a1", "a2"], V2_14)
            .cluster("A", &["a3"], V2_14)
            .settings("jetstream { store_dir: \"store\", max_mem: 1MB, max_file: 1MB }")
            .jetstream(),
        through: "a1",
        accounts: vec!["APP"],
        steps: vec![
            step("all streams and clients are on a3", first),
            step("they grow", grow("second", "kv_sessions.b", 2)),
            step("and grow", grow("third", "kv_sessions.c", 3)),
            step("a3 has used four fifths of its storage", grow("fourth", "kv_sessions.d", 4)),
        ],
        ..Scenario::default()
    }
}

pub(super) fn far_clients() -> Scenario {
    let orders = stream("ORDERS", json!({ "max_msgs": 10, "placement": { "cluster": "A" } }));
    let traffic = || vec![Publish("orders.new", 50_000, 40), Pause(seconds(5))];
    let deaf = Stranger::new("APP", "a2", "video").ignores("video.>");
    Scenario {
        name: "far-clients",
        about: "The clients in cluster B write to a stream in cluster A, and then a2 hangs.",
        system: System::builder()
            .cluster("A", &["a1", "a2"], V2_14)
            .cluster("B", &["b1", "b2"], V2_14)
            .jetstream(),
        through: "b1",
        accounts: vec!["APP"],
        steps: vec![
            step(
                "twelve clients in B",
                vec![
                    with_consumer(&orders, "billing", json!({})),
                    Strangers("far", clients("b2", "shop", 12).chain([deaf]).collect()),
                ],
            ),
            step("they write 2 MB", traffic()),
            step("and again", traffic()),
            step(
                "a2 hangs while 20 MB are sent to its client",
                vec![Hang("a2"), Publish("video.a", 50_000, 400)],
            ),
        ],
        ..Scenario::default()
    }
}
