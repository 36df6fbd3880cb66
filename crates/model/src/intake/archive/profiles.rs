//! Reads one heap profile of each server in an archive of `nats audit gather`. No other profile is unpacked.

use std::collections::BTreeSet;

use nats_hindsight_bundle::profile::{self, Heap, MAX_BYTES, Refusal};
use nats_hindsight_bundle::{Artifact, ArtifactKind, Gather, Reader};

use super::epoch::Assembled;
use crate::heap::HeapProfile;

/// Most profiles that are unpacked.
const MAX_PROFILES: usize = 1000;

/// A profile is only detail, so the epoch stays complete without it.
pub(super) fn add(to: &mut Assembled, gather: &Gather, reader: &mut Reader<'_>) {
    let (input, uuid) = (&to.epoch.input, &to.head.uuid);
    let all = || gather.artifacts.iter().filter(|it| it.kind == ArtifactKind::Profile);
    let named = |name| all().filter_map(move |it| Some((it, server_of(it, name)?)));
    let (mut done, mut left) = (BTreeSet::new(), MAX_PROFILES);
    for (artifact, server) in named("heap").chain(named("allocs")) {
        // Servers that share a name have several pages, and nothing says which is whose.
        let [page] = artifact.pages[..] else { continue };
        if done.contains(&(&artifact.cluster, server)) {
            continue;
        }
        if left == 0 {
            let text = format!("only the first {MAX_PROFILES} heap profiles are read");
            return to.problems.push(input.problem("limit", text).of_epoch(uuid));
        }
        left -= 1;
        match read(reader, page) {
            Ok(heap) => {
                done.insert((&artifact.cluster, server));
                to.profiles.push(HeapProfile {
                    time: heap.time.or(Some(to.head.start)),
                    cluster: artifact.cluster.as_deref().map(str::to_owned),
                    epoch: Some(uuid.clone()),
                    ..HeapProfile::new(&heap, &input.name, Some(server))
                });
            }
            Err(refusal) => {
                let text = format!("a profile of server {server} is not read: it is {refusal}");
                to.problems.push(input.problem("profile_unreadable", text).of_epoch(uuid));
            }
        }
    }
}

/// The server of a profile with this name. Without the manifest, only the file name has both.
fn server_of<'a>(artifact: &'a Artifact, name: &str) -> Option<&'a str> {
    match artifact.profile_name.as_deref() {
        Some(own) => artifact.server.as_deref().filter(|_| own == name),
        None => artifact.folder.as_deref()?.strip_suffix(name)?.strip_suffix("__"),
    }
}

fn read(reader: &mut Reader<'_>, page: usize) -> Result<Heap, Refusal> {
    if reader.container().entries().get(page).is_some_and(|entry| entry.length > MAX_BYTES) {
        return Err(Refusal::TooLarge);
    }
    let bytes = reader.read(page).map_err(|_| Refusal::Damaged)?;
    // Version 0.2.0 of the tool stored the whole reply.
    match profile::take_replies(bytes).and_then(|(mut replies, _)| replies.pop()) {
        Some(reply) => reply.heap(),
        None => profile::read(bytes),
    }
}
