//! `cargo xtask quickstart`: the README's first walk, by the built program, from a plan to a second one without changes.
//!
//! It works on a copy in a scratch folder, so the example in the tree never gains a state. Where it is typed at a
//! terminal the person there approves; elsewhere the digest of the plan that was shown does.

mod in_cluster;
mod local;

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};

use anyhow::Result;
use ashlar_testkit::{layout, process};

use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use crate::dist;

/// Plan and apply examples/quickstart.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Run the example as a Workspace on a temporary control plane.
    #[arg(long)]
    cluster: bool,
    /// Retain the temporary directory, including the state and created files.
    #[arg(long)]
    keep: bool,
    /// Use this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Use the binary, chart and example of this archive from `cargo xtask dist`.
    #[arg(long, value_name = "FILE", conflicts_with = "ashlar")]
    archive: Option<PathBuf>,
}

/// The files that the quickstart uses, from the checkout or from a release archive.
struct Installation {
    ashlar: PathBuf,
    /// The directory that `chart` and [`EXAMPLE`] are relative to.
    root: PathBuf,
    chart: &'static str,
}

impl Installation {
    fn prepare(args: &Args, scratch: &Path) -> Result<Self> {
        let Some(archive) = &args.archive else {
            return Ok(Self {
                ashlar: ashlar_or_build(args.ashlar.as_deref(), Profile::Quickstart)?,
                root: layout::root().to_owned(),
                chart: "charts/ashlar",
            });
        };
        let root = scratch.join("release");
        dist::unpack(archive, &root)?;
        Ok(Self {
            ashlar: root.join("ashlar"),
            root,
            chart: dist::CHART,
        })
    }
}

const EXAMPLE: &str = "examples/quickstart";

/// Who lets the plan pass.
#[derive(Clone, Copy)]
enum Approver {
    /// The person at the terminal.
    Person,
    /// This tool, by the digest of the plan that it showed.
    Digest,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let approver = if std::io::stdin().is_terminal() {
        Approver::Person
    } else {
        Approver::Digest
    };
    walk(args, approver)
}

/// The walk as a test: nobody is asked.
pub(crate) fn test(archive: PathBuf, cluster: bool) -> Result<()> {
    let args = Args {
        cluster,
        keep: false,
        ashlar: None,
        archive: Some(archive),
    };
    walk(&args, Approver::Digest)
}

fn walk(args: &Args, approver: Approver) -> Result<()> {
    let scratch = layout::cache()?
        .join("quickstart")
        .join(std::process::id().to_string());
    let walk = if args.cluster {
        in_cluster::walk
    } else {
        local::walk
    };
    let outcome = Installation::prepare(args, &scratch)
        .and_then(|installation| walk(&installation, &scratch, approver));
    if args.keep {
        println!("\nAll of it lies in {}", scratch.display());
    } else {
        process::remove_directory(&scratch)?;
        println!("\nThe scratch folder is removed again; --keep leaves it.");
    }
    outcome
}
