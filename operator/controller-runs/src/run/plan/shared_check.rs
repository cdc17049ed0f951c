//! The first attempt of a periodic drift check, which uses provider processes that are shared with other Workspaces.
//!
//! A shared process has seen other Workspaces' data, and lacks this Workspace's files. The attempt therefore reports
//! only whether everything is unchanged. Its plan, diagnostics and refreshed state are discarded. If the attempt finds
//! a change or fails, the drift check plans again with the Workspace's own, *private* processes.

use std::time::Duration;

use ashlar_addr::Mode;
use ashlar_controller_model::run::request::PlanParams;
use ashlar_plan::{CheckStatus, Plan};

use super::{
    engine::{Variant, create},
    state::PlanState,
};
use crate::run::{
    context::{hooks::Preserved, session::RunSession},
    reuse::{
        retention,
        sharing::{Identity, Resources},
    },
};

/// Another Workspace can make a shared process hang, so the attempt has its own time limit.
const MAX_ATTEMPT: Duration = Duration::from_secs(600);

/// Returns false if anything has changed, if the attempt fails, or if the check may not share processes.
pub(super) async fn finds_no_change(session: &RunSession, state: &PlanState, params: &PlanParams) -> bool {
    let resources = &session.env.shared;
    let uid = &session.workspace.uid;
    let (Some(sharing), Some(check), Ok(inputs)) = (&resources.sharing, params.check, params.inputs.get())
    else {
        return false;
    };
    let is_eligible = check.may_share && !state.holds_lock() && inputs.sidecars.is_empty();
    if !is_eligible
        || !sharing
            .eligibility
            .allows_attempt(uid, check, ashlar_clock::now())
    {
        return false;
    }

    // Workspaces whose providers act with the same identity form a *group*. Only the members of a group share
    // processes.
    let identity = Identity {
        namespace: &session.workspace.namespace,
        account: session.settings.service_account.as_ref(),
        dialect: session.settings.dialect,
        inputs,
    };
    let files = Resources {
        client: session.client(),
        credentials: &resources.credentials,
        workdirs: &resources.workdirs,
    };
    let earliest_start = sharing.eligibility.earliest_start(uid, check);
    let Some(membership) = sharing.join(files, &identity, earliest_start).await else {
        return false;
    };

    let tenant = membership.group.name.clone();
    let variant = Variant {
        preserved: Preserved::always(&session.settings.ignored_drift),
        shared: Some(membership),
        ..Variant::default()
    };
    let attempt = Box::pin(create(session, state.slot(), state.stored(), params, variant));
    let created = tokio::time::timeout(MAX_ATTEMPT.min(session.timeout / 2), attempt).await;
    if let Some(pool) = &resources.pool {
        pool.expire_after(&tenant, retention::of_shared(check.interval));
    }

    let is_unchanged = match created {
        Ok(Ok(created)) => is_unchanged(created.plan),
        Ok(Err(_)) | Err(_) => false,
    };
    sharing.eligibility.record_attempt(uid, is_unchanged);
    session
        .handle
        .measure(|measured| measured.shared_check = Some(is_unchanged));
    is_unchanged
}

/// Records a plan with private processes, which affects whether later checks may share.
pub(super) fn record_private_plan(session: &RunSession, plan: &Plan) {
    if let Some(sharing) = &session.env.shared.sharing {
        let uid = &session.workspace.uid;
        sharing
            .eligibility
            .record_private_plan(uid, conditions_pass(plan), ashlar_clock::now());
    }
}

/// Whether none of the plan's conditions has failed. A failure in a `check` block, or in its data source, is only a
/// warning, so a successful plan can still have one.
fn conditions_pass(plan: &Plan) -> bool {
    let mut checks = plan.checks.values();
    checks.all(|check| !matches!(check.status, CheckStatus::Fail | CheckStatus::Error))
}

/// Whether a plan shows that nothing has changed: it has no changes, drift or failing conditions, and nothing to save.
///
/// A difference in a data source alone does not count. Every plan reads the data sources again, and many of them return
/// the current session or time.
fn is_unchanged(mut plan: Plan) -> bool {
    if plan.wants_approval() || !plan.is_complete() || !plan.drift.is_empty() || !conditions_pass(&plan) {
        return false;
    }

    for state in [&mut plan.previous_state, &mut plan.prior_state] {
        state
            .resources
            .retain(|address, _| address.resource.mode == Mode::Managed);
    }
    plan.state_to_save().is_none()
}
