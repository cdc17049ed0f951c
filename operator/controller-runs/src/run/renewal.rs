//! Decides which runs need new provider processes. Some providers cache what they read, which would hide later drift.

use ashlar_controller_model::request::{Cause, Check, History, RunInfo, RunKind};
use jiff::Timestamp;

use super::{env::pool_tenant, retention::is_frequent, session::RunSession};

/// Whether the run responds to a user's request. Its cause can be another one, such as an edit or a retry.
pub(super) fn is_requested(info: &RunInfo, history: &History) -> bool {
    info.annotations.is_new_request(history.handled_request.as_ref())
        || matches!(info.kind, RunKind::Plan(_, Cause::Requested | Cause::Operation))
}

/// If the run needs new processes, makes the existing ones unavailable to it and to the Workspace's later runs.
pub(super) fn retire_providers(session: &RunSession, is_requested: bool, check: Option<Check>) {
    let (shared, workspace) = (&session.env.shared, &session.workspace);
    let (Some(pool), None) = (&shared.pool, &session.preview) else {
        return;
    };
    if is_requested || check.is_some_and(|check| !is_frequent(check.interval)) {
        pool.retire(&pool_tenant(&workspace.namespace, &workspace.uid));
    }
    if let Some(sharing) = shared.sharing.as_ref().filter(|_| is_requested) {
        sharing
            .eligibility
            .record_request(&workspace.uid, Timestamp::now());
    }
}
