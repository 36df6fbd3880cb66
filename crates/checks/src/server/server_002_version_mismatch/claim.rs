//! What the finding says of mixed versions, and what it advises.

use std::cmp::Ordering;

use nats_hindsight_model::version::direction;

use super::Mix;
use super::finding::Version;
use super::history::Origin;
use crate::disagreement::{Stage, who_has_what};
use crate::verdict::{Claim, Command, Phrase, Verb};

/// Versions with the names of their servers, the most frequent first.
type Sides<'a> = [(&'a str, Vec<&'a str>)];

pub(super) fn claim<'a>(mix: &Mix<'a>, sorted: &[Version<'a>], origin: &Origin) -> Claim {
    let named =
        |(version, ids): &Version<'a>| (*version, ids.iter().map(|id| mix.name(id)).collect());
    let sides: Vec<Version<'a>> = sorted.iter().map(named).collect();
    let what = Phrase::from("mixed versions");
    let what = match (origin.cause, origin.stage) {
        _ if !origin.joined.is_empty() => {
            what.text(" after ").names(&origin.joined).text(" joined")
        }
        ("upgrade", Stage::Rolling) => what.text(" during a rolling upgrade"),
        ("rollback", Stage::Rolling) => what.text(" during a rollback"),
        ("upgrade", _) => what.text(" from a stalled upgrade"),
        ("rollback", _) => what.text(" from a stalled rollback"),
        _ => what,
    };
    let claim = Claim::new(Verb::HAVE, what, step(&sides, origin))
        .run(Command::new("nats server list"))
        .then(
            "change one server at a time: put it in lame duck mode, restart it on the \
             target version, and wait until it is healthy. A restart empties R1 memory streams",
        )
        .run(Command::new("nats server report health"))
        .detail(Phrase::default().sentence(&who_has_what(&sides)))
        .afterwards(
            Phrase::from("to see when each server changed its version, search the server logs of ")
                .subject()
                .text(" for \"Starting nats-server\""),
        )
        .in_part_if_silent(mix.cluster.silent.len());
    if origin.joined.is_empty() {
        claim
    } else {
        claim.together("mixed versions after servers joined")
    }
}

/// What to do first. Most servers run the old version during the first half of every upgrade, and a downgrade
/// can make streams unreadable. So the step mentions a downgrade only if a rollback was seen.
fn step(sides: &Sides<'_>, origin: &Origin) -> Phrase {
    let is_rollback = origin.cause == "rollback";
    if !origin.joined.is_empty() && origin.stage != Stage::Rolling {
        let belong = if origin.joined.len() == 1 { " belongs in " } else { " belong in " };
        return Phrase::from("check whether ")
            .names(&origin.joined)
            .text(belong)
            .subject()
            .text(", and if so, upgrade the servers with the older version");
    }
    let target = match sides {
        [_, _] if is_rollback => extreme(sides, Ordering::is_ge),
        // Among three versions, the oldest need not be the one that the rollback returns to.
        _ if is_rollback => None,
        _ => extreme(sides, Ordering::is_le),
    };
    let Some(target) = target else {
        return Phrase::from("decide which version ")
            .subject()
            .text(" should run, and move all its servers to it");
    };
    let advice = match (origin.cause, origin.stage) {
        ("rollback", _) => "if the rollback is intended, finish it: ",
        ("upgrade", Stage::Rolling) => "let the upgrade finish: ",
        ("upgrade" | "forgotten", _) => "finish the upgrade: ",
        _ => "if this is an upgrade, finish it: ",
    };
    let others: Vec<_> = sides.iter().filter(|(version, _)| *version != target).collect();
    let mut names: Vec<&str> = others.iter().flat_map(|(_, names)| names).copied().collect();
    names.sort_unstable();
    let run = if names.len() == 1 { " still runs " } else { " still run " };
    let step = Phrase::from(advice).names(&names).text(run);
    match others[..] {
        [(version, _)] => step.name(version),
        _ => step.text("versions older than ").name(target),
    }
}

/// The version to which all others compare like this: the newest or the oldest.
fn extreme<'a>(sides: &Sides<'a>, is: fn(Ordering) -> bool) -> Option<&'a str> {
    let versions = || sides.iter().map(|(version, _)| *version);
    versions().find(|version| versions().all(|other| direction(other, version).is_some_and(is)))
}
