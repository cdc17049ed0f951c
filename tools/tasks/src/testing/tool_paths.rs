//! `cargo xtask tools`: installs the pinned tools and prints their paths.

use anyhow::Result;
use ashlar_testkit::tools::{self, Group};

/// Install the pinned tools that are missing from the cache directory, and print their paths.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Groups to install. The default is providers, kube, helm, terraform, hosts, flux, prometheus, gitops, gitea and
    /// github-openapi.
    groups: Vec<Group>,
    /// Print only NAME=PATH lines, for use in a shell.
    #[arg(long)]
    print: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let groups = if args.groups.is_empty() {
        &Group::DEFAULT
    } else {
        args.groups.as_slice()
    };
    let tools = tools::build(groups)?;
    if !args.print {
        println!("The tools are installed:");
    }
    for (name, path) in tools.variables() {
        println!("{name}={}", path.display());
    }
    Ok(())
}
