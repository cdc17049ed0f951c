//! `cargo xtask faults`: injects faults at the API requests of several workloads, and checks the outcome.
//!
//! Runs without a fault record the requests. Each combination of a request and a fault is a *point*, and gets its own
//! *trial*: a Workspace, operator replicas and a proxy in front of the API server.

mod baseline;
mod check;
mod http;
mod namespace;
mod point;
mod proxy;
mod report;
mod request;
mod secret;
mod select;
mod spec;
mod trial;
mod user;
mod workload;
mod write;

use std::path::PathBuf;
use std::sync::OnceLock;
use std::time::Instant;

use anyhow::{Result, anyhow, bail, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::testbed::{Launcher, Scratch, Testbed, kiln, pool};
use ashlar_testkit::tools::{self, Group};

use baseline::Baseline;
use point::{Fault, Point};
use report::Totals;
use request::RequestId;
use trial::{Environment, Outcome, Trial};
use workload::Workload;

/// A request that is missing from one of these runs depends on timing, and gets no points.
const REFERENCE_RUNS: usize = 2;
/// Number of trials that can be starting their operator and creating their first plan.
const STARTING_TRIALS: usize = 4;

/// Inject faults at the API requests of applies, key rotations, Operations and Jobs, and compare the provider's objects with the state.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Run only these workloads, separated by commas.
    #[arg(long, value_delimiter = ',')]
    workload: Vec<Workload>,
    /// Run every point. By default, only `mixed` does, and the other workloads spread a fixed number over their requests.
    #[arg(long, conflicts_with = "sample")]
    exhaustive: bool,
    /// Run only this many points of each fault.
    #[arg(long, value_name = "COUNT")]
    sample: Option<usize>,
    /// Seed for the choice of points.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Inject only these faults, separated by commas.
    #[arg(long, value_delimiter = ',')]
    fault: Vec<Fault>,
    /// Inject only at requests whose name contains this, such as `PUT secrets/journal #2`.
    #[arg(long, value_name = "TEXT")]
    request: Option<String>,
    /// Maximum number of concurrent trials. The default suits two cores.
    #[arg(long, default_value_t = 44, value_parser = clap::value_parser!(u16).range(1..))]
    concurrency: u16,
    /// Test this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

impl Args {
    fn workloads(&self) -> Vec<Workload> {
        let all = Workload::ALL.into_iter();
        all.filter(|workload| self.workload.is_empty() || self.workload.contains(workload))
            .collect()
    }

    fn has_filter(&self) -> bool {
        self.sample.is_some() || !self.fault.is_empty() || self.request.is_some()
    }
}

/// Runs trials, and creates each baseline when the first trial needs it.
struct Campaign<'a> {
    environment: Environment<'a>,
    /// One for each origin.
    baselines: [OnceLock<Result<Baseline>>; 3],
}

impl Campaign<'_> {
    fn run<P>(&self, name: &str, workload: Workload, point: Option<&Point>, permit: P) -> Result<Outcome> {
        let origin = workload.origin();
        let index = origin as usize;
        let baseline = self.baselines[index]
            .get_or_init(|| {
                Trial::new(&self.environment, &format!("baseline{index}"))?.create_baseline(origin)
            })
            .as_ref()
            .map_err(|error| anyhow!("cannot create the initial state: {error:#}"))?;
        Trial::new(&self.environment, name)?.run(workload, baseline, point, permit)
    }
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Dev)?;
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Providers])?;
    let scratch = Scratch::with_cluster_in_memory()?;
    let (logs, worlds) = (scratch.path.clone(), scratch.path.join("worlds"));
    let mut values = kiln::chart_values(&tools, &worlds)?.to_vec();
    values.push("jobs.mode=optional".to_owned());
    let cluster = Cluster::up(&scratch.cluster(), &tools)?;
    let testbed = Testbed::install(scratch, cluster, &tools, &ashlar, &values)?;
    let environment = Environment {
        testbed: &testbed,
        launcher: Launcher::new(&testbed)?,
        ashlar,
        worlds,
        logs,
    };
    let campaign = Campaign {
        environment,
        baselines: Default::default(),
    };
    testbed.diagnose(test(&campaign, args), &[])
}

