//! Sorts the verified Operations of a Workspace into those that have a result and those that wait. Pure.

use ashlar_api::{
    Mode, Operation,
    OperationPhase::{self, Failed, Running, Skipped, Succeeded},
    OperationType,
};
use ashlar_controller_model::{operation::operation_inputs, result::Outcome, run_state::Run};
use ashlar_store::CompletedOperation;
use kube::ResourceExt;

use crate::cluster::operations::ORIGINAL_UID;

/// The next phase of an Operation, and its message.
pub(super) type Step = (OperationPhase, String);

#[derive(Default)]
pub(crate) struct Queue {
    /// The Operations whose status does not show their result yet.
    pub(super) concluded: Vec<(Operation, Step)>,
    /// The Operations that have yet to edit the state, in order.
    pub(super) pending: Vec<Operation>,
    /// Whether a user has cancelled the run.
    pub(crate) is_cancelled: bool,
}

impl Queue {
    /// `completed` is the record in the state. `is_cancelled` is set if the status records a cancellation.
    pub(crate) fn new(
        operations: Vec<Operation>,
        completed: &[CompletedOperation],
        run: Option<&Run>,
        mode: Mode,
        is_cancelled: bool,
    ) -> Self {
        let accepted = operations.into_iter().filter(is_accepted);
        let (edits, others): (Vec<_>, Vec<_>) =
            accepted.partition(|operation| operation.spec.ty.edits_state());
        let mut queue = Self {
            is_cancelled: is_cancelled
                || others.iter().any(|operation| {
                    operation.spec.ty == OperationType::Cancel && phase(operation) == Some(Running)
                }),
            ..Self::default()
        };
        for operation in edits {
            if let Some(step) = queue.conclusion(&operation, completed, run, mode) {
                queue.concluded.push((operation, step));
            } else {
                queue.pending.push(operation);
            }
        }
        queue
    }

    fn conclusion(
        &self,
        operation: &Operation,
        completed: &[CompletedOperation],
        run: Option<&Run>,
        mode: Mode,
    ) -> Option<Step> {
        let own_run =
            run.filter(|run| is_for(operation, run.info.inputs_digest.as_deref().unwrap_or_default()));
        let outcome = own_run.and_then(Run::result).map(|result| &result.outcome);
        let recorded = completed
            .iter()
            .find(|completed| completed.name == operation.name_any());
        Some(match (recorded, outcome) {
        (Some(recorded), _) if Some(&recorded.uid) != operation.metadata.uid.as_ref() => (
            Skipped,
            "An Operation with this name has already changed the state. To repeat it, use another name.".to_owned(),
        ),
        (Some(_), _) | (_, Some(Ok(Outcome::StateEdited { .. }))) => (Succeeded, "The state was updated.".to_owned()),
        (_, Some(Ok(Outcome::OperationFailed(message)))) => (Failed, message.clone()),
        (_, Some(Err(_))) if self.is_cancelled => (Failed, "A user cancelled its run.".to_owned()),
        _ if mode == Mode::PlanOnly && own_run.is_none() && !operation.spec.ty.copies_state() => (
            Failed,
            "PlanOnly mode does not change the state. Suspend the Workspace, set spec.mode to Manage, and try again.".to_owned(),
        ),
        _ => return None,
    })
    }

    /// No other Operation can run while the state conflicts with the expected one.
    pub(crate) fn prefer_restore(&mut self) {
        self.pending
            .sort_by_key(|operation| !operation.spec.ty.restores_state());
    }

    /// Whether a `Recover` Operation has just replaced the state.
    pub(crate) fn has_recovered(&self) -> bool {
        let mut concluded = self.concluded.iter();
        concluded
            .any(|(operation, (phase, _))| operation.spec.ty == OperationType::Recover && *phase == Succeeded)
    }

    pub(crate) fn current(&self) -> Option<&Operation> {
        self.pending.first()
    }
}

pub(super) fn phase(operation: &Operation) -> Option<OperationPhase> {
    operation.status.as_ref().map(|status| status.phase)
}

pub(super) fn is_finished(operation: &Operation) -> bool {
    phase(operation).is_some_and(OperationPhase::is_final)
}

fn is_accepted(operation: &Operation) -> bool {
    phase(operation).is_some_and(|phase| !phase.is_final())
        && operation.annotations().get(ORIGINAL_UID) == operation.metadata.uid.as_ref()
}

/// Whether a plan or run with this input digest belongs to the Operation.
pub(crate) fn is_for(operation: &Operation, inputs_digest: &str) -> bool {
    inputs_digest.starts_with(&operation_inputs(operation))
}
