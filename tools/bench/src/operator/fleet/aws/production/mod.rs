//! The production values on a real kubelet: the cost of a drift check, the time to plan an edit, and a full quota.
//!
//! The benchmark starts itself again inside `cargo xtask node`. `site` installs the chart there, `meter` reads the
//! machine's counters, and `checks`, `quota` and `local_plan` are the measurements.

mod checks;
mod local_plan;
mod meter;
mod quota;
mod site;

use std::env;
use std::net::Ipv4Addr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use ashlar_testkit::{cargo, process};
use clap::ValueEnum;

use self::checks::Figures;
use self::site::{Release, Site};
use super::deployment::SHARE_PROVIDERS;
use super::{Bench, Options, cost};
use crate::harness::table::{mark, megabytes, seconds};

/// The setups that start a Pod for each check measure only this many Workspaces, one after the other.
const SAMPLE: usize = 5;

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Setup {
    /// The earlier release, with its own production values.
    Baseline,
    /// One replica, and the Workspaces in one namespace.
    Reuse,
    /// The same with shared providers.
    Shared,
    TwoReplicas,
    /// Each Workspace has its own namespace.
    Namespaces,
    /// As `reuse`, with the provider in the image.
    Image,
    /// As `namespaces`, with the provider in the image.
    ImageNamespaces,
    /// New Workspaces under a quota of one Pod.
    Quota,
    /// An editor's plan of local files, with the provider in the image.
    LocalPlan,
}

impl Setup {
    fn label(self) -> &'static str {
        match self {
            Self::Baseline => "Earlier release",
            Self::Reuse => "One namespace",
            Self::Shared => "One namespace, shared providers",
            Self::TwoReplicas => "One namespace, two replicas",
            Self::Namespaces => "A namespace for each Workspace",
            Self::Image => "One namespace, provider in the image",
            Self::ImageNamespaces => "A namespace for each Workspace, provider in the image",
            Self::Quota => "Quota of one Pod",
            Self::LocalPlan => "Plan of local files",
        }
    }

    fn values(self) -> &'static [&'static str] {
        match self {
            Self::Shared => &[SHARE_PROVIDERS],
            Self::TwoReplicas => &["replicaCount=2"],
            // The Workspaces use `Auto`.
            Self::Quota => &["approvals.twoPerson=false"],
            _ => &[],
        }
    }

    fn has_provider_in_image(self) -> bool {
        matches!(self, Self::Image | Self::ImageNamespaces | Self::LocalPlan)
    }

    /// Whether one Job executes all checks.
    fn is_grouped(self) -> bool {
        matches!(self, Self::Reuse | Self::Shared | Self::TwoReplicas | Self::Image)
    }

    /// The lowest acceptable ratios of the baseline's CPU time, writes and time for an edit to those of this setup.
    fn targets(self) -> [f64; 3] {
        match self {
            Self::Reuse => [5.0, 15.0, 4.0],
            Self::Shared => [10.0, 15.0, 4.0],
            Self::Namespaces => [1.0, 1.0, 1.0],
            _ => [0.0; 3],
        }
    }
}

/// The address at which Pods reach this process. `None` outside `cargo xtask node`.
pub(super) fn node_address() -> Result<Option<Ipv4Addr>> {
    Ok(env::var("ASHLAR_NODE_ADDRESS")
        .ok()
        .map(|text| text.parse())
        .transpose()?)
}

/// Runs this command again, inside the namespaces of a new node.
pub(super) fn repeat_on_node(ashlar: &Path, is_named: bool) -> Result<()> {
    let mut node = cargo::cargo("xtask node --aws --ashlar");
    node.arg(ashlar)
        .arg("--")
        .arg(env::current_exe()?)
        .args(env::args_os().skip(1));
    if !is_named {
        node.arg("--ashlar").arg(ashlar);
    }
    process::foreground(&mut node)
}

pub(super) fn measure(bench: &Bench, options: &Options) -> Result<String> {
    let mut setups = Setup::value_variants().to_vec();
    setups.retain(|setup| match options.setups.as_slice() {
        [] => *setup != Setup::Baseline || !options.baseline.is_empty(),
        selected => selected.contains(setup),
    });
    ensure!(
        !setups.contains(&Setup::Baseline) || !options.baseline.is_empty(),
        "the setup baseline needs --baseline CHART PROGRAM"
    );

    let terraform = cost::baseline_cpu(bench)?;
    let mut text = format!(
        "`terraform plan` takes {} of CPU time.\n\n\
         | setup | Pods per check | CPU per check: Pods | whole node | written per check | second edit | baseline ÷ node CPU, writes, edit |\n\
         |---|---:|---:|---:|---:|---:|---|\n",
        seconds(terraform)
    );
    let mut baseline = None;
    for setup in setups {
        eprintln!("fleet: {}", setup.label());
        let release = match (setup, options.baseline.as_slice()) {
            (Setup::Baseline, [chart, program]) => Release::earlier(chart, program)?,
            _ => Release::current(setup.has_provider_in_image())?,
        };
        let site = Site::install(bench, &release, setup.values())?;

        let part = if setup == Setup::Quota {
            quota::measure(&site)?
        } else if setup == Setup::LocalPlan {
            local_plan::measure(bench, &site)?
        } else {
            let figures = checks::measure(bench, &site, setup)?;
            let row = row(setup, &figures, baseline.as_ref());
            baseline = baseline.or((setup == Setup::Baseline).then_some(figures));
            row
        };
        eprint!("{part}");
        text += &part;
    }
    Ok(text)
}

fn row(setup: Setup, figures: &Figures, baseline: Option<&Figures>) -> String {
    let amounts = |figures: &Figures| {
        let usage = &figures.check;
        [
            usage.node_cpu.as_secs_f64(),
            usage.written as f64,
            figures.second_edit.as_secs_f64(),
        ]
    };
    let ratios = baseline.map_or("-".to_owned(), |baseline| {
        let pairs = amounts(baseline).into_iter().zip(amounts(figures));
        let ratios = pairs.zip(setup.targets()).map(|((before, now), target)| {
            let ratio = before / now;
            mark(format!("{ratio:.1}"), ratio < target)
        });
        Vec::from_iter(ratios).join(", ")
    });
    format!(
        "| {} | {:.2} | {} | {} | {} | {} | {ratios} |\n",
        setup.label(),
        figures.pods_per_check,
        seconds(figures.check.pods_cpu),
        seconds(figures.check.node_cpu),
        megabytes(figures.check.written),
        seconds(figures.second_edit),
    )
}

/// How often a wait looks at the Workspaces, which are in memory.
const POLL: Duration = Duration::from_millis(20);
