//! `cargo xtask compare`: plans root modules with Terraform and Ashlar, and compares the results.

use std::ffi::OsString;

use anyhow::Result;
use ashlar_testkit::process;

use crate::comparison::oracle::conformance;

/// Compare the plans and provider requests of Terraform and Ashlar for root modules.
#[derive(clap::Args)]
#[command(disable_help_flag = true)]
pub(crate) struct Args {
    /// Directories and options for `ashlar-conformance compare`. Use --help to list them.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<OsString>,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let mut command = conformance()?;
    command
        .current_dir(std::env::current_dir()?)
        .arg("compare")
        .args(&args.arguments);
    process::foreground(&mut command)
}
