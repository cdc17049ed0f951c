//! Source servers for one test, on loopback: Git over HTTP and SSH, an OCI registry and a module registry. See `tools/hosts`.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail};
use ashlar_testkit::process;
use serde_json::Value;
use tempfile::TempDir;

use crate::tool;

/// Running servers, which are killed when this is dropped.
pub struct Hosts {
    child: Child,
    program: PathBuf,
    directory: TempDir,
    addresses: Value,
}

impl Hosts {
    /// Starts the servers.
    pub fn start() -> Result<Self> {
        let program = tool("ASHLAR_HOSTS")?;
        let directory = tempfile::Builder::new().prefix("h").tempdir_in("/tmp")?;
        let log = File::create(directory.path().join("log"))?;
        let child = Command::new(&program)
            .arg(directory.path())
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .context("cannot start the source servers")?;
        let mut hosts = Self {
            child,
            program,
            directory,
            addresses: Value::Null,
        };
        let file = hosts.path("hosts.json");
        let end = Instant::now() + process::TIMEOUT;
        while !file.exists() {
            if Instant::now() > end {
                bail!("the source servers did not start: {}", hosts.text("log")?);
            }
            sleep(Duration::from_millis(50));
        }
        hosts.addresses = serde_json::from_str(&fs::read_to_string(file)?)?;
        Ok(hosts)
    }

    /// The `HOST:PORT` of a server: http, ssh, oci or modules.
    pub fn address(&self, name: &str) -> &str {
        self.addresses[name].as_str().unwrap_or_default()
    }

    /// The path of a file in the servers' directory.
    pub fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Reads a file in the servers' directory.
    pub fn text(&self, name: &str) -> Result<String> {
        fs::read_to_string(self.path(name)).with_context(|| format!("cannot read the servers' file {name}"))
    }

    /// Writes a file in the servers' directory.
    pub fn write(&self, name: &str, text: &str) -> Result<()> {
        let path = self.path(name);
        if let Some(directory) = path.parent() {
            fs::create_dir_all(directory)?;
        }
        Ok(fs::write(path, text)?)
    }

    /// Commits these files (path and text) to the branch `main` of a repository, and returns the commit ID.
    pub fn commit(&self, repository: &str, files: &[(&str, &str)]) -> Result<String> {
        let bare = self.path(&format!("git/{repository}.git"));
        let work = self.path(&format!("work/{repository}"));
        if !bare.exists() {
            fs::create_dir_all(&work)?;
            process::output(
                git(Path::new("/"))?
                    .args(["init", "-q", "--bare", "-b", "main"])
                    .arg(&bare),
            )?;
            process::output(git(&work)?.args(["init", "-q", "-b", "main"]))?;
        }
        for (path, text) in files {
            self.write(&format!("work/{repository}/{path}"), text)?;
        }
        process::output(git(&work)?.args(["add", "--all"]))?;
        process::output(git(&work)?.args(["commit", "-q", "-m", "another state"]))?;
        process::output(git(&work)?.args(["push", "-q"]).arg(&bare).arg("main"))?;
        let name = process::output(git(&work)?.args(["rev-parse", "HEAD"]))?;
        Ok(name.trim().to_owned())
    }

    /// Packs these files into an archive that is served over HTTP, and returns its digest.
    pub fn pack(&self, name: &str, files: &[(&str, &str)]) -> Result<String> {
        let directory = write_files(files)?;
        let archive = self.path(&format!("archives/{name}"));
        fs::create_dir_all(self.path("archives"))?;
        let mut pack = Command::new(&self.program);
        pack.arg("pack").arg(directory.path()).arg(&archive);
        Ok(process::output(&mut pack)?.trim().to_owned())
    }

    /// Pushes these files to the OCI registry as `REPOSITORY:TAG`, and returns the manifest's digest.
    pub fn push(&self, tag: &str, files: &[(&str, &str)]) -> Result<String> {
        let directory = write_files(files)?;
        let mut push = Command::new(&self.program);
        push.args(["push", &format!("{}/{tag}", self.address("oci"))])
            .arg(directory.path())
            .env(
                "OCI_PASSWORD",
                self.text("oci-password").unwrap_or_default().trim(),
            );
        Ok(process::output(&mut push)?.trim().to_owned())
    }
}

impl Drop for Hosts {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn write_files(files: &[(&str, &str)]) -> Result<TempDir> {
    let directory = tempfile::tempdir()?;
    for (path, text) in files {
        let path = directory.path().join(path);
        if let Some(parent) = path.parent() {
            fs::create_dir_all(parent)?;
        }
        fs::write(path, text)?;
    }
    Ok(directory)
}

/// A Git command that ignores the user's configuration.
fn git(directory: &Path) -> Result<Command> {
    let mut git = Command::new(process::need("git", "create test repositories")?);
    git.current_dir(directory)
        .env("GIT_CONFIG_GLOBAL", "/dev/null")
        .env("GIT_CONFIG_NOSYSTEM", "1")
        .args(["-c", "user.name=Test", "-c", "user.email=test@example.test"]);
    Ok(git)
}
