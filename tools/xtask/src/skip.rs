//! Lets a test report at run time that the machine cannot run it.
//!
//! The test harness has no such result and counts the test as passed. `cargo xtask` corrects its totals from the line
//! that [`report`] prints.

use std::io::Write as _;

/// Starts the line that announces a skipped test.
pub const MARKER: &str = "SKIPPED ";

/// Marks the current test as skipped. Call it once, then return from the test.
pub fn report(reason: &str) {
    let line = format!(
        "\n{MARKER}{}: {reason}\n",
        std::thread::current().name().unwrap_or("test")
    );
    // The harness would capture and discard `println!`. If stdout is closed, the harness itself fails.
    let _ = std::io::stdout().write_all(line.as_bytes());
}
