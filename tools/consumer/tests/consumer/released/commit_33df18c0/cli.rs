//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_cli::main as _;

// ashlar_cli::main
const _: () = {
    fn call_main(a0: Vec<std::ffi::OsString>) -> std::process::ExitCode {
        ashlar_cli::main(a0)
    }
};
