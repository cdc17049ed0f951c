//! `cargo xtask bench fleet`: the operator's API requests, memory and latency with many Workspaces.
//!
//! Each size and replica count has a new control plane. The replicas are processes with the chart's settings and ServiceAccount.
//! The Workspaces are spread over 20 namespaces. Each has five resources, the `Auto` policy and an interval of 24 hours.

mod audit;
mod aws;
mod phases;
mod report;

use std::path::{Path, PathBuf};

use anyhow::Result;
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::testbed::{OPERATOR_NAMESPACE, Scratch, Testbed};
use ashlar_testkit::tools::{self, Group, Tools};
use clap::builder::RangedU64ValueParser;

pub(crate) use self::aws::StandIn;
use crate::harness::{measure, table};

/// Measure the operator's API requests, memory and latency with many Workspaces.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Numbers of Workspaces.
    #[arg(long, value_delimiter = ',', default_value = "200,2000", value_parser = positive())]
    sizes: Vec<usize>,
    /// Numbers of replicas.
    #[arg(long, value_delimiter = ',', default_value = "1,3", value_parser = positive())]
    replicas: Vec<usize>,
    /// Make each of a Workspace's five resources depend on the previous one.
    #[arg(long)]
    chain: bool,
    /// Use `random_pet` resources. Unlike `terraform_data`, they need a provider process, and each change is journaled.
    #[arg(long)]
    provider: bool,
    /// Length of the window in which requests at rest are counted.
    #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..))]
    rest_seconds: u64,
    /// Number of Workspaces for the periodic check and for the time to a plan.
    #[arg(long, default_value_t = 20, value_parser = positive())]
    samples: usize,
    /// Measure this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Cargo profile of the build. --write needs `optimized` or `release`.
    #[arg(long, value_enum, default_value = "optimized", conflicts_with = "ashlar")]
    profile: Profile,
    /// Print each phase's requests by verb and resource.
    #[arg(long)]
    verbose: bool,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
    #[command(flatten)]
    aws: aws::Options,
}

fn positive() -> RangedU64ValueParser<usize> {
    RangedU64ValueParser::new().range(1..)
}

pub(crate) fn run(args: &Args) -> Result<()> {
    table::check_profile(args.profile, args.write)?;
    if let Some(mode) = args.aws.mode {
        return aws::run(mode, args);
    }
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), args.profile)?;
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Providers])?;
    let machine = measure::machine()?;
    let mut results = Vec::new();
    for &size in &args.sizes {
        for &replicas in &args.replicas {
            eprintln!("fleet: {size} Workspaces, replicas: {replicas}");
            results.push(measure_case(args, &tools, &ashlar, size, replicas)?);
        }
    }
    table::publish(
        "fleet",
        &format!("{machine}\n\n{}", report::table(&results)),
        args.write,
    )
}

/// Measures one size and replica count on a new control plane.
fn measure_case(
    args: &Args,
    tools: &Tools,
    ashlar: &Path,
    size: usize,
    replicas: usize,
) -> Result<report::Case> {
    let scratch = Scratch::new()?;
    let operator = format!("system:serviceaccount:{OPERATOR_NAMESPACE}:ashlar");
    let cluster = Cluster::up_audited(&scratch.cluster(), tools, &operator)?;
    let mirror = format!(
        "providerMirrors={{{}}}",
        tools.path("ASHLAR_PLUGIN_MIRROR")?.display()
    );
    let mut testbed = Testbed::install(scratch, cluster, tools, ashlar, &[mirror])?;
    let result = phases::measure(&mut testbed, args, size, replicas);
    testbed.diagnose(result, &[])
}
