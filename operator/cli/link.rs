//! Linker options for the binaries that start providers. `tools/conformance` shares this file.

use std::env;

/// Links unoptimized binaries at a fixed address. Their many relocations would otherwise slow down each start, and
/// they start twice for each provider. Optimized binaries remain position-independent.
pub(crate) fn configure() {
    let variable = |name: &str| env::var(name).unwrap_or_default();
    if variable("PROFILE") == "debug"
        && variable("TARGET") == "x86_64-unknown-linux-gnu"
        && !variable("CARGO_CFG_TARGET_FEATURE").contains("crt-static")
    {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }
}
