//! The locations of the repository, the tool cache and the logs.

use std::collections::BTreeMap;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::{env, fs};

use anyhow::{Context, Result};

/// The root of the repository. It is determined at run time, because several checkouts can share a build directory.
pub fn root() -> &'static Path {
    static ROOT: OnceLock<PathBuf> = OnceLock::new();
    ROOT.get_or_init(|| {
        let run_from = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
        let package = run_from.unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
        let root = package
            .ancestors()
            .find(|directory| directory.join("Cargo.lock").is_file());
        root.unwrap_or(&package).to_owned()
    })
}

/// The cache directory, which may not exist yet: `$ASHLAR_CACHE`, `$XDG_CACHE_HOME/ashlar` or `~/.cache/ashlar`.
///
/// It is outside the repository, so that all checkouts share the tools, which take minutes to install.
pub fn cache() -> Result<PathBuf> {
    let variable = |name: &str| {
        env::var_os(name)
            .filter(|value| !value.is_empty())
            .map(PathBuf::from)
    };
    let directory = match (variable("ASHLAR_CACHE"), variable("XDG_CACHE_HOME")) {
        (Some(own), _) => own,
        (None, Some(base)) => base.join("ashlar"),
        (None, None) => variable("HOME")
            .context("cannot locate the cache directory: set ASHLAR_CACHE, XDG_CACHE_HOME or HOME")?
            .join(".cache/ashlar"),
    };
    std::path::absolute(&directory).with_context(|| format!("invalid path {}", directory.display()))
}

/// The path of the log with this name, in `target/logs`. Creates that directory.
///
/// The log belongs to this process until it exits, so a concurrent command in the same checkout gets another one.
pub fn log(name: &str) -> Result<PathBuf> {
    static CLAIMED: Mutex<BTreeMap<String, (PathBuf, File)>> = Mutex::new(BTreeMap::new());
    let directory = root().join("target/logs");
    fs::create_dir_all(&directory).with_context(|| format!("cannot create {}", directory.display()))?;
    let words = name.split(|c: char| !c.is_ascii_alphanumeric());
    let name = Vec::from_iter(words.filter(|word| !word.is_empty())).join("-");
    let mut claimed = CLAIMED.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((path, _)) = claimed.get(&name) {
        return Ok(path.clone());
    }
    let (path, file) = claim_log(&directory, &name.to_lowercase())?;
    claimed.insert(name, (path.clone(), file));
    Ok(path)
}

/// Locks the first of `NAME.log`, `NAME.2.log` and so on that is not locked yet.
fn claim_log(directory: &Path, name: &str) -> Result<(PathBuf, File)> {
    let (mut path, mut number) = (directory.join(format!("{name}.log")), 1);
    loop {
        let failed = || format!("cannot open the log {}", path.display());
        let file = File::options().create(true).append(true).open(&path);
        let file = file.with_context(failed)?;
        match file.try_lock() {
            Ok(()) => return Ok((path, file)),
            Err(TryLockError::WouldBlock) => number += 1,
            Err(TryLockError::Error(error)) => return Err(error).with_context(failed),
        }
        path = directory.join(format!("{name}.{number}.log"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_that_is_in_use_is_neither_shared_nor_truncated() {
        let directory = tempfile::tempdir().unwrap();
        let (first, lock) = claim_log(directory.path(), "step").unwrap();
        fs::write(&first, "output").unwrap();
        let (second, _lock) = claim_log(directory.path(), "step").unwrap();
        assert_eq!(second, directory.path().join("step.2.log"));
        assert_eq!(fs::read_to_string(&first).unwrap(), "output");
        lock.unlock().unwrap();
        assert_eq!(claim_log(directory.path(), "step").unwrap().0, first);
    }
}
