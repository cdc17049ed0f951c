//! `kubectl ashlar approve` and `reject`: create a PlanApproval in the name of the authenticated user.
//!
//! The command selects the pending plan, shows it for an approval, creates the object, and then polls the Workspace to
//! report whether the operator has counted the decision. `cutover` and `recover` use [`offer`] to approve the plan of
//! their Operation in the same way.

use std::time::Duration;

use anyhow::{bail, ensure};
use ashlar_api::{
    ApprovalDecision, Approver, PlanApproval, PlanApprovalSpec, PlanStatus, Workspace, escape_line,
    escape_message, plugin_command,
};
use ashlar_client::{
    approval,
    checks::{has_pending, of_plan},
    obstacles,
    plan::{earlier, ensure_approvable, pending},
    workspace::key,
};
use ashlar_status::StatusView;
use k8s_openapi::api::authentication::v1::UserInfo;
use kube::{Api, Client, ResourceExt};

use super::{
    approvals::{self, MAX_POLLS},
    differences, explain, plan,
    prompt::{ask, confirm},
    selection::Selection,
};
use crate::{
    cluster::{self, POLL_INTERVAL, api_error, current_user, describe},
    printer::Printer,
};

pub(super) const QUESTION: &str = "Do you approve this plan?";
pub(super) const UNCHECKED: &str =
    "Warning: A check has no result yet. If its result requires approval, this approval counts for it.";
const CHECK_TIMEOUT: Duration = Duration::from_secs(300);
const REPLACED: &str =
    "That plan is out of date. A newer plan needs approval if it has any of the rejected changes.";

#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    pub(super) selection: Selection,
    /// Digest of the plan that you reviewed. An approval fails if another plan is pending. With --pull-request, repeat it
    /// for several plans.
    #[arg(long, value_parser = parse_digest)]
    pub(super) digest: Vec<String>,
    /// Do not show the diff or ask before an approval. Requires --digest for every plan.
    #[arg(short, long, requires = "digest")]
    pub(super) yes: bool,
    /// Reason for the decision, which is recorded with it.
    #[arg(short = 'm', long)]
    pub(super) comment: Option<String>,
}

impl Args {
    /// How long to wait for the plan and its checks. Only a user who is shown the plan needs them.
    pub(super) fn check_timeout(&self, decision: ApprovalDecision) -> Duration {
        if decision == ApprovalDecision::Approve && !self.yes {
            CHECK_TIMEOUT
        } else {
            Duration::ZERO
        }
    }
}

fn parse_digest(text: &str) -> Result<String, &'static str> {
    if text.starts_with(ashlar_api::SUBMITTED_PREFIX) {
        return Err("a submitted plan cannot be approved or rejected; decide on the Workspace's own plan");
    }
    if text.starts_with(ashlar_api::PROVISIONAL_PREFIX) {
        return Err("a provisional preview cannot be approved or rejected; omit its identifier");
    }
    let is_complete = text.strip_prefix("sha256:").is_some_and(|hex| hex.len() == 64);
    if !is_complete {
        return Err("expected the whole digest: sha256: and 64 hexadecimal digits");
    }
    Ok(text.to_owned())
}

