//! The collector with real servers and services of three releases.

mod connecting;
mod endpoints;
mod events;
mod retention;
mod running;
mod said;
mod secrets;
mod servers;
mod services;
mod ways_in;

use nats_hindsight_testkit::{V2_10, V2_12, V2_15};

/// Versions the collector is tested with: the oldest, a middle and the newest supported line.
const VERSIONS: [&str; 3] = [V2_10, V2_12, V2_15];
