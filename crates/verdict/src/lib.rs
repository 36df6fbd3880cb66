//! What the checks, the engine and the outputs share: how a check declares itself, the verdicts that
//! it gives, its settings, and the report.
//!
//! This crate knows neither the checks nor the engine. Programs use it through
//! `nats-hindsight-analyzer`, which re-exports its modules. Items marked `#[doc(hidden)]` are public
//! only because the checks or the engine need them, and may change in any release.

pub mod check;
#[doc(hidden)]
pub mod configured;
#[doc(hidden)]
pub mod internal;
pub mod inventory;
pub mod plain;
#[doc(hidden)]
pub mod platform;
#[doc(hidden)]
pub mod quoted;
pub mod releases;
mod renamed;
pub mod report;
#[doc(hidden)]
pub mod setting_rows;
pub mod settings;
#[doc(hidden)]
pub mod suggest;
pub mod verdict;
pub mod words;
