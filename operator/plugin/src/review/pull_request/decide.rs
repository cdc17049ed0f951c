//! `kubectl ashlar approve` and `reject` with `--pull-request`: create a PlanApproval for each selected preview.
//!
//! All validation and the user's review precede the first write, so that an error in them leaves no decision for any
//! Workspace. A *candidate* is a preview's plan to which the decision applies; see `previews`.

use std::time::Duration;

use anyhow::ensure;
use ashlar_api::{ApprovalDecision, PreviewPhase, PullRequestState, escape_message};
use ashlar_client::approval;
use kube::Client;

use super::{
    lookup,
    plan::{print_titled, read_diff},
    previews::{Candidate, Previews, Progress},
};
use crate::{
    cluster::current_user,
    printer::Printer,
    review::{
        approvals,
        decide::{Args, QUESTION, UNCHECKED, announce},
        prompt::confirm,
    },
};

pub(crate) async fn run(
    client: Client,
    number: i64,
    decision: ApprovalDecision,
    args: &Args,
    printer: &Printer,
) -> anyhow::Result<()> {
    let names = &args.selection.names;
    // The first lookup does not wait. If every plan exists but a policy check is still running, a second lookup waits.
    let (mut previews, mut workspaces) =
        lookup::find(&client, names, number, Duration::ZERO, printer).await?;
    if previews.progress(names) == Progress::Checking {
        (previews, workspaces) =
            lookup::find(&client, names, number, args.check_timeout(decision), printer).await?;
    }

    let (mut candidates, mut notes) = previews.candidates(&workspaces, decision, !names.is_empty())?;
    previews.check_digests(&candidates, &args.digest, args.yes)?;
    let user = current_user(&client).await?;
    if decision == ApprovalDecision::Approve {
        notes.extend(previews.retain_counting(&mut candidates, &user, args.yes)?);
        if previews.progress(names) == Progress::Checking {
            notes.push(UNCHECKED.to_owned());
        }
    }

    let mut pull_request = previews.object.clone();
    pull_request.status = Some(previews.status.clone());
    let mut objects = Vec::new();
    for Candidate { workspace, plan, .. } in &candidates {
        let mut object = approval::new(
            workspace,
            Some(&pull_request),
            &user,
            decision,
            &plan.digest,
            Some(&plan.basis),
        );
        object.spec.comment.clone_from(&args.comment);
        // A missing permission is reported before the review, and before any decision is recorded.
        approvals::check_permission(&client, &object).await?;
        objects.push(object);
    }

    for note in notes {
        printer.note(&escape_message(&note));
    }
    if decision == ApprovalDecision::Approve {
        review(&client, &previews, &candidates, args.yes, printer).await?;
    }
    for object in &objects {
        let created = approvals::create(&client, object).await?;
        announce(&created, printer);
    }

    if decision == ApprovalDecision::Reject {
        printer.note(&escape_message(&explain_rejection(&previews, &candidates)));
        return previews.check_rejected(&workspaces, &candidates);
    }

    // The approvals exist, so a failure to read the pull request again is not an error.
    if let Ok(Some(latest)) = lookup::read(&client, Some(&previews.object.spec.repository), number).await {
        check_current(&latest, &candidates)?;
    }
    printer.note("An approval counts after the merge if the Workspace's plan is then the same. A requirement can ask for further approvers.");
    Ok(())
}

fn explain_rejection(previews: &Previews, rejected: &[Candidate<'_>]) -> String {
    let mut note =
        "A rejection does not prevent the merge. These changes now need approval in every plan, even if the \
                    pull request is closed. To withdraw it, run:"
            .to_owned();
    for Candidate { entry, .. } in rejected {
        note += &format!("\nkubectl ashlar dismiss {} {}", entry.name, previews.options());
    }
    note
}

/// Verifies each diff against its plan's digest, shows the diffs, and asks for one confirmation.
///
/// With `--yes`, nothing is shown, but the diffs are still verified. The user may have read a diff earlier, and a
/// forged Plan object would then have shown other changes than those that are being approved.
async fn review(
    client: &Client,
    previews: &Previews,
    candidates: &[Candidate<'_>],
    yes: bool,
    printer: &Printer,
) -> anyhow::Result<()> {
    for candidate in candidates {
        if yes && candidate.plan.diff.is_none() {
            continue;
        }
        let diff = read_diff(client, candidate.entry, candidate.plan).await?;
        if !yes {
            print_titled(
                client,
                previews,
                candidate.workspace,
                candidate.entry,
                &diff,
                printer,
            )
            .await;
        }
    }

    match candidates {
        _ if yes => Ok(()),
        [_] => confirm(QUESTION, printer),
        _ => confirm(
            &format!("Do you approve these {} plans?", candidates.len()),
            printer,
        ),
    }
}

/// Fails if the pull request was closed or an approved plan was replaced during the review. A preview that is being
/// planned again is not an error, because it can still produce the approved digest.
fn check_current(latest: &Previews, approved: &[Candidate<'_>]) -> anyhow::Result<()> {
    ensure!(
        latest.status.state != PullRequestState::Closed,
        "The pull request was closed in the meantime, so your approval does not count."
    );

    for Candidate { entry, plan, .. } in approved {
        let current = latest.entry(&entry.name)?;
        let is_unfinished = matches!(current.phase, PreviewPhase::Pending | PreviewPhase::Waiting);
        let is_same_plan = current
            .plan
            .as_ref()
            .is_some_and(|current| current.digest == plan.digest);
        ensure!(
            is_unfinished || is_same_plan,
            "The plan of Workspace {:?} was superseded in the meantime. Review the new preview with: kubectl ashlar plan {} {}",
            entry.name,
            entry.name,
            latest.options()
        );
    }
    Ok(())
}
