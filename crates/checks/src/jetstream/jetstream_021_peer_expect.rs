//! `JETSTREAM_021`: the number of replicas of a stream differs from its peer-expect threshold.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::count::differs;
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Judged, ON_STREAMS, Outcome, Seen, member_count, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_021",
    slug: "peer-expect",
    title: "the number of replicas of a stream differs from its peer-expect threshold",
    severity: Severity::Critical,
    category: "Health",
    scan: scan::<Watched<PeerExpect>>().finds(Trouble::ReplicaCount).marks("replicas"),
    page: include_str!("jetstream_021_peer_expect.md"),
    ..ON_STREAMS
};

struct PeerExpect;

impl Watch for PeerExpect {
    type Of = Stream;
    type Past = ();
    const KEY: &'static Key = &monitor::PEERS;
    const COLUMNS: &'static [&'static Declared] =
        &[stream::METADATA.declared(), StreamPeer::NAME.declared()];

    fn judge(stream: &Seen<'_, Stream>, expected: u64, (): &mut (), at: &Judging<'_>) -> Judged {
        let count = member_count(&stream.row()?)?;
        at.measure(stream.subject(), Self::KEY.reading("replicas", count, expected));
        if count == expected {
            return Ok(Outcome::Ok);
        }
        let bad = differs(("replica", "replicas"), count, (Self::KEY, expected));
        // During a move, the old and the new peers are all members. `OPT_SYS_026` reports one that is stuck.
        let is_moving = count > expected
            && stream.get(stream::REPLICAS).is_ok_and(|replicas| replicas == expected);
        if is_moving { bad.milder().into() } else { bad.into() }
    }
}
