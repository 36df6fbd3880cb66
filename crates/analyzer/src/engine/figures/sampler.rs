//! Decides which epochs are sampled, and keeps what figures read apart from what checks see.

use std::collections::BTreeSet;

use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::intake::EpochIndex;
use nats_hindsight_model::rows::{Declared, Layout};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoints;

use super::read::{self, Detail, Sample};
use crate::check::Check;
use crate::engine::judge::GENERATION;
use crate::engine::options::Extent;

/// Takes samples from the epochs of one system.
pub(crate) struct Sampler {
    extent: Extent,
    /// The last epoch that the report covers.
    shown: Option<usize>,
    /// If the selected checks read less than a sample needs, epochs are decoded a second time with this cache.
    /// Reading more for the checks could change their verdicts, or the problems in the report.
    own: Option<DecodeCache>,
}

impl Sampler {
    pub(crate) fn new(checks: &[&'static Check], extent: Extent, shown: Option<usize>) -> Self {
        let endpoints = checks.iter().fold(Endpoints::default(), |all, it| all.or(it.endpoints()));
        let is_covered =
            read::ENDPOINTS.without(endpoints).count() == 0 && unread(checks).is_empty();
        let own = || {
            let cache = DecodeCache::default().without_copies();
            cache.with_layout(Layout::new(read::columns()))
        };
        Self { extent, shown, own: (!is_covered).then(own) }
    }

    /// The sample of an epoch, if one is wanted. `view` shows all that was decoded for the checks.
    pub(crate) fn sample(&self, at: usize, index: &EpochIndex, view: &View<'_>) -> Option<Sample> {
        let shown = self.shown?;
        let detail = match self.extent {
            Extent::Findings => (at == shown).then_some(Detail::Numbers)?,
            _ if at == shown => Detail::Rows,
            _ => (at < shown).then_some(Detail::Numbers)?,
        };
        let Some(cache) = &self.own else { return Some(Sample::of(view, detail)) };
        if at.is_multiple_of(GENERATION) {
            cache.next_generation();
        }
        let (epoch, _) = load(index, &|endpoint| read::ENDPOINTS.contains(endpoint), cache);
        let joins = JoinCache::with_threads(1);
        Some(Sample::of(&View::new(&epoch, read::ENDPOINTS, &joins), detail))
    }
}

/// The columns of a sample that none of the checks reads.
fn unread(checks: &[&'static Check]) -> Vec<(&'static str, &'static str)> {
    let name = |column: &Declared| (column.table.name(), column.name);
    let read: BTreeSet<_> = checks.iter().flat_map(|it| it.columns()).map(|it| name(it)).collect();
    read::columns().map(name).filter(|column| !read.contains(column)).collect()
}

#[cfg(test)]
mod tests {
    use super::{Extent, Sampler, unread};
    use crate::engine::Options;

    #[test]
    fn the_built_in_checks_read_all_that_a_sample_needs() {
        let checks = Options::default().selected();
        assert_eq!(unread(&checks), [], "each epoch would be decoded twice");
        assert!(Sampler::new(&checks, Extent::Figures, None).own.is_none());
    }
}
