//! Starts a plugin process, reads its handshake and output, and detects its exit.
//!
//! Dropping a [`Process`] kills the plugin. A sandboxed plugin is killed with all of its descendants, and any other
//! plugin with its process group. In the CLI, the background processes of a plugin survive if the plugin exits
//! normally, as in Terraform.
//!
//! A *sidecar* is a provider that already runs in a container of its own. It has a `Process` too, which counts as
//! exited once the connection has ended.

use std::{
    io,
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::ExitStatus,
    sync::{Arc, OnceLock},
    time::Duration,
};

use ashlar_port::PID_LIMIT_HINT;
use parking_lot::Mutex;
use rustix::process::Signal;
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, BufReader},
    process::ChildStdout,
    sync::{oneshot, watch},
    task::JoinHandle,
    time::timeout,
};

use super::{
    Environment, LaunchOptions, PluginLog, child::ChildProcess, command::plugin_command,
    log::is_thread_failure, private_directory::PrivateDirectory,
};
use crate::{
    launch::executable,
    proto::handshake::{self, Handshake},
};

/// How long to wait for a process to exit after it closes its output.
const EXIT_GRACE: Duration = Duration::from_secs(2);
/// How long to read the remaining output of a process that has exited.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(1);
/// Explains a SIGKILL that Ashlar did not send.
const OUT_OF_MEMORY_HINT: &str = "The likely cause is that the container or host ran out of memory. Raise the memory \
    limit (resources.limits.memory in the chart), or lower concurrency.plan, concurrency.apply or \
    warmProviders.memoryMiB";

