//! `JETSTREAM_009`: the JetStream API error rate is high.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Server;

use crate::check::Check;
use crate::jetstream::api::{self, Before, Requests};
use crate::kit::{ClusterCheck, Judged, Level, ON_CLUSTERS, Open, Outcome, Seen, scan_clusters};
use crate::report::{Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_009",
    slug: "js-api-error-rate-high",
    title: "the JetStream API error rate is high",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&SHARE, &MIN_ERRORS],
    scan: scan_clusters::<ErrorRateHigh>(),
    page: include_str!("jetstream_009_js_api_error_rate_high.md"),
    ..ON_CLUSTERS
};

static SHARE: Threshold =
    Threshold::percent("share", 10, "share of failed requests at which a cluster is reported");

static MIN_ERRORS: Threshold =
    Threshold::count("min_errors", 100, "fewest errors between two snapshots that are reported");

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
        let most = at.settings.count(&SHARE);
        let share = errors as f64 * 100.0 / total.max(1) as f64;
        let reading = Reading::new("JetStream API errors", Unit::Percent, share);
        api::measure(servers, reading.limit("threshold", most), at);
        if errors < at.settings.count(&MIN_ERRORS) {
            *open = Open::default();
            return Ok(Outcome::Ok);
        }
        let failed = Level::of(errors, i64::try_from(total).unwrap_or(i64::MAX));
        failed.judge(&SHARE, open, at, |failed| {
            let (counted, percent) = (failed.of_limit("requests"), failed.percent());
            let step = "find the account whose api.errors grows fastest";
            let claim = Claim::new(Verb::HAVE, "a high JetStream API error rate", step)
                .run(Command::new(api::BY_ACCOUNT))
                .then("in that account, watch the API advisories for the failing requests and their clients")
                .run(Command::new(api::ADVISORIES))
                .detail(format!("{counted} failed ({percent} %, threshold {most} %)"))
                .afterwards("to find the cause, search the logs of the applications for JetStream API errors");
            let summary = format!(
                "{counted} to the JetStream API failed since the previous snapshot ({percent} %, threshold {most} %)"
            );
            requests.bad(claim, summary, servers)
        })
    }
}
