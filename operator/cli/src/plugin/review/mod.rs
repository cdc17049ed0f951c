//! The commands that show a plan and its obstacles, and that approve or reject it.
//!
//! | Module | Purpose |
//! |---|---|
//! | `plan`, `plan_request` | `plan`, and whether to wait for a plan that was requested |
//! | `explain`, `holds` | `explain`: the obstacles and the holds |
//! | `decide`, `dismiss` | `approve` and `reject`, and `dismiss` |
//! | `pull_request` | `plan`, `approve` and `reject` with `--pull-request` |
//! | `checks`, `differences` | What follows a diff: the results of checks, and the differences from an approved preview |
//! | `selection`, `prompt`, `approvals` | The shared arguments, the confirmation, and creating PlanApprovals |

mod approvals;
pub(super) mod checks;
pub(super) mod decide;
mod differences;
pub(super) mod dismiss;
pub(super) mod explain;
mod holds;
pub(super) mod plan;
mod plan_request;
pub(super) mod prompt;
pub(super) mod pull_request;
pub(super) mod selection;

use ashlar_api::ApprovalDecision;
use kube::Client;

use crate::ui::Printer;

/// Runs `plan`, for a Workspace's own plan or for the previews of a pull request.
pub(super) async fn show(client: Client, args: &plan::Args, printer: &Printer) -> anyhow::Result<()> {
    anyhow::ensure!(
        args.output != plan::Format::Markdown,
        "-o markdown needs --source-dir or -f."
    );
    match args.selection.pull_request {
        Some(number) => pull_request::plan::run(client, number, args, printer).await,
        None => plan::run(client, args, printer).await,
    }
}

/// Runs `approve` or `reject`, for a Workspace's own plan or for the previews of a pull request.
pub(super) async fn decide(
    client: Client,
    decision: ApprovalDecision,
    args: &decide::Args,
    printer: &Printer,
) -> anyhow::Result<()> {
    match args.selection.pull_request {
        Some(number) => pull_request::decide::run(client, number, decision, args, printer).await,
        None => decide::run(client, decision, args, printer).await,
    }
}
