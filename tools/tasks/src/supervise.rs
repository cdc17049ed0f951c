//! `cargo xtask supervise`: runs a command, and fails if a process that it started outlives it.
//!
//! The task is a subreaper, so orphans remain its descendants even if they change their session. It is a separate process
//! because `cargo xtask test` runs other steps concurrently, and must not mistake their processes for leaks.

use std::ffi::OsString;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process::{self, Process};
use rustix::process::{Pid, WaitOptions, wait};

use ashlar_testkit::cargo;

/// How long descendants may take to exit after the command. A provider's supervisor can take ten seconds.
const GRACE: Duration = Duration::from_secs(15);

/// Run a command. Kill the processes that outlive it, and fail if there are any.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The program and its arguments.
    #[arg(last = true, required = true)]
    command: Vec<OsString>,
}

/// Returns a command that runs `command` under this task, with the same environment and directory.
pub(crate) fn wrap(command: &Command) -> Result<Command> {
    let mut wrapper = Command::new(std::path::absolute(cargo::this_program()?)?);
    wrapper
        .args(["supervise", "--"])
        .arg(command.get_program())
        .args(command.get_args());
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => wrapper.env(name, value),
            None => wrapper.env_remove(name),
        };
    }
    if let Some(directory) = command.get_current_dir() {
        wrapper.current_dir(directory);
    }
    Ok(wrapper)
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let (program, arguments) = args.command.split_first().context("no command was given")?;
    #[cfg(target_os = "linux")]
    rustix::process::set_child_subreaper(Some(rustix::process::getpid()))?;
    let mut command = Command::new(program);
    let child = command
        .args(arguments)
        .spawn()
        .with_context(|| format!("cannot start {}", program.display()))?;
    let succeeded = reap_until(Pid::from_child(&child))?;
    let leaked = kill_survivors()?;
    ensure!(
        leaked.is_empty(),
        "these processes outlived the tests that started them, and were killed:\n{}",
        leaked.join("\n")
    );
    ensure!(succeeded, "{} failed", process::show(&command));
    Ok(())
}

/// Waits for `child` and returns whether it succeeded. Orphans are reaped meanwhile, because tests check that they are gone.
fn reap_until(child: Pid) -> Result<bool> {
    loop {
        match wait(WaitOptions::empty()) {
            Ok(Some((pid, status))) if pid == child => return Ok(status.exit_status() == Some(0)),
            Ok(_) | Err(rustix::io::Errno::INTR) => {}
            Err(error) => return Err(error).context("cannot wait for the command"),
        }
    }
}

/// Kills the descendants that still run after [`GRACE`], and returns their descriptions.
fn kill_survivors() -> Result<Vec<String>> {
    let (start, mut killed) = (Instant::now(), Vec::new());
    loop {
        let survivors = Process::descendants(std::process::id())?;
        if survivors.is_empty() {
            return Ok(killed);
        }
        if start.elapsed() > GRACE {
            killed.extend(survivors.iter().map(Process::describe));
            survivors.iter().try_for_each(Process::kill)?;
        }
        thread::sleep(Duration::from_millis(100));
    }
}
