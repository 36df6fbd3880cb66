//! `JETSTREAM_023`: a replica of a stream is silent for longer than its owner allows.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};
use serde_json::json;

use crate::check::Check;
use crate::jetstream::late::Late;
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Judged, Lead, ON_STREAMS, SILENT_AFTER, Seen, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_023",
    slug: "peer-seen-critical",
    title: "a replica of a stream is silent for longer than its owner allows",
    severity: Severity::Critical,
    category: "Consistency",
    thresholds: &[&SILENT_AFTER],
    scan: scan::<Watched<PeerSeen>>(),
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
        let mut late = Vec::new();
        for peer in stream.row()?.below::<StreamPeer>() {
            // Members that a saved document leaves out come last, and do not hide those that it shows.
            if !late.is_empty() && peer.get(StreamPeer::NAME).is_err() {
                break;
            }
            let server = stream.name_of(&peer.get(StreamPeer::NAME)?);
            let active = peer.get(StreamPeer::ACTIVE)?;
            // A leader that never heard of it says 0, and 0 stays.
            let never = active == 0 && group.silent.iter().any(|silent| silent.name == server);
            if active > limit || never {
                let seconds = active / 1_000_000_000;
                late.push(Late {
                    row: json!({ "server": server, "silent_s": (!never).then_some(seconds) }),
                    server,
                    by: if never { u64::MAX } else { active },
                    words: if never {
                        "not heard since the leader began".to_owned()
                    } else {
                        format!("silent for {seconds} s")
                    },
                    facts: stream.facts(&peer, &[StreamPeer::ACTIVE.declared()]),
                });
            }
        }
        Late::judge(late, stream, (Severity::Critical, "a replica that is silent for too long"))
    }
}
