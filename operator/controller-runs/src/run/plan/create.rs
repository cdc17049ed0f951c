//! Runs the engine once, and returns its plan.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
    sync::{Arc, OnceLock},
};

use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_api::{ChangeCause, PlanKind, Reason};
use ashlar_config::{Files, Tree};
use ashlar_controller_model::{
    bundle::Bundle,
    inputs::{CREDENTIALS_VERSION, RunInputs},
    message::Redactor,
    request::{Configuration, PlanParams, PlanScope},
    result::RunError,
};
use ashlar_diag::{Diag, DiagKind, Diags, Sources};
use ashlar_plan::{Options, Plan, RefreshReport, Schemas, instance::conditions::terraform_address};
use ashlar_port::{NoProgress, Progress};
use ashlar_provenance::{BlockArguments, Provenance, Recorder};
use ashlar_provider::Purpose;
use ashlar_runner::{Extensions, PlanRequest, is_limit_error, is_memory_shortage, plan_with};
use ashlar_store::{Recovered, kube::Slot};
use ashlar_value::{Dialect, Value};
use jiff::Timestamp;

use super::{
    diff,
    exec_programs::Programs,
    options::plan_options,
    prepare::{prepare, resources},
    protection::protected_resource,
    provider_inputs, public_constants,
};
use crate::run::{
    backend_warning::without_migration_advice,
    elsewhere,
    fetch::variable_files,
    hooks::{Preserved, RunHooks},
    kept_files::{self, Completeness},
    output_guard::{Exposure, providers},
    remote_states::RemoteStates,
    session::{RunSession, require_inputs},
    sharing::Membership,
    variables::{ParsedValues, is_unavailable},
    workdir::{Changes, Snapshot},
};

/// How a plan departs from its request.
#[derive(Default)]
pub(super) struct Variant {
    /// Files to add to the root module.
    pub(super) extra_files: Files,
    /// Replaces the values of these variables.
    pub(super) variables: ParsedValues,
    /// Replaces the failure message if the first error is an import into an undeclared resource.
    pub(super) undeclared_import_message: Option<String>,
    pub(super) preserved: Preserved,
    /// Plans against the stored objects, without a refresh. Such a plan is only compared, so its progress is not reported.
    pub(super) is_hypothetical: bool,
    /// Uses the provider processes and credential files of a group. Such a plan is not reported either.
    pub(super) shared: Option<Arc<Membership>>,
    /// Starts its own provider processes, and leaves none for later runs.
    pub(super) uses_new_processes: bool,
    /// Reads only the objects that the plan changes or refers to. Receives the engine's report, even if the plan fails.
    pub(super) minimal_refresh: Option<Arc<OnceLock<RefreshReport>>>,
}

/// A plan that the engine has created, and that is not stored yet.
pub(super) struct Created {
    pub(super) is_from_last_applied: bool,
    pub(super) plan: Plan,
    pub(super) encoded: Vec<u8>,
    pub(super) bundle: Bundle,
    pub(super) written: Changes,
    /// The entries of `written` that come from earlier applies.
    pub(super) restored: BTreeSet<String>,
    pub(super) completeness: Completeness,
    /// The stored instances that name a file which was not kept.
    pub(super) unkept_file_users: BTreeSet<ResourceInstance>,
    pub(super) preserved: Preserved,
    /// A hash of the inputs of each provider configuration.
    pub(super) provider_inputs: BTreeMap<String, String>,
    /// Like `provider_inputs`, without the identity and the environment.
    pub(super) argument_hashes: BTreeMap<String, String>,
    pub(super) provider_arguments: BTreeMap<ProviderConfig, Value>,
    pub(super) block_arguments: BlockArguments,
    pub(super) provenance: Provenance,
    pub(super) exposure: Option<Exposure>,
    pub(super) tree: Option<Tree>,
    pub(super) tree_sources: Sources,
    pub(super) schemas: Schemas,
    pub(super) sources: Sources,
    pub(super) diags: Diags,
    /// The `exec` plugins that the apply could not start.
    pub(super) program_warnings: Vec<Diag>,
    pub(super) redactor: Redactor,
    pub(super) refreshes_all: bool,
    /// If the plan used a minimal refresh, the time of the last full one.
    pub(super) minimal_since: Option<Timestamp>,
}

