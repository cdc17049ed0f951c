//! `cargo xtask notices`: prints the third-party notices that the release archive and the image contain.

use anyhow::Result;
use ashlar_notices::Binary;
use ashlar_testkit::layout;

pub(crate) use ashlar_notices::FILE;

/// Print the licences and copyright notices of the third-party code in the binary.
#[derive(clap::Args)]
pub(crate) struct Args {}

pub(crate) fn run(Args {}: &Args) -> Result<()> {
    print!("{}", generate()?);
    Ok(())
}

/// Returns the notices for an `ashlar` binary that is built for this machine.
pub(crate) fn generate() -> Result<String> {
    Binary::operator(layout::root()).notices()
}
