//! A user's clone of a repository, and a shell in which Terraform and the kubectl plugin are installed.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::process;
use ashlar_testkit::testbed::moto::Moto;
use tempfile::TempDir;

use crate::environment::{git, publish, registry_file, variable};

pub(crate) struct Checkout<'a> {
    home: TempDir,
    /// The directory of the served repository. The Git server accepts no pushes.
    remote: PathBuf,
    moto: &'a Moto,
}

impl<'a> Checkout<'a> {
    /// Serves a directory of this test suite as a repository, and clones it.
    pub(crate) fn new(name: &str, moto: &'a Moto) -> Result<Self> {
        let checkout = Self {
            home: tempfile::tempdir()?,
            remote: registry_file(&format!("git/{name}.git"))?,
            moto,
        };
        process::output(git().args(["clone", &publish(name)?]).arg(checkout.path("")))?;
        process::output(git().env("GIT_DIR", &checkout.remote).args([
            "config",
            "receive.denyCurrentBranch",
            "ignore",
        ]))?;
        fs::write(checkout.path(".gitignore"), ".terraform/\n*.tfstate*\n")?;
        for (program, path) in [
            ("kubectl-ashlar", "ASHLAR_BIN"),
            ("terraform", "ASHLAR_TERRAFORM"),
        ] {
            symlink(variable(path)?, checkout.home.path().join(program))?;
        }
        Ok(checkout)
    }

    pub(crate) fn path(&self, relative: &str) -> PathBuf {
        self.home.path().join("clone").join(relative)
    }

    /// Runs a command line in the clone, and returns its standard output. moto answers for every AWS service.
    pub(crate) fn run(&self, line: &str) -> Result<String> {
        let output = Command::new("bash")
            .args(["-o", "pipefail", "-c", line])
            .current_dir(self.path(""))
            .env_clear()
            .envs(self.moto.env())
            .env("HOME", self.home.path())
            .env(
                "PATH",
                format!("{}:{}", self.home.path().display(), variable("PATH")?),
            )
            .env("KUBECONFIG", variable("KUBECONFIG")?)
            .env("PYTHONPATH", variable("ASHLAR_MOTO")?)
            .env("CHECKPOINT_DISABLE", "1")
            .env("TF_CLI_CONFIG_FILE", variable("ASHLAR_TERRAFORM_CONFIG")?)
            .env("TF_INPUT", "0")
            .output()?;
        let [stdout, stderr] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
        ensure!(
            output.status.success(),
            "{line}: {}\n{stdout}{stderr}",
            output.status
        );
        Ok(stdout.into_owned())
    }

    /// Commits and pushes every change.
    pub(crate) fn push(&self) -> Result<()> {
        let push = format!("push {} main", self.remote.display());
        for line in ["add --all", "commit --message=change", &push, "fetch"] {
            process::output(git().current_dir(self.path("")).args(line.split(' ')))?;
        }
        Ok(())
    }
}