impl Created {
    /// Whether every object was read with this plan's provider inputs, by the plan itself or by the refresh that it relies on.
    pub(super) fn has_tested_inputs(&self) -> bool {
        self.refreshes_all || self.minimal_since.is_some()
    }

    pub(super) fn render(self, causes: &BTreeMap<String, ChangeCause>) -> diff::Rendered {
        let (tree, schemas) = (self.tree.as_ref(), &self.schemas);
        diff::render(self.plan, tree, schemas, &self.redactor, causes)
    }
}

pub(super) async fn create(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    params: &PlanParams,
    variant: Variant,
) -> Result<Created, RunError> {
    let (scope, inputs) = (&params.scope, require_inputs(&params.inputs, Reason::PlanFailed)?);
    let prepared = prepare(session, params, inputs, stored).await?;
    let lacks_variables = prepared.is_from_last_applied && prepared.variables.values().any(is_unavailable);
    let mut options = options(session, scope, prepared.dialect)?;
    options.refresh &= !variant.is_hypothetical;
    let bundle = prepared.bundle;
    let source_files = Snapshot::of(&bundle);
    let kept = kept_files::restore(session, stored, &bundle, &source_files).await?;
    let initial_files = source_files.with(kept.files.clone());
    let workdir_name = session.workdir_name(&bundle, &stored.state);
    let workdir = session.workdir(&workdir_name, &initial_files, Reason::PlanFailed)?;

    let own_credentials;
    let credentials = match &variant.shared {
        Some(membership) => &membership.credentials,
        None => {
            own_credentials = session.credentials(inputs, Reason::PlanFailed).await?;
            &own_credentials
        }
    };
    let mut env = credentials.env(inputs);
    let (mut settings, purpose) = match variant.shared.as_deref() {
        Some(Membership { group, .. }) => {
            env.retain(|(name, _)| name != CREDENTIALS_VERSION);
            let settings = session.shared_settings(inputs, group, credentials);
            (settings, group.purpose())
        }
        None => (
            session.runner_settings(inputs, &workdir, credentials),
            purpose(params),
        ),
    };
    settings.warm.take_if(|_| variant.uses_new_processes);
    let is_reported = !variant.is_hypothetical && variant.shared.is_none();

    let refreshes_all = options.refresh && options.selection.is_whole() && options.invoke.is_empty();
    let request = PlanRequest {
        files: prepared.files.into_iter().chain(variant.extra_files).collect(),
        modules: prepared.modules,
        inputs: prepared.variables.into_iter().chain(variant.variables).collect(),
        sources: Sources::new(),
        env,
        options,
        state: stored.state.clone(),
        folder: workdir.root(&bundle),
        confines: Some(workdir.path().to_owned()),
        held: bundle.directory_paths(),
        upgrade: false,
        generate: None,
    };
    let remote_states = RemoteStates::for_run(session, &stored.state, scope.kind == PlanKind::Destroy).await;
    settings.states = Some(remote_states.clone());
    let secrets = Vec::from_iter(inputs.withheld.iter().map(|secret| secret.text.clone()));
    let recorder = Recorder::new(session.env.keys.hash_key());
    let (public_env, mut hooks) = (credentials.public_env(inputs), RunHooks::new(&variant.preserved));
    hooks.ignores_prevent_destroy = prepared.is_unprotected;
    hooks.minimal_refresh = variant.minimal_refresh.as_deref();
    hooks.recorder = variant.shared.is_none().then_some(&recorder);
    hooks.only_reads = scope.kind == PlanKind::Operation;
    let extensions = Extensions::default()
        .with_public_env(&public_env)
        .with_secrets(&secrets)
        .with_hooks(&hooks)
        .with_purpose(&purpose)
        .with_version_check(prepared.version_check)
        .with_unknown_time(variant.is_hypothetical);
    let outcome = plan_with(&settings, request, progress(session, is_reported), extensions).await;
    let (schemas, sources, mut diags) = (outcome.schemas, outcome.sources, outcome.diags);
    diags.extend(kept.warnings);
    let diags = with_advice(diags, session, stored, &bundle);
    let mut redactor = inputs.redactor.with_engine(outcome.redact);
    if is_reported {
        session.handle.set_diagnostics(&diags, &sources, &redactor);
    }
    let Some((plan, encoded)) = outcome.plan.filter(|_| !diags.has_errors()) else {
        if scope.kind == PlanKind::Destroy
            && !prepared.is_unprotected
            && let Some(tree) = &prepared.tree
            && protected_resource(tree, resources(&stored.state)).is_some()
        {
            session.handle.note_prevented_destroy();
        }

        let errors = redactor.errors(&diags, &sources);
        let message = variant
            .undeclared_import_message
            .filter(|_| is_undeclared_import(&diags));
        let message = message.unwrap_or(errors);
        return Err(failure(params, &diags, message, lacks_variables));
    };
    elsewhere::check_plan(session, slot, stored, &plan, &bundle).await?;

    let (path, arguments) = (workdir.path(), hooks.provider_arguments());
    let of_providers = providers::storable(&arguments, &schemas);
    let unmarked = [inputs.withheld.clone(), remote_states.withheld(), of_providers].concat();

    let (mut written, mut program_warnings) = (Changes::default(), Vec::new());
    if plan.wants_approval() && is_reported {
        redactor.set_public(
            prepared
                .tree
                .iter()
                .flat_map(|tree| public_constants::find(&plan, tree, inputs, &unmarked)),
        );
        let programs = Programs {
            working_directory: &workdir.root(&bundle),
            readable: [&settings.writable[..], &session.env.shared.read_only].concat(),
            env: &inputs.process_env(),
        };
        // A sidecar has its own files.
        let mut launched = arguments.clone();
        launched.retain(|config, _| !settings.sidecars.contains_key(&config.provider));
        program_warnings = programs.warnings(&launched, inputs);

        let changes = workdir.changes(&initial_files, session.env.shared.plan_files_limit);
        written = changes.map_err(|error| storage_failure(&error, &redactor, &sources))?;
    }
    let tree = prepared.tree.as_ref().filter(|_| is_reported);
    let (keys, account) = (&session.env.keys, session.settings.service_account.as_deref());
    let hashes = |account, inputs: &RunInputs| {
        provider_inputs::hashes(keys, account, inputs, &plan, &bundle, path, arguments.clone())
    };
    Ok(Created {
        is_from_last_applied: prepared.is_from_last_applied,
        exposure: tree.map(|tree| Exposure::of_plan(&plan, tree, &schemas, unmarked)),
        provider_inputs: hashes(account, inputs),
        argument_hashes: hashes(None, &RunInputs::default()),
        provider_arguments: arguments,
        block_arguments: hooks.block_arguments(),
        provenance: recorder.take(),
        unkept_file_users: kept_files::users_of(&kept.unkept, &stored.state, &bundle.root, path),
        plan,
        encoded,
        bundle,
        restored: kept.files.untouched_by(&written),
        written: kept.files.then(written),
        completeness: kept.completeness,
        preserved: variant.preserved,
        tree: prepared.tree,
        tree_sources: prepared.tree_sources,
        schemas,
        sources,
        diags,
        program_warnings,
        redactor,
        refreshes_all,
        minimal_since: None,
    })
}

