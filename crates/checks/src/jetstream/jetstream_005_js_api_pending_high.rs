//! `JETSTREAM_005`: many JetStream API requests are pending on a server.

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, jetstream, server, stream};
use nats_hindsight_snapshot::Endpoint;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::jetstream::api;
use crate::jetstream::api_accounts::AccountGrowth;
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_005",
    slug: "js-api-pending-high",
    title: "many JetStream API requests are pending on a server",
    severity: Severity::Warning,
    category: "Performance",
    required: &[&[Endpoint::VARZ], &[Endpoint::JSZ]],
    thresholds: &[&INFLIGHT],
    scan: scan::<ApiPendingHigh>().and_logs(logged::stalls::api_dropped).finds(Trouble::ApiBacklog),
    page: include_str!("jetstream_005_js_api_pending_high.md"),
    ..ON_SERVERS
};

static INFLIGHT: Threshold =
    Threshold::count("inflight", 1000, "number of pending requests at which a server is reported");

struct ApiPendingHigh;

impl RowCheck for ApiPendingHigh {
    type Table = Server;
    type Past = AccountGrowth;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_API_INFLIGHT.declared(),
        jetstream::API_INFLIGHT.declared(),
        jetstream::DOMAIN.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::account::API_TOTAL.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, accounts: &mut AccountGrowth, at: &Judging<'_>) -> Judged {
        if !server.has_jetstream()? {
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
        let (waiting, most) = (told[1], at.settings.count(&INFLIGHT));
        let reading = Reading::count("pending JetStream API requests", waiting);
        at.measure(server.subject(), reading.limit("threshold", most));
        accounts.look(std::slice::from_ref(server), stream::account::API_TOTAL);
        if waiting < most {
            accounts.reset();
            return Ok(Outcome::Ok);
        }
        let step =
            Phrase::from("reduce the JetStream API requests that the busiest account sends to ")
                .subject();
        let domain = row.get(jetstream::DOMAIN)?;
        let pending = format!("at least {} pending (threshold {})", number(waiting), number(most));
        let claim = Claim::new(Verb::HAVE, "a backlog of JetStream API requests", step)
            .breakdown(accounts.largest("Accounts with the most requests"))
            .run(Command::new(api::BY_ACCOUNT))
            .detail(pending.as_str())
            .afterwards(
                Phrase::from("to find the cause, search the log of ")
                    .subject()
                    .text(" for \"limit reached, dropping\" and \"took too long\""),
            )
            .related(Relation::MetaGroup, [Subject::MetaGroup { domain }]);
        let columns = [jetstream::API_INFLIGHT.declared()];
        Bad::new(
            Severity::Warning,
            claim,
            format!(
                "two samples of api.inflight show JetStream API requests queuing up: {pending}"
            ),
        )
        .columns(vec![server::JS_API_INFLIGHT.declared()])
        .detail("waiting", waiting)
        .facts(server.facts_of_jetstream(&columns))
        .facts(server.facts_of_statsz(&[server::JS_API_INFLIGHT.declared()]))
        .into()
    }
}
