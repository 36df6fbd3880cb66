//! The checks on the configuration of servers.

mod conf_001_does_not_start;
mod conf_002_setting_lost;
mod conf_003_jetstream_at_risk;
mod conf_004_access;
mod conf_005_link_mismatch;
mod conf_006_servers_differ;
mod conf_007_container;
mod conf_008_not_loaded;
mod credentials;
mod deployments;
pub(crate) mod effects;
pub(crate) mod lines;
pub(crate) mod links;
pub(crate) mod listeners;
pub(crate) mod one_server;
mod reported;

use crate::check::Check;

pub(crate) const CHECKS: &[&Check] = &[
    &conf_001_does_not_start::CHECK,
    &conf_002_setting_lost::CHECK,
    &conf_003_jetstream_at_risk::CHECK,
    &conf_004_access::CHECK,
    &conf_005_link_mismatch::CHECK,
    &conf_006_servers_differ::CHECK,
    &conf_007_container::CHECK,
    &conf_008_not_loaded::CHECK,
];
