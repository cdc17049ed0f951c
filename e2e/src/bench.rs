//! The control plane and the programs under test, as `cargo xtask e2e` hands them over.

use std::{
    env,
    io::Write,
    path::PathBuf,
    process::{Command, Output, Stdio},
    sync::{Arc, OnceLock},
};

use anyhow::{Context, Result, bail};
use ashlar_testkit::{
    cluster::{Cluster, quota},
    process,
};

use crate::private_cluster::PrivateCluster;

/// Where things are.
#[derive(Clone, Debug)]
pub struct Bench {
    /// The administrator's kubeconfig.
    pub kubeconfig: PathBuf,
    /// The built `ashlar`.
    pub ashlar: PathBuf,
    /// Folder with provider packages.
    pub mirror: PathBuf,
    /// The program for `git_hosts::Gitea::start`.
    pub gitea: PathBuf,
    /// The file for `git_hosts::Description::github`.
    pub github_openapi: PathBuf,
    terraform: PathBuf,
    terraform_settings: PathBuf,
    pub(crate) helm: PathBuf,
    pub(crate) hosts: PathBuf,
    pub(crate) flux_source_controller: PathBuf,
    pub(crate) flux_definitions: PathBuf,
    pub(crate) kubectl: PathBuf,
    is_strict: bool,
    /// The control plane that [`Self::private`] started.
    private: Option<Arc<PrivateCluster>>,
}

impl Bench {
    /// Reads the environment, and installs the kinds once per process.
    pub fn open() -> Result<Self> {
        let path = |name: &str| {
            env::var_os(name)
                .map(PathBuf::from)
                .with_context(|| format!("{name} is not set: run `cargo xtask e2e`"))
        };
        let bench = Self {
            kubeconfig: path("KUBECONFIG")?,
            ashlar: path("ASHLAR_BIN")?,
            mirror: path("ASHLAR_PLUGIN_MIRROR")?,
            gitea: path("ASHLAR_GITEA")?,
            github_openapi: path("ASHLAR_GITHUB_OPENAPI")?,
            terraform: path("ASHLAR_TERRAFORM")?,
            terraform_settings: path("ASHLAR_TERRAFORM_CONFIG")?,
            helm: path("ASHLAR_HELM")?,
            hosts: path("ASHLAR_HOSTS")?,
            flux_source_controller: path("ASHLAR_FLUX_SOURCE_CONTROLLER")?,
            flux_definitions: path("ASHLAR_FLUX_DEFINITIONS")?,
            kubectl: process::need("kubectl", "it is how the scenarios look at the cluster")?,
            is_strict: env::var_os("ASHLAR_E2E_PLAIN").is_none(),
            private: None,
        };
        static INSTALLED: OnceLock<Result<(), String>> = OnceLock::new();
        let installed = INSTALLED.get_or_init(|| bench.install().map_err(|error| format!("{error:#}")));
        match installed {
            Ok(()) => Ok(bench),
            Err(error) => bail!("the kinds could not be installed: {error}"),
        }
    }

    /// Starts a control plane for one scenario, with the CRDs. It stops when the last clone of the result is dropped.
    ///
    /// `prefix` begins the name of its temporary directory.
    pub fn private(prefix: &str) -> Result<Self> {
        let shared = Self::open()?;
        let private = PrivateCluster::start(prefix, shared.is_strict)?;
        let mut bench = shared.on_cluster(private.cluster.kubeconfig())?;
        bench.private = Some(Arc::new(private));
        Ok(bench)
    }

    /// Kills the API server of a [`Self::private`] control plane, starts it again, and returns as soon as it is ready.
    pub fn restart_api_server(&self) -> Result<()> {
        self.private_cluster()?.restart_api_server()
    }

    /// The control plane that [`Self::private`] started.
    pub fn private_cluster(&self) -> Result<&Cluster> {
        let private = self.private.as_ref();
        Ok(&private
            .context("other scenarios share this API server: use `Bench::private`")?
            .cluster)
    }

    /// Whether namespaces get a ResourceQuota and a LimitRange, which they do unless `--plain` was given.
    pub fn is_strict(&self) -> bool {
        self.is_strict
    }

    /// The same programs with another control plane, in which the CRDs are installed.
    pub fn on_cluster(&self, kubeconfig: PathBuf) -> Result<Self> {
        let bench = Self {
            kubeconfig,
            private: None,
            ..self.clone()
        };
        bench.install().map(|()| bench)
    }

    fn install(&self) -> Result<()> {
        let definitions = process::output(Command::new(&self.ashlar).arg("crd"))?;
        self.kubectl_with(
            &["apply", "--server-side", "--force-conflicts", "-f", "-"],
            &definitions,
        )?;
        self.kubectl(&[
            "wait",
            "--for=condition=Established",
            "crd/workspaces.ashlar.dev",
            "crd/plans.ashlar.dev",
            "crd/runs.ashlar.dev",
            "crd/planapprovals.ashlar.dev",
            "crd/planpolicies.ashlar.dev",
            "crd/providerconfigs.ashlar.dev",
            "crd/clusterproviderconfigs.ashlar.dev",
            "crd/operations.ashlar.dev",
            "crd/repositories.ashlar.dev",
            "crd/pullrequests.ashlar.dev",
            "crd/notifiers.ashlar.dev",
            "--timeout=60s",
        ])?;
        Ok(())
    }

    /// The `ashlar` CLI, as the administrator.
    pub fn cli(&self) -> Command {
        let mut command = Command::new(&self.ashlar);
        command.env("KUBECONFIG", &self.kubeconfig);
        command
    }

    /// Terraform itself, as the administrator, with the same provider packages and no others.
    pub fn terraform(&self) -> Command {
        let mut command = Command::new(&self.terraform);
        command
            .env("TF_CLI_CONFIG_FILE", &self.terraform_settings)
            .env("KUBE_CONFIG_PATH", &self.kubeconfig);
        command
    }

    /// Runs kubectl and gives what it prints; an error tells what it said.
    pub fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        self.kubectl_with(arguments, "")
    }

    /// The same, with this on its standard input.
    pub fn kubectl_with(&self, arguments: &[&str], input: &str) -> Result<String> {
        let output = quota::retry(|| self.run_kubectl(arguments, input))?;
        if !output.status.success() {
            bail!(
                "kubectl {}: {}",
                arguments.join(" "),
                String::from_utf8_lossy(&output.stderr).trim()
            );
        }
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    fn run_kubectl(&self, arguments: &[&str], input: &str) -> Result<Output> {
        let mut child = Command::new(&self.kubectl)
            .args(arguments)
            .env("KUBECONFIG", &self.kubeconfig)
            // Garbage collection takes a quarter of the CPU time of a short command.
            .env("GOGC", "off")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("kubectl cannot be started")?;
        if let Some(mut stdin) = child.stdin.take() {
            // kubectl may end before it has read all; then it says why.
            let _ = stdin.write_all(input.as_bytes());
        }
        Ok(child.wait_with_output()?)
    }
}
