//! The Git server of `tools/hosts`, and its repositories.

use std::fs;
use std::io::Write as _;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::Testbed;
use crate::process;
use crate::tools::Tools;

const START_TIMEOUT: Duration = Duration::from_secs(60);

/// Serves `/git/NAME.git` over HTTP until the testbed is dropped.
pub struct GitServer {
    /// The server's HTTP address on loopback.
    pub address: SocketAddr,
    directory: PathBuf,
}

impl GitServer {
    /// Starts the server and waits until it listens.
    pub fn start(testbed: &Testbed, tools: &Tools) -> Result<Self> {
        let directory = testbed.scratch.path.join("hosts");
        let mut command = Command::new(tools.path("ASHLAR_HOSTS")?);
        let mut server = testbed.process_group.spawn_in_group(command.arg(&directory))?;
        let (addresses, start) = (directory.join("hosts.json"), Instant::now());
        while !addresses.exists() {
            ensure!(
                server.try_wait()?.is_none() && start.elapsed() < START_TIMEOUT,
                "the Git server did not start"
            );
            thread::sleep(Duration::from_millis(50));
        }
        // Reaps the server after its process group is killed.
        thread::spawn(move || server.wait());
        let addresses: Value = serde_json::from_slice(&fs::read(addresses)?)?;
        let address = addresses["http"].as_str().context("no HTTP address")?.parse()?;
        Ok(Self { address, directory })
    }

    /// Creates an empty repository with the default branch `main`.
    pub fn create_repository(&self, name: &str) -> Result<Repository> {
        Repository::create(self.directory.join(format!("git/{name}.git")))
    }
}

/// A bare repository on a [`GitServer`] or another server.
pub struct Repository {
    path: PathBuf,
    commits: usize,
}

impl Repository {
    pub(crate) fn create(path: PathBuf) -> Result<Self> {
        process::output(
            git()?
                .args(["init", "--bare", "--template=", "-b", "main"])
                .arg(&path),
        )?;
        Ok(Self { path, commits: 0 })
    }

    /// The ID of the last commit.
    pub fn head(&self) -> Result<String> {
        let id = process::output(git()?.args(["rev-parse", "main"]).env("GIT_DIR", &self.path))?;
        Ok(id.trim().to_owned())
    }

    /// Adds a commit with exactly these paths and contents to the branch `main`.
    pub fn commit(&mut self, files: &[(&str, String)]) -> Result<()> {
        let mut stream =
            "commit refs/heads/main\ncommitter Test <test@example.test> 0 +0000\ndata 6\nChange\n".to_owned();
        if self.commits > 0 {
            stream += "from refs/heads/main^0\ndeleteall\n";
        }
        for (path, text) in files {
            stream += &format!("M 100644 inline {path}\ndata {}\n{text}\n", text.len());
        }
        let mut import = git()?
            .args(["fast-import", "--quiet"])
            .env("GIT_DIR", &self.path)
            .stdin(Stdio::piped())
            .spawn()?;
        let input = import.stdin.take();
        input.context("git has no input")?.write_all(stream.as_bytes())?;
        ensure!(import.wait()?.success(), "git fast-import failed");
        self.commits += 1;
        Ok(())
    }

    /// During an outage, requests to a [`GitServer`] for this repository fail with status 503.
    pub fn set_outage(&self, is_down: bool) -> Result<()> {
        let message = if is_down { "unavailable" } else { "" };
        Ok(fs::write(self.path.join("outage"), message)?)
    }
}

/// Ignores the user's configuration.
fn git() -> Result<Command> {
    let mut git = Command::new(process::need("git", "create the test repositories")?);
    git.env("GIT_CONFIG_GLOBAL", "/dev/null")
        .env("GIT_CONFIG_NOSYSTEM", "1");
    Ok(git)
}
