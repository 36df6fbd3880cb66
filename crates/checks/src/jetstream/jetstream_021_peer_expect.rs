//! `JETSTREAM_021`: a stream has another number of replicas than its owner expects.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};

use crate::check::Check;
use crate::jetstream::count::differs;
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Judged, ON_STREAMS, Outcome, Seen, member_count, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_021",
    slug: "peer-expect",
    title: "a stream has another number of replicas than its owner expects",
    severity: Severity::Critical,
    category: "Health",
    scan: scan::<Watched<PeerExpect>>(),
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

    fn judge(stream: &Seen<'_, Stream>, expected: u64, (): &mut (), _: &Judging<'_>) -> Judged {
        let count = member_count(&stream.row()?)?;
        if count == expected {
            return Ok(Outcome::Ok);
        }
        let what = if count < expected { "too few replicas" } else { "too many replicas" };
        differs(what, count, expected).into()
    }
}
