//! `cargo xtask bench warm`: compares a no-change plan that reuses provider processes with Terraform's.
//!
//! Hundreds of consecutive plans then reveal leaks of memory, file descriptors, processes and files.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, bail};
use ashlar_testkit::cargo::{Profile, ashlar_or_build, build_example};
use ashlar_testkit::process;
use ashlar_testkit::tools::{self, Group, Tools};

use crate::harness::{measure, table};

/// Measure repeated plans that reuse provider processes.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Number of Terraform runs; the median is reported.
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,
    /// Number of consecutive plans.
    #[arg(long, default_value_t = 500)]
    plans: u32,
    /// Number of tenants that take turns planning.
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..))]
    tenants: u32,
    /// Use the unoptimized profile, which builds faster.
    #[arg(long, conflicts_with = "write")]
    dev: bool,
    /// Start providers with this program instead of building one. The plans run in the program of --example.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Measure this build of operator/runner/examples/warm.rs instead of building one.
    #[arg(long, value_name = "FILE")]
    example: Option<PathBuf>,
    /// Store a summary of the results in benches/README.md.
    #[arg(long)]
    write: bool,
}

const CONFIG: &str = r#"
resource "random_pet" "one" {}

resource "random_id" "two" {
  byte_length = 8
}

resource "tls_private_key" "key" {
  algorithm = "ED25519"
}
"#;

pub(crate) fn run(args: &Args) -> Result<()> {
    let profile = if args.dev {
        Profile::Dev
    } else {
        Profile::Optimized
    };
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), profile)?;
    let example = match &args.example {
        Some(file) => fs::canonicalize(file).with_context(|| {
            format!(
                "cannot find --example {}; omit the option to build it",
                file.display()
            )
        })?,
        None => build_example("warm", profile)?,
    };
    let tools = tools::build(&[Group::Terraform, Group::Providers])?;
    // The directory contains sockets, whose paths are limited in length.
    let scratch = std::env::temp_dir().join(format!("w{}", std::process::id()));
    let machine = measure::machine()?;
    let report = measure_all(args, &ashlar, &example, &tools, &scratch);
    process::remove_directory(&scratch)?;
    let Report { times, usage, growth } = report?;
    print!("{machine}\n\n{times}\n{usage}");
    if args.write {
        table::store("warm", &format!("{machine}\n\n{times}{growth}"))?;
    }
    Ok(())
}

/// The parts of the results, in Markdown.
struct Report {
    times: String,
    /// The table of resource use during the consecutive plans.
    usage: String,
    /// A paragraph that summarizes `usage`. It is empty if the plans were too few for a sample.
    growth: String,
}

fn measure_all(args: &Args, ashlar: &Path, example: &Path, tools: &Tools, scratch: &Path) -> Result<Report> {
    let directory = scratch.join("terraform");
    fs::create_dir_all(&directory)?;
    fs::write(directory.join("main.tf"), CONFIG)?;
    let terraform = |arguments: &[&str]| -> Result<Command> {
        let mut command = Command::new(tools.path("ASHLAR_TERRAFORM")?);
        command
            .args(arguments)
            .current_dir(&directory)
            .env("TF_CLI_CONFIG_FILE", tools.path("ASHLAR_TERRAFORM_CONFIG")?)
            .env("CHECKPOINT_DISABLE", "1");
        Ok(command)
    };
    measure::set_up(&mut terraform(&["init", "-input=false", "-no-color"])?)?;
    measure::set_up(&mut terraform(&[
        "apply",
        "-auto-approve",
        "-input=false",
        "-no-color",
    ])?)?;
    let log = scratch.join("log");
    let mut peer_costs = Vec::new();
    for _ in 0..args.runs {
        let plan = ["plan", "-detailed-exitcode", "-input=false", "-no-color"];
        peer_costs.push(measure::run(&mut terraform(&plan)?, &log)?);
    }
    let peer = measure::median(&peer_costs).context("nothing was measured")?;
    let mut command = Command::new(example);
    let mirror = tools.path("ASHLAR_PLUGIN_MIRROR")?;
    command
        .args([ashlar, mirror, directory.as_path(), scratch])
        .args([args.plans.to_string(), args.tenants.to_string()]);
    // The deadline grows with --plans.
    let timeout = measure::SETUP_TIMEOUT + Duration::from_secs(args.plans.into());
    let output = process::output_from(&mut command, Stdio::null(), timeout)?;
    report(&output, peer.wall)
}

