//! Finds the findings that mark a row, and the values that they are about.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::engine::overview::advises;
use crate::report::{Finding, Flag, Severity, Subject, TableRow};

/// The checks that judge a value of a table, by the name of its field.
const FIELDS: &[(&str, &[&str])] = &[
    ("version", &["HINT_015"]),
    ("uptime_ns", &["SERVER_008"]),
    ("connections", &["SERVER_011"]),
    ("memory", &["CLUSTER_001", "HINT_007"]),
    ("cpu", &["SERVER_003"]),
    ("slow_consumers", &["SERVER_004"]),
    ("ha_assets", &["CLUSTER_003"]),
    ("file_storage", &["JETSTREAM_012", "JETSTREAM_016", "SERVER_017", "SERVER_019"]),
    ("memory_storage", &["JETSTREAM_007", "SERVER_005"]),
    ("messages", &["HINT_009", "JETSTREAM_024"]),
    ("limit", &["JETSTREAM_003", "JETSTREAM_010", "JETSTREAM_011", "OPT_ACCT_001"]),
    ("replicas", &["HINT_005", "HINT_017", "JETSTREAM_001", "JETSTREAM_008", "JETSTREAM_014"]),
    ("replicas", &["JETSTREAM_021", "JETSTREAM_022", "JETSTREAM_023"]),
    ("replicas", &["CONSUMER_001", "CONSUMER_002", "CONSUMER_003"]),
    ("unprocessed", &["CONSUMER_008", "HINT_012"]),
    ("ack_pending", &["CONSUMER_006", "OPT_SYS_003"]),
    ("waiting", &["CONSUMER_007"]),
    ("redelivered", &["CONSUMER_011"]),
    ("max_connections", &["ACCOUNTS_001"]),
    ("subscriptions", &["ACCOUNTS_006"]),
    ("expires", &["HINT_014"]),
    ("instances", &["SERVICE_002"]),
    ("versions", &["SERVICE_001"]),
];

/// The checks whose evidence cites the connections that they found.
const OF_CONNECTIONS: &[(&str, Option<&str>)] = &[
    ("CONN_001", Some("rtt_ns")),
    ("CONN_002", Some("peak_pending")),
    ("CONN_003", None),
    ("SERVER_004", Some("peak_pending")),
];

/// The check whose findings only list what other checks report.
const LEDGER: &str = "SKEW_003";

/// The findings of a system as they stood in one epoch.
pub(super) struct Flags<'a>(BTreeMap<&'a Subject, Vec<Marked<'a>>>);

/// A finding, and its flag. Those of one subject are in the order of their rank.
type Marked<'a> = (&'a Finding, Flag);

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
        let mut all: BTreeMap<&Subject, Vec<Marked<'_>>> = BTreeMap::new();
        for finding in findings.iter().filter(|it| it.opened.moment.epoch <= epoch) {
            let open = finding.closed.as_ref().is_none_or(|closed| closed.moment.epoch > epoch);
            let severity = if open { finding.severity_at(epoch) } else { finding.worst_severity };
            if !advises(finding.code, severity) && finding.code != LEDGER {
                let flag = Flag { id: finding.id.clone(), severity, open };
                all.entry(&finding.subject).or_default().push((finding, flag));
            }
        }
        for own in all.values_mut() {
            own.sort_by_key(|(_, flag)| rank(Some(flag)));
        }
        Self(all)
    }

    fn about(&self, subject: &Subject) -> &[Marked<'a>] {
        self.0.get(subject).map_or(&[], Vec::as_slice)
    }

    pub(super) fn worst(&self, subject: &Subject) -> Option<Flag> {
        self.about(subject).first().map(|(_, flag)| flag.clone())
    }

    /// Whether one of these checks has a finding about a subject.
    pub(super) fn has(&self, subject: &Subject, codes: &[&str]) -> bool {
        self.about(subject).iter().any(|(finding, _)| codes.contains(&finding.code))
    }

    /// The subjects that have a finding, in order.
    pub(super) fn subjects(&self) -> impl Iterator<Item = &'a Subject> {
        self.0.keys().copied()
    }

    /// The row of a subject with its findings.
    pub(super) fn row<V>(&self, subject: Subject, values: V) -> TableRow<V> {
        let fields = self.about(&subject).iter().map(|(finding, flag)| {
            let field = FIELDS.iter().find(|(_, codes)| codes.contains(&finding.code));
            (field.map(|(field, _)| *field), flag)
        });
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
        for (finding, flag) in self.about(server) {
            let Some((_, field)) = OF_CONNECTIONS.iter().find(|it| it.0 == finding.code) else {
                continue;
            };
            let cited = finding.evidence.iter().filter(|fact| fact.epoch >= since);
            for cid in cited.filter_map(|fact| cid_in(&fact.path)) {
                all.entry(cid).or_default().push((*field, flag));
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

#[cfg(test)]
mod tests {
    use super::{FIELDS, LEDGER, OF_CONNECTIONS};

    #[test]
    fn all_codes_are_those_of_checks() {
        let checks = crate::registry::all();
        let of_fields = FIELDS.iter().flat_map(|(_, codes)| *codes);
        for code in of_fields.chain([&LEDGER]).chain(OF_CONNECTIONS.iter().map(|(code, _)| code)) {
            assert!(checks.iter().any(|check| check.code == *code), "{code}");
        }
    }
}
