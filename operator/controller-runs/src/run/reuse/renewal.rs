//! Decides which runs need new provider processes. Some providers cache what they read, which would hide later drift.
//!
//! These runs start new processes:
//!
//! - a run that a user requested
//! - a drift check, unless its interval is short enough for `is_frequent`
//! - any other plan whose full refresh takes the place of such a drift check
//! - an apply that did not start immediately after its plan
//!
//! Sidecars, the providers that run in containers of their own, are restarted for every drift check.

use std::{sync::atomic::Ordering, time::Duration};

use ashlar_controller_model::run::request::{ApplyParams, Cause, History, RunInfo, RunKind};
use jiff::SignedDuration;

use super::retention::is_frequent;
use crate::run::context::{env::pool_tenant, session::RunSession};

/// The longest time between a plan and its apply that still counts as immediate. A longer time means that the apply has
/// waited, for example for a freeze or in the queue.
const IMMEDIATELY: SignedDuration = SignedDuration::from_secs(5);

/// Whether the run responds to a user's request. A new value of the request annotation counts even if the run's
/// recorded cause is something else, such as an edit or a retry.
pub(in crate::run) fn is_requested(info: &RunInfo, history: &History) -> bool {
    info.annotations.is_new_request(history.handled_request.as_ref())
        || matches!(info.kind, RunKind::Plan(_, Cause::Requested | Cause::Operation))
}

/// If the run needs new processes, makes the existing ones unavailable to it and to the Workspace's later runs.
///
/// `check_interval` is the interval of the Workspace's drift checks. It is `None` unless the run is a drift check or
/// takes the place of one.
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
    // Processes that several Workspaces share are not retired. This Workspace's later drift checks instead avoid those
    // that started before the request.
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
