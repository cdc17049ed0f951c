//! Records the data that one build of Ashlar stores, as fixtures for the upgrade test. See `tests/upgrade/README.md`.

mod cluster;
mod interface;
mod local;
mod modules;
mod objects;
mod operator;
#[path = "../support/mod.rs"]
mod support;
mod workspace_name;

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::layout;
use clap::{Parser, ValueEnum};

use support::Build;

/// Record fixtures for the upgrade test.
#[derive(Parser)]
struct Args {
    /// The `ashlar` binary to record.
    binary: PathBuf,
    /// Directory of the fixture set. Each case creates a subdirectory.
    output: PathBuf,
    /// The cases to record.
    #[arg(required = true)]
    cases: Vec<Case>,
    /// Checkout with the binary's chart and examples. Defaults to this checkout.
    #[arg(long)]
    source: Option<PathBuf>,
}

#[derive(Clone, Copy, ValueEnum)]
enum Case {
    /// Workspaces with their states, journals, plans, pins and Leases.
    Cluster,
    /// Directories used by the CLI.
    Local,
    /// The CRD, example manifests, flags and chart values.
    Interface,
    /// An approved plan that needs files written during planning.
    PlanFiles,
    /// Approvals, Operations, Jobs, Runs, Plans, state records, retained inputs, and encrypted states with their history.
    Operator,
    /// Holds, known drift and the hashes of provider inputs.
    Holds,
    /// The inputs of an apply, a withheld output, and a plan whose digest covers its provider settings.
    Reviews,
    /// Dependencies, former owners, evidence of an earlier state, the copy of a state's keys, and the purpose of a history entry.
    Fleet,
    /// Replicas with their ledgers, the hold after a recovery, kept files, and a plan with variable files.
    Replica,
    /// An open pull request with its preview, its comment and an approval.
    PullRequest,
    /// A Notifier with its record of Workspaces and an undelivered message.
    Notifier,
    /// The files of a state, the holds of rejected previews, consents, released states, and a ledger with a backend's version.
    Safeguards,
    /// Suspensions, handovers, the Lease that owns the outputs, and the conditions of tracked Workspaces.
    Gitops,
    /// A minimal plan, the hashes of provider arguments, and the optional fields of the requests and reports of Jobs.
    MinimalRefresh,
    /// The authors of plans, the previews of dependents, and messages that wait for a summary.
    ChangeReviews,
    /// A PlanPolicy with a check, the result of a check, and the exported plan of an unfinished one.
    Checks,
    /// Pending plans whose providers take a host and a password from data sources or a Secret.
    Destinations,
    /// `status.internal`, the checks of a Run, the condition `OutdatedCRD`, and a Job's report of a prevented destroy.
    Bookkeeping,
    /// An unconfirmed update, the kept record of a missing object, recurring changes, and when problems began.
    Failures,
    /// Workspaces before and after the first comparison with their replicas.
    Comparison,
    /// A reusable Job with its assigned runs, and their reports after its end.
    ReusableJob,
    /// A pending plan with an apply identity, and a plan that this identity has contradicted.
    ApplyIdentity,
    /// A pull request with a submitted manifest, and a PlanRequest with local files.
    PlanRequests,
    /// The deletion of retained objects, in a hold, in a Job's report and in the basis of a preview.
    RetainedObjects,
    /// Under the production values: recorded authors, an approval, and a Job in the middle of an apply.
    Production,
    /// A saved plan with destroy actions, an import in a child module, `destroy = false` and a `store` block.
    Lifecycle,
    /// The state Secret of a Terraform workspace whose name is not a DNS label.
    WorkspaceName,
}

fn main() -> Result<()> {
    let args = Args::parse();
    let build = Build::new(&args.binary, args.source.as_deref().unwrap_or(layout::root()))?;
    let set = std::path::absolute(&args.output)?;
    fs::create_dir_all(&set)?;
    for case in args.cases {
        let name = case.to_possible_value().context("the case has no name")?;
        let output = set.join(name.get_name());
        ensure!(
            !output.exists(),
            "{} exists; record a new format in a new fixture set",
            output.display()
        );
        // A failed recording leaves no partial fixture.
        let draft = tempfile::tempdir_in(&set)?;
        let record = match case {
            Case::Cluster => cluster::record,
            Case::Local => local::record,
            Case::Interface => interface::record,
            Case::PlanFiles => cluster::record_plan_files,
            Case::Operator => operator::record,
            Case::Holds => operator::holds::record,
            Case::Reviews => operator::reviews::record,
            Case::Fleet => operator::fleet::record,
            Case::Replica => operator::replica::record,
            Case::PullRequest => operator::pull_request::record,
            Case::Notifier => operator::notifier::record,
            Case::Safeguards => operator::safeguards::record,
            Case::Gitops => operator::gitops::record,
            Case::MinimalRefresh => operator::minimal_refresh::record,
            Case::ChangeReviews => operator::change_reviews::record,
            Case::Checks => operator::checks::record,
            Case::Destinations => operator::destinations::record,
            Case::Bookkeeping => operator::bookkeeping::record,
            Case::Failures => operator::failures::record,
            Case::Comparison => operator::comparison::record,
            Case::ReusableJob => operator::reusable_job::record,
            Case::ApplyIdentity => operator::apply_identity::record,
            Case::PlanRequests => operator::plan_requests::record,
            Case::RetainedObjects => operator::retained_objects::record,
            Case::Production => operator::production::record,
            Case::Lifecycle => local::record_lifecycle_plan,
            Case::WorkspaceName => workspace_name::record,
        };
        record(&build, draft.path()).with_context(|| format!("failed to record {}", name.get_name()))?;
        fs::rename(draft.path(), output)?;
    }
    Ok(())
}

/// Rejects content that names a temporary directory or the tool cache of the recording machine.
fn ensure_portable(name: &str, content: &[u8]) -> Result<()> {
    let content = String::from_utf8_lossy(content);
    for path in ["/tmp/u", &layout::cache()?.to_string_lossy()] {
        ensure!(!content.contains(path), "{name} contains the machine path {path}");
    }
    Ok(())
}
