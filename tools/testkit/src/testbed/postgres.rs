//! A PostgreSQL server on loopback, with TLS and password authentication.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use tempfile::TempDir;

use crate::process::{self, ExitHook};
use crate::tools::Tools;

/// The password of the superuser `postgres`.
pub const PASSWORD: &str = "Zx9very#secret$pw";

/// It stops when it is dropped.
pub struct Postgres {
    /// The port on 127.0.0.1.
    pub port: u16,
    programs: PathBuf,
    _group: ExitHook,
    directory: TempDir,
}

impl Postgres {
    /// Creates a database cluster, and returns when it accepts connections.
    pub fn start(tools: &Tools) -> Result<Self> {
        let (programs, directory) = (tools.path("ASHLAR_POSTGRES")?, tempfile::tempdir()?);
        let (data, password) = (directory.path().join("data"), directory.path().join("password"));
        fs::write(&password, PASSWORD)?;
        let mut initdb = unprivileged(&programs.join("initdb"));
        initdb.args([
            "--username=postgres",
            "--auth=scram-sha-256",
            "--no-sync",
            "--pwfile",
        ]);
        process::output(initdb.arg(password).arg(&data))?;

        let identity = rcgen::generate_simple_self_signed(["localhost".to_owned()])?;
        fs::write(data.join("server.crt"), identity.cert.pem())?;
        fs::write(data.join("server.key"), identity.signing_key.serialize_pem())?;
        fs::set_permissions(
            data.join("server.key"),
            std::os::unix::fs::PermissionsExt::from_mode(0o600),
        )?;

        let (group, port) = (ExitHook::kill_group()?, crate::ports::reserve()?.port());
        let log = directory.path().join("log");
        let mut server = unprivileged(&programs.join("postgres"));
        server.args([
            "-F",
            "-l",
            "-h",
            "127.0.0.1",
            "-k",
            "",
            "-p",
            &port.to_string(),
            "-D",
        ]);
        group.spawn_in_group(server.arg(data).stderr(File::create(&log)?))?;

        let server = Self {
            port,
            programs: programs.to_owned(),
            _group: group,
            directory,
        };
        let deadline = Instant::now() + process::TIMEOUT;
        loop {
            match server.query("SELECT 1") {
                Err(_) if Instant::now() < deadline => sleep(Duration::from_millis(200)),
                result => {
                    return result
                        .map(|_| server)
                        .with_context(|| process::tail(&log, 2000).unwrap_or_default());
                }
            }
        }
    }

    /// A certificate and its key, which a client can present too.
    pub fn certificate(&self) -> Result<[String; 2]> {
        let read = |name| fs::read_to_string(self.directory.path().join("data").join(name));
        Ok([read("server.crt")?, read("server.key")?])
    }

    /// Runs a statement as the superuser, and returns its rows.
    pub fn query(&self, statement: &str) -> Result<Vec<String>> {
        self.query_as("postgres", PASSWORD, statement)
    }

    /// Like [`Self::query`], as another user.
    pub fn query_as(&self, user: &str, password: &str, statement: &str) -> Result<Vec<String>> {
        let mut psql = Command::new(self.programs.join("psql"));
        psql.args([
            "-XAt",
            "-h",
            "127.0.0.1",
            "--dbname=postgres",
            "-U",
            user,
            "-p",
            &self.port.to_string(),
            "-c",
            statement,
        ]);
        let rows = process::output(psql.env("PGPASSWORD", password))?;
        Ok(rows.lines().map(str::to_owned).collect())
    }

    /// The sorted names of the databases that tests have created.
    pub fn databases(&self) -> Result<Vec<String>> {
        self.query("SELECT datname FROM pg_database WHERE datname !~ '^(postgres|template)' ORDER BY 1")
    }
}

/// The server refuses to run as root. In a user namespace it has another ID, and can still read root's tool cache.
fn unprivileged(program: &Path) -> Command {
    if !rustix::process::geteuid().is_root() {
        return Command::new(program);
    }
    let mut command = Command::new("unshare");
    command
        .args(["--map-user=65534", "--map-group=65534"])
        .arg(program);
    command
}
