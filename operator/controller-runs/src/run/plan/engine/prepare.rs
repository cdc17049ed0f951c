//! Loads the configuration and variables of a plan, from the current inputs or from the last applied plan.
//!
//! A Workspace that is being deleted uses the configuration of its last applied plan if its inputs are gone or invalid.
//! That configuration may lack *destroy settings* that were added later, such as `prevent_destroy`, `destroy = false`
//! or an action with a destroy event. The destroy then fails instead of ignoring them.
//!
//! The later settings are known from the newest source and from the *baseline*, which is a record that earlier runs
//! have stored with the state.

use std::sync::Arc;

use ashlar_addr::ConfigResource;
use ashlar_api::Reason;
use ashlar_config::{Files, Input, InputValue, Origin, Tree, VersionCheck};
use ashlar_controller_model::{
    run::{
        request::{Configuration, PlanParams},
        result::RunError,
    },
    settings::inputs::RunInputs,
    sources::bundle::{Bundle, engine_dialect, version_check},
    states::{baseline::Baseline, state_record::StateRecord},
};
use ashlar_diag::{Diags, Sources};
use ashlar_runner::{InMemoryResolver, ModuleLocations, Modules, load_module_with};
use ashlar_state::State;
use ashlar_store::Recovered;
use ashlar_value::Dialect;

use super::protection::{may_hide_protection, protected_resource};
use crate::run::{
    context::session::RunSession,
    fetch::{self, files::EarlyFiles},
    inputs::variables::{self, ParsedValues},
    stored::{
        destroy_settings::{self, DestroySettings, text},
        stored_plan::{self, StoredPlan},
    },
};

/// A configuration in the form that the runner takes.
pub(crate) struct Prepared {
    pub(crate) bundle: Bundle,
    /// The loaded configuration. `None` if a stored configuration has errors, which the engine then reports.
    pub(crate) tree: Option<Tree>,
    pub(crate) tree_sources: Sources,
    pub(crate) files: Files,
    pub(crate) modules: Modules,
    pub(crate) variables: ParsedValues,
    pub(crate) dialect: Dialect,
    pub(crate) version_check: VersionCheck,
    pub(crate) is_from_last_applied: bool,
    /// Whether a later configuration has removed all of this configuration's `prevent_destroy` arguments.
    pub(crate) is_unprotected: bool,
}

/// Why the current configuration cannot be planned.
struct Invalid {
    error: RunError,
    /// The errors in the files, with those files.
    diagnostics: Option<Box<(Diags, Sources)>>,
    /// Whether the configuration may set `prevent_destroy`. If so, a destroy must not use an earlier
    /// configuration.
    may_protect: bool,
    /// The destroy settings that could be found in the configuration despite its errors.
    settings: DestroySettings,
}

/// Loads the configuration that `params` selects.
pub(crate) async fn prepare(
    session: &RunSession,
    params: &PlanParams,
    inputs: &RunInputs,
    stored: &Recovered,
) -> Result<Prepared, RunError> {
    let bundle = match &params.configuration {
        Configuration::LastApplied(digest) => {
            let mut latest = params
                .latest
                .destroy_settings
                .clone()
                .map(DestroySettings::from_iter);
            if let Some(bundle) = params.latest.files.clone() {
                let (settings, _) = inspect(session, bundle, inputs, &stored.state);
                latest.get_or_insert_default().extend(settings);
            }
            return from_stored_plan(session, digest, inputs, stored, latest).await;
        }
        Configuration::Current(files) => fetch::load_source(session, files).await?,
    };

    let invalid = match from_bundle(session, bundle, inputs, &stored.state) {
        Ok(prepared) => return Ok(prepared),
        Err(invalid) => invalid,
    };
    // A Workspace that is being deleted falls back to the last applied configuration. If that fails too, the error of the
    // current configuration is reported.
    if params.scope.deleting
        && !invalid.may_protect
        && let Some(digest) = &session.history.last_applied
    {
        let earlier = from_stored_plan(session, digest, inputs, stored, Some(invalid.settings)).await;
        return earlier.map_err(|_| invalid.error);
    }
    if let Some((diags, sources)) = invalid.diagnostics.as_deref() {
        session.handle.set_diagnostics(diags, sources, &inputs.redactor);
    }
    Err(invalid.error)
}

