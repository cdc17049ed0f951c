//! `cargo xtask bench eval`: compares the cost of evaluating expressions with Terraform's.
//!
//! Each expression is the output of a module without resources. Both programs plan the module, and must return the same value.
//! The first row is the cost of start-up, which the last two columns subtract. They are empty if Ashlar's remaining time is
//! within noise.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{layout, process};

use crate::cli::eval_rows::{ROWS, Row, START_UP};
use crate::harness::measure::{self, Cost};
use crate::harness::table;

/// Measure expression evaluation.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Measure only the expressions whose name contains this text.
    #[arg(long, default_value = "")]
    only: String,
    /// Runs per expression; the median is reported.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,
    /// Store the lowest, median and highest ratio in benches/README.md.
    #[arg(long, conflicts_with = "only")]
    write: bool,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let bench = Bench {
        ashlar: ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?,
        terraform: tools::build(&[Group::Terraform])?
            .path("ASHLAR_TERRAFORM")?
            .to_path_buf(),
        scratch: layout::cache()?
            .join("bench")
            .join(std::process::id().to_string()),
        runs: args.runs,
    };
    let machine = measure::machine()?;
    let outcome = bench.measure_all(&args.only);
    process::remove_directory(&bench.scratch)?;
    let (text, rows) = outcome?;
    print!("{machine}\n\n{text}");
    if args.write {
        let summary = summary(rows).context("no expression was measured")?;
        table::store("eval", &format!("{machine}\n\n{summary}"))?;
    }
    Ok(())
}

struct Bench {
    ashlar: PathBuf,
    terraform: PathBuf,
    scratch: PathBuf,
    runs: u32,
}

/// The costs of Ashlar and of Terraform.
type Costs = (Cost, Cost);

