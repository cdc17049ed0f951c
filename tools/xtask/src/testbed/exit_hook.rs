//! Cleanup that also runs when this process is interrupted or killed.

use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread;

use anyhow::{Context, Result};
use ashlar_xtask::cluster::Api;

/// A shell in its own process group. It runs a script when its standard input closes: on drop, or when this process dies.
pub(crate) struct ExitHook(Child);

impl ExitHook {
    pub(crate) fn new(script: &str, arguments: &[&Path]) -> Result<Self> {
        Command::new("sh")
            .args(["-c", &format!("read -r line; {script}"), "sh"])
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()
            .map(Self)
            .context("cannot start sh")
    }

    /// Starts `command` in the shell's process group.
    pub(super) fn spawn_in_group(&self, command: &mut Command) -> Result<Child> {
        command
            .stdin(Stdio::null())
            .process_group(i32::try_from(self.0.id())?)
            .spawn()
            .with_context(|| format!("cannot start {}", command.get_program().display()))
    }

    /// Starts `kubectl proxy` in the hook's process group.
    pub(super) fn start_proxy(&self, mut kubectl: Command, directory: &Path) -> Result<Api> {
        kubectl.process_group(i32::try_from(self.0.id())?);
        let (api, mut proxy) = Api::start(kubectl, directory)?;
        // Reaps the proxy after the group is killed.
        thread::spawn(move || proxy.wait());
        Ok(api)
    }
}

impl Drop for ExitHook {
    fn drop(&mut self) {
        // `wait` closes the standard input first.
        let _ = self.0.wait();
    }
}
