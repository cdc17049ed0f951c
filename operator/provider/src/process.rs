//! One plugin process: its start, its handshake, its standard streams, and its certain end.
//!
//! A process never outlives its [`Process`]: dropping that ends all that it started, within a fence wherever that went, without one its
//! process group. The exception is a CLI plugin that exits normally: its background
//! processes survive, as in Terraform. A caller that waits for an answer can also wait for the process to end. Nothing here speaks gRPC.

use std::{
    ffi::OsString,
    io,
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::{ExitStatus, Stdio},
    sync::{Arc, OnceLock, mpsc},
    time::Duration,
};

use rustix::process::Signal;
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, BufReader},
    process::{Child, ChildStdout, Command},
    runtime::Handle,
    sync::{oneshot, watch},
    task::JoinHandle,
    time::timeout,
};

use crate::{
    bounds::Bounds,
    executable,
    handshake::{self, Handshake},
    launch::{Fence, Request, for_program},
    log::{PluginLog, Redactor, SDK_LEVEL_VARIABLE, sdk_level},
    private_folder::PrivateFolder,
    running::Running,
};

/// How long a process may live on after it closed its output.
const GRACE: Duration = Duration::from_secs(2);
/// Explains a SIGKILL that Ashlar did not send.
const OUT_OF_MEMORY_HINT: &str = "The likely cause is that the container or host ran out of memory. Raise the memory \
    limit (resources.limits.memory in the chart), or lower concurrency.plan, concurrency.apply or \
    warmProviders.memoryMiB";

/// The program that becomes the plugin: `ashlar launch`.
#[derive(Clone, Debug)]
pub struct Launcher {
    /// The `ashlar` binary, as an absolute path.
    pub program: PathBuf,
    /// What comes before the arguments that [`crate::launch::run`] reads: `launch`.
    pub arguments: Vec<OsString>,
}

/// Which variables a plugin sees.
#[derive(Clone, Debug)]
pub enum Environment {
    /// Those of this process with these on top, as in Terraform.
    Inherited(Vec<(OsString, OsString)>),
    /// These, in addition to `PATH`, a private `HOME` and `TMPDIR`, and this process's proxy and CA settings.
    Only(Vec<(OsString, OsString)>),
}

impl Environment {
    fn contains(&self, name: &str) -> bool {
        let (Self::Inherited(variables) | Self::Only(variables)) = self;
        let is_inherited = matches!(self, Self::Inherited(_)) && std::env::var_os(name).is_some();
        is_inherited || variables.iter().any(|(other, _)| other == name)
    }
}

/// How plugin processes are run.
#[derive(Clone)]
pub struct LaunchOptions {
    /// What becomes the plugin.
    pub launcher: Launcher,
    /// How they are kept to their own.
    pub fence: Fence,
    /// What they are held to, and as whom they run.
    pub bounds: Bounds,
    /// Which variables they see.
    pub environment: Environment,
    /// The folder they run in.
    pub working_folder: PathBuf,
    /// Holds the private folders, one a process, which end with it. Keep it short: socket paths may have 107 bytes.
    pub scratch: PathBuf,
    /// What they may read within a fence (the module bundle, the plugin cache).
    pub readable: Vec<PathBuf>,
    /// What they may write within a fence, beside their private folder.
    pub writable: Vec<PathBuf>,
    /// What must not be shown of their logs.
    pub redact: Redactor,
    /// How long a plugin may take to be ready.
    pub handshake: Duration,
}

