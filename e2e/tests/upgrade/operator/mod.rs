//! The current operator continues the approvals, Operations, Jobs and interrupted applies of an earlier one.

pub(crate) mod apply_identity;
pub(crate) mod bookkeeping;
pub(crate) mod change_reviews;
pub(crate) mod checks;
pub(crate) mod comparison;
pub(crate) mod destinations;
pub(crate) mod failures;
pub(crate) mod fleet;
pub(crate) mod gitops;
pub(crate) mod holds;
mod interruptions;
mod jobs;
pub(crate) mod minimal_refresh;
pub(crate) mod notifier;
pub(crate) mod plan_requests;
mod plans;
pub(crate) mod production;
pub(crate) mod pull_request;
pub(crate) mod replica;
pub(crate) mod retained_objects;
pub(crate) mod reusable_job;
pub(crate) mod reviews;
pub(crate) mod safeguards;
mod states;

use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    path::Path,
    thread::sleep,
    time::{Duration, Instant},
};

use anyhow::{Result, anyhow, ensure};

use crate::{
    interface::check_examples,
    restore::restore,
    support::{Build, infrastructure::Infrastructure, installation::Installation, interface::crd, read},
    upgrade::Upgrade,
};

type Check = (&'static str, fn(&Upgrade) -> Result<()>);

/// Each check uses its own Workspaces. They share a control plane, because starting one takes longer than most checks.
const CHECKS: &[Check] = &[
    ("Runs and Plans", plans::check_runs_and_diffs),
    ("approved plans", plans::check_approved),
    ("pending plans", plans::check_pending),
    ("finished Jobs", jobs::check_finished),
    ("queued Jobs", jobs::check_queued),
    ("state record", states::check_record),
    ("state history", states::check_history),
    ("Operations", states::check_operations),
    ("retained inputs", states::check_retained_inputs),
    ("moved state", states::check_moved),
    ("continued apply", interruptions::check_continued),
    ("interrupted apply", interruptions::check_interrupted),
];

/// These checks start once the operator has had time to poll each source, and to apply a plan by mistake.
const LATE_CHECKS: &[Check] = &[
    (
        "pending plans that read a shared file",
        plans::check_pending_shared,
    ),
    ("reported drift", plans::check_drift),
    ("rejected plan", plans::check_rejected),
    ("cancelled apply", interruptions::check_cancelled),
];

/// The `git.interval` of the recorded Workspaces.
const POLL_INTERVAL: Duration = Duration::from_secs(30);

/// Checks the case `operator` and the examples of a fixture set.
pub(crate) fn check(build: &Build, set: &Path) -> Result<()> {
    let fixture = set.join("operator");
    let infrastructure = Infrastructure::new(build)?;
    infrastructure.restore(&fixture)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&read(&set.join("interface/crd.yaml"))?)?;
    let objects = restore(&cluster, &fixture)?;
    cluster.install_crd(&crd(build)?)?;
    // Helm adopts the restored admission policies, and updates them as an upgrade would.
    cluster.install_chart(&Infrastructure::chart_values())?;
    let upgrade = Upgrade::open(&cluster, &fixture, objects)?;
    check_examples(&cluster, &set.join("interface"))?;

    plans::open_window(&upgrade, "rejected")?;
    states::restore_from_backup(&upgrade, "backup")?;
    let _runner = jobs::start_queued(&upgrade, jobs::QUEUED)?;
    let _operator = cluster.start_operator()?;
    let started = Instant::now();
    let mut failures = run(&upgrade, CHECKS);
    sleep(POLL_INTERVAL.saturating_sub(started.elapsed()));
    failures.extend(run(&upgrade, LATE_CHECKS));
    ensure!(failures.is_empty(), "{}", failures.join("\n\n"));
    Ok(())
}

/// Runs every check, and describes those that fail.
fn run(upgrade: &Upgrade, checks: &[Check]) -> Vec<String> {
    let describe_failure = |(name, check): &Check| {
        let result = catch_unwind(AssertUnwindSafe(|| check(upgrade)))
            .unwrap_or_else(|_| Err(anyhow!("an assertion failed; see its output above")));
        result.err().map(|error| format!("{name}: {error:#}"))
    };
    checks.iter().filter_map(describe_failure).collect()
}
