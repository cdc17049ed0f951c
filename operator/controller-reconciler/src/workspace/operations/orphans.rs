//! Gives a status to the Operations of a Workspace that does not exist, for which no reconcile runs.

use ashlar_api::{Operation, OperationPhase::Pending, Reason};
use kube::{Resource, ResourceExt};

use super::{
    intake::{abandoned, verify},
    new_status,
    queue::{Transition, phase},
};
use crate::{
    cluster::{
        decisions::operations::{ACCEPTED_BY, set_status},
        events::Notice,
    },
    workspace::context::Context,
};

/// Fails an unfinished Operation that a Workspace had accepted. Any other waits, because tools apply objects in any order.
///
/// `problem` says that the Workspace does not exist. The Operation is verified first, because a status marks it as verified.
pub async fn report_orphaned_operation(
    context: &Context,
    mut operation: Operation,
    problem: &str,
) -> kube::Result<()> {
    let rejection = verify(context, &mut operation)
        .await?
        .filter(|transition| transition.phase != Pending);
    let is_verified = rejection.is_none();

    // Earlier releases did not set the annotation.
    let was_accepted = operation.annotations().contains_key(ACCEPTED_BY)
        || phase(&operation).is_some_and(|phase| phase != Pending);
    let transition = match rejection {
        Some(rejection) => rejection,
        None if was_accepted => abandoned(&operation),
        None => Transition::new(
            Pending,
            format!("{problem} The Operation runs if that Workspace is created. To withdraw it, delete it."),
        ),
    };

    let status = new_status(&operation, transition, None);
    if operation.status.as_ref() == Some(&status) {
        return Ok(());
    }
    set_status(&context.client, &operation, &status).await?;

    if is_verified {
        let notice = Notice::warning(Reason::WorkspaceNotFound, status.message);
        context
            .events
            .publish_once(operation.object_ref(&()), notice)
            .await;
    }
    Ok(())
}
