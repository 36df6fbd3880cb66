//! `JETSTREAM_004`: clients send very many requests to the API of JetStream.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Server;

use crate::check::Check;
use crate::jetstream::api::{self, Before, Requests};
use crate::kit::{ClusterCheck, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_004",
    slug: "js-api-request-rate-high",
    title: "clients send very many requests to the API of JetStream",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&RATE, &MIN_REQUESTS],
    scan: scan_clusters::<RequestRateHigh>(),
    page: include_str!("jetstream_004_js_api_request_rate_high.md"),
    ..ON_CLUSTERS
};

static RATE: Threshold = Threshold::per_second("rate", 100, "so many requests are a finding");

static MIN_REQUESTS: Threshold =
    Threshold::count("min_requests", 1000, "fewer requests since the epoch before are no finding");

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
        if rate < at.settings.count(&RATE) || total < at.settings.count(&MIN_REQUESTS) {
            return Ok(Outcome::Ok);
        }
        let step = "find the program that creates a consumer or looks up a stream for each message";
        let claim = Claim::new(Verb::HAVE, "very many requests to JetStream", step)
            .detail(format!("{rate} per second"));
        let summary = format!("{total} requests since the epoch before, {rate} per second");
        requests.bad(claim, summary, servers).into()
    }
}
