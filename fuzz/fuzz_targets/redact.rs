//! Fuzzes the redaction of any input.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| nats_hindsight_tests::targets::redact(bytes));
