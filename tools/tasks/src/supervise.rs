//! `ashlar-tasks supervise`: runs one test or test program with a deadline, and fails if a process outlives it.
//!
//! The supervisor is a subreaper, so orphans remain its descendants even if they change their session. It is a separate
//! process because tests run concurrently, and must not be blamed for each other's processes.

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::os::unix::process::parent_id;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use ashlar_testkit::cargo;
use ashlar_testkit::process::Process;
use rustix::io::Errno;
use rustix::process::{Pid, WaitOptions, WaitStatus, wait};

/// How long descendants may take to exit after the command.
const GRACE: Duration = Duration::from_secs(15);

/// Run a command. Kill it after the timeout, and fail if a process outlives it.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The deadline, in seconds.
    timeout: u64,
    /// The program and its arguments.
    #[arg(last = true, required = true)]
    command: Vec<OsString>,
}

/// The words that precede a supervised command.
pub(crate) fn prefix(timeout: Duration) -> Result<[String; 4]> {
    let program = cargo::this_program()?.display().to_string();
    Ok([
        program,
        "supervise".into(),
        timeout.as_secs().to_string(),
        "--".into(),
    ])
}

/// Returns a command that supervises `command`, with the same environment and directory.
pub(crate) fn wrap(command: &Command, timeout: Duration) -> Result<Command> {
    let [program, arguments @ ..] = prefix(timeout)?;
    let mut wrapper = Command::new(program);
    wrapper
        .args(arguments)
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
    let (timeout, parent) = (Duration::from_secs(args.timeout), parent_id());
    thread::Builder::new()
        .spawn(move || watch(timeout, parent))
        .context("cannot create a thread")?;
    let child = Command::new(program)
        .args(arguments)
        .spawn()
        .with_context(|| format!("cannot start {}", program.display()))?;
    let status = reap_until(Pid::from_child(&child))?;
    if !all_exit_within(GRACE) {
        bail!(
            "these processes outlived the test that started them, and were killed:\n{}",
            kill_descendants()?.join("\n")
        );
    }
    if let Some(signal) = status.terminating_signal() {
        bail!("{} was killed by signal {signal}", program.display());
    }
    std::process::exit(status.exit_status().unwrap_or(1))
}

/// Kills the command when it times out, or when the process that started the supervisor has exited.
fn watch(timeout: Duration, parent: u32) {
    let start = Instant::now();
    while start.elapsed() < timeout && parent_id() == parent {
        thread::sleep(Duration::from_millis(500));
    }
    // The list is printed first, because this process exits soon after the command.
    let running = Process::descendants(std::process::id()).unwrap_or_default();
    let message = format!(
        "TIMEOUT after {} s, waiting for these processes:\n{}\n",
        start.elapsed().as_secs(),
        Vec::from_iter(running.iter().map(Process::describe)).join("\n")
    );
    // The reader may have exited, and `eprintln!` would then panic.
    let _ = io::stderr().write_all(message.as_bytes());
    if let Err(error) = kill_descendants() {
        eprintln!("error: {error:#}");
    }
}

/// Waits for `child`. Orphans are reaped meanwhile, because tests check that they are gone.
fn reap_until(child: Pid) -> Result<WaitStatus> {
    loop {
        match wait(WaitOptions::empty()) {
            Ok(Some((pid, status))) if pid == child => return Ok(status),
            Ok(_) | Err(Errno::INTR) => {}
            Err(error) => return Err(error).context("cannot wait for the command"),
        }
    }
}

/// Reaps descendants until none is left, and returns false if some still run after `time`.
fn all_exit_within(time: Duration) -> bool {
    let start = Instant::now();
    while start.elapsed() < time {
        match wait(WaitOptions::NOHANG) {
            Err(Errno::CHILD) => return true,
            Ok(Some(_)) => {}
            Ok(None) | Err(_) => thread::sleep(Duration::from_millis(20)),
        }
    }
    false
}

/// Kills all descendants, and returns their descriptions.
fn kill_descendants() -> Result<Vec<String>> {
    let mut killed = Vec::new();
    loop {
        let running = Process::descendants(std::process::id())?;
        if running.is_empty() {
            return Ok(killed);
        }
        killed.extend(running.iter().map(Process::describe));
        running.iter().try_for_each(Process::kill)?;
    }
}
