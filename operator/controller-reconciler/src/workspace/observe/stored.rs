//! Interprets the stored state, and merges it into the status.
//!
//! A state that is unreadable, missing or replaced is never treated as empty. The state's *record* is stored with it,
//! and has the facts that must outlive the Workspace, such as holds and module pins.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{Mode, SETTLED, Standing, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    run::{
        request::Precondition,
        result::{Outcome, RunError},
        run_state::Run,
    },
    states::{
        state::{
            api_int, entry_count, has_managed_resources, has_provider_objects, managed_addresses,
            state_identity, state_status,
        },
        state_conflict::{self, Conflict},
        state_record::{self, StateRecord},
        withheld,
    },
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

/// What the stored state shows. The default value means that the state was not read.
#[derive(Default)]
pub(crate) struct Stored {
    pub(crate) state: ObservedState,
    pub(crate) keys: StateKeys,
    /// The state's record. It is empty if the state belongs to another Workspace.
    pub(crate) record: StateRecord,
    /// The Operations that have edited the state.
    pub(crate) completed: Vec<CompletedOperation>,
    pub(crate) outputs: Option<BTreeMap<Arc<str>, OutputState>>,
    /// The outputs that only the Secret may contain, although they are not sensitive.
    pub(crate) withheld_outputs: BTreeSet<String>,
    /// Why the state cannot be used.
    pub(crate) error: Option<String>,
    /// The name of another existing Workspace that owns the state.
    pub(crate) other_owner: Option<String>,
    /// Set if the stored state is neither the state that the status describes nor a later version of it.
    pub(crate) conflict: Option<Conflict>,
    /// The `ashlar.dev/settled` annotation, if a run must handle it. It lists the changes with an unknown outcome that
    /// a user has resolved.
    pub(crate) settled: Option<String>,
    /// Whether another tool has changed addresses or IDs in the state.
    pub(crate) is_edited: bool,
    /// Whether the Workspace is about to adopt the state from another tool.
    pub(crate) is_adopting: bool,
    /// Whether the Workspace may update the state's record.
    pub(crate) is_writable: bool,
}

/// Merges the state that was `read` into the status, unless another Workspace owns it or it conflicts with the status.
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

    let stored = &read.stored;
    let mut found = Stored {
        state: observe_state(&read, workspace, status),
        ..Stored::default()
    };

    if let Some(owner) = &read.other_owner {
        found.other_owner = owner.metadata.as_ref().and_then(|owner| owner.name.clone());
        let differences = owner
            .spec
            .as_ref()
            .and_then(|other| describe_differences(&workspace.spec, other));
        found.error = Some(match differences {
            Some(differences) => format!("{} {differences}", owner.message),
            None => owner.message.clone(),
        });
    } else {
        found.record = StateRecord::read(stored);
        catch_up(status, &read, &found.record);

        let key = key_of(workspace);
        found.conflict =
            state_conflict::conflict(&key, status, &state_identity(stored), workspace.annotations());
        // The status keeps describing the expected state until a conflict is resolved.
        if found.conflict.is_none() {
            merge_expected_state(status, &mut found, workspace, &read, run, keys, now);
        }
    }

    let annotation = workspace.annotations().get(SETTLED).cloned();
    let recorded = StateRecord::read(stored).baseline.withheld;
    let withheld = withheld::with_reported(recorded, &status.outputs);
    Stored {
        keys: read.keys,
        settled: take_settled(status, workspace.status.as_ref(), annotation),
        withheld_outputs: withheld.into_keys().collect(),
        completed: read.stored.operations,
        outputs: Some(read.stored.state.outputs),
        ..found
    }
}

/// Updates a status that is known to lag behind the state, so that the difference does not look like a
/// conflict.
fn catch_up(status: &mut WorkspaceStatus, read: &StoredState, record: &StateRecord) {
    if has_lost_history(status, &read.stored) {
        record.restore(status);
        // The modules may have been fetched before the state was restored. If they differ from the state's pins, clear
        // the source so that it is fetched again.
        let pins = &record.modules;
        status
            .source
            .take_if(|source| !pins.is_empty() && source.modules != *pins);
    }

    // An Operation that recovers the state can change its lineage, which would otherwise look like a conflict.
    if is_result_of_latest_operation(status, &read.stored) {
        status.state = state_status(&read.slot, &read.stored);
    }
}