/// Formats the example's output.
fn report(output: &str, peer: Duration) -> Result<Report> {
    let (mut first, mut warm, mut started, mut rows) = (None, Vec::new(), None, String::new());
    let (mut samples, mut remaining) = (Vec::new(), None);
    for line in output.lines() {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["first", time] => first = time.parse::<f64>().ok(),
            ["warm", time] => warm.extend(time.parse::<f64>()),
            ["started", count] => started = count.parse::<u64>().ok(),
            [
                kind @ ("row" | "end"),
                at,
                time,
                resident,
                descriptors,
                children,
                files,
            ] => {
                let (name, time) = match kind {
                    "end" => ("after shutdown", "-"),
                    _ => (at, time),
                };
                let resident = resident.parse::<f64>()? / 1e6;
                if kind == "row" {
                    samples.push((at, resident, descriptors, children));
                } else {
                    remaining = Some(children);
                }
                // Writing to a String cannot fail.
                let _ = writeln!(
                    rows,
                    "| {name} | {time} | {resident:.1} MB | {descriptors} | {children} | {files} |"
                );
            }
            _ => bail!("the warm example printed an unexpected line: {line}"),
        }
    }
    warm.sort_by(f64::total_cmp);
    let median = warm.get(warm.len() / 2).copied();
    let (Some(first), Some(median), Some(started)) = (first, median, started) else {
        bail!("the output of the warm example is incomplete:\n{output}");
    };
    let peer = peer.as_secs_f64() * 1e3;
    let times = format!(
        "| plan without changes | wall | processes started | ratio |\n|---|---:|---:|---:|\n\
         | Ashlar, first run | {first:.1} ms | all | {:.1} |\n\
         | Ashlar, later runs | {median:.1} ms | {started} | {:.1} |\n\
         | Terraform | {peer:.1} ms | all | 1 |\n",
        peer / first,
        peer / median,
    );
    let usage = format!(
        "| plans | last plan, ms | Ashlar's memory | file descriptors | provider processes | provider files |\n\
         |---:|---:|---:|---:|---:|---:|\n{rows}"
    );
    let growth = match (samples.first(), samples.last(), remaining) {
        (Some(from), Some(to), Some(remaining)) => format!(
            "\nFrom plan {} to {}, memory goes from {:.1} to {:.1} MB, file descriptors from {} to {}, and provider \
             processes from {} to {} ({remaining} after shutdown).\n",
            from.0, to.0, from.1, to.1, from.2, to.2, from.3, to.3
        ),
        _ => String::new(),
    };
    Ok(Report { times, usage, growth })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figures_become_tables() {
        let output = "first 100.0\nwarm 3.0\nwarm 1.0\nwarm 2.0\nstarted 0\nrow 50 2.5 1000000 20 4 9\nrow 100 2.5 1200000 21 5 9\nend 0 0 900000 12 0 0\n";
        let Report { times, usage, growth } = report(output, Duration::from_millis(400)).unwrap();
        let text = format!("{times}{usage}");
        assert!(
            text.contains("| Ashlar, later runs | 2.0 ms | 0 | 200.0 |"),
            "{text}"
        );
        assert!(text.contains("| 50 | 2.5 | 1.0 MB | 20 | 4 | 9 |"), "{text}");
        assert!(
            text.contains("| after shutdown | - | 0.9 MB | 12 | 0 | 0 |"),
            "{text}"
        );
        assert_eq!(
            growth,
            "\nFrom plan 50 to 100, memory goes from 1.0 to 1.2 MB, file descriptors from 20 to 21, and provider \
             processes from 4 to 5 (0 after shutdown).\n"
        );
        assert!(report("first 1\n", Duration::ZERO).is_err());
        assert!(report("nonsense\n", Duration::ZERO).is_err());
    }
}
