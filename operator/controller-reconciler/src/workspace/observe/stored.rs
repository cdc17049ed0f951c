//! Interprets the stored state, and merges it into the status.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{Mode, SETTLED, Standing, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    request::Precondition,
    result::{Outcome, RunError},
    run_state::Run,
    state::{
        api_int, entry_count, has_managed_resources, has_provider_objects, managed_addresses, state_identity,
        state_status,
    },
    state_conflict::{self, Conflict},
    state_record::{self, StateRecord},
    withheld,
};
use ashlar_state::OutputState;
use ashlar_store::{CompletedOperation, Recovered, kube::WorkspaceKeys};
use jiff::Timestamp;
use kube::ResourceExt;

use crate::{
    cluster::dependencies::key_of,
    workspace::{
        observation::ObservedState,
        observe::{continuation, holds::state_edits, protections::describe_differences},
        read::{StoredState, state_keys::StateKeys},
        status::{
            applied,
            state::{merge_state, take_settled},
        },
    },
};

/// The default value means that the state was not read.
#[derive(Default)]
pub(crate) struct Stored {
    pub(crate) state: ObservedState,
    pub(crate) keys: StateKeys,
    /// Empty if the state belongs to another Workspace.
    pub(crate) record: StateRecord,
    pub(crate) completed: Vec<CompletedOperation>,
    pub(crate) outputs: Option<BTreeMap<Arc<str>, OutputState>>,
    /// The outputs that only the Secret may contain, although they are not sensitive.
    pub(crate) withheld_outputs: BTreeSet<String>,
    /// Why the state cannot be used.
    pub(crate) error: Option<String>,
    /// The name of another existing Workspace that owns the state.
    pub(crate) other_owner: Option<String>,
    pub(crate) conflict: Option<Conflict>,
    /// The `ashlar.dev/settled` annotation, if a run must handle it.
    pub(crate) settled: Option<String>,
    /// Whether another tool has changed addresses or IDs in the state.
    pub(crate) is_edited: bool,
    /// Whether the Workspace is about to adopt the state from another tool.
    pub(crate) is_adopting: bool,
    /// Whether the Workspace may update the state's record.
    pub(crate) is_writable: bool,
}

pub(crate) fn merge(
    status: &mut WorkspaceStatus,
    workspace: &Workspace,
    read: Result<Box<StoredState>, String>,
    run: Option<&Run>,
    keys: &WorkspaceKeys,
    now: Timestamp,
) -> Stored {
    let read = match read {
        Ok(read) => *read,
        Err(error) => {
            return Stored {
                error: Some(error),
                ..Stored::default()
            };
        }
    };
    let (spec, stored) = (&workspace.spec, read.stored);
    let owner = read
        .other_owner
        .as_ref()
        .and_then(|owner| owner.metadata.as_ref());
    let mut found = Stored {
        state: ObservedState {
            awaits_move: read.awaits_move,
            // A Workspace that has handed the state over must not wait until its successor has deleted it.
            is_owner_deleted: status.state.is_none()
                && owner.is_some_and(|owner| owner.deletion_timestamp.is_some()),
            ..observe_state(&stored, workspace, status)
        },
        keys: read.keys,
        other_owner: owner.and_then(|owner| owner.name.clone()),
        error: read.other_owner.map(|owner| {
            match owner.spec.and_then(|other| describe_differences(spec, &other)) {
                Some(differences) => format!("{} {differences}", owner.message),
                None => owner.message,
            }
        }),
        ..Stored::default()
    };
    if found.error.is_none() {
        found.record = StateRecord::read(&stored);
        if has_lost_history(status, &stored) {
            found.record.restore(status);
            // Fetch again if the modules were fetched before the state, with its pins, was restored.
            let pins = &found.record.modules;
            status
                .source
                .take_if(|source| !pins.is_empty() && source.modules != *pins);
        }
        // A recovery can change the lineage.
        if is_result_of_latest_operation(status, &stored) {
            status.state = state_status(&read.slot, &stored);
        }
        let key = key_of(workspace);
        found.conflict =
            state_conflict::conflict(&key, status, &state_identity(&stored), workspace.annotations());
    }
    // The status keeps describing the expected state until a conflict is resolved.
    if found.error.is_none() && found.conflict.is_none() {
        // Detect `state push` separately: a Secret that stored only holds already has an owner.
        let is_pushed = stored.begun.is_none()
            && found.record.baseline.former_owners.is_empty()
            && status.last_applied_plan.is_none()
            && status
                .state
                .as_ref()
                .is_none_or(|state| state.resource_count == 0);
        // The state was edited while it had no Workspace.
        let released = found.record.released.as_ref();
        let was_edited = status.state.is_none()
            && released.is_some_and(|version| *version != state_record::version(&stored));
        let generation = workspace.metadata.generation.unwrap_or_default();
        applied::merge_state(status, stored.begun.as_deref(), generation, now);
        continuation::merge_state(status, &stored, keys);
        merge_state(status, spec, &read.slot, &stored, now);
        // The status of an earlier release lists no addresses. Only a run adds them, because an older CRD drops them again.
        if let Some(state) = &mut status.state
            && run.is_some()
            && state.addresses.is_empty()
        {
            (state.addresses, state.omitted_addresses) = managed_addresses(&stored);
        }
        // In a read-only mode, another tool may be managing the state.
        let is_tracked = spec.mode.changes_infrastructure() || !found.state.foreign || released.is_some();
        let is_edited = state_edits::track(status, &stored, keys)
            && !run.is_some_and(|run| may_have_changed_objects(run, &stored));
        found.is_edited = was_edited || (is_edited && is_tracked);
        found.is_adopting = spec.mode != Mode::PlanOnly
            && found.state.has_managed_resources
            && if found.state.foreign {
                stored.owner.is_none()
            } else {
                is_pushed
            };
        found.is_writable = spec.mode != Mode::PlanOnly && !found.state.foreign && !read.awaits_move;
    }
    let annotation = workspace.annotations().get(SETTLED).cloned();
    let recorded = StateRecord::read(&stored).baseline.withheld;
    let withheld = withheld::with_reported(recorded, &status.outputs);
    Stored {
        settled: take_settled(status, workspace.status.as_ref(), annotation),
        withheld_outputs: withheld.into_keys().collect(),
        completed: stored.operations,
        outputs: Some(stored.state.outputs),
        ..found
    }
}

