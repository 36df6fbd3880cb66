//! Composed heap profiles. Those of real servers are in the live tests.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use nats_hindsight_bundle::profile::proto::{Function, Line, Location, Profile, Sample, ValueType};
use prost::Message as _;
use serde_json::json;

/// Stacks with the use that each stands for. The innermost function comes first, and `$` is the server's package.
pub const STACKS: [(&str, &str); 9] = [
    ("message_ids", "$.(*stream).storeMsgIdLocked $.(*stream).processJetStreamMsg"),
    ("memory_streams", "$.copyBytes $.(*memStore).storeRawMsg $.(*stream).processJetStreamMsg"),
    (
        "raft",
        "$.copyBytes $.(*memStore).storeRawMsg $.(*raft).storeToWAL $.(*Server).startGoRoutine.func1",
    ),
    (
        "subject_index",
        "$/stree.newLeaf[go.shape.int] $.(*memStore).storeRawMsg $.(*stream).processJetStreamMsg",
    ),
    ("pending_data", "$.init.func3 sync.(*Pool).Get $.nbPoolGet $.(*client).readLoop"),
    ("subscriptions", "$.newNode $.(*Sublist).Insert $.(*client).readLoop"),
    ("assets", "$.newNode $.(*Sublist).Insert $.(*stream).addConsumerWithAssignment"),
    ("connections", "$.(*client).readLoop"),
    ("other", "$.notWrittenYet $.(*client).readLoop"),
];

/// A profile of stacks, each with the MiB that it has in use. Those with the least have allocated the most.
pub fn composed(stacks: &[(&str, i64)]) -> Profile {
    let mut profile = Profile {
        strings: ["", "alloc_space", "inuse_space", "bytes"].map(str::to_owned).into(),
        sample_types: [1, 2].map(|name| ValueType { name, unit: 3 }).into(),
        ..Profile::default()
    };
    for (stack, mib) in stacks {
        let mut locations = Vec::new();
        for function in stack.split(' ') {
            let id = profile.strings.len() as u64;
            profile.strings.push(function.replace('$', "github.com/nats-io/nats-server/v2/server"));
            profile.functions.push(Function { id, name: id });
            profile.locations.push(Location { id, lines: vec![Line { function: id }] });
            locations.push(id);
        }
        profile.samples.push(Sample { locations, values: vec![(1 << 50) / mib, mib << 20] });
    }
    profile
}

/// A profile as a server's reply to PROFILEZ.
pub fn reply(server: &str, profile: &[u8]) -> Vec<u8> {
    let data = json!({"profile": STANDARD.encode(profile), "error": ""});
    json!({"server": {"name": server}, "data": data}).to_string().into_bytes()
}

/// The seeds of the fuzz target: pairs of stacks, by themselves and in replies.
pub fn seeds() -> Vec<Vec<u8>> {
    let pairs =
        STACKS.windows(2).map(|it| composed(&[(it[0].1, 60), (it[1].1, 30)]).encode_to_vec());
    pairs.flat_map(|profile| [reply("n1", &profile), profile]).collect()
}
