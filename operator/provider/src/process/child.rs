//! Spawns a child process, and ensures that it is terminated.
//!
//! An unsupervised program is killed with its process group. A supervisor is asked to kill its descendants by closing
//! its standard input, and is itself killed only after a timeout.

use std::{
    io,
    process::Stdio,
    sync::{OnceLock, mpsc},
    time::Duration,
};

use rustix::process::{Pid, Signal};
use tokio::{
    process::{Child, ChildStdin, Command},
    runtime::Handle,
    sync::oneshot,
    time::timeout,
};

/// How long a supervisor may take to kill its descendants.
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
        if self.is_supervised {
            drop(self.input.take());
            if let Ok(status) = timeout(SUPERVISOR_TIMEOUT, self.child.wait()).await {
                return status;
            }
            self.group = ProcessGroup::of(&self.child);
        }
        self.group.kill();
        self.child.wait().await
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

type SpawnReply = oneshot::Sender<io::Result<Child>>;

/// Spawns a process from a thread that never exits. The parent-death signal is sent when the spawning *thread* exits,
/// which a runtime thread can do at any time.
pub(crate) async fn spawn(command: Command) -> io::Result<Child> {
    static STARTER: OnceLock<mpsc::Sender<(Command, Handle, SpawnReply)>> = OnceLock::new();
    let starter = STARTER.get_or_init(|| {
        let (sender, jobs) = mpsc::channel::<(Command, Handle, SpawnReply)>();
        let work = move || {
            for (mut command, runtime, reply) in jobs {
                let _guard = runtime.enter();
                // If the caller was canceled, dropping the child here kills it.
                let _ = reply.send(command.spawn());
            }
        };
        // If the thread cannot be created, the channel closes and every start fails below.
        let _ = std::thread::Builder::new()
            .name("plugin-starter".to_owned())
            .spawn(work);
        sender
    });
    let thread_exited = || io::Error::other("the process launcher thread has exited");
    let (reply, child) = oneshot::channel();
    starter
        .send((command, Handle::current(), reply))
        .map_err(|_| thread_exited())?;
    child.await.map_err(|_| thread_exited())?
}
