//! `kubectl ashlar dismiss`: ends the holds of rejected previews, with a PlanApproval for each.

use anyhow::{Context, ensure};
use ashlar_api::{ApprovalDecision, Hold, Standing, Workspace, escape_line};
use ashlar_client::approval;
use kube::{Client, ResourceExt};

use super::{
    cluster::{self, POLL_INTERVAL, current_user},
    decide::{MAX_POLLS, ask},
    names,
    selection::parse_number,
};
use crate::ui::Printer;

#[derive(clap::Args)]
pub(super) struct Args {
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

pub(super) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let workspace = cluster::workspace(&client, &args.name).await?;
    let holds = Vec::from_iter(selected(&workspace, args.pull_request));
    ensure!(
        !holds.is_empty(),
        "Workspace {:?} has no hold from a rejected preview{}. Other holds end when you approve a plan.",
        args.name,
        String::from_iter(
            args.pull_request
                .map(|number| format!(" of pull request {number}"))
        )
    );
    let (user, mut objects) = (current_user(&client).await?, Vec::new());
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
        approval::create(&client, &object, true).await?;
        printer.result(&describe(hold));
        objects.push(object);
    }
    let plan = workspace.status.as_ref().and_then(|status| status.plan.as_ref());
    if let Some(plan) = plan.filter(|plan| plan.standing == Standing::Pending) {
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
        let created = approval::create(&client, object, false).await?;
        printer.result(&format!(
            "planapproval.ashlar.dev/{} created\n",
            created.name_any()
        ));
    }
    for _ in 0..MAX_POLLS {
        tokio::time::sleep(POLL_INTERVAL).await;
        let current = cluster::workspace(&client, &args.name).await?;
        let mut remaining = selected(&current, args.pull_request).map(Hold::digest);
        if !remaining.any(|digest| objects.iter().any(|object| object.spec.digest == digest)) {
            printer.note("The changes are no longer held.");
            return Ok(());
        }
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

fn selected(workspace: &Workspace, number: Option<i64>) -> impl Iterator<Item = &Hold> {
    let holds = workspace.status.iter().flat_map(|status| &status.holds);
    let suffix = String::from_iter(number.map(|number| format!("-{number}")));
    holds.filter(move |hold| hold.rejected_previews().any(|(name, _)| name.ends_with(&suffix)))
}

fn describe(hold: &Hold) -> String {
    let requests = Vec::from_iter(hold.rejected_previews().map(|(name, _)| name));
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
