//! Creates the PlanApprovals of `approve`, `reject` and `dismiss`.

use ashlar_api::PlanApproval;
use ashlar_client::approval;
use kube::Client;

/// How often a command reads the Workspace to see the effect of a decision.
pub(super) const MAX_POLLS: usize = 40;

/// Fails if the user may not create the object. Nothing is stored.
pub(super) async fn check_permission(client: &Client, object: &PlanApproval) -> anyhow::Result<()> {
    let dry_run = true;
    approval::create(client, object, dry_run).await.map(drop)
}

pub(super) async fn create(client: &Client, object: &PlanApproval) -> anyhow::Result<PlanApproval> {
    let dry_run = false;
    approval::create(client, object, dry_run).await
}