pub(crate) async fn run(
    client: Client,
    decision: ApprovalDecision,
    args: &Args,
    printer: &Printer,
) -> anyhow::Result<()> {
    ensure!(
        args.digest.len() <= 1,
        "--digest can be repeated only with --pull-request."
    );

    let wanted = args.digest.first();
    let name = args.selection.single()?;
    let timeout = args.check_timeout(decision);
    let workspace = plan::wait_for_plan(&client, name, timeout, printer).await?;
    if decision == ApprovalDecision::Approve {
        explain::print_failed_apply(&client, &workspace, printer).await;
    }

    // A plan that is out of date can still be rejected, although the status has only its digest.
    let (digest, plan) = match (pending(&workspace, wanted), earlier(&workspace, wanted)) {
        (Ok(plan), _) => (&plan.digest, Some(plan)),
        (Err(_), Some(digest)) if decision == ApprovalDecision::Reject => (digest, None),
        (Err(error), _) => return Err(error),
    };

    let user = current_user(&client).await?;
    let basis = plan.map(|plan| &plan.basis);
    let mut object = approval::new(&workspace, None, &user, decision, digest, basis);
    object.spec.comment.clone_from(&args.comment);

    if let Some(plan) = plan
        && decision == ApprovalDecision::Approve
    {
        let print_obstacles = |_: &anyhow::Error| explain::print_current(&workspace, printer);
        ensure_approvable(&workspace).inspect_err(print_obstacles)?;
        check_approver(&client, &workspace, &object, &user, args.yes, printer)
            .await
            .inspect_err(print_obstacles)?;
        if has_pending(&of_plan(&workspace, digest)) {
            printer.note(UNCHECKED);
        }
        review(&client, &workspace, plan, args.yes, printer).await?;
    }

    let created = approvals::create(&client, &object).await?;
    announce(&created, printer);
    let outcome = match plan {
        None => REPLACED.to_owned(),
        Some(plan) if workspace.is_suspended() && plan.operation.is_none() => {
            "The Workspace is suspended, so the decision takes effect after you resume it.".to_owned()
        }
        Some(plan) => await_effect(&client, &created, plan).await?,
    };
    printer.note(&escape_line(&outcome));
    Ok(())
}

pub(super) fn announce(created: &PlanApproval, printer: &Printer) {
    let PlanApprovalSpec { approver, digest, .. } = &created.spec;
    let verb = match created.spec.decision {
        ApprovalDecision::Approve => "approved",
        ApprovalDecision::Reject => "rejected",
    };
    let summary = format!(
        "planapproval.ashlar.dev/{} created: {approver} {verb} {digest}",
        created.name_any()
    );
    printer.result(&(escape_line(&summary) + "\n"));
}

/// The result of asking the user to approve an Operation's plan.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Offer {
    Approved,
    Declined,
    NeedsAnotherUser,
}

/// Shows the plan, and approves it if the user may and wants to.
pub(crate) async fn offer(
    client: &Client,
    workspace: &Workspace,
    plan: &PlanStatus,
    yes: bool,
    printer: &Printer,
) -> anyhow::Result<Offer> {
    explain::print_failed_apply(client, workspace, printer).await;
    if !yes || plan.diff.is_some() {
        let diff = plan::read_diff(client, &workspace.name_any(), plan).await?;
        printer.result(&plan::review_text(workspace, &diff));
    }
    plan::print_context(client, workspace, plan, printer).await;

    let user = current_user(client).await?;
    let decision = ApprovalDecision::Approve;
    let object = approval::new(workspace, None, &user, decision, &plan.digest, Some(&plan.basis));
    let referral = match approvals::check_permission(client, &object).await {
        Ok(()) => refer_to_others(workspace, &user),
        Err(error) => Some(format!(
            "Another user must approve the plan. {error:#}\n{}",
            ask_to_approve(workspace)
        )),
    };
    if let Some(referral) = referral {
        printer.note(&escape_message(&referral));
        return Ok(Offer::NeedsAnotherUser);
    }

    if !yes && ask(QUESTION, printer)? != Some(true) {
        return Ok(Offer::Declined);
    }
    let created = approvals::create(client, &object).await?;
    printer.result(&format!(
        "planapproval.ashlar.dev/{} created\n",
        created.name_any()
    ));

    // An approval without effect is only a note, because the Operation can still succeed with another approver or a new
    // plan.
    if let Err(error) = await_effect(client, &created, plan).await {
        printer.note(&escape_line(&format!("{error:#}")));
    }

    let current = cluster::workspace(client, &workspace.name_any()).await?;
    if pending(&current, Some(&plan.digest)).is_ok()
        && let Some(referral) = refer_to_others(&current, &user)
    {
        printer.note(&escape_message(&referral));
        return Ok(Offer::NeedsAnotherUser);
    }
    Ok(Offer::Approved)
}

