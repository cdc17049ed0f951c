//! Obtains approval for a plan: from `--auto-approve`, from `--approve DIGEST`, or at a prompt.
//!
//! Behavior reference: Terraform `internal/backend/local/backend_apply.go`.

use anyhow::bail;
use ashlar_plan::{Mode, Plan};
use ashlar_store::file::DEFAULT;

use crate::{args::ApplyArgs, local::prompt::confirm, ui::Printer};

/// Fails unless the plan is approved. Missing input is never an approval.
pub(crate) fn require(args: &ApplyArgs, plan: &Plan, digest: &str, printer: &Printer) -> anyhow::Result<()> {
    if args.auto_approve {
        return Ok(());
    }
    if let Some(approved) = &args.approve {
        if approved == digest {
            return Ok(());
        }
        bail!(
            "The approved digest does not match this plan.\n  approved: {approved}\n  planned:  \
             {digest}\nReview the plan above, then approve it with --approve {digest}"
        );
    }

    let may_ask = !printer.is_json() && args.run.prompt.is_allowed();
    let answer = if may_ask {
        confirm(&question(plan), printer)
    } else {
        None
    };
    match answer {
        Some(true) => Ok(()),
        Some(false) => bail!("The plan was not approved. No changes were applied."),
        None => bail!(
            "Approval is required, but interactive input is unavailable. Approve the plan above with \
             --approve {digest}, or skip approval with --auto-approve."
        ),
    }
}

/// The question of the approval prompt. Scripts wait for Terraform's wording, so only the question for a refresh-only
/// plan differs from it.
fn question(plan: &Plan) -> String {
    let (question, preposition) = match plan.options.mode {
        Mode::Normal => ("Do you want to perform these actions", "in"),
        Mode::Destroy => ("Do you really want to destroy all resources", "in"),
        Mode::RefreshOnly if plan.options.invoke.is_empty() => ("Record this drift in the state", "of"),
        Mode::RefreshOnly => return "Would you like to invoke the specified actions?".to_owned(),
    };
    match &*plan.options.workspace {
        DEFAULT => format!("{question}?"),
        name => format!("{question} {preposition} workspace {name:?}?"),
    }
}
