//! The libFuzzer entry point of the `json_syntax` target.
#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| ashlar_fuzz::check("json_syntax", input));
