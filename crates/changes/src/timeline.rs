//! What happened along a recording, in order.

use std::collections::{BTreeMap, btree_map::Entry as Slot};

use jiff::Timestamp;
use nats_hindsight_analyzer::engine::{self, Progress};
use nats_hindsight_analyzer::report::{Finding, Sentence, SystemReport};
use nats_hindsight_analyzer::words::duration_ms;
use nats_hindsight_export::{EpochRead, ExportError, Options, read};
use nats_hindsight_model::intake::Intake;
use schemars::JsonSchema;
use serde::Serialize;

use crate::compare::{Change, What, compare};
use crate::things::{Thing, Things, add, tables};
use crate::{logged, pods};

/// Something that happened.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct Happened {
    /// The first epoch that shows it. It happened between that one and the one before. A server log gives
    /// the exact time instead.
    #[schemars(with = "String", extend("format" = "date-time"))]
    pub time: Timestamp,
    /// Label of the system.
    pub system: String,
    /// What happened, in one sentence.
    pub says: Sentence,
    /// More about it.
    #[serde(flatten)]
    pub what: Kind,
}

/// What kind of thing happened.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum Kind {
    /// A value changed, or something appeared or disappeared.
    Change(Change),
    /// A finding began.
    Opened {
        /// Id of the finding.
        finding: String,
        /// Code of the check.
        code: &'static str,
        /// Its worst severity.
        severity: &'static str,
        /// Whether it happened at one moment, like a restart. Its closing entry then tells a reader nothing.
        momentary: bool,
        /// Id of the finding of another check that says the same.
        told_by: Option<String>,
    },
    /// A finding ended.
    Closed {
        /// Id of the finding.
        finding: String,
        /// Code of the check.
        code: &'static str,
        /// `cured` or `ended`.
        how: &'static str,
    },
    /// Nothing was recorded for unusually long.
    Pause,
    /// A server logged a start, an end, a reload or an election.
    Logged {
        /// The kind of the line, as `docs/log-lines.md` names it.
        kind: &'static str,
        /// The server that logged it.
        server: String,
        /// `file:line`.
        #[serde(rename = "where")]
        place: String,
        /// The server by whose clock its time is; null if that is UTC.
        clock: Option<String>,
    },
    /// The container of a server or a service started or ended, by the clock of its node.
    Pod {
        /// `namespace/name`.
        pod: String,
        /// Why it ended, such as `OOMKilled`; null for a start.
        reason: Option<String>,
        /// Its exit code; null for a start.
        exit_code: Option<i64>,
    },
}

impl Kind {
    const fn rank(&self) -> u8 {
        match self {
            Self::Pause => 0,
            Self::Change(_) | Self::Logged { .. } | Self::Pod { .. } => 1,
            Self::Opened { .. } => 2,
            Self::Closed { .. } => 3,
        }
    }
}

/// Everything that happened in a recording, in order.
///
/// # Errors
/// If the threads cannot be started, or `progress` asks for no more.
pub fn timeline(
    intake: &Intake,
    judging: engine::Options,
    progress: &Progress<'_>,
) -> Result<Vec<Happened>, ExportError> {
    let report = engine::analyze(intake, &judging, progress)?;
    let mut all: Vec<Happened> = report.systems.iter().flat_map(of_report).collect();
    all.extend(report.systems.iter().flat_map(pods::of));
    all.extend(engine::logs(intake, judging.threads)?.iter().flat_map(logged::of));
    all.extend(changes(intake, judging, progress)?);
    // What changed comes before what it led to.
    all.sort_by(|a, b| (a.time, &a.system, a.what.rank()).cmp(&(b.time, &b.system, b.what.rank())));
    Ok(all)
}

/// Everything that changed in a recording, in order, without findings.
///
/// # Errors
/// If the threads cannot be started, or `progress` asks for no more.
pub fn changes(
    intake: &Intake,
    judging: engine::Options,
    progress: &Progress<'_>,
) -> Result<Vec<Happened>, ExportError> {
    let tables = tables();
    let mut along = Along::default();
    let options = Options { judging, name: None };
    read(intake, &tables, &options, progress, &mut |part| {
        if let Some(epoch) = part.epoch {
            along.next_epoch(part.system, epoch);
            add(&mut along.things, &tables, part.table, &part.rows);
        }
        Ok(())
    })?;
    along.finish_epoch();
    along.happened.sort_by_key(|one| one.time);
    Ok(along.happened)
}

