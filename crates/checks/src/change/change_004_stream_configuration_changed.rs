//! `CHANGE_004`: a stream was reconfigured or recreated.

mod wording;

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::tables::{Stream, stream};
use nats_hindsight_model::rows::{Cell, Declared, Labels, Role, Row};
use serde_json::{Map, Value, json};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Grouped as _, Identity, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::verdict::{Judging, Reason};

pub(super) static CHECK: Check = Check {
    code: "CHANGE_004",
    slug: "stream-configuration-changed",
    title: "a stream was reconfigured or recreated",
    severity: Severity::Info,
    category: "Change",
    scan: scan::<StreamConfigurationChanged>().finds(Trouble::StreamEdit),
    page: include_str!("change_004_stream_configuration_changed.md"),
    ..ON_STREAMS
};

struct StreamConfigurationChanged;

impl RowCheck for StreamConfigurationChanged {
    type Table = Stream;
    type Past = Option<Config>;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::CREATED.declared(),
        stream::RAFT_GROUP.declared(),
        stream::SUBJECTS.declared(),
        stream::RETENTION.declared(),
        stream::STORAGE.declared(),
        stream::DISCARD.declared(),
        stream::REPLICAS.declared(),
        stream::MAX_CONSUMERS.declared(),
        stream::MAX_MSGS.declared(),
        stream::MAX_BYTES.declared(),
        stream::MAX_AGE.declared(),
        stream::MAX_MSGS_PER_SUBJECT.declared(),
        stream::MAX_MSG_SIZE.declared(),
        stream::DUPLICATE_WINDOW.declared(),
        stream::MIRROR.declared(),
        stream::MIRROR_FILTER.declared(),
        stream::MIRROR_API.declared(),
        stream::SOURCES.declared(),
        stream::PLACEMENT.declared(),
        stream::TAGS.declared(),
        stream::COMPRESSION.declared(),
        stream::SEALED.declared(),
        stream::NO_ACK.declared(),
        stream::ALLOW_DIRECT.declared(),
        stream::MIRROR_DIRECT.declared(),
        stream::DENY_DELETE.declared(),
        stream::DENY_PURGE.declared(),
        stream::ALLOW_ROLLUP.declared(),
        stream::ALLOW_MSG_TTL.declared(),
        stream::DESCRIPTION.declared(),
        stream::REPUBLISH.declared(),
        stream::TRANSFORM.declared(),
        stream::CONSUMER_INACTIVE.declared(),
        stream::CONSUMER_ACK_PENDING.declared(),
        stream::MARKER_TTL.declared(),
        stream::DISCARD_PER_SUBJECT.declared(),
        stream::ALLOW_COUNTER.declared(),
        stream::ALLOW_ATOMIC.declared(),
        stream::ALLOW_BATCHED.declared(),
        stream::PERSIST_MODE.declared(),
        stream::ALLOW_SCHEDULES.declared(),
        stream::METADATA.declared(),
    ];

    fn judge(seen: &Seen<'_, Stream>, past: &mut Option<Config>, _: &Judging<'_>) -> Judged {
        if StreamRole::of_name(seen.subject().short_name()) == Some(StreamRole::Mqtt) {
            return Ok(Outcome::NotApplicable);
        }
        // All replicas have the same configuration, so any of them can tell it.
        let row = seen.any_row()?;
        // Without it, the reply has no configuration at all.
        row.get(stream::REPLICAS)?;
        let identity = Identity::of(&row).ok();
        if identity.is_some()
            && past.as_ref().is_some_and(|it| it.identity == identity && it.is_in(&row))
        {
            return Ok(Outcome::Ok);
        }
        let now = Config { identity, values: values(&row) };
        let (before, now) = (past.take(), past.insert(now));
        let before = before.ok_or(Reason::FirstEpoch)?;
        let changed: Vec<Change<'_>> = before.changes(now).collect();
        let identities = before.identity.as_ref().zip(now.identity.as_ref());
        let recreated = identities.is_some_and(|(before, now)| !before.is_same(now));
        if changed.is_empty() && !recreated {
            return identities.map(|_| Outcome::Ok).ok_or(Reason::FieldUnseen.into());
        }
        let loses = recreated || changed.iter().any(takes_away);
        let severity = if loses { Severity::Warning } else { Severity::Info };
        let (claim, summary) =
            if recreated { wording::recreated() } else { wording::changed(&changed) };
        let servers = Stream::members(seen).into_iter().filter(|_| recreated);
        let claim =
            claim.related(Relation::RunsOn, servers.map(|name| seen.attendance().seat(&name)));
        let is_tighter = changed.iter().any(|change| takes_away(change) || tightens(change));
        let claim =
            claim.related(Relation::Affects, is_tighter.then(|| Subject::clone(seen.subject())));
        let values = |(column, old, new): &Change<'_>| {
            (column.name.to_lowercase(), json!([old.to_json(), new.to_json()]))
        };
        let created = Identity::COLUMNS.into_iter().filter(|_| recreated);
        let columns = changed.iter().map(|(column, _, _)| *column).chain(created);
        let details: Map<String, Value> = changed.iter().map(values).collect();
        Bad::new(severity, claim, summary)
            .kind(if recreated { "recreated" } else { "changed" })
            .columns(columns.collect())
            .detail("changed", details)
            .into()
    }
}

