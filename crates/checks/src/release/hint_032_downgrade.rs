//! `HINT_032`: a JetStream server was downgraded to an older minor release.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, jetstream, server, stream};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::running::{finding, release_of};
use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::needed_level;
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::releases::{Release, Releases};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_032",
    slug: "downgrade",
    title: "a JetStream server was downgraded to an older minor release",
    severity: Severity::Warning,
    category: "Consistency",
    enriching: &[Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::JSZ],

    scan: scan::<Downgrade>().and_logs(logged::releases::downgrades).finds(Trouble::Downgrade),
    page: include_str!("hint_032_downgrade.md"),
    ..ON_SERVERS
};

struct Downgrade;

/// A server in one epoch.
#[derive(Clone, Copy, PartialEq)]
struct ServerState {
    release: Release,
    assets: Option<AssetCounts>,
}

#[derive(Clone, Copy, Default, PartialEq)]
struct AssetCounts {
    streams: u64,
    consumers: u64,
}

fn count_assets(seen: &Seen<'_, Server>) -> Option<AssetCounts> {
    let mut counts = AssetCounts::default();
    for (_, row) in seen.replicas().ok()? {
        counts.streams += 1;
        counts.consumers = counts.consumers.saturating_add(row.get(stream::CONSUMERS).ok()?);
    }
    Some(counts)
}

impl RowCheck for Downgrade {
    type Table = Server;
    type Past = Option<ServerState>;
    const COLUMNS: &'static [&'static Declared] = &[
        server::VERSION.declared(),
        server::JETSTREAM.declared(),
        jetstream::API_LEVEL.declared(),
        stream::NAME.declared(),
        stream::METADATA.declared(),
        stream::CONSUMERS.declared(),
    ];
    const SINCE_BEFORE: bool = true;

    fn judge(seen: &Seen<'_, Server>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let release = release_of(seen)?;
        let assets = count_assets(seen);
        let before = past.replace(ServerState { release, assets });
        if !seen.has_jetstream()? {
            return Ok(Outcome::NotApplicable);
        }
        if let Some(bad) = misread(seen, release, at) {
            return bad.into();
        }
        let ServerState { release: before, assets: assets_before } =
            before.ok_or(Reason::FirstEpoch)?;
        if release.line() >= before.line() {
            return Ok(Outcome::Ok);
        }
        let floor = downgrade_floor(before, release, at.settings.releases());
        let has_kept_all = release >= REFUSING && assets.is_some() && assets == assets_before;
        let step = match floor {
            Some(floor) => Phrase::from("back up the store_dir of ")
                .subject()
                .text(&format!(", and upgrade it to at least {floor}")),
            None if has_kept_all => {
                Phrase::from("check that the rollback of ").subject().text(" was intended")
            }
            None => Phrase::from("check that no stream or consumer is missing on ").subject(),
        };
        let below = floor
            .map(|floor| format!(", below {floor}, the oldest release that can read its store"))
            .unwrap_or_default();
        let claim = Claim::new(Verb::WAS, "downgraded", step)
            .run(Command::new("nats server report jetstream"))
            .detail(
                Phrase::from("from ")
                    .name(&before.to_string())
                    .text(" to ")
                    .name(&release.to_string())
                    .text(&below),
            );
        let (kind, severity) = if floor.is_some() {
            ("below_floor", Severity::Critical)
        } else {
            ("downgraded", if has_kept_all { Severity::Info } else { Severity::Warning })
        };
        finding(severity, claim, &[seen], at)
            .columns(Vec::new())
            .kind(kind)
            .detail("from", before.to_string())
            .into()
    }
}

/// The first release that takes a stream offline instead of ignoring the settings that it does not know.
pub(crate) const REFUSING: Release = Release(2, 11, 9);

/// The finding that a server runs streams of a later release without their settings.
fn misread(seen: &Seen<'_, Server>, release: Release, at: &Judging<'_>) -> Option<Bad> {
    let level =
        seen.jetstream().ok().filter(|_| release < REFUSING)?.get(jetstream::API_LEVEL).ok()?;
    let newer: Vec<_> =
        seen.replicas().ok()?.filter(|(_, row)| needed_level(row) > level).collect();
    let names: Vec<&SmolStr> = newer.iter().filter_map(|(_, row)| row.text(stream::NAME)).collect();
    let (told, row) = newer.first()?;
    let step =
        Phrase::from("upgrade ").subject().text(" to the version that created these streams");
    let claim = Claim::new(
        Verb::state("ignores", "ignore", "ignored"),
        Phrase::from("newer settings of ").names(&names),
        step,
    )
    .run(Command::new("nats server report jetstream"))
    .detail(format!("they need a higher API level than {release} has"));
    Some(
        finding(Severity::Critical, claim, &[seen], at)
            .columns(Vec::new())
            .kind("misread")
            .facts(told.facts(row, &[stream::METADATA.declared()])),
    )
}

/// The oldest release that can read the store of `before`, if `release` is older still.
pub(crate) fn downgrade_floor(
    before: Release,
    release: Release,
    data: &Releases,
) -> Option<Release> {
    let left = data.lines_after(release).filter(|line| line.latest.line() <= before.line());
    left.filter_map(|line| line.floor).max().filter(|floor| release < *floor)
}
