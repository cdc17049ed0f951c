//! moto, a mock of the AWS API, on loopback.

use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use crate::process::{self, Process};
use crate::tools::Tools;

const START_TIMEOUT: Duration = Duration::from_secs(120);

/// A server that runs until it is dropped.
pub struct Moto {
    /// The endpoint for all AWS services.
    pub url: String,
    child: Child,
}

impl Moto {
    /// Starts the server on a free port and waits until it listens.
    pub fn start(tools: &Tools) -> Result<Self> {
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?;
        let child = Command::new(process::need("python3", "run moto")?)
            .args(["-m", "moto.server", "-H", "127.0.0.1", "-p"])
            .arg(address.port().to_string())
            .env("PYTHONPATH", tools.path("ASHLAR_MOTO")?)
            .env("AWS_EC2_METADATA_DISABLED", "true")
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .context("cannot start moto")?;
        let mut moto = Self {
            url: format!("http://{address}"),
            child,
        };
        let start = Instant::now();
        while TcpStream::connect(address).is_err() {
            ensure!(moto.child.try_wait()?.is_none(), "moto exited during its startup");
            ensure!(
                start.elapsed() < START_TIMEOUT,
                "moto does not listen at {address}"
            );
            sleep(Duration::from_millis(100));
        }
        Ok(moto)
    }

    /// The server's process. Fails if it has exited.
    pub fn process(&self) -> Result<Process> {
        Process::find(self.child.id().cast_signed()).context("moto has exited")
    }
}

impl Drop for Moto {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
