//! `HINT_030`: servers run a release line that no longer gets fixes.

use jiff::civil::Date;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use super::running::{by_release, ended, finding, if_known, today};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{ClusterCheck, Judged, ON_CLUSTERS, Seen, scan_clusters};
use crate::logged;
use crate::releases::{Release, Releases};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_030",
    slug: "release-out-of-support",
    title: "servers run a release line that no longer gets fixes",
    severity: Severity::Info,
    category: "Consistency",

    scan: scan_clusters::<ReleaseOutOfSupport>()
        .and_logs(logged::releases::out_of_support)
        .finds(Trouble::Release)
        .role(Role::Advice),
    page: include_str!("hint_030_release_out_of_support.md"),
    ..ON_CLUSTERS
};

struct ReleaseOutOfSupport;

impl ClusterCheck for ReleaseOutOfSupport {
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[server::VERSION.declared()];

    fn judge(servers: &[Seen<'_, Server>], (): &mut (), at: &Judging<'_>) -> Judged {
        let (running, data) = (by_release(servers)?, at.settings.releases());
        let is_over = |(release, servers)| Some((release, servers, ended(release, at)?));
        let Some((release, servers, end)) =
            running.iter().map(|(release, servers)| (*release, servers)).find_map(is_over)
        else {
            return if_known(&running, at);
        };
        let claim = out_of_support_claim(release, end, today(at), data);
        finding(Severity::Info, claim, servers, at).detail("support_ended", end.to_string()).into()
    }
}

pub(crate) fn out_of_support_claim(
    release: Release,
    end: Date,
    today: Date,
    data: &Releases,
) -> Claim {
    let supported = data
        .lines_after(release)
        .filter(|line| line.since <= today)
        .last()
        .map(|line| line.latest.line());
    let (major, minor) = supported.unwrap_or_default();
    let step = Phrase::from("plan the upgrade of ").subject().text(&format!(" to {major}.{minor}"));
    Claim::new(
        Verb::RUN,
        Phrase::default().name(&release.to_string()).text(", which is out of support"),
        step,
    )
    .together("a release that is out of support")
    .detail(format!("no fixes since {end}"))
    .same_as("HINT_029")
}
