//! Decides whether a drift check retains the plan that awaits approval, although the new plan has another digest.
//!
//! `plantimestamp()` and data sources that differ at every read change the digest each time, which would void
//! every approval.
//!
//! `digest::assess` calls these comparisons, and describes the two versions of the digest. `pending` is always the
//! stored plan that awaits approval, and `created` is the new one.

use std::collections::BTreeSet;

use ashlar_addr::Mode;
use ashlar_controller_model::run::{request::PlanParams, result::RunError};
use ashlar_plan::Plan;
use ashlar_state::Object;

use super::further_reads::{FurtherReads, PlanWithFiles};
use crate::run::{
    context::session::RunSession,
    plan::{
        engine::{Created, Variant, create},
        state::PlanState,
    },
    stored::{bound_arguments::BoundDestinations, stored_plan::StoredPlan},
    transfer::backend_check::BackendCheck,
};

/// Whether both plans have the same provider versions, and leave the same drifted attributes unreverted.
///
/// If another writer has changed the state in the module's backend, `pending` must also have been created for that
/// version of the state.
pub(super) fn has_same_settings(
    session: &RunSession,
    pending: &StoredPlan,
    created: &Created,
    backend: &BackendCheck,
) -> bool {
    pending.plan.providers == created.plan.providers
        && pending.notes.preserved == created.preserved
        && backend.is_covered_by(session, pending.notes.binding.as_deref())
}

/// Whether a value that the providers' arguments take from a managed resource has changed since `pending` was created.
///
/// An apply does not read managed resources again, so a credential from one of them is renewed only by storing the
/// new plan.
pub(super) fn has_outdated_provider_inputs(pending: &Plan, created: &Created) -> bool {
    let reads = &created.provenance.provider_reads;
    reads.observe(&pending.prior_state) != reads.observe(&created.plan.prior_state)
}

/// Whether the new plan differs from `pending` only in its time, and in values that differ at every read.
///
/// `bound` has the provider settings that an approval of the new plan would bind, such as hosts and accounts. `further`
/// reads data sources again, to find the values that differ at every read.
pub(super) async fn is_equivalent(
    session: &RunSession,
    pending: &StoredPlan,
    created: &Created,
    bound: &BoundDestinations,
    further: &mut FurtherReads<'_>,
) -> Result<bool, RunError> {
    let (Some(reviewed), Some(written)) = (&pending.notes.destinations, &pending.written) else {
        return Ok(false);
    };
    if reviewed.secrets != bound.secrets
        || bound.has_undetected_change(reviewed)
        || !has_same_changed_objects(&pending.plan, &created.plan)
    {
        return Ok(false);
    }

    // Each attribute that the changes refer to must be the same in both plans, or be one that differs at every read.
    let differences = further.differences(&pending.plan.prior_state);
    if !differences.is_empty() && !differences.is_subset(&further.varying().await?) {
        return Ok(false);
    }

    // The plans are equivalent if they also bind the same provider settings.
    let no_variables = Default::default();
    if reviewed.for_digest(&no_variables) == bound.for_digest(&no_variables) {
        return Ok(true);
    }

    // The settings differ, but perhaps only because a provider's argument uses `plantimestamp()`. Evaluate the
    // arguments as the apply of `pending` would, and compare them with the settings that `pending` binds.
    let subject = PlanWithFiles {
        plan: &pending.plan,
        bundle: &pending.bundle,
        written,
    };
    let reading = further.read(subject, &[]).await?;
    let mut blocks = reading.arguments.iter();
    Ok(blocks.all(|(block, value)| {
        reviewed
            .contradictions(block, value, &[], &session.env.keys)
            .is_empty()
    }))
}

/// Whether the refreshes of both plans found the same values for each object that either plan changes, and found the
/// same objects to be deleted. A refresh-only plan records every managed object, so all of them are compared.
fn has_same_changed_objects(one: &Plan, other: &Plan) -> bool {
    if one.options.mode == ashlar_plan::Mode::RefreshOnly {
        return one.found_same_objects(other, Mode::Managed);
    }
    let attributes = |object: &Object| serde_json::from_slice::<serde_json::Value>(&object.attributes).ok();

    let changes = one
        .changes
        .iter()
        .chain(&other.changes)
        .filter(|change| change.is_effective());
    let managed = changes.filter(|change| change.address.resource.resource.mode == Mode::Managed);
    let objects: BTreeSet<_> = managed.map(|change| (&change.address, change.deposed)).collect();

    one.vanished() == other.vanished()
        && objects.into_iter().all(|(address, deposed)| {
            let found = |plan: &Plan| {
                plan.prior_state
                    .object(address, deposed)
                    .map(|object| attributes(object))
            };
            found(one) == found(other)
        })
}

/// Like [`is_equivalent`], for a pending plan with version 1 of the digest. Such a plan does not record the attributes
/// that it uses, so whole objects are compared.
pub(super) async fn is_equivalent_as_released(
    session: &RunSession,
    state: &PlanState,
    params: &PlanParams,
    pending: &Plan,
    created: &Created,
) -> Result<bool, RunError> {
    let found_same = |other: &Plan, mode| created.plan.found_same_objects(other, mode);
    if !found_same(pending, Mode::Managed) {
        return Ok(false);
    }
    if found_same(pending, Mode::Data) {
        return Ok(true);
    }

    // A data source differs between the plans, so plan once more. If a data source differs again, it is different at
    // every read, and the pending plan remains valid. Otherwise it has really changed.
    let variant = Variant {
        preserved: created.preserved.clone(),
        ..Variant::default()
    };
    let again = Box::pin(create(session, state.slot(), state.stored(), params, variant)).await?;
    Ok(!found_same(&again.plan, Mode::Data))
}
