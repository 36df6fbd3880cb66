//! The command line as users run it: the real binary, its output and its exit codes.

mod analyze;
mod hostile;
mod inspect;
mod others;
mod pipes;
mod quick;
mod selection;
mod settings;
pub(crate) mod support;
mod times;
mod writing;
