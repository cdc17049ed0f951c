//! Sorts the verified Operations of a Workspace into those that have a result and those that wait. Pure.
//!
//! An Operation is *verified* if the admission policy has checked it. `intake` examines each new Operation, and gives
//! it its first phase.

use ashlar_api::{
    Mode, Operation,
    OperationPhase::{self, Failed, Running, Skipped, Succeeded},
    OperationType,
};
use ashlar_controller_model::run::{operation::operation_inputs, result::Outcome, run_state::Run};
use ashlar_store::CompletedOperation;
use kube::ResourceExt;

use crate::cluster::decisions::operations::ORIGINAL_UID;

/// The next phase of an Operation, and its message.
#[derive(Clone)]
pub(super) struct Transition {
    pub(super) phase: OperationPhase,
    pub(super) message: String,
}

impl Transition {
    pub(super) fn new(phase: OperationPhase, message: impl Into<String>) -> Self {
        Self {
            phase,
            message: message.into(),
        }
    }
}

/// The accepted Operations that edit the state.
#[derive(Default)]
pub(crate) struct Queue {
    /// The Operations that have a result which their status does not show yet, each with that result.
    pub(super) concluded: Vec<(Operation, Transition)>,
    /// The Operations that have yet to edit the state, in order.
    pub(super) pending: Vec<Operation>,
    /// Whether a user has cancelled the run.
    pub(crate) is_cancelled: bool,
}

impl Queue {
    /// `completed` lists the Operations whose changes the stored state already contains. `is_cancelled` is set if the
    /// Workspace's status records a cancellation.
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
        let is_cancelling = others.iter().any(is_running_cancellation);

        let mut queue = Self {
            is_cancelled: is_cancelled || is_cancelling,
            ..Self::default()
        };
        for operation in edits {
            if let Some(transition) = queue.conclusion(&operation, completed, run, mode) {
                queue.concluded.push((operation, transition));
            } else {
                queue.pending.push(operation);
            }
        }
        queue
    }

    /// The result of an Operation that edits the state, or `None` if the Operation is still pending.
    fn conclusion(
        &self,
        operation: &Operation,
        completed: &[CompletedOperation],
        run: Option<&Run>,
        mode: Mode,
    ) -> Option<Transition> {
        let recorded = completed
            .iter()
            .find(|completed| completed.name == operation.name_any());
        if recorded.is_some_and(|recorded| Some(&recorded.uid) != operation.metadata.uid.as_ref()) {
            let message =
                "An Operation with this name has already changed the state. To repeat it, use another name.";
            return Some(Transition::new(Skipped, message));
        }

        let own_run =
            run.filter(|run| is_for(operation, run.info.inputs_digest.as_deref().unwrap_or_default()));
        let outcome = own_run.and_then(Run::result).map(|result| &result.outcome);
        if recorded.is_some() || matches!(outcome, Some(Ok(Outcome::StateEdited { .. }))) {
            return Some(Transition::new(Succeeded, "The state was updated."));
        }

        let failure = match outcome {
            Some(Ok(Outcome::OperationFailed(message))) => message.as_str(),
            Some(Err(_)) if self.is_cancelled => "A user cancelled its run.",
            _ if mode == Mode::PlanOnly && own_run.is_none() && !operation.spec.ty.copies_state() => {
                "PlanOnly mode does not change the state. Suspend the Workspace, set spec.mode to Manage, and try again."
            }
            _ => return None,
        };
        Some(Transition::new(Failed, failure))
    }

    /// Moves the Operations that restore the state to the front. Call this if the stored state is lost or is not the
    /// expected one, because no other Operation can run until it is restored.
    pub(crate) fn prefer_restore(&mut self) {
        self.pending
            .sort_by_key(|operation| !operation.spec.ty.restores_state());
    }

    /// Whether a `Recover` Operation has just replaced the state.
    pub(crate) fn has_recovered(&self) -> bool {
        self.concluded.iter().any(|(operation, transition)| {
            operation.spec.ty == OperationType::Recover && transition.phase == Succeeded
        })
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

pub(super) fn is_running_cancellation(operation: &Operation) -> bool {
    operation.spec.ty == OperationType::Cancel && phase(operation) == Some(Running)
}

/// Whether the Operation is verified and unfinished, and was not restored from a backup. A restored copy has a new UID,
/// which differs from the one in its annotation.
fn is_accepted(operation: &Operation) -> bool {
    phase(operation).is_some_and(|phase| !phase.is_final())
        && operation.annotations().get(ORIGINAL_UID) == operation.metadata.uid.as_ref()
}

/// Whether a plan or run with this input digest belongs to the Operation.
pub(crate) fn is_for(operation: &Operation, inputs_digest: &str) -> bool {
    inputs_digest.starts_with(&operation_inputs(operation))
}
