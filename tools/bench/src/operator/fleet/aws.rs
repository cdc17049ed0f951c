//! `cargo xtask bench fleet --aws`: the CPU time and memory of periodic checks with the real aws provider.
//!
//! Terraform applies the module once, to moto. Each Workspace starts from a renamed copy of that state, and the
//! stand-in answers its requests. `deployment` runs the operator in cgroups, `window` observes it, and `cost`, `rate`
//! and `idle` measure it. `production` measures real Pods instead.

mod containers;
mod cost;
mod deployment;
mod idle;
mod metrics;
mod production;
mod rate;
mod stand_in;
mod tally;
mod terraform;
mod units;
mod window;
mod workload;

use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Result, ensure};
use ashlar_testkit::cargo::ashlar_or_build;
use ashlar_testkit::tools::{self, Group, Tools};
use clap::builder::RangedU64ValueParser;

use self::containers::Containers;
pub(crate) use self::stand_in::StandIn;
use self::terraform::Terraform;
use self::workload::Workload;
use super::Args;
use crate::harness::{measure, table};

/// The shortest `spec.interval` that the operator accepts.
const MIN_INTERVAL: Duration = Duration::from_secs(30);

#[derive(clap::Args)]
#[command(next_help_heading = "With the aws provider")]
pub(super) struct Options {
    /// Measure periodic checks of Workspaces with 20 aws resources. This needs permission to create cgroups.
    #[arg(long = "aws", value_enum, conflicts_with_all = [
        "sizes", "replicas", "chain", "provider", "rest_seconds", "samples", "verbose",
    ])]
    pub(super) mode: Option<Mode>,
    /// Number of Workspaces [default: 6 for cost, 250 for rate, 200 for idle, 20 for production].
    #[arg(long, requires = "mode", value_parser = RangedU64ValueParser::<usize>::new().range(2..10_000))]
    workspaces: Option<usize>,
    /// Number of namespaces, each with its own credentials [default: 1 for cost, otherwise 10].
    #[arg(long, requires = "mode", value_parser = super::positive())]
    namespaces: Option<usize>,
    /// Interval of each Workspace [default: 10m for idle, otherwise 30s].
    #[arg(long, requires = "mode", value_parser = units::parse_duration)]
    interval: Option<Duration>,
    /// Length of each measurement [default: 3m for cost, 20m for rate, 1m for idle].
    #[arg(long, requires = "mode", value_parser = units::parse_duration)]
    duration: Option<Duration>,
    /// Delay of each response of the AWS API, such as 200ms.
    #[arg(long, requires = "mode", value_parser = units::parse_duration)]
    latency: Option<Duration>,
    /// Memory limit of the operator and of each Job, such as 512MiB [default: 2GiB for rate, otherwise none].
    #[arg(long, requires = "mode", value_parser = units::parse_size)]
    memory: Option<u64>,
    /// Where checks execute [default: both for cost, otherwise in-process].
    #[arg(long, requires = "mode", value_enum)]
    executor: Option<Executor>,
    /// The kinds of check that cost measures [default: all except uncached-job].
    #[arg(
        long,
        requires = "mode",
        conflicts_with = "executor",
        value_enum,
        value_delimiter = ','
    )]
    checks: Vec<cost::Check>,
    /// Additional chart value, which overrides the benchmark's own. Can be repeated.
    #[arg(long, requires = "mode", value_name = "NAME=VALUE")]
    set: Vec<String>,
    /// The chart directory and the binary of an earlier release, with which production compares this one.
    #[arg(long, requires = "mode", num_args = 2, value_names = ["CHART", "PROGRAM"])]
    baseline: Vec<PathBuf>,
    /// The installations that production measures [default: all].
    #[arg(long, requires = "mode", value_enum, value_delimiter = ',')]
    setups: Vec<production::Setup>,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Mode {
    /// The CPU time of one check, compared with `terraform plan`.
    Cost,
    /// The sustained rate of checks with shared providers, while Workspaces are edited.
    Rate,
    /// The memory of a replica with no work due.
    Idle,
    /// Checks, edits and a full quota with the production values, on a real kubelet. Needs root.
    Production,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Executor {
    /// In the operator's Pod.
    InProcess,
    /// In Jobs, with the provider cache.
    Job,
}

/// The options, with the defaults of their mode.
struct Settings {
    workspaces: usize,
    namespaces: usize,
    interval: Duration,
    duration: Duration,
    latency: Duration,
    memory: Option<u64>,
    executor: Option<Executor>,
    values: Vec<String>,
}

impl Settings {
    fn new(mode: Mode, options: &Options) -> Result<Self> {
        let (workspaces, namespaces, interval, duration, memory) = match mode {
            Mode::Cost => (6, 1, 30, 180, None),
            Mode::Rate => (250, 10, 30, 1200, Some(2 << 30)),
            Mode::Idle => (200, 10, 600, 60, None),
            Mode::Production => (20, 1, 600, 0, None),
        };
        let workspaces = options.workspaces.unwrap_or(workspaces);
        let settings = Self {
            workspaces,
            namespaces: options.namespaces.unwrap_or(namespaces).min(workspaces),
            interval: options.interval.unwrap_or(Duration::from_secs(interval)),
            duration: options.duration.unwrap_or(Duration::from_secs(duration)),
            latency: options.latency.unwrap_or_default(),
            memory: options.memory.or(memory),
            executor: options.executor,
            values: options.set.clone(),
        };
        ensure!(
            settings.interval >= MIN_INTERVAL,
            "--interval must be at least {MIN_INTERVAL:?}"
        );
        ensure!(
            mode == Mode::Cost || options.checks.is_empty(),
            "--checks applies only to --aws cost; use --executor"
        );
        ensure!(
            mode == Mode::Production || (options.baseline.is_empty() && options.setups.is_empty()),
            "--baseline and --setups apply only to --aws production"
        );
        match mode {
            Mode::Production => ensure!(
                options.namespaces.is_none()
                    && options.interval.is_none()
                    && options.duration.is_none()
                    && options.memory.is_none()
                    && options.executor.is_none(),
                "--aws production takes only --workspaces, --latency, --set, --baseline and --setups"
            ),
            Mode::Cost | Mode::Rate => ensure!(
                settings.duration >= settings.interval * 2,
                "--duration must be at least twice --interval, so that every Workspace is checked"
            ),
            Mode::Idle => ensure!(
                settings.duration >= Duration::from_secs(1) && settings.duration <= settings.interval / 2,
                "--duration must be between 1s and half of --interval, so that it fits between two rounds of checks"
            ),
        }
        Ok(settings)
    }

    fn describe(&self) -> String {
        let limit = self.memory.map_or("none".to_owned(), units::mebibytes);
        let executor = match self.executor {
            Some(Executor::Job) => " Executor: Jobs.",
            Some(Executor::InProcess) | None => "",
        };
        let values = String::from_iter(self.values.iter().map(|value| format!(" `{value}`.")));
        format!(
            "Workspaces: {}. Namespaces: {}. Interval: {:?}. Duration: {:?}. API latency: {} ms. Memory limit: {limit}.\
             {executor}{values}",
            self.workspaces,
            self.namespaces,
            self.interval,
            self.duration,
            self.latency.as_millis(),
        )
    }
}

/// The setup that all measurements of one run share.
struct Bench {
    settings: Settings,
    ashlar: PathBuf,
    tools: Tools,
    stand_in: StandIn,
    workload: Workload,
    terraform: Terraform,
}

pub(super) fn run(mode: Mode, args: &Args) -> Result<()> {
    let settings = Settings::new(mode, &args.aws)?;
    // Fails before the build if cgroups are unavailable.
    let containers = Containers::create(None)?;
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), args.profile)?;
    let address = match mode {
        Mode::Production => match production::node_address()? {
            Some(address) => address,
            None => return production::repeat_on_node(&ashlar, args.ashlar.is_some()),
        },
        _ => Ipv4Addr::LOCALHOST,
    };
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Terraform, Group::Clouds])?;
    let machine = measure::machine()?;
    let stand_in = StandIn::start(&tools, address, settings.latency)?;
    let workload = Workload {
        size: settings.workspaces,
        namespaces: settings.namespaces,
        endpoint: stand_in.url(),
    };
    let bench = Bench {
        terraform: Terraform::apply(&tools, &workload, containers)?,
        settings,
        ashlar,
        tools,
        stand_in,
        workload,
    };
    let (name, results) = match mode {
        Mode::Cost => ("fleet-cost", cost::measure(&bench, &args.aws.checks)?),
        Mode::Rate => ("fleet-rate", rate::measure(&bench)?),
        Mode::Idle => ("fleet-idle", idle::measure(&bench)?),
        Mode::Production => {
            let section = format!("{machine}\n\n{}", production::measure(&bench, &args.aws)?);
            return table::publish("production", &section, args.write);
        }
    };
    let section = format!("{machine}\n{}\n\n{results}", bench.settings.describe());
    table::publish(name, &section, args.write)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Cli {
        #[command(flatten)]
        args: Args,
    }

    fn check(line: &str, expected: &str) {
        let describe = || -> Result<String> {
            let options = Cli::try_parse_from(format!("fleet {line}").split(' '))?.args.aws;
            Ok(Settings::new(options.mode.unwrap(), &options)?.describe())
        };
        let text = describe().unwrap_or_else(|error| error.to_string());
        assert!(text.contains(expected), "{line}: {text}");
    }

    #[test]
    fn options_override_the_defaults_of_their_mode() {
        check(
            "--aws rate",
            "Workspaces: 250. Namespaces: 10. Interval: 30s. Duration: 1200s. API latency: 0 ms. Memory limit: 2048 MiB.",
        );
        check(
            "--aws idle --workspaces 3 --latency 200ms --executor job",
            "Namespaces: 3. Interval: 600s. Duration: 60s. API latency: 200 ms. Memory limit: none. Executor: Jobs.",
        );
    }

    #[test]
    fn options_that_cannot_take_effect_are_rejected() {
        check("--latency 200ms", "--aws");
        check("--aws cost --sizes 5", "cannot be used with");
        check("--aws rate --checks shared", "only to --aws cost");
        check("--aws cost --interval 10s", "at least 30s");
        check("--aws cost --duration 45s", "twice --interval");
        check("--aws idle --interval 1m", "half of --interval");
        check("--aws cost --setups reuse", "only to --aws production");
        check("--aws production --memory 1GiB", "takes only");
    }
}
