//! Packages from the npm registry, pinned by a lock file under `tools/pinned/` or by their version.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::cache::{self, Key};
use super::conda;
use crate::layout;

/// Installs the dependencies of `tools/pinned/NAME` without running their scripts, and returns `node_modules`.
pub(super) fn install(name: &str) -> Result<PathBuf> {
    let source = layout::root().join("tools/pinned").join(name);
    let mut key = Key::new("npm ci");
    key.file(&source.join("package-lock.json"))?;
    let entry = cache::entry(name, &key.finish(), |draft| {
        for file in ["package.json", "package-lock.json"] {
            fs::copy(source.join(file), draft.join(file))?;
        }
        run(name, &["ci", "--no-audit", "--no-fund"], draft)
    })?;
    Ok(entry.join("node_modules"))
}

/// Downloads the archive of `package` into the empty `directory`, and returns its path.
pub(super) fn pack(name: &str, package: &str, directory: &Path) -> Result<PathBuf> {
    run(name, &["pack", package], directory)?;
    let archive = cache::sorted(directory)?.pop();
    archive.with_context(|| format!("npm did not download {package}"))
}

fn run(name: &str, arguments: &[&str], directory: &Path) -> Result<()> {
    let mut npm = Command::new(conda::NODEJS.program("node")?);
    npm.arg(conda::NODEJS.program("npm")?).current_dir(directory);
    npm.args(arguments)
        .args(["--ignore-scripts", "--no-update-notifier"]);
    cache::run_installer(name, &mut npm)
}