fn options(session: &RunSession, scope: &PlanScope, dialect: Dialect) -> Result<Options, RunError> {
    let workspace = &session.workspace.terraform_workspace;
    plan_options(&session.settings.plan, scope, workspace, dialect)
        .map_err(|error| RunError::failed(Reason::InvalidConfiguration, error.to_string()))
}

fn purpose(params: &PlanParams) -> Purpose {
    params.check.map_or(Purpose::Change, |_| Purpose::Check {
        inputs: params.inputs_digest.as_str().into(),
    })
}

fn progress(session: &RunSession, is_reported: bool) -> &dyn Progress {
    if is_reported {
        &*session.handle
    } else {
        &NoProgress
    }
}

/// Adapts the advice in the engine's diagnostics to the Workspace.
fn with_advice(mut diags: Diags, session: &RunSession, stored: &Recovered, bundle: &Bundle) -> Diags {
    variable_files::suggest(&mut diags, &bundle.root, &bundle.variable_files, || {
        bundle.files.keys().chain(&bundle.other_files).cloned().collect()
    });
    if !stored.state.lineage.is_empty()
        || session.settings.ignore_external
        || session.settings.backend.is_some()
    {
        diags = without_migration_advice(diags);
    }
    if !session.settings.plan.allow_deferral {
        diags = diags.into_iter().map(suggest_deferral).collect();
    }
    if bundle.is_reduced {
        diags.push(Diag::warning(
            "Some files of the source are not available",
            "The paths that scripts and arguments may refer to exceed 32 MiB, so Ashlar left out the uncertain ones. If a \
             script or provider needs such a path, name it in a local value.",
        ));
    }
    diags
}

