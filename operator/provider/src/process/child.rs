//! Spawns a child process, and ensures that it is terminated.
//!
//! A program without a supervisor (see [`crate::launch`]) is killed with its process group. A supervisor is never killed,
//! because its descendants would then keep running. Instead, its standard input is closed, which asks it to kill them.

use std::{io, process::Stdio, sync::mpsc, time::Duration};

use ashlar_port::explain_spawn_error;
use parking_lot::Mutex;
use rustix::process::{Pid, Signal};
use tokio::{
    process::{Child, ChildStdin, Command},
    runtime::Handle,
    sync::oneshot,
    time::timeout,
};

/// How long to wait for a supervisor to kill its descendants.
const SUPERVISOR_TIMEOUT: Duration = Duration::from_secs(15);

/// A running program or its supervisor. Dropping it terminates the program and its children.
pub(crate) struct ChildProcess {
    pub(crate) child: Child,
    pub(crate) group: ProcessGroup,
    is_supervised: bool,
    /// The supervisor's standard input. It is stored separately because `Child::wait` would close it.
    input: Option<ChildStdin>,
}

impl ChildProcess {
    pub(crate) async fn start(mut command: Command, is_supervised: bool) -> io::Result<Self> {
        if is_supervised {
            // When this pipe closes, the supervisor kills its descendants and then exits.
            command.stdin(Stdio::piped()).kill_on_drop(false);
        }

        let mut child = spawn(command).await?;
        let input = child.stdin.take();
        let mut group = ProcessGroup::of(&child);
        if is_supervised {
            // Killing the supervisor on drop would leave its descendants running.
            group.release();
        }
        Ok(Self {
            child,
            group,
            is_supervised,
            input,
        })
    }

    /// Kills the program and its children, and waits for the exit.
    pub(crate) async fn terminate(&mut self) -> io::Result<std::process::ExitStatus> {
        if !self.is_supervised {
            self.group.kill();
            return self.child.wait().await;
        }

        drop(self.input.take());
        let pid = self.child.id();
        if let Some(supervisor) = pid.and_then(|pid| Pid::from_raw(pid.cast_signed())) {
            // Resume the supervisor. If the kernel cannot confine signals, the program may have suspended it with SIGSTOP.
            let _ = rustix::process::kill_process(supervisor, Signal::CONT);
        }

        let exited = timeout(SUPERVISOR_TIMEOUT, self.child.wait()).await;
        exited.unwrap_or_else(|_| {
            let message = format!(
                "some of its processes are still running {SUPERVISOR_TIMEOUT:?} after the request to stop; the \
                 supervisor continues to kill them"
            );
            tracing::warn!(supervisor = pid, "failed to stop a program: {message}");
            Err(io::Error::new(io::ErrorKind::TimedOut, message))
        })
    }
}

/// A process group that is killed when dropped, which includes a shutdown of the runtime.
pub(crate) struct ProcessGroup(Option<Pid>);

impl ProcessGroup {
    /// Returns the group that the newly spawned `child` leads.
    fn of(child: &Child) -> Self {
        Self(child.id().and_then(|pid| Pid::from_raw(pid.cast_signed())))
    }

    /// Allows the remaining processes of the group to keep running.
    pub(crate) fn release(&mut self) {
        self.0 = None;
    }

    fn kill(&self) {
        if let Some(group) = self.0 {
            // This fails only if the group is already empty.
            let _ = rustix::process::kill_process_group(group, Signal::KILL);
        }
    }
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        self.kill();
    }
}

/// A command for the spawning thread.
struct SpawnRequest {
    command: Command,
    /// The runtime that will wait for the child.
    runtime: Handle,
    reply: oneshot::Sender<io::Result<Child>>,
}

/// Spawns a process from a thread that never exits. The parent-death signal is sent when the spawning *thread* exits,
/// which a runtime thread can do at any time.
pub(crate) async fn spawn(command: Command) -> io::Result<Child> {
    let thread_exited = || io::Error::other("the process launcher thread has exited");
    let (reply, child) = oneshot::channel();
    let request = SpawnRequest {
        command,
        runtime: Handle::current(),
        reply,
    };

    let queue = starter().map_err(explain_spawn_error)?;
    queue.send(request).map_err(|_| thread_exited())?;
    child
        .await
        .map_err(|_| thread_exited())?
        .map_err(explain_spawn_error)
}

/// Returns the queue of the spawning thread. If the thread cannot be created, the next call tries again.
fn starter() -> io::Result<mpsc::Sender<SpawnRequest>> {
    static STARTER: Mutex<Option<mpsc::Sender<SpawnRequest>>> = Mutex::new(None);
    let mut starter = STARTER.lock();
    if let Some(sender) = &*starter {
        return Ok(sender.clone());
    }

    let (sender, requests) = mpsc::channel::<SpawnRequest>();
    let work = move || {
        for SpawnRequest {
            mut command,
            runtime,
            reply,
        } in requests
        {
            let _guard = runtime.enter();
            // If the caller was canceled, dropping the child here kills it.
            let _ = reply.send(command.spawn());
        }
    };
    std::thread::Builder::new()
        .name("plugin-starter".to_owned())
        .spawn(work)?;
    Ok(starter.insert(sender).clone())
}