/// Whether the Operation of the latest plan saved this state, and the status does not record that yet.
fn is_result_of_latest_operation(status: &WorkspaceStatus, stored: &Recovered) -> bool {
    status.plan.as_ref().is_some_and(|plan| {
        let operations = plan.operation.as_ref().zip(stored.operations.first());
        operations.is_some_and(|(planned, completed)| planned.name == completed.name)
            && stored.begun.as_ref() == Some(&plan.digest)
            && plan.standing == Standing::Pending
    })
}

/// Whether the state records earlier runs of which the status knows nothing, as after a restore.
fn has_lost_history(status: &WorkspaceStatus, stored: &Recovered) -> bool {
    // An interrupted first apply also leaves `status.state` unset. That does not mean that the status was lost.
    let plan = status.plan.as_ref();
    let is_own_apply = plan.is_some_and(|plan| Some(&plan.digest) == stored.begun.as_ref());
    // Before the first apply, the Secret can only have holds.
    let has_history = stored.record.is_some() && (stored.begun.is_some() || !stored.state.lineage.is_empty());
    has_history && status.state.is_none() && status.spent_plans.is_empty() && !is_own_apply
}

fn observe_state(stored: &Recovered, workspace: &Workspace, status: &WorkspaceStatus) -> ObservedState {
    let foreign = match &stored.owner {
        Some(owner) => Some(&owner.uid) != workspace.metadata.uid.as_ref(),
        // A Secret that was restored with `state push` has no owner annotation.
        None => status.last_applied_plan.is_none() && !stored.state.lineage.is_empty(),
    };
    ObservedState {
        lineage: stored.state.lineage.clone(),
        serial: api_int(stored.state.serial),
        entry_count: entry_count(stored),
        has_managed_resources: has_managed_resources(stored),
        has_provider_objects: has_provider_objects(stored),
        begun_plan: stored.begun.clone(),
        uncertain: stored
            .uncertain
            .iter()
            .map(|intent| intent.subject.to_string())
            .collect(),
        foreign,
        is_owner_deleted: false,
        awaits_move: false,
        needs_reencryption: stored.needs_reencryption,
    }
}

/// Whether the run may have changed addresses or IDs. Even an empty plan can, because it saves its refresh.
fn may_have_changed_objects(run: &Run, stored: &Recovered) -> bool {
    match run.result().map(|result| &result.outcome) {
        None | Some(Err(RunError::LockHeld(_) | RunError::Abandoned)) => false,
        Some(Ok(Outcome::Planned { plan, .. })) => plan.standing != Standing::Pending,
        // An apply can fail or be stopped before it begins.
        Some(_) => matches!(
            &run.info.precondition,
            Some(Precondition::Approved { digest, .. }) if stored.begun.as_ref() == Some(digest)
        ),
    }
}
