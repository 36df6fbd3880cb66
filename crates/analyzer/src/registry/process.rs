//! The rules of the whole process, for programs that were written against 0.1.0.
//!
//! No check reads them, and neither `hindsight` nor `hindsight-query` changes them: both pass
//! [`Rules`] around as a value.

use std::sync::{LazyLock, PoisonError, RwLock};

use nats_hindsight_checks::own::{Classification, Declaration, Mistake};

use super::Rules;

static RULES: LazyLock<RwLock<Rules>> = LazyLock::new(RwLock::default);

pub(super) fn rules() -> Rules {
    RULES.read().unwrap_or_else(PoisonError::into_inner).clone()
}

/// Adds a check to the rules of this process, and so to `Options::default()`. To keep it out of
/// other runs, use [`Rules::declare`].
///
/// # Errors
/// The first mistake in it.
pub fn declare(declared: &Declaration) -> Result<(), Mistake> {
    declare_as(declared, &Classification::default())
}

/// The same with the role and the class of trouble that its file declares.
#[doc(hidden)]
pub fn declare_as(declared: &Declaration, class: &Classification) -> Result<(), Mistake> {
    RULES.write().unwrap_or_else(PoisonError::into_inner).declare_as(declared, class).map(|_| ())
}
