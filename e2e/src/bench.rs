//! The control plane and the programs under test, which `cargo xtask` passes in the environment.

use std::{
    env,
    io::{Seek, Write},
    path::PathBuf,
    process::{Command, Output},
    sync::Arc,
};

use anyhow::{Context, Result, bail};
use ashlar_testkit::{
    cluster::{Cluster, quota},
    process, release,
};

use crate::private_cluster::PrivateCluster;

/// The paths of the control plane's kubeconfig and of the programs.
#[derive(Clone, Debug)]
pub struct Bench {
    /// The administrator's kubeconfig.
    pub kubeconfig: PathBuf,
    /// The built `ashlar`.
    pub ashlar: PathBuf,
    /// The provider mirror.
    pub mirror: PathBuf,
    pub(crate) helm: PathBuf,
    pub(crate) kubectl: PathBuf,
    is_strict: bool,
    /// The control plane that [`Self::private`] started.
    private: Option<Arc<PrivateCluster>>,
}

/// The path in an environment variable that `cargo xtask` sets. Only the tools of the selected tests are installed.
pub fn tool(variable: &str) -> Result<PathBuf> {
    env::var_os(variable)
        .map(PathBuf::from)
        .with_context(|| format!("{variable} is not set: run `cargo xtask e2e`"))
}

impl Bench {
    /// Reads the environment. The control plane already has the CRDs.
    pub fn open() -> Result<Self> {
        Ok(Self {
            kubeconfig: tool("KUBECONFIG")?,
            ashlar: tool("ASHLAR_BIN")?,
            mirror: tool("ASHLAR_PLUGIN_MIRROR")?,
            helm: tool("ASHLAR_HELM")?,
            kubectl: tool("ASHLAR_KUBECTL")?,
            is_strict: env::var_os("ASHLAR_E2E_PLAIN").is_none(),
            private: None,
        })
    }

    /// Starts a control plane for one scenario, with the CRDs. It stops when the last clone of the result is dropped.
    pub fn private() -> Result<Self> {
        let shared = Self::open()?;
        let private = PrivateCluster::start(shared.is_strict)?;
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
        release::install_crds(&bench.ashlar, &bench.kubeconfig).map(|()| bench)
    }

    /// The `ashlar` CLI, as the administrator.
    pub fn cli(&self) -> Command {
        let mut command = Command::new(&self.ashlar);
        command.env("KUBECONFIG", &self.kubeconfig);
        command
    }

    /// Terraform, as the administrator, with only the providers in the mirror.
    pub fn terraform(&self) -> Result<Command> {
        let mut command = Command::new(tool("ASHLAR_TERRAFORM")?);
        command
            .env("TF_CLI_CONFIG_FILE", tool("ASHLAR_TERRAFORM_CONFIG")?)
            .env("KUBE_CONFIG_PATH", &self.kubeconfig);
        Ok(command)
    }

    /// Runs kubectl and returns its output. The error quotes its standard error.
    pub fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        self.kubectl_with(arguments, "")
    }

    /// Like [`Self::kubectl`], with this standard input.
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
        let mut stdin = tempfile::tempfile()?;
        stdin.write_all(input.as_bytes())?;
        stdin.rewind()?;
        let mut kubectl = Command::new(&self.kubectl);
        kubectl
            .args(arguments)
            .env("KUBECONFIG", &self.kubeconfig)
            // Garbage collection takes a quarter of the CPU time of a short command.
            .env("GOGC", "off")
            .stdin(stdin);
        process::capture(&mut kubectl, process::TIMEOUT)
    }
}
