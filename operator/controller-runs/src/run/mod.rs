//! What a run does. Every executor calls [`execute`].
//!
//! A run works only from its request. It does not read the Workspace, resolve references or evaluate the approval gate.
//!
//! # From an edit to an apply
//!
//! 1. A [`fetch`] downloads the source and its modules, and selects the files that the configuration can use.
//! 2. A [`plan`] runs in a private directory that contains only those files. It stores the encrypted plan with them, and
//!    reports the *plan digest*, which a user approves.
//! 3. An `apply` locks the state and waits. The reconciler reads everything again, and confirms or cancels the run.
//!    Without an answer in two minutes, the run releases the lock.
//! 4. The apply verifies the stored plan against its digest, renews its credentials, records the approval as consumed,
//!    and applies the plan. If the apply writes files, later runs receive them.
//!
//! An Operation that edits the state also takes steps 2 to 4. Its stored plan is the edited state.
//!
//! # Modules
//!
//! | Purpose | Modules |
//! |---|---|
//! | Kinds of runs | `fetch`, `plan`, `apply`, `apply_operation`, `state_ops` |
//! | The context of a run | `context` |
//! | Variables, credentials and files | `inputs` |
//! | What a plan passes on | `stored` |
//! | Safeguards of an apply | `lock`, `output_guard` |
//! | States outside the Secret | `elsewhere`, `backend`, `transfer` |
//! | Scheduling | `queue`, `precedence` |
//! | Reuse of provider processes | `reuse` |
//! | Helpers | `outputs`, `expressions`, `backend_warning` |
//!
//! # Invariants
//!
//! - A state that is unreadable, missing, replaced or relocated is never treated as empty, because its resources would be
//!   created a second time. `lock` abandons a run whose state is not the expected one, and [`elsewhere`] stops a Workspace
//!   whose state is stored in another place.
//! - The *state's replica* is a copy of the state in an external backend. Every write to it is conditional, so that
//!   another tool's version is never overwritten. The hash of the new content is stored first, so that Ashlar later
//!   recognizes the write as its own.
//! - A preview takes no lock, stores no plan that can be applied, and changes no state. Its provider processes are never
//!   reused.
//! - If a Workspace has a ServiceAccount, the objects that the Workspace's author selects are read only with that
//!   account's permissions. The account's credential files exist only during a run.
//! - Only the providers and provisioners of an apply receive the apply identity. Backends and the replica never do.
//! - The operator never writes to a directory that a provider can write to, and follows no link out of one.

mod apply;
mod apply_operation;
mod backend;
mod backend_warning;
pub mod context;
pub mod elsewhere;
mod expressions;
pub mod fetch;
pub mod inputs;
mod lock;
mod output_guard;
mod outputs;
pub mod plan;
pub(crate) mod precedence;
pub mod queue;
pub mod reuse;
mod state_ops;
pub mod stored;
mod transfer;

use std::sync::{Arc, atomic::AtomicBool};

use ashlar_controller_model::{
    reporting::message::with_revision,
    run::{
        request::{RunAction, RunRequest},
        result::{Outcome, RunError, RunResult},
    },
};

use self::context::{env::RunEnv, handle::RunHandle, session::RunSession};

/// Executes a run to its end. `handle` reports progress and receives confirmation and cancellation.
pub(crate) async fn execute(env: RunEnv, request: RunRequest, handle: Arc<RunHandle>) -> RunResult {
    let RunRequest {
        version: _,
        info,
        action,
        settings,
        history,
        timeout,
        review,
    } = request;

    let check = match &action {
        RunAction::Plan(params) => params.check,
        _ => None,
    };
    let is_requested = reuse::renewal::is_requested(&info, &history);
    let session = RunSession {
        restarts_sidecars: AtomicBool::new(info.preview.is_some()),
        env,
        handle,
        workspace: info.workspace,
        settings,
        history,
        timeout,
        review,
        preview: info.preview,
        is_low_priority: info.is_low_priority,
        claims: Default::default(),
    };
    reuse::renewal::retire_providers(&session, is_requested, check.map(|check| check.interval));

    let result = match action {
        RunAction::Fetch(request) => Ok(Box::pin(fetch::run(&session, &request)).await.into()),
        RunAction::Plan(params) => plan::run(&session, *params).await,
        RunAction::Preview(params) => Box::pin(plan::preview::run(&session, &params)).await,
        RunAction::Apply(params) => apply::run(&session, &params).await,
        RunAction::PlanOperation(params) => Box::pin(plan::operation::run(&session, &params)).await,
        RunAction::ApplyOperation(params) => Box::pin(apply_operation::run(&session, &params)).await,
        RunAction::Reencrypt => Box::pin(state_ops::reencrypt(&session)).await,
        RunAction::StoreHolds => Box::pin(state_ops::store_holds(&session)).await,
        RunAction::Replicate { backend, is_current } => {
            Box::pin(transfer::replicate::run(&session, &backend, is_current)).await
        }
        RunAction::Settle { addresses } => Box::pin(state_ops::settle(&session, &addresses)).await,
        RunAction::Finalize {
            delete_state,
            state_exists,
            successor,
        } => {
            let finalize = state_ops::finalize(&session, delete_state, state_exists, successor);
            Ok(Box::pin(finalize).await.into())
        }
    };
    let mut result = result.unwrap_or_else(|error| Err(error).into());

    session.expire_providers(info.kind, check, &result.outcome);
    if result.outcome.is_err() {
        result.completed = session.handle.completed();
        result.is_destroy_prevented = session.handle.is_destroy_prevented();
        result.contradiction = session.handle.contradiction();
    }
    if let Some(revision) = &info.revision
        && let Err(RunError::Failed { message, .. }) | Ok(Outcome::OperationFailed(message)) =
            &mut result.outcome
    {
        *message = with_revision(message, revision);
    }
    result
}
