//! `CONSUMER_004`: messages that expire all at once.

use nats_hindsight_testkit::{Client, PATIENCE, System, V2_14, wait_until};
use serde_json::{Value, json};

use super::{judge, record_http};

/// Changes `max_age` of a stream. Messages expire when the test lowers it, however slow the machine is.
fn set_max_age(client: &mut Client, name: &str, nanos: u64) {
    let config =
        json!({ "name": name, "subjects": [name], "max_age": nanos, "duplicate_window": nanos });
    client.configure_stream(&config).unwrap();
}

#[test]
fn messages_that_expired_unread_are_missed_and_purged_or_read_ones_are_not() {
    let system = System::builder().standalone("s1", V2_14).jetstream().start().unwrap();
    let mut client = system.client("s1", "APP").unwrap();
    for (name, read) in [("EXPIRED", 1), ("PURGED", 1), ("READ", 51)] {
        set_max_age(&mut client, name, 3_600_000_000_000);
        client.add_consumer(name, &json!({ "durable_name": "c", "ack_policy": "none" })).unwrap();
        for _ in 0..51 {
            client.store(name, "x").unwrap();
        }
        client.pull(name, "c", read).unwrap();
        if name == "PURGED" {
            client.jetstream("STREAM.PURGE.PURGED", &Value::Null).unwrap();
        }
        set_max_age(&mut client, name, 100_000_000);
        wait_until("the stream is empty", PATIENCE, || {
            let info = client.jetstream(&format!("STREAM.INFO.{name}"), &Value::Null).unwrap();
            (info["state"]["messages"] == 0).then_some(()).ok_or_else(|| info["state"].to_string())
        })
        .unwrap();
    }
    let judged = judge(record_http(&system, "s1").path(), &["CONSUMER_004"]);
    assert_eq!(judged.finding("CONSUMER_004", "APP/EXPIRED/c").details["missed"], 50);
    assert_eq!(judged.verdicts("CONSUMER_004", "APP/PURGED/c"), ["ok"]);
    assert_eq!(judged.verdicts("CONSUMER_004", "APP/READ/c"), ["ok"]);
}
