//! Runs a command on a Tokio runtime, and ends the process with an explanation if it cannot get the threads that it needs.
//!
//! Once its workers have started, Tokio returns no error when the operating system refuses a thread:
//!
//! - If the blocking pool has no thread at all, Tokio panics in the task that needed one.
//! - If the blocking pool has only busy threads, Tokio leaves the work in the pool's queue, and tries again only when
//!   more work arrives. The stalled work can be a name lookup, a write of the state, or the scheduler of a worker that
//!   has called `block_in_place`.
//!
//! A watchdog occupies one thread of the pool, which rules out the first case, and it detects the second. A panic hook
//! handles the case that the watchdog itself gets no thread. The hook and the watchdog both exit without unwinding, so the
//! state is recovered from its journal as after a crash.
//!
//! Every front end runs under this module, so that no process hangs or panics for lack of a thread. Other threads come from
//! `thread::Builder`, and its error is handled.

use std::{
    fmt::Display,
    io, panic,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
        mpsc::{self, Receiver, RecvTimeoutError},
    },
    thread,
    time::Duration,
};

use anyhow::anyhow;
use ashlar_port::{PID_LIMIT_HINT, THREAD_STACK, explain_spawn_error};
use tokio::{runtime::Builder, task::spawn_blocking};

/// The panic messages of Tokio and of `std::thread::spawn` for a thread that cannot be created.
const SPAWN_PANICS: [&str; 2] = ["OS can't spawn worker thread: ", "failed to spawn thread: "];
/// How often the watchdog submits a *probe*, which is a trivial task for the blocking pool. This is shorter than the ten
/// seconds after which Tokio ends an idle thread, so the probes keep a spare thread alive.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// How long the runtime may take to shut down. There is a limit, so that a stuck child process cannot prevent the exit.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// The kind of process, which determines its workers and how long it waits for a thread.
#[derive(Clone, Copy)]
pub enum Role {
    /// The kubectl plugin.
    Plugin,
    /// A command of the CLI, the sidecar or the hosted console.
    Command,
    /// The operator or a Job.
    Operator,
}

impl Role {
    fn builder(self) -> Builder {
        let mut builder = match self {
            Self::Plugin => return Builder::new_current_thread(),
            Self::Command | Self::Operator => Builder::new_multi_thread(),
        };
        if matches!(self, Self::Command) {
            // The command runs on this thread. Workers only do its I/O, and more of them would only wake each other.
            builder.worker_threads(2);
        }
        builder.thread_stack_size(THREAD_STACK);
        builder
    }

    /// The number of consecutive probes that may fail. The operator waits longer, because its exit ends all of its runs.
    fn max_failed_probes(self) -> u32 {
        match self {
            Self::Plugin | Self::Command => 10,
            Self::Operator => 30,
        }
    }
}

/// Runs `command` on the calling thread. Call this once, because it installs a panic hook. `report` prints the error
/// before such an exit.
pub fn block_on<T>(
    role: Role,
    report: impl Fn(&str) + Copy + Send + Sync + 'static,
    command: impl Future<Output = T>,
) -> anyhow::Result<T> {
    exit_on_spawn_panic(report);
    let runtime = role.builder().enable_all().build().map_err(|error| {
        anyhow!(
            "Failed to start the async runtime: {}.",
            explain_spawn_error(error)
        )
    })?;

    // The watchdog ends when `running` is dropped. `running` is declared after the runtime, so that a panic drops it
    // before the runtime. Otherwise, dropping the runtime would wait for the watchdog forever.
    let (running, stopped) = mpsc::channel::<()>();
    runtime.spawn_blocking(move || {
        if let Err(error) = watch_blocking_pool(&stopped, role.max_failed_probes()) {
            exit_without_thread(report, error);
        }
    });

    let output = runtime.block_on(command);
    drop(running);
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    Ok(output)
}

fn exit_on_spawn_panic(report: impl Fn(&str) + Copy + Send + Sync + 'static) {
    let default_hook = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        let message = panic.payload_as_str().unwrap_or_default();
        match SPAWN_PANICS
            .iter()
            .find_map(|prefix| message.strip_prefix(prefix))
        {
            Some(cause) => exit_without_thread(report, cause),
            None => default_hook(panic),
        }
    }));
}

/// Submits probes to the blocking pool until `stopped` closes. Each makes Tokio try again to create a thread, so the
/// queue resumes after a brief shortage. A probe fails only if it does not run and no thread can be created, so a busy or
/// suspended process never causes an error.
fn watch_blocking_pool(stopped: &Receiver<()>, max_failed_probes: u32) -> io::Result<()> {
    let has_run = Arc::new(AtomicBool::new(false));
    let mut failed_probes = 0;
    loop {
        let flag = has_run.clone();
        spawn_blocking(move || flag.store(true, Ordering::Relaxed));
        if stopped.recv_timeout(PROBE_INTERVAL) != Err(RecvTimeoutError::Timeout) {
            return Ok(());
        }

        if has_run.swap(false, Ordering::Relaxed) {
            failed_probes = 0;
            continue;
        }

        match thread::Builder::new().stack_size(THREAD_STACK).spawn(|| ()) {
            // A thread can be created, so the pool is only busy. Joining the thread frees its ID for the next probe.
            Ok(thread) => drop(thread.join()),
            Err(error) if failed_probes + 1 >= max_failed_probes => return Err(error),
            Err(_) => failed_probes += 1,
        }
    }
}

fn exit_without_thread(report: impl Fn(&str), cause: impl Display) -> ! {
    report(&format!("Failed to create a thread: {cause}. {PID_LIMIT_HINT}."));
    std::process::exit(1)
}
