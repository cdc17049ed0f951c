//! A temporary control plane with the chart and a running operator.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use anyhow::{Context, Result};
use ashlar_testkit::cluster::{Cluster, Program};
use ashlar_testkit::process;
use ashlar_testkit::release::{self, Release};
use ashlar_testkit::tools::Tools;

use super::Installation;
use super::terminal::Terminal;

const NAMESPACE: &str = "ashlar-system";

pub(super) struct Sandbox<'a> {
    pub(super) cluster: Cluster,
    pub(super) installation: &'a Installation,
    /// The directory with `kubectl`, its plugin and `helm`.
    programs: PathBuf,
    mirror: &'a Path,
}

impl<'a> Sandbox<'a> {
    /// Starts the control plane, with all files in `directory`.
    pub(super) fn start(
        installation: &'a Installation,
        tools: &'a Tools,
        directory: &Path,
        terminal: &mut Terminal,
    ) -> Result<Self> {
        let programs = directory.join("bin");
        fs::create_dir(&programs)?;
        for (name, path) in [
            ("kubectl", tools.path("ASHLAR_KUBECTL")?),
            ("helm", tools.path("ASHLAR_HELM")?),
            ("kubectl-ashlar", &installation.ashlar),
            ("ashlar", &installation.ashlar),
        ] {
            symlink(path, programs.join(name))?;
        }
        terminal.say(
            "Starting a temporary Kubernetes API server on this machine. Your own kubeconfig is not used.",
        )?;
        Ok(Self {
            cluster: Cluster::up(directory, tools)?,
            installation,
            programs,
            mirror: tools.path("ASHLAR_KUBERNETES_MIRROR")?,
        })
    }

    /// A shell that runs `line` against the control plane, so that the user sees exactly what runs.
    pub(super) fn shell(&self, line: &str) -> Result<Command> {
        let inherited = env::var_os("PATH").unwrap_or_default();
        let path = env::join_paths(
            [self.programs.clone()]
                .into_iter()
                .chain(env::split_paths(&inherited)),
        )?;
        let mut shell = Command::new("sh");
        shell
            .args(["-c", line])
            .current_dir(&self.installation.root)
            .env("PATH", path)
            .env("KUBECONFIG", self.cluster.kubeconfig())
            .env("KUBECACHEDIR", self.cluster.directory().join("kubectl"))
            .env("PROVIDERS", self.mirror);
        Ok(shell)
    }

    /// Shows and runs a command line.
    pub(super) fn run(&self, terminal: &mut Terminal, line: &str) -> Result<String> {
        terminal.run(line, &mut self.shell(line)?)
    }

    /// Installs the chart without Pods, and starts the operator as a process.
    pub(super) fn install(&self, terminal: &mut Terminal) -> Result<()> {
        let line = format!(
            "helm install ashlar {} --namespace {NAMESPACE} --create-namespace --hide-notes \\\n    \
             --set \"replicaCount=0,providerMirrors={{$PROVIDERS}},identity.serviceAccounts=required\"",
            self.installation.chart
        );
        self.run(terminal, &line)?;
        release::wait_for_crds(&self.cluster.kubeconfig())?;
        let release = Release {
            helm: self.programs.join("helm"),
            kubeconfig: self.cluster.kubeconfig(),
            namespace: NAMESPACE.to_owned(),
        };
        let directory = self.cluster.directory().join("o");
        fs::create_dir(&directory)?;
        let mut operator = release.operator(&self.installation.ashlar, &directory)?;
        operator.args(["--log-format", "text"]).current_dir(directory);
        self.cluster.start_operator(operator)
    }

    /// Adds the Workspaces and the ends of all logs to the terminal's log.
    pub(super) fn save_logs(&self, terminal: &mut Terminal) -> Result<()> {
        let workspaces =
            process::output(&mut self.shell("kubectl get workspaces -A -o yaml --request-timeout=10s")?);
        let workspaces = workspaces.unwrap_or_else(|error| format!("{error:#}"));
        terminal.record(&format!("\n--- Workspaces\n{workspaces}\n"))?;
        for program in Program::IN_ORDER.into_iter().chain([Program::Operator]) {
            let log = process::tail(&self.cluster.log(program), 20_000).unwrap_or_default();
            terminal.record(&format!("\n--- The log of {}\n{log}\n", program.name()))?;
        }
        Ok(())
    }

    /// Leaves everything running, and returns the instructions for using and stopping it.
    pub(super) fn keep(mut self) -> Result<String> {
        self.cluster
            .detach()
            .context("cannot leave the control plane running")?;
        Ok(format!(
            "The API server and the operator are still running. To create the Workspace again, run:\n\n  \
             export KUBECONFIG={} PATH={}:\"$PATH\"\n  \
             kubectl apply -f {}\n  \
             kubectl ashlar ui\n\n\
             Your own Workspaces need `serviceAccountName: terraform`, and can use the kubernetes provider and the\n\
             built-in terraform_data resource. The operator's log is {}.\n\
             To stop and delete everything, run:\n\n  \
             cargo xtask cluster down --delete --dir {}",
            self.cluster.kubeconfig().display(),
            self.programs.display(),
            self.installation.root.join(super::tour::MANIFEST).display(),
            self.cluster.log(Program::Operator).display(),
            self.cluster.directory().display(),
        ))
    }
}
