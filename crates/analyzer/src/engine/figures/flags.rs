//! Finds the findings that mark a row, and the values that they are about.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::engine::display::by_ids;
use crate::internal::{Marks, Profile, Trouble};
use crate::registry::Rules;
use crate::report::{Finding, Flag, Severity, Subject, TableRow};

/// The findings of a system as they stood in one epoch.
pub(super) struct Flags<'a>(BTreeMap<Subject, Vec<Marked<'a>>>);

/// A finding, and its flag. Those of one subject are in the order of their rank.
struct Marked<'a> {
    finding: &'a Finding,
    flag: Flag,
    marks: Marks,
}

/// Lower comes first: open critical, open warning, resolved critical, resolved warning, info, none.
pub(super) fn rank(flag: Option<&Flag>) -> impl Ord + Copy + use<> {
    Reverse(flag.map(|it| (it.severity > Severity::Info, it.open, it.severity)))
}

/// The one of higher rank.
pub(super) fn worse(one: Option<Flag>, other: Option<Flag>) -> Option<Flag> {
    if rank(other.as_ref()) < rank(one.as_ref()) { other } else { one }
}

impl<'a> Flags<'a> {
    pub(super) fn of(findings: &'a [Finding], epoch: usize) -> Self {
        let mut all: BTreeMap<Subject, Vec<Marked<'_>>> = BTreeMap::new();
        let rules = Rules::default();
        let checks: BTreeMap<_, _> =
            rules.checks().iter().map(|check| (check.code, *check)).collect();
        for finding in findings.iter().filter(|it| it.opened.moment.epoch <= epoch) {
            let open = finding.closed.as_ref().is_none_or(|closed| closed.moment.epoch > epoch);
            let severity = if open { finding.severity_at(epoch) } else { finding.worst_severity };
            let check = checks.get(finding.code);
            let marks = check.map_or(&Profile::PLAIN, |check| check.profile()).marks;
            // A ledger only lists what other checks report.
            if !finding.role.advises(severity) && !check.is_some_and(|check| check.keeps_ledger()) {
                let flag = Flag { id: finding.id.clone(), severity, open };
                all.entry(by_ids(&finding.subject)).or_default().push(Marked {
                    finding,
                    flag,
                    marks,
                });
            }
        }
        for own in all.values_mut() {
            own.sort_by_key(|it| rank(Some(&it.flag)));
        }
        Self(all)
    }

    fn about(&self, subject: &Subject) -> &[Marked<'a>] {
        self.0.get(subject).map_or(&[], Vec::as_slice)
    }

    pub(super) fn worst(&self, subject: &Subject) -> Option<Flag> {
        self.about(subject).first().map(|it| it.flag.clone())
    }

    /// Whether a subject has a finding of one of these classes.
    pub(super) fn has(&self, subject: &Subject, troubles: &[Trouble]) -> bool {
        self.about(subject).iter().any(|it| troubles.contains(&it.finding.trouble))
    }

    /// The subjects that have a finding, in order.
    pub(super) fn subjects(&self) -> impl Iterator<Item = &Subject> {
        self.0.keys()
    }

    /// The row of a subject with its findings.
    pub(super) fn row<V>(&self, subject: Subject, values: V) -> TableRow<V> {
        let fields = self.about(&subject).iter().map(|it| (it.marks.field, &it.flag));
        let fields: Vec<_> = fields.collect();
        row(subject, values, &fields)
    }

    /// The connections of a server that findings cite, by their id, in an epoch from `since` on.
    pub(super) fn connections(
        &self,
        server: &Subject,
        since: usize,
    ) -> BTreeMap<u64, Vec<Field<'_>>> {
        let mut all: BTreeMap<u64, Vec<Field<'_>>> = BTreeMap::new();
        for Marked { finding, flag, marks } in
            self.about(server).iter().filter(|it| it.marks.connections)
        {
            let cited = finding.evidence.iter().filter(|fact| fact.epoch >= since);
            for cid in cited.filter_map(|fact| cid_in(&fact.path)) {
                all.entry(cid).or_default().push((marks.connection_field, flag));
            }
        }
        all
    }
}

/// A finding, and the field that it is about.
pub(super) type Field<'a> = (Option<&'static str>, &'a Flag);

/// A row with findings, which are in the order of their rank.
pub(super) fn row<V>(subject: Subject, values: V, findings: &[Field<'_>]) -> TableRow<V> {
    let by_field = findings.iter().rev();
    let by_field =
        by_field.filter_map(|(field, flag)| Some(((*field)?.to_owned(), (*flag).clone())));
    TableRow {
        subject,
        group: None,
        offline: false,
        finding: findings.first().map(|(_, flag)| (*flag).clone()),
        findings_by_field: by_field.collect(),
        values,
        series: BTreeMap::new(),
    }
}

fn cid_in(path: &str) -> Option<u64> {
    path.split_once("connections[cid=")?.1.split_once(']')?.0.parse().ok()
}
