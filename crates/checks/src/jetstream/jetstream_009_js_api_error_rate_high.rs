//! `JETSTREAM_009`: many requests to the API of JetStream fail.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Server;

use crate::check::Check;
use crate::jetstream::api::{self, Before, Requests};
use crate::kit::{ClusterCheck, Judged, Level, ON_CLUSTERS, Open, Outcome, Seen, scan_clusters};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_009",
    slug: "js-api-error-rate-high",
    title: "many requests to the API of JetStream fail",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&SHARE, &MIN_ERRORS],
    scan: scan_clusters::<ErrorRateHigh>(),
    page: include_str!("jetstream_009_js_api_error_rate_high.md"),
    ..ON_CLUSTERS
};

static SHARE: Threshold =
    Threshold::percent("share", 10, "a smaller share that fails is no finding");

static MIN_ERRORS: Threshold =
    Threshold::count("min_errors", 100, "fewer errors since the epoch before are no finding");

struct ErrorRateHigh;

impl ClusterCheck for ErrorRateHigh {
    type Past = (Before, Open);
    const COLUMNS: &'static [&'static Declared] = api::COLUMNS;
    const SINCE_BEFORE: bool = true;

    fn judge(
        servers: &[Seen<'_, Server>],
        (before, open): &mut Self::Past,
        at: &Judging<'_>,
    ) -> Judged {
        let Some(requests) = Requests::since(before, servers)? else {
            return Ok(Outcome::NotApplicable);
        };
        let Requests { total, errors, .. } = requests;
        if errors < at.settings.count(&MIN_ERRORS) {
            *open = Open::default();
            return Ok(Outcome::Ok);
        }
        let failed = Level::of(errors, i64::try_from(total).unwrap_or(i64::MAX));
        failed.judge(&SHARE, open, at, |failed| {
            let step = "find the program that asks for streams or consumers that do not exist";
            let claim = Claim::new(Verb::HAVE, "many failed requests to JetStream", step)
                .detail(format!("{} % of {total}", failed.percent()));
            let summary = format!("{errors} of {total} requests failed since the epoch before");
            requests.bad(claim, summary, servers)
        })
    }
}
