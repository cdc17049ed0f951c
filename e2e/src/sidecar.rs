//! Runs a provider as a local process that simulates a sidecar container of the operator's Pod.

use std::{
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use anyhow::{Context, Result};

use crate::{Bench, eventually};

/// A provider that listens on a fixed address. It is killed when this is dropped.
pub struct Sidecar(Child);

impl Sidecar {
    /// Starts `ashlar sidecar` with the newest package of a provider, and waits until it accepts connections. `world` is
    /// the remote system of the test provider `kiln`.
    pub fn start(bench: &Bench, provider: &str, listen: &str, world: &Path) -> Result<Self> {
        let child = Command::new(&bench.ashlar)
            .args(["sidecar", "--listen", listen])
            .arg(find_executable(&bench.mirror.join(provider))?)
            .env("KILN_DIR", world)
            .stdin(Stdio::null())
            .spawn()
            .context("failed to start the sidecar")?;
        let sidecar = Self(child);
        let is_listening = || match listen.split_once(':') {
            Some(("unix", path)) => std::os::unix::net::UnixStream::connect(path).is_ok(),
            Some(("tcp", address)) => std::net::TcpStream::connect(address).is_ok(),
            _ => false,
        };
        eventually(&format!("the sidecar for {provider} listens on {listen}"), || {
            Ok(is_listening())
        })?;
        Ok(sidecar)
    }

    /// Sends SIGKILL, to simulate a container crash.
    pub fn kill(mut self) -> Result<()> {
        self.kill_and_wait()
    }

    fn kill_and_wait(&mut self) -> Result<()> {
        self.0.kill()?;
        self.0.wait()?;
        Ok(())
    }
}

impl Drop for Sidecar {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.kill_and_wait();
    }
}

/// Returns the executable of the newest package in a provider's mirror directory.
fn find_executable(provider: &Path) -> Result<PathBuf> {
    let mut current = provider.to_owned();
    // The three levels are the version, the platform and the executable.
    for _ in 0..3 {
        let entries =
            std::fs::read_dir(&current).with_context(|| format!("failed to list {}", current.display()))?;
        let mut names: Vec<_> = entries
            .map(|entry| Ok(entry?.path()))
            .collect::<std::io::Result<_>>()?;
        names.sort();
        current = names
            .pop()
            .with_context(|| format!("{} is empty", current.display()))?;
    }
    Ok(current)
}
