//! `CLUSTER_003`: a server keeps very many Raft groups.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVER_LOAD, Open, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_003",
    slug: "high-ha-assets",
    title: "a server keeps very many Raft groups",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&ASSETS, &SHARE],
    scan: scan::<HighHaAssets>(),
    page: include_str!("cluster_003_high_ha_assets.md"),
    ..ON_SERVER_LOAD
};

static ASSETS: Threshold =
    Threshold::count("assets", 1000, "replicated streams and consumers on one server");

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the limit max_ha_assets, where one is set");

struct HighHaAssets;

impl RowCheck for HighHaAssets {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::HA_ASSETS.declared(),
        server::MAX_HA_ASSETS.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        if server.row()?.get(server::JETSTREAM).is_err() {
            return Ok(Outcome::NotApplicable);
        }
        // The meta group is counted in the field and not in the limit.
        let assets = server.get(server::HA_ASSETS)?.saturating_sub(1);
        let is_many = assets >= at.settings.count(&ASSETS);
        let most = match server.get(server::MAX_HA_ASSETS) {
            Err(_) if is_many => 0,
            most => most?,
        };
        let limit = i64::try_from(most).unwrap_or(i64::MAX);
        let near = Level::of(assets, limit).is_reached(at.settings.count(&SHARE), open);
        if near != Some(true) && !is_many {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("place new streams on other servers than ").subject();
        let claim = Claim::new(Verb::HAVE, "very many replicated assets", step)
            .detail(format!("{assets} streams and consumers"));
        let limit = if most > 0 { format!(" of {most}") } else { String::new() };
        Bad::new(
            Severity::Warning,
            claim,
            format!("{assets}{limit} replicated streams and consumers"),
        )
        .into()
    }
}
