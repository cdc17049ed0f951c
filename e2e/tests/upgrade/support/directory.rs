//! A root module directory for the CLI, with an empty home directory and cache.

use std::{
    path::PathBuf,
    process::{Command, Stdio},
};

use anyhow::Result;
use ashlar_testkit::process;
use serde_json::Value;
use tempfile::TempDir;

use super::{Build, summarize_state, temporary_directory};

pub(crate) struct Directory<'a> {
    build: &'a Build,
    home: TempDir,
    pub(crate) path: PathBuf,
}

impl<'a> Directory<'a> {
    pub(crate) fn new(build: &'a Build) -> Result<Self> {
        let home = temporary_directory()?;
        let path = home.path().join("module");
        Ok(Self { build, home, path })
    }

    /// An `ashlar` command with space-separated arguments.
    pub(crate) fn command(&self, arguments: &str) -> Result<Command> {
        let mut command = Command::new(&self.build.binary);
        command
            .args(arguments.split(' '))
            .current_dir(&self.path)
            .stdin(Stdio::null())
            .env_clear()
            .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
            .env("HOME", self.home.path())
            .env("ASHLAR_PLUGIN_MIRROR", self.build.mirror()?);
        Ok(command)
    }

    /// Runs a command that must succeed, and returns its standard output.
    pub(crate) fn run(&self, arguments: &str) -> Result<String> {
        process::output(&mut self.command(arguments)?)
    }

    /// Runs a command, and returns its exit code and both output streams.
    pub(crate) fn attempt(&self, arguments: &str) -> Result<(Option<i32>, String)> {
        let output = self.command(arguments)?.output()?;
        Ok((
            output.status.code(),
            String::from_utf8([output.stdout, output.stderr].concat())?,
        ))
    }

    /// Runs a `plan` command and returns the digest that it prints.
    pub(crate) fn plan_digest(&self, arguments: &str) -> Result<String> {
        let (_, output) = self.attempt(arguments)?;
        let digest = output
            .rfind("sha256:")
            .and_then(|start| output.get(start..start + "sha256:".len() + 64));
        digest
            .map(str::to_owned)
            .ok_or_else(|| anyhow::anyhow!("`ashlar {arguments}` printed no digest:\n{output}"))
    }

    /// Summarizes the state of the selected workspace.
    pub(crate) fn state(&self) -> Result<Value> {
        summarize_state(&self.run("state pull")?)
    }
}
