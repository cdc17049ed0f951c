//! The libFuzzer entry point of the `msgpack` target.
#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| ashlar_fuzz::check("msgpack", input));
