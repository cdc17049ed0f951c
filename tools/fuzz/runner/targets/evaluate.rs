//! The libFuzzer entry point of the `evaluate` target.
#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| ashlar_fuzz::check("evaluate", input));
