//! The changes of verdicts that are allowed when data is removed.
//!
//! Missing data is never good news, and never bad news either. So, per check, subject and epoch:
//!
//! | before | after |
//! |---|---|
//! | `ok` | `ok`, `unknown`; in epochs whose captures record time-outs also `HINT_001` `unresponsive` and `SERVICE_002` `silent`; after a lost epoch also what that one had found |
//! | `finding` | `finding`, `unknown`; `ok` if it compares with the first epoch, and that was lost, or if STATSZ replaces VARZ and the next epoch has the finding |
//! | `unknown` | `unknown`; in epochs whose captures record time-outs also `HINT_001` `unresponsive`; after a lost epoch also what that one had found; `ok` if nothing is left that names the server that hid it |
//! | `not_applicable` | `not_applicable`, `unknown`; after a lost epoch also what that one had found |
//! | nothing | nothing, `unknown`; `not_applicable` if a lost epoch said that it ended |
//! | anything | nothing, if all records that name the subject are gone, or if it was `not_seen` |
//!
//! And the report explains every change: its coverage, an unknown or a problem names the lost data.
//!
//! Three kinds of loss are tested: of replies and events (`blindness`), of frames of a file
//! (`damage`), and of artifacts of an archive (`gathered`).

mod explained;
mod lost;
mod naming;

use std::collections::BTreeMap;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::VerdictRow;
use nats_hindsight_analyzer::report::{Report, Subject};
use nats_hindsight_snapshot::Endpoint;

pub use lost::{Loss, Lost, Record, records};

use crate::recording::Recording;
use crate::verdicts::{Judged, subject_name};
use naming::Naming;

/// Checks that report silence itself, with the kind of that finding.
const SILENCES: [(&str, &str); 2] = [("HINT_001", "unresponsive"), ("SERVICE_002", "silent")];

/// Whether a check reads STATSZ if VARZ is missing. STATSZ is requested earlier, so it shows what a
/// server counted between the two requests only in the next epoch.
pub fn falls_back_on_statsz(check: &Check) -> bool {
    check.required.contains(&&[Endpoint::VARZ, Endpoint::STATSZ][..])
}

