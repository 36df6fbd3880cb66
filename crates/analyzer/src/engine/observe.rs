//! Decodes and joins an epoch, and lets each check take its facts from it. Epochs are observed in
//! parallel.

use std::panic::{AssertUnwindSafe, catch_unwind};

use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::clocks::Clocks;
use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::intake::{EpochIndex, Problem};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use rayon::prelude::*;

use super::collector_gaps::{CollectorGaps, noted_causes};
use super::coverage::Requests;
use super::figures::{Sample, Sampler};
use super::options::{Extent, Request};
use super::overview::Joins;
use super::roll::Replies;
use super::stopwatch::Stage;
use super::triggers::Contacts;
use crate::changes::State;
use crate::check::{Check, Opaque, Scan};
use crate::report::{EpochRow, rfc3339};
use crate::settings::{CheckSettings, Settings};
use crate::verdict::{EpochContext, Judgement, Judging};

/// What is left of an epoch after it was observed: no replies.
pub(super) struct Observed {
    /// The epoch's header, end and identity.
    pub(super) epoch: EpochSummary,
    /// The output of each selected check, in their order.
    pub(super) outputs: Vec<CheckOutput>,
    /// The same with the least and the greatest usage that rounded numbers allow, if the epoch has any.
    pub(super) bounds: Option<[Vec<CheckOutput>; 2]>,
    /// The servers and services, for the overview.
    pub(super) joins: Joins,
    /// What the figures show of it, if they show anything.
    pub(super) sample: Option<Sample>,
    /// What is compared with the next epoch.
    pub(super) state: Option<State>,
    pub(super) contacts: Contacts,
    /// How the requests went.
    pub(super) requests: Requests,
    /// The gaps that no server is to blame for.
    pub(super) gaps: CollectorGaps,
    /// How they went for each server.
    pub(super) replies: Replies,
    /// What could not be used.
    pub(super) problems: Vec<Problem>,
}

/// The parts of an epoch that the report shows, or that the engine needs to judge it.
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(super) struct EpochSummary {
    pub(super) uuid: String,
    pub(super) collector: String,
    pub(super) time: jiff::Timestamp,
    pub(super) time_unknown: bool,
    /// Whether it is made of saved documents.
    pub(super) is_saved: bool,
    pub(super) is_from_metrics: bool,
    pub(super) complete: bool,
    pub(super) digest: String,
    pub(super) context: EpochContext,
    /// The servers' own clocks.
    pub(super) clocks: Clocks,
    /// Replies and lines that could not be read, as (kind, sentence).
    pub(super) unreadable: Vec<(&'static str, String)>,
}

impl EpochSummary {
    pub(super) fn into_row(self) -> EpochRow {
        EpochRow {
            index: self.context.epoch,
            uuid: self.uuid,
            time: rfc3339(self.time),
            time_unknown: self.time_unknown,
            from: None,
            collector: self.collector,
            complete: self.complete,
            digest: self.digest,
        }
    }
}

/// What a check made of an epoch.
#[expect(
    clippy::large_enum_variant,
    reason = "a box would cost an allocation for each check and epoch"
)]
pub(super) enum CheckOutput {
    /// Facts, to be judged in order.
    Facts(Opaque),
    /// Verdicts, from a check that looks at each epoch by itself.
    Verdicts(Judgement),
    /// Nothing: the check panicked.
    Failed,
}

