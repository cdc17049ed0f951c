//! Deletes the PlanApprovals that reject a preview, once their [holds](crate::workspace::observe::holds) have ended. A
//! rejection that remained would begin its hold again.

use ashlar_api::Reason;

use crate::{
    cluster::{decisions::approvals, events::Notice},
    workspace::{context::Context, error::ReconcileError, observe::Observed},
};

/// Publishes an event for each dismissed rejection, and deletes the PlanApprovals of all ended ones.
pub(crate) async fn conclude(context: &Context, observed: &Observed) -> Result<(), ReconcileError> {
    let ended = &observed.ended_rejections;
    for message in &ended.dismissals {
        let notice = Notice::normal(Reason::RejectionDismissed, message);
        context.events.publish(&observed.workspace, notice).await;
    }

    for name in &ended.names {
        let deleted = approvals::delete(&context.cached_client, &observed.reference, name).await;
        deleted.map_err(ReconcileError::api("delete a rejection whose hold has ended"))?;
    }
    Ok(())
}
