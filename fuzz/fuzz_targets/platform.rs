//! Fuzzes Kubernetes objects, up to their report.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| nats_hindsight_tests::targets::platform(bytes));
