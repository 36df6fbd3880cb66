//! `JETSTREAM_004`: the JetStream API request rate is high.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Server;

use crate::check::Check;
use crate::jetstream::api::{self, Before, Requests};
use crate::kit::{ClusterCheck, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::report::{Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Reading, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_004",
    slug: "js-api-request-rate-high",
    title: "the JetStream API request rate is high",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&RATE, &MIN_REQUESTS],
    scan: scan_clusters::<RequestRateHigh>(),
    page: include_str!("jetstream_004_js_api_request_rate_high.md"),
    ..ON_CLUSTERS
};

static RATE: Threshold = Threshold::per_second(
    "rate",
    100,
    "JetStream API requests per second at which a cluster is reported",
);

static MIN_REQUESTS: Threshold = Threshold::count(
    "min_requests",
    1000,
    "fewest requests between two snapshots that are reported",
);

struct RequestRateHigh;

impl ClusterCheck for RequestRateHigh {
    type Past = Before;
    const COLUMNS: &'static [&'static Declared] = api::COLUMNS;
    const SINCE_BEFORE: bool = true;

    fn judge(servers: &[Seen<'_, Server>], before: &mut Before, at: &Judging<'_>) -> Judged {
        let Some(requests) = Requests::since(before, servers)? else {
            return Ok(Outcome::NotApplicable);
        };
        let Requests { total, rate, .. } = requests;
        let most = at.settings.count(&RATE);
        let reading = Reading::new("JetStream API requests", Unit::PerSecond, rate as f64);
        api::measure(servers, reading.limit("threshold", most), at);
        if rate < most || total < at.settings.count(&MIN_REQUESTS) {
            return Ok(Outcome::Ok);
        }
        let (rate, most) = (number(rate), number(most));
        let step = "find the account whose api.total grows fastest";
        let claim = Claim::new(Verb::HAVE, "a high JetStream API request rate", step)
            .run(Command::new(api::BY_ACCOUNT))
            .then("in that account, look for a client that creates a consumer or requests stream info for every message")
            .run(Command::new(api::ADVISORIES))
            .detail(format!("{rate} requests per second (threshold {most})"))
            .afterwards("to find the cause, check which applications started or reconnected");
        let summary = format!(
            "the servers handled {} JetStream API requests since the previous snapshot, {rate} per second (threshold {most})",
            number(total)
        );
        requests.bad(claim, summary, servers).into()
    }
}
