//! `HINT_029`: servers run a release with security advisories.

use std::cmp::Reverse;

use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Declared, Row};
use serde_json::{Value, json};

use super::running::{by_release, ended, if_known, upgrade_target, with_versions};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, ClusterCheck, Judged, ON_CLUSTERS, Seen, scan_clusters};
use crate::logged;
use crate::releases::{Advisory, Exposure, Release, Releases};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "HINT_029",
    slug: "release-advisories",
    title: "servers run a release with security advisories",
    severity: Severity::Info,
    category: "Security",

    scan: scan_clusters::<ReleaseAdvisories>()
        .and_logs(logged::releases::advisories)
        .finds(Trouble::Release)
        .role(Role::Advisory),
    page: include_str!("hint_029_release_advisories.md"),
    ..ON_CLUSTERS
};

const CURRENT_GO: &str = "a build with a current Go";

struct ReleaseAdvisories;

/// An advisory that concerns a release, and whether the input shows all of its conditions.
struct Applying<'a> {
    is_shown: bool,
    release: Release,
    advisory: &'a Advisory,
}

impl ClusterCheck for ReleaseAdvisories {
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = super::columns::OF_ADVISORIES;

    fn judge(servers: &[Seen<'_, Server>], (): &mut (), at: &Judging<'_>) -> Judged {
        let (running, data) = (by_release(servers)?, at.settings.releases());
        let mut all = Vec::new();
        for advisory in &data.advisories {
            let each = running.iter().flat_map(|(release, servers)| {
                servers.iter().filter_map(|one| applies(advisory, *release, &one.row().ok()?))
            });
            all.extend(each.max_by_key(|it| (it.is_shown, Reverse(it.release))));
        }
        let is_urgent = |it: &Applying<'_>| it.is_shown && it.advisory.no_login;
        let Some(worst) =
            all.iter().max_by_key(|it| (is_urgent(it), it.is_shown, it.advisory.no_login))
        else {
            return if_known(&running, at);
        };
        let (fixed, target) = match fixing_all(&all, data) {
            Some(fix) => (format!("{fix} or later"), upgrade_target(fix, at)),
            None => (CURRENT_GO.to_owned(), CURRENT_GO.to_owned()),
        };
        let step = Phrase::from("upgrade ").subject().text(&format!(" to {target}"));
        let count = quantity(all.len() as u64, "security advisory", "security advisories");
        let unsupported = if ended(worst.release, at).is_some() { ", out of support" } else { "" };
        let how = if is_urgent(worst) {
            " without a login"
        } else if worst.is_shown {
            ""
        } else {
            ", which may apply"
        };
        let claim = Claim::new(
            Verb::RUN,
            Phrase::default()
                .name(&worst.release.to_string())
                .text(&format!("{unsupported}, with {count}")),
            step,
        )
        .together("a release with security advisories")
        .detail(
            Phrase::from(if all.len() > 1 { "the worst is " } else { "" })
                .name(&worst.advisory.id)
                .text(", ")
                .name(&worst.advisory.what)
                .text(how),
        );
        let row = |it: &Applying<'_>| {
            json!({
                "id": it.advisory.id, "version": it.release.to_string(), "what": it.advisory.what,
                "no_login": it.advisory.no_login, "applies": if it.is_shown { "yes" } else { "maybe" },
            })
        };
        let severity = if is_urgent(worst) { Severity::Warning } else { Severity::Info };
        with_versions(Bad::of(severity, claim.proven(source(data))), &running[&worst.release], at)
            .detail("advisories_of", data.advisories_date.map(|date| date.to_string()))
            .key("version", &worst.release.to_string())
            .detail("fixed_in", fixed)
            .detail("advisories", all.iter().map(row).collect::<Value>())
            .into()
    }
}

fn source(data: &Releases) -> String {
    let newest = data.advisories_date.map(|date| format!(", whose newest advisory is of {date}"));
    format!("according to the release data of {}{}", data.date, newest.unwrap_or_default())
}

fn applies<'a>(
    advisory: &'a Advisory,
    release: Release,
    row: &Row<'_, Server>,
) -> Option<Applying<'a>> {
    let is_in_go = || {
        let go = row.text(server::GO)?.trim_start_matches("go").split(' ').next()?;
        Some(
            Release::of(go)
                .or_else(|| Release::of(&format!("{go}.0")))?
                .lacks(&advisory.fixed_in_go),
        )
    };
    if !advisory.affects(release) && (advisory.fixed_in_go.is_empty() || is_in_go() != Some(true)) {
        return None;
    }
    // Only a whole VARZ shows that a port is closed.
    let is_whole = row.text(server::GO).is_some();
    let is_met = advisory.needs.iter().all(|need| is_exposed(*need, row));
    let is_shown = is_met
        && advisory.unseen.is_none()
        && (is_whole || !advisory.needs.contains(&Exposure::NoMqtt));
    (is_met || !is_whole).then_some(Applying { is_shown, release, advisory })
}

pub(crate) fn is_exposed(need: Exposure, row: &Row<'_, Server>) -> bool {
    let is_open = |port| row.get(port).is_ok_and(|port: i64| port != 0);
    match need {
        Exposure::Websocket => is_open(server::WEBSOCKET_PORT),
        Exposure::Mqtt => is_open(server::MQTT_PORT),
        Exposure::NoMqtt => !is_open(server::MQTT_PORT),
        Exposure::LeafPort => is_open(server::LEAF_PORT),
        Exposure::MonitoringPort => is_open(server::HTTP_PORT) || is_open(server::HTTPS_PORT),
        Exposure::Jetstream => row.get(server::JETSTREAM).is_ok(),
        Exposure::OperatorMode => row.get(server::OPERATOR_MODE).is_ok(),
        Exposure::TlsVerify => row.get(server::TLS_VERIFY).unwrap_or(false),
        _ => false,
    }
}

/// The lowest release that none of these advisories affects, and that has no later one instead.
fn fixing_all(all: &[Applying<'_>], data: &Releases) -> Option<Release> {
    let newest = all.iter().map(|it| it.release).max()?;
    let fixes = data.advisories.iter().flat_map(|it| &it.fixed).copied();
    fixes.filter(|fix| *fix > newest && all.iter().all(|it| !it.advisory.affects(*fix))).min()
}
