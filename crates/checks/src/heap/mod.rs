//! Says what a heap profile shows. That adds to the findings about memory, and is never a finding itself.

mod holders;
mod uses;

use nats_hindsight_model::heap::{HeapProfile, Part, Use};
use smol_str::SmolStr;

pub use holders::{COLUMNS, Holders};

use crate::internal::Trouble;
use crate::report::{HeapRow, HeapShare, Invocation, Sentence, Step, rfc3339};
use crate::verdict::{Claim, Phrase};
use crate::words::bytes;
use uses::wording;

/// The troubles that a profile adds to.
pub const EXPLAINS: [Trouble; 2] = [Trouble::MemoryHigh, Trouble::MemoryLimit];

/// A use with this percentage is part of the answer.
const LARGE: u64 = 25;

/// A heap below this percentage of the resident memory does not explain it. Garbage alone leaves it near 50.
const OF_RESIDENT: u64 = 20;

/// What replies from about the time of a profile show of its server.
pub struct Process<'a> {
    pub id: &'a SmolStr,
    pub resident: Option<u64>,
    pub holders: &'a Holders,
}

fn percent(part: u64, whole: u64) -> u64 {
    u64::try_from(u128::from(part) * 100 / u128::from(whole.max(1))).unwrap_or(u64::MAX)
}

/// The shares of a profile, and the answer that they give.
pub fn describe(
    profile: &HeapProfile,
    server: Option<&str>,
    process: Option<&Process<'_>>,
) -> HeapRow {
    let total = profile.bytes();
    let share = |part: &Part| HeapShare {
        kind: wording(part.used_for).key.to_owned(),
        label: wording(part.used_for).label.to_owned(),
        percent: percent(part.bytes, total),
        function: part.function.clone(),
        likely: process.map(|it| it.holders.likely(it.id, part)).unwrap_or_default(),
    };
    let shares = profile.parts.iter().filter(|_| profile.is_telling()).map(share);
    let mut row = HeapRow {
        server: server.map(str::to_owned),
        where_: profile.path.clone(),
        gathered: profile.epoch.is_some(),
        time: profile.time.map(rfc3339),
        sampled_bytes: total,
        resident_bytes: process.and_then(|it| it.resident),
        says: Sentence::default(),
        steps: Vec::new(),
        shares: shares.filter(|it| it.percent > 0).collect(),
        findings: Vec::new(),
    };
    row.says = answer(&row, &profile.parts);
    row.steps = if explains_memory(&row) {
        let large = profile.parts.iter().filter(|it| percent(it.bytes, total) >= LARGE).take(2);
        large
            .map(|it| Step {
                says: wording(it.used_for).step.into(),
                run: Invocation::default(),
                finding: None,
            })
            .collect()
    } else {
        vec![take_another()]
    };
    row
}

fn explains_memory(row: &HeapRow) -> bool {
    !row.shares.is_empty()
        && row.resident_bytes.is_none_or(|all| percent(row.sampled_bytes, all) >= OF_RESIDENT)
}

fn answer(row: &HeapRow, parts: &[Part]) -> Sentence {
    let mut says = match &row.server {
        Some(server) => Sentence::from("the heap of ").name(server),
        None => Sentence::from("the heap in ").name(&row.where_),
    };
    let Some(first) = row.shares.first() else {
        return says.text(&format!(
            " is too small to tell what uses it: about {}",
            bytes(row.sampled_bytes)
        ));
    };
    says = says.text(if first.percent < LARGE {
        " has no main use: the largest, "
    } else {
        " is used "
    });
    let told = row.shares.iter().filter(|it| it.percent >= LARGE).count().clamp(1, 2);
    for (at, (share, part)) in row.shares.iter().zip(parts).enumerate().take(told) {
        let HeapShare { label, percent, .. } = share;
        says = says.text(&match (at, *percent) {
            (0, 51..) => format!("mostly for {label} ({percent} %)"),
            (0, LARGE..) => format!("for {label} ({percent} %)"),
            (0, _) => format!("at {percent} %, is {label}"),
            _ => format!(", and for {label} ({percent} %)"),
        });
        if matches!(part.used_for, Use::Other | Use::Outside) && !share.function.is_empty() {
            says = says.text(", led by ").name(&share.function);
        } else if !share.likely.is_empty() {
            says = says.text(", probably because of ").then(&share.likely);
        }
    }
    match row.resident_bytes.filter(|_| !explains_memory(row)) {
        Some(all) => says.text(&format!(
            ", but is only {} % of the resident memory",
            percent(row.sampled_bytes, all)
        )),
        None => says,
    }
}

fn take_another() -> Step {
    let command = ["nats", "server", "request", "profile", "heap"].map(str::to_owned).into();
    Step {
        says: "if memory is high, take another profile in a few minutes, since each shows the heap at the last garbage collection".into(),
        run: Invocation { command, system_account: true, ..Invocation::default() },
        finding: None,
    }
}

/// A claim about the memory of a server with the answer of its profile, if that explains the memory.
pub fn explained(claim: &Claim, row: &HeapRow) -> Option<Claim> {
    let step = row.steps.first().filter(|_| explains_memory(row))?;
    let step = Phrase::default().sentence(&row.says).text(". ").sentence(&step.says.capitalized());
    let afterwards =
        Phrase::from("start with the profile from that time, in which ").sentence(&row.says);
    Some(claim.clone().with_first_step(step).afterwards(afterwards))
}
