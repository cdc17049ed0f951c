//! Packages from the npm registry, pinned by a lock file under `tools/`.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use super::cache::{self, Key};
use super::conda;
use crate::{layout, process};

/// Installs the dependencies of `tools/NAME` without running their scripts, and returns `node_modules`.
pub(super) fn install(name: &str) -> Result<PathBuf> {
    let source = layout::root().join("tools").join(name);
    let mut key = Key::new("npm ci");
    key.file(&source.join("package-lock.json"))?;
    let entry = cache::entry(name, &key.finish(), |draft| {
        for file in ["package.json", "package-lock.json"] {
            fs::copy(source.join(file), draft.join(file))?;
        }
        let mut npm = Command::new(conda::NODEJS.program("node")?);
        npm.arg(conda::NODEJS.program("npm")?).current_dir(draft);
        npm.args([
            "ci",
            "--ignore-scripts",
            "--no-audit",
            "--no-fund",
            "--no-update-notifier",
        ]);
        let log = cache::folder()?.join(format!("{name}.log"));
        process::logged(&format!("{name}: install"), &mut npm, &log)
    })?;
    Ok(entry.join("node_modules"))
}
