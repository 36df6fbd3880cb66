//! `CLUSTER_003`: a server has a high number of HA assets.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, Server, consumer, server, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, Level, ON_SERVER_LOAD, Open, Outcome, RowCheck, Seen, WITH_STREAMS, scan,
};
use crate::report::{Breakdown, Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_003",
    slug: "high-ha-assets",
    title: "a server has a high number of HA assets",
    severity: Severity::Warning,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&ASSETS, &SHARE],
    scan: scan::<HighHaAssets>().finds(Trouble::HighCount).marks("ha_assets"),
    page: include_str!("cluster_003_high_ha_assets.md"),
    ..ON_SERVER_LOAD
};

static ASSETS: Threshold = Threshold::count(
    "assets",
    1000,
    "number of replicated streams and consumers on one server at which it is reported",
);

static SHARE: Threshold = Threshold::percent(
    "share",
    90,
    "share of max_ha_assets at which it is reported, if that limit is set",
);

struct HighHaAssets;

impl RowCheck for HighHaAssets {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::HA_ASSETS.declared(),
        server::MAX_HA_ASSETS.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::REPLICAS.declared(),
        consumer::REPLICAS.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        if !server.has_jetstream()? {
            return Ok(Outcome::NotApplicable);
        }
        // The meta group is counted in the field and not in the limit.
        let assets = server.get(server::HA_ASSETS)?.saturating_sub(1);
        let threshold = at.settings.count(&ASSETS);
        let is_many = assets >= threshold;
        let most = match server.get(server::MAX_HA_ASSETS) {
            Err(_) if is_many => 0,
            most => most?,
        };
        let limit = i64::try_from(most).unwrap_or(i64::MAX);
        let near = Level::of(assets, limit).is_reached(at.settings.count(&SHARE), open);
        // The limit that a finding is about: max_ha_assets, unless only the threshold is reached.
        let by_setting = most > 0 && (near == Some(true) || !is_many);
        let (setting, bound) =
            if by_setting { ("max_ha_assets", most) } else { ("threshold", threshold) };
        at.measure(server.subject(), Reading::count("HA assets", assets).limit(setting, bound));
        if near != Some(true) && !is_many {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("look for unused streams and consumers on ")
            .subject()
            .text(", and for consumers with more replicas than they need");
        let counted = words::quantity(
            assets,
            "replicated stream or consumer",
            "replicated streams and consumers",
        );
        let counted = format!("{counted} ({setting} {})", words::number(bound));
        let (verb, what) = if by_setting {
            (Verb::BE, "near max_ha_assets")
        } else {
            (Verb::HAVE, "a high number of HA assets")
        };
        let claim = Claim::new(verb, what, step)
            .breakdown(by_stream(server, assets))
            .run(Command::new("nats server report jetstream --host={server}"))
            .detail(counted.as_str())
            .afterwards(
                Phrase::from(
                    "to find the cause, check which streams and consumers were created on ",
                )
                .subject(),
            );
        Bad::new(Severity::Warning, claim, format!("the server hosts {counted}")).into()
    }
}

/// Each replicated stream counts with its replicated consumers. A consumer without `num_replicas` has those of its stream.
fn by_stream(server: &Seen<'_, Server>, assets: u64) -> Breakdown {
    let all = server.per_stream(|row| {
        let replicated = row
            .below::<Consumer>()
            .filter(|it| it.get(consumer::REPLICAS).is_ok_and(|replicas| replicas != 1));
        (row.get(stream::REPLICAS).ok()? > 1).then(|| 1 + replicated.count() as u64)
    });
    Breakdown::new("Streams with the most assets", all).of_total(Unit::Count, assets)
}
