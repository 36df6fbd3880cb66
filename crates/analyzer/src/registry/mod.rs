//! Sets of checks, and how to find a check in one.
//!
//! [`Rules`] is such a set. The functions of this module answer for [`Rules::of_process`], which is
//! the built-in checks unless a program has called [`declare`](crate::checks::own::declare).

pub(crate) mod process;
mod rules;

pub use nats_hindsight_verdict::suggest::unknown;
pub use rules::Rules;

use crate::aliases::Alias;
use crate::check::Check;

/// All checks, sorted by code.
pub fn all() -> Vec<&'static Check> {
    Rules::of_process().checks().to_vec()
}

/// The checks that an alias stands for, sorted by code.
pub fn of_alias(alias: &Alias) -> Vec<&'static Check> {
    Rules::default().of_alias(alias)
}

/// See [`Rules::named`].
pub fn named(wanted: &str) -> Result<Vec<&'static Check>, Option<&'static str>> {
    Rules::of_process().named(wanted)
}

/// See [`Rules::find`].
pub fn find(wanted: &str) -> Result<&'static Check, Option<&'static str>> {
    Rules::of_process().find(wanted)
}

/// Codes of the checks that keep a ledger. Only built-in checks can.
pub fn ledgers() -> Vec<&'static str> {
    let rules = Rules::default();
    rules.checks().iter().filter(|check| check.keeps_ledger()).map(|check| check.code).collect()
}

/// See [`Rules::digest`].
pub fn digest() -> String {
    Rules::of_process().digest()
}
