//! The checks, by family. A check is a pair of files, source and page, and one line in its family.
//! Most are written with the `kit`; `docs/writing-a-check.md` shows how.
//!
//! A check depends on nothing but the model and the language of verdicts: it cannot reach the engine.

mod blanks;
mod configured;
mod disagreement;
mod evidence;
mod explained;
mod kit;
mod logged;
mod quoted;
mod services;
mod subjects;
mod upgrade;

pub mod accounts;
#[doc(hidden)]
pub mod causes;
pub mod change;
pub mod cluster;
pub mod conn;
pub mod consumer;
#[doc(hidden)]
pub mod healthy;
#[doc(hidden)]
pub mod heap;
pub mod inventory;
pub mod jetstream;
pub mod leaf;
pub mod meta;
pub mod optimisation;
pub mod own;
pub mod platform;
pub mod release;
pub mod server;
pub mod service;
pub mod skew;
pub mod user;

#[doc(hidden)]
pub use configured::effects::state_effects;
#[doc(hidden)]
pub use configured::lines::SettingLines;
#[doc(hidden)]
pub use logged::kit::{asset as logged_asset, seat as logged_server};
use nats_hindsight_verdict::{check, internal, releases, report, settings, verdict, words};
#[doc(hidden)]
pub use subjects::seat_of;
#[doc(hidden)]
pub use upgrade::readiness;

use crate::check::Check;

/// Every family and its checks.
pub const FAMILIES: &[&[&Check]] = &[
    accounts::CHECKS,
    change::CHECKS,
    cluster::CHECKS,
    conn::CHECKS,
    consumer::CHECKS,
    inventory::CHECKS,
    jetstream::CHECKS,
    leaf::CHECKS,
    meta::CHECKS,
    optimisation::CHECKS,
    platform::CHECKS,
    quoted::CHECKS,
    configured::CHECKS,
    release::CHECKS,
    server::CHECKS,
    service::CHECKS,
    skew::CHECKS,
    upgrade::CHECKS,
    user::CHECKS,
];