/// Says who must approve the pending plan and how, if it needs an approval that this user cannot give.
pub(crate) fn refer_to_others(workspace: &Workspace, user: &UserInfo) -> Option<String> {
    let current = obstacles::current(workspace);
    let progress = obstacles::progress(current)?;

    let reason = if has_approved(workspace, user) {
        let other = if progress.groups.is_empty() {
            "Another user".to_owned()
        } else {
            format!("Another user in the group {}", progress.groups.join(" or "))
        };
        format!(
            "You have approved the plan, but it has only {} of {} approvals. {other} must approve.",
            progress.present, progress.required
        )
    } else if progress.required > 1 {
        let reason = obstacles::why_ignored(current, user)?;
        format!(
            "The plan has {} of {} approvals. {reason}",
            progress.present, progress.required
        )
    } else {
        obstacles::why_ignored(current, user)?
    };
    Some(format!("{reason}\n{}", ask_to_approve(workspace)))
}

fn ask_to_approve(workspace: &Workspace) -> String {
    format!(
        "Ask that user to run: {}",
        plugin_command("approve", &key(workspace), &[])
    )
}

fn has_approved(workspace: &Workspace, user: &UserInfo) -> bool {
    let approval = workspace.status.iter().flat_map(|status| &status.approval);
    let mut approvers = approval.flat_map(|approval| &approval.approvers);
    approvers.any(|approver| Some(&approver.username) == user.username.as_ref())
}

/// Fails if the user may not create the approval or if it would not count, so that no time is spent on the review.
async fn check_approver(
    client: &Client,
    workspace: &Workspace,
    object: &PlanApproval,
    user: &UserInfo,
    yes: bool,
    printer: &Printer,
) -> anyhow::Result<()> {
    approvals::check_permission(client, object).await?;

    if has_approved(workspace, user) {
        printer.note("Warning: You have already approved this plan, and each user counts once.");
    }

    let approval = workspace.status.iter().flat_map(|status| &status.approval);
    let mut rejections = approval.flat_map(|approval| &approval.rejected_by);
    let has_rejected = rejections.any(|rejection| rejection.username == object.spec.approver);
    if let Some(reason) = obstacles::why_ignored(obstacles::current(workspace), user) {
        // The approval would not count. That is only a warning with `--yes`, which scripts use, or if the approval
        // withdraws the user's own rejection.
        ensure!(yes || has_rejected, "{reason}");
        printer.note(&escape_line(&format!("Warning: {reason}")));
    }
    Ok(())
}

/// Verifies the published diff, shows it and asks for confirmation.
///
/// With `--yes`, the diff is only verified. The user may have reviewed it with an earlier command, and that review is
/// worthless if someone had replaced the diff in the Plan object.
async fn review(
    client: &Client,
    workspace: &Workspace,
    plan: &PlanStatus,
    yes: bool,
    printer: &Printer,
) -> anyhow::Result<()> {
    if yes && plan.diff.is_none() {
        return Ok(());
    }
    let diff = plan::read_diff(client, &workspace.name_any(), plan).await?;
    if yes {
        return Ok(());
    }

    printer.result(&plan::review_text(workspace, &diff));
    plan::print_context(client, workspace, plan, printer).await;
    differences::print(client, workspace, plan, &diff, printer).await;
    confirm(QUESTION, printer)
}

/// Waits until the status mentions the decision, and describes the result.
async fn await_effect(client: &Client, object: &PlanApproval, plan: &PlanStatus) -> anyhow::Result<String> {
    let api: Api<Workspace> = Api::default_namespaced(client.clone());
    for _ in 0..MAX_POLLS {
        tokio::time::sleep(POLL_INTERVAL).await;
        let Some(workspace) = api.get_opt(&object.spec.workspace).await.map_err(api_error)? else {
            return Ok(
                "The Workspace has been deleted. Its events show whether its resources were destroyed."
                    .to_owned(),
            );
        };
        if let Some(effect) = describe_effect(&workspace, object, plan, client.default_namespace())? {
            return Ok(effect);
        }
    }

    Ok(format!(
        "The operator has not processed the decision yet. Check it with: kubectl ashlar explain {} -n {}",
        object.spec.workspace,
        client.default_namespace()
    ))
}

