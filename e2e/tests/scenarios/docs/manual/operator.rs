//! The operator of the release in `ashlar-system`, as a process with the arguments and identity of the chart's Deployment.

use std::{fs::File, process::Child};

use anyhow::Result;
use ashlar_e2e::Bench;
use ashlar_testkit::{
    process::{self, Process},
    release::Release,
};
use tempfile::TempDir;

pub(super) fn release(bench: &Bench) -> Result<Release> {
    Ok(Release {
        helm: ashlar_e2e::tool("ASHLAR_HELM")?,
        kubeconfig: bench.kubeconfig.clone(),
        namespace: "ashlar-system".to_owned(),
    })
}

/// Kills the process and its providers when it is dropped.
pub(crate) struct OperatorProcess {
    child: Child,
    directory: TempDir,
}

impl OperatorProcess {
    pub(crate) fn start(bench: &Bench) -> Result<Self> {
        // Provider sockets need a short path.
        let directory = tempfile::Builder::new().prefix("o").tempdir_in("/tmp")?;
        let log = File::create(directory.path().join("log"))?;
        let mut command = release(bench)?.operator(&bench.ashlar, directory.path())?;
        let child = command.stdout(log.try_clone()?).stderr(log).spawn()?;
        Ok(Self { child, directory })
    }

    #[expect(clippy::print_stderr, reason = "a failed test shows the operator's log")]
    pub(crate) fn print_log(&self) {
        let log = process::tail(&self.directory.path().join("log"), 4000).unwrap_or_default();
        eprintln!("The operator's log ends with:\n{log}");
    }
}

impl Drop for OperatorProcess {
    fn drop(&mut self) {
        let providers = Process::descendants(self.child.id()).unwrap_or_default();
        let _ = self.child.kill();
        let _ = self.child.wait();
        for provider in providers {
            let _ = provider.kill();
        }
    }
}