/// Merges a state without a conflict or another owner into the status, and notes in `found` whether another
/// tool has written it.
fn merge_expected_state(
    status: &mut WorkspaceStatus,
    found: &mut Stored,
    workspace: &Workspace,
    read: &StoredState,
    run: Option<&Run>,
    keys: &WorkspaceKeys,
    now: Timestamp,
) {
    let spec = &workspace.spec;
    let stored = &read.stored;

    // `is_pushed` and `was_edited_without_workspace` need the status as it was before the merge. `released` is the
    // version that the state had when its last Workspace was deleted.
    let is_pushed = is_pushed(status, stored, &found.record);
    let released = found.record.released.as_ref();
    let was_edited_without_workspace =
        status.state.is_none() && released.is_some_and(|version| *version != state_record::version(stored));

    let generation = workspace.metadata.generation.unwrap_or_default();
    applied::merge_state(status, stored.begun.as_deref(), generation, now);
    continuation::merge_state(status, stored, keys);
    merge_state(status, spec, &read.slot, stored, now);

    // A status that an earlier release wrote lists no addresses. Add them only while there is a run. An older CRD
    // prunes the field, so adding them in every reconcile would cause a status write each time.
    if let Some(state) = &mut status.state
        && run.is_some()
        && state.addresses.is_empty()
    {
        let (addresses, omitted) = managed_addresses(stored);
        state.addresses = addresses;
        state.omitted_addresses = omitted;
    }

    // A state is *foreign* if this Workspace has not taken ownership of it. In a read-only mode, another tool may be
    // managing such a state, so its edits are ignored unless a deleted Workspace has released it.
    let is_tracked = spec.mode.changes_infrastructure() || !found.state.foreign || released.is_some();
    let has_other_objects = state_edits::track(status, stored, keys);
    let is_edited = has_other_objects && !run.is_some_and(|run| may_have_changed_objects(run, stored));
    found.is_edited = was_edited_without_workspace || (is_edited && is_tracked);

    let may_write = spec.mode != Mode::PlanOnly;
    let is_from_other_tool = if found.state.foreign {
        stored.owner.is_none()
    } else {
        is_pushed
    };
    found.is_adopting = may_write && found.state.has_managed_resources && is_from_other_tool;
    found.is_writable = may_write && !found.state.foreign && !read.awaits_move;
}

/// Whether no Workspace has ever applied a plan to the state, so that any resources in it came from `state push`.
///
/// A pushed state usually has no owner, but that is no reliable sign: if the Secret existed only to store holds, it
/// already has an owner.
fn is_pushed(status: &WorkspaceStatus, stored: &Recovered, record: &StateRecord) -> bool {
    let was_empty = status
        .state
        .as_ref()
        .is_none_or(|state| state.resource_count == 0);
    let was_never_applied = stored.begun.is_none() && status.last_applied_plan.is_none();
    was_empty && was_never_applied && record.baseline.former_owners.is_empty()
}

/// Whether the Operation of the latest plan saved this state, and the status does not record that yet.
fn is_result_of_latest_operation(status: &WorkspaceStatus, stored: &Recovered) -> bool {
    let Some(plan) = &status.plan else {
        return false;
    };
    let (Some(planned), Some(completed)) = (&plan.operation, stored.operations.first()) else {
        return false;
    };

    planned.name == completed.name
        && stored.begun.as_ref() == Some(&plan.digest)
        && plan.standing == Standing::Pending
}

/// Whether the state records earlier runs of which the status knows nothing, as after a restore.
fn has_lost_history(status: &WorkspaceStatus, stored: &Recovered) -> bool {
    // An interrupted first apply also leaves `status.state` unset. That does not mean that the status was
    // lost.
    let plan = status.plan.as_ref();
    let is_own_apply = plan.is_some_and(|plan| Some(&plan.digest) == stored.begun.as_ref());
    // A record alone is no sign of earlier runs, because the Secret can store holds before the first apply.
    let has_history = stored.record.is_some() && (stored.begun.is_some() || !stored.state.lineage.is_empty());

    has_history && status.state.is_none() && status.spent_plans.is_empty() && !is_own_apply
}

fn observe_state(read: &StoredState, workspace: &Workspace, status: &WorkspaceStatus) -> ObservedState {
    let stored = &read.stored;
    let foreign = match &stored.owner {
        Some(owner) => Some(&owner.uid) != workspace.metadata.uid.as_ref(),
        // A Secret that was restored with `state push` has no owner annotation.
        None => status.last_applied_plan.is_none() && !stored.state.lineage.is_empty(),
    };

    // The deletion of the state's owner matters only to a Workspace that has never had the state, and may receive it. A
    // Workspace that has already handed the state to a successor must not wait for the deletion of that successor.
    let other_owner = read
        .other_owner
        .as_ref()
        .and_then(|owner| owner.metadata.as_ref());
    let is_owner_deleted =
        status.state.is_none() && other_owner.is_some_and(|owner| owner.deletion_timestamp.is_some());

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
        unconfirmed: unconfirmed_updates(stored),
        foreign,
        is_owner_deleted,
        awaits_move: read.awaits_move,
        needs_reencryption: stored.needs_reencryption,
    }
}

fn unconfirmed_updates(stored: &Recovered) -> Vec<String> {
    let mut addresses = Vec::new();
    for (resource, state) in &stored.state.resources {
        for (key, instance) in &state.instances {
            if instance
                .current
                .as_ref()
                .is_some_and(|object| object.has_unconfirmed_update())
            {
                addresses.push(resource.instance(key.clone()).to_string());
            }
        }
    }
    addresses
}

/// Whether the run may have changed addresses or IDs in the state. Even a plan without changes can do so, because it
/// saves the refreshed state.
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
