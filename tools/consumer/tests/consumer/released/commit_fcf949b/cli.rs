//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_cli::main as _;
