//! Reads the objects that a plan did not find once more, just before its apply.
//!
//! A provider can report an object as missing during an outage. If the outage has ended since, the apply would create a
//! second object, or drop the record of one that exists.

use ashlar_api::Reason;
use ashlar_controller_model::{
    reporting::{contradiction::ContradictionKind, message::join_truncated},
    run::result::RunError,
    settings::inputs::RunInputs,
};
use ashlar_plan::Plan;
use ashlar_runner::{Extensions, ReadAgainRequest, Settings, find_missing_objects, until_stopped};

use super::{
    identity::{Reviewed, attribute},
    outcome::{UNUSED, changed_settings},
    preflight::DestinationCheck,
};

const MAX_LIST_BYTES: usize = 300;

/// What the second read needs. It runs with the settings of the apply.
pub(super) struct SecondRead<'a> {
    pub(super) reviewed: Reviewed<'a>,
    /// Compares the providers' settings with the plan before they are used.
    pub(super) check: Option<DestinationCheck<'a>>,
    pub(super) inputs: &'a RunInputs,
    pub(super) settings: &'a Settings,
    pub(super) request: ReadAgainRequest<'a>,
    pub(super) extensions: Extensions<'a>,
}

/// Whether a provider that has a server did not find an object.
pub(super) fn has_any(plan: &Plan) -> bool {
    plan.vanished().iter().any(|(address, _)| {
        let stored = plan.previous_state.resources.get(&address.resource);
        stored.is_some_and(|stored| !stored.provider.provider.is_local())
    })
}

impl SecondRead<'_> {
    /// Fails unless the objects that the plan did not find are still missing.
    pub(super) async fn confirm(self) -> Result<(), RunError> {
        let Reviewed {
            session,
            params,
            plan,
            ..
        } = self.reviewed;
        let failed = |cause: &str| RunError::failed(Reason::ApplyFailed, format!("{UNUSED}\n{cause}"));

        let extensions = match &self.check {
            Some(check) => self.extensions.with_preflight(check),
            None => self.extensions,
        };
        let work = Box::pin(find_missing_objects(
            self.settings,
            plan,
            self.request,
            extensions,
        ));
        let work = until_stopped(&session.handle.stop, work);
        let outcome = tokio::time::timeout(session.timeout, work)
            .await
            .map_err(|_| failed("The missing objects could not be read again within spec.timeout."))?
            .ok_or_else(|| {
                RunError::Cancelled("The apply was stopped before it changed anything.".to_owned())
            })?;

        let redactor = self.inputs.redactor.with_engine(outcome.redact);
        if let Some(error) = self
            .check
            .as_ref()
            .and_then(|check| changed_settings(self.reviewed, check, &redactor))
        {
            return Err(error);
        }
        match outcome.reading {
            None => Err(failed(&attribute(
                params,
                redactor.errors(&outcome.diags, &outcome.sources),
            ))),
            Some(found) if found.is_empty() => Ok(()),
            Some(found) => {
                let names = redactor.redact(&join_truncated(&found, ", ", MAX_LIST_BYTES));
                let message =
                    format!("These objects were missing when the plan was created, but exist now: {names}.");
                Err(self
                    .reviewed
                    .contradicted(ContradictionKind::Objects, names, message))
            }
        }
    }
}
