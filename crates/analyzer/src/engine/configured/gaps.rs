//! What configurations refer to and the input lacks, in words.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::conf::{HoleKind, Place};
use nats_hindsight_verdict::configured::ConfiguredServer;

use crate::report::Sentence;

/// Most places in a sentence.
const PLACES: usize = 3;

const EXCERPT: &str = "an excerpt or a flag may hide settings, so missing ones were not judged: ";

const fn words(kind: HoleKind) -> &'static str {
    match kind {
        HoleKind::Variable => "the value of the variable at ",
        HoleKind::Placeholder => "the value behind the placeholder at ",
        HoleKind::Include => "the file that is included at ",
        HoleKind::File => "the configuration file that is named at ",
        HoleKind::Patch => "the rendered ConfigMap, which is needed for ",
        HoleKind::Limit => "the configuration beyond a limit of the reader, from ",
    }
}

pub(super) fn gaps(servers: &[&ConfiguredServer<'_>]) -> Vec<Sentence> {
    let mut places: BTreeMap<&str, BTreeSet<&Place>> = BTreeMap::new();
    for ConfiguredServer { config, processes, .. } in servers {
        if processes.iter().any(|it| it.has_same_digest == Some(true)) {
            continue;
        }
        if config.is_fragment {
            places.entry(EXCERPT).or_default().insert(&config.place);
        }
        for hole in &config.holes {
            places.entry(words(hole.kind)).or_default().insert(&hole.place);
        }
    }
    let sentence = |(words, places): (&str, BTreeSet<&Place>)| {
        Sentence::from(words)
            .names(&places.iter().map(ToString::to_string).collect::<Vec<_>>(), PLACES)
    };
    places.into_iter().map(sentence).collect()
}
