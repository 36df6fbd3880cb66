//! Judges the rows of a table by a declared check.

use std::marker::PhantomData;

use nats_hindsight_model::rows::tables::{
    AccountDetail, Consumer, Health, JetStream, Leaf, Server, Stream,
};
use nats_hindsight_model::rows::{Declared, TableKind};
use smol_str::SmolStr;

use super::table::Column;
use super::template::About;
use super::{Rule, value};
use crate::check::{Check, Scan, SequenceCheck};
use crate::kit::{
    Bad, Entity, Judged, ON_ACCOUNTS, ON_CONSUMERS, ON_HEALTH, ON_LEAFS, ON_META_GROUPS,
    ON_SERVERS, ON_STREAMS, Outcome, RowCheck, Seen, scan,
};
use crate::verdict::{Judging, Reason};

/// What all checks on a table declare, and how they judge its rows; `None` if these are about nothing that
/// can be judged.
pub(super) fn of_table(table: TableKind) -> Option<Check> {
    Some(match table {
        TableKind::Servers => Check { scan: scan::<Declares<Server>>(), ..ON_SERVERS },
        TableKind::Health => Check { scan: scan::<Declares<Health>>(), ..ON_HEALTH },
        TableKind::AccountDetails => {
            Check { scan: scan::<Declares<AccountDetail>>(), ..ON_ACCOUNTS }
        }
        TableKind::Leafs => Check { scan: scan::<Declares<Leaf>>(), ..ON_LEAFS },
        TableKind::Streams => Check { scan: scan::<Declares<Stream>>(), ..ON_STREAMS },
        TableKind::Consumers => Check { scan: scan::<Declares<Consumer>>(), ..ON_CONSUMERS },
        TableKind::JetStream => Check { scan: scan::<Declares<JetStream>>(), ..ON_META_GROUPS },
        _ => return None,
    })
}

/// The scan of a table, with the columns and the rule of one check.
pub(super) fn judging_by(
    scan: Scan,
    columns: &'static [&'static Declared],
    rule: &'static Rule,
) -> Scan {
    match scan {
        Scan::Follow(follow) => {
            Scan::Follow(SequenceCheck { columns, definition: Some(rule), ..follow })
        }
        other @ Scan::Epoch(_) => other,
    }
}

/// A check that a file declares. All of one table share this type, and each carries its rule.
struct Declares<T>(PhantomData<T>);

impl<T: Entity> RowCheck for Declares<T> {
    type Table = T;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[];

    fn judge(seen: &Seen<'_, T>, (): &mut (), at: &Judging<'_>) -> Judged {
        let check = at.settings.check();
        let Some(rule @ Rule { only, finding, wording }) =
            check.definition().and_then(|rule| rule.downcast_ref())
        else {
            return Ok(Outcome::NotApplicable);
        };
        let (row, now) = (seen.row()?, Some(at.context.time));
        let version = seen.version();
        let is_unreported = |column: &'static Declared| {
            value::is_unreported(column, row.cell(column), version.map(SmolStr::as_str))
        };
        let value = |column: Column| {
            let column = column.of_reply()?;
            value::of(column, row.cell(column)).filter(|_| !is_unreported(column))
        };
        let applies = only.as_ref().map_or(Some(true), |only| only.holds(now, value));
        if applies == Some(false) {
            return Ok(Outcome::NotApplicable);
        }
        match finding.holds(now, value) {
            Some(false) => Ok(Outcome::Ok),
            Some(true) if applies.is_some() => {
                let cell = |column: Column| {
                    let column = column.of_reply()?;
                    value::cell(column, row.cell(column)).filter(|_| !is_unreported(column))
                };
                let claim = wording.claim(About { subject: seen.subject(), cell: &cell });
                let bad = Bad::new(check.severity, claim, check.title);
                bad.columns(check.columns().to_vec()).into()
            }
            _ if !rule.deciding().any(is_unreported) => Err(Reason::FieldUnseen.into()),
            // As with the built-in checks, no other recording of this server could fill the gap.
            _ if version.is_some() => Ok(Outcome::NotApplicable),
            _ => Err(Reason::VersionUnseen.into()),
        }
    }
}
