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
pub(crate) mod checks;
pub(crate) mod decide;
mod differences;
pub(crate) mod dismiss;
pub(crate) mod explain;
mod holds;
pub(crate) mod plan;
mod plan_request;
pub(crate) mod prompt;
pub(crate) mod pull_request;
pub(crate) mod selection;

use ashlar_api::ApprovalDecision;
use kube::Client;

use crate::printer::Printer;

/// Runs `plan`, for a Workspace's own plan or for the previews of a pull request.
pub(crate) async fn show(client: Client, args: &plan::Args, printer: &Printer) -> anyhow::Result<()> {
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
pub(crate) async fn decide(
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
