//! `cargo xtask bench providers`: how the CPU time divides between the engine and real providers.
//!
//! Engine CPU is the time of the command's own process. Provider CPU is that of all its descendants, including any that outlive it,
//! with a resolution of 20 ms. The engine's peak is sampled every 5 ms. The backends are those of the engine benchmark.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::tools::{self, Group, Tools};
use clap::value_parser;

use crate::cli::provider_configs::{self, AWS_UNIT, RANDOM_UNIT};
use crate::cli::shapes::Files;
use crate::harness::measure::{self, Cost};
use crate::harness::table::{self, mark, megabytes, seconds, thousands};
use crate::harness::watch::{self, Usage};
use crate::harness::workdir::{self, Program, Step, Workdir};

/// Ashlar's largest acceptable share of the CPU time with a warm cache, in percent.
const SHARE_TARGET: f64 = 15.0;
const TIMEOUT: Duration = Duration::from_secs(300);

/// Measure the engine's and the providers' CPU time with the random and aws providers.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Number of `random` resources, rounded up to a multiple of 5. 0 omits the configuration.
    #[arg(long, value_name = "COUNT", default_value_t = 1000)]
    random: usize,
    /// Number of `aws` resources, rounded up to a multiple of 50. 0 omits the configuration.
    #[arg(long, value_name = "COUNT", default_value_t = 300)]
    aws: usize,
    /// Programs to measure.
    #[arg(long, value_delimiter = ',', default_value = "ashlar,terraform,tofu")]
    programs: Vec<Program>,
    /// Runs of Ashlar; the median is reported.
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u32).range(1..))]
    runs: u32,
    /// Runs of each peer; the median is reported.
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u32).range(1..))]
    peer_runs: u32,
    /// Write the configurations to DIR/random and DIR/aws without measuring.
    #[arg(long, value_name = "DIR", conflicts_with = "write")]
    emit: Option<PathBuf>,
    /// Store a summary of the results in benches/README.md.
    #[arg(long)]
    write: bool,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

struct Config {
    name: &'static str,
    size: usize,
    files: Files,
    steps: &'static [Step],
}

struct Row {
    step: Step,
    program: Program,
    /// The run starts without an installed provider or a cached schema.
    cold: bool,
    runs: Vec<Usage>,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    // Holds the port of the AWS endpoints. No request should arrive.
    let listener = TcpListener::bind(("127.0.0.1", 0)).context("no free port on loopback")?;
    listener.set_nonblocking(true)?;
    let endpoint = format!("http://{}", listener.local_addr()?);
    let (random, aws) = (args.random.div_ceil(RANDOM_UNIT), args.aws.div_ceil(AWS_UNIT));
    let configs = [
        Config {
            name: "random",
            size: random * RANDOM_UNIT,
            files: provider_configs::random(random),
            steps: &[Step::Plan, Step::Apply, Step::NoChangePlan],
        },
        Config {
            name: "aws",
            size: aws * AWS_UNIT,
            files: provider_configs::aws(aws, &endpoint),
            steps: &[Step::Plan],
        },
    ];
    let mut configs = configs.iter().filter(|config| config.size > 0);
    if let Some(dir) = &args.emit {
        return configs.try_for_each(|config| workdir::write_files(&dir.join(config.name), &config.files));
    }

    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let tools = tools::build(&[Group::Terraform, Group::Clouds])?;
    let machine = measure::machine()?;
    let mut section = format!(
        "{machine}\n\n| resources | step | program | wall | engine CPU | provider CPU | engine's share | engine peak |\n\
         |---|---|---|---:|---:|---:|---:|---:|\n"
    );
    let mut summary = format!(
        "{machine}\n\n| resources | step | Ashlar | Terraform | OpenTofu |\n|---|---|---:|---:|---:|\n"
    );
    for config in configs {
        let mut rows = Vec::new();
        for &program in &args.programs {
            let runs = if program == Program::Ashlar {
                args.runs
            } else {
                args.peer_runs
            };
            let measured = measure_program(config, program, runs, &ashlar, &tools, &endpoint);
            ensure!(
                listener.accept().is_err(),
                "the aws provider sent a request, but must plan offline"
            );
            rows.extend(measured?);
        }
        rows.sort_by_key(|row| config.steps.iter().position(|&step| step == row.step));
        let label = format!("{} `{}`", thousands(config.size), config.name);
        section.extend(rows.iter().filter_map(|row| row.markdown(&label)));
        summary += &summary_rows(&label, &rows);
    }
    print!("{section}");
    if args.write {
        table::store("providers", &summary)?;
    }
    Ok(())
}

