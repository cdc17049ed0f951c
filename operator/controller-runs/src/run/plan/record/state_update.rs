//! Updates the state after a plan: writes the record, resolves uncertain changes and saves refreshed values.
//!
//! The *record* is the operator's own data that is stored with the state. It includes the *provider pins*, which are
//! the selected provider versions, and the *baseline*, with which later plans compare their drift and inputs. A plan's
//! *findings* are the parts of the baseline that are stored even if the plan is never applied. A change is *uncertain*
//! if an interrupted apply left its outcome unknown.
//!
//! None of these writes needs approval, and no resource leaves the state.

use std::collections::BTreeSet;

use ashlar_controller_model::states::{baseline::Baseline, state_record::StateRecord};
use ashlar_diag::Diags;
use ashlar_plan::Plan;
use ashlar_port::{RunStore, Subject};
use ashlar_state::outcome_from_state;
use ashlar_store::Recovered;

use super::findings;
use crate::run::{
    context::session::RunSession,
    lock::LockedState,
    plan::{explain::Explained, summary::provider_versions},
    state_ops::resolve_intents,
    transfer::backend_check::BackendCheck,
};

/// Whether recording the plan writes the state or prunes earlier plans.
pub(crate) fn needs_lock(session: &RunSession, stored: &Recovered, explained: &Explained) -> bool {
    let plan = &explained.created.plan;
    if plan.wants_approval() {
        // A plan with changes needs the lock, unless the Workspace has neither a state nor earlier plans to prune.
        return !session.history.is_empty || !stored.state.lineage.is_empty();
    }
    if !session.settings.mode.changes_infrastructure() {
        return !session.history.is_read_only && amended_record(session, stored, explained).is_some();
    }

    let is_owned = matches!(&stored.owner, Some(owner) if owner.uid == session.workspace.uid);
    let is_record_current = stored.state.lineage.is_empty()
        || (is_owned && stored.record == Some(new_record(session, plan, &explained.baseline)));
    !is_record_current || plan.state_to_save().is_some()
}

/// Writes what the plan has learned to the locked state.
pub(crate) async fn update_state(
    session: &RunSession,
    locked: &mut LockedState,
    explained: &Explained,
    backend: &BackendCheck,
) -> Result<(), Diags> {
    let plan = &explained.created.plan;
    let journal_records = if explained.created.refreshes_all {
        resolve_refreshed(locked, plan).await?
    } else {
        0
    };
    // Record a harmless version of the state in the module's backend. Otherwise, that version would look like another
    // writer's once the Workspace's state changes.
    if backend.is_unrecorded() {
        let is_approved = false;
        backend.accept(&locked.store, is_approved).await?;
    }

    let amended = amended_record(session, &locked.stored, explained);
    if !session.settings.mode.changes_infrastructure() {
        return match amended {
            Some(record) => locked.store.replace_record(record).await,
            None => Ok(()),
        };
    }

    // An empty plan replaces the record. A pending plan only adds its findings, because its provider pins are recorded
    // when its apply begins. If the state has no record yet, as in storage format 1, a pending plan creates one with
    // its pins and findings.
    if !plan.wants_approval() {
        let record = new_record(session, plan, &explained.baseline);
        locked.store.set_record(record);
    } else if locked.stored.record.is_none() {
        let mut baseline = Baseline::default();
        findings::add(&mut baseline, explained);
        locked.store.set_record(new_record(session, plan, &baseline));
    } else if let Some(record) = amended {
        locked.store.set_record(record);
    }

    // The first Workspace that plans to manage a state owns it until that Workspace is deleted.
    locked.store.claim().await?;

    // Like `terraform apply` without changes, store the refreshed attributes and data sources.
    if !plan.wants_approval()
        && let Some(state) = plan.state_to_save()
    {
        let bytes = ashlar_state::write(&state, plan.options.dialect.version())?;
        locked.store.save(bytes, journal_records).await?;
        locked.stored.state = state;
    }
    Ok(())
}

/// The encoded record with the provider pins of `plan`, and with `baseline`.
fn new_record(session: &RunSession, plan: &Plan, baseline: &Baseline) -> String {
    let mut record = session.history.record.clone();
    record.providers = provider_versions(plan);
    record.baseline = baseline.clone();
    record.encode()
}

/// The stored record with the plan's findings added, for a plan that does not replace the whole record. `None` if there
/// is no record, or if it would not change.
fn amended_record(session: &RunSession, stored: &Recovered, explained: &Explained) -> Option<String> {
    let earlier = StateRecord::parse(Some(stored.record.as_deref()?));

    let mut record = earlier.clone();
    findings::add(&mut record.baseline, explained);
    if let Some(owner) = session.former_owner(stored) {
        record
            .baseline
            .add_former_owner(&session.workspace.namespace, owner);
    }

    (record != earlier).then(|| record.encode())
}

/// Resolves the uncertain changes of objects that the plan has refreshed, and returns their number.
async fn resolve_refreshed(locked: &mut LockedState, plan: &Plan) -> Result<usize, Diags> {
    let deferred: BTreeSet<_> = plan
        .deferred
        .iter()
        .map(|deferred| deferred.change.address.resource.config())
        .collect();

    let mut refreshed = Vec::new();
    for intent in &locked.stored.uncertain {
        let is_deferred = match &intent.subject {
            Subject::Object(address, _) => deferred.contains(&address.resource.config()),
            _ => false,
        };
        // A refresh does not resolve an uncertain create: the object in the state may be the one that was being replaced.
        if intent.action == "create" || is_deferred {
            continue;
        }

        let outcome = outcome_from_state(&locked.stored.state, &intent.subject)?;
        if outcome.object.is_some() {
            refreshed.push(intent.clone());
        }
    }

    resolve_intents(locked, &refreshed, None).await?;
    Ok(refreshed.len())
}