/// Describes what the decision `object` has done to `plan`, or fails if it has no effect. Returns `None` if the Workspace's
/// status does not show that yet.
fn describe_effect(
    workspace: &Workspace,
    object: &PlanApproval,
    plan: &PlanStatus,
    namespace: &str,
) -> anyhow::Result<Option<String>> {
    let Some(status) = &workspace.status else {
        return Ok(None);
    };
    let is_approval = object.spec.decision == ApprovalDecision::Approve;
    let has_started = StatusView::of(workspace).has_apply_started(&plan.digest);
    let state = format!("Workspace status: {}", describe(workspace).replace('\n', " "));

    if let Some(operation) = &plan.operation
        && is_approval
        && has_started
    {
        return Ok(Some(format!(
            "The plan of Operation {0} was approved. See its result with: kubectl get operation {0} -n {namespace}",
            operation.name
        )));
    }

    // Look for the decision among those that the operator has ignored or counted.
    if let Some(approval) = &status.approval {
        let name = object.name_any();
        if let Some(ignored) = approval.ignored.iter().find(|entry| entry.plan_approval == name) {
            bail!("Your approval does not count: {}. {state}", ignored.message);
        }

        let mut decisions = approval.approvers.iter().chain(&approval.rejected_by);
        // Match by user and time, not by the name of the PlanApproval. If the user made two decisions within one
        // second, the status may list only the other PlanApproval.
        let is_own = |user: &&Approver| {
            user.username == object.spec.approver
                && Some(&user.time) == object.metadata.creation_timestamp.as_ref()
        };
        if let Some(own) = decisions.find(is_own) {
            let is_overruled = is_approval && approval.rejected_by.contains(own);
            ensure!(
                !is_overruled,
                "Your approval does not count, because you rejected the plan in the same second. Approve it again."
            );
            return Ok(Some(state));
        }
    }

    if has_started {
        ensure!(
            is_approval,
            "The rejection came too late: the apply has started. To stop it, run `{}`. {state}",
            plugin_command("cancel", &key(workspace), &[])
        );
        return Ok(Some(state));
    }
    if status
        .plan
        .as_ref()
        .is_some_and(|current| current.digest == plan.digest)
    {
        return Ok(None);
    }

    // The plan is gone, so only a rejection can still have an effect.
    if !is_approval {
        // A rejection ends an Operation, and its plan is discarded.
        if let Some(operation) = &plan.operation {
            return Ok(Some(format!(
                "The plan of Operation {} was discarded.",
                operation.name
            )));
        }
        if status
            .unapplied_plans
            .iter()
            .any(|earlier| earlier.digest == plan.digest)
        {
            return Ok(Some(format!("{REPLACED} {state}")));
        }
    }
    bail!("The plan was superseded, so your decision has no effect. {state}")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_user_who_cannot_add_an_approval_learns_who_can() {
        let obstacle = json!({
            "effect": "NeedsApproval", "reason": "ManualApproval", "message": "", "removedBy": "Approver", "remedy": "",
            "approvals": {"present": 1, "required": 2, "excludedUsers": ["alice"]},
        });
        let bob = json!({"username": "bob", "planApproval": "app-1", "time": "2026-01-01T00:00:00Z"});
        let approval = json!({"state": "Pending", "approvers": [bob]});
        let object = json!({
            "metadata": {"name": "app", "namespace": "team", "generation": 1}, "spec": {"source": {}},
            "status": {"observedGeneration": 1, "obstacles": [obstacle], "approval": approval},
        });
        let mut workspace: Workspace = serde_json::from_str(&object.to_string()).unwrap();
        let user = |name: &str| UserInfo {
            username: Some(name.to_owned()),
            ..UserInfo::default()
        };
        for (name, expected) in [
            ("alice", "Another approver who is not an author must approve."),
            ("alice", "The plan has 1 of 2 approvals."),
            ("bob", "only 1 of 2 approvals. Another user must approve."),
        ] {
            let text = refer_to_others(&workspace, &user(name)).unwrap();
            assert!(text.contains(expected), "{text}");
            assert!(text.ends_with("kubectl ashlar approve app -n team"), "{text}");
        }
        assert_eq!(refer_to_others(&workspace, &user("carol")), None);
        workspace.status.as_mut().unwrap().obstacles.clear();
        assert_eq!(refer_to_others(&workspace, &user("bob")), None);
    }
}
