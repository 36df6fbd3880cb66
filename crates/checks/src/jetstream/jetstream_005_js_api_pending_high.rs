//! `JETSTREAM_005`: very many requests to the API of JetStream wait on a server.

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, jetstream, server};
use nats_hindsight_snapshot::Endpoint;

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_005",
    slug: "js-api-pending-high",
    title: "very many requests to the API of JetStream wait on a server",
    severity: Severity::Warning,
    category: "Performance",
    required: &[&[Endpoint::VARZ], &[Endpoint::JSZ]],
    thresholds: &[&INFLIGHT],
    scan: scan::<ApiPendingHigh>(),
    page: include_str!("jetstream_005_js_api_pending_high.md"),
    ..ON_SERVERS
};

static INFLIGHT: Threshold =
    Threshold::count("inflight", 1000, "so many waiting requests are a finding");

struct ApiPendingHigh;

impl RowCheck for ApiPendingHigh {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_API_INFLIGHT.declared(),
        jetstream::API_INFLIGHT.declared(),
        jetstream::DOMAIN.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, (): &mut (), at: &Judging<'_>) -> Judged {
        if server.row()?.get(server::JETSTREAM).is_err() {
            return Ok(Outcome::NotApplicable);
        }
        // One reply may show a burst of milliseconds, two of them a queue.
        let row = server.jetstream()?;
        let statsz = server.statsz().and_then(|row| row.get(server::JS_API_INFLIGHT).ok());
        let mut told = [
            server.reported(server::JS_API_INFLIGHT)?,
            row.get(jetstream::API_INFLIGHT)?,
            statsz.unwrap_or(0),
        ];
        told.order();
        let waiting = told[1];
        if waiting < at.settings.count(&INFLIGHT) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("find the program that sends so many requests to ").subject();
        let domain = row.get(jetstream::DOMAIN)?;
        let claim = Claim::new(Verb::HAVE, "requests to JetStream that wait", step)
            .detail(format!("{waiting} at least"))
            .explained_by("META_006", Subject::MetaGroup { domain });
        let columns = [jetstream::API_INFLIGHT.declared()];
        Bad::new(
            Severity::Warning,
            claim,
            format!("at least {waiting} requests wait in two replies"),
        )
        .columns(vec![server::JS_API_INFLIGHT.declared()])
        .detail("waiting", waiting)
        .facts(server.facts_of_jetstream(&columns))
        .facts(server.facts_of_statsz(&[server::JS_API_INFLIGHT.declared()]))
        .into()
    }
}
