//! `ACCOUNTS_004`: an export is not imported by any account.

use std::collections::BTreeSet;

use nats_hindsight_model::rows::tables::account::{declared, detail, export, import};
use nats_hindsight_model::rows::tables::{AccountDetail, Export};
use nats_hindsight_model::rows::{Declared, Missing, Row};
use serde_json::{Value, json};

use super::sharing::{Shared, imports};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Hidden, Judged, ON_ACCOUNTS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_004",
    slug: "orphaned-export",
    title: "an export is not imported by any account",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&LOADED_FOR],
    scan: scan::<OrphanedExport>().finds(Trouble::Waste).role(Role::Advice),
    page: include_str!("accounts_004_orphaned_export.md"),
    ..ON_ACCOUNTS
};

static LOADED_FOR: Threshold = Threshold::seconds(
    "loaded_for",
    86_400,
    "in operator mode, how long an account must have been loaded before it is checked",
);

struct OrphanedExport;

impl RowCheck for OrphanedExport {
    type Table = AccountDetail;
    /// The exports that some account has imported. An account that nobody uses any more is not loaded.
    type Past = BTreeSet<Shared>;
    const COLUMNS: &'static [&'static Declared] = &[
        detail::NOW.declared(),
        detail::UPDATED.declared(),
        detail::DECODED.declared(),
        export::SUBJECT.declared(),
        export::KIND.declared(),
        export::TOKEN_REQUIRED.declared(),
        export::APPROVED.declared(),
        import::SUBJECT.declared(),
        import::ACCOUNT.declared(),
        import::KIND.declared(),
        declared::SUBJECT.declared(),
        declared::ACCOUNT.declared(),
        declared::KIND.declared(),
        declared::TO.declared(),
    ];

    fn judge(account: &Seen<'_, AccountDetail>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let row = account.row()?;
        let exports: Vec<Row<'_, Export>> = row.below::<Export>().collect();
        if account.context().is_system || exports.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        let mut orphaned = Vec::new();
        let (imported, hidden) = imported(account)?;
        for export in exports {
            let offer = Shared::offered(account.id(), &export)?;
            if imported.iter().any(|import| offer.offers(import)) {
                past.insert(offer);
            } else if !past.contains(&offer) && !offer.subject.starts_with("$JS.") {
                orphaned.push((offer, export));
            }
        }
        if orphaned.is_empty() {
            return Ok(Outcome::Ok);
        }
        if let Some(hidden) = hidden {
            return Err(hidden);
        }
        // Servers load an account when somebody uses it, so its importers may come later.
        let loaded_ms = millis_between(row.get(detail::UPDATED)?, row.get(detail::NOW)?);
        let in_operator_mode = row.get(detail::DECODED).is_ok();
        if in_operator_mode && loaded_ms < at.settings.millis(&LOADED_FOR) {
            return Ok(Outcome::NotApplicable);
        }
        bad(account, &orphaned)?.into()
    }
}

/// What all other accounts import, and why that may not be all.
fn imported(
    account: &Seen<'_, AccountDetail>,
) -> Result<(BTreeSet<Shared>, Option<Hidden>), Missing> {
    let (mut all, mut hidden) = (BTreeSet::new(), None);
    for other in account.others() {
        for (_, row) in other.rows() {
            all.extend(imports(&row)?);
        }
        hidden = hidden.or(other.row().err()).or(other.if_all_tell(()).err());
    }
    Ok((all, hidden))
}

fn bad(
    account: &Seen<'_, AccountDetail>,
    orphaned: &[(Shared, Row<'_, Export>)],
) -> Result<Bad, Missing> {
    let subjects: Vec<&str> = orphaned.iter().map(|(offer, _)| &*offer.subject).collect();
    let mut rows: Vec<Value> = Vec::new();
    for (offer, export) in orphaned {
        let is_public =
            !export.get(export::TOKEN_REQUIRED)? && export.get(export::APPROVED)?.is_empty();
        rows.push(json!({ "type": offer.kind, "subject": offer.subject, "public": is_public }));
    }
    let step = Phrase::from("review the exports of ")
        .subject()
        .text(", and remove those that are not needed. This also cuts off importers that were not in use during the recording");
    let what = words::count(subjects.len(), "unused export", "unused exports");
    let claim = Claim::new(Verb::HAVE, what, step)
        .run(Command::new("nats server account info {account_id}"))
        .together("unused exports")
        .detail(Phrase::default().names(&subjects));
    let summary = format!("no other account imports {}", subjects.join(", "));
    let facts =
        orphaned.iter().flat_map(|(_, row)| account.facts(row, &[export::SUBJECT.declared()]));
    Ok(Bad::new(Severity::Info, claim, summary)
        .columns(Vec::new())
        .facts(facts.collect::<Vec<_>>())
        .detail("exports", rows))
}
