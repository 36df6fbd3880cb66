//! The one way from evidence to findings.
//!
//! ```text
//! epochs ──┐
//! logs ────┼─► episodes ─► merge ─► policy ─► link ─► findings
//! objects ─┘
//! ```

mod finding;
mod link;
mod merge;
mod policy;

use std::collections::BTreeMap;

pub(super) use merge::Episodes;
pub(super) use policy::{Acceptance, Policy};
use smol_str::SmolStr;

use super::episode::Episode;
use super::options::{Extent, Options};
use super::range::Range;
use crate::report::{Exception, Finding, SystemReport};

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
}

pub(super) struct Conclusion {
    /// The worst first.
    pub(super) findings: Vec<Finding>,
    /// The episodes that the configuration accepts.
    pub(super) exceptions: Vec<Exception>,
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
    episodes.retain(|episode| context.range.touches(episode));
    for episode in &mut episodes {
        policy.apply(episode);
    }
    let links = link::all(&episodes);
    Conclusion { findings: finding::all(episodes, &links, context), exceptions }
}
