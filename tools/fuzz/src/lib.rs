//! Fuzz targets for the evaluator and for each parser or decoder of untrusted input.
//!
//! Each [`Target`] in [`TARGETS`] takes arbitrary bytes and panics if an invariant is violated. Rejecting the input
//! with an error is not a violation.
//!
//! `cargo xtask fuzz` runs the targets under libFuzzer, from the separate workspace in `runner/`. The `replay` test
//! runs them on the stored inputs:
//!
//! - `corpus/` contains inputs selected for coverage.
//! - `found/` contains regression inputs that once exposed a bug.
//!
//! This crate is not linked into the product.
#![expect(clippy::panic, reason = "fuzz targets report violations by panicking")]

mod address;
mod evaluate;
mod package;
mod spans;
mod stored;
mod syntax;
mod wire;

/// A fuzz target.
pub struct Target {
    /// The name of the fuzzer binary, the corpus file and the directory in `found/`.
    pub name: &'static str,
    /// Panics if the input violates an invariant. Returns `false` if the input was rejected, and so exercised little
    /// code.
    pub check: fn(&[u8]) -> bool,
}

const fn target(name: &'static str, check: fn(&[u8]) -> bool) -> Target {
    Target { name, check }
}

/// All fuzz targets.
pub const TARGETS: &[Target] = &[
    target("native", syntax::native),
    target("json_syntax", syntax::json),
    target("evaluate", evaluate::check),
    target("msgpack", wire::msgpack),
    target("json_value", wire::json),
    target("state", stored::state),
    target("plan", stored::plan),
    target("journal", stored::journal),
    target("address", address::check),
    target("archive", package::archive),
];

/// Runs the target with this name on one input.
pub fn check(name: &str, input: &[u8]) {
    let Some(target) = TARGETS.iter().find(|target| target.name == name) else {
        panic!("unknown fuzz target {name}")
    };
    (target.check)(input);
}
