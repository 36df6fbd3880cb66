//! Fuzzes our reader of JSON against `serde_json`.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| nats_hindsight_tests::targets::json(bytes));
