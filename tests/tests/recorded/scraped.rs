//! Replays what the live test with a real Prometheus records (`cargo xtask record-metrics`).

use nats_hindsight_testkit::hindsight;
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::scraped::assert_outage;

#[test]
fn a_killed_server_is_an_outage_and_a_stopped_exporter_is_a_gap() {
    assert_outage(&hindsight().unwrap(), &fixtures().join("metrics/recorded-outage"));
}
