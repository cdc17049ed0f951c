//! Lets a test report at run time that the machine cannot run it.
//!
//! The test harness has no such result and counts the test as passed. `cargo xtask` corrects its totals from the lines
//! that [`report`] appends to a file.

use std::fs::OpenOptions;
use std::io::{self, Write as _};

/// The environment variable that names the file.
pub const VARIABLE: &str = "ASHLAR_SKIPPED_TESTS";

/// Marks the current test as skipped. Call it once, then return from the test.
///
/// # Panics
///
/// If the skip cannot be recorded, because the test would then count as passed.
#[expect(clippy::expect_used, reason = "only tests call this function")]
pub fn report(reason: &str) {
    let line = format!(
        "SKIPPED {}: {}\n",
        std::thread::current().name().unwrap_or("test"),
        reason.replace('\n', " ")
    );
    let written = match std::env::var_os(VARIABLE) {
        Some(path) => OpenOptions::new()
            .append(true)
            .open(path)
            .and_then(|mut file| file.write_all(line.as_bytes())),
        // The harness would capture and discard `println!`.
        None => io::stdout().write_all(line.as_bytes()),
    };
    written.expect("cannot record a skipped test");
}
