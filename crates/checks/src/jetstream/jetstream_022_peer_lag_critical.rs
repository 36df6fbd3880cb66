//! `JETSTREAM_022`: a stream replica lags by more than its peer-lag-critical threshold.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};
use serde_json::json;

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::late::Late;
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Judged, ON_STREAMS, Seen, scan};
use crate::report::Severity;
use crate::verdict::Judging;
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_022",
    slug: "peer-lag-critical",
    title: "a stream replica lags by more than its peer-lag-critical threshold",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<Watched<PeerLag>>().finds(Trouble::ReplicaLag).marks("replicas"),
    page: include_str!("jetstream_022_peer_lag_critical.md"),
    ..ON_STREAMS
};

struct PeerLag;

impl Watch for PeerLag {
    type Of = Stream;
    type Past = ();
    const KEY: &'static Key = &monitor::PEER_LAG;
    const COLUMNS: &'static [&'static Declared] =
        &[stream::METADATA.declared(), StreamPeer::NAME.declared(), StreamPeer::LAG.declared()];

    fn judge(stream: &Seen<'_, Stream>, most: u64, (): &mut (), at: &Judging<'_>) -> Judged {
        let (mut late, mut highest) = (Vec::new(), 0);
        for peer in stream.row()?.below::<StreamPeer>() {
            // Members that a saved document leaves out come last, and do not hide those that it shows.
            if !late.is_empty() && peer.get(StreamPeer::NAME).is_err() {
                break;
            }
            let lag = peer.get(StreamPeer::LAG)?;
            highest = highest.max(lag);
            if lag > most {
                let server = peer.get(StreamPeer::NAME)?;
                late.push(Late {
                    row: json!({ "server": server, "lag": lag, "allowed": most }),
                    server,
                    by: lag,
                    words: format!("{} behind", quantity(lag, "operation", "operations")),
                    facts: stream.facts(&peer, &[StreamPeer::LAG.declared()]),
                });
            }
        }
        at.measure(stream.subject(), Self::KEY.reading("replica lag in operations", highest, most));
        Late::judge(late, stream, (Severity::Critical, "lagging", &Self::KEY.set_to(most)))
    }
}