/// Returns the destroy settings of a source. If the source is valid, also returns the address of one resource in the
/// state that it protects with `prevent_destroy`.
pub(crate) fn inspect(
    session: &RunSession,
    bundle: Bundle,
    inputs: &RunInputs,
    state: &State,
) -> (DestroySettings, Option<String>) {
    match from_bundle(session, bundle, inputs, state) {
        Ok(Prepared {
            bundle,
            tree: Some(tree),
            ..
        }) => {
            let settings = destroy_settings::of_source(&bundle, &tree, &Diags::new());
            (settings, protected_resource(&tree, resources(state)))
        }
        Ok(_) => (DestroySettings::default(), None),
        Err(invalid) => (invalid.settings, None),
    }
}

pub(crate) fn resources(state: &State) -> impl Iterator<Item = ConfigResource> {
    state.resources.keys().map(|address| address.config())
}

/// The resources whose objects a destroy would delete.
///
/// OpenTofu records `destroy = false` on the object in the state. Such an object is never deleted, whichever
/// configuration is used.
fn destroyed(state: &State, dialect: Dialect) -> impl Iterator<Item = ConfigResource> {
    let objects = state
        .objects()
        .filter(move |(.., object)| !(dialect == Dialect::OpenTofu && object.skip_destroy));
    objects.map(|(address, ..)| address.resource.config())
}

/// Loads the current configuration.
fn from_bundle(
    session: &RunSession,
    bundle: Bundle,
    inputs: &RunInputs,
    state: &State,
) -> Result<Prepared, Invalid> {
    let dialect = engine_dialect(session.settings.dialect);
    let version_check = version_check(session.settings.required_version);
    let files = bundle.config_files(dialect);
    let variables = variables::parse(&files, dialect, &inputs.variables, bundle.tfvars_files());

    let mut sources = Sources::new();
    let mut library = InMemoryResolver {
        files: &files,
        laid: bundle.modules.as_ref(),
        caps: Some(Arc::new(EarlyFiles::of(&bundle))),
        dialect,
    };
    let no_values = ParsedValues::new();
    let values = variables.as_ref().unwrap_or(&no_values);
    let (tree, _, diags) =
        load_module_with(&files, dialect, version_check, values, &mut library, &mut sources);

    let invalid = |errors: &Diags| Invalid {
        error: RunError::failed(
            Reason::InvalidConfiguration,
            inputs.redactor.errors(errors, &sources),
        ),
        diagnostics: None,
        may_protect: protected_resource(&tree, resources(state)).is_some()
            || may_hide_protection(&files, errors, &sources),
        settings: destroy_settings::of_source(&bundle, &tree, &diags),
    };
    if diags.has_errors() {
        let invalid = invalid(&diags);
        let diagnostics = Some(Box::new((diags, sources)));
        return Err(Invalid {
            diagnostics,
            ..invalid
        });
    }

    // Modules are loaded from memory, never from the working directory, which providers can modify.
    let modules = bundle.modules.clone().unwrap_or_else(|| ModuleLocations {
        folders: fetch::module_directories(&tree),
        ..ModuleLocations::default()
    });
    let variables = variables.map_err(|errors| invalid(&errors))?;
    Ok(Prepared {
        bundle,
        files,
        modules: Modules::Kept(modules),
        tree: Some(tree),
        tree_sources: sources,
        variables,
        dialect,
        version_check,
        is_from_last_applied: false,
        is_unprotected: false,
    })
}

