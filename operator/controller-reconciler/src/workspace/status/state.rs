//! Merges the stored state into the status.

use ashlar_api::{
    PlanKind, Reason, RunPhase, RunStatus, StateVersion, UncertainChange, WorkspaceSpec, WorkspaceStatus,
};
use ashlar_controller_model::{
    changes::addresses::split_addresses,
    reporting::time::status_time,
    run::request::RunSettings,
    states::state::{api_int, has_managed_resources, is_absent, state_status, uncertain_changes},
};
use ashlar_store::{Recovered, kube::Slot};
use jiff::Timestamp;

/// The size limit of `status.spentPlans`.
const MAX_CONSUMED_APPROVALS: usize = 10;
/// The size limit of `status.stateHistory`.
const MAX_STATE_VERSIONS: usize = 20;

/// Copies the state's version, history, last started apply and uncertain changes into the status.
pub(crate) fn merge_state(
    status: &mut WorkspaceStatus,
    spec: &WorkspaceSpec,
    slot: &Slot,
    stored: &Recovered,
    now: Timestamp,
) {
    if let Some(digest) = &stored.begun {
        record_started_apply(status, digest);
    }

    let recorded = status.state.as_ref().map(|state| (&state.lineage, state.serial));
    if recorded != Some((&stored.state.lineage, api_int(stored.state.serial))) {
        status.state = state_status(slot, stored);
    }

    status.state_history = state_history(stored);
    if !stored.needs_reencryption {
        status.state_encryption_key.clone_from(&stored.encryption_key);
    }
    status.run = ended_run(uncertain_changes(stored));

    end_state_elsewhere(status, spec, stored, now);
}

/// The archived versions of the state's current lineage.
fn state_history(stored: &Recovered) -> Vec<StateVersion> {
    stored
        .history
        .iter()
        .filter(|version| version.lineage == stored.state.lineage)
        .filter_map(|version| {
            Some(StateVersion {
                serial: api_int(version.serial),
                resource_count: api_int(version.resource_count),
                archived_at: status_time(version.archived_at.parse().ok()?),
            })
        })
        .take(MAX_STATE_VERSIONS)
        .collect()
}

/// Clears a `StateElsewhere` failure, and makes a plan due, once the state was migrated or the search for another state
/// was disabled.
///
/// That failure means that the Workspace has no state, but another state may track its resources. Other failures end
/// when the input digest changes. Migrating the state or disabling the check leaves that digest unchanged, so this
/// failure must be cleared here.
fn end_state_elsewhere(
    status: &mut WorkspaceStatus,
    spec: &WorkspaceSpec,
    stored: &Recovered,
    now: Timestamp,
) {
    let settings = RunSettings::of(spec);
    let is_searched = settings.check_external_state || (settings.requires_vacancy() && is_absent(stored));
    if is_searched && !has_managed_resources(stored) {
        return;
    }

    let ended = status
        .last_failure
        .take_if(|failure| Reason::parse(&failure.reason) == Some(Reason::StateElsewhere));
    if ended.is_some() {
        status.next_run_at = Some(status_time(now));
    }
}

/// The value of `status.run` when no run is active. The field then exists only to list uncertain changes.
pub(super) fn ended_run(uncertain: Vec<UncertainChange>) -> Option<RunStatus> {
    if uncertain.is_empty() {
        return None;
    }

    Some(RunStatus {
        phase: RunPhase::Ended,
        name: None,
        started_at: None,
        progress: None,
        uncertain,
    })
}

/// Records that the apply of the plan with this digest has started.
///
/// The plan's approval, replacements and action invocations are then used up, even if the apply fails. The status
/// records that too, because the state would forget it if a user restored an older copy.
pub(crate) fn record_started_apply(status: &mut WorkspaceStatus, digest: &String) {
    if let Some(plan) = status.plan.as_ref().filter(|plan| plan.digest == *digest) {
        status.replaced.clone_from(&plan.replaced);
        if !plan.invokes.is_empty() {
            status.invoked.clone_from(&plan.invokes);
        }
        // A first apply that fails or is cancelled can still create objects that a destroy must find.
        if plan.kind == PlanKind::Apply && status.last_applied_plan.is_none() {
            status.fallback_plan = Some(digest.clone());
        }
    }

    consume_approval(status, digest);
}

pub(crate) fn consume_approval(status: &mut WorkspaceStatus, digest: &String) {
    if !status.spent_plans.contains(digest) {
        status.spent_plans.insert(0, digest.clone());
        status.spent_plans.truncate(MAX_CONSUMED_APPROVALS);
    }
}

/// Returns the `ashlar.dev/settled` annotation if a run must handle it, and otherwise marks it as handled.
///
/// The annotation lists the addresses of the uncertain changes that a user has resolved. A run handles it only if it
/// names a change that the `published` status already shows. Otherwise, an old annotation could acknowledge a later
/// interruption.
pub(crate) fn take_settled(
    status: &mut WorkspaceStatus,
    published: Option<&WorkspaceStatus>,
    annotation: Option<String>,
) -> Option<String> {
    if annotation == status.last_handled_settled {
        return None;
    }

    let uncertain = published
        .and_then(|status| status.run.as_ref())
        .map_or(&[][..], |run| &run.uncertain);
    let is_uncertain = |address: &str| uncertain.iter().any(|change| change.address == address);
    let names_uncertain_change = annotation
        .as_ref()
        .is_some_and(|list| split_addresses(list).any(is_uncertain));
    if names_uncertain_change {
        return annotation;
    }

    status.last_handled_settled = annotation;
    None
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PlanStatus, Standing};

    use super::*;
    use crate::workspace::tests::plan;

    #[test]
    fn actions_count_as_invoked_once_their_own_apply_starts() {
        let plan = PlanStatus {
            invokes: vec!["action.a.b".to_owned()],
            ..plan("d", Standing::Pending)
        };
        let mut status = WorkspaceStatus {
            plan: Some(plan),
            ..WorkspaceStatus::default()
        };
        record_started_apply(&mut status, &"other".to_owned());
        assert!(status.invoked.is_empty());
        record_started_apply(&mut status, &"d".to_owned());
        assert_eq!(status.invoked, ["action.a.b"]);
        assert_eq!(status.spent_plans, ["d", "other"]);
    }
}
