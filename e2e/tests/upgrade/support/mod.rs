//! Code shared by the upgrade test and the recorder of its fixtures.
#![allow(dead_code, reason = "the test and the recorder each use a part")]

pub(crate) mod argo_cd;
pub(crate) mod checks;
pub(crate) mod directory;
pub(crate) mod git;
pub(crate) mod infrastructure;
pub(crate) mod installation;
pub(crate) mod interface;
pub(crate) mod job;
pub(crate) mod production;
pub(crate) mod pull_request;
pub(crate) mod reusable_job;
pub(crate) mod user;

use std::{
    fs,
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::{Child, Command},
    thread::sleep,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::tools::{self, Group, Tools};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Map, Value, json};
use sha2::{Digest, Sha256};
use tempfile::TempDir;

const TIMEOUT: Duration = Duration::from_secs(180);
/// Stands for the provider mirror in recorded objects, because its path differs between machines.
pub(crate) const MIRROR_PLACEHOLDER: &str = "/nonexistent/providers";

/// One version of Ashlar and the tools that it runs with.
pub(crate) struct Build {
    pub(crate) binary: PathBuf,
    /// The checkout that contains the chart and the examples.
    pub(crate) source: PathBuf,
    pub(crate) tools: Tools,
}

impl Build {
    pub(crate) fn new(binary: &Path, source: &Path) -> Result<Self> {
        let resolve = |path: &Path| {
            path.canonicalize()
                .with_context(|| format!("cannot find {}", path.display()))
        };
        Ok(Self {
            binary: resolve(binary)?,
            source: resolve(source)?,
            tools: tools::build(&[Group::Kube, Group::Helm, Group::Hosts, Group::Providers])?,
        })
    }

    /// The binary under one of its names, `ashlar` or `kubectl-ashlar`, with an empty environment.
    pub(crate) fn command(&self, name: &str) -> Command {
        let mut command = Command::new(&self.binary);
        command.arg0(name).env_clear();
        command
    }

    pub(crate) fn chart(&self) -> PathBuf {
        self.source.join("charts/ashlar")
    }

    pub(crate) fn mirror(&self) -> Result<&Path> {
        self.tools.path("ASHLAR_PLUGIN_MIRROR")
    }
}

/// A child process that receives SIGKILL when it is dropped.
pub(crate) struct KillOnDrop(pub(crate) Child);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Calls `probe` until it returns a value.
pub(crate) fn poll<T>(expected: &str, mut probe: impl FnMut() -> Result<Option<T>>) -> Result<T> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        if let Some(value) = probe()? {
            return Ok(value);
        }
        ensure!(Instant::now() < deadline, "timed out waiting until {expected}");
        sleep(Duration::from_millis(250));
    }
}

/// A temporary directory whose path is short enough for provider sockets.
pub(crate) fn temporary_directory() -> Result<TempDir> {
    Ok(tempfile::Builder::new().prefix("u").tempdir_in("/tmp")?)
}

pub(crate) fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

pub(crate) fn read_json(path: &Path) -> Result<Value> {
    serde_json::from_str(&read(path)?).with_context(|| format!("{} is not valid JSON", path.display()))
}

/// Writes a file and creates its parent directories.
pub(crate) fn write(path: &Path, content: impl AsRef<[u8]>) -> Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    fs::write(path, content).with_context(|| format!("cannot write {}", path.display()))
}

pub(crate) fn write_json(path: &Path, value: &Value) -> Result<()> {
    write(path, format!("{value:#}\n"))
}

/// Lists the files below a directory recursively, in order.
pub(crate) fn list_files(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).with_context(|| format!("cannot list {}", directory.display()))? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(list_files(&path)?);
        } else {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

/// Copies the files below a directory, without their modes.
pub(crate) fn copy_files(from: &Path, to: &Path) -> Result<()> {
    for path in list_files(from)? {
        write(&to.join(path.strip_prefix(from)?), fs::read(&path)?)?;
    }
    Ok(())
}

/// The plural name of an object's resource, such as `planpolicies`.
pub(crate) fn resource_name(object: &Value) -> Result<String> {
    let kind = text(&object["kind"])?.to_lowercase();
    Ok(match kind.strip_suffix('y') {
        Some(stem) => format!("{stem}ies"),
        None => format!("{kind}s"),
    })
}

pub(crate) fn text(value: &Value) -> Result<&str> {
    value
        .as_str()
        .with_context(|| format!("expected a string, found {value}"))
}

pub(crate) fn decode(value: &Value) -> Result<Vec<u8>> {
    Ok(BASE64_STANDARD.decode(text(value)?)?)
}

/// The elements of an optional array.
pub(crate) fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// The members of an optional object.
pub(crate) fn members(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

/// Reduces a state file to its lineage, serial, instances and outputs. A long output is replaced by its hash.
pub(crate) fn summarize_state(file: &str) -> Result<Value> {
    let state: Value = serde_json::from_str(file).context("the state is not valid JSON")?;
    let mut resources = Map::new();
    for resource in items(&state["resources"]) {
        let parts: Vec<_> = ["module", "type", "name"]
            .iter()
            .filter_map(|key| resource[key].as_str())
            .collect();
        resources.insert(parts.join("."), resource["instances"].clone());
    }
    let mut outputs = Map::new();
    for (name, output) in members(&state["outputs"]) {
        let value = match output["value"].as_str() {
            Some(long) if long.len() > 1000 => json!({"sha256": hex::encode(Sha256::digest(long))}),
            _ => output["value"].clone(),
        };
        outputs.insert(name.clone(), value);
    }
    Ok(
        json!({"lineage": state["lineage"], "serial": state["serial"], "resources": resources, "outputs": outputs}),
    )
}