fn test(campaign: &Campaign<'_>, args: &Args) -> Result<()> {
    let start = Instant::now();
    let points = select_points(&record_requests(campaign, args)?, args);
    let outcomes = pool::run(
        points.len(),
        args.concurrency.into(),
        STARTING_TRIALS,
        |index, permit| {
            let (name, point) = (format!("p{index}"), &points[index]);
            let outcome = campaign.run(&name, point.workload, Some(point), permit);
            let seconds = start.elapsed().as_secs();
            match &outcome {
                Ok(outcome) => {
                    let verdict = if outcome.is_injected { "ok" } else { "not reached" };
                    eprintln!("faults: {seconds:>4} s  {name}  {point}: {verdict}");
                }
                Err(error) => println!("FAILED {name}  {point}: {error:#}"),
            }
            outcome
        },
    );
    let results = Vec::from_iter(points.iter().zip(&outcomes));
    report::print(&results);
    let totals = Totals::of(&results, |_| true);
    println!("\n{totals}");
    ensure!(
        totals.failed == 0,
        "{} of {} fault points failed",
        totals.failed,
        points.len()
    );
    ensure!(totals.passed > 0, "no fault was injected");
    for workload in args.workloads() {
        let passed = Totals::of(&results, |point| point.workload == workload).passed;
        let minimum = workload.min_points();
        ensure!(
            args.has_filter() || passed >= minimum,
            "only {passed} faults were injected into the workload {workload}, and at least {minimum} are required"
        );
    }
    Ok(())
}

/// Runs each workload without a fault, and returns the requests at which faults can be injected.
fn record_requests(campaign: &Campaign<'_>, args: &Args) -> Result<Vec<(Workload, Vec<RequestId>)>> {
    // A sample prefers the requests that do not depend on timing.
    let runs = if args.sample.is_some() { 1 } else { REFERENCE_RUNS };
    let workloads = args.workloads();
    let count = workloads.len() * runs;
    let outcomes = pool::run(count, count, count, |index, permit| {
        let workload = workloads[index / runs];
        let name = format!("reference{index}");
        let outcome = campaign.run(&name, workload, None, permit);
        outcome.inspect_err(|error| println!("FAILED {name}  {workload} without a fault: {error:#}"))
    });
    let outcomes = Vec::from_iter(outcomes.into_iter().flatten());
    if outcomes.len() < count {
        let failed = count - outcomes.len();
        println!(
            "\n{}",
            Totals {
                failed,
                ..Totals::default()
            }
        );
        bail!("{failed} of {count} runs failed without a fault, so no fault was injected");
    }
    let mut recorded = Vec::new();
    for (workload, outcomes) in workloads.into_iter().zip(outcomes.chunks(runs)) {
        let mut requests = outcomes[0].requests.clone();
        requests.retain(|request| {
            workload.covers(request) && outcomes.iter().all(|outcome| outcome.requests.contains(request))
        });
        let required = workload.required_request();
        ensure!(
            requests.iter().any(|request| request.to_string() == required),
            "the workload {workload} did not send the request {required}"
        );
        recorded.push((workload, requests));
    }
    Ok(recorded)
}

fn select_points(recorded: &[(Workload, Vec<RequestId>)], args: &Args) -> Vec<Point> {
    let text = args.request.as_deref().unwrap_or_default();
    let mut selected = Vec::new();
    for (workload, requests) in recorded {
        let mut points = point::enumerate(*workload, requests);
        eprintln!(
            "faults: {workload} has {} requests and {} points",
            requests.len(),
            points.len()
        );
        points.retain(|point| {
            (args.fault.is_empty() || args.fault.contains(&point.fault))
                && point.request.to_string().contains(text)
        });
        if !args.exhaustive && !args.has_filter() {
            points = select::spread(points, workload.max_points(), args.seed);
        }
        selected.extend(points);
    }
    if let Some(count) = args.sample {
        selected = select::sample(&selected, count, args.seed);
    }
    selected.sort_by_key(|point| Fault::ALL.iter().position(|fault| *fault == point.fault));
    eprintln!("faults: running {} points", selected.len());
    selected
}
