//! `META_003`: the meta leader changes repeatedly.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::raft::group;
use nats_hindsight_model::rows::tables::{JetStream, jetstream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::report::{Severity, Subject, rfc3339};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Reading, Reason, Verb, millis_between};
use crate::words::{no_more_than, quantity};

pub(super) static CHECK: Check = Check {
    code: "META_003",
    slug: "meta-leader-flapping",
    title: "the meta leader changes repeatedly",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&CHANGES, &WINDOW],
    scan: scan::<MetaLeaderFlapping>()
        .and_logs(logged::meta::flapping)
        .finds(Trouble::LeaderFlapping),
    page: include_str!("meta_003_meta_leader_flapping.md"),
    ..ON_META_GROUPS
};

pub(crate) static CHANGES: Threshold =
    Threshold::count("changes", 2, "most leader changes within the window that are not reported");

pub(crate) static WINDOW: Threshold =
    Threshold::seconds("window", 3600, "time over which leader changes are counted");

/// Epochs that it takes to see changes that follow each other.
const EPOCHS: u32 = 3;

struct MetaLeaderFlapping;

/// Who led, and the changes that nothing explains.
#[derive(Debug, Default, PartialEq, Eq)]
struct Reign {
    leader: SmolStr,
    /// Id of the leader's process.
    process: Option<SmolStr>,
    /// Since when it led, if it told that.
    since: Option<Timestamp>,
    at: Option<Timestamp>,
    /// The last epoch with replies.
    heard: Option<Timestamp>,
    /// Epochs without a gap.
    epochs: u32,
    /// Whether nobody led in the epoch before.
    was_without: bool,
    changes: Vec<Change>,
}

/// A leader that still ran was replaced.
#[derive(Debug, PartialEq, Eq)]
struct Change {
    /// When the old leader was last seen to lead.
    after: Timestamp,
    at: Timestamp,
    leader: SmolStr,
    /// Whether nobody led before.
    was_without: bool,
}

impl RowCheck for MetaLeaderFlapping {
    type Table = JetStream;
    type Past = Reign;
    const COLUMNS: &'static [&'static Declared] = &[
        jetstream::META_LEADER.declared(),
        group::GROUP.declared(),
        group::LEADER_SINCE.declared(),
    ];

    fn judge(seen: &Seen<'_, JetStream>, past: &mut Reign, at: &Judging<'_>) -> Judged {
        // A change may hide in an epoch without replies.
        if past.heard != at.context.previous {
            past.epochs = 0;
        }
        if seen.row().is_ok() {
            past.heard = Some(at.context.time);
        }
        let leader = seen.get(jetstream::META_LEADER).inspect_err(|_| past.was_without = true)?;
        let now = at.context.time;
        let window_ms = at.settings.millis(&WINDOW);
        if past.at.is_some_and(|before| millis_between(before, now) > window_ms) {
            *past = Reign::default();
        }
        let process = |name: &SmolStr| seen.attendance().process(name).cloned();
        // A leader whose process ended, restarted or went silent had to be replaced.
        let runs = process(&past.leader);
        // In lame duck mode it has left the group, but its monitoring port still answers.
        let has_left = seen.has_unnamed_members() && !seen.context().names.contains(&past.leader);
        let still_runs = past.process.is_some() && runs == past.process && !has_left;
        let since = seen.leads_since();
        // It may have led, lost the lead and got it again between two epochs.
        let is_again = since.zip(past.since).is_some_and(|(since, before)| since > before);
        let was_without = std::mem::take(&mut past.was_without);
        if (leader != past.leader || is_again) && still_runs {
            let after = past.at.unwrap_or(now);
            past.changes.push(Change { after, at: now, leader: past.leader.clone(), was_without });
        } else if past.process.is_some() && runs.is_none() {
            // It may run all the same.
            past.epochs = 0;
        }
        past.changes.retain(|change| millis_between(change.at, now) <= window_ms);
        (past.process, past.since) = (process(&leader), since);
        (past.leader, past.at, past.epochs) = (leader, Some(now), past.epochs + 1);
        let (count, most) = (past.changes.len() as u64, at.settings.count(&CHANGES));
        at.measure(
            seen.subject(),
            Reading::count("meta leader changes", count).limit("threshold", most),
        );
        if count > most {
            return flapping(&past.changes, seen).into();
        }
        if past.epochs < EPOCHS { Err(Reason::HistoryShort.into()) } else { Ok(Outcome::Ok) }
    }
}

fn flapping(changes: &[Change], seen: &Seen<'_, JetStream>) -> Bad {
    let count = changes.len() as u64;
    let ends = changes.first().zip(changes.last());
    let time = no_more_than(ends.map_or(0, |(first, last)| millis_between(first.after, last.at)));
    let step = "check the CPU load of the JetStream servers, and the routes between them";
    let search = "search the server logs for \"JetStream cluster new metadata leader\"";
    let changed = format!("meta leader changed {} in {time}", quantity(count, "time", "times"));
    let claim = Claim::new(Verb::HAVE, "a flapping leader", step)
        .run(Command::new("nats server report cpu"))
        .then(search)
        .detail(format!("the {changed}, without a restart"))
        .afterwards(format!("to find the cause, {search}"));
    let summary = format!("the {changed}, each time while the previous leader was still running");
    let times: Vec<String> = changes.iter().map(|change| rfc3339(change.at)).collect();
    let was_without = changes.iter().any(|change| change.was_without);
    let mut bad = Bad::new(Severity::Warning, claim, summary)
        .detail("changes", times)
        .related(Relation::MetaGroup, was_without.then(|| Subject::clone(seen.subject())));
    // A server without room gives up the lead.
    for change in changes {
        let seat = || seen.attendance().seat(&change.leader);
        bad = bad.related(Relation::LimitedBy, [seat()]);
    }
    bad
}
