//! The one way from evidence to findings.
//!
//! ```text
//! epochs ──┐
//! logs ────┼─► episodes ─► merge ─► triggers ─► policy ─► link ─► findings
//! objects ─┘
//! ```

mod chronic;
mod diagnosis;
mod finding;
mod link;
mod merge;
mod node;
mod policy;

use std::collections::BTreeMap;

pub(super) use merge::Episodes;
pub(super) use policy::{Acceptance, Policy};
use smol_str::SmolStr;

use super::display::show_name;
use super::episode::Episode;
use super::options::{Extent, Options};
use super::overview::Names;
use super::range::Range;
use super::triggers::{self, Recorder};
use crate::report::{Diagnosis, Exception, Finding, SystemReport};
use diagnosis::Reader;
use link::Graph;
use nats_hindsight_model::logs::Scene;
use node::Node;

/// A kind of evidence that has times of its own. State that was sampled becomes epochs instead.
pub(super) trait Source {
    /// What it shows. `known` are the episodes of the sources before it.
    fn episodes(&mut self, known: &Episodes) -> Vec<Episode>;

    /// Completes those of its episodes that become findings of their own.
    fn complete(&mut self, own: Vec<Episode>) -> Vec<Episode> {
        own
    }

    /// Adds to a report what it covers and lists. The findings are final by then.
    fn describe(&self, report: &mut SystemReport, context: &Context<'_>);
}

/// What findings depend on besides the evidence.
pub(super) struct Context<'a> {
    pub(super) options: &'a Options,
    pub(super) extent: Extent,
    pub(super) range: &'a Range,
    /// Names of accounts and users, by id.
    pub(super) names: &'a BTreeMap<SmolStr, SmolStr>,
    /// The time of the last epoch.
    pub(super) end: &'a str,
    /// The time of the first epoch, if there are enough of them to tell what is new.
    pub(super) start_ms: Option<i64>,
    pub(super) recorders: &'a BTreeMap<usize, Recorder>,
    /// The logs whose times can be compared with those of the epochs.
    pub(super) scene: Option<&'a Scene>,
}

pub(super) struct Conclusion {
    /// The worst first.
    pub(super) findings: Vec<Finding>,
    /// The episodes that the configuration accepts.
    pub(super) exceptions: Vec<Exception>,
    pub(super) diagnosis: Diagnosis,
}

/// Merges what the epochs and the other sources show, applies the configuration, and links causes.
pub(super) fn conclude(
    of_epochs: Vec<Episode>,
    sources: &mut [Box<dyn Source + '_>],
    context: &Context<'_>,
) -> Conclusion {
    let policy = Policy::new(&context.options.settings);
    let mut exceptions = Vec::new();
    let mut known = Episodes::default();
    known.extend(of_epochs);
    for source in sources {
        let mut own = Vec::new();
        for episode in source.episodes(&known) {
            if known.merge(&episode) || !episode.merging.stands_alone {
                continue;
            }
            match policy.exception(&episode) {
                Some(exception) => exceptions.push(exception),
                None => own.push(episode),
            }
        }
        known.extend(source.complete(own));
    }
    let mut episodes = known.into_all();
    let mut triggers = triggers::conclude(context.recorders, context.scene, &mut episodes);
    triggers.retain(|trigger| context.range.reaches(trigger.period));
    episodes.retain(|episode| context.range.touches(episode));
    for episode in &mut episodes {
        policy.apply(episode);
    }
    let mut shown: Vec<_> = episodes.iter().map(|episode| episode.subject.clone()).collect();
    for subject in &mut shown {
        show_name(subject, context.names);
    }
    let names = Names::in_claims(shown.iter().zip(episodes.iter().map(|episode| &episode.claim)));
    let chronic = context.start_ms.map(|start| chronic::ids(&episodes, start)).unwrap_or_default();
    let nodes = episodes.iter().map(|it| Node::of_episode(it, chronic.contains(it.id.as_str())));
    let graph = Graph::of(nodes.chain(triggers.iter().map(Node::of_trigger)).collect());
    let reader = Reader::new(&graph, context, &names);
    let (links, diagnosis) =
        ((0..episodes.len()).map(|at| reader.linked(at)).collect(), reader.diagnosis());
    Conclusion { findings: finding::all(episodes, links, &names, context), exceptions, diagnosis }
}