/// One line for each step, with the programs in columns. A cold cache has its own line.
fn summary_rows(label: &str, rows: &[Row]) -> String {
    let mut text = String::new();
    for step in Step::ALL {
        for (cold, suffix) in [(true, ", cold cache"), (false, "")] {
            let cells = [Program::Ashlar, Program::Terraform, Program::Tofu].map(|program| {
                let row = rows
                    .iter()
                    .find(|row| (row.step, row.program, row.cold) == (step, program, cold))?;
                let (cost, _, share) = row.figures()?;
                Some(format!(
                    "{}, {share}, {}",
                    seconds(cost.wall),
                    megabytes(cost.peak)
                ))
            });
            if cells.iter().any(Option::is_some) {
                let cells = cells.map(|cell| cell.unwrap_or_else(|| "-".into()));
                text += &format!("| {label} | {}{suffix} | {} |\n", step.name(), cells.join(" | "));
            }
        }
    }
    text
}

fn measure_program(
    config: &Config,
    program: Program,
    runs: u32,
    ashlar: &Path,
    tools: &Tools,
    endpoint: &str,
) -> Result<Vec<Row>> {
    let cold = (program == Program::Ashlar).then_some((Step::Plan, true));
    let steps = cold
        .into_iter()
        .chain(config.steps.iter().map(|&step| (step, false)));
    let mut rows: Vec<Row> = steps
        .map(|(step, cold)| Row {
            step,
            program,
            cold,
            runs: Vec::new(),
        })
        .collect();
    let options = watch::Options {
        timeout: Some(TIMEOUT),
        providers: true,
    };
    for run in 1..=runs {
        eprintln!("{}, {}, run {run} of {runs}", config.name, program.name());
        let mut dir = Workdir::new(
            program,
            program.binary(ashlar, tools)?,
            &config.files,
            config.size,
        )?;
        dir.env = vec![
            ("ASHLAR_PLUGIN_MIRROR", tools.path("ASHLAR_CLOUD_MIRROR")?.into()),
            (
                "TF_CLI_CONFIG_FILE",
                tools.path("ASHLAR_CLOUD_TERRAFORM_CONFIG")?.into(),
            ),
            ("AWS_EC2_METADATA_DISABLED", "true".into()),
            ("AWS_ENDPOINT_URL", endpoint.into()),
        ];
        for row in &mut rows {
            let usage = dir.run(row.step, options)?;
            ensure!(
                !usage.timed_out,
                "{} {} timed out",
                program.name(),
                row.step.name()
            );
            row.runs.push(usage);
        }
    }
    Ok(rows)
}

impl Row {
    /// The medians of the engine's cost and of the providers' CPU time, and the engine's formatted share.
    fn figures(&self) -> Option<(Cost, Duration, String)> {
        let cost = measure::median(&self.runs.iter().map(|run| run.cost).collect::<Vec<_>>())?;
        let providers = measure::middle(self.runs.iter().map(|run| run.provider_cpu))?;
        let share = 100.0 * cost.cpu.div_duration_f64(cost.cpu + providers);
        let missed = self.program == Program::Ashlar && !self.cold && share > SHARE_TARGET;
        Some((cost, providers, mark(format!("{share:.1}%"), missed)))
    }

    fn markdown(&self, label: &str) -> Option<String> {
        let (cost, providers, share) = self.figures()?;
        Some(format!(
            "| {label} | {} | {}{} | {} | {} | {} | {share} | {} |\n",
            self.step.name(),
            self.program.name(),
            if self.cold { ", cold cache" } else { "" },
            seconds(cost.wall),
            seconds(cost.cpu),
            seconds(providers),
            megabytes(cost.peak),
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(program: Program, cold: bool, provider_seconds: u32) -> Row {
        let second = Duration::from_secs(1);
        let runs = vec![Usage {
            cost: Cost {
                wall: second,
                cpu: second,
                peak: 0,
            },
            provider_cpu: second * provider_seconds,
            timed_out: false,
        }];
        Row {
            step: Step::Plan,
            program,
            cold,
            runs,
        }
    }

    #[test]
    fn the_summary_has_the_programs_in_columns() {
        let rows = [
            row(Program::Tofu, false, 1),
            row(Program::Ashlar, true, 3),
            row(Program::Ashlar, false, 9),
        ];
        assert_eq!(
            summary_rows("x", &rows),
            "| x | plan, cold cache | 1.00 s, 25.0%, 0 MB | - | - |\n\
             | x | plan | 1.00 s, 10.0%, 0 MB | - | 1.00 s, 50.0%, 0 MB |\n"
        );
    }

    #[test]
    fn the_target_applies_to_ashlar_with_a_warm_cache() {
        let check = |program, cold, provider_seconds, expected: &str| {
            let text = row(program, cold, provider_seconds).markdown("x").unwrap();
            assert!(text.contains(expected), "{text}");
        };
        check(Program::Ashlar, false, 9, "| 1.00 s | 9.00 s | 10.0% |");
        check(Program::Ashlar, false, 3, "| **25.0% (missed)** |");
        check(Program::Ashlar, true, 3, "| 25.0% |");
        check(Program::Tofu, false, 3, "| 25.0% |");
    }
}
