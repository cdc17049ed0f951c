//! Terraform creates the original stack, and its no-change plan is the baseline.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::thread;
use std::time::Duration;

use anyhow::{Result, anyhow, ensure};
use ashlar_testkit::process;
use ashlar_testkit::tools::Tools;
use tempfile::TempDir;

use super::containers::Containers;
use super::window::SAMPLE_INTERVAL;
use super::workload::{self, MODULE, RESOURCES, RETENTION_DAYS, Stack, Workload};

const STATE: &str = "terraform.tfstate";
/// The deadline of each command. `--latency` delays every request, so an apply can take many minutes.
const TIMEOUT: Duration = Duration::from_secs(3600);

/// An initialized directory with a local state.
pub(super) struct Terraform {
    /// The state of the original stack.
    pub(super) state: String,
    directory: TempDir,
    program: PathBuf,
    cli_config: PathBuf,
    containers: Containers,
}

impl Terraform {
    /// Creates the original stack in moto.
    pub(super) fn apply(tools: &Tools, workload: &Workload, containers: Containers) -> Result<Self> {
        let mut terraform = Self {
            state: String::new(),
            directory: tempfile::tempdir()?,
            program: containers.wrap(tools.path("ASHLAR_TERRAFORM")?, None)?,
            cli_config: tools.path("ASHLAR_CLOUD_TERRAFORM_CONFIG")?.to_owned(),
            containers,
        };
        fs::write(terraform.path("main.tf"), MODULE)?;
        for arguments in [&["init"][..], &["apply", "-auto-approve"]] {
            process::logged(
                &format!("terraform {}", arguments.join(" ")),
                &mut terraform.command(arguments, workload, Stack::ORIGINAL),
                &terraform.path("log"),
                TIMEOUT,
            )?;
        }
        terraform.state = fs::read_to_string(terraform.path(STATE))?;
        Ok(terraform)
    }

    /// Plans a copy, which must have no changes. Returns the CPU time and the peak memory, with those of the providers.
    pub(super) fn plan(&self, workload: &Workload) -> Result<(Duration, u64)> {
        let stack = Stack(1);
        fs::write(self.path(STATE), workload::state(&self.state, stack)?)?;
        let mut command = self.command(&["plan", "-detailed-exitcode"], workload, stack);
        let log = self.path("log");
        let (cpu_before, mut peak) = (self.containers.cpu_time()?, 0);
        thread::scope(|scope| {
            let plan = scope.spawn(|| process::logged("terraform plan", &mut command, &log, TIMEOUT));
            while !plan.is_finished() {
                for container in self.containers.list()? {
                    peak = peak.max(self.containers.memory(&container)?.total);
                }
                thread::sleep(SAMPLE_INTERVAL);
            }
            plan.join()
                .map_err(|_| anyhow!("the thread of the plan panicked"))?
        })?;
        let refreshed = fs::read_to_string(&log)?.matches(": Refreshing state...").count();
        ensure!(
            refreshed == RESOURCES,
            "terraform plan refreshed {refreshed} resources instead of {RESOURCES}"
        );
        Ok((self.containers.cpu_time()? - cpu_before, peak))
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn command(&self, arguments: &[&str], workload: &Workload, stack: Stack) -> Command {
        let mut command = Command::new(&self.program);
        command
            .args(arguments)
            .args(["-input=false", "-no-color"])
            .current_dir(self.directory.path())
            .env_clear()
            .env("PATH", "/usr/bin:/bin")
            .env("HOME", self.directory.path())
            .env("CHECKPOINT_DISABLE", "1")
            .env("TF_CLI_CONFIG_FILE", &self.cli_config)
            .env("TF_VAR_name", stack.name())
            .env("TF_VAR_retention_days", RETENTION_DAYS.to_string())
            .envs(workload.environment())
            .envs(workload.credentials(stack));
        command
    }
}
