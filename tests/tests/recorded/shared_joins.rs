//! Checks with different endpoints share one join of the streams only if each would make the same by itself.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use nats_hindsight_analyzer::registry;
use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_model::streams::Streams;
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::workers::on_all_cores;

fn described(streams: &Streams) -> Vec<String> {
    let each = streams.streams.iter().map(|(key, stream)| {
        let replicas: Vec<_> = stream
            .replicas
            .iter()
            .map(|it| (&it.server, &it.name, &it.cluster, it.leads))
            .collect();
        format!("{key:?} {replicas:?} {:?} {}", stream.silent, stream.unlisted)
    });
    each.chain([format!("{:?} {}", streams.doubts, streams.beyond)]).collect()
}

#[test]
fn a_shared_join_equals_the_plain_one_in_all_fixtures() {
    let intake =
        open(&[Source::Path(fixtures())], &Limits::default(), &|_, _| ControlFlow::Continue(()))
            .unwrap();
    let declared =
        registry::all().into_iter().map(nats_hindsight_analyzer::check::Check::endpoints);
    let declared: BTreeSet<_> = declared.filter(|it| it.contains(&Endpoint::JSZ)).collect();
    assert!(declared.len() > 3 && intake.epochs.len() > 100);
    on_all_cores(&intake.epochs, |index| {
        let ((epoch, _), joins) =
            (load(index, &|_| true, &DecodeCache::default()), JoinCache::default());
        for endpoints in &declared {
            let view = View::new(&epoch, *endpoints, &joins);
            assert_eq!(
                described(&view.streams()),
                described(&Streams::of(&view, &view.census(), 1)),
                "{:?}",
                index.input()
            );
        }
    });
}
