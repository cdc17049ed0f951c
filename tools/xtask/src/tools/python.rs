//! Python packages from PyPI, at pinned versions.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use super::cache::{self, Key};
use crate::process;

/// A mock of the AWS API.
pub(super) const MOTO: &str = "moto[server]==5.2.5";
/// A type checker.
pub(super) const MYPY: &str = "mypy==2.5.0";
/// An installer for conda packages.
pub(super) const RATTLER: &str = "py-rattler==0.30.0";

/// Installs `requirements` into the cache entry `name` and returns it, for use as `PYTHONPATH`.
///
/// The entry is not a virtual environment, because that would record its path and could not be renamed.
pub(super) fn install(name: &str, requirements: &[&str]) -> Result<PathBuf> {
    cache::entry(name, &Key::new(&requirements.join(" ")).finish(), |draft| {
        let mut pip = Command::new(process::need("python3", &format!("install {name}"))?);
        pip.args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check"]);
        pip.args(["--no-compile", "--target"])
            .arg(draft)
            .args(requirements);
        let log = cache::folder()?.join(format!("{name}.log"));
        process::logged(&format!("{name}: install"), &mut pip, &log)
    })
}
