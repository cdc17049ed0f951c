//! moto, a mock of the AWS API.

use std::fs::File;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};

use crate::process::{self, Process};
use crate::tools::Tools;

/// Starting takes 20 seconds on a busy machine, and longer next to a kubelet.
const START_TIMEOUT: Duration = Duration::from_secs(420);

/// The settings that differ from those of [`Moto::start`].
#[derive(Default)]
pub struct Options<'a> {
    /// The address to listen on. The default is a free port on loopback.
    pub address: Option<SocketAddr>,
    /// Environment variables for the server, such as `MOTO_ACM_VALIDATION_WAIT`.
    pub variables: &'a [(&'a str, &'a str)],
    /// The file for the server's output, which is discarded by default.
    pub log: Option<&'a Path>,
}

/// A server that runs until it is dropped.
pub struct Moto {
    /// The address on which the server listens.
    pub address: SocketAddr,
    /// The endpoint for all AWS services.
    pub url: String,
    child: Child,
}

impl Moto {
    /// Starts the server on a free port on loopback, and waits until it listens.
    pub fn start(tools: &Tools) -> Result<Self> {
        Self::start_with(tools.path("ASHLAR_MOTO")?, &Options::default())
    }

    /// Like [`Self::start`], with options. `packages` is the directory that the tool `ASHLAR_MOTO` names.
    pub fn start_with(packages: &Path, options: &Options<'_>) -> Result<Self> {
        let address = match options.address {
            Some(address) => address,
            None => crate::ports::reserve()?,
        };

        let mut command = Command::new(process::need("python3", "run moto")?);
        command
            .args(["-m", "moto.server"])
            .args(["-H", &address.ip().to_string()])
            .args(["-p", &address.port().to_string()])
            .env("PYTHONPATH", packages)
            .env("AWS_EC2_METADATA_DISABLED", "true")
            .envs(options.variables.iter().copied())
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        if let Some(path) = options.log {
            let log = File::create(path).with_context(|| format!("cannot create {}", path.display()))?;
            command.stdout(log.try_clone()?).stderr(log);
        }

        let mut moto = Self {
            address,
            url: format!("http://{address}"),
            child: command.spawn().context("cannot start moto")?,
        };
        moto.wait_until_listening(options.log)?;
        Ok(moto)
    }

    /// The environment variables that direct an AWS client to this server, with access keys.
    pub fn env(&self) -> [(&str, &str); 4] {
        [
            ("AWS_ENDPOINT_URL", &self.url),
            ("AWS_EC2_METADATA_DISABLED", "true"),
            ("AWS_ACCESS_KEY_ID", "mock-key-id"),
            ("AWS_SECRET_ACCESS_KEY", "mock-secret-key"),
        ]
    }

    /// Like [`Self::env`], for a client that exchanges a token instead of using access keys.
    pub fn web_identity_env(&self) -> impl Iterator<Item = (&str, &str)> {
        self.env()
            .into_iter()
            .filter(|(name, _)| !name.contains("ACCESS_KEY"))
            // The AWS SDK ignores the general endpoint variable when it exchanges the token.
            .chain([("AWS_ENDPOINT_URL_STS", &*self.url)])
    }

    /// The server's process. Fails if it has exited.
    pub fn process(&self) -> Result<Process> {
        Process::find(self.child.id().cast_signed()).context("moto has exited")
    }

    fn wait_until_listening(&mut self, log: Option<&Path>) -> Result<()> {
        let deadline = Instant::now() + START_TIMEOUT;
        while TcpStream::connect(self.address).is_err() {
            if let Some(status) = self.child.try_wait()? {
                let hint = log.map(|path| format!(": see {}", path.display()));
                bail!(
                    "moto exited during its startup ({status}){}",
                    hint.unwrap_or_default()
                );
            }

            ensure!(
                Instant::now() < deadline,
                "moto does not listen at {}",
                self.address
            );
            sleep(Duration::from_millis(100));
        }
        Ok(())
    }
}

impl Drop for Moto {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
