//! Gives a status to each Operation whose Workspace does not exist. No reconcile runs for a missing Workspace, so
//! nothing else would report on these Operations.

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

/// Writes the status of an unfinished Operation. `problem` is the message that its Workspace does not exist.
///
/// If a Workspace accepted the Operation and was then deleted, the Operation fails. Otherwise it stays pending, because
/// a GitOps tool may create an Operation before its Workspace.
///
/// The Operation is verified first. Later code takes any status as proof of verification, and would skip that step.
pub async fn report_orphaned_operation(
    context: &Context,
    mut operation: Operation,
    problem: &str,
) -> kube::Result<()> {
    let rejection = verify(context, &mut operation)
        .await?
        .filter(|transition| transition.phase != Pending);
    let is_verified = rejection.is_none();

    // Earlier releases did not set the annotation, so a phase after `Pending` also shows acceptance.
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
