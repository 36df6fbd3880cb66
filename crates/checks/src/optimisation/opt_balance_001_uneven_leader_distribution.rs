//! `OPT_BALANCE_001`: a server leads far more Raft groups than its share.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{
    Consumer, ConsumerPeer, Peer, Server, StreamPeer, consumer, server, stream,
};
use smol_str::SmolStr;

use super::balance::{Members, SETTLE_AFTER, is_hot};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Hidden, Judged, ON_SERVER_STREAMS, Open, Outcome, RowCheck, Seen, member_count, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_001",
    slug: "uneven-leader-distribution",
    title: "a server leads far more Raft groups than its share",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&FACTOR, &LEAST, &SETTLE_AFTER],
    scan: scan::<UnevenLeaderDistribution>().finds(Trouble::LeaderSkew).role(Role::Advice),
    page: include_str!("opt_balance_001_uneven_leader_distribution.md"),
    ..ON_SERVER_STREAMS
};

static FACTOR: Threshold = Threshold::percent(
    "factor",
    200,
    "share of its fair number of leaders at which a server is reported",
);

static LEAST: Threshold =
    Threshold::count("least", 10, "leaders above its fair number that it takes");

struct UnevenLeaderDistribution;

impl RowCheck for UnevenLeaderDistribution {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::NOW.declared(),
        server::JETSTREAM.declared(),
        stream::LEADER.declared(),
        consumer::LEADER.declared(),
        StreamPeer::NAME.declared(),
        ConsumerPeer::NAME.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let Some(members) = Members::of(seen, true, at)? else { return Ok(Outcome::NotApplicable) };
        let (led, fair) = leaders(seen)?;
        if !is_hot((led, fair), [&FACTOR, &LEAST], open, at) {
            return Ok(Outcome::Ok);
        }
        let step =
            Phrase::from("let ").subject().text(" step down from some streams and consumers");
        let claim = Claim::new(
            Verb::state("leads", "lead", "led"),
            "far more Raft groups than its share",
            step,
        )
        .run(Command::new("nats server report jetstream"))
        .detail(format!("{}, where {} would be fair", number(led), number(fair)));
        let compared = members.compare(|one| Ok(leaders(one).map_or(0, |(led, _)| led)))?;
        compared.finding(claim).detail("fair", fair).into()
    }
}

/// Parts of a leader. Every number of replicas divides it.
const WHOLE: u64 = 60;

/// How many replicated streams and consumers a server leads, and how many it would by chance.
fn leaders(one: &Seen<'_, Server>) -> Result<(u64, u64), Hidden> {
    let (mut led, mut parts) = (0, 0);
    let mut add = |peers: usize, leader: Option<&SmolStr>| {
        if peers > 0 {
            led += u64::from(leader == Some(one.name()));
            parts += WHOLE / (peers as u64 + 1);
        } else if leader.is_some_and(|name| !name.is_empty() && name != one.name()) {
            // A follower that lists no peers does not show the size of its group.
            return Err(Reason::FieldUnseen);
        }
        Ok(())
    };
    for (_, row) in one.replicas()? {
        member_count(&row)?;
        add(row.below::<StreamPeer>().count(), row.text(stream::LEADER))?;
        for row in row.below::<Consumer>() {
            add(row.below::<ConsumerPeer>().count(), row.text(consumer::LEADER))?;
        }
    }
    Ok((led, parts / WHOLE))
}
