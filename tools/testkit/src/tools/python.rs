//! Python packages from PyPI, at pinned versions.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use super::cache::{self, Key};
use crate::{layout, process};

/// A mock of the AWS API.
pub(super) const MOTO: &str = "moto[server]==5.2.7";
/// A type checker.
pub(super) const MYPY: &str = "mypy==2.5.0";
/// An installer for conda packages.
pub(super) const RATTLER: &str = "py-rattler==0.30.2";

const PIP_URL: &str = "https://files.pythonhosted.org/packages/81/58/267b69da183283de67d6f1567dca30b7725f556a5a96451a096e426097e4/pip-26.3.1-py3-none-any.whl";
const PIP_SHA256: &str = "5a08f47025d7d2502ca1434017098ba9ad26ab253cbfde8065aa4accc0d22afb";

/// Installs `requirements` into the cache entry `name` and returns it, for use as `PYTHONPATH`.
///
/// The entry is not a virtual environment, because that would record its path and could not be renamed.
pub(super) fn install(name: &str, requirements: &[&str]) -> Result<PathBuf> {
    // Compiled modules work with only one version of Python.
    let mut key = Key::new(&requirements.join(" "));
    key.file(&layout::root().join(".python-version"))?;

    cache::entry(name, &key.finish(), |draft| {
        let mut pip = pip()?;
        pip.args(["install", "--disable-pip-version-check", "--no-cache-dir"]);
        pip.args(["--no-compile", "--target"])
            .arg(draft)
            .args(requirements);
        cache::run_installer(name, &mut pip)
    })
}

/// The Python interpreter on PATH.
pub(super) fn interpreter() -> Result<Command> {
    Ok(Command::new(process::need("python3", "install the test tools")?))
}

/// The interpreter's own pip, or a pinned one if it has none, as on Debian and Ubuntu.
fn pip() -> Result<Command> {
    let mut pip = interpreter()?;
    if process::output(interpreter()?.args(["-m", "pip", "--version"])).is_ok() {
        pip.args(["-m", "pip"]);
        return Ok(pip);
    }
    let entry = cache::entry("pip", &Key::new(PIP_SHA256).finish(), |draft| {
        let mut download = interpreter()?;
        download.arg(layout::root().join("tools/python/download.py"));
        download.args([PIP_URL, PIP_SHA256]).arg(draft.join("pip.whl"));
        cache::run_installer("pip", &mut download)
    })?;
    // Python can run a package inside a wheel.
    pip.arg(entry.join("pip.whl/pip"));
    Ok(pip)
}
