//! The cluster and the mock servers that `cargo xtask node` provides.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cluster::Api;
use ashlar_testkit::{layout, process};
use serde_json::Value;

/// Long enough to install the AWS provider with a debug build on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(420);

pub(crate) fn variable(name: &str) -> Result<String> {
    env::var(name).with_context(|| format!("{name} is not set: run `cargo xtask e2e node`"))
}

/// Runs kubectl with arguments that are separated by spaces.
pub(crate) fn kubectl(line: &str) -> Result<String> {
    process::output(
        Command::new("kubectl")
            .args(line.split_whitespace())
            .env("GOGC", "400")
            .current_dir(layout::root()),
    )
}

pub(crate) fn apply_manifest(manifest: &Value) -> Result<()> {
    let file = tempfile::NamedTempFile::new()?;
    fs::write(&file, manifest.to_string())?;
    kubectl(&format!("apply --filename={}", file.path().display())).map(drop)
}

pub(crate) fn get(arguments: &str) -> Result<Value> {
    Ok(serde_json::from_str(&kubectl(&format!(
        "get --output=json {arguments}"
    ))?)?)
}

/// Reads an API path. Unlike [`get`], it starts no process, so it suits polling.
pub(crate) fn read(path: &str) -> Result<Value> {
    Api::of(Path::new(&variable("KUBECONFIG")?)).get(path)
}

/// Polls until `check` returns a value or an error.
pub(crate) fn wait_for<T>(description: &str, mut check: impl FnMut() -> Result<Option<T>>) -> Result<T> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        if let Some(value) = check()? {
            return Ok(value);
        }
        ensure!(Instant::now() < deadline, "timed out waiting for {description}");
        thread::sleep(Duration::from_millis(700));
    }
}

pub(crate) fn registry_file(name: &str) -> Result<PathBuf> {
    Ok(Path::new(&variable("ASHLAR_NODE_REGISTRY")?).join(name))
}

/// The paths requested from the provider registry so far, one per line.
pub(crate) fn registry_requests() -> Result<String> {
    Ok(fs::read_to_string(registry_file("requests.log")?)?)
}

/// Serves a module of this directory as a git repository and returns its URL.
pub(crate) fn publish(module: &str) -> Result<String> {
    let repository = registry_file(&format!("git/{module}.git"))?;
    fs::create_dir_all(&repository)?;
    for line in [
        "init --initial-branch=main",
        "add --all",
        "commit --allow-empty --message=module",
    ] {
        process::output(
            git()
                .env("GIT_DIR", &repository)
                .env("GIT_WORK_TREE", ".")
                .current_dir(layout::root().join("e2e/tests/node").join(module))
                .args(line.split(' ')),
        )?;
    }
    Ok(format!(
        "http://{}/git/{module}.git",
        variable("ASHLAR_NODE_ADDRESS")?
    ))
}

/// git, without the user's configuration.
pub(crate) fn git() -> Command {
    let mut git = Command::new("git");
    git.env("GIT_CONFIG_GLOBAL", "/dev/null")
        .env("GIT_CONFIG_NOSYSTEM", "1");
    git.args(["-c", "user.name=Test", "-c", "user.email=test@example.test"]);
    git
}
