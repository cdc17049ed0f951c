//! Looks for the state of a Workspace that was restored, renamed or recreated without it.
//!
//! Such a Workspace starts with an empty state, and would create its resources a second time. This module only collects
//! the evidence for the run request. The run decides whether the evidence stops the plan.
//!
//! There are three kinds of evidence, which `find` tries in this order:
//!
//! - Another state Secret in the namespace has the Workspace's name as its suffix, or as the name of its last owner.
//! - A state that no Workspace manages has the same *origin*, which means the same source and variables. The Workspace
//!   would therefore create the objects that this state already tracks.
//! - The Workspace has the annotation [`HAS_STATE`], which the operator sets once a state has real objects.

use ashlar_api::{DeletionPolicy, HAS_STATE, Reason};
use ashlar_controller_model::{
    run::request::{Elsewhere, RunSettings},
    states::{
        origin,
        state::{adoption, has_provider_objects},
        state_record::StateRecord,
    },
};
use ashlar_controller_runs::run::elsewhere::{OwnState, StateEvidence};
use ashlar_ownership::state_users::StateUsers;
use ashlar_store::kube::{StateEntry, peek};

use crate::{
    cluster::{events::Notice, requests::api_errors::failed_to, states::list_states},
    workspace::{context::Context, observe::Observed},
};

/// Looks for evidence of another state, unless the Workspace already has resources or has applied a plan.
pub(crate) async fn find(context: &Context, observed: &Observed) -> Result<Option<Elsewhere>, String> {
    let Observed {
        workspace,
        reference,
        observation,
        ..
    } = observed;

    let own = if observation.state.has_managed_resources {
        OwnState::WithResources
    } else {
        OwnState::WithoutResources
    };
    let has_applied = observed.status.last_applied_plan.is_some();
    let is_relevant = StateEvidence::Cluster.counts(&RunSettings::of(&workspace.spec), own, has_applied);
    if !is_relevant || observation.deleting {
        return Ok(None);
    }
    let Ok(slot) = reference.slot() else {
        return Ok(None);
    };

    let mut states = list_states(&context.client, &reference.namespace).await?;

    // If the user has set the suffix of the state Secret, the user has chosen a state. Another state for the same name
    // is then not evidence.
    let related = states
        .iter()
        .find(|state| state.is_related(&slot, &reference.name));
    if let Some(state) = related.filter(|_| reference.secret_suffix.is_none()) {
        return Ok(Some(Elsewhere {
            text: format!(
                "Secret {} holds a state for this name. {}",
                state.slot.secret(),
                adoption(state.slot.suffix())
            ),
            is_of_provider_objects: false,
        }));
    }

    // The remaining candidates are the namespace's other states, including those that were moved to the operator's namespace.
    states.retain(|state| state.moved_from.is_none() && state.slot.secret() != slot.secret());
    if context.options.protects_namespaces {
        // Only the states that were moved from this namespace count. The others belong to other tenants. Here,
        // `origin()` is a state's former namespace.
        let mut moved = list_states(&context.client, &context.options.operator_namespace).await?;
        moved.retain(|state| state.moved_from.is_some() && state.origin() == reference.namespace);
        states.extend(moved);
    }

    // A candidate must have the same origin: the same source and variables.
    let own_origin = origin::of(&workspace.spec);
    let own_secret = (reference.namespace.clone(), slot.secret());
    states.retain(|state| match StateRecord::parse(state.record.as_deref()).origin {
        Some(origin) => origin == own_origin,
        // A state from an earlier release has no recorded origin. It counts if it was moved from the Secret that this
        // Workspace would use.
        None => state.moved_from.as_ref() == Some(&own_secret),
    });

    let text = match first_abandoned(context, &reference.namespace, states).await? {
        Some(state) => {
            let secret = format!("{}/{}", state.slot.namespace(), state.slot.secret());
            format!(
                "the retained state in Secret {secret} has the same source and variables. To adopt it, run `{}`",
                reference.command("state adopt", &["--from", &secret])
            )
        }
        None if origin::has_own_marker(workspace) => format!(
            "its annotation {HAS_STATE} shows that it had one. Restore Secret {} and the other Secrets of the state from the backup",
            slot.secret()
        ),
        None => return Ok(None),
    };
    Ok(Some(Elsewhere {
        text,
        is_of_provider_objects: true,
    }))
}

/// The event for a deletion that destroyed nothing, because the Workspace was restored without its state.
pub(crate) fn deletion_notice(observed: &Observed) -> Option<Notice> {
    let Observed {
        observation, status, ..
    } = observed;
    let lacks_state = observation.is_state_empty() && status.state.is_none() && status.spent_plans.is_empty();
    let destroys = observation.deletion_policy == DeletionPolicy::Destroy;
    if !(destroys && lacks_state && origin::has_own_marker(&observed.workspace)) {
        return None;
    }

    let message = format!(
        "Nothing was destroyed despite deletionPolicy Destroy, because the Workspace has no state. Its annotation {HAS_STATE} \
         shows that it had one, so its resources may still exist."
    );
    Some(Notice::warning(Reason::ResourcesRetained, message))
}

/// The first state that has objects, and that no Workspace manages any longer.
async fn first_abandoned(
    context: &Context,
    namespace: &str,
    states: Vec<StateEntry>,
) -> Result<Option<StateEntry>, String> {
    if states.is_empty() {
        return Ok(None);
    }

    let mut users = StateUsers::default();
    let loaded = users.load(&context.client, namespace).await;
    loaded.map_err(failed_to("list the Workspaces"))?;

    for state in states {
        if users.is_managed(&state.slot) {
            continue;
        }

        // A state that cannot be read may have objects.
        let stored = peek(&context.client, &state.slot).await;
        if stored.map_or(true, |stored| has_provider_objects(&stored)) {
            return Ok(Some(state));
        }
    }
    Ok(None)
}
