//! Scenarios in which work backs up: in consumers, in Raft groups and on routes.

use serde_json::json;

use super::Action::{Api, Configure, Hang, Kill, Leave, Pause, Publish, Read, Strangers, Take};
use super::waste::{stream, with_consumer};
use super::{Scenario, seconds, step};
use crate::servers::V2_14;
use crate::strangers::Stranger;
use crate::system::System;

const SECOND_NS: u64 = 1_000_000_000;

pub(super) fn failing_workers() -> Scenario {
    let orders = stream("ORDERS", json!({ "num_replicas": 3, "max_msgs": 1000 }));
    let jobs = stream(
        "JOBS",
        json!({ "num_replicas": 3, "retention": "workqueue", "discard": "new", "max_msgs": 100 }),
    );
    let pull = json!({ "batch": 1, "expires": 3600 * SECOND_NS }).to_string();
    let worker =
        Stranger::new("APP", "a1", "worker").asks("$JS.API.CONSUMER.MSG.NEXT.ORDERS.mailer", &pull);
    let begin = vec![
        with_consumer(&orders, "retries", json!({ "ack_wait": SECOND_NS })),
        with_consumer(&orders, "poisoned", json!({ "ack_wait": 600 * SECOND_NS })),
        with_consumer(&orders, "mailer", json!({})),
        with_consumer(&jobs, "workers", json!({ "ack_wait": SECOND_NS, "max_deliver": 1 })),
        Strangers("worker", vec![worker]),
    ];
    let fail = vec![
        Leave("worker"),
        Publish("orders.new", 40, 200),
        Publish("jobs.new", 40, 10),
        Take("JOBS", "workers", 10),
        Take("ORDERS", "retries", 60),
        Take("ORDERS", "poisoned", 1),
        Read("ORDERS", "poisoned", 120),
        Pause(seconds(5)),
        Take("ORDERS", "retries", 60),
    ];
    let go_on = vec![
        Publish("orders.new", 40, 100),
        Publish("jobs.new", 40, 1),
        Read("JOBS", "workers", 1),
        Read("ORDERS", "poisoned", 20),
        Pause(seconds(10)),
    ];
    Scenario {
        name: "failing-workers",
        about: "One consumer redelivers, one has a message that is never acknowledged, one gives up on jobs, and one loses its worker.",
        system: System::builder().cluster("A", &["a1", "a2", "a3"], V2_14).jetstream(),
        through: "a1",
        accounts: vec!["APP"],
        steps: vec![
            step("a worker waits for mailer", begin),
            step("it left, and the other clients fail", fail),
            step("more messages arrive", go_on),
        ],
        ..Scenario::default()
    }
}

pub(super) fn raft_backlog() -> Scenario {
    let orders = |tag: &str| {
        stream(
            "ORDERS",
            json!({ "num_replicas": 2, "max_msgs": 100_000, "placement": { "tags": [tag] } }),
        )
    };
    let slow =
        "jetstream { store_dir: \"store\", max_mem: 64MB, max_file: 256MB, sync_interval: always }";
    let (old, new) = (format!("{slow}\nserver_tags: [old]"), "server_tags: [new]");
    let deaf = Stranger::new("APP", "a4", "video").ignores("video.>");
    let burst = || vec![Pause(seconds(3)), Publish("orders.new", 100, 30_000)];
    Scenario {
        name: "raft-backlog",
        about: "A stream on disks that sync each write gets bursts. It is moved while one of its new servers hangs, and then loses an old one.",
        system: System::builder()
            .cluster("A", &["a1"], V2_14)
            .cluster("A", &["a2"], V2_14)
            .settings(&old)
            .cluster("A", &["a3"], V2_14)
            .settings(&old)
            .cluster("A", &["a4"], V2_14)
            .settings(new)
            .cluster("A", &["a5"], V2_14)
            .settings(new)
            .jetstream(),
        through: "a1",
        accounts: vec!["APP"],
        steps: vec![
            step(
                "ORDERS is on a2 and a3",
                vec![Configure(Box::new(orders("old"))), Strangers("video", vec![deaf])],
            ),
            step("a burst", burst()),
            step("another one", burst()),
            step(
                "a4 hangs while 20 MB are sent to its client, and ORDERS is moved there",
                vec![
                    Pause(seconds(15)),
                    Hang("a4"),
                    Api("APP", "STREAM.UPDATE.ORDERS", Box::new(orders("new"))),
                    Publish("video.a", 50_000, 400),
                ],
            ),
            step("the move is stuck", vec![Pause(seconds(5))]),
            step("a2 was killed", vec![Kill("a2"), Pause(seconds(25))]),
            step("ORDERS has no leader", vec![Pause(seconds(16))]),
        ],
        ..Scenario::default()
    }
}
