//! Tests with real servers. They mostly wait, so `cargo xtask test` runs more of them at a time than
//! there are cores.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod attendance;
mod browser;
mod collect_live;
mod configuration_keys;
mod deploying;
mod epochs;
mod exported;
mod faults;
mod fetching;
mod heaps;
mod hostile_names;
mod loaded_configuration;
mod logins;
mod logs;
mod mistakes;
mod nats_commands;
mod recorder;
mod redacted;
mod refused_configurations;
mod scale;
mod scraped;
mod secrets;
mod settings_by_release;
mod verdicts;
mod watching;
