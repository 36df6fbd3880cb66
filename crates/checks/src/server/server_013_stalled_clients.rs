//! `SERVER_013`: a server stalled publishers because of a slow subscriber.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Connection, ConnectionPage, Server, server};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Frequency, Judged, ON_SERVER_LOAD, Outcome, PER_HOUR, RowCheck, Seen, TroubleCounter,
    WINDOW, scan,
};
use crate::logged;
use crate::report::{Sentence, Severity};
use crate::server::steps::find_in_log;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_013",
    slug: "stalled-clients",
    title: "a server stalled publishers because of a slow subscriber",
    severity: Severity::Info,
    category: "Performance",
    thresholds: &[&NEW, &WINDOW, &PER_HOUR],
    scan: scan::<StalledClients>()
        .and_logs(logged::clients::stalled)
        .finds(Trouble::PublisherStalled),
    page: include_str!("server_013_stalled_clients.md"),
    ..ON_SERVER_LOAD
};

pub(crate) static NEW: Threshold =
    Threshold::count("new", 10, "number of new stalls at which it is reported");

/// Most names in the details of a finding.
const SHOWN: usize = 50;

struct StalledClients;

impl RowCheck for StalledClients {
    type Table = Server;
    type Past = TroubleCounter;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::STALLED_CLIENTS.declared(),
        open::NAME.declared(),
        open::STALLS.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, past: &mut TroubleCounter, at: &Judging<'_>) -> Judged {
        let Some(count) = server.since_2_12(server::STALLED_CLIENTS)? else {
            return Ok(Outcome::NotApplicable);
        };
        let start = server.get(server::START)?;
        let often = Frequency::of(&NEW, at);
        let least = often.expected_in(at.context.since_previous_ms());
        server.measure_growth(("new stalls", count), past.counter, least, at);
        let trouble = past.trouble(count, start, often, at)?;
        let Some(trouble) = trouble else { return Ok(Outcome::Ok) };
        let readers = readers(server);
        let stalls = trouble.counted("stall", "stalls");
        let (step, detail) = if readers.is_empty() {
            let step = Phrase::from("find the clients with the most pending bytes on ").subject();
            (step, Phrase::from(stalls.as_str()))
        } else {
            let clients = Sentence::from(if readers.len() == 1 { "client " } else { "clients " })
                .names(&readers, 3);
            let step = Phrase::from("find out why ")
                .sentence(&clients)
                .text(" cannot keep up with the message rate");
            (step, Phrase::from(format!("{stalls}, waiting for ")).sentence(&clients))
        };
        let claim = Claim::new(Verb::state("stalls", "stall", "stalled"), "its publishers", step)
            .run(Command::new(
                "nats server request connections --name={server} --sort=pending --limit=10",
            ))
            .detail(detail)
            .afterwards(find_in_log("Producer was stalled"));
        let summary = format!(
            "the server paused publishers because a subscriber had too many bytes pending: {stalls}"
        );
        let readers: Vec<&str> = readers.iter().map(SmolStr::as_str).collect();
        trouble.count_in(Bad::new(Severity::Info, claim, summary).detail("readers", readers)).into()
    }
}

/// The clients for which producers had to wait, the worst first. Stalls stand on the reader's row.
fn readers(server: &Seen<'_, Server>) -> Vec<SmolStr> {
    let pages = server.context().open.iter();
    let pages = pages.filter_map(|told| told.read::<ConnectionPage>().ok());
    let mut stalls: BTreeMap<SmolStr, u64> = BTreeMap::new();
    for row in pages.flat_map(|page| page.below::<Connection>()) {
        let (name, count) = (row.get(open::NAME), row.get(open::STALLS));
        if let (Ok(name), Ok(count @ 1..)) = (name, count) {
            let most = stalls.entry(name).or_default();
            *most = count.max(*most);
        }
    }
    stalls.remove("");
    let mut names: Vec<(SmolStr, u64)> = stalls.into_iter().collect();
    names.order_by_key(|(_, count)| Reverse(*count));
    names.into_iter().take(SHOWN).map(|(name, _)| name).collect()
}
