//! A stream of which no reply tells any more was deleted, or its server is lost.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::times::minutes;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::{Judged, closed, judge_by_all, recorded};

/// When and how it ended that the stream has no limit.
fn end(judged: &Judged) -> Option<(usize, &'static str)> {
    closed(judged.finding("OPT_SYS_001", "APP/ORIGIN"))
}

fn delete(epoch: &mut Epoch, stream: &str) {
    for reply in epoch.replies.iter_mut().filter(|reply| reply.line.endpoint == Endpoint::JSZ) {
        let mut left = 0;
        for account in reply.body["data"]["account_details"].as_array_mut().into_iter().flatten() {
            if let Some(streams) =
                account.get_mut("stream_detail").and_then(|all| all.as_array_mut())
            {
                streams.retain(|one| one["name"] != stream);
                left += streams.len();
            }
        }
        reply.body["data"]["streams"] = left.into();
    }
}

#[test]
fn findings_end_if_its_server_answers_without_it() {
    let mut recording = Recording::epoch("mirrors", 0).repeat(3, minutes(5));
    delete(&mut recording.epochs[2], "ORIGIN");
    assert_eq!(end(&judge_by_all(&recording)), Some((2, "ended")));
}

/// The only server of `ORIGIN` is killed. In the last epoch no peer misses it any more.
#[test]
fn findings_stay_open_while_its_server_is_lost() {
    for fixture in ["mirrors", "mirrors-on-2-10"] {
        assert_eq!(end(recorded(fixture)), None, "{fixture}");
    }
}
