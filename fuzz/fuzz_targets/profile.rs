//! Fuzzes the reader of heap profiles.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| nats_hindsight_tests::targets::profile(bytes));
