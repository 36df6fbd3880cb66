//! Our own recording of a cluster with streams.

use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::{JoinCache, View, decode};
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use nats_hindsight_tests::recording::Recording;

use super::{counts, fixtures, held, leading, listed, only, reporting_and_silent, stream, streams};

#[test]
fn each_epoch_has_its_streams() {
    let intake = Recording::fixture("jetstream").open();
    let streams: Vec<_> = intake.epochs.iter().map(streams).collect();
    assert!(streams.iter().all(|streams| streams.doubts.is_empty()), "{streams:#?}");
    let all: Vec<[u64; 5]> = streams.iter().map(|streams| counts(streams)).collect();
    assert_eq!(all, [[0; 5], [3, 7, 0, 0, 0], [3, 7, 0, 0, 0], [3, 7, 0, 0, 0]]);
    for (epoch, leader, seq) in [(1, "a3", 0), (2, "a3", 10), (3, "a1", 10)] {
        let orders = stream(&streams[epoch], "APP", "", "ORDERS");
        assert_eq!(reporting_and_silent(orders), (vec!["a1", "a2", "a3"], vec![]), "epoch {epoch}");
        assert_eq!((leading(orders), orders.last_seq()), (vec![leader], Some((seq, seq))));
        assert_eq!(orders.groups().len(), 1);
        assert!(orders.replicas.iter().all(|replica| replica.reports == 1));
    }
    // A restarted server is another process with the same replica.
    let a3 = |epoch: usize| &stream(&streams[epoch], "APP", "", "ORDERS").replicas[2].server;
    assert_eq!((a3(1), a3(1) == a3(3)), (a3(2), false));
    let cache = stream(&streams[3], "APP", "", "CACHE");
    assert_eq!((reporting_and_silent(cache), leading(cache)), ((vec!["a3"], vec![]), vec!["a3"]));
}

/// The leader's view of its followers is kept unchanged.
#[test]
fn the_leader_reports_the_state_of_its_followers() {
    let intake = Recording::epoch("jetstream", 3).open();
    let streams = streams(&intake.epochs[0]);
    let orders = stream(&streams, "APP", "", "ORDERS");
    let leader = orders.replicas.iter().find(|replica| replica.leads == Some(true)).unwrap();
    let report = leader.report();
    let seen: Vec<_> = report.members.iter().map(|m| (m.name.as_str(), m.current, m.lag)).collect();
    assert_eq!(seen, [("a2", Some(true), None), ("a3", Some(false), Some(13))]);
}

/// Numbers of reported streams and of their replies.
fn reports(epoch: &Epoch) -> [usize; 2] {
    [epoch.jsz.iter().map(|record| usize::try_from(record.streams).unwrap()).sum(), epoch.jsz.len()]
}

/// For a check that does not declare JSZ, no streams are joined or read.
#[test]
fn without_jsz_there_are_no_streams() {
    let intake = Recording::epoch("jetstream", 3).open();
    let without = Endpoints::ALL.without(Endpoints::of(&[Endpoint::JSZ]));
    let declares = |endpoint: &Endpoint| without.contains(endpoint);
    let (epoch, _) = decode::load(&intake.epochs[0], &|_| true, &decode::DecodeCache::default());
    assert_eq!(reports(&epoch), [7, 3]);
    let joined = JoinCache::default();
    assert_eq!(counts(&View::new(&epoch, without, &joined).streams()), [0; 5]);
    assert_eq!(counts(&View::new(&epoch, Endpoints::ALL, &joined).streams()), [3, 7, 0, 0, 0]);
    let (epoch, _) = decode::load(&intake.epochs[0], &declares, &decode::DecodeCache::default());
    assert_eq!(reports(&epoch), [0, 0]);
}

/// A single JSZ reply, saved from a monitoring port. It has the server's id but no name, so the
/// leader and the silent replicas are unknown.
#[test]
fn one_saved_reply_has_one_replica_of_each_stream() {
    let mut versions = 0;
    for folder in listed(&fixtures().join("replies")) {
        let packed = std::fs::read(folder.join("http/JSZ.json.zst")).unwrap();
        let bytes = zstd::decode_all(&packed[..]).unwrap();
        let streams = only(&held(bytes));
        assert_eq!(counts(&streams), [6, 6, 2, 0, 0], "{}", folder.display());
        let orders = stream(&streams, "APP", "", "ORDERS");
        let [replica] = &orders.replicas[..] else { panic!("{orders:?}") };
        // The reply has no name, but only a leader lists all members except itself.
        assert_eq!(
            (replica.name.as_deref(), replica.leads, orders.unlisted),
            (Some("a1"), Some(true), 0)
        );
        assert_eq!(
            (replica.report().leader.as_deref(), replica.report().members.len()),
            (Some("a1"), 2)
        );
        assert_eq!(stream(&streams, "OPS", "", "EVENTS").last_seq(), Some((1, 1)));
        versions += 1;
    }
    assert_eq!(versions, 6);
}
