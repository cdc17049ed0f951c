//! Stores what a plan has found out, even if that plan is never applied.
//!
//! A `prevent_destroy` argument must stop a destroy that uses an earlier configuration. Provider inputs with which every object
//! was found must not make an object suspect that is deleted later.

use ashlar_controller_model::{
    baseline::Baseline,
    message::format_errors,
    request::{Configuration, PlanParams},
    result::RunError,
    state_record::StateRecord,
};

use super::{explain::Explained, prepare::inspect};
use crate::run::{destroy_settings::text, fetch, lock::LockedState, session::RunSession};

/// Adds the findings of a plan to the stored baseline. Only an apply or an empty plan removes a loaded setting from it.
pub(super) fn add(stored: &mut Baseline, explained: &Explained) {
    let Explained {
        created,
        losses,
        baseline,
        ..
    } = explained;
    if baseline.protected.is_some() {
        stored.protected.clone_from(&baseline.protected);
    }
    stored.destroy_settings.retain(|id| text::setting(id).is_none());
    stored
        .destroy_settings
        .extend(baseline.destroy_settings.iter().cloned());
    // Without any hashes, the baseline shows that it does not know about `prevent_destroy` either.
    if created.refreshes_all && losses.objects.is_empty() && !stored.providers.is_empty() {
        stored.providers.extend(baseline.providers.clone());
    }
}

/// Stores the protection of a configuration whose plan has failed, possibly because of that protection.
pub(super) async fn after_failure(
    session: &RunSession,
    locked: &LockedState,
    params: &PlanParams,
) -> Result<(), RunError> {
    let stored = &locked.stored;
    let mut record = StateRecord::read(stored);
    let is_owner = matches!(&stored.owner, Some(owner) if owner.uid == session.workspace.uid);
    let inputs = params
        .inputs
        .get()
        .ok()
        .filter(|_| is_owner && stored.record.is_some());
    let (Some(inputs), Configuration::Current(files)) = (inputs, &params.configuration) else {
        return Ok(());
    };
    let bundle = fetch::load_source(session, files).await?;
    let (settings, protected) = inspect(session, bundle, inputs, &stored.state);
    let (earlier, baseline) = (record.baseline.clone(), &mut record.baseline);
    baseline.destroy_settings.retain(|id| text::setting(id).is_none());
    baseline.destroy_settings.extend(settings);
    baseline.protected = baseline.protected.take().or(protected);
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
