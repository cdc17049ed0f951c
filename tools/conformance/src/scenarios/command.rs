//! Runs the Ashlar CLI as a subprocess. This program links the CLI, so it executes itself.

use std::{
    ffi::OsString,
    path::PathBuf,
    process::{Command, Stdio},
};

use anyhow::Context;

use super::COMMAND_LINE;

/// The working directory and environment of a command.
pub(super) struct Invocation {
    pub(super) dir: PathBuf,
    pub(super) env: Vec<(OsString, OsString)>,
    pub(super) mirrors: Vec<PathBuf>,
    /// Parent directory of the caches that all scenarios share.
    pub(super) scratch: PathBuf,
}

pub(super) struct CommandOutput {
    pub(super) exit: u8,
    pub(super) stdout: String,
    pub(super) stderr: String,
}

/// Runs the CLI with `argv` and waits for it to exit.
pub(super) async fn run(invocation: Invocation, argv: &[String]) -> anyhow::Result<CommandOutput> {
    let mut command = Command::new(std::env::current_exe()?);
    command
        .arg(COMMAND_LINE)
        .args(argv)
        .current_dir(invocation.dir)
        .env_clear()
        .env("ASHLAR_PLUGIN_MIRROR", std::env::join_paths(&invocation.mirrors)?)
        .env("XDG_CACHE_HOME", invocation.scratch.join("commands"))
        .env("HOME", &invocation.scratch)
        .envs(invocation.env)
        .stdin(Stdio::null());
    let output = tokio::task::spawn_blocking(move || command.output()).await??;
    let code = output
        .status
        .code()
        .context("the Ashlar CLI was terminated by a signal")?;
    Ok(CommandOutput {
        exit: u8::try_from(code)?,
        stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    })
}
