//! Flux's source-controller as a process, for the sources of one namespace. It has the administrator's permissions.

use std::{
    fs::File,
    net::TcpListener,
    path::PathBuf,
    process::{Child, Command, Stdio},
};

use anyhow::{Context, Result};
use ashlar_testkit::process::{self, tail};
use tempfile::TempDir;

use crate::{Namespace, tool};

/// The kinds that Workspaces take their sources from.
pub const KINDS: [&str; 4] = [
    "gitrepositories",
    "ocirepositories",
    "buckets",
    "externalartifacts",
];

/// A running source-controller, which is killed when this is dropped.
pub struct Flux {
    child: Child,
    directory: TempDir,
}

impl Flux {
    /// Flux's CRDs are shared by the whole cluster, so a scenario holds this lock while it uses them.
    pub fn lock() -> Result<File> {
        process::lock(&tool("KUBECONFIG")?.with_file_name("flux.lock"), "Flux")
    }

    /// Removes the CRDs, which an earlier test may have left.
    pub fn uninstall(namespace: &Namespace) -> Result<()> {
        let definitions = tool("ASHLAR_FLUX_DEFINITIONS")?.display().to_string();
        let line = ["delete", "--ignore-not-found", "--wait", "-f", &definitions];
        namespace.bench.kubectl(&line).map(drop)
    }

    /// Installs the CRDs and starts the controller.
    pub fn start(namespace: &Namespace) -> Result<Self> {
        let bench = &namespace.bench;
        let definitions = tool("ASHLAR_FLUX_DEFINITIONS")?.display().to_string();
        bench.kubectl(&["apply", "--server-side", "-f", &definitions])?;
        ashlar_testkit::release::wait_for_crds(&bench.kubeconfig)?;
        let directory = tempfile::Builder::new().prefix("f").tempdir_in("/tmp")?;
        let ports: Vec<TcpListener> = (0..3)
            .map(|_| TcpListener::bind(("127.0.0.1", 0)))
            .collect::<std::io::Result<_>>()?;
        let addresses = ports
            .iter()
            .map(|port| port.local_addr().map(|address| address.to_string()))
            .collect::<std::io::Result<Vec<String>>>()?;
        drop(ports);
        let log = File::create(directory.path().join("log"))?;
        let child = Command::new(tool("ASHLAR_FLUX_SOURCE_CONTROLLER")?)
            .env_clear()
            .env("KUBECONFIG", &bench.kubeconfig)
            .env("RUNTIME_NAMESPACE", &namespace.name)
            .env("HOME", directory.path())
            .env("TMPDIR", directory.path())
            .args(["--watch-all-namespaces=false", "--storage-path"])
            .arg(directory.path())
            .arg(format!("--storage-addr={}", addresses[0]))
            .arg(format!("--storage-adv-addr={}", addresses[0]))
            .arg(format!("--metrics-addr={}", addresses[1]))
            .arg(format!("--health-addr={}", addresses[2]))
            .arg("--events-addr=")
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .context("cannot start source-controller")?;
        Ok(Self { child, directory })
    }

    fn log(&self) -> PathBuf {
        self.directory.path().join("log")
    }
}

impl Drop for Flux {
    #[expect(clippy::print_stderr, reason = "a failed test shows the controller's log")]
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            eprintln!(
                "source-controller's log ends:\n{}",
                tail(&self.log(), 4000).unwrap_or_default()
            );
        }
    }
}
