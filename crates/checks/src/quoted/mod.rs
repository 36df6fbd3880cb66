//! The check on errors that a ticket, a stack trace or the log of an application quotes.

mod failures;
mod hint_036_quoted_error;
mod links;
mod state;

use crate::check::Check;

pub(crate) const CHECKS: &[&Check] = &[&hint_036_quoted_error::CHECK];
