//! `cargo xtask bench pull-requests`: the time from a push to the comment with its result, on a real Gitea.
//!
//! Gitea sends webhooks to one replica. Each push changes a module that 3 of 10 applied Workspaces call. The module has five
//! `random_pet` resources, or five `aws_cloudwatch_log_group` resources in moto on loopback. One warm-up push is not measured, and
//! each push starts two seconds after the previous comment. The comment is read every 50 ms.

mod pushes;
pub(crate) mod repository;
mod workload;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::testbed::moto::Moto;
use ashlar_testkit::tools::{self, Group};

use self::pushes::Sample;
use self::workload::Workload;
use crate::harness::measure;
use crate::harness::table::{self, mark, seconds};

/// The median with `random` must be below this.
const TARGET: Duration = Duration::from_secs(3);

/// Measure the time from a push to the comment with its previews.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Providers of the Workspaces. Each is measured on a new control plane.
    #[arg(long, value_enum, value_delimiter = ',', default_value = "random,aws")]
    provider: Vec<Provider>,
    /// Number of measured pushes, which follow one warm-up push.
    #[arg(long, default_value_t = 15, value_parser = clap::value_parser!(u32).range(1..))]
    pushes: u32,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
}

#[derive(clap::ValueEnum, Clone, Copy, PartialEq, Eq)]
enum Provider {
    Random,
    Aws,
}

impl Provider {
    fn name(self) -> &'static str {
        match self {
            Self::Random => "random",
            Self::Aws => "aws",
        }
    }
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let mut section = format!(
        "{}\n\n| provider | pushes | push to comment: median | 90th percentile | maximum | the push itself: median |\n\
         |---|---:|---:|---:|---:|---:|\n",
        measure::machine()?
    );
    for &provider in &args.provider {
        eprintln!("pull-requests: {}", provider.name());
        let samples = measure_provider(provider, &ashlar, args.pushes)?;
        section += &row(provider, &samples).context("no push was measured")?;
    }
    table::publish("pull-requests", &section, args.write)
}

fn measure_provider(provider: Provider, ashlar: &Path, pushes: u32) -> Result<Vec<Sample>> {
    let (group, mirror) = match provider {
        Provider::Random => (Group::Providers, "ASHLAR_PLUGIN_MIRROR"),
        Provider::Aws => (Group::Clouds, "ASHLAR_CLOUD_MIRROR"),
    };
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Gitea, group])?;
    let moto = (provider == Provider::Aws)
        .then(|| Moto::start(&tools))
        .transpose()?;
    let workload = match &moto {
        Some(moto) => Workload::aws(&moto.url),
        None => Workload::random(),
    };
    let (mut testbed, gitea) = repository::start(&tools, mirror, ashlar, repository::Trigger::Webhook)?;
    let result = workload
        .install(&mut testbed, &gitea)
        .and_then(|()| pushes::measure(&mut testbed, &gitea, &workload, pushes));
    testbed.diagnose(result, &[])
}

/// Returns `None` without samples.
fn row(provider: Provider, samples: &[Sample]) -> Option<String> {
    let mut delays = Vec::from_iter(samples.iter().map(|sample| sample.until_comment));
    delays.sort();
    // The nearest-rank method.
    let percentile = |percent: usize| {
        delays
            .get((delays.len() * percent).div_ceil(100).checked_sub(1)?)
            .copied()
    };
    let median = percentile(50)?;
    Some(format!(
        "| `{}` | {} | {} | {} | {} | {} |\n",
        provider.name(),
        samples.len(),
        mark(seconds(median), provider == Provider::Random && median >= TARGET),
        seconds(percentile(90)?),
        seconds(percentile(100)?),
        seconds(measure::middle(samples.iter().map(|sample| sample.push))?),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_target_applies_to_the_median_with_random() {
        let samples = Vec::from_iter((1..=15).rev().map(|delay| Sample {
            push: Duration::from_millis(500),
            until_comment: Duration::from_secs(delay),
        }));
        assert_eq!(
            row(Provider::Aws, &samples).unwrap(),
            "| `aws` | 15 | 8.00 s | 14.0 s | 15.0 s | 0.500 s |\n"
        );
        assert!(
            row(Provider::Random, &samples)
                .unwrap()
                .contains("**8.00 s (missed)**")
        );
        assert_eq!(row(Provider::Random, &[]), None);
    }
}
