//! `cargo xtask quickstart`: shows the life of a Workspace on a temporary API server, or the CLI without a cluster.
//!
//! At a terminal, the user approves each plan. Otherwise, the task approves the digest of the plan that it showed.

mod local;
mod sandbox;
mod terminal;
mod tour;

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};
use std::thread;

use anyhow::{Context, Result, anyhow};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::layout;
use ashlar_testkit::testbed::Scratch;
use ashlar_testkit::tools::{self, Group, Tools};

use self::sandbox::Sandbox;
use self::terminal::Terminal;
use crate::release::dist;

/// Run the operator on a temporary API server, and take a Workspace through plan, approval, drift and deletion.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Use a temporary API server. This is the default.
    #[arg(long, conflicts_with = "local")]
    cluster: bool,
    /// Plan and apply examples/quickstart with the CLI instead, without a cluster.
    #[arg(long)]
    local: bool,
    /// Leave the API server and the operator running for experiments. With --local, retain the directory and its state.
    #[arg(long)]
    keep: bool,
    /// Use this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Use the binary, chart and examples of this archive from `cargo xtask dist`.
    #[arg(long, value_name = "FILE", conflicts_with = "ashlar")]
    archive: Option<PathBuf>,
}

/// The files that the quickstart uses, from the checkout or from a release archive.
struct Installation {
    ashlar: PathBuf,
    /// The directory that contains `chart` and `examples`.
    root: PathBuf,
    chart: &'static str,
}

impl Installation {
    fn prepare(args: &Args, scratch: &Path) -> Result<Self> {
        let Some(archive) = &args.archive else {
            return Ok(Self {
                ashlar: ashlar_or_build(args.ashlar.as_deref(), Profile::Dev)?,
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

pub(crate) fn run(args: &Args) -> Result<()> {
    let scratch = Scratch::new()?;
    let (installation, tools) = prepare(args, &scratch.path)?;
    let is_interactive = std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    let mut terminal = Terminal::new(layout::log("quickstart")?, is_interactive)?;
    let result = if args.local {
        run_locally(args, &installation, &tools, scratch, &mut terminal)
    } else {
        run_in_cluster(args, &installation, &tools, scratch, &mut terminal)
    };
    result.map_err(|error| terminal.fail(&error))
}

/// Builds Ashlar and installs the tools concurrently, because neither keeps every core busy.
fn prepare(args: &Args, scratch: &Path) -> Result<(Installation, Tools)> {
    let groups: &[Group] = if args.local {
        &[Group::Quickstart]
    } else {
        &[Group::Kube, Group::Helm, Group::KubernetesProvider]
    };
    eprintln!(
        "Building Ashlar, and installing tools in {}. The first run takes several minutes.",
        layout::cache()?.display()
    );
    thread::scope(|scope| {
        let tools = thread::Builder::new()
            .spawn_scoped(scope, || tools::build(groups).inspect_err(report_early))
            .context("cannot create a thread")?;
        let installation = Installation::prepare(args, scratch)?;
        let tools = tools.join().map_err(|_| anyhow!("the installation panicked"))??;
        Ok((installation, tools))
    })
}

/// The build may continue for minutes after an installation has failed.
fn report_early(error: &anyhow::Error) {
    eprintln!("error: {error:#}\nThe build continues, so that the next attempt is faster.");
}

fn run_locally(
    args: &Args,
    installation: &Installation,
    tools: &Tools,
    scratch: Scratch,
    terminal: &mut Terminal,
) -> Result<()> {
    let directory = scratch.path.join("example");
    local::run(installation, tools, &directory, terminal)?;
    if args.keep {
        terminal.say(&format!(
            "The configuration and its state are in {}.",
            directory.display()
        ))?;
        return scratch.keep();
    }
    terminal.say("The temporary directory is deleted. Use --keep to retain it.")
}

fn run_in_cluster(
    args: &Args,
    installation: &Installation,
    tools: &Tools,
    scratch: Scratch,
    terminal: &mut Terminal,
) -> Result<()> {
    // `cluster down --delete` then removes all files of a sandbox that was kept.
    let sandbox = Sandbox::start(installation, tools, &scratch.path, terminal)?;
    if let Err(error) = tour::run(&sandbox, terminal) {
        sandbox.save_logs(terminal)?;
        return Err(error);
    }
    if args.keep {
        terminal.say(&sandbox.keep()?)?;
        return scratch.keep();
    }
    drop(sandbox);
    terminal.say(
        "The API server and the operator are stopped. To leave them running, use `cargo xtask quickstart --keep`.\n\
         To install Ashlar in your own cluster, see docs/installation.md.",
    )
}
