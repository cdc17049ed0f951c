//! `kubectl ashlar dismiss`: ends the holds of rejected previews, with a PlanApproval for each.
//!
//! A rejection leaves a *hold* on its changes, so that any later plan with those changes needs approval.
//!
//! A rejection outlasts its Workspace. Without a Workspace, the command dismisses the hold that the rejection would
//! begin in a new one.

use anyhow::{Context, ensure};
use ashlar_api::{
    ApprovalDecision, Hold, PlanApproval, REJECTED_CHANGES, Reason, Workspace, WorkspaceSpec, escape_line,
};
use ashlar_client::approval;
use ashlar_status::StatusView;
use kube::{Api, Client, ResourceExt, api::ListParams};

use super::{
    approvals::{self, MAX_POLLS},
    prompt::ask,
    selection::parse_number,
};
use crate::{
    cluster::{self, POLL_INTERVAL, Scope, api_error, current_user},
    names,
    printer::Printer,
};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Name of the Workspace.
    #[arg(value_parser = names::parse)]
    name: String,
    /// Dismiss only the rejections of this pull request.
    #[arg(long, value_name = "NUMBER", value_parser = parse_number)]
    pull_request: Option<i64>,
    /// Do not ask for confirmation.
    #[arg(short, long)]
    yes: bool,
    /// Reason for the decision, which is recorded with it.
    #[arg(short = 'm', long)]
    comment: Option<String>,
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let api = Api::<Workspace>::default_namespaced(client.clone());
    let found = api.get_opt(&args.name).await.map_err(api_error);
    let (workspace, exists) = match found.context("Failed to read the Workspace")? {
        Some(workspace) => (workspace, true),
        None => (future_workspace(&client, &args.name).await?, false),
    };
    let holds: Vec<_> = selected(&workspace, args.pull_request).collect();
    let origin = args
        .pull_request
        .map(|number| format!(" of pull request {number}"));
    ensure!(
        !holds.is_empty(),
        "Workspace {:?} has no hold from a rejected preview{}. Other holds end when you approve a plan.",
        args.name,
        origin.unwrap_or_default()
    );

    let user = current_user(&client).await?;
    let mut objects = Vec::new();
    for hold in &holds {
        let mut object = approval::new(
            &workspace,
            None,
            &user,
            ApprovalDecision::Approve,
            &hold.digest(),
            None,
        );
        object.spec.comment.clone_from(&args.comment);
        approvals::check_permission(&client, &object).await?;
        printer.result(&describe(hold));
        objects.push(object);
    }

    if let Some(plan) = StatusView::of(&workspace).pending_plan() {
        printer.note(&escape_line(&format!(
            "Warning: A plan is pending ({}). Under an automatic approval policy, it may be applied immediately.",
            plan.summary.text
        )));
    }
    if !args.yes {
        let answer = ask(
            "Do you want to leave these changes to the approval policy again?",
            printer,
        )?;
        let is_confirmed =
            answer.context("Nothing was dismissed, because there is no input. In a script, use --yes.")?;
        ensure!(is_confirmed, "Nothing was dismissed.");
    }

    for object in &objects {
        let created = approvals::create(&client, object).await?;
        printer.result(&format!(
            "planapproval.ashlar.dev/{} created\n",
            created.name_any()
        ));
    }

    if !exists {
        printer.note(
            "Your dismissal is recorded. It counts when a Workspace with this name is created. If that Workspace \
             requires several approvers, they must all dismiss the rejection, unless you rejected the preview.",
        );
        return Ok(());
    }
    if await_release(&client, args, &objects).await? {
        printer.note("The changes are no longer held.");
        return Ok(());
    }
    printer.note(match workspace.spec.approval.require {
        Some(_) => {
            "Your dismissal is recorded. The changes stay held until the user who rejected them, or enough approvers for \
             spec.approval.require, have dismissed them."
        }
        None => "Your dismissal is recorded. The operator counts it when it is running and no plan or apply is in progress.",
    });
    Ok(())
}

/// A Workspace with this name as it would be created, with the holds of the rejections that it would inherit.
async fn future_workspace(client: &Client, name: &str) -> anyhow::Result<Workspace> {
    let params = ListParams::default();
    let decisions = cluster::list_decoded::<PlanApproval>(client, Scope::Namespace, &params).await?;
    let holds: Vec<_> = decisions
        .iter()
        .filter(|decision| decision.spec.workspace == name)
        .filter_map(future_hold)
        .collect();
    ensure!(
        !holds.is_empty(),
        "Workspace {name:?} does not exist in namespace {:?}, and no rejected preview names it.",
        client.default_namespace()
    );

    let mut workspace = Workspace::new(name, WorkspaceSpec::default());
    workspace.status.get_or_insert_default().holds = holds;
    Ok(workspace)
}

/// The hold that the operator begins for a PlanApproval, if that rejects a preview.
fn future_hold(decision: &PlanApproval) -> Option<Hold> {
    let spec = &decision.spec;
    let pull_request = spec
        .pull_request
        .as_ref()
        .filter(|_| spec.decision == ApprovalDecision::Reject)?;
    let changes = decision.annotations().get(REJECTED_CHANGES);
    Some(Hold {
        reason: Reason::ApprovalRejected.as_str().to_owned(),
        user: Some(spec.approver.clone()),
        since: decision.creation_timestamp()?,
        changes: changes
            .and_then(|text| serde_json::from_str(text).ok())
            .unwrap_or_default(),
        earlier_requests: vec![Hold::preview_request(pull_request, &decision.name_any())],
    })
}

/// Waits until the holds that `dismissals` name have ended. Returns whether they have.
async fn await_release(client: &Client, args: &Args, dismissals: &[PlanApproval]) -> anyhow::Result<bool> {
    let is_dismissed = |hold: &Hold| {
        dismissals
            .iter()
            .any(|object| object.spec.digest == hold.digest())
    };
    for _ in 0..MAX_POLLS {
        tokio::time::sleep(POLL_INTERVAL).await;
        let current = cluster::workspace(client, &args.name).await?;
        if !selected(&current, args.pull_request).any(is_dismissed) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The holds of rejected previews, of one pull request or of all.
fn selected(workspace: &Workspace, number: Option<i64>) -> impl Iterator<Item = &Hold> {
    let holds = workspace.status.iter().flat_map(|status| &status.holds);
    // The name of a PullRequest ends in its number.
    let suffix = number.map(|number| format!("-{number}")).unwrap_or_default();
    holds.filter(move |hold| hold.rejected_previews().any(|(name, _)| name.ends_with(&suffix)))
}

fn describe(hold: &Hold) -> String {
    let requests: Vec<_> = hold.rejected_previews().map(|(name, _)| name).collect();
    let user = hold.user.as_deref().unwrap_or("several users");

    let mut lines = vec![format!(
        "Rejected by {user} on PullRequest {}:",
        requests.join(", ")
    )];
    for (action, addresses) in &hold.changes {
        lines.extend(addresses.iter().map(|address| format!("  {action} {address}")));
    }
    lines.iter().map(|line| escape_line(line) + "\n").collect()
}
