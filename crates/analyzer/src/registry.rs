//! The list of all checks.

use nats_hindsight_model::order::Order as _;
use nats_hindsight_snapshot::hex;
use nats_hindsight_verdict::suggest::nearest;
pub use nats_hindsight_verdict::suggest::unknown;
use sha2::{Digest, Sha256};

use crate::aliases::{self, Alias};
use crate::check::{Check, Scan};
use crate::checks;

/// All checks, sorted by code.
pub fn all() -> Vec<&'static Check> {
    let mut all: Vec<&'static Check> =
        checks::FAMILIES.iter().flat_map(|family| family.iter().copied()).collect();
    all.extend(checks::own::all());
    all.order_by_key(|check| check.code);
    all
}

/// The checks that an alias stands for, sorted by code.
pub fn of_alias(alias: &Alias) -> Vec<&'static Check> {
    let mut all = all();
    all.retain(|check| alias.codes.contains(&check.code));
    all
}

/// The checks that a name stands for: one by its code or slug, or all of an alias.
///
/// # Errors
/// The most similar code or alias, if any is similar enough.
pub fn named(wanted: &str) -> Result<Vec<&'static Check>, Option<&'static str>> {
    if let Some(alias) = aliases::find(wanted.trim()) {
        return Ok(of_alias(alias));
    }
    if wanted.contains(':') {
        return Err(nearest(wanted, aliases::ALL.iter().map(|alias| (alias.name, alias.name))));
    }
    find(wanted).map(|check| vec![check])
}

/// A check by code or slug, in any case.
///
/// # Errors
/// The code of the check whose code or slug is most similar, if any is similar enough.
pub fn find(wanted: &str) -> Result<&'static Check, Option<&'static str>> {
    let wanted = wanted.trim();
    if let Some(found) = all()
        .into_iter()
        .find(|c| c.code.eq_ignore_ascii_case(wanted) || c.slug.eq_ignore_ascii_case(wanted))
    {
        return Ok(found);
    }
    let names = all().into_iter().flat_map(|c| [(c.code, c.code), (c.code, c.slug)]);
    Err(nearest(wanted, names))
}

/// Codes of the checks that keep a ledger.
pub fn ledgers() -> Vec<&'static str> {
    all().into_iter().filter(|check| check.keeps_ledger()).map(|check| check.code).collect()
}

/// Digest of everything that the checks declare. Two reports with the same digest used the same rules.
pub fn digest() -> String {
    let mut hash = Sha256::new();
    for check in all() {
        let kind = match check.scan {
            Scan::Epoch(_) => "epoch",
            Scan::Follow(_) => "follow",
        };
        hash.update(format!(
            "{}|{}|{:?}|{}|{:?}|{:?}|{:?}|{kind}\n{}\n",
            check.code,
            check.slug,
            check.severity,
            check.category,
            check.required,
            check.enriching,
            check.thresholds,
            check.page
        ));
        // If there is only one kind, its requirements are already in the digest.
        for kind in check.kinds().iter().filter(|kind| kind.subject != check.subject) {
            hash.update(format!("{}|{:?}\n", kind.subject, kind.required));
        }
    }
    format!("sha256:{}", hex(&hash.finalize()))
}