/// The reason why a plugin failed to start. The caller adds the provider's name to the message.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StartError {
    #[error("failed to create its private directory in {}", .0.display())]
    Scratch(PathBuf, #[source] io::Error),
    #[error("failed to create the process")]
    Spawn(#[source] io::Error),
    #[error("it did not complete the handshake within {0:?}")]
    Timeout(Duration),
    #[error("failed to read its output")]
    Output(#[source] io::Error),
    #[error("{0}")]
    InvalidHandshake(String),
    #[error("it exited before the handshake: {0}")]
    Exited(Arc<str>),
}

/// A task that logs an output stream. It is aborted when dropped, because a descendant may never close the pipe.
struct OutputTask(JoinHandle<()>);

impl Drop for OutputTask {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// A plugin's child process, or the connection state of a sidecar. Dropping it kills a child process.
pub(crate) struct Process {
    pid: Option<u32>,
    /// A description of the exit, or `None` while the process is running.
    exited: watch::Receiver<Option<Arc<str>>>,
    /// Dropping this sender makes the monitoring task kill the process.
    kill: Mutex<Option<oneshot::Sender<()>>>,
    /// Set if this is a sidecar, which has no process ID and cannot be killed.
    sidecar: Option<SidecarState>,
}

/// Marks the [`Process`] of a sidecar as exited, which fails its pending and future calls.
#[derive(Clone)]
pub(crate) struct DisconnectNotifier(Arc<watch::Sender<Option<Arc<str>>>>);

impl DisconnectNotifier {
    /// Records the cause of the disconnection, unless one is already recorded.
    pub(crate) fn notify(&self, cause: &str) {
        self.0.send_if_modified(|current| {
            let is_first = current.is_none();
            current.get_or_insert_with(|| cause.into());
            is_first
        });
    }
}

struct SidecarState {
    notifier: DisconnectNotifier,
    /// The timeout that a call exceeded, after which no further calls are sent.
    abandoned_after: OnceLock<Duration>,
}

impl Process {
    /// Starts `binary` and waits for its handshake. The plugin will trust the client `certificate`.
    pub(crate) async fn start(
        name: &Arc<str>,
        binary: &Path,
        certificate: &str,
        options: &LaunchOptions,
    ) -> Result<(Self, Handshake, PluginLog), StartError> {
        let private = PrivateDirectory::new(options, &[])
            .map_err(|source| StartError::Scratch(options.scratch.clone(), source))?;
        let is_supervised = options.fence.is_supervised();
        let command = plugin_command(name, binary, certificate, options, &private);
        let spawned = ChildProcess::start(command, is_supervised).await;
        let mut spawned = spawned.map_err(StartError::Spawn)?;
        let pid = spawned.child.id();

        let log = PluginLog::new(name.clone(), options.redact.clone());
        let stdout = spawned.child.stdout.take();
        let stderr = spawned.child.stderr.take();
        let stderr_task =
            stderr.map(|stream| OutputTask(tokio::spawn(log.clone().follow_pipe(stream.into_owned_fd()))));

        let (send_stdout_task, stdout_task) = oneshot::channel();
        let (kill, killed) = oneshot::channel();
        let (report, exited) = watch::channel(None);
        let monitor = Monitor {
            spawned,
            killed,
            // The plugin's children survive only in the CLI. An inherited environment identifies the CLI, because no
            // other caller passes on its environment.
            spares_children: matches!(options.environment, Environment::Inherited(_)),
            stderr_task,
            stdout_task,
            private,
            log: log.clone(),
            report,
        };
        tokio::spawn(monitor.run());
        let process = Self {
            pid,
            exited,
            kill: Mutex::new(Some(kill)),
            sidecar: None,
        };

        let stdout = stdout.ok_or_else(|| invalid_handshake("it has no standard output"))?;
        let mut stdout = BufReader::new(stdout);
        let handshake = process
            .read_handshake(&mut stdout, options.handshake, binary, &log)
            .await?;

        // If the process has already exited, the send fails and the task is aborted.
        let _ = send_stdout_task.send(OutputTask(tokio::spawn(log.clone().follow(stdout))));
        Ok((process, handshake, log))
    }

    async fn read_handshake(
        &self,
        stdout: &mut BufReader<ChildStdout>,
        limit: Duration,
        binary: &Path,
        log: &PluginLog,
    ) -> Result<Handshake, StartError> {
        let line = match timeout(limit, first_line(stdout)).await {
            Err(_) => return Err(StartError::Timeout(limit)),
            Ok(line) => line.map_err(StartError::Output)?,
        };
        if let Some(line) = line {
            return handshake::parse(&line).map_err(StartError::InvalidHandshake);
        }

        // Standard output is closed, so the process has probably exited.
        Err(match timeout(EXIT_GRACE, self.exited()).await {
            Ok(cause) => StartError::Exited(describe_early_exit(&cause, binary, log).into()),
            Err(_) => invalid_handshake("it closed its output before the handshake"),
        })
    }

    /// Creates the handle of a sidecar, which counts as exited once the notifier is called.
    pub(crate) fn sidecar() -> (Self, DisconnectNotifier) {
        let (report, exited) = watch::channel(None);
        let notifier = DisconnectNotifier(Arc::new(report));
        let process = Self {
            pid: None,
            exited,
            kill: Mutex::new(None),
            sidecar: Some(SidecarState {
                notifier: notifier.clone(),
                abandoned_after: OnceLock::new(),
            }),
        };
        (process, notifier)
    }

    /// Handles a call that exceeded `limit`. Kills a child process. Disconnects from a sidecar, which fails its other
    /// calls.
    pub(crate) fn abandon(&self, limit: Duration) {
        let Some(sidecar) = &self.sidecar else {
            return self.kill();
        };
        let _ = sidecar.abandoned_after.set(limit);
        sidecar.notifier.notify(&format!(
            "the run disconnected from the sidecar because another call took longer than {limit:?}"
        ));
    }

    pub(crate) fn is_sidecar(&self) -> bool {
        self.sidecar.is_some()
    }

    /// Returns the exceeded timeout if this is a sidecar that was abandoned.
    pub(crate) fn abandoned_after(&self) -> Option<Duration> {
        self.sidecar.as_ref()?.abandoned_after.get().copied()
    }

    /// Returns the ID of the plugin's process, or of the supervisor process that runs a sandboxed plugin. After the
    /// exit, the ID may belong to another process.
    pub(crate) fn pid(&self) -> Option<u32> {
        self.pid
    }

    /// Waits for the process to exit, and returns a description of the exit.
    pub(crate) async fn exited(&self) -> Arc<str> {
        let mut exited = self.exited.clone();
        let cause = exited.wait_for(Option::is_some).await.ok();
        let cause = cause.and_then(|cause| cause.clone());
        cause.unwrap_or_else(|| "it was killed".into())
    }

    /// Returns a description of the exit, or `None` if the process is running.
    pub(crate) fn exit_cause(&self) -> Option<Arc<str>> {
        self.exited.borrow().clone()
    }

    /// Starts killing the process and its descendants, without waiting.
    pub(crate) fn kill(&self) {
        drop(self.kill.lock().take());
    }
}

fn invalid_handshake(reason: &str) -> StartError {
    StartError::InvalidHandshake(reason.to_owned())
}

/// Describes an exit before the handshake. Most programs give the reason on standard error.
fn describe_early_exit(status: &str, binary: &Path, log: &PluginLog) -> String {
    let mut text = match log.last_line() {
        Some(line) if !status.contains(&line) => format!("{status}. Last output: {line}"),
        _ => status.to_owned(),
    };
    // Check for a binary of another platform here, because the launcher may not notice one. If the kernel rejects a
    // binary, the C library runs it as a script with /bin/sh, so `exec` succeeds.
    if let Some(cause) = executable::wrong_platform(binary).filter(|cause| !text.contains(cause)) {
        text = format!("{} cannot be run: {cause} ({text})", binary.display());
    }
    text
}

/// The first line of the output; `None` if the output ended without one.
pub(crate) async fn first_line(stdout: &mut BufReader<ChildStdout>) -> io::Result<Option<String>> {
    let mut line = Vec::new();
    stdout
        .take(handshake::MAX_LINE_BYTES)
        .read_until(b'\n', &mut line)
        .await?;
    Ok((!line.is_empty()).then(|| String::from_utf8_lossy(&line).into_owned()))
}

/// The task that owns a child process until it has exited.
struct Monitor {
    spawned: ChildProcess,
    /// Closes when the process must be killed.
    killed: oneshot::Receiver<()>,
    /// Whether the children of a process that exits normally survive.
    spares_children: bool,
    stderr_task: Option<OutputTask>,
    /// The task that logs standard output, which starts only after the handshake.
    stdout_task: oneshot::Receiver<OutputTask>,
    private: PrivateDirectory,
    log: PluginLog,
    /// Publishes the description of the exit to [`Process::exited`].
    report: watch::Sender<Option<Arc<str>>>,
}

impl Monitor {
    /// Waits for the exit, cleans up, and only then reports the exit.
    async fn run(mut self) {
        let (status, was_killed_externally) =
            wait_or_kill(self.spawned, self.killed, self.spares_children).await;

        // Read the rest of a crash report, with a timeout because a descendant may hold the pipe open.
        let mut streams: Vec<OutputTask> = self
            .stderr_task
            .into_iter()
            .chain(self.stdout_task.try_recv())
            .collect();
        let read = async {
            for stream in &mut streams {
                let _ = (&mut stream.0).await;
            }
        };
        let _ = timeout(DRAIN_TIMEOUT, read).await;
        drop(streams);
        drop(self.private);

        let cause = describe_exit(status, was_killed_externally, self.log.panic());
        self.report.send_replace(Some(cause.into()));
    }
}

/// Waits for the exit, or kills the process on request. Also returns whether it received an external SIGKILL.
async fn wait_or_kill(
    mut spawned: ChildProcess,
    killed: oneshot::Receiver<()>,
    spares_children: bool,
) -> (io::Result<ExitStatus>, bool) {
    tokio::select! {
        status = spawned.child.wait() => {
            if spares_children && status.as_ref().is_ok_and(ExitStatus::success) {
                spawned.group.release();
            }
            let signal = status.as_ref().ok().and_then(ExitStatus::signal);
            (status, signal == Some(Signal::KILL.as_raw()))
        }
        _ = killed => (spawned.terminate().await, false),
    }
}

fn describe_exit(
    status: io::Result<ExitStatus>,
    was_killed_externally: bool,
    panic: Option<String>,
) -> String {
    let status = status.map_or_else(
        |error| format!("unknown exit status ({error})"),
        |status| status.to_string(),
    );
    match panic {
        // The stack trace would only hide the cause.
        Some(panic) if is_thread_failure(&panic) => {
            format!("{status}. The provider failed to create a thread. {PID_LIMIT_HINT}")
        }
        Some(panic) => format!("{status}\n\n{panic}"),
        // The hint names the container's memory limit. If the provider had exceeded its own cgroup's limit, the
        // supervisor would have reported that as a panic message, which the arm above handles.
        None if was_killed_externally => format!("{status}. {OUT_OF_MEMORY_HINT}"),
        None => status,
    }
}
