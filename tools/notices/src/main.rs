//! Prints the notices of the `ashlar` binary for this machine.

use std::io::Write as _;

use ashlar_notices::Binary;

fn main() -> anyhow::Result<()> {
    let notices = Binary::operator(".".as_ref()).notices()?;
    Ok(std::io::stdout().write_all(notices.as_bytes())?)
}