/// The configuration of a stream, in the order of the columns.
#[derive(Debug, PartialEq)]
struct Config {
    /// Servers before 2.9.7 do not tell it.
    identity: Option<Identity>,
    values: Vec<Cell>,
}

/// A column with its values before and now.
type Change<'a> = (&'static Declared, &'a Cell, &'a Cell);

fn settings() -> impl Iterator<Item = &'static Declared> {
    let columns = StreamConfigurationChanged::COLUMNS.iter().copied();
    columns.filter(|column| column.role == Role::Setting)
}

fn values(row: &Row<'_, Stream>) -> Vec<Cell> {
    let mut values = Vec::with_capacity(StreamConfigurationChanged::COLUMNS.len());
    values.extend(settings().map(|column| without_own_labels(row.cell(column))));
    values
}

/// From 2.11 on, servers add labels of their own to the metadata.
fn of_user(labels: &Labels) -> impl Iterator<Item = (&SmolStr, &SmolStr)> {
    labels.iter().filter(|(name, _)| !name.starts_with("_nats."))
}

fn without_own_labels(cell: &Cell) -> Cell {
    let Cell::Labels(labels) = cell else { return cell.clone() };
    Cell::Labels(of_user(labels).map(|(name, text)| (name.clone(), text.clone())).collect())
}

impl Config {
    /// Whether a row still has these values, which is quicker to tell than to copy them.
    fn is_in(&self, row: &Row<'_, Stream>) -> bool {
        settings().zip(&self.values).all(|(column, old)| match (old, row.cell(column)) {
            (Cell::Labels(old), Cell::Labels(new)) => old.iter().eq(of_user(new)),
            (old, new) => old == new,
        })
    }

    fn changes<'a>(&'a self, now: &'a Self) -> impl Iterator<Item = Change<'a>> {
        let pairs = settings().zip(self.values.iter().zip(&now.values));
        let pairs = pairs.map(|(column, (old, new))| (column, old, new));
        // An excerpt has `null` for what it does not show.
        let pairs = pairs.filter(|(_, old, new)| **old != Cell::Other && **new != Cell::Other);
        pairs.filter(|(_, old, new)| old != new && !(is_unset(old) && is_unset(new)))
    }
}

/// Servers from 2.10 on write `"compression": "none"`, which the `nats` tool and older servers leave out.
fn is_unset(cell: &Cell) -> bool {
    cell.is_empty() || matches!(cell, Cell::Text(text) if text == "none")
}

/// Whether the stream may refuse what it took before, without losing anything.
fn tightens((column, _, new): &Change<'_>) -> bool {
    let settings = [
        stream::DISCARD.declared(),
        stream::MAX_CONSUMERS.declared(),
        stream::MAX_MSG_SIZE.declared(),
        stream::SUBJECTS.declared(),
        stream::SEALED.declared(),
    ];
    settings.iter().any(|setting| std::ptr::eq(*setting, *column))
        && !matches!(new, Cell::Signed(_))
}

/// Whether messages or replicas are lost by the change. No limit is more than any limit.
fn takes_away((column, old, new): &Change<'_>) -> bool {
    let limits = [
        stream::REPLICAS.declared(),
        stream::MAX_MSGS.declared(),
        stream::MAX_BYTES.declared(),
        stream::MAX_AGE.declared(),
        stream::MAX_MSGS_PER_SUBJECT.declared(),
    ];
    let most = |cell: &Cell| match cell {
        Cell::Unsigned(number) if *number > 0 => *number,
        _ => u64::MAX,
    };
    limits.iter().any(|limit| std::ptr::eq(*limit, *column)) && most(new) < most(old)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use nats_hindsight_model::rows::Role;
    use nats_hindsight_model::rows::tables::stream;

    use super::settings;

    #[test]
    fn every_setting_of_a_stream_is_compared() {
        let all = stream::ALL.iter().filter(|column| column.role == Role::Setting);
        let all: BTreeSet<&str> = all.map(|column| column.name).collect();
        assert_eq!(settings().map(|column| column.name).collect::<BTreeSet<_>>(), all);
    }
}
