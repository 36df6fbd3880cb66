//! `OPT_BALANCE_004`: a server has far more stream replicas than its peers.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, jetstream, server};

use super::balance::{Members, SETTLE_AFTER, is_hot};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Hidden, Judged, ON_SERVER_STREAMS, Open, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_004",
    slug: "stream-replica-count-imbalance",
    title: "a server has far more stream replicas than its peers",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&FACTOR, &LEAST, &SETTLE_AFTER],
    scan: scan::<StreamReplicaCountImbalance>().finds(Trouble::StorageSkew).role(Role::Advice),
    page: include_str!("opt_balance_004_stream_replica_count_imbalance.md"),
    ..ON_SERVER_STREAMS
};

static FACTOR: Threshold =
    Threshold::percent("factor", 150, "share of the average at which a server is reported");

static LEAST: Threshold = Threshold::count("least", 10, "replicas above the average that it takes");

struct StreamReplicaCountImbalance;

impl RowCheck for StreamReplicaCountImbalance {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        jetstream::STREAMS.declared(),
        server::START.declared(),
        server::NOW.declared(),
        server::JETSTREAM.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let Some(members) = Members::of(seen, true, at)? else { return Ok(Outcome::NotApplicable) };
        let (own, average) = (streams(seen)?, members.average(streams)?);
        if !is_hot((own, average), [&FACTOR, &LEAST], open, at) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("check the placement tags of the streams on ")
            .subject()
            .text(", and move some to other servers");
        let claim = Claim::new(Verb::HAVE, "far more stream replicas than its peers", step)
            .run(Command::new("nats server report jetstream"))
            .detail(format!("{}, against an average of {}", number(own), number(average)));
        members.compare(streams)?.finding(claim).into()
    }
}

fn streams(one: &Seen<'_, Server>) -> Result<u64, Hidden> {
    Ok(one.jetstream()?.get(jetstream::STREAMS)?)
}
