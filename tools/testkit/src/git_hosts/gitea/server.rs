//! The Gitea process, its directory and its access log.

use std::fs::{self, File};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use std::{env, thread};

use anyhow::{Context, Result, bail, ensure};
use tempfile::TempDir;

use crate::git_hosts::host::{ApiRequest, REPOSITORY};
use crate::http::Request;
use crate::process;

const SETTINGS: &str = include_str!("app.ini");
/// Bounds the startup, each request and each background task, on a slow and busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Another process can take a free port before Gitea binds it.
const START_ATTEMPTS: usize = 3;

/// Dropping it kills Gitea and removes its data.
pub(super) struct Server {
    pub(super) address: SocketAddr,
    program: PathBuf,
    child: Child,
    log_markers: AtomicU64,
    directory: TempDir,
}

impl Server {
    pub(super) fn start(program: &Path) -> Result<Self> {
        for _ in 0..START_ATTEMPTS {
            let mut server = Self::spawn(program)?;
            let Err(error) = server.wait_until_ready() else {
                return Ok(server);
            };
            let log = process::tail(&server.directory().join("server.log"), 4000)?;
            ensure!(
                log.contains("address already in use"),
                "{error:#}; its log ends with:\n{log}"
            );
        }
        bail!("Gitea could not bind a free port in {START_ATTEMPTS} attempts")
    }

    fn spawn(program: &Path) -> Result<Self> {
        let directory = tempfile::Builder::new().prefix("ashlar-gitea").tempdir()?;
        let address = crate::ports::reserve()?;
        let settings = SETTINGS
            .replace("%DIRECTORY%", &directory.path().to_string_lossy())
            .replace("%PORT%", &address.port().to_string())
            .replace("%IS_ROOT%", &rustix::process::getuid().is_root().to_string());
        fs::write(directory.path().join("app.ini"), settings)?;
        let log = File::create(directory.path().join("server.log"))?;
        let child = command(program, directory.path())
            .arg("web")
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .with_context(|| format!("cannot start {}", program.display()))?;
        Ok(Self {
            address,
            program: program.to_owned(),
            child,
            log_markers: AtomicU64::new(0),
            directory,
        })
    }

    fn wait_until_ready(&mut self) -> Result<()> {
        wait_for("Gitea to start", || {
            let health = Request::new("GET", "/api/healthz").send(self.address, Duration::from_secs(5));
            ensure!(
                self.child.try_wait()?.is_none(),
                "Gitea exited during its startup"
            );

            // Another test's server can have taken the port. Only this one writes to this log.
            let log = fs::read_to_string(self.directory().join("access.log")).unwrap_or_default();
            Ok((matches!(health, Ok((200, _))) && !log.is_empty()).then_some(()))
        })
    }

    /// Starts Gitea again on the same port, with further settings. They can turn off plain HTTP.
    pub(super) fn restart_with(&mut self, settings: &str) -> Result<()> {
        self.child.kill()?;
        self.child.wait()?;
        let file = self.directory().join("app.ini");
        fs::write(&file, fs::read_to_string(&file)? + settings)?;
        let log = File::create(self.directory().join("server.log"))?;
        self.child = command(&self.program, self.directory())
            .arg("web")
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()?;
        wait_for("Gitea to restart", || {
            ensure!(
                self.child.try_wait()?.is_none(),
                "Gitea exited during its restart"
            );
            Ok(TcpStream::connect(self.address).ok().map(drop))
        })
    }

    pub(super) fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// The bare repository of this owner.
    pub(super) fn repository_path(&self, owner: &str) -> PathBuf {
        self.directory()
            .join(format!("repositories/{owner}/{REPOSITORY}.git"))
    }

    /// Creates the first account, which the API cannot do.
    pub(super) fn create_administrator(&self, name: &str, password: &str) -> Result<()> {
        let mut gitea = command(&self.program, self.directory());
        gitea.args([
            "admin",
            "user",
            "create",
            "--admin",
            "--must-change-password=false",
        ]);
        gitea.args(["--username", name, "--password", password]);
        gitea.arg(format!("--email={name}@example.test"));
        process::output(&mut gitea).map(drop)
    }

    pub(super) fn send(&self, request: &Request) -> Result<(u16, Vec<u8>)> {
        let response = request.send(self.address, TIMEOUT);
        response.with_context(|| format!("Gitea did not answer {} {}", request.method, request.target))
    }

    /// The API requests of one user.
    pub(super) fn requests_of(&self, user: &str) -> Result<Vec<ApiRequest>> {
        Ok(self
            .access_log()?
            .lines()
            .filter_map(|line| parse_access(line, user))
            .collect())
    }

    /// One line for each request so far.
    pub(super) fn access_log(&self) -> Result<String> {
        // The log is written in the background. Once a new request appears in it, so have the earlier ones.
        let marker = self.log_markers.fetch_add(1, Ordering::Relaxed);
        let marker = format!("/api/v1/version?marker={marker}-");
        self.send(&Request::new("GET", &marker))?;
        wait_for("Gitea's access log", || {
            let log = fs::read_to_string(self.directory().join("access.log"))?;
            Ok(log.contains(&marker).then_some(log))
        })
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // A graceful shutdown would wait for the queues, whose data is about to be removed.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn command(program: &Path, directory: &Path) -> Command {
    let mut gitea = Command::new(program);
    gitea
        .env_clear()
        .env("PATH", env::var_os("PATH").unwrap_or_default())
        .env("HOME", directory)
        .env("GITEA_WORK_DIR", directory)
        // Every push starts Gitea again for each Git hook, and those processes inherit this.
        .env("GOGC", "300")
        .current_dir(directory)
        .stdin(Stdio::null())
        .arg("--config")
        .arg(directory.join("app.ini"));
    gitea
}

/// Parses a line in the format of `ACCESS_LOG_TEMPLATE`.
fn parse_access(line: &str, user: &str) -> Option<ApiRequest> {
    match line.split_whitespace().collect::<Vec<_>>()[..] {
        [name, method, target, status] if name == user && target.starts_with("/api/v1/") => {
            Some(ApiRequest {
                method: method.to_owned(),
                target: target.to_owned(),
                status: status.parse().ok(),
            })
        }
        _ => None,
    }
}

/// Polls until `attempt` returns a value.
pub(super) fn wait_for<T>(subject: &str, mut attempt: impl FnMut() -> Result<Option<T>>) -> Result<T> {
    let start = Instant::now();
    loop {
        if let Some(value) = attempt()? {
            return Ok(value);
        }
        ensure!(start.elapsed() < TIMEOUT, "timed out waiting for {subject}");
        thread::sleep(POLL_INTERVAL);
    }
}
