//! Cleanup that also runs when this process is interrupted or killed.

use std::io::Write as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Result};

/// A shell in its own process group. It runs a script when its standard input closes: on drop, or when this process dies.
#[derive(Debug)]
pub struct ExitHook(Child);

impl ExitHook {
    /// `script` receives `arguments` as its positional parameters.
    pub fn new(script: &str, arguments: &[&Path]) -> Result<Self> {
        Command::new("sh")
            .args(["-c", &format!("read -r line && exit; {script}"), "sh"])
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()
            .map(Self)
            .context("cannot start sh")
    }

    /// A hook that kills the commands in its process group.
    pub fn kill_group() -> Result<Self> {
        Self::new("kill -KILL 0", &[])
    }

    /// Makes `command` start in the shell's process group, which does not receive the interrupts of a terminal.
    pub fn add_to_group(&self, command: &mut Command) -> Result<()> {
        command.process_group(i32::try_from(self.0.id())?);
        Ok(())
    }

    /// Starts `command` in the shell's process group.
    pub fn spawn_in_group(&self, command: &mut Command) -> Result<Child> {
        self.add_to_group(command)?;
        command
            .stdin(Stdio::null())
            .spawn()
            .with_context(|| format!("cannot start {}", command.get_program().display()))
    }

    /// Ends the shell without running the script.
    pub fn cancel(mut self) -> Result<()> {
        let input = self.0.stdin.as_mut().context("the shell has no input")?;
        input.write_all(b"\n").context("cannot cancel a cleanup")
    }
}

impl Drop for ExitHook {
    fn drop(&mut self) {
        // `wait` closes the standard input first.
        let _ = self.0.wait();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_script_runs_on_drop_unless_it_is_cancelled() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("marker");
        let hook = || ExitHook::new(r#": > "$1""#, &[&file]).unwrap();
        hook().cancel().unwrap();
        assert!(!file.exists());
        drop(hook());
        assert!(file.exists());
    }
}