/// Recognizes the kubernetes provider's error for a custom resource whose definition does not exist.
fn suggest_deferral(mut diag: Diag) -> Diag {
    if diag.summary.contains("CRD may not be installed") {
        let hint = "If this configuration creates the CRD, set spec.plan.allowDeferral to true.";
        diag.detail = format!("{}. {hint}", diag.detail.trim_end_matches(['.', '\n']));
    }
    diag
}

fn is_undeclared_import(diags: &Diags) -> bool {
    let first_kind = diags.iter().find(|diag| diag.is_error()).and_then(Diag::kind);
    matches!(first_kind, Some(DiagKind::UndeclaredImportTarget))
}

fn failure(params: &PlanParams, diags: &Diags, mut message: String, lacks_variables: bool) -> RunError {
    if lacks_variables {
        let hint = "Some ephemeral variables are missing. If the error below concerns them, restore them.\n";
        message.insert_str(0, hint);
    }
    // The missing inputs of a deleted Workspace can come back, so its errors are never permanent.
    let reason = match params.configuration {
        Configuration::Current(_) => classify(diags),
        Configuration::LastApplied(_) => Reason::PlanFailed,
    };
    RunError::failed(reason, message)
}

fn storage_failure(error: &dyn Display, redactor: &Redactor, sources: &Sources) -> RunError {
    let diag = Diag::error(
        "Failed to store the files written during plan",
        format!("{error}."),
    );
    RunError::failed(Reason::PlanFailed, redactor.errors(&diag.into(), sources))
}

/// Distinguishes errors in the configuration, which a retry cannot fix, from those that may be transient.
///
/// An error from a provider carries the address of a resource or provider configuration. A language error has only a source
/// position, except for a dependency cycle, which has neither.
fn classify(diags: &Diags) -> Reason {
    if diags.iter().any(is_memory_shortage) {
        return Reason::PlanFailed;
    }
    let is_language_error = |diag: &Diag| {
        terraform_address(diag).is_none() && (diag.subject.is_some() || ashlar_config::is_cycle(diag))
    };
    if diags.iter().any(is_limit_error) || diags.iter().filter(|diag| diag.is_error()).all(is_language_error)
    {
        Reason::InvalidConfiguration
    } else {
        Reason::PlanFailed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_language_errors_are_permanent() {
        let span = ashlar_diag::Span::new(Sources::new().add("main.tf", "a"), 0, 1);
        let language = Diag::error("Unsupported argument", "x").at(span);
        assert_eq!(classify(&language.clone().into()), Reason::InvalidConfiguration);
        let condition = Diag::error(DiagKind::PreconditionFailed, "x")
            .at(span)
            .or_address("a.b");
        assert_eq!(classify(&condition.into()), Reason::InvalidConfiguration);
        let provider = Diag::error("Timeout", "x").at(span).or_address("a.b");
        assert_eq!(
            classify(&[language, provider].into_iter().collect()),
            Reason::PlanFailed
        );
        assert_eq!(
            classify(&Diag::error("Failed to install provider", "x").into()),
            Reason::PlanFailed
        );
    }
}
