//! `kubectl ashlar plan --pull-request`: prints the previews of a pull request, after verifying their diffs.

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ApprovalDecision, PlanDiff, PreviewPhase, PreviewPlan, PullRequestState, Workspace, WorkspacePreview,
    escape_line, escape_message,
};
use ashlar_client::{checks::of_preview, diff, plan::preview_outlook};
use kube::{Client, ResourceExt};
use serde_json::Value as Json;

use super::{lookup, previews::Previews};
use crate::{
    printer::Printer,
    review::{
        checks, explain,
        plan::{Args, Format, encode, print_rules_and_holds, review_text},
    },
};

const REPLAN: &str = "A new commit that changes the Workspace's files creates a new preview.";

pub(crate) async fn run(client: Client, number: i64, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let names = &args.selection.names;
    let (previews, workspaces) = lookup::find(&client, names, number, args.timeout, printer).await?;

    // If the user names exactly one Workspace, the output has the same form as without `--pull-request`.
    if let ([_], [workspace]) = (names.as_slice(), workspaces.as_slice()) {
        let (entry, diff) = read(&client, &previews, workspace, printer).await?;
        printer.result(&match args.output {
            Format::Text => review_text(workspace, &diff),
            format => encode(&diff.json, format)?,
        });
        print_context(&client, &previews, workspace, entry, printer).await;
        return Ok(());
    }

    if workspaces.is_empty() {
        printer.note(&escape_message(&format!(
            "Pull request {number} changes no previewed Workspace. Its result is: {}",
            previews.status.message
        )));
    }

    // The members of the JSON object, as text. One failure must not hide the other plans.
    let mut members = Vec::new();
    let mut failed = Vec::new();
    for workspace in &workspaces {
        let name = workspace.name_any();
        match read(&client, &previews, workspace, printer).await {
            Ok((entry, diff)) if args.output == Format::Text => {
                print_titled(&client, &previews, workspace, entry, &diff, printer).await;
            }
            Ok((entry, diff)) => {
                printer.note(&format!("=== Workspace {name} ==="));
                print_context(&client, &previews, workspace, entry, printer).await;
                printer.note("");
                members.push(format!("{}:{}", Json::from(name), diff.json));
            }
            Err(error) => {
                printer.error(&(escape_message(&format!("{error:#}")) + "\n"));
                failed.push(name);
            }
        }
    }

    if args.output != Format::Text {
        printer.result(&encode(&format!("{{{}}}", members.join(",")), args.output)?);
    }
    ensure!(failed.is_empty(), "No plan is shown for: {}", failed.join(", "));
    Ok(())
}

/// Reads a Workspace's preview and its diff. Fails if the preview has no result that can be shown. If only the diff is
/// unavailable, prints the results of the checks before it fails.
async fn read<'a>(
    client: &Client,
    previews: &'a Previews,
    workspace: &Workspace,
    printer: &Printer,
) -> anyhow::Result<(&'a WorkspacePreview, PlanDiff)> {
    let entry = previews.entry(&workspace.name_any())?;
    let diff = match (entry.phase, &entry.plan) {
        (PreviewPhase::Planned | PreviewPhase::Denied, Some(plan)) => {
            let diff = read_diff(client, entry, plan).await;
            if diff.is_err() {
                checks::print(client, &of_preview(entry), printer).await;
            }
            diff?
        }
        (PreviewPhase::NoChanges, _) => diff::empty("No changes."),
        (PreviewPhase::Unaffected | PreviewPhase::Removed, _) => {
            diff::empty(&escape_line(&previews.describe(entry)))
        }
        _ => bail!("{}", previews.describe(entry)),
    };
    Ok((entry, diff))
}

pub(crate) async fn read_diff(
    client: &Client,
    entry: &WorkspacePreview,
    plan: &PreviewPlan,
) -> anyhow::Result<PlanDiff> {
    let reference = plan.diff.as_ref().with_context(|| {
        // A provisional plan uses unknown outputs of a dependency, so it has no digest.
        let identity = if plan.is_provisional() {
            "it is provisional".to_owned()
        } else if !plan.has_digest() {
            "it was submitted".to_owned()
        } else {
            format!("its digest is {}", plan.digest)
        };
        format!(
            "The preview for Workspace {:?} has no published diff; check spec.history.plans. Its changes are {}, and {identity}.",
            entry.name, plan.summary
        )
    })?;
    diff::read(client, reference, &plan.digest, REPLAN).await
}

/// Prints a preview below a heading that names its Workspace, because the user may not have named the Workspace.
pub(super) async fn print_titled(
    client: &Client,
    previews: &Previews,
    workspace: &Workspace,
    entry: &WorkspacePreview,
    diff: &PlanDiff,
    printer: &Printer,
) {
    let name = workspace.name_any();
    let text = review_text(workspace, diff);
    printer.result(&format!("=== Workspace {name} ===\n{text}"));
    print_context(client, previews, workspace, entry, printer).await;
    printer.note("");
}

/// Prints what a reviewer needs to know in addition to the diff.
async fn print_context(
    client: &Client,
    previews: &Previews,
    workspace: &Workspace,
    entry: &WorkspacePreview,
    printer: &Printer,
) {
    let status = &previews.status;
    let print = |line: String| printer.note(&escape_line(&line));

    printer.note("");
    checks::print(client, &of_preview(entry), printer).await;
    for note in &entry.notes {
        printer.note(&format!("Note: {}", escape_message(note)));
    }
    if !entry.not_previewed().is_empty() {
        print(format!(
            "Not previewed: {}. These edits can change the plan.",
            entry.not_previewed().join(", ")
        ));
    }
    print_rules_and_holds(&entry.rules, workspace, &entry.obstacles, printer);
    explain::print(&entry.obstacles, printer);
    if let Some(outlook) = preview_outlook(status.state, workspace, entry) {
        printer.note(&outlook);
    }
    if entry.phase == PreviewPhase::Denied && entry.obstacles.is_empty() {
        print(previews.describe(entry));
    }

    let state = match status.state {
        PullRequestState::Open if status.draft => "draft",
        PullRequestState::Open => "open",
        PullRequestState::Merged => "merged",
        PullRequestState::Closed => "closed",
    };
    print(format!("Pull request: {} ({state})", status.url));
    if let Some(outcome) = &entry.outcome {
        print(format!(
            "After the merge: {:?}: {}",
            outcome.phase, outcome.message
        ));
    }
    print(format!("Head commit: {}", status.head_commit));

    if let Some(plan) = entry.plan.as_ref().filter(|plan| plan.has_digest()) {
        for (label, decision) in [
            ("Approved", ApprovalDecision::Approve),
            ("Rejected", ApprovalDecision::Reject),
        ] {
            let users = previews.users(&plan.digest, decision);
            if !users.is_empty() {
                print(format!("{label} by: {}", users.join(", ")));
            }
        }
        print(format!("Digest: {}", plan.digest));
    }
}
