//! Tests that need only recordings, no servers.
//!
//! They are one program, because building thirty takes longer than running them. The cases of
//! checks are a separate program (`cases.rs`), so that the author of a check does not wait for the
//! others.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod accepted;
mod advice;
mod all_clear;
mod blindness;
mod case_evidence;
mod causes;
mod changes;
mod check_smoke;
mod cli_commands;
mod columns;
mod configured;
mod consumers_of_formats;
mod crowds;
mod cut_tickets;
mod damage;
mod deleted;
mod determinism;
mod drills;
mod evidence;
mod exported;
mod field;
mod figures;
mod followed;
mod formats;
mod gathered;
mod hint_001;
mod hint_002;
mod hint_004;
mod hostile;
mod incidents;
mod jetstream_claims;
mod logs;
mod manual;
mod mutations;
mod old_servers;
mod overview;
mod own_checks;
mod page;
mod parity;
mod platform;
mod properties;
mod real_clients;
mod redacted;
mod redacted_texts;
mod registry;
mod released;
mod releases;
mod rules;
mod saved;
mod schema;
mod second_reader;
mod secrets;
mod server_002;
mod server_claims;
mod service_001;
mod service_002;
mod shared_joins;
mod skew_001;
mod skew_002;
mod skew_003;
mod sources;
mod steps;
mod story;
mod streams;
mod tickets;
mod timelines;
mod versions;
mod wording;
