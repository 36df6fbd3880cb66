//! `OPT_IDLE_001`: a server that its cluster could do without is nearly idle.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Always, Bad, Gain, Hidden, Judged, ON_SERVER_STREAMS, Outcome, RowCheck, Seen, per_cluster,
    scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb, millis_between};
use crate::words::no_less_than;

pub(super) static CHECK: Check = Check {
    code: "OPT_IDLE_001",
    slug: "underutilized-server",
    title: "a server that its cluster could do without is nearly idle",
    severity: Severity::Info,
    category: "Health",
    thresholds: &[&CPU, &CONNECTIONS, &WINDOW],
    scan: scan::<UnderutilizedServer>().finds(Trouble::Waste).role(Role::Advice),
    page: include_str!("opt_idle_001_underutilized_server.md"),
    ..ON_SERVER_STREAMS
};

static CPU: Threshold =
    Threshold::percent("cpu", 5, "CPU usage per core below which a server is idle");

static CONNECTIONS: Threshold =
    Threshold::count("connections", 10, "connections below which a server is idle");

static WINDOW: Threshold = Threshold::seconds("window", 86_400, "time for which it has to be idle");

struct UnderutilizedServer;

impl RowCheck for UnderutilizedServer {
    type Table = Server;
    type Past = Always;
    const COLUMNS: &'static [&'static Declared] = &[
        server::CPU.declared(),
        server::PROCESSORS.declared(),
        server::CORES.declared(),
        server::CONNECTIONS.declared(),
        server::JETSTREAM.declared(),
        stream::REPLICAS.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, always: &mut Always, at: &Judging<'_>) -> Judged {
        seen.row()?;
        if seen.context().cluster.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        let cores = seen.get(server::PROCESSORS).or_else(|_| seen.get(server::CORES))?.max(1);
        let is_idle = seen.get(server::CPU)? / (cores as f64) < at.settings.count(&CPU) as f64
            && seen.get(server::CONNECTIONS)? < at.settings.count(&CONNECTIONS);
        let since = always.look(is_idle, (at.settings.millis(&WINDOW), Always::LOOKS), at);
        if !is_spare(seen)? {
            return Ok(Outcome::NotApplicable);
        }
        let Some(since) = since? else { return Ok(Outcome::Ok) };
        let step = Phrase::from("check whether the cluster needs ")
            .subject()
            .text(" for peaks or for redundancy");
        let claim = Claim::new(Verb::BE, "nearly idle", step)
            .detail(format!("for {}", no_less_than(millis_between(since, at.context.time))));
        Bad::of(Severity::Info, claim).since(since).gain(1, Gain::Servers).into()
    }
}

/// Whether the cluster keeps its redundancy without a server.
fn is_spare(seen: &Seen<'_, Server>) -> Result<bool, Hidden> {
    let others = per_cluster(seen, (), |all, ()| all.len() - 1);
    let with_jetstream = per_cluster(seen, (), |all, ()| {
        all.iter().map(|one| one.has_jetstream().map(u64::from)).sum::<Result<u64, Hidden>>()
    })? - u64::from(seen.has_jetstream()?);
    if !seen.has_jetstream()? || with_jetstream < 3 {
        return Ok(others >= 3 && !seen.has_jetstream()?);
    }
    let replicas = seen.replicas()?.map(|(_, row)| row.get(stream::REPLICAS));
    let replicas = replicas.collect::<Result<Vec<_>, _>>()?.into_iter().max();
    Ok(replicas.is_none_or(|replicas| with_jetstream > 3 && replicas <= with_jetstream))
}
