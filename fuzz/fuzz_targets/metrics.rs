//! Fuzzes the readers of metrics, and the epochs that are made of them.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| nats_hindsight_tests::targets::metrics(bytes));
