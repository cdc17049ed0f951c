//! One test for each case of each fixture set, grouped by release. `.config/nextest.toml` schedules them by name.

mod commit_285c6666;
mod commit_33df18c0;
mod commit_84cdd862;
mod commit_fcf949b;
mod unreleased;

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::layout;

use crate::support::Build;

fn run(fixture: &str, check: fn(&Build, &Path) -> Result<()>) -> Result<()> {
    let binary = ashlar_e2e::tool("ASHLAR_BIN")?;
    let build = Build::new(Path::new(&binary), layout::root())?;
    check(&build, &layout::root().join("tests/upgrade").join(fixture))
}
