//! Reads the existing object that an Operation imports.
//!
//! It adds an `import` block to the configuration and creates a plan. That plan only reads the object, and does not
//! compare it with its resource block.

use ashlar_addr::ResourceInstance;
use ashlar_api::ChangeCause;
use ashlar_controller_model::run::request::PlanParams;
use ashlar_eval::source_text;
use ashlar_state::State;
use ashlar_value::Value;

use super::error::Error;
use crate::run::{
    context::session::RunSession,
    elsewhere,
    lock::LockedState,
    plan::{
        engine::{Variant, create},
        review::{self, diff::Rendered},
        rules::Evaluation,
    },
};

/// An object that was read for an import.
pub(super) struct Imported {
    /// A state that contains the object.
    pub(super) state: State,
    /// The results of the PlanPolicy rules, for a plan that contains only this import.
    pub(super) evaluation: Evaluation,
    pub(super) diff: Rendered,
}

/// Reads the object with this `id` into `address`.
pub(super) async fn read(
    session: &RunSession,
    locked: &LockedState,
    params: &PlanParams,
    address: &ResourceInstance,
    id: &str,
) -> Result<Imported, Error> {
    // An import must not start a second state if the Workspace's backend or replica already has one.
    let vacant =
        elsewhere::check_vacancy(session, &locked.stored, &params.configuration, &params.inputs).await;
    vacant.map_err(|error| Error::of_read(session, error))?;

    let block = format!(
        "import {{\n  to = {address}\n  id = {}\n}}\n",
        source_text(&Value::string(id))
    );
    let variant = Variant {
        extra_files: vec![("<operation>.tf".into(), block.into())],
        undeclared_import_message: Some(format!(
            "{address} is not in the configuration. Add its resource block first."
        )),
        ..Variant::default()
    };

    // An import can replace the record of a missing object, and the engine imports only into a vacant address.
    let mut stored = locked.stored.clone();
    if let Some(resource) = locked.stored.state.resources.get(&address.resource) {
        stored.state.set(address, None, &resource.provider, None);
    }
    let created = create(session, &locked.slot, &stored, params, variant).await;
    let mut created = created.map_err(|error| Error::of_read(session, error))?;

    // Reduce the plan to the import, because the Operation applies nothing else.
    let plan = &mut created.plan;
    let state = plan.prior_state.clone();
    plan.changes
        .retain(|change| change.address == *address && change.importing.is_some());
    if plan.changes.is_empty() {
        return Err(Error::Invalid(format!(
            "Nothing was imported into {address}. If the state has a deposed object at that address, apply its deletion first."
        )));
    }
    plan.drift.clear();
    plan.outputs.clear();
    plan.invocations.clear();
    plan.previous_state = state.clone();

    let causes = [(address.to_string(), ChangeCause::StateEdit)].into();
    let evaluation = Evaluation::of_plan(session, &params.rules, &mut created, &causes);
    Ok(Imported {
        state,
        evaluation,
        diff: review::render(created, &causes),
    })
}
