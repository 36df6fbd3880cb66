//! `HINT_029` to `HINT_033`: what the release data says of the versions and messages in logs.
//!
//! A log shows little of the configuration and nothing of the streams, so a version alone is no warning.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::Offset;
use nats_hindsight_model::logs::{Burst, Clock, Kind, Normal, Scene, Server};

use super::defects::Lookup;
use super::kit::{Grade, asset_in_words, cluster, first, happened, place, seat};
use crate::release::{downgrade_floor, out_of_support_claim, skipped_claim, skipped_lines};
use crate::releases::{Release, Releases};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};
use crate::words::quantity;

/// The line of a banner that states the version.
#[derive(Clone, Copy)]
struct VersionLine<'a> {
    server: &'a Server,
    burst: &'a Burst,
    release: Release,
}

fn version_lines(server: &Server) -> Vec<VersionLine<'_>> {
    let bursts = server.bursts(Kind::Banner).iter().filter(|burst| burst.class == "version");
    let lines = bursts.filter_map(|burst| {
        let release = Release::of(server.runs[burst.run].banner.version.as_ref()?)?;
        Some(VersionLine { server, burst, release })
    });
    lines.collect()
}

/// The oldest release that each cluster runs at the end of its logs.
fn oldest_running(scene: &Scene) -> BTreeMap<Subject, VersionLine<'_>> {
    let mut oldest = BTreeMap::new();
    for line in scene.servers.iter().filter_map(|server| version_lines(server).pop()) {
        let known = oldest.entry(cluster(line.server)).or_insert(line);
        if line.release < known.release {
            *known = line;
        }
    }
    oldest
}

/// The versions of each two processes that followed each other.
fn successions(scene: &Scene) -> Vec<[VersionLine<'_>; 2]> {
    let mut all = Vec::new();
    for server in scene.servers.iter().filter(|it| it.is_whole() && scene.clock != Clock::Missing) {
        for pair in version_lines(server).windows(2) {
            if server.runs[pair[0].burst.run].adjoins(&server.runs[pair[1].burst.run]) {
                all.push([pair[0], pair[1]]);
            }
        }
    }
    all
}

/// A log without a date is taken to be as recent as the data.
fn last_day(scene: &Scene, data: &Releases) -> Date {
    match Timestamp::from_microsecond(scene.span().1) {
        Ok(time) if scene.clock != Clock::Missing => Offset::UTC.to_datetime(time).date(),
        _ => data.date,
    }
}

impl VersionLine<'_> {
    fn episode(&self, subject: Subject, grade: Grade, claim: Claim, data: &Releases) -> Episode {
        let mut claim = claim.proven(format!("according to the release data of {}", data.date));
        claim.circumstances_mut().is_standalone = self.server.cluster.is_none();
        let time = self.burst.first.time;
        let until = claim.is_event().then_some(time);
        Episode::new(subject, grade, claim, time)
            .lasting(self.server.to, until)
            .quoting([first("version", self.server, self.burst)])
            .detail("data_of", data.date.to_string())
    }
}

pub(crate) fn advisories(scene: &Scene, out: &mut Hearing<'_>) {
    let data = out.settings.releases();
    for (subject, line) in oldest_running(scene) {
        let all: Vec<_> = data.advisories.iter().filter(|it| it.affects(line.release)).collect();
        let mut latest = data.lines.iter().map(|it| it.latest);
        let fix = latest.find(|fix| *fix > line.release && !all.iter().any(|it| it.affects(*fix)));
        let (Some(fix), Some(worst)) = (fix, all.iter().max_by_key(|it| it.no_login)) else {
            continue;
        };
        let count = quantity(all.len() as u64, "security advisory", "security advisories");
        let what = Phrase::default()
            .name(&line.release.to_string())
            .text(&format!(", with {count} that may apply"));
        let claim = Claim::new(
            Verb::RUN,
            what,
            Phrase::from("upgrade ").subject().text(&format!(" to {fix}")),
        )
        .together("a release with security advisories")
        .detail(Phrase::default().name(&worst.id).text(", ").name(&worst.what));
        out.tell(line.episode(subject, ("advisories", Severity::Info), claim, data));
    }
}

pub(crate) fn out_of_support(scene: &Scene, out: &mut Hearing<'_>) {
    let data = out.settings.releases();
    let day = last_day(scene, data);
    for (subject, line) in oldest_running(scene) {
        if let Some(end) = data.end_of_support(line.release).filter(|end| *end <= day) {
            let claim = out_of_support_claim(line.release, end, day, data);
            let episode = line.episode(subject, ("out_of_support", Severity::Info), claim, data);
            out.tell(episode.detail("support_ended", end.to_string()));
        }
    }
}

pub(crate) fn known_defects(scene: &Scene, out: &mut Hearing<'_>) {
    let data = out.settings.releases();
    for server in &scene.servers {
        for burst in
            server.all_bursts().iter().filter(|it| it.kind.entry().normal != Normal::Always)
        {
            let texts = [burst.first.without_scope(), burst.last().without_scope()];
            let lookup = Lookup::new(data, &server.runs[burst.run], |it| {
                texts.iter().any(|text| it.matches_message(text))
            });
            let Some((defect, words)) = lookup.defect.zip(lookup.defect_in_words()) else {
                continue;
            };
            let (verb, severity) = if lookup.is_certain() {
                (Verb::state("hits", "hit", "hit"), Severity::Warning)
            } else {
                (Verb::state("possibly hits", "possibly hit", "possibly hit"), Severity::Info)
            };
            let step = lookup.step(&place(burst));
            let mut what = Phrase::default().sentence(&words);
            if !burst.about.stream.is_empty() {
                what = what.text(" on ").sentence(&asset_in_words(&burst.about, ""));
            }
            let claim = Claim::new(verb, what, step.clone())
                .detail(Phrase::default().name(&defect.trigger))
                .afterwards(step);
            let episode = happened(
                (server, burst),
                seat(server),
                ("signature", severity),
                lookup.qualify(claim),
            );
            out.tell(lookup.add_details(episode));
        }
    }
}

/// Only a downgrade below the floor is reported, because a log does not show whether another one has lost anything.
pub(crate) fn downgrades(scene: &Scene, out: &mut Hearing<'_>) {
    let data = out.settings.releases();
    for [before, after] in successions(scene) {
        let Some(floor) = downgrade_floor(before.release, after.release, data) else { continue };
        if after.server.of_run(Kind::Restored, after.burst.run).next().is_none() {
            continue;
        }
        let step = Phrase::from("back up the store_dir of ")
            .subject()
            .text(&format!(", and upgrade it to at least {floor}"));
        let detail = format!(
            "from {} to {}, below {floor}, the oldest release that can read its store",
            before.release, after.release
        );
        let claim =
            Claim::new(Verb::WAS, "downgraded", step.clone()).detail(detail).afterwards(step);
        let episode =
            after.episode(seat(after.server), ("below_floor", Severity::Critical), claim, data);
        out.tell(episode.detail("from", before.release.to_string()));
    }
}

pub(crate) fn skipped_minors(scene: &Scene, out: &mut Hearing<'_>) {
    let data = out.settings.releases();
    for [before, after] in successions(scene) {
        let skipped = skipped_lines(before.release, after.release, data);
        if !skipped.is_empty() {
            let claim = skipped_claim(before.release, after.release, &skipped);
            let episode =
                after.episode(seat(after.server), ("skipped", Severity::Info), claim, data);
            out.tell(episode.detail("skipped", skipped));
        }
    }
}
