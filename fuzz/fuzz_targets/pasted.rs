//! Fuzzes the readers of pasted JSON and of the output of the `nats` tool.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| nats_hindsight_tests::targets::pasted(bytes));
