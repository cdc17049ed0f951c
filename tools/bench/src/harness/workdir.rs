//! Runs the same step with Ashlar, Terraform or OpenTofu, and checks that it did the expected work.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};
use ashlar_testkit::tools::Tools;
use ashlar_testkit::{layout, process};
use serde::{Deserialize, Serialize};
use tempfile::TempDir;

use crate::cli::shapes::Files;
use crate::harness::backend::Backend;
use crate::harness::measure::{self, Cost};
use crate::harness::watch::{self, Usage};

/// The largest benchmarks can exceed Ashlar's default limits. The peers have no such limits.
const LIMITS: [(&str, &str); 3] = [
    ("ASHLAR_MAX_PLANNED_MIB", "4096"),
    ("ASHLAR_MAX_EVALUATION_MIB", "16384"),
    ("ASHLAR_MAX_EVALUATION_SECONDS", "3600"),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Program {
    Ashlar,
    Terraform,
    Tofu,
}

impl Program {
    pub(crate) const PEERS: [Program; 2] = [Program::Terraform, Program::Tofu];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Program::Ashlar => "Ashlar",
            Program::Terraform => "Terraform",
            Program::Tofu => "OpenTofu",
        }
    }

    pub(crate) fn binary<'a>(self, ashlar: &'a Path, tools: &'a Tools) -> Result<&'a Path> {
        match self {
            Program::Ashlar => Ok(ashlar),
            Program::Terraform => tools.path("ASHLAR_TERRAFORM"),
            Program::Tofu => tools.path("ASHLAR_TOFU"),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Step {
    Plan,
    Apply,
    NoChangePlan,
    Destroy,
}

impl Step {
    pub(crate) const ALL: [Step; 4] = [Step::Plan, Step::Apply, Step::NoChangePlan, Step::Destroy];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Step::Plan => "plan",
            Step::Apply => "apply",
            Step::NoChangePlan => "no-change plan",
            Step::Destroy => "destroy",
        }
    }

    pub(crate) fn writes_state(self) -> bool {
        matches!(self, Step::Apply | Step::Destroy)
    }

    pub(crate) fn needs_state(self) -> bool {
        matches!(self, Step::NoChangePlan | Step::Destroy)
    }

    /// All three programs accept these arguments.
    fn arguments(self) -> [&'static str; 4] {
        let (command, flag) = match self {
            Step::Plan => ("plan", "-refresh=true"),
            Step::Apply => ("apply", "-auto-approve"),
            Step::NoChangePlan => ("plan", "-detailed-exitcode"),
            Step::Destroy => ("destroy", "-auto-approve"),
        };
        [command, flag, "-input=false", "-no-color"]
    }

    /// Text that shows that the step handled `size` resources, and the number of output lines that must contain it.
    fn evidence(self, size: usize) -> (String, usize) {
        match self {
            Step::Plan => (format!("Plan: {size} to add, 0 to change, 0 to destroy."), 1),
            Step::Apply => (format!("Resources: {size} added, 0 changed, 0 destroyed."), 1),
            Step::NoChangePlan => (": Refreshing state...".into(), size),
            Step::Destroy => (format!("Resources: {size} destroyed."), 1),
        }
    }
}

/// Writes a configuration into `dir`.
pub(crate) fn write_files(dir: &Path, files: &Files) -> Result<()> {
    for (name, text) in files {
        let file = dir.join(name);
        fs::create_dir_all(file.parent().unwrap_or(dir))
            .and_then(|()| fs::write(&file, text))
            .with_context(|| format!("cannot write {}", file.display()))?;
    }
    Ok(())
}

/// A temporary root module for one program, with its own home directory and therefore an empty cache.
pub(crate) struct Workdir {
    program: Program,
    binary: PathBuf,
    size: usize,
    root: TempDir,
    /// Additional environment variables. Only `PATH` is inherited.
    pub(crate) env: Vec<(&'static str, OsString)>,
    /// A program and its arguments that run the measured command, such as `valgrind`.
    pub(crate) wrapper: Vec<OsString>,
}

impl Workdir {
    /// `files` must declare `size` resource instances.
    pub(crate) fn new(program: Program, binary: &Path, files: &Files, size: usize) -> Result<Self> {
        let parent = layout::cache()?.join("bench");
        fs::create_dir_all(&parent).with_context(|| format!("cannot create {}", parent.display()))?;
        let root = tempfile::tempdir_in(parent)?;
        write_files(&root.path().join("module"), files)?;
        Ok(Self {
            program,
            binary: binary.to_owned(),
            size,
            root,
            env: Vec::new(),
            wrapper: Vec::new(),
        })
    }

    /// A path for a temporary file outside the module.
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    pub(crate) fn state(&self) -> PathBuf {
        self.path(match self.program {
            Program::Ashlar => "module/terraform.tfstate",
            Program::Terraform | Program::Tofu => "remote.tfstate",
        })
    }

    /// Measures one step. Steps find and leave the state in [`Self::state`].
    pub(crate) fn run(&self, step: Step, options: watch::Options) -> Result<Usage> {
        let _backend = self.init()?;
        let log = self.path("log");
        let usage = watch::run(self.command().args(step.arguments()), &log, options)?;
        if !usage.timed_out {
            self.verify(step, &log)?;
        }
        Ok(usage)
    }

    /// Measures a command, and returns its output for the caller to verify.
    pub(crate) fn run_command(&self, arguments: &[&str]) -> Result<(Cost, String)> {
        let _backend = self.init()?;
        let log = self.path("log");
        let cost = measure::run(
            self.command().args(arguments).args(["-input=false", "-no-color"]),
            &log,
        )?;
        Ok((cost, fs::read_to_string(log)?))
    }

    /// Initializes a peer with a backend that serves [`Self::state`]. Ashlar needs no initialization.
    fn init(&self) -> Result<Option<Backend>> {
        if self.program == Program::Ashlar {
            return Ok(None);
        }
        let backend = Backend::start(self.state())?;
        fs::write(self.path("module/backend.tf"), backend.configuration())?;
        process::remove_directory(&self.path("module/.terraform"))?;
        measure::set_up(self.command().args(["init", "-input=false", "-no-color"]))?;
        Ok(Some(backend))
    }

    fn command(&self) -> Command {
        let mut command = Command::new(self.wrapper.first().map_or(self.binary.as_path(), Path::new));
        if let Some((_, arguments)) = self.wrapper.split_first() {
            command.args(arguments).arg(&self.binary);
        }
        command
            .current_dir(self.path("module"))
            .env_clear()
            .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
            .env("HOME", self.root.path())
            .env("CHECKPOINT_DISABLE", "1")
            .envs(LIMITS)
            .envs(self.env.iter().cloned());
        command
    }

    fn verify(&self, step: Step, log: &Path) -> Result<()> {
        let (text, expected) = step.evidence(self.size);
        let mut found = 0;
        for line in BufReader::new(File::open(log)?).lines() {
            found += usize::from(line?.contains(&text));
        }
        if found != expected {
            bail!(
                "{} {}: expected {expected} lines with `{text}`, found {found}; the output ends:\n{}",
                self.program.name(),
                step.name(),
                process::tail(log, 2000)?
            );
        }
        Ok(())
    }
}
