//! Runs the cases of a test concurrently, so that their waits overlap, and names those that fail.

use std::{
    env,
    fs::File,
    io::Write as _,
    num::NonZero,
    panic::{self, AssertUnwindSafe},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    thread,
    time::Instant,
};

use anyhow::{Result, anyhow, ensure};
use ashlar_testkit::{layout, network, skip};

use super::{
    case::Case,
    installation::{Installation, Variant},
    report,
};

/// Selects the cases whose name contains one of its comma-separated parts.
const FILTER: &str = "ASHLAR_CASES";
/// With many more, Argo CD could need longer for a sync than the operator waits for its evidence.
const CASES_PER_CORE: usize = 4;

pub(crate) type CaseFunction = fn(&Case) -> Result<()>;

/// Starts an installation in its own network namespace, and runs the cases in order. List the slowest ones first.
pub(crate) fn run(variant: Variant, cases: &[(&str, CaseFunction)]) -> Result<()> {
    let filter = env::var(FILTER).unwrap_or_default();
    let mut cases = cases.to_vec();
    cases.retain(|(name, _)| filter.split(',').any(|part| name.contains(part)));
    if cases.is_empty() {
        skip::report(&format!("{FILTER} selects none of its cases"));
        return Ok(());
    }
    network::isolate(|| {
        let results = layout::log(thread::current().name().unwrap_or_default())?;
        let logs = results.with_extension("");
        let file = File::create(&results)?;
        let installation = Arc::new(Installation::start(variant, &logs)?);
        let failures = run_all(&installation, &cases, &file)?;
        let (names, reports): (Vec<_>, Vec<_>) = failures.into_iter().unzip();
        ensure!(
            names.is_empty(),
            "{}\nThese cases failed: {FILTER}={}\nThe results are in {}, and the logs in {}",
            reports.join("\n"),
            names.join(","),
            results.display(),
            logs.display()
        );
        Ok(())
    })
}

/// Appends each result to `results` as soon as it is known, and returns the names and the reports of the failed cases.
fn run_all(
    installation: &Arc<Installation>,
    cases: &[(&str, CaseFunction)],
    results: &File,
) -> Result<Vec<(String, String)>> {
    let next = AtomicUsize::new(0);
    let work = || -> Result<Vec<(String, String)>> {
        let (mut failures, mut results) = (Vec::new(), results);
        while let Some(&(name, function)) = cases.get(next.fetch_add(1, Ordering::Relaxed)) {
            let start = Instant::now();
            let result = run_case(installation, name, function);
            let seconds = start.elapsed().as_secs();
            let report = match &result {
                Ok(()) => format!("PASSED {name} ({seconds} s)\n"),
                Err(error) => format!("FAILED {name} ({seconds} s): {error:#}\n"),
            };
            results.write_all(report.as_bytes())?;
            if result.is_err() {
                failures.push((name.to_owned(), report));
            }
        }
        Ok(failures)
    };
    let count = CASES_PER_CORE * thread::available_parallelism().map_or(1, NonZero::get);
    thread::scope(|scope| {
        let workers = Vec::from_iter((0..count).map(|_| scope.spawn(work)));
        let mut failures = Vec::new();
        for worker in workers {
            failures.extend(worker.join().map_err(|_| anyhow!("a worker panicked"))??);
        }
        Ok(failures)
    })
}

fn run_case(installation: &Arc<Installation>, name: &str, function: CaseFunction) -> Result<()> {
    installation.argo_cd.check_running()?;
    let case = Case::new(Arc::clone(installation), name)?;
    panic::catch_unwind(AssertUnwindSafe(|| function(&case)))
        .unwrap_or_else(|_| Err(anyhow!("the case panicked")))
        .map_err(|error| anyhow!("{error:#}\n{}", report::describe(&case)))
}
