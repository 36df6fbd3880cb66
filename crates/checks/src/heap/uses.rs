//! What each use of the heap is called, and what to do if it is large.

use nats_hindsight_model::heap::Use;

pub(super) struct Wording {
    pub(super) key: &'static str,
    pub(super) label: &'static str,
    pub(super) step: &'static str,
}

const fn words(key: &'static str, label: &'static str, step: &'static str) -> Wording {
    Wording { key, label, step }
}

#[expect(clippy::too_many_lines, reason = "it is one table")]
pub(super) const fn wording(used_for: Use) -> Wording {
    match used_for {
        Use::MessageIds => words(
            "message_ids",
            "message IDs for deduplication",
            "check whether `duplicate_window` is longer than publishers need for their retries, since every ID stays in memory for that long",
        ),
        Use::SubjectIndex => words(
            "subject_index",
            "the subject index of streams",
            "check whether subjects contain unique IDs, since each distinct subject stays in memory while it has a message, even with file storage",
        ),
        Use::MemoryStreams => words(
            "memory_streams",
            "messages of memory streams",
            "check whether the memory streams need all of their messages, or could use file storage",
        ),
        Use::PendingData => words(
            "pending_data",
            "data waiting to be sent",
            "look for clients or links that read too slowly, since the server buffers up to `max_pending` for each",
        ),
        Use::Subscriptions => words(
            "subscriptions",
            "subscriptions",
            "check whether clients leak subscriptions, or could replace many of them with a wildcard",
        ),
        Use::BlockCache => words(
            "block_cache",
            "cached blocks of the file store",
            "check which file streams are being written or replayed, and whether GOMEMLIMIT is set. The server releases blocks once they are idle",
        ),
        Use::Deletes => words(
            "interior_deletes",
            "the record of deleted messages",
            "look for streams in which old messages remain while many later ones are deleted",
        ),
        Use::AckPending => words(
            "ack_pending",
            "the state of unacknowledged messages",
            "check why messages are not acknowledged, and whether `max_ack_pending` needs to be so high",
        ),
        Use::Assets => words(
            "assets",
            "the overhead of streams and consumers",
            "check whether applications leave unused consumers or streams behind",
        ),
        Use::Queues => words(
            "queues",
            "messages in JetStream's internal queues",
            "check whether publishers wait for their acknowledgements, and whether the disk keeps up",
        ),
        Use::Raft => words(
            "raft",
            "Raft entries",
            "look for replicas that lag or are catching up, and check their disks and routes",
        ),
        Use::Connections => words(
            "connections",
            "connections and their read buffers",
            "check whether applications leak connections, or could share them",
        ),
        Use::Compression => words(
            "compression",
            "compression buffers of connections",
            "check whether all leaf node, route and WebSocket connections need compression",
        ),
        Use::Mqtt => words(
            "mqtt",
            "MQTT sessions and messages",
            "check the number of MQTT sessions and retained messages",
        ),
        Use::Monitoring => words(
            "monitoring",
            "replies to monitoring requests",
            "check what polls CONNZ, SUBSZ or JSZ with details, and take another profile while nothing does",
        ),
        Use::Other => words(
            "other",
            "other allocations of the server",
            "open the profile with `go tool pprof`, or send it to the NATS maintainers",
        ),
        Use::Outside => words(
            "outside",
            "the Go runtime and code outside the server",
            "open the profile with `go tool pprof`, and check the application if it embeds the server",
        ),
    }
}
