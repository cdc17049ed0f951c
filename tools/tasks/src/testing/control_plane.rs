//! `cargo xtask cluster`: a control plane for experiments, which runs until it is stopped.

use std::path::PathBuf;

use anyhow::{Context, Result, bail};
use ashlar_testkit::cluster::{Cluster, Program};
use ashlar_testkit::layout;
use ashlar_testkit::tools::{self, Group};
use clap::Subcommand;

/// Start or stop a Kubernetes control plane on loopback: etcd, API server, controller manager, no node.
#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(subcommand)]
    command: Action,
    /// Data directory of the control plane [default: `cluster` in the tool cache].
    #[arg(long, global = true)]
    dir: Option<PathBuf>,
}

#[derive(Subcommand)]
enum Action {
    /// Start the control plane and wait until it is ready.
    Up {
        /// Enforce the permissions for owner references, as `cargo xtask e2e --dir` requires.
        #[arg(long)]
        strict: bool,
    },
    /// Stop the control plane.
    Down {
        /// Skip the graceful shutdown and delete the data.
        #[arg(long)]
        delete: bool,
    },
    /// Print the shell command that configures kubectl: `eval "$(cargo xtask cluster env)"`.
    Env,
    /// Show which components are running.
    Status,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let directory = match &args.dir {
        Some(directory) => directory.clone(),
        None => layout::cache()?.join("cluster"),
    };
    let existing = || {
        let open = Cluster::open(&directory)?;
        open.with_context(|| {
            format!(
                "no control plane in {}: `cargo xtask cluster up` creates one",
                directory.display()
            )
        })
    };
    match args.command {
        Action::Up { strict } => {
            let up = if strict { Cluster::up_strict } else { Cluster::up };
            let mut cluster = up(&directory, &tools::build(&[Group::Kube])?)?;
            cluster.detach()?;
            println!(
                "The API server is at {}. To use it with kubectl, run:",
                cluster.url()
            );
            println!("export KUBECONFIG={}", cluster.kubeconfig().display());
            Ok(())
        }
        Action::Down { delete: false } => existing()?.down(),
        Action::Down { delete: true } => {
            Cluster::open(&directory)?.map_or(Ok(()), Cluster::destroy)?;
            eprintln!("No control plane remains in {}.", directory.display());
            Ok(())
        }
        Action::Env => {
            println!("export KUBECONFIG={}", existing()?.kubeconfig().display());
            Ok(())
        }
        Action::Status => status(&existing()?),
    }
}

fn status(cluster: &Cluster) -> Result<()> {
    for program in Program::IN_ORDER.into_iter().chain([Program::Proxy]) {
        let state = if cluster.is_running(program) {
            "running"
        } else {
            "stopped"
        };
        println!(
            "{:<24} {state:<8} {}",
            program.name(),
            cluster.log(program).display()
        );
    }
    if !cluster.api_answers() {
        bail!("{} is not ready", cluster.url());
    }
    println!("{:<24} ready    {}", "API server", cluster.url());
    Ok(())
}
