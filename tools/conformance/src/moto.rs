//! Runs moto, a mock of the AWS APIs, on a loopback address.

use std::{
    net::{TcpListener, TcpStream},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, ensure};
use ashlar_testkit::{process, tools::Tools};

/// Starting takes 20 s on a busy machine.
const START_TIMEOUT: Duration = Duration::from_secs(120);

/// A server that runs until it is dropped.
pub(crate) struct Moto {
    pub(crate) url: String,
    process: Child,
}

impl Moto {
    pub(crate) fn start(tools: &Tools, settings: &[(&str, &str)]) -> anyhow::Result<Self> {
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?;
        let process = Command::new(process::need("python3", "run moto")?)
            .args(["-m", "moto.server", "-H", "127.0.0.1", "-p"])
            .arg(address.port().to_string())
            .env("PYTHONPATH", tools.path("ASHLAR_MOTO")?)
            .envs(settings.iter().copied())
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .context("failed to start moto")?;
        let moto = Self {
            url: format!("http://{address}"),
            process,
        };
        let started = Instant::now();
        while TcpStream::connect(address).is_err() {
            ensure!(
                started.elapsed() < START_TIMEOUT,
                "moto does not respond at {address}"
            );
            std::thread::sleep(Duration::from_millis(100));
        }
        Ok(moto)
    }
}

impl Drop for Moto {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
