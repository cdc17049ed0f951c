//! The locations of the repository, the tool cache and the logs.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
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
pub fn log(name: &str) -> Result<PathBuf> {
    let directory = root().join("target/logs");
    fs::create_dir_all(&directory).with_context(|| format!("cannot create {}", directory.display()))?;
    let words = name.split(|c: char| !c.is_ascii_alphanumeric());
    let name = Vec::from_iter(words.filter(|word| !word.is_empty())).join("-");
    Ok(directory.join(format!("{}.log", name.to_lowercase())))
}