/// Why a plugin did not come up. The texts do not name the provider; the caller does.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StartError {
    #[error("failed to create its private directory in {}", .0.display())]
    Scratch(PathBuf, #[source] io::Error),
    #[error("failed to create the process")]
    Spawn(#[source] io::Error),
    #[error("it did not complete the handshake within {0:?}")]
    Slow(Duration),
    #[error("failed to read its output")]
    Output(#[source] io::Error),
    #[error("{0}")]
    Nonsense(String),
    #[error("it exited before the handshake: {0}")]
    Ended(Arc<str>),
}

/// A task that reads what a process prints. It ends with this, for whoever holds the other end of the pipe may never close it.
struct Following(JoinHandle<()>);

impl Drop for Following {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// A running plugin. Dropping it ends the plugin with what it started.
pub(crate) struct Process {
    pid: Option<u32>,
    ended: watch::Receiver<Option<Arc<str>>>,
    /// Dropped or used: the watcher kills.
    kill: std::sync::Mutex<Option<oneshot::Sender<()>>>,
    /// Set where it runs elsewhere.
    elsewhere: Option<Elsewhere>,
}

/// What is told of a process that runs elsewhere: that nothing can be asked of it any more, and why.
#[derive(Clone)]
pub(crate) struct Farewell(Arc<watch::Sender<Option<Arc<str>>>>);

impl Farewell {
    /// Only what is told first counts.
    pub(crate) fn tell(&self, how: &str) {
        self.0.send_if_modified(|told| {
            let is_first = told.is_none();
            told.get_or_insert_with(|| how.into());
            is_first
        });
    }
}

struct Elsewhere {
    farewell: Farewell,
    /// After what time nothing more is asked of it.
    given_up: OnceLock<Duration>,
}

/// What became of a process that took too long.
pub(crate) enum GivenUp {
    Killed,
    /// It runs elsewhere, and goes on.
    Left,
}

impl Process {
    /// Starts `binary` and waits until it is ready. `certificate` is told to it as the one to trust.
    pub(crate) async fn start(
        name: &Arc<str>,
        binary: &Path,
        certificate: &str,
        options: &LaunchOptions,
    ) -> Result<(Self, Handshake, PluginLog), StartError> {
        let private = PrivateFolder::new(options, &[])
            .map_err(|source| StartError::Scratch(options.scratch.clone(), source))?;
        let is_supervised = options.fence.is_supervised();
        let command = command(binary, certificate, options, &private);
        let running = Running::start(command, is_supervised).await;
        let mut running = running.map_err(StartError::Spawn)?;
        let log = PluginLog::new(name.clone(), options.redact.clone());
        let stdout = running.child.stdout.take();
        let stderr = running.child.stderr.take();
        let stderr =
            stderr.map(|stream| Following(tokio::spawn(log.clone().follow_pipe(stream.into_owned_fd()))));
        // Who follows its standard output is known once that has shaken hands.
        let (follow, mut following) = oneshot::channel::<Following>();

        let (kill, killed) = oneshot::channel();
        let (report, ended) = watch::channel(None);
        let pid = running.child.id();
        let last_words = log.clone();
        // Only the CLI passes on its environment.
        let spares_children = matches!(options.environment, Environment::Inherited(_));
        tokio::spawn(async move {
            let (status, was_killed_externally) = until_end(running, killed, spares_children).await;
            let mut streams: Vec<Following> = stderr.into_iter().chain(following.try_recv()).collect();
            let read = async {
                for stream in &mut streams {
                    let _ = (&mut stream.0).await;
                }
            };
            // What a crash printed is still in the pipe; a grandchild may hold the pipe open for ever.
            let _ = timeout(Duration::from_secs(1), read).await;
            drop((streams, private));
            let how = ending(status, was_killed_externally, last_words.panic());
            report.send_replace(Some(how.into()));
        });
        let process = Self {
            pid,
            ended,
            kill: std::sync::Mutex::new(Some(kill)),
            elsewhere: None,
        };

        let Some(stdout) = stdout else {
            return Err(StartError::Nonsense("it has no standard output".to_owned()));
        };
        let mut stdout = BufReader::new(stdout);
        let line = match timeout(options.handshake, first_line(&mut stdout)).await {
            Err(_) => return Err(StartError::Slow(options.handshake)),
            Ok(line) => line.map_err(StartError::Output)?,
        };
        match line {
            Some(line) => {
                let handshake = handshake::parse(&line).map_err(StartError::Nonsense)?;
                // Where it has ended meanwhile, nobody takes it, and it ends here.
                let _ = follow.send(Following(tokio::spawn(log.clone().follow(stdout))));
                Ok((process, handshake, log))
            }
            // Standard output is closed: it ended, or it soon will.
            None => match timeout(GRACE, process.ended()).await {
                Ok(how) => Err(StartError::Ended(early_exit(&how, binary, &log).into())),
                Err(_) => Err(StartError::Nonsense(
                    "it closed its output before the handshake".to_owned(),
                )),
            },
        }
    }

    /// One that runs elsewhere: nobody here starts or ends it. It counts as ended once that is told.
    pub(crate) fn elsewhere() -> (Self, Farewell) {
        let (report, ended) = watch::channel(None);
        let farewell = Farewell(Arc::new(report));
        let process = Self {
            pid: None,
            ended,
            kill: std::sync::Mutex::new(None),
            elsewhere: Some(Elsewhere {
                farewell: farewell.clone(),
                given_up: OnceLock::new(),
            }),
        };
        (process, farewell)
    }

    /// Ends one that took so long with a call; one that runs elsewhere is asked for nothing more, and its other calls have no answer.
    pub(crate) fn give_up(&self, limit: Duration) -> GivenUp {
        let Some(elsewhere) = &self.elsewhere else {
            self.kill();
            return GivenUp::Killed;
        };
        let _ = elsewhere.given_up.set(limit);
        elsewhere.farewell.tell(&format!(
            "the run disconnected from the sidecar because another call took longer than {limit:?}"
        ));
        GivenUp::Left
    }

    /// Is it asked for nothing more, as a call of it took so long?
    pub(crate) fn given_up(&self) -> Option<Duration> {
        self.elsewhere.as_ref()?.given_up.get().copied()
    }

    /// Its id, or that of who supervises it, which may be another process's once it has ended.
    pub(crate) fn pid(&self) -> Option<u32> {
        self.pid
    }

    /// Waits for the end of the process; says how it ended.
    pub(crate) async fn ended(&self) -> Arc<str> {
        let mut ended = self.ended.clone();
        let how = ended
            .wait_for(Option::is_some)
            .await
            .ok()
            .and_then(|how| how.clone());
        how.unwrap_or_else(|| "it was killed".into())
    }

    /// How it ended, if it did.
    pub(crate) fn has_ended(&self) -> Option<Arc<str>> {
        self.ended.borrow().clone()
    }

    /// Ends the process and what it started. Returns at once.
    pub(crate) fn kill(&self) {
        let mut kill = self
            .kill
            .lock()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        drop(kill.take());
    }
}

/// Describes an exit before the handshake. Most programs give the reason on standard error.
fn early_exit(status: &str, binary: &Path, log: &PluginLog) -> String {
    let mut text = match log.last_words() {
        Some(words) if !status.contains(&words) => format!("{status}. Last output: {words}"),
        _ => status.to_owned(),
    };
    // The launcher may see no error: the C library passes a binary that the kernel rejects to /bin/sh.
    if let Some(cause) = executable::wrong_platform(binary).filter(|cause| !text.contains(cause)) {
        text = format!("{} cannot be run: {cause} ({text})", binary.display());
    }
    text
}

/// The first line of the output; `None` if the output ended without one.
async fn first_line(stdout: &mut BufReader<ChildStdout>) -> io::Result<Option<String>> {
    let mut line = Vec::new();
    stdout.take(handshake::LIMIT).read_until(b'\n', &mut line).await?;
    Ok((!line.is_empty()).then(|| String::from_utf8_lossy(&line).into_owned()))
}

fn command(binary: &Path, certificate: &str, options: &LaunchOptions, private: &PrivateFolder) -> Command {
    let request = Request {
        binary: binary.to_owned(),
        is_supervised: options.fence.is_supervised(),
        ..Request::default()
    };
    let mut command = launched(request, &options.working_folder, options, private);
    command
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .env(handshake::COOKIE.0, handshake::COOKIE.1)
        .env(handshake::VERSIONS.0, handshake::VERSIONS.1)
        .envs(handshake::PORTS)
        .env("PLUGIN_UNIX_SOCKET_DIR", private.tmp())
        .env(handshake::CLIENT_CERTIFICATE, certificate);
    if !options.environment.contains(SDK_LEVEL_VARIABLE) {
        command.env(SDK_LEVEL_VARIABLE, sdk_level());
    }
    command
}

/// What becomes the program of a request, within the bounds that the options set.
pub(crate) fn launched(
    request: Request,
    folder: &Path,
    options: &LaunchOptions,
    private: &PrivateFolder,
) -> Command {
    let mut writable = options.writable.clone();
    writable.push(private.path.clone());
    let request = Request {
        fence: options.fence,
        bounds: options.bounds,
        parent: std::process::id(),
        read: options.readable.clone(),
        write: writable,
        ..request
    };
    let mut command = Command::new(&options.launcher.program);
    command
        .args(&options.launcher.arguments)
        .args(request.arguments())
        .current_dir(folder)
        .stdin(Stdio::null())
        // Signals of the terminal are ours to handle, and killing the group reaches what the program started.
        .process_group(0)
        .kill_on_drop(true);
    match &options.environment {
        Environment::Inherited(more) => {
            command.envs(more.iter().map(|(name, value)| (name, value)));
        }
        Environment::Only(variables) => {
            let variables = private.network_env.iter().chain(variables);
            command
                .env_clear()
                .env("PATH", "/usr/local/bin:/usr/bin:/bin")
                .env("HOME", private.home())
                .env("TMPDIR", private.tmp())
                .envs(variables.map(|(name, value)| (for_program(name), value)));
        }
    }
    command
}

type Spawned = oneshot::Sender<io::Result<Child>>;

/// Starts a process from a thread that lives as long as we do: the kernel's parent-death signal follows the *thread*
/// that started a process, and a runtime's threads come and go.
pub(crate) async fn spawn(command: Command) -> io::Result<Child> {
    static STARTER: OnceLock<mpsc::Sender<(Command, Handle, Spawned)>> = OnceLock::new();
    let starter = STARTER.get_or_init(|| {
        let (sender, jobs) = mpsc::channel::<(Command, Handle, Spawned)>();
        let work = move || {
            for (mut command, runtime, answer) in jobs {
                let _inside = runtime.enter();
                // The asker may have given up: then the child is dropped here, and thereby killed.
                let _ = answer.send(command.spawn());
            }
        };
        // Should no thread be had, the channel is closed and every start fails below.
        let _ = std::thread::Builder::new()
            .name("plugin-starter".to_owned())
            .spawn(work);
        sender
    });
    let gone = || io::Error::other("the process launcher thread has exited");
    let (answer, child) = oneshot::channel();
    starter
        .send((command, Handle::current(), answer))
        .map_err(|_| gone())?;
    child.await.map_err(|_| gone())?
}

/// Waits until the process ended, ending it when asked. Also returns whether it received a SIGKILL from elsewhere.
async fn until_end(
    mut running: Running,
    killed: oneshot::Receiver<()>,
    spares_children: bool,
) -> (io::Result<ExitStatus>, bool) {
    tokio::select! {
        status = running.child.wait() => {
            if spares_children && status.as_ref().is_ok_and(ExitStatus::success) {
                running.group.release();
            }
            let signal = status.as_ref().ok().and_then(ExitStatus::signal);
            (status, signal == Some(Signal::KILL.as_raw()))
        }
        _ = killed => (running.end().await, false),
    }
}

fn ending(status: io::Result<ExitStatus>, was_killed_externally: bool, panic: Option<String>) -> String {
    let status = status.map_or_else(
        |error| format!("unknown exit status ({error})"),
        |status| status.to_string(),
    );
    match panic {
        Some(panic) => format!("{status}\n\n{panic}"),
        // If the provider exceeded its own cgroup limit, the supervisor reports that limit as a panic.
        None if was_killed_externally => format!("{status}. {OUT_OF_MEMORY_HINT}"),
        None => status,
    }
}
