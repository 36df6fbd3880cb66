//! `JETSTREAM_009`: the JetStream API error rate is high.

use std::collections::BTreeSet;

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, Stream, server, stream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::api::{self, Before, Requests};
use crate::jetstream::api_accounts::AccountGrowth;
use crate::kit::{
    Bad, ClusterCheck, Frequency, Hidden, Judged, Level, ON_CLUSTERS, Open, Outcome, Seen, WINDOW,
    WITH_STREAMS, Window, scan_clusters,
};
use crate::report::{Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_009",
    slug: "js-api-error-rate-high",
    title: "the JetStream API error rate is high",
    severity: Severity::Warning,
    category: "Errors",
    enriching: WITH_STREAMS,
    thresholds: &[&SHARE, &MIN_ERRORS, &WINDOW],
    scan: scan_clusters::<ErrorRateHigh>().finds(Trouble::ApiErrors),
    page: include_str!("jetstream_009_js_api_error_rate_high.md"),
    ..ON_CLUSTERS
};

static SHARE: Threshold =
    Threshold::percent("share", 10, "share of failed requests at which a cluster is reported");

static MIN_ERRORS: Threshold =
    Threshold::count("min_errors", 100, "fewest errors within the window that are reported");

struct ErrorRateHigh;

/// The percentage of errors that applications reach by looking a stream or consumer up before they create it: up to
/// two failed lookups for each request that succeeds.
const LOOKUPS: u64 = 67;

#[derive(Default)]
struct Past {
    before: Before,
    accounts: AccountGrowth,
    window: Window,
    open: Open,
}

impl ClusterCheck for ErrorRateHigh {
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::START.declared(),
        server::NOW.declared(),
        server::JS_API_TOTAL.declared(),
        server::JS_API_ERRORS.declared(),
        stream::account::API_ERRORS.declared(),
        stream::NAME.declared(),
        stream::ALLOW_DIRECT.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
    ];
    const SINCE_BEFORE: bool = true;

    fn judge(servers: &[Seen<'_, Server>], past: &mut Past, at: &Judging<'_>) -> Judged {
        past.accounts.look(servers, stream::account::API_ERRORS);
        let Some(new) = Requests::since(&mut past.before, servers)? else {
            return Ok(Outcome::NotApplicable);
        };
        let most = at.settings.count(&SHARE);
        let share = new.errors as f64 * 100.0 / new.total.max(1) as f64;
        let reading = Reading::new("JetStream API errors", Unit::Percent, share);
        api::measure(servers, reading.limit("threshold", most), at);
        let errors = new.events(new.errors, at).beside(new.total);
        let Some(excess) = past.window.look(errors, Frequency::of(&MIN_ERRORS, at)) else {
            past.open = Open::default();
            past.accounts.reset();
            return Ok(Outcome::Ok);
        };
        let errors = excess.events;
        let requests = Requests::within(errors.millis(), errors.beside, errors.count);
        let failed = Level::of(requests.errors, i64::try_from(requests.total).unwrap_or(i64::MAX));
        let buckets = match buckets_without_direct_get(servers, requests.errors) {
            // Only the streams tell whether so many errors are harmless.
            Err(hidden) if failed.percent() > LOOKUPS.max(most) => return Err(hidden),
            buckets => buckets.unwrap_or_default(),
        };
        failed.judge(&SHARE, &mut past.open, at, |failed| {
            bad(requests, failed, most, &buckets, servers)
                .breakdown(past.accounts.largest("Accounts with the most errors"))
        })
    }
}

/// The buckets that are read through the API, in accounts that have counted half of these errors or more.
/// `jsMsgGetRequest` counts a missing key as a request and as an error, and a key that it finds as neither.
fn buckets_without_direct_get(
    servers: &[Seen<'_, Server>],
    errors: u64,
) -> Result<Vec<SmolStr>, Hidden> {
    let mut names = BTreeSet::new();
    for server in servers {
        for (_, account) in server.jetstream_accounts()? {
            if account.get(stream::account::API_ERRORS).is_ok_and(|own| own < errors / 2) {
                continue;
            }
            for row in account.below::<Stream>() {
                let name = row.get(stream::NAME)?;
                let is_read_by_key = matches!(
                    StreamRole::of(&row),
                    StreamRole::Bucket | StreamRole::ObjectStore | StreamRole::Mqtt
                );
                if is_read_by_key && !row.get(stream::ALLOW_DIRECT)? {
                    names.insert(name);
                }
            }
        }
    }
    Ok(names.into_iter().collect())
}

fn bad(
    requests: Requests,
    failed: Level,
    most: u64,
    buckets: &[SmolStr],
    servers: &[Seen<'_, Server>],
) -> Bad {
    let (counted, percent) = (failed.of_limit("requests"), failed.percent());
    let rate = format!("{counted} failed ({percent} %, threshold {most} %)");
    let errors = format!("{} errors, which may be", number(requests.errors));
    let (kind, detail) = if !buckets.is_empty() {
        ("missing_keys", Phrase::from(format!("{errors} reads of missing keys in ")).names(buckets))
    } else if percent > LOOKUPS {
        ("failing", rate.as_str().into())
    } else {
        ("lookups", format!("{errors} lookups of what does not exist yet").into())
    };
    let claim = |what| {
        let watch =
            "in that account, watch the API advisories for the failing requests and their clients";
        let search =
            "to find the cause, search the logs of the applications for JetStream API errors";
        Claim::new(
            Verb::HAVE,
            what,
            "check the applications of the account with the most new api.errors",
        )
        .run(Command::new(api::BY_ACCOUNT))
        .then(watch)
        .run(Command::new(api::ADVISORIES))
        .detail(detail)
        .afterwards(search)
    };
    let summary = format!(
        "{rate}; servers count \"not found\" as an error, and do not count successful message gets"
    );
    if kind == "failing" {
        return requests.bad(claim("a high JetStream API error rate"), summary, servers).kind(kind);
    }
    requests.bad(claim("many JetStream API errors"), summary, servers).kind(kind).milder()
}
