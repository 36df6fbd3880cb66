//! Decides which epochs are sampled, and keeps what figures read apart from what checks see.

use std::collections::BTreeSet;

use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::heap::HeapProfile;
use nats_hindsight_model::intake::EpochIndex;
use nats_hindsight_model::rows::{Declared, Layout};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoints;

use super::read::{self, Detail, Sample};
use crate::changes::{self, State};
use crate::check::Check;
use crate::engine::judge::GENERATION;
use crate::engine::options::Extent;

/// Takes samples from the epochs of one system.
pub(crate) struct Sampler {
    extent: Extent,
    /// The last epoch that the report covers.
    shown: Option<usize>,
    /// If the selected checks read less than a sample needs, epochs are decoded a second time with this cache.
    /// Reading further endpoints or rows for the checks could change their verdicts, or the problems in the report.
    own: Option<DecodeCache>,
    /// Whether the state of each epoch is taken, to find what changed.
    follows_changes: bool,
}

impl Sampler {
    pub(crate) fn new(checks: &[&'static Check], extent: Extent, shown: Option<usize>) -> Self {
        Self { extent, shown, own: (!covers(checks)).then(own_cache), follows_changes: false }
    }

    /// Also takes the state of each epoch. Unless that is required, it is not worth decoding epochs twice.
    pub(crate) fn following_changes(self, is_required: bool) -> Self {
        Self { follows_changes: is_required || self.own.is_none(), ..self }
    }

    pub(crate) fn state(
        &self,
        index: &EpochIndex,
        epoch: &Epoch,
        view: &View<'_>,
    ) -> Option<State> {
        self.follows_changes
            .then(|| if self.own.is_some() { State::read(index) } else { State::of(epoch, view) })
    }

    /// The sample of an epoch, if one is wanted. `view` shows all that was decoded for the checks.
    pub(crate) fn sample(&self, at: usize, index: &EpochIndex, view: &View<'_>) -> Option<Sample> {
        let shown = self.shown?;
        let detail = match self.extent {
            Extent::Findings => (at == shown).then_some(Detail::Numbers)?,
            _ if at == shown => Detail::Rows,
            _ => (at < shown).then_some(Detail::Numbers)?,
        };
        let has_profile = at == shown && index.profiles().iter().any(HeapProfile::is_telling);
        let take = if has_profile { Sample::with_holders } else { Sample::of };
        let Some(cache) = &self.own else { return Some(take(view, detail)) };
        if at.is_multiple_of(GENERATION) {
            cache.next_generation();
        }
        Some(decode(index, cache, |view| take(view, detail)))
    }
}

/// The rows of an epoch that was judged earlier.
pub(super) fn sample_again(index: &EpochIndex) -> Sample {
    decode(index, &own_cache(), |view| Sample::of(view, Detail::Rows))
}

fn own_cache() -> DecodeCache {
    DecodeCache::default().without_copies().with_layout(Layout::new(read::columns()))
}

fn decode(index: &EpochIndex, cache: &DecodeCache, take: impl Fn(&View<'_>) -> Sample) -> Sample {
    let (epoch, _) = load(index, &|endpoint| read::ENDPOINTS.contains(endpoint), cache);
    let joins = JoinCache::with_threads(1);
    take(&View::new(&epoch, read::ENDPOINTS, &joins))
}

/// Whether the checks read every endpoint and every kind of row that a sample needs.
fn covers(checks: &[&'static Check]) -> bool {
    let endpoints = checks.iter().fold(Endpoints::default(), |all, it| all.or(it.endpoints()));
    let columns = checks.iter().flat_map(|check| check.columns());
    let tables: BTreeSet<&str> = columns.map(|column| column.table.name()).collect();
    read::ENDPOINTS.without(endpoints).count() == 0
        && read::columns().all(|column| tables.contains(column.table.name()))
}

/// The columns to decode for samples along with those of the checks. They are the same for every extent, so that all
/// outputs rest on the same rows.
pub(crate) fn shared_columns(checks: &[&'static Check]) -> Vec<&'static Declared> {
    if covers(checks) { read::columns().chain(changes::columns()).collect() } else { Vec::new() }
}

#[cfg(test)]
mod tests {
    use super::covers;
    use crate::engine::Options;

    #[test]
    fn with_the_built_in_checks_an_epoch_is_decoded_once() {
        let checks = Options::default().selected();
        assert!(covers(&checks));
        assert!(!covers(&checks[..1]));
    }
}
