//! The supervisor (`ashlar launch --supervise`), which ensures that no descendant outlives a sandboxed program.
//!
//! It is a separate process outside the sandbox, so the program cannot kill it. As a subreaper, it also adopts orphans
//! that left their process group or session. It kills all descendants when the program exits, or when its own standard
//! input closes, which includes the death of its parent.

use std::{
    ffi::OsString,
    fs::{File, OpenOptions},
    io::{self, Read, Write},
    os::{
        fd::AsFd,
        unix::process::{CommandExt, ExitStatusExt},
    },
    process::{Command, ExitStatus, Stdio},
    sync::Arc,
    time::{Duration, Instant},
};

use rustix::process::{Signal, WaitOptions};

use crate::sandbox::{
    LaunchError, LaunchRequest, cgroup::Cgroup, disable_core_dumps, os, process_tree::children,
};

/// Limits the time spent on killing descendants that keep forking.
const KILL_TIMEOUT: Duration = Duration::from_secs(10);
/// As in a shell, the exit code for a signal is this base plus the signal number.
const SIGNAL_EXIT_BASE: i32 = 128;

/// Runs the program, kills its descendants, and exits with the program's status. Returns only if the program could not
/// be started. `launcher_arguments` select the `launch` subcommand.
pub(crate) fn run(request: LaunchRequest, launcher_arguments: Vec<OsString>) -> LaunchError {
    match start(request, launcher_arguments) {
        Ok(status) => {
            if let Some(signal) = status.signal().and_then(Signal::from_named_raw) {
                exit_by_signal(signal);
            }
            let code = status
                .code()
                .or_else(|| Some(SIGNAL_EXIT_BASE + status.signal()?));
            std::process::exit(code.unwrap_or(1))
        }
        Err(error) => error,
    }
}

fn start(request: LaunchRequest, launcher_arguments: Vec<OsString>) -> Result<ExitStatus, LaunchError> {
    // Raising the program's fatal signal in this process must not create a core dump.
    disable_core_dumps().map_err(LaunchError::Limit)?;
    os::adopt_orphans().map_err(LaunchError::Limit)?;
    let executable = std::env::current_exe().map_err(|error| LaunchError::Exec("ashlar".into(), error))?;
    let cgroup = Arc::new(Cgroup::create(&request.limits.cgroup).map_err(LaunchError::Cgroup)?);
    // A program cannot report its own OOM kill, so keep a copy of standard error for that message.
    let oom_report = request.limits.cgroup.memory.and_then(|bytes| {
        let stderr = io::stderr().as_fd().try_clone_to_owned().ok()?;
        Some((File::from(stderr), bytes >> 20))
    });
    let inner = LaunchRequest {
        join: cgroup.directories.clone(),
        is_supervised: false,
        parent: std::process::id(),
        ..request
    };
    let started = Command::new(executable)
        .args(launcher_arguments)
        .args(inner.arguments())
        .stdin(Stdio::null())
        .process_group(0)
        .spawn();
    let child = started.map_err(|error| LaunchError::Exec(inner.binary, error))?;
    // Release the output pipes, so that the parent notices when the program closes them.
    if let Ok(discard) = OpenOptions::new().write(true).open("/dev/null") {
        // If this fails, the pipes close when the supervisor exits.
        let _ = rustix::stdio::dup2_stdout(&discard);
        let _ = rustix::stdio::dup2_stderr(&discard);
    }
    let watched_cgroup = cgroup.clone();
    std::thread::spawn(move || {
        let mut stdin = io::stdin().lock();
        let mut discard = [0; 64];
        // The parent never writes, so this blocks until the pipe closes.
        while stdin.read(&mut discard).is_ok_and(|count| count > 0) {}
        kill_descendants();
        watched_cgroup.remove();
        std::process::exit(SIGNAL_EXIT_BASE + Signal::KILL.as_raw());
    });
    let status = wait_for(child.id());
    kill_descendants();
    if let Some((mut stderr, mib)) = oom_report.filter(|_| cgroup.ran_out_of_memory()) {
        let _ = writeln!(
            stderr,
            "fatal error: out of memory; the provider exceeded its cgroup limit of {mib} MiB \
             (providers.cgroup.memoryMiB)"
        );
    }
    cgroup.remove();
    Ok(status)
}

/// Raises the signal that killed the program, so that the parent sees the same exit status.
fn exit_by_signal(signal: Signal) {
    // A handler of Rust's runtime may catch the first signal, and then uninstalls itself.
    for _ in 0..2 {
        let _ = rustix::process::kill_process(rustix::process::getpid(), signal);
    }
}

/// Waits for `child`. Also reaps adopted orphans, whose zombies would otherwise exhaust the process IDs.
fn wait_for(child: u32) -> ExitStatus {
    loop {
        match rustix::process::wait(WaitOptions::empty()) {
            Ok(Some((pid, status))) if u32::try_from(pid.as_raw_nonzero().get()) == Ok(child) => {
                return ExitStatus::from_raw(status.as_raw());
            }
            Ok(_) | Err(rustix::io::Errno::INTR) => {}
            // The other thread has reaped the child.
            Err(_) => return ExitStatus::from_raw(Signal::KILL.as_raw()),
        }
    }
}

/// Kills children until none remain. The children of a killed process are adopted, and killed in the next round. Each
/// is killed immediately after it is listed, to catch processes that repeatedly fork and exit.
fn kill_descendants() {
    let started = Instant::now();
    while started.elapsed() < KILL_TIMEOUT {
        let pids = children(std::process::id());
        for child in &pids {
            // The child may have exited already.
            let _ = rustix::process::kill_process(*child, Signal::KILL);
        }
        // Limit the reaping in each round, so that a constant supply of zombies cannot delay the killing.
        let mut reaped = 0;
        while reaped <= pids.len() {
            match rustix::process::wait(WaitOptions::NOHANG) {
                Ok(Some(_)) => reaped += 1,
                Ok(None) => break,
                Err(_) => return,
            }
        }
        if reaped == 0 {
            std::thread::sleep(Duration::from_millis(1));
        }
    }
}