/// Decodes the endpoints that the checks declare, and runs the checks.
pub(super) fn observe(
    index: &EpochIndex,
    checks: &[&'static Check],
    settings: &Settings,
    (Request { extent, stopwatch, .. }, sampler): (Request, Option<&Sampler>),
    context: &EpochContext,
    cache: &DecodeCache,
) -> Observed {
    let all = checks.iter().fold(Endpoints::default(), |all, check| all.or(check.endpoints()));
    let wanted = |endpoint: &Endpoint| all.contains(endpoint);
    let (epoch, problems) = stopwatch.time(Stage::Shared("decode"), || load(index, &wanted, cache));
    let joins = JoinCache::with_threads(cache.threads());
    let asked = &epoch.header.asked;
    let context = EpochContext {
        confirm_after_ms: asked.confirm_after_ms,
        // Every header names the endpoints that were asked.
        header_lost: asked.endpoints.is_empty(),
        ..*context
    };
    let run = |check: &&'static Check| {
        let view = View::new(&epoch, check.endpoints(), &joins);
        let view = view.with_settings(check.reads_settings());
        stopwatch
            .time(Stage::Observe(check.code), || run_check(check, &view, settings, extent, context))
    };
    let of_most = || joins_of_most(&epoch, checks, &joins);
    let (outputs, of_most) = if cache.threads() > 1 {
        // The roster takes long, and checks on services come last.
        rayon::join(|| checks.par_iter().with_max_len(1).map(run).collect(), of_most)
    } else {
        // If all threads have an epoch of their own, they would only wait for each other's joins.
        (checks.iter().map(run).collect(), of_most())
    };
    let of_bound = |bound| {
        observe(bound, checks, settings, (Request::default(), None), &context, cache).outputs
    };
    let view = View::new(&epoch, all, &joins);
    let observed = Observed {
        sample: stopwatch
            .time(Stage::Shared("figures"), || sampler?.sample(context.epoch, index, &view)),
        state: stopwatch.time(Stage::Shared("changes"), || sampler?.state(index, &epoch, &view)),
        contacts: of_most
            .census
            .as_ref()
            .map(|census| Contacts::of(&view, census, epoch.complete()))
            .unwrap_or_default(),
        outputs,
        bounds: index.bounds().map(|both| both.each_ref().map(of_bound)),
        joins: of_most,
        requests: Requests::of(&epoch, &wanted),
        gaps: CollectorGaps::of(&epoch, index.was_interrupted(&epoch)),
        replies: Replies::of(&epoch, &view, checks, index.is_from_metrics()),
        epoch: summarize(index, &epoch, context),
        problems: index.problems.iter().cloned().chain(problems).collect(),
    };
    cache.recycle(epoch);
    observed
}

/// The servers and services as seen by the check that declares the most endpoints for them. That check
/// shares them.
fn joins_of_most(epoch: &Epoch, checks: &[&'static Check], joins: &JoinCache) -> Joins {
    let most = |endpoints: &[Endpoint]| {
        let endpoints = Endpoints::of(endpoints);
        let declared = |check: &Check| check.endpoints().and(endpoints).count();
        let most = checks.iter().copied().max_by_key(|check| declared(check));
        most.filter(|check| declared(check) > 0)
    };
    Joins {
        census: most(SERVER_ENDPOINTS)
            .map(|check| View::new(epoch, check.endpoints(), joins).census()),
        roster: most(Endpoint::VERBS)
            .map(|check| View::new(epoch, check.endpoints(), joins).roster()),
    }
}

fn run_check(
    check: &'static Check,
    view: &View<'_>,
    settings: &Settings,
    extent: Extent,
    context: EpochContext,
) -> CheckOutput {
    let run = || match &check.scan {
        Scan::Follow(follow) => CheckOutput::Facts((follow.observe)(view)),
        Scan::Epoch(scan) => {
            let mut judging = Judging::new(CheckSettings::new(check, settings), context)
                .measuring(extent == Extent::Figures);
            scan(view, &mut judging);
            CheckOutput::Verdicts(judging.finish())
        }
    };
    catch_unwind(AssertUnwindSafe(run)).unwrap_or(CheckOutput::Failed)
}

fn summarize(index: &EpochIndex, epoch: &Epoch, context: EpochContext) -> EpochSummary {
    let replies = epoch.malformed.iter().map(|malformed| {
        let text = format!(
            "a reply to {} from {} could not be read: {}",
            malformed.endpoint, malformed.source, malformed.why
        );
        ("reply_unreadable", text)
    });
    EpochSummary {
        uuid: index.uuid.clone(),
        collector: epoch.header.collector.id.clone(),
        time: epoch.time(),
        time_unknown: index.is_time_unknown(),
        is_saved: index.is_saved(),
        is_from_metrics: index.is_from_metrics(),
        complete: epoch.complete(),
        digest: epoch.digest.clone(),
        context,
        clocks: Clocks::of(epoch),
        unreadable: replies.chain(unknown_lines(epoch)).chain(noted_causes(epoch)).collect(),
    }
}

/// Lines of kinds that this version does not know, as (kind of problem, sentence).
pub(crate) fn unknown_lines(epoch: &Epoch) -> impl Iterator<Item = (&'static str, String)> {
    epoch.unknown_lines.iter().map(|(kind, count)| {
        let text = format!(
            "{count} lines of the unknown kind {kind} were skipped; a newer version may read them"
        );
        ("line_unknown", text)
    })
}
