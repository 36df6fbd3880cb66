//! `collect --prometheus` and `analyze` with real servers, real exporters and a real Prometheus.

use nats_hindsight_testkit::hindsight;
use nats_hindsight_testkit::metrics::record_outage;
use nats_hindsight_tests::scraped::assert_outage;

#[test]
#[ignore = "long: three minutes of scrapes, and needs Prometheus"]
fn a_killed_server_is_an_outage_and_a_stopped_exporter_is_a_gap() {
    let (hindsight, folder) = (hindsight().unwrap(), tempfile::tempdir().unwrap());
    record_outage(&hindsight, folder.path()).unwrap();
    assert_outage(&hindsight, folder.path());
}
