//! Deletes the PlanApprovals that reject a preview, once their holds have ended. Otherwise they would begin the holds again.

use ashlar_api::Reason;

use crate::{
    cluster::{decisions::approvals, events::Notice},
    workspace::{context::Context, error::ReconcileError, observe::Observed},
};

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
