//! `cargo xtask platform`: tests Ashlar on other systems, processors and kernels, and builds it as users do.
//!
//! Each check is also a part of `release-check`. One that lacks a program or root is skipped, and names what it needs.

mod arm64;
mod debian;
mod dockerfile;
mod kernels;
mod machine;
mod operator;
mod plugin;

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, bail};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::{layout, process};
use serde::{Deserialize, Serialize};

pub(crate) use self::dockerfile::TUTORIAL;
use crate::step::{self, Run, Skipped, Step};

/// Test other systems, processors and kernels, or the complete Dockerfile.
#[derive(clap::Args)]
pub(crate) struct Args {
    check: Check,
    /// The operator for the checks that do not build their own. By default, a development build.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
pub(crate) enum Check {
    /// Type-check the plugin for macOS and Windows.
    PluginTargets,
    /// Build the plugin for Windows, and use it under Wine.
    PluginWindows,
    /// Install the plugin from the current commit with `cargo install --git`, and use it.
    PluginInstall,
    /// Build every stage of the Dockerfile, and run the tutorial with the image. Needs root.
    Dockerfile,
    /// Test the sandbox and the operator on four kernels, under QEMU. Needs root.
    Kernels,
    /// Build for arm64, and run the recorded Terraform cases and the operator under QEMU. Needs root.
    Arm64,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let (check, prebuilt) = (args.check, args.ashlar.clone());
    let step = Step::new("platform", move |run| {
        let build = || ashlar_or_build(prebuilt.as_deref(), Profile::Dev);
        let ashlar = check.needs_binary().then(build).transpose()?;
        check.run(run, &ashlar.unwrap_or_default())
    });
    step::run_all(vec![vec![vec![step]]])
}

impl Check {
    pub(crate) fn needs_binary(self) -> bool {
        !matches!(self, Self::PluginTargets | Self::Arm64)
    }

    /// `ashlar` is a binary for this machine, if the check needs one.
    pub(crate) fn run(self, run: &mut Run<'_>, ashlar: &Path) -> Result<()> {
        match self {
            Self::PluginTargets => plugin::check_targets(run),
            Self::PluginWindows => plugin::use_under_wine(run, ashlar),
            Self::PluginInstall => plugin::install_and_use(run, ashlar),
            Self::Dockerfile => dockerfile::build_and_use(run, ashlar),
            Self::Kernels => kernels::test(run, ashlar),
            Self::Arm64 => arm64::test(run),
        }
    }
}

/// Fails with [`Skipped`] unless all of these programs are installed.
fn need(programs: &[&str]) -> Result<()> {
    match programs.iter().find(|name| process::find(name).is_none()) {
        Some(missing) => bail!(Skipped(format!(
            "{missing} is missing: run .ci/install-packages --platforms"
        ))),
        None => Ok(()),
    }
}

/// Installs the standard library for a target.
fn add_target(run: &mut Run<'_>, target: &str) -> Result<()> {
    let mut rustup = Command::new(process::need(
        "rustup",
        "install the standard library of a target",
    )?);
    run.command(rustup.args(["target", "add", target]).current_dir(layout::root()))
}
