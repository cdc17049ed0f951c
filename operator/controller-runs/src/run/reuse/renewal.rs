//! Decides which runs need new provider processes. Some providers cache what they read, which would hide later drift.
//!
//! A user's request, an infrequent drift check and an apply that has waited all start new processes. So does any other
//! plan whose full refresh counts as such a drift check.

use std::{sync::atomic::Ordering, time::Duration};

use ashlar_controller_model::run::request::{ApplyParams, Cause, History, RunInfo, RunKind};
use jiff::SignedDuration;

use super::retention::is_frequent;
use crate::run::context::{env::pool_tenant, session::RunSession};

/// An apply that starts later than this after its plan has waited, for example for a freeze or in the queue.
const IMMEDIATELY: SignedDuration = SignedDuration::from_secs(5);

/// Whether the run responds to a user's request. The annotation shows that even if the run has another cause, such as an
/// edit or a retry.
pub(in crate::run) fn is_requested(info: &RunInfo, history: &History) -> bool {
    info.annotations.is_new_request(history.handled_request.as_ref())
        || matches!(info.kind, RunKind::Plan(_, Cause::Requested | Cause::Operation))
}

/// If the run needs new processes, makes the existing ones unavailable to it and to the Workspace's later runs.
///
/// `check_interval` is the interval of the Workspace's drift checks, if the run's refresh counts as one.
pub(in crate::run) fn retire_providers(
    session: &RunSession,
    is_requested: bool,
    check_interval: Option<Duration>,
) {
    if is_requested || check_interval.is_some() {
        session.restarts_sidecars.store(true, Ordering::Relaxed);
    }

    let shared = &session.env.shared;
    let workspace = &session.workspace;
    let (Some(pool), None) = (&shared.pool, &session.preview) else {
        return;
    };
    if is_requested || check_interval.is_some_and(|interval| !is_frequent(interval)) {
        pool.retire(&pool_tenant(&workspace.namespace, &workspace.uid));
    }
    if is_requested && let Some(sharing) = &shared.sharing {
        sharing
            .eligibility
            .record_request(&workspace.uid, ashlar_clock::now());
    }
}

/// Gives an apply new processes if it has waited since its plan. The login session of an idle process may have expired
/// meanwhile, and unlike a failed read, a failed change cannot simply be repeated.
pub(in crate::run) fn retire_before_apply(session: &RunSession, params: &ApplyParams) {
    let is_old = |time| ashlar_clock::now().duration_since(time) > IMMEDIATELY;
    let has_waited = params.reviewed || params.planned_at.is_none_or(is_old);
    if has_waited && let Some(pool) = &session.env.shared.pool {
        pool.retire(&pool_tenant(&session.workspace.namespace, &session.workspace.uid));
    }
}
