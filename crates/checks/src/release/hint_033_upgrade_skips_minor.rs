//! `HINT_033`: a server was upgraded past a minor release.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use super::running::{finding, release_of};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::releases::{Release, Releases};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_033",
    slug: "upgrade-skips-minor",
    title: "a server was upgraded past a minor release",
    severity: Severity::Info,
    category: "Consistency",

    scan: scan::<UpgradeSkipsMinor>()
        .and_logs(logged::releases::skipped_minors)
        .finds(Trouble::Release)
        .role(Role::Advice),
    page: include_str!("hint_033_upgrade_skips_minor.md"),
    ..ON_SERVERS
};

struct UpgradeSkipsMinor;

impl RowCheck for UpgradeSkipsMinor {
    type Table = Server;
    type Past = Option<Release>;
    const COLUMNS: &'static [&'static Declared] = &[server::VERSION.declared()];
    const SINCE_BEFORE: bool = true;

    fn judge(seen: &Seen<'_, Server>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let release = seen.row().and_then(|_| release_of(seen))?;
        let before = past.replace(release).ok_or(Reason::FirstEpoch)?;
        let skipped = skipped_lines(before, release, at.settings.releases());
        if skipped.is_empty() {
            return Ok(Outcome::Ok);
        }
        let claim = skipped_claim(before, release, &skipped);
        finding(Severity::Info, claim, &[seen], at)
            .columns(Vec::new())
            .detail("skipped", skipped)
            .into()
    }
}

pub(crate) fn skipped_lines(before: Release, release: Release, data: &Releases) -> Vec<String> {
    let between = data
        .lines_after(before)
        .map(|line| line.latest.line())
        .filter(|line| *line < release.line());

    between.map(|(major, minor)| format!("{major}.{minor}")).collect()
}

pub(crate) fn skipped_claim(before: Release, release: Release, skipped: &[String]) -> Claim {
    let step = Phrase::from("also read the upgrade guide of ")
        .names(skipped)
        .text(" for changes that concern ")
        .subject();
    Claim::new(Verb::WAS, "upgraded past a minor release", step).detail(
        Phrase::from("from ").name(&before.to_string()).text(" to ").name(&release.to_string()),
    )
}
