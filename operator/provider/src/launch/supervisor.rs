//! The supervisor (`ashlar launch --supervise`), which ensures that no descendant outlives a sandboxed program.
//!
//! It is a separate process outside the sandbox, so the program cannot kill it. As a subreaper, it also adopts orphans
//! that left their process group or session. It kills all descendants when the program exits, or when its own standard
//! input closes, which includes the death of its parent. It has one thread, so it still works when no process ID is free.

use std::{
    ffi::OsString,
    fs::{File, OpenOptions},
    io::{self, Write},
    os::{
        fd::AsFd,
        unix::process::{CommandExt, ExitStatusExt},
    },
    process::{Command, ExitStatus, Stdio},
};

use ashlar_port::explain_spawn_error;
use rustix::process::{Signal, WaitOptions};
use tokio::{
    io::AsyncReadExt,
    net::unix::pipe::Receiver,
    signal::unix::{self, SignalKind},
};

use super::descendants;
use crate::sandbox::{
    LaunchError, LaunchRequest,
    cgroup::Cgroup,
    disable_core_dumps,
    os::{self, SignalScope},
};

const SURVIVORS: &str = "some processes of the program are still running after SIGKILL; the supervisor continues to kill \
                         them. Check the node for processes that fork constantly or wait for a device";
/// As in a shell, the exit code for a signal is this base plus the signal number.
const SIGNAL_EXIT_BASE: i32 = 128;

/// Runs the program, kills its descendants, and exits with the program's status. Returns only if the program could not
/// be started. `launcher_arguments` select the `launch` subcommand.
pub(crate) fn run(request: LaunchRequest, launcher_arguments: Vec<OsString>) -> LaunchError {
    let status = match start(request, launcher_arguments) {
        Ok(status) => status,
        Err(error) => return error,
    };

    if let Some(signal) = status.signal().and_then(Signal::from_named_raw) {
        exit_by_signal(signal);
    }
    let code = status
        .code()
        .or_else(|| Some(SIGNAL_EXIT_BASE + status.signal()?));
    std::process::exit(code.unwrap_or(1))
}

/// Launches the program as a child, and returns its status once it and all of its descendants have exited.
fn start(request: LaunchRequest, launcher_arguments: Vec<OsString>) -> Result<ExitStatus, LaunchError> {
    // Raising the program's fatal signal in this process must not create a core dump.
    disable_core_dumps().map_err(LaunchError::Limit)?;
    os::adopt_orphans().map_err(LaunchError::Limit)?;
    let executable = std::env::current_exe().map_err(|error| LaunchError::Exec("ashlar".into(), error))?;
    let cgroup = Cgroup::create(&request.limits.cgroup).map_err(LaunchError::Cgroup)?;
    let events = Events::new().map_err(LaunchError::Limit)?;
    let scope = SignalScope::enter()?;
    // `release_output` closes standard error, but the supervisor may later have to report an OOM kill or processes that
    // survive SIGKILL. Keep a copy for those messages.
    let stderr = io::stderr().as_fd().try_clone_to_owned().ok().map(File::from);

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
    let child = started.map_err(|error| LaunchError::Exec(inner.binary, explain_spawn_error(error)))?;
    release_output();

    let status = events.wait_for(child.id());
    descendants::kill_all(scope.as_ref(), &cgroup, || {
        if let Some(stderr) = &stderr {
            report_survivors(stderr, inner.is_user_command);
        }
    });
    if let (Some(stderr), Some(bytes)) = (stderr, inner.limits.cgroup.memory)
        && cgroup.ran_out_of_memory()
    {
        report_out_of_memory(&stderr, bytes);
    }
    Ok(status)
}

/// Points this process's standard output and standard error to `/dev/null`. The program inherited the same pipes, and
/// the parent must be able to notice when the program closes them.
fn release_output() {
    if let Ok(discard) = OpenOptions::new().write(true).open("/dev/null") {
        // If this fails, the pipes close when the supervisor exits.
        let _ = rustix::stdio::dup2_stdout(&discard);
        let _ = rustix::stdio::dup2_stderr(&discard);
    }
}

/// Reports that the program exceeded its cgroup's memory `limit`. The line starts like a crash report of the Go runtime,
/// so that the parent includes it in the error of the failed call.
fn report_out_of_memory(mut stderr: &File, limit: u64) {
    let _ = writeln!(
        stderr,
        "fatal error: out of memory; the provider exceeded its cgroup limit of {} MiB \
         (providers.cgroup.memoryMiB)",
        limit >> 20
    );
}

/// Reports that processes have survived SIGKILL: as a plain line in the output of a `local-exec` command, or as a JSON
/// entry in a provider's log.
fn report_survivors(mut stderr: &File, is_user_command: bool) {
    // A full pipe must not stop the killing.
    let _ = rustix::io::ioctl_fionbio(stderr, true);
    let line = if is_user_command {
        format!("{SURVIVORS}\n")
    } else {
        format!(
            "{}\n",
            serde_json::json!({ "@level": "warn", "@message": SURVIVORS })
        )
    };
    let _ = stderr.write_all(line.as_bytes());
}

/// Raises the signal that killed the program, so that the parent sees the same exit status.
fn exit_by_signal(signal: Signal) {
    // Send the signal twice. Rust's runtime may catch the first one, with a handler that then uninstalls itself.
    for _ in 0..2 {
        let _ = rustix::process::kill_process(rustix::process::getpid(), signal);
    }
}

/// The two events that the supervisor waits for: the exit of a child, and the end of standard input. The runtime that
/// delivers them creates no thread.
struct Events {
    exits: unix::Signal,
    input: Receiver,
    runtime: tokio::runtime::Runtime,
}

impl Events {
    fn new() -> io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_io()
            .build()?;
        let _context = runtime.enter();
        Ok(Self {
            exits: unix::signal(SignalKind::child())?,
            input: Receiver::from_owned_fd(io::stdin().as_fd().try_clone_to_owned()?)?,
            runtime,
        })
    }

    /// Waits until `child` exits or standard input closes, and returns the supervisor's exit status.
    fn wait_for(mut self, child: u32) -> ExitStatus {
        // A raw status has the exit code in its second byte.
        let killed = ExitStatus::from_raw((SIGNAL_EXIT_BASE + Signal::KILL.as_raw()) << 8);
        self.runtime.block_on(async {
            tokio::select! {
                biased;
                // The parent never writes, so this read completes only when the pipe closes.
                _ = self.input.read_u8() => killed,
                status = reap_until(child, &mut self.exits) => status.unwrap_or(killed),
            }
        })
    }
}

/// Waits for `child`. Also reaps adopted orphans, whose zombies would otherwise exhaust the process IDs.
async fn reap_until(child: u32, exits: &mut unix::Signal) -> Option<ExitStatus> {
    loop {
        match rustix::process::wait(WaitOptions::NOHANG).ok()? {
            Some((pid, status)) if u32::try_from(pid.as_raw_nonzero().get()) == Ok(child) => {
                return Some(ExitStatus::from_raw(status.as_raw()));
            }
            // A constant supply of zombies must not hide the end of standard input.
            Some(_) => tokio::task::coop::consume_budget().await,
            None => exits.recv().await?,
        }
    }
}
