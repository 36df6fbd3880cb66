//! `CONN_001`: many clients of a server have a high RTT.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::{open, page};
use nats_hindsight_model::rows::tables::{ConnectionPage, Server};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Client, Hidden, Judged, Measured, ON_CLIENTS, Outcome, RowCheck, Seen, scan,
};
use crate::report::{Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Suspicion, Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "CONN_001",
    slug: "high-client-rtt",
    title: "many clients of a server have a high RTT",
    severity: Severity::Info,
    category: "Performance",
    thresholds: &[&RTT, &SHARE, &LEAST, &YOUNG],
    scan: scan::<HighClientRtt>().finds(Trouble::Latency).marks_connections(Some("rtt_ns")),
    page: include_str!("conn_001_high_client_rtt.md"),
    ..ON_CLIENTS
};

static RTT: Threshold = Threshold::millis("rtt", 100, "RTT at which a client counts as slow");

static SHARE: Threshold =
    Threshold::percent("share", 20, "share of the clients with a high RTT at which it is reported");

static LEAST: Threshold = Threshold::count("least", 5, "minimum number of clients with a high RTT");

static YOUNG: Threshold = Threshold::seconds(
    "young",
    10,
    "younger connections are ignored, because their first RTT includes authentication",
);

struct HighClientRtt;

/// Round trip in milliseconds, and age of the connection in milliseconds.
type Trip = (u64, i64);

impl RowCheck for HighClientRtt {
    type Table = Server;
    type Past = ();
    const CLIENTS: bool = true;
    const COLUMNS: &'static [&'static Declared] = &[
        page::NOW.declared(),
        open::KIND.declared(),
        open::PROTOCOL.declared(),
        open::START.declared(),
        open::RTT.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, (): &mut (), at: &Judging<'_>) -> Judged {
        let (rtt, young) = (at.settings.count(&RTT), at.settings.millis(&YOUNG));
        let is_settled = |trip: &Trip| trip.1 >= young;
        let is_slow = |trip: &Trip| is_settled(trip) && trip.0 >= rtt;
        // The share of an incomplete list says nothing about the rest: it may be sorted by RTT.
        let suspect = || {
            let trips = Measured::of(server.some_clients(), trip).ok()?;
            let slow = trips.share(is_settled, is_slow);
            let what = format!("an RTT of {rtt} ms or more on {slow} listed clients");
            let proof = "save `/connz?subs=true&limit=100000`, or record with `--profile full`, to list all clients";
            slow.reaches(&LEAST, &SHARE, at).then(|| Suspicion::new(Verb::HAVE, what, proof))
        };
        let trips =
            Measured::of(server.clients().map_err(|hidden| hidden.suspecting(suspect()))?, trip)?;
        let slow = trips.share(is_settled, is_slow);
        let percent = at.settings.count(&SHARE);
        let share = slow.part as f64 * 100.0 / slow.whole.max(1) as f64;
        let reading = Reading::new("clients with a high RTT", Unit::Percent, share);
        at.measure(server.subject(), reading.limit("threshold", percent));
        if !slow.reaches(&LEAST, &SHARE, at) {
            return Ok(Outcome::Ok);
        }
        let programs = trips.programs(is_slow, ("round trip", open::RTT.declared()));
        let step = Phrase::from("check the network path of ")
            .names(&programs.distinct_names())
            .text(", and connect to a closer server if there is one");
        let claim = Claim::new(Verb::HAVE, "many clients with a high RTT", step)
            .run(Command::new(
                "nats server request connections --name={server} --sort=rtt --limit=10",
            ))
            .detail(format!("{slow} at {rtt} ms or more (threshold {percent} %)"));
        let summary = format!(
            "{slow} clients have an RTT of {rtt} ms or more (threshold {percent} % of the clients)"
        );
        Bad::new(Severity::Info, claim, summary)
            .detail("slow", slow.part)
            .detail("measured", slow.whole)
            .clients(&programs, "rtt_ms", |(rtt_ms, _)| rtt_ms)
            .into()
    }
}

/// The round trip of a connection; `None` if it is never measured, or was not yet.
fn trip(client: &Client<'_>) -> Result<Option<Trip>, Hidden> {
    let now = client.row.above::<ConnectionPage>().get(page::NOW)?;
    let age_ms = millis_between(client.get(open::START)?, now);
    let rtt = client.get(open::RTT)?;
    let is_measured = !rtt.is_zero() && client.get(open::PROTOCOL)? != "mqtt";
    let rtt_ms = u64::try_from(rtt.as_millis()).unwrap_or(u64::MAX);
    Ok(is_measured.then_some((rtt_ms, age_ms)))
}
