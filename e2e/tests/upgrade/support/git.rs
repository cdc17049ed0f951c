//! A git server at a fixed loopback address.
//!
//! Module pins and stored plans authenticate the source URL, so the recorder and the test must use the same one.
//! `tools/hosts` listens on a random port, and this module forwards the fixed port to it.

use std::{
    io,
    net::{Shutdown, TcpListener, TcpStream},
    path::{Path, PathBuf},
    process::Command,
    sync::mpsc::{self, RecvTimeoutError, Sender},
    thread,
    time::Duration,
};

use anyhow::Result;
use ashlar_testkit::process;
use tempfile::TempDir;

use super::{Build, KillOnDrop, poll, read_json, temporary_directory, text, write};

// These ports are below the ephemeral range, so the kernel never assigns them to another test.
pub(crate) const CLUSTER_ADDRESS: &str = "127.0.0.1:19418";
pub(crate) const LOCAL_ADDRESS: &str = "127.0.0.1:19419";
pub(crate) const OPERATOR_ADDRESS: &str = "127.0.0.1:19420";
pub(crate) const HOST_ADDRESS: &str = "127.0.0.1:19421";

/// Listens on a fixed address. Concurrent tests that need the same address take turns.
pub(super) fn listen(address: &str) -> Result<TcpListener> {
    poll(&format!("{address} is free"), || {
        match TcpListener::bind(address) {
            Err(error) if error.kind() == io::ErrorKind::AddrInUse => Ok(None),
            result => Ok(Some(result?)),
        }
    })
}

pub(crate) struct GitServer {
    address: &'static str,
    /// Dropping the sender closes the listener.
    _stop: Sender<()>,
    _hosts: KillOnDrop,
    directory: TempDir,
}

impl GitServer {
    pub(crate) fn start(build: &Build, address: &'static str) -> Result<Self> {
        let listener = listen(address)?;
        listener.set_nonblocking(true)?;
        let directory = temporary_directory()?;
        let hosts = KillOnDrop(
            Command::new(build.tools.path("ASHLAR_HOSTS")?)
                .arg(directory.path())
                .spawn()?,
        );
        let addresses = poll("the git server listens", || {
            Ok(read_json(&directory.path().join("hosts.json")).ok())
        })?;
        let upstream = text(&addresses["http"])?.to_owned();
        let (stop, stopped) = mpsc::channel();
        thread::spawn(move || {
            while stopped.recv_timeout(Duration::from_millis(10)) == Err(RecvTimeoutError::Timeout) {
                // On an error the connection closes, and the client reports it.
                let _ = listener
                    .accept()
                    .and_then(|(client, _)| forward(client, &upstream));
            }
        });
        Ok(Self {
            address,
            _stop: stop,
            _hosts: hosts,
            directory,
        })
    }

    pub(crate) fn url(&self, repository: &str) -> String {
        format!("http://{}/git/{repository}.git", self.address)
    }

    /// Commits files, given as path and content, to the branch `main`.
    pub(crate) fn commit(
        &self,
        repository: &str,
        files: &[(&str, &str)],
        executables: &[&str],
    ) -> Result<()> {
        let bare = self.path(repository);
        process::output(git().args(["init", "--bare", "-b", "main"]).arg(&bare))?;
        let tree = temporary_directory()?;
        for (path, content) in files {
            write(&tree.path().join(path), content)?;
        }
        let run = |arguments: &[&str]| {
            process::output(
                git()
                    .current_dir(tree.path())
                    .env("GIT_DIR", &bare)
                    .env("GIT_WORK_TREE", ".")
                    .args(arguments),
            )
        };
        run(&["add", "--all"])?;
        for path in executables {
            run(&["add", "--chmod=+x", path])?;
        }
        run(&["commit", "-m", "Update the module"]).map(drop)
    }

    /// Saves a repository as a bundle in a fixture directory.
    pub(crate) fn save(&self, repository: &str, fixture: &Path) -> Result<()> {
        let bundle = fixture.join(format!("{repository}.bundle"));
        process::output(
            git()
                .env("GIT_DIR", self.path(repository))
                .args(["bundle", "create"])
                .arg(bundle)
                .args(["HEAD", "main"]),
        )
        .map(drop)
    }

    /// Serves a repository that [`Self::save`] saved.
    pub(crate) fn restore(&self, repository: &str, fixture: &Path) -> Result<()> {
        let bundle = fixture.join(format!("{repository}.bundle"));
        process::output(
            git()
                .args(["clone", "--bare"])
                .arg(bundle)
                .arg(self.path(repository)),
        )
        .map(drop)
    }

    pub(super) fn path(&self, repository: &str) -> PathBuf {
        self.directory.path().join(format!("git/{repository}.git"))
    }
}

fn forward(client: TcpStream, upstream: &str) -> io::Result<()> {
    client.set_nonblocking(false)?;
    let server = TcpStream::connect(upstream)?;
    for (mut from, mut to) in [(client.try_clone()?, server.try_clone()?), (server, client)] {
        thread::spawn(move || {
            let _ = io::copy(&mut from, &mut to);
            let _ = to.shutdown(Shutdown::Write);
        });
    }
    Ok(())
}

/// git without the configuration of the user or the system.
fn git() -> Command {
    let mut git = Command::new("git");
    git.env_clear()
        .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
        .env("GIT_CONFIG_NOSYSTEM", "1")
        .args(["-c", "user.name=Test", "-c", "user.email=test@example.test"]);
    git
}
