//! `cargo xtask bench schema`: compares the cost of loading a large provider's schema with Terraform's.
//!
//! The command is `show -json` for a state with one `aws` resource, which needs only the provider's schema. Terraform starts the
//! provider every time, and Ashlar starts it once for each provider binary. The "added" columns subtract the cost of the same
//! command with the `random` provider, whose schema is small.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::tools::{self, Group, Tools};
use ashlar_testkit::{layout, process};

use crate::harness::measure::{self, Cost};
use crate::harness::table;

/// Measure loading the schema of a large provider.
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

const CONFIG: &str = "resource \"aws_vpc\" \"one\" {\n  cidr_block = \"10.0.0.0/16\"\n}\n";
const OBJECT: &str = r#"{"mode":"managed","type":"aws_vpc","name":"one",
  "provider":"provider[\"registry.terraform.io/hashicorp/aws\"]",
  "instances":[{"schema_version":1,"attributes":{"id":"vpc-1","cidr_block":"10.0.0.0/16"},"sensitive_attributes":[]}]}"#;

const SMALL_CONFIG: &str = "resource \"random_id\" \"one\" {\n  byte_length = 8\n}\n";
const SMALL_OBJECT: &str = r#"{"mode":"managed","type":"random_id","name":"one",
  "provider":"provider[\"registry.terraform.io/hashicorp/random\"]",
  "instances":[{"schema_version":0,"attributes":{"id":"AAAAAAAAAAA","byte_length":8},"sensitive_attributes":[]}]}"#;

fn state(object: &str) -> String {
    format!(
        r#"{{"version":4,"terraform_version":"1.15.5","serial":1,"lineage":"bench","outputs":{{}},"resources":[{object}]}}"#
    )
}

/// Writes a configuration and a state with one object into `dir`.
fn write_module(dir: &Path, config: &str, object: &str) -> Result<()> {
    fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
    fs::write(dir.join("main.tf"), config)?;
    Ok(fs::write(dir.join("terraform.tfstate"), state(object))?)
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let tools = tools::build(&[Group::Terraform, Group::Providers, Group::Clouds])?;
    let scratch = layout::cache()?
        .join("bench")
        .join(std::process::id().to_string());
    let machine = measure::machine()?;
    let measured = measure_all(args, &ashlar, &tools, &scratch);
    process::remove_directory(&scratch)?;
    let mut section = format!("{machine}\n\n");
    section.push_str(
        "| program | wall | CPU | peak | provider peak | added wall | added peak |\n\
         |---|---:|---:|---:|---:|---:|---:|\n",
    );
    for (name, (cost, providers), base) in measured? {
        let added = cost.wall.saturating_sub(base.wall);
        // Writing to a String cannot fail.
        let _ = writeln!(
            section,
            "| {name} | {:.0} ms | {:.0} ms | {:.0} MB | {:.0} MB | {:.0} ms | {:.1} MB |",
            cost.wall.as_secs_f64() * 1e3,
            cost.cpu.as_secs_f64() * 1e3,
            cost.peak as f64 / 1e6,
            providers as f64 / 1e6,
            added.as_secs_f64() * 1e3,
            cost.peak.saturating_sub(base.peak) as f64 / 1e6,
        );
    }
    table::publish("schema", &section, args.write)
}

/// The cost of one command, and the peak memory of its providers.
type Measured = (Cost, u64);

/// A program's name, and its costs with the large and the small schema.
type Row = (&'static str, Measured, Cost);

/// The medians of each program.
fn measure_all(args: &Args, ashlar: &Path, tools: &Tools, scratch: &Path) -> Result<Vec<Row>> {
    let large = scratch.join("large");
    let small = scratch.join("small");
    write_module(&large, CONFIG, OBJECT)?;
    write_module(&small, SMALL_CONFIG, SMALL_OBJECT)?;
    let cache = scratch.join("cache");
    let ashlar_show = |dir: &Path, mirror: &str| -> Result<Command> {
        let mut command = Command::new(ashlar);
        command
            .args(["show", "-json", "--dir"])
            .arg(dir)
            .arg("--mirror")
            .arg(tools.path(mirror)?)
            .env("XDG_CACHE_HOME", &cache);
        Ok(command)
    };
    let terraform = |dir: &Path, config: &str, arguments: &[&str]| -> Result<Command> {
        let mut command = Command::new(tools.path("ASHLAR_TERRAFORM")?);
        command
            .args(arguments)
            .current_dir(dir)
            .env("TF_CLI_CONFIG_FILE", tools.path(config)?)
            .env("CHECKPOINT_DISABLE", "1");
        Ok(command)
    };
    let cases = [
        (
            &large,
            "ASHLAR_CLOUD_MIRROR",
            "ASHLAR_CLOUD_TERRAFORM_CONFIG",
            "aws_vpc",
        ),
        (
            &small,
            "ASHLAR_PLUGIN_MIRROR",
            "ASHLAR_TERRAFORM_CONFIG",
            "random_id",
        ),
    ];
    let log = scratch.join("log");
    // For each case: Ashlar's first runs, Ashlar's later runs, and Terraform's runs.
    let mut all: [[Vec<Measured>; 3]; 2] = Default::default();
    for (dir, _, config, _) in &cases {
        measure::set_up(&mut terraform(
            dir,
            config,
            &["init", "-input=false", "-no-color"],
        )?)?;
    }
    for _ in 0..args.runs {
        process::remove_directory(&cache)?;
        for ((dir, mirror, config, resource_type), [first, later, peer]) in cases.iter().zip(&mut all) {
            for (costs, mut command) in [
                (first, ashlar_show(dir, mirror)?),
                (later, ashlar_show(dir, mirror)?),
                (peer, terraform(dir, config, &["show", "-json"])?),
            ] {
                costs.push(measure::run_with_providers(&mut command, &log)?);
                let output = fs::read_to_string(&log)?;
                ensure!(
                    output.contains(resource_type),
                    "`show -json` printed no {resource_type} resource: {output}"
                );
            }
        }
    }
    let median = |costs: &[Measured]| {
        let (costs, mut providers): (Vec<_>, Vec<_>) = costs.iter().copied().unzip();
        providers.sort_unstable();
        let median = measure::median(&costs).zip(providers.get(costs.len().saturating_sub(1) / 2).copied());
        median.context("nothing was measured")
    };
    let [large, small] = all;
    let names = ["Ashlar, first run", "Ashlar, later runs", "Terraform"];
    let rows = names.into_iter().zip(large.iter().zip(&small));
    rows.map(|(name, (large, small))| Ok((name, median(large)?, median(small)?.0)))
        .collect()
}
