//! Fuzzes the reader of server configuration.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| nats_hindsight_tests::targets::conf(bytes));
