//! `JETSTREAM_004`: the JetStream API request rate is high.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::api::{self, Before, Requests};
use crate::jetstream::api_accounts::AccountGrowth;
use crate::kit::{
    ClusterCheck, Frequency, Judged, ON_CLUSTERS, Outcome, Seen, WITH_STREAMS, Window,
    scan_clusters,
};
use crate::report::{Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Reading, Verb};
use crate::words::{duration_ms, number};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_004",
    slug: "js-api-request-rate-high",
    title: "the JetStream API request rate is high",
    severity: Severity::Warning,
    category: "Performance",
    enriching: WITH_STREAMS,
    thresholds: &[&RATE, &MIN_REQUESTS, &BURST],
    scan: scan_clusters::<RequestRateHigh>().finds(Trouble::ApiLoad),
    page: include_str!("jetstream_004_js_api_request_rate_high.md"),
    ..ON_CLUSTERS
};

static RATE: Threshold = Threshold::per_second(
    "rate",
    100,
    "JetStream API requests per second at which a cluster is reported",
);

static MIN_REQUESTS: Threshold =
    Threshold::count("min_requests", 1000, "fewest requests at that rate that are reported");

static BURST: Threshold =
    Threshold::seconds("burst", 60, "fewer requests than the rate gives in this time are info");

struct RequestRateHigh;

#[derive(Default)]
struct Past {
    before: Before,
    accounts: AccountGrowth,
    window: Window,
}

impl ClusterCheck for RequestRateHigh {
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = api::COLUMNS;
    const SINCE_BEFORE: bool = true;

    fn judge(servers: &[Seen<'_, Server>], past: &mut Past, at: &Judging<'_>) -> Judged {
        past.accounts.look(servers, stream::account::API_TOTAL);
        let Some(requests) = Requests::since(&mut past.before, servers)? else {
            return Ok(Outcome::NotApplicable);
        };
        let most = at.settings.count(&RATE);
        let reading = Reading::new("JetStream API requests", Unit::PerSecond, requests.rate as f64);
        api::measure(servers, reading.limit("threshold", most), at);
        let new = requests.events(requests.total, at).beside(requests.errors);
        let Some(excess) = past.window.look(new, frequency(at)) else {
            past.accounts.reset();
            return Ok(Outcome::Ok);
        };
        let events = excess.events;
        let requests = Requests::within(events.millis(), events.count, events.beside);
        let is_burst = excess.total < most.saturating_mul(at.settings.count(&BURST)) / 1000;
        let (rate, most) = (number(requests.rate), number(most));
        let step = "check whether the request rate of the busiest account (api.total) is expected";
        let claim = Claim::new(Verb::HAVE, "a high JetStream API request rate", step)
            .breakdown(past.accounts.largest("Accounts with the most requests"))
            .run(Command::new(api::BY_ACCOUNT))
            .then("in that account, look for a client that creates a consumer or requests stream info for every message")
            .run(Command::new(api::ADVISORIES))
            .detail(format!("{rate} requests per second (threshold {most})"))
            .afterwards("to find the cause, check which applications started or reconnected");
        let summary = format!(
            "the servers handled {} JetStream API requests in {}, {rate} per second (threshold {most})",
            number(requests.total),
            duration_ms(events.millis())
        );
        let bad = requests.bad(claim, summary, servers);
        if is_burst { bad.milder().into() } else { bad.into() }
    }
}

/// `min_requests` within the time that they take at `rate`. One request alone has no rate.
fn frequency(at: &Judging<'_>) -> Frequency {
    let least = at.settings.count(&MIN_REQUESTS).max(2);
    let window_ms = least.saturating_mul(1000) / at.settings.count(&RATE).max(1);
    Frequency { least, window_ms: i64::try_from(window_ms).unwrap_or(i64::MAX) }
}