/// Loads the configuration of the stored plan with this digest. `latest` has the destroy settings of the newest source,
/// if they are known.
async fn from_stored_plan(
    session: &RunSession,
    digest: &str,
    inputs: &RunInputs,
    recovered: &Recovered,
    latest: Option<DestroySettings>,
) -> Result<Prepared, RunError> {
    let stored = stored_plan::load(session, digest)
        .await
        .map_err(RunError::with_reason(Reason::PlanFailed))?;
    let Some(StoredPlan { plan, bundle, .. }) = stored else {
        let message = "The resources cannot be destroyed, because both the inputs and the last applied plan are \
                       missing. Restore the inputs.";
        return Err(RunError::failed(Reason::InvalidConfiguration, message));
    };

    // A variable has its current value if that is still available, and otherwise the planned one.
    let mut variables = variables::remaining_ephemeral(&plan, &inputs.variables, bundle.tfvars_files());
    let mut current = variables::available(&plan, inputs, bundle.tfvars_files());
    let locations = ModuleLocations::of_plan(&plan);
    let dialect = plan.options.dialect;
    let input = |value| Input {
        value: InputValue::Value(value, None),
        origin: Origin::Direct,
    };
    for (name, value) in plan.variables {
        let value = current.remove(&name).unwrap_or_else(|| input(value));
        variables.insert(name, value);
    }

    let mut library = InMemoryResolver {
        files: &plan.config,
        laid: Some(&locations),
        caps: Some(Arc::new(EarlyFiles::of(&bundle))),
        dialect,
    };
    let mut tree_sources = Sources::new();
    // This configuration has already been planned, so its version constraints must not block a destroy.
    let version_check = VersionCheck::Warn;
    let (tree, _, diags) = load_module_with(
        &plan.config,
        dialect,
        version_check,
        &variables,
        &mut library,
        &mut tree_sources,
    );

    // The destroy must not ignore a setting that a later configuration has added. `later` collects the identifiers of
    // the settings in those configurations.
    let state = &recovered.state;
    let baseline = StateRecord::read(recovered).baseline;
    check_protection(session, &baseline, &tree, state)?;
    let mut later = baseline.destroy_settings;
    if let Some(latest) = latest {
        // If a source does not load, its text is searched for *mentions* of destroy settings instead. The mentions in
        // the baseline come from an earlier source, so the settings of the newest source replace them.
        later.retain(|id| text::setting(id).is_none());
        later.extend(latest);
    }
    // Finds a mention in `later` that the text of the last applied configuration does not have.
    let unloaded_setting = || {
        let known = text::mentions(&bundle, plan.config.clone(), dialect);
        let setting = later.difference(&known).find_map(|id| text::setting(id))?;
        Some(format!("a use of {setting}"))
    };
    let ignored = destroy_settings::ignored(&later, &tree, destroyed(state, dialect));
    if let Some(setting) = ignored.or_else(unloaded_setting) {
        let message = format!(
            "The source or an input is unavailable, and the last applied configuration lacks {setting}, which was added \
             later. Restore the source and the inputs, so that the destroy follows that setting."
        );
        if destroy_settings::may_prevent_destroy(&later, resources(state)) {
            session.handle.note_prevented_destroy();
        }
        return Err(RunError::failed(Reason::PlanFailed, message));
    }

    // The destroy may ignore this configuration's `prevent_destroy` if the baseline shows that a later configuration
    // removed it. Earlier releases recorded no baseline, so an empty baseline is no evidence of a removal.
    let has_baseline = !baseline.providers.is_empty();
    let is_unprotected = has_baseline
        && baseline.protected.is_none()
        && !destroy_settings::may_prevent_destroy(&later, resources(state));
    Ok(Prepared {
        bundle,
        files: plan.config,
        tree: (!diags.has_errors()).then_some(tree),
        tree_sources,
        modules: Modules::Kept(locations),
        variables,
        dialect,
        version_check,
        is_from_last_applied: true,
        is_unprotected,
    })
}

/// Fails if the last configuration that was planned sets `prevent_destroy`, and `tree` does not.
fn check_protection(
    session: &RunSession,
    baseline: &Baseline,
    tree: &Tree,
    state: &State,
) -> Result<(), RunError> {
    if let Some(resource) = &baseline.protected
        && protected_resource(tree, resources(state)).is_none()
    {
        let message = format!(
            "The source or an input is unavailable, and the last configuration set lifecycle.prevent_destroy on {resource}. \
             Restore it, and remove prevent_destroy."
        );
        session.handle.note_prevented_destroy();
        return Err(RunError::failed(Reason::PlanFailed, message));
    }
    Ok(())
}
