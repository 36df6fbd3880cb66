//! `JETSTREAM_023`: a stream replica has not been seen within its peer-seen-critical threshold.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};
use serde_json::json;

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::late::Late;
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Judged, Lead, ON_STREAMS, SILENT_AFTER, Seen, scan};
use crate::report::Severity;
use crate::verdict::Judging;
use crate::words::duration_ms;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_023",
    slug: "peer-seen-critical",
    title: "a stream replica has not been seen within its peer-seen-critical threshold",
    severity: Severity::Critical,
    category: "Consistency",
    thresholds: &[&SILENT_AFTER],
    scan: scan::<Watched<PeerSeen>>().finds(Trouble::ReplicaOffline).marks("replicas"),
    page: include_str!("jetstream_023_peer_seen_critical.md"),
    ..ON_STREAMS
};

struct PeerSeen;

impl Watch for PeerSeen {
    type Of = Stream;
    type Past = Lead;
    const KEY: &'static Key = &monitor::PEER_SEEN;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::METADATA.declared(),
        stream::LEADER.declared(),
        stream::LEADER_SINCE.declared(),
        StreamPeer::NAME.declared(),
        StreamPeer::CURRENT.declared(),
        StreamPeer::OFFLINE.declared(),
        StreamPeer::ACTIVE.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, limit: u64, lead: &mut Lead, at: &Judging<'_>) -> Judged {
        let group = lead.group(stream, at)?;
        let (mut late, mut longest) = (Vec::new(), 0);
        for peer in stream.row()?.below::<StreamPeer>() {
            // Members that a saved document leaves out come last, and do not hide those that it shows.
            if !late.is_empty() && peer.get(StreamPeer::NAME).is_err() {
                break;
            }
            let server = stream.name_of(&peer.get(StreamPeer::NAME)?);
            let active = peer.get(StreamPeer::ACTIVE)?;
            // A leader that never heard of it says 0, and 0 stays.
            let never = active == 0 && group.silent.iter().any(|silent| silent.name == server);
            longest = longest.max(active);
            if active > limit || never {
                let seconds = active / 1_000_000_000;
                late.push(Late {
                    row: json!({ "server": server, "silent_s": (!never).then_some(seconds) }),
                    server,
                    by: if never { u64::MAX } else { active },
                    words: if never {
                        "not seen by this leader".to_owned()
                    } else {
                        format!(
                            "last seen {} ago",
                            duration_ms(i64::try_from(active / 1_000_000).unwrap_or(i64::MAX))
                        )
                    },
                    facts: stream.facts(&peer, &[StreamPeer::ACTIVE.declared()]),
                });
            }
        }
        // A replica that the leader has never seen has no time to measure.
        if late.iter().all(|late| late.by != u64::MAX) {
            at.measure(
                stream.subject(),
                Self::KEY.reading("time since a replica was seen", longest, limit),
            );
        }
        let are_up = late.iter().all(|late| stream.attendance().answered(&late.server));
        let state = if are_up { "unresponsive" } else { "offline" };
        Late::judge(late, stream, (Severity::Critical, state, &Self::KEY.set_to(limit)))
    }
}
