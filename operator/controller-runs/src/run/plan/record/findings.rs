//! Stores what a plan has found out, even if that plan is never applied.
//!
//! The *baseline* is the data that is stored with the state for later plans to compare with. Two kinds of findings
//! enter it without an apply:
//!
//! - *Destroy settings*, such as `prevent_destroy`. They must also stop a destroy that uses an earlier configuration.
//! - The hashes of the providers' inputs, if the plan found every object. That shows that the inputs select the right
//!   account. If a later plan with the same inputs finds an object missing, it does not suspect another account.
//!
//! `state_update` calls [`add`] after a successful plan, and `plan` calls [`after_failure`] after a failed one.

use ashlar_controller_model::{
    reporting::message::format_errors,
    run::{
        request::{Configuration, PlanParams},
        result::RunError,
    },
    states::{baseline::Baseline, state_record::StateRecord},
};

use crate::run::{
    context::session::RunSession,
    fetch,
    lock::LockedState,
    plan::{engine::prepare::inspect, explain::Explained},
    stored::destroy_settings::text,
};

/// Adds the findings of a plan to the stored baseline. A destroy setting that came from a valid configuration is never
/// removed here. Only an apply or an empty plan removes it.
pub(crate) fn add(stored: &mut Baseline, explained: &Explained) {
    let Explained {
        created,
        losses,
        baseline,
        ..
    } = explained;

    if baseline.protected.is_some() {
        stored.protected.clone_from(&baseline.protected);
    }

    // If an earlier configuration did not load, its settings were found by a text search. This configuration loads, so
    // those entries are obsolete. `text::setting` recognizes them.
    stored.destroy_settings.retain(|id| text::setting(id).is_none());
    stored
        .destroy_settings
        .extend(baseline.destroy_settings.iter().cloned());

    // Store the hashes of the providers' inputs if the plan read every object and none is suspected of being in another
    // account. A baseline without any hashes gets none: their absence shows that it comes from an old release, which
    // did not record `prevent_destroy`.
    if created.refreshes_all && losses.objects.is_empty() && !stored.providers.is_empty() {
        stored.providers.extend(baseline.providers.clone());
    }
}

/// Stores the destroy settings of a configuration whose plan has failed. A setting such as `prevent_destroy` may be the
/// very reason for the failure.
pub(crate) async fn after_failure(
    session: &RunSession,
    locked: &LockedState,
    params: &PlanParams,
) -> Result<(), RunError> {
    let stored = &locked.stored;
    let mut record = StateRecord::read(stored);
    let is_owner = matches!(&stored.owner, Some(owner) if owner.uid == session.workspace.uid);
    if !is_owner || stored.record.is_none() {
        return Ok(());
    }
    let (Ok(inputs), Configuration::Current(files)) = (params.inputs.get(), &params.configuration) else {
        return Ok(());
    };

    let bundle = fetch::load_source(session, files).await?;
    let (settings, protected) = inspect(session, bundle, inputs, &stored.state);
    let earlier = record.baseline.clone();
    let baseline = &mut record.baseline;
    baseline.destroy_settings.retain(|id| text::setting(id).is_none());
    baseline.destroy_settings.extend(settings);
    if baseline.protected.is_none() {
        baseline.protected = protected;
    }

    if record.baseline != earlier
        && let Err(diags) = locked.store.replace_record(record.encode()).await
    {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to record lifecycle settings"
        );
    }
    Ok(())
}
