//! `cargo xtask bench tree`: a configuration of 2,000 modules and 10,000 blocks, validated by `ashlar` and by Terraform.
//!
//! The root calls 40 groups of 49 leaf modules, and each leaf uses the previous leaf's output. Half of the leaves use the `kiln` test
//! provider, and half use the built-in provider. Provider memory is reported separately, as the maximum of all runs.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::tools::{self, Group, Tools};
use ashlar_testkit::{layout, process};

use crate::cli::tree_config;
use crate::harness::measure::{self, Cost};
use crate::harness::table;

/// Measure validation of a large module tree.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Number of runs; the median is reported.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

/// The cost of each run, and the peak memory of its providers.
type Costs = (Vec<Cost>, Vec<u64>);

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let tools = tools::build(&[Group::Terraform, Group::Providers])?;
    let scratch = layout::cache()?
        .join("bench")
        .join(std::process::id().to_string());
    let machine = measure::machine()?;
    let outcome = measure_both(args, &ashlar, &tools, &scratch);
    process::remove_directory(&scratch)?;
    let (ashlar_costs, peer_costs) = outcome?;
    let mut section = format!("{machine}\n\n");
    section.push_str(
        "| program | wall | CPU with providers | peak | provider peak |\n|---|---:|---:|---:|---:|\n",
    );
    for (name, (costs, providers)) in [("Ashlar", &ashlar_costs), ("Terraform", &peer_costs)] {
        let cost = measure::median(costs).context("nothing was measured")?;
        let providers = providers.iter().max().copied().unwrap_or_default();
        // Writing to a String cannot fail.
        let _ = writeln!(
            section,
            "| {name} | {:.2} s | {:.2} s | {:.0} MB | {:.0} MB |",
            cost.wall.as_secs_f64(),
            cost.cpu.as_secs_f64(),
            cost.peak as f64 / 1e6,
            providers as f64 / 1e6
        );
    }
    table::publish("tree", &section, args.write)
}

fn measure_both(args: &Args, ashlar: &Path, tools: &Tools, scratch: &Path) -> Result<(Costs, Costs)> {
    let mirror = tools.path("ASHLAR_PLUGIN_MIRROR")?;
    let (ashlar_dir, terraform_dir) = (scratch.join("ashlar"), scratch.join("terraform"));
    tree_config::write(&ashlar_dir)?;
    tree_config::write(&terraform_dir)?;
    let terraform = || -> Result<Command> {
        let mut command = Command::new(tools.path("ASHLAR_TERRAFORM")?);
        command
            .current_dir(&terraform_dir)
            .env("TF_CLI_CONFIG_FILE", tools.path("ASHLAR_TERRAFORM_CONFIG")?)
            .env("CHECKPOINT_DISABLE", "1");
        Ok(command)
    };
    measure::set_up(terraform()?.args(["init", "-input=false", "-no-color"]))?;
    let log = scratch.join("log");
    let (mut ashlar_costs, mut peer_costs) = (Costs::default(), Costs::default());
    for _ in 0..args.runs {
        let mut command = Command::new(ashlar);
        command
            .args(["validate", "--no-color", "--dir"])
            .arg(&ashlar_dir)
            .arg("--mirror")
            .arg(mirror);
        for (name, command, costs) in [
            ("ashlar", &mut command, &mut ashlar_costs),
            (
                "terraform",
                terraform()?.args(["validate", "-no-color"]),
                &mut peer_costs,
            ),
        ] {
            let (cost, providers) = measure::run_with_providers(command, &log)?;
            eprintln!("{name:<10} {:>8.2} s", cost.wall.as_secs_f64());
            costs.0.push(cost);
            costs.1.push(providers);
        }
    }
    Ok((ashlar_costs, peer_costs))
}