/// What the report says of a system, with the moments.
fn of_report(system: &SystemReport) -> Vec<Happened> {
    let at = |time: &str, says: Sentence, what: Kind| {
        Some(Happened { time: time.parse().ok()?, system: system.system.clone(), says, what })
    };
    let opened = |finding: &Finding| {
        let (code, severity) = (finding.code, finding.worst_severity.as_str());
        let momentary = finding.momentary;
        let what = Kind::Opened {
            finding: finding.id.clone(),
            code,
            severity,
            momentary,
            told_by: finding.told_by.clone(),
        };
        at(
            finding.opened.moment.when(),
            finding.first_said.as_ref().unwrap_or(&finding.says).clone(),
            what,
        )
    };
    let closed = |finding: &Finding| {
        let closed = finding.closed.as_ref()?;
        let (code, how) = (finding.code, closed.how);
        let what = Kind::Closed { finding: finding.id.clone(), code, how };
        at(closed.moment.when(), finding.says.clone(), what)
    };
    let pause = |pause: &nats_hindsight_analyzer::report::Pause| {
        let says = format!("nothing was recorded for {}", duration_ms(pause.ms));
        at(&system.epochs.get(pause.before)?.time, Sentence::from(says.as_str()), Kind::Pause)
    };
    let findings = system.findings.iter();
    let all = findings.clone().filter_map(opened).chain(findings.filter_map(closed));
    all.chain(system.pauses.iter().filter_map(pause)).collect()
}

/// Compares each epoch with the one before of the same collector: another one may see less.
#[derive(Default)]
struct Along {
    now: Option<(String, EpochRead)>,
    things: Things,
    /// By system and collector, with whether everybody has answered once.
    last: BTreeMap<(String, String), (Things, bool)>,
    /// What was last told of a thing, so that a second collector does not tell it again.
    told: BTreeMap<(String, Thing, String), What>,
    happened: Vec<Happened>,
}

impl Along {
    fn next_epoch(&mut self, system: &str, epoch: &EpochRead) {
        if self.now.as_ref().is_some_and(|(of, now)| of == system && now == epoch) {
            return;
        }
        self.finish_epoch();
        self.now = Some((system.to_owned(), epoch.clone()));
    }

    fn finish_epoch(&mut self) {
        let things = std::mem::take(&mut self.things);
        let Some((system, epoch)) = self.now.take() else { return };
        // As exact as the report, so that what belongs together has the same time.
        let time = Timestamp::from_millisecond(epoch.time.as_millisecond()).unwrap_or(epoch.time);
        let (last, all_told) = match self.last.entry((system.clone(), epoch.collector)) {
            Slot::Vacant(first) => {
                first.insert((things, epoch.complete));
                return;
            }
            Slot::Occupied(last) => last.into_mut(),
        };
        let mut offline = Things::new();
        for change in compare((last, *all_told), (&things, epoch.complete)) {
            // The findings say who did not answer, and what is offline.
            if change.what == What::NotSeen {
                if epoch.complete {
                    offline.extend(last.remove_entry(&change.thing));
                }
                continue;
            }
            let field = match &change.what {
                What::Changed { field, .. } => field.clone(),
                _ => String::new(),
            };
            let key = (system.clone(), change.thing.clone(), field);
            if self.told.insert(key, change.what.clone()).as_ref() != Some(&change.what) {
                self.happened.push(Happened {
                    time,
                    system: system.clone(),
                    says: change.says(),
                    what: Kind::Change(change),
                });
            }
        }
        if epoch.complete {
            (*last, *all_told) = (things, true);
            // What comes back with its server is not new.
            last.extend(offline);
        } else {
            // Whoever is missing may still be there.
            for (thing, facts) in things {
                last.entry(thing).or_default().extend(facts);
            }
        }
    }
}
