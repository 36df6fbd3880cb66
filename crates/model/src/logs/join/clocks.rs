//! Puts the parts whose zone something proves on UTC. [`ZoneBy`] lists the proofs. No zone is guessed.

use std::collections::BTreeMap;

use nats_hindsight_bundle::log::with_year_near;

use super::UNUSED_ZONE;
use super::anchors::Anchors;
use super::parts::{Part, Seat};
use super::paths;
use crate::intake::{Intake, Problem};
use crate::logs::catalogue::Kind;
use crate::logs::scene::ZoneBy;
use crate::logs::{LogZone, SECOND, offset_between};

/// How far a line may be from the time that an epoch gives for the same thing.
const TOLERANCE: i64 = 15 * SECOND;

/// What the parts that are on one clock have in common. The servers of a mixed strand share its clock.
pub(super) type Unit = (Option<Seat>, usize);

pub(super) fn unit(part: &Part) -> Unit {
    if part.is_mixed { (None, part.strand) } else { (Some(part.seat.clone()), part.stretch) }
}

/// Returns a problem for each zone that names no log.
pub(super) fn set_known(parts: &mut [Part], anchors: &Anchors, intake: &Intake) -> Vec<Problem> {
    add_years(parts, intake);
    let zones = intake.log_zones();
    let mut known: BTreeMap<Unit, BTreeMap<i64, (i64, ZoneBy)>> = BTreeMap::new();
    for part in parts.iter_mut().filter(|part| part.fragment.has_time) {
        let from = part.fragment.from;
        let named = zones.iter().rfind(|zone| names(zone, part));
        if let Some(zone) = named.or_else(|| zones.iter().rfind(|zone| zone.server.is_none())) {
            let is_set_back = part.stretch > 0;
            (part.offset, part.zone_by) = (zone.offset(from, is_set_back), ZoneBy::Option);
            part.fragment.change_times(|time| time - zone.offset(time, is_set_back));
        } else if let Some((offset, zone_by)) = proven(part, anchors) {
            part.shift(offset, zone_by);
        } else {
            continue;
        }
        known.entry(unit(part)).or_default().insert(from, (part.offset, part.zone_by));
    }
    for part in
        parts.iter_mut().filter(|part| part.fragment.has_time && part.zone_by == ZoneBy::Nothing)
    {
        let Some(others) = known.get(&unit(part)) else { continue };
        let before = others.range(..=part.fragment.from).next_back();
        if let Some((_, (offset, zone_by))) = before.or(others.first_key_value()) {
            part.shift(*offset, *zone_by);
        }
    }
    let unused = zones.iter().filter(|zone| !parts.iter().any(|part| names(zone, part)));
    let problem = |server: &String| Problem {
        epoch: None,
        kind: UNUSED_ZONE,
        text: format!(
            "--log-zone names {server}, but no log has a server, label or file of that name"
        ),
        where_: None,
    };
    unused.filter_map(|zone| zone.server.as_ref()).map(problem).collect()
}

fn names(zone: &LogZone, part: &Part) -> bool {
    let own = [
        &part.seat.name,
        &part.label,
        &*part.file,
        paths::split(&part.file).1,
        paths::split(&part.path).1,
    ];
    zone.server.as_deref().is_some_and(|name| !name.is_empty() && own.contains(&name))
}

/// Traditional syslog writes no year. The rest of the input may have one.
fn add_years(parts: &mut [Part], intake: &Intake) {
    let of_epochs = intake.epochs.iter().rfind(|epoch| !epoch.is_time_unknown());
    let dated =
        parts.iter().map(|part| &part.fragment).filter(|it| it.has_time && !it.clock.lacks_year);
    let near =
        of_epochs.map(|epoch| epoch.start().as_microsecond()).or(dated.map(|it| it.to).max());
    for fragment in parts.iter_mut().map(|part| &mut part.fragment).filter(|it| it.clock.lacks_year)
    {
        if let Some(near) = near {
            fragment.change_times(|time| with_year_near(time, near));
        }
    }
}

fn proven(part: &Part, anchors: &Anchors) -> Option<(i64, ZoneBy)> {
    let fragment = &part.fragment;
    let by_start = || {
        let (_, start) = anchors.process(fragment.banner.id.as_ref()?)?;
        offset_between(fragment.start().unwrap_or(fragment.from), (*start)?, TOLERANCE)
    };
    // A line in the middle of a connection can be any time away from its start, also a quarter of an hour.
    let by_connection = || {
        fragment.bursts.iter().find_map(|burst| {
            let listed = anchors.connection(burst)?;
            let time = if burst.kind == Kind::LinkOpened { listed.start } else { listed.stop };
            let is_last = !matches!(
                burst.kind,
                Kind::ProducerStalled | Kind::Permission | Kind::ReadLoopSlow | Kind::HandlerSlow
            );
            offset_between(burst.connection.as_ref()?.2, time.filter(|_| is_last)?, TOLERANCE)
        })
    };
    (fragment.clock.offset.map(|offset| (offset, ZoneBy::Wrapper)))
        .or_else(|| Some((by_start()?, ZoneBy::Start)))
        .or_else(|| Some((by_connection()?, ZoneBy::Connection)))
}