/// Code, subject and uuid of the epoch. Labels of systems and indexes of epochs may change when an
/// epoch is lost.
type Key = (&'static str, Subject, String);

/// The verdicts on a whole recording, to compare with those on a part of it.
pub struct Lattice {
    uuids: Vec<String>,
    checks: Vec<&'static Check>,
    rows: BTreeMap<Key, VerdictRow>,
    naming: Naming,
}

impl Lattice {
    /// From a whole recording and its judgement.
    pub fn new(whole: &Recording, judged: &Judged) -> Self {
        let naming = Naming::new(whole);
        let mut first = BTreeMap::new();
        for (key, mut rows) in rows(judged, &naming) {
            first.extend(rows.pop().map(|row| (key, row)));
        }
        Self {
            uuids: whole.epochs.iter().map(|epoch| epoch.header.uuid.clone()).collect(),
            checks: judged.checks.clone(),
            rows: first,
            naming,
        }
    }

    /// Describes every change that is not allowed or not explained. `after` is the judgement of the
    /// recording without the lost data.
    pub fn wrong(&self, after: &Judged, lost: &Lost) -> Vec<String> {
        let after_rows = rows(after, &self.naming);
        let mut wrong = Vec::new();
        let report = &after.report;
        let is_named = explained::is_named(report, lost, self);
        for (key, before) in &self.rows {
            let after = &after_rows;
            let step =
                |now| Move { lattice: self, lost, report, is_named, before, now, key, after };
            match after_rows.get(key) {
                Some(rows) => wrong.extend(rows.iter().filter_map(|row| step(Some(row)).wrong())),
                None => wrong.extend(step(None).wrong()),
            }
        }
        for ((code, subject, uuid), rows) in &after_rows {
            let new = !self.rows.contains_key(&(code, subject.clone(), uuid.clone()));
            let is_told = |now: &&VerdictRow| new && now.verdict != "unknown";
            for now in rows.iter().filter(is_told).filter(|now| !self.ends_late(now, subject, lost))
            {
                let epoch =
                    self.place(uuid).map_or("of no recording".to_owned(), |e| e.to_string());
                let verdict = now.verdict;
                let subject = subject_name(subject);
                wrong.push(format!(
                    "{code} on {subject} in epoch {epoch}: nothing became {verdict}"
                ));
            }
        }
        wrong
    }

    /// Whether the subject ended in a lost epoch, so that the next one tells it.
    fn ends_late(&self, now: &VerdictRow, subject: &Subject, lost: &Lost) -> bool {
        let uuids = lost.epochs.iter().filter_map(|epoch| self.uuids.get(*epoch));
        let mut rows =
            uuids.filter_map(|uuid| self.rows.get(&(now.code, subject.clone(), uuid.clone())));
        now.verdict == "not_applicable" && rows.any(|row| row.verdict == "not_applicable")
    }

    fn place(&self, uuid: &str) -> Option<usize> {
        self.uuids.iter().position(|known| known == uuid)
    }
}

/// Verdicts by key. A key has two if one server goes by its address and an earlier process of it by
/// its id.
fn rows(judged: &Judged, naming: &Naming) -> BTreeMap<Key, Vec<VerdictRow>> {
    let uuids: BTreeMap<(&str, usize), &str> = judged
        .report
        .systems
        .iter()
        .flat_map(|system| {
            let label = system.system.as_str();
            system.epochs.iter().map(move |row| ((label, row.index), row.uuid.as_str()))
        })
        .collect();
    let uuid = |row: &VerdictRow| uuids.get(&(row.system.as_str(), row.epoch)).copied();
    let mut all: BTreeMap<Key, Vec<VerdictRow>> = BTreeMap::new();
    for row in &judged.log {
        let subject = naming.whole_name(&row.subject);
        let key = (row.code, subject, uuid(row).unwrap_or_default().to_owned());
        all.entry(key).or_default().push(row.clone());
    }
    all
}

/// One verdict before and after the loss.
struct Move<'a> {
    lattice: &'a Lattice,
    lost: &'a Lost,
    report: &'a Report,
    /// Whether the report names the lost data.
    is_named: bool,
    key: &'a Key,
    /// All verdicts after the loss.
    after: &'a BTreeMap<Key, Vec<VerdictRow>>,
    before: &'a VerdictRow,
    now: Option<&'a VerdictRow>,
}

