//! `cargo xtask faults`: injects each fault at each API request of a mixed apply, and checks the outcome.
//!
//! Applies without a fault record the requests. Each combination of a request and a fault is a *point*, and gets its own
//! *trial*: a Workspace, operator replicas and a proxy in front of the API server.

mod check;
mod http;
mod point;
mod proxy;
mod trial;
mod user;
mod workload;

use std::path::PathBuf;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use ashlar_xtask::cluster::Cluster;
use ashlar_xtask::tools::{self, Group};
use clap::Parser;

use crate::cargo::{Profile, ashlar_or_build};
use crate::step::Count;
use crate::testbed::{Launcher, Scratch, Testbed, kiln, pool};
use point::{Fault, Point, RequestId};
use trial::{Baseline, Environment, Outcome, Trial};

/// A complete campaign fails if it injects fewer faults.
const MIN_POINTS: usize = 300;
/// A request that is missing from one of these applies depends on timing, and gets no points.
const REFERENCE_APPLIES: usize = 2;
/// Number of trials that can be starting their operator and creating their first plan.
const STARTING_TRIALS: usize = 4;

/// Inject a fault at each API request of an apply, and compare the provider's objects with the state.
#[derive(Parser)]
pub(crate) struct Args {
    /// Run only this many points of each fault.
    #[arg(long, value_name = "COUNT")]
    sample: Option<usize>,
    /// Seed for the choice of --sample.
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

pub(crate) fn run(args: &Args) -> Result<()> {
    campaign(args).map(drop)
}

/// The sample that `cargo xtask test` runs.
pub(crate) fn sample() -> Result<Count> {
    campaign(&Args::try_parse_from(["faults", "--sample=1"])?)
}

fn campaign(args: &Args) -> Result<Count> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Dev)?;
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Providers])?;
    let scratch = Scratch::new()?;
    let (logs, worlds) = (scratch.path.clone(), scratch.path.join("worlds"));
    let values = kiln::chart_values(&tools, &worlds)?;
    let cluster = Cluster::up(&scratch.cluster(), &tools)?;
    let testbed = Testbed::install(scratch, cluster, &tools, &ashlar, &values)?;
    let environment = Environment {
        testbed: &testbed,
        launcher: Launcher::new(&testbed)?,
        worlds,
        logs,
    };
    testbed.diagnose(test(&environment, args), &[])
}

fn test(environment: &Environment<'_>, args: &Args) -> Result<Count> {
    let start = Instant::now();
    let baseline = Trial::new(environment, "baseline")?.create_baseline()?;
    let requests = record_requests(environment, &baseline)?;
    let points = select(point::enumerate(&requests), args);
    eprintln!("faults: {} requests, {} points", requests.len(), points.len());

    let outcomes = pool::run(
        points.len(),
        args.concurrency.into(),
        STARTING_TRIALS,
        |index, permit| {
            let (name, point) = (format!("p{index}"), &points[index]);
            let outcome =
                Trial::new(environment, &name).and_then(|trial| trial.run(&baseline, Some(point), permit));
            let verdict = match &outcome {
                Ok(outcome) if outcome.is_injected => "ok".to_owned(),
                Ok(_) => "not reached".to_owned(),
                Err(error) => format!("FAILED: {error:#}"),
            };
            eprintln!(
                "faults: {:>4} s  {name}  {point}: {verdict}",
                start.elapsed().as_secs()
            );
            outcome
        },
    );
    let count = report(&points, &outcomes);
    ensure!(
        count.failed == 0,
        "{} of {} fault points failed",
        count.failed,
        points.len()
    );
    let is_complete = args.sample.is_none() && args.fault.is_empty() && args.request.is_none();
    let minimum = if is_complete { MIN_POINTS } else { 1 };
    ensure!(
        count.passed >= minimum as u64,
        "only {} faults were injected, and at least {minimum} are required",
        count.passed
    );
    Ok(count)
}

/// The requests from the approval until the Workspace is Ready.
fn record_requests(environment: &Environment<'_>, baseline: &Baseline) -> Result<Vec<RequestId>> {
    let outcomes = pool::run(
        REFERENCE_APPLIES,
        REFERENCE_APPLIES,
        REFERENCE_APPLIES,
        |index, permit| Trial::new(environment, &format!("reference{index}"))?.run(baseline, None, permit),
    );
    let outcomes: Result<Vec<Outcome>> = outcomes.into_iter().collect();
    let traces = outcomes.context("an apply without a fault failed")?.into_iter();
    let common = traces
        .map(|outcome| outcome.requests)
        .reduce(|mut common, other| {
            common.retain(|request| other.contains(request));
            common
        });
    Ok(common.unwrap_or_default())
}

fn select(mut points: Vec<Point>, args: &Args) -> Vec<Point> {
    let text = args.request.as_deref().unwrap_or_default();
    points.retain(|point| {
        (args.fault.is_empty() || args.fault.contains(&point.fault))
            && point.request.to_string().contains(text)
    });
    match args.sample {
        Some(count) => point::sample(points, count, args.seed),
        None => points,
    }
}

/// Prints a row for each fault, and returns the totals. A point whose request did not occur counts as skipped.
fn report(points: &[Point], outcomes: &[Result<Outcome>]) -> Count {
    let row = |fault: Option<Fault>| {
        let mut row = [0; 5];
        let trials = points.iter().zip(outcomes);
        for (_, outcome) in trials.filter(|(point, _)| fault.is_none_or(|fault| point.fault == fault)) {
            let [passed, failed, not_reached, uncertain, approved_again] = &mut row;
            match outcome {
                Err(_) => *failed += 1,
                Ok(outcome) if !outcome.is_injected => *not_reached += 1,
                Ok(outcome) => {
                    *passed += 1;
                    *uncertain += u64::from(outcome.has_uncertain_changes);
                    *approved_again += u64::from(outcome.approvals > 1);
                }
            }
        }
        row
    };
    let print = |label: String, cells: [String; 5]| {
        println!("{label:<18}{}", cells.map(|cell| format!("{cell:>16}")).concat());
    };
    let header = ["passed", "failed", "not reached", "uncertain", "approved again"];
    print("fault".to_owned(), header.map(str::to_owned));
    for fault in Fault::ALL.map(Some).into_iter().chain([None]) {
        let label = fault.map_or("total".to_owned(), |fault| fault.to_string());
        print(label, row(fault).map(|count| count.to_string()));
    }
    let [passed, failed, skipped, ..] = row(None);
    Count {
        passed,
        failed,
        skipped,
    }
}