/// An expression's name and costs.
type Measured = (&'static str, Costs);

impl Bench {
    /// The full table, and the figures of its expressions.
    fn measure_all(&self, only: &str) -> Result<(String, Vec<Measured>)> {
        let mut text = String::from(
            "| expression | Ashlar: wall | CPU | peak | Terraform: wall | CPU | peak | ratio: wall | CPU | peak | \
             without start-up: wall | CPU |\n|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|---:|---:|\n",
        );
        let start_up = self.measure_row(&START_UP)?;
        append_row(&mut text, START_UP.name, &start_up, None);
        let mut rows = Vec::new();
        for row in ROWS.iter().filter(|row| row.name.contains(only)) {
            let costs = self.measure_row(row)?;
            append_row(&mut text, row.name, &costs, Some(&start_up));
            rows.push((row.name, costs));
        }
        Ok((text, rows))
    }

    /// The medians of one row.
    fn measure_row(&self, row: &Row) -> Result<Costs> {
        let write_module = |name: &str| -> Result<PathBuf> {
            let dir = self.scratch.join(name);
            process::remove_directory(&dir)?;
            fs::create_dir_all(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
            fs::write(dir.join("main.tf"), module(row))?;
            if let Some((name, generate)) = row.file {
                fs::write(dir.join(name), generate())?;
            }
            Ok(dir)
        };
        let (ashlar_dir, terraform_dir) = (write_module("ashlar")?, write_module("terraform")?);
        let cli_config = self.scratch.join("terraformrc");
        fs::write(&cli_config, "disable_checkpoint = true\n")?;
        let (mut ashlar_costs, mut peer_costs) = (Vec::new(), Vec::new());
        for _ in 0..self.runs {
            let mut ashlar = Command::new(&self.ashlar);
            ashlar.args(["plan", "--no-color", "--dir"]).arg(&ashlar_dir);
            let (cost, ashlar_result) = self.measure_plan(&mut ashlar)?;
            ashlar_costs.push(cost);
            let mut terraform = Command::new(&self.terraform);
            terraform
                .current_dir(&terraform_dir)
                .env("TF_CLI_CONFIG_FILE", &cli_config)
                .env("CHECKPOINT_DISABLE", "1")
                .args(["plan", "-input=false", "-no-color"]);
            let (cost, peer_result) = self.measure_plan(&mut terraform)?;
            peer_costs.push(cost);
            if ashlar_result != peer_result {
                bail!(
                    "{}: Ashlar returned {ashlar_result}, but Terraform returned {peer_result}",
                    row.name
                );
            }
        }
        let middle = |costs: &[Cost]| measure::median(costs).context("nothing was measured");
        let costs = (middle(&ashlar_costs)?, middle(&peer_costs)?);
        eprintln!(
            "{:<60} {:>8.1} ms {:>9.1} ms",
            row.name,
            milliseconds(costs.0.wall),
            milliseconds(costs.1.wall)
        );
        Ok(costs)
    }

    /// Returns the cost of a plan and the planned value of the output.
    fn measure_plan(&self, command: &mut Command) -> Result<(Cost, String)> {
        let log = self.scratch.join("log");
        let cost = measure::run(command, &log)?;
        Ok((cost, result(&log)?))
    }
}

fn module(row: &Row) -> String {
    format!(
        "{}output \"result\" {{\n  value = {}\n}}\n",
        row.module, row.expression
    )
}

/// The value of the output in the text of a plan.
fn result(log: &Path) -> Result<String> {
    let text = fs::read_to_string(log)?;
    text.lines()
        .find_map(|line| line.trim().strip_prefix("+ result = "))
        .map(str::to_owned)
        .with_context(|| format!("the plan does not show the output `result`:\n{text}"))
}

fn milliseconds(time: Duration) -> f64 {
    time.as_secs_f64() * 1e3
}

/// The expressions with the lowest, median and highest ratio of wall time, or `None` without expressions.
fn summary(mut rows: Vec<Measured>) -> Option<String> {
    let ratio = |(ashlar, peer): &Costs| peer.wall.div_duration_f64(ashlar.wall);
    rows.sort_by(|a, b| ratio(&a.1).total_cmp(&ratio(&b.1)));
    let last = rows.len().checked_sub(1)?;
    let mut text = format!(
        "| of {} | expression | Ashlar: wall | ratio |\n|---|---|---:|---:|\n",
        rows.len()
    );
    for (rank, index) in [("lowest", 0), ("median", last / 2), ("highest", last)] {
        let (name, costs) = rows.get(index)?;
        let _ = writeln!(
            text,
            "| {rank} | {name} | {:.1} ms | {:.1} |",
            milliseconds(costs.0.wall),
            ratio(costs)
        );
    }
    Some(text)
}

/// Appends a line of the table. A ratio is the peer's figure divided by Ashlar's.
fn append_row(text: &mut String, name: &str, (ashlar, peer): &Costs, start_up: Option<&Costs>) {
    let _ = write!(text, "| {name} |");
    for cost in [ashlar, peer] {
        let _ = write!(
            text,
            " {:.1} ms | {:.1} ms | {:.0} MB |",
            milliseconds(cost.wall),
            milliseconds(cost.cpu),
            cost.peak as f64 / 1e6
        );
    }
    let times = |a: Duration, b: Duration| format!("{:.1}", a.as_secs_f64() / b.as_secs_f64());
    let _ = write!(
        text,
        " {} | {} | {:.1} |",
        times(peer.wall, ashlar.wall),
        times(peer.cpu, ashlar.cpu),
        peer.peak as f64 / ashlar.peak as f64
    );
    let without_start_up = |pick: fn(&Cost) -> Duration| -> String {
        let Some((ashlar_start, peer_start)) = start_up else {
            return "-".to_owned();
        };
        let ashlar = pick(ashlar).saturating_sub(pick(ashlar_start));
        let peer = pick(peer).saturating_sub(pick(peer_start));
        // Start-up times vary by more than this, so the ratio would be noise.
        if ashlar < Duration::from_micros(500) {
            return "-".to_owned();
        }
        times(peer, ashlar)
    };
    let _ = writeln!(
        text,
        " {} | {} |",
        without_start_up(|cost| cost.wall),
        without_start_up(|cost| cost.cpu)
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_summary_ranks_expressions_by_ratio() {
        let cost = |wall| Cost {
            wall: Duration::from_millis(wall),
            cpu: Duration::ZERO,
            peak: 0,
        };
        let rows =
            [("a", 90), ("b", 20), ("c", 50), ("d", 30)].map(|(name, peer)| (name, (cost(10), cost(peer))));
        let text = summary(rows.to_vec()).unwrap();
        let expected = "| lowest | b | 10.0 ms | 2.0 |\n| median | d | 10.0 ms | 3.0 |\n| highest | a | 10.0 ms | 9.0 |\n";
        assert!(text.ends_with(expected), "{text}");
        assert_eq!(summary(Vec::new()), None);
    }

    #[test]
    fn start_up_is_subtracted() {
        let cost = |wall, cpu| Cost {
            wall: Duration::from_millis(wall),
            cpu: Duration::from_millis(cpu),
            peak: 10_000_000,
        };
        let start = (cost(10, 5), cost(200, 150));
        let shown = |costs: Costs, start: Option<&Costs>| {
            let mut text = String::new();
            append_row(&mut text, "x", &costs, start);
            text
        };
        assert_eq!(
            shown((cost(20, 10), cost(400, 200)), Some(&start)),
            "| x | 20.0 ms | 10.0 ms | 10 MB | 400.0 ms | 200.0 ms | 10 MB | 20.0 | 20.0 | 1.0 | 20.0 | 10.0 |\n"
        );
        assert_eq!(
            shown((cost(10, 5), cost(400, 200)), Some(&start)),
            "| x | 10.0 ms | 5.0 ms | 10 MB | 400.0 ms | 200.0 ms | 10 MB | 40.0 | 40.0 | 1.0 | - | - |\n"
        );
        assert!(shown(start, None).ends_with("| - | - |\n"));
    }
}