impl Move<'_> {
    fn wrong(&self) -> Option<String> {
        let why = if !self.is_allowed() {
            "may not become"
        } else if self.is_change() && !self.is_explained() {
            "became, and the report does not name the lost data,"
        } else {
            return None;
        };
        let (code, subject, uuid) = self.key;
        let epoch = self.lattice.place(uuid).unwrap_or_default();
        let now = self.now.map_or("nothing".to_owned(), |row| match row.reason {
            Some(reason) => format!("{} ({reason})", row.verdict),
            None => match self.kind() {
                Some(kind) => format!("{} ({kind})", row.verdict),
                None => row.verdict.to_owned(),
            },
        });
        let (subject, before) = (subject_name(subject), self.before.verdict);
        Some(format!("{code} on {subject} in epoch {epoch}: {before} {why} {now}"))
    }

    fn is_change(&self) -> bool {
        self.now.is_none_or(|now| now.verdict != self.before.verdict)
    }

    fn is_explained(&self) -> bool {
        let unknown = self.now.filter(|now| now.verdict == "unknown");
        let in_unknowns = |now| explained::is_in_unknowns(self.report, self.lost, now);
        self.is_named || unknown.is_some_and(in_unknowns)
    }

    fn is_allowed(&self) -> bool {
        let Some(now) = self.now else { return self.may_vanish() };
        match (self.before.verdict, now.verdict) {
            (_, "unknown") => true,
            ("ok", "finding") => self.is_silence() || self.is_late(),
            ("unknown", "finding") => {
                self.is_late() || (self.key.0 == "HINT_001" && self.is_silence())
            }
            // Nothing is left that tells of a server that hid the answer.
            ("unknown", "ok") => {
                let epoch = self.lattice.place(&self.key.2);
                epoch.is_some_and(|epoch| self.lattice.naming.forgets_a_server(epoch, self.lost))
            }
            ("not_applicable", "finding") => self.is_late(),
            ("finding", "ok") => self.begins_later() || self.is_sampled_earlier(),
            (before, now) => before == now,
        }
    }

    /// Whether no record is left that names the subject, or nothing of its epoch.
    fn may_vanish(&self) -> bool {
        let (code, subject, uuid) = self.key;
        let check = self.lattice.checks.iter().find(|check| check.code == *code);
        let (Some(check), Some(epoch)) = (check, self.lattice.place(uuid)) else {
            return false;
        };
        if self.lost.whole_epochs.contains(&epoch) {
            let mut rows = self.report.systems.iter().flat_map(|system| &system.epochs);
            return !rows.any(|row| row.uuid == *uuid);
        }
        // The check gave no verdict before either; the engine adds this one to an open finding.
        self.before.reason == Some("not_seen")
            || !self.lattice.naming.is_left(check, subject, epoch, self.lost)
    }

    /// Whether the check compares with the first epoch that shows the subject, and says that this is
    /// another one now.
    fn begins_later(&self) -> bool {
        let (code, subject, uuid) = self.key;
        let now = self.lattice.place(uuid).unwrap_or_default();
        let between = self.lost.epochs.first().map_or(now..now, |first| first + 1..now);
        let mut rows = between.filter_map(|epoch| {
            let uuid = self.lattice.uuids.get(epoch)?.clone();
            self.after.get(&(*code, subject.clone(), uuid))
        });
        rows.any(|rows| {
            rows.iter().any(|row| matches!(row.reason, Some("first_epoch" | "history_short")))
        })
    }

    /// Whether the check read STATSZ for lack of VARZ, and has the finding in the next epoch.
    fn is_sampled_earlier(&self) -> bool {
        let (code, subject, uuid) = self.key;
        let now = self.lattice.place(uuid).unwrap_or_default();
        let Some(next) = self.lattice.uuids.get(now + 1) else { return false };
        let next = self.after.get(&(*code, subject.clone(), next.clone()));
        self.lost.epochs.contains(&now)
            && self.lost.names.contains(&Endpoint::VARZ.to_string())
            && self.lattice.checks.iter().any(|it| it.code == *code && falls_back_on_statsz(it))
            && next.is_some_and(|rows| rows.iter().any(|row| row.verdict == "finding"))
    }

    /// Whether a lost epoch had this finding. What changed since the epoch before is then found in the
    /// next one.
    fn is_late(&self) -> bool {
        let (code, subject, uuid) = self.key;
        let now = self.lattice.place(uuid).unwrap_or_default();
        let earlier = self.lost.epochs.iter().filter(|epoch| **epoch < now);
        let mut rows = earlier.filter_map(|epoch| {
            let uuid = self.lattice.uuids.get(*epoch)?.clone();
            self.lattice.rows.get(&(*code, subject.clone(), uuid))
        });
        rows.any(|row| row.verdict == "finding")
    }

    /// Whether the finding reports only silence, in an epoch whose requests timed out.
    fn is_silence(&self) -> bool {
        let epoch = self.lattice.place(&self.key.2);
        self.lost.loss == Loss::TimedOut
            && epoch.is_some_and(|epoch| self.lost.epochs.contains(&epoch))
            && self.kind().is_some_and(|kind| SILENCES.contains(&(self.key.0, &*kind)))
    }

    /// The kind of the finding after the loss.
    fn kind(&self) -> Option<String> {
        let now = self.now.filter(|now| now.verdict == "finding")?;
        let systems = self.report.systems.iter().filter(|system| system.system == now.system);
        let findings = systems.flat_map(|system| &system.findings);
        let here = findings.filter(|finding| {
            finding.code == now.code
                && subject_name(&finding.subject) == subject_name(&now.subject)
                && finding.opened.moment.epoch <= now.epoch
                && finding.last_seen.epoch >= now.epoch
        });
        let mut changes = here.flat_map(|finding| &finding.changes);
        let change = changes.rfind(|change| change.moment.epoch <= now.epoch)?;
        Some(change.face.get("kind")?.as_str()?.to_owned())
    }
}
