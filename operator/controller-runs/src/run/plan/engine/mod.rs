//! Runs the engine once, and returns its plan with everything that the later stages need to know about it.
//!
//! A run can call [`create`] several times. A [`Variant`] says how each call departs from the request.
//!
//! | Module | Purpose |
//! |---|---|
//! | `prepare` | Loads the configuration and the variables |
//! | `protection` | Finds `prevent_destroy` in a configuration |
//! | `options` | Converts `spec.plan` to the engine's options |
//! | `diagnostics` | Adapts and classifies the engine's errors and warnings |
//! | `provider_inputs` | Hashes everything that can select a provider's account |
//! | `exec_programs` | Warns about credential plugins that the apply could not start |

mod diagnostics;
mod exec_programs;
pub mod options;
pub(super) mod prepare;
pub(super) mod protection;
pub(super) mod provider_inputs;

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    sync::{Arc, OnceLock},
};

use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_api::{PlanKind, Reason};
use ashlar_config::{Files, Tree};
use ashlar_controller_model::{
    reporting::message::Redactor,
    run::{
        request::{PlanParams, PlanScope},
        result::RunError,
    },
    settings::inputs::{CREDENTIALS_VERSION, RunInputs},
    sources::bundle::Bundle,
};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_plan::{Options, Plan, RefreshReport, Schemas};
use ashlar_port::{NoProgress, Progress};
use ashlar_provenance::{BlockArguments, Provenance, Recorder, SharedValues};
use ashlar_provider::Purpose;
use ashlar_runner::{Extensions, PlanRequest, Settings, plan_with};
use ashlar_store::{Recovered, kube::Slot};
use ashlar_value::{Dialect, Value};
use jiff::Timestamp;

use self::{
    diagnostics::{failure, is_undeclared_import, storage_failure, with_advice},
    exec_programs::Programs,
    options::plan_options,
    prepare::{prepare, resources},
    protection::protected_resource,
};
use super::masking::public_constants;
use crate::run::{
    context::{
        hooks::{Preserved, RunHooks},
        session::{RunSession, require_inputs},
    },
    elsewhere,
    inputs::{
        kept_files::{self, Completeness},
        remote_states::RemoteStates,
        variables::{ParsedValues, is_unavailable},
        workdir::{Changes, Snapshot},
    },
    output_guard::{Exposure, providers},
    reuse::sharing::Membership,
};

/// Precedes the errors of a plan that uses the last applied configuration and lacks variables. Ephemeral variables are
/// not stored with that configuration, so they can be missing.
const MISSING_VARIABLES_HINT: &str =
    "Some ephemeral variables are missing. If the error below concerns them, restore them.\n";

/// How a plan departs from its request.
#[derive(Default)]
pub(super) struct Variant {
    /// Files to add to the root module.
    pub(super) extra_files: Files,
    /// Replaces the values of these variables.
    pub(super) variables: ParsedValues,
    /// Replaces the failure message if the first error is an import into an undeclared resource.
    pub(super) undeclared_import_message: Option<String>,
    /// The drifted attributes that the plan must not revert.
    pub(super) preserved: Preserved,
    /// Plans against the stored objects, without a refresh. Such a plan is only compared with the real one, so its
    /// progress and diagnostics are not reported.
    pub(super) is_hypothetical: bool,
    /// Gives `plantimestamp()` its value in a hypothetical plan, where it is otherwise unknown.
    pub(super) knows_time: bool,
    /// Uses the provider processes and credential files that a group of Workspaces shares for drift checks. Such a plan
    /// is not reported either.
    pub(super) shared: Option<Arc<Membership>>,
    /// Starts its own provider processes, and leaves none for later runs.
    pub(super) uses_new_processes: bool,
    /// Reads only the objects that the plan changes or refers to. Receives the engine's report, even if the
    /// plan fails.
    pub(super) minimal_refresh: Option<Arc<OnceLock<RefreshReport>>>,
}

/// A plan that the engine has created, and that is not stored yet.
pub(super) struct Created {
    /// Whether the configuration is that of the last applied plan, instead of the current source.
    pub(super) is_from_last_applied: bool,
    pub(super) plan: Plan,
    /// The stored form of `plan`.
    pub(super) encoded: Vec<u8>,
    pub(super) bundle: Bundle,
    /// The files to add to the source for the apply: those of earlier applies, and those that planning wrote.
    pub(super) written: Changes,
    /// The entries of `written` that come from earlier applies.
    pub(super) restored: BTreeSet<String>,
    /// Whether all files of earlier applies could be restored.
    pub(super) completeness: Completeness,
    /// The instances in the state whose attributes refer to a missing file: one that an earlier apply wrote, but that
    /// was not stored for later runs.
    pub(super) unkept_file_users: BTreeSet<ResourceInstance>,
    pub(super) preserved: Preserved,
    /// A hash of the inputs of each provider configuration.
    pub(super) provider_inputs: BTreeMap<String, String>,
    /// Like `provider_inputs`, without the identity and the environment.
    pub(super) argument_hashes: BTreeMap<String, String>,
    /// The evaluated arguments of each provider configuration.
    pub(super) provider_arguments: BTreeMap<ProviderConfig, Value>,
    /// Like `provider_arguments`, together with those of data sources and ephemeral resources.
    pub(super) block_arguments: BlockArguments,
    /// Where the arguments of providers and resources come from.
    pub(super) provenance: Provenance,
    /// The ephemeral values that several write-only arguments use.
    pub(super) shared_values: SharedValues,
    /// How secrets can reach the outputs that are not sensitive. `None` if `tree` is `None`, or if the plan's `Variant`
    /// is hypothetical or shared.
    pub(super) exposure: Option<Exposure>,
    /// The loaded configuration. `None` if it comes from a stored plan and no longer loads.
    pub(super) tree: Option<Tree>,
    /// The files that `tree` refers to.
    pub(super) tree_sources: Sources,
    pub(super) schemas: Schemas,
    /// The files that `diags` refer to.
    pub(super) sources: Sources,
    pub(super) diags: Diags,
    /// Warnings about the `exec` plugins that the apply could not start.
    pub(super) program_warnings: Vec<Diag>,
    pub(super) redactor: Redactor,
    /// Whether the plan has read every object.
    pub(super) refreshes_all: bool,
    /// If the plan used a minimal refresh, the time of the last full one.
    pub(super) minimal_since: Option<Timestamp>,
}

impl Created {
    /// Whether every object was read with this plan's provider inputs. Either the plan read all objects itself, or its
    /// minimal refresh relies on an earlier full refresh that did.
    pub(super) fn has_tested_inputs(&self) -> bool {
        self.refreshes_all || self.minimal_since.is_some()
    }
}

/// Plans the Workspace's configuration against `stored`.
pub(super) async fn create(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    params: &PlanParams,
    variant: Variant,
) -> Result<Created, RunError> {
    let scope = &params.scope;
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let prepared = prepare(session, params, inputs, stored).await?;
    let lacks_variables = prepared.is_from_last_applied && prepared.variables.values().any(is_unavailable);
    let mut options = engine_options(session, scope, prepared.dialect)?;
    options.refresh &= !variant.is_hypothetical;

    // The working directory has the source, and the files that earlier applies wrote.
    let bundle = prepared.bundle;
    let source_files = Snapshot::of(&bundle);
    let kept = kept_files::restore(session, stored, &bundle, &source_files).await?;
    let initial_files = source_files.with(kept.files.clone());
    let workdir_name = session.workdir_name(&bundle, &stored.state);
    let workdir = session.workdir(&workdir_name, &initial_files, Reason::PlanFailed)?;

    // The providers run with the credentials and processes of the Workspace, or with those of its group.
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
    if variant.uses_new_processes {
        settings.warm = None;
    }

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

    // The hooks record the providers' arguments and their origins while the engine evaluates them.
    let secrets: Vec<_> = inputs.withheld.iter().map(|secret| secret.text.clone()).collect();
    let recorder = Recorder::new(session.env.keys.hash_key());
    let public_env = credentials.public_env(inputs);
    let mut hooks = RunHooks::new(&variant.preserved);
    hooks.ignores_prevent_destroy = prepared.is_unprotected;
    hooks.minimal_refresh = variant.minimal_refresh.as_deref();
    hooks.recorder = variant.shared.is_none().then_some(&recorder);
    hooks.only_reads = scope.kind == PlanKind::Operation;

    // Run the engine.
    let extensions = Extensions::default()
        .with_public_env(&public_env)
        .with_secrets(&secrets)
        .with_hooks(&hooks)
        .with_purpose(&purpose)
        .with_version_check(prepared.version_check)
        .with_unknown_time(variant.is_hypothetical && !variant.knows_time);
    let progress: &dyn Progress = if is_reported {
        &*session.handle
    } else {
        &NoProgress
    };
    let outcome = plan_with(&settings, request, progress, extensions).await;

    let schemas = outcome.schemas;
    let sources = outcome.sources;
    let mut diags = outcome.diags;
    diags.extend(kept.warnings);
    let diags = with_advice(diags, session, stored, &bundle);
    let mut redactor = inputs.redactor.with_engine(outcome.redact);
    if is_reported {
        session.handle.set_diagnostics(&diags, &sources, &redactor);
    }

    let valid_plan = if diags.has_errors() { None } else { outcome.plan };
    let Some((plan, encoded)) = valid_plan else {
        if scope.kind == PlanKind::Destroy
            && !prepared.is_unprotected
            && let Some(tree) = &prepared.tree
            && protected_resource(tree, resources(&stored.state)).is_some()
        {
            session.handle.note_prevented_destroy();
        }

        let mut message = match variant.undeclared_import_message {
            Some(message) if is_undeclared_import(&diags) => message,
            _ => redactor.errors(&diags, &sources),
        };
        if lacks_variables {
            message.insert_str(0, MISSING_VARIABLES_HINT);
        }
        let identity_note = session.ordinary_identity_note(inputs, "The plan");
        return Err(failure(params, &diags, message, identity_note));
    };
    elsewhere::check_plan(session, slot, stored, &plan, &bundle).await?;

    // These secrets are not marked as sensitive. They still must not appear in an output, or be treated as public
    // constants that need no redaction.
    let arguments = hooks.provider_arguments();
    let provider_secrets = providers::storable(&arguments, &schemas);
    let unmarked_secrets = [
        inputs.withheld.clone(),
        remote_states.withheld(),
        provider_secrets,
    ]
    .concat();

    // Only a plan that may be reviewed and applied needs its public constants, warnings about `exec` plugins, and the
    // files that planning wrote.
    let mut written = Changes::default();
    let mut program_warnings = Vec::new();
    if plan.wants_approval() && is_reported {
        let trees = prepared.tree.iter();
        redactor.set_public(
            trees.flat_map(|tree| public_constants::find(&plan, tree, inputs, &unmarked_secrets)),
        );
        program_warnings = check_programs(session, &settings, &workdir.root(&bundle), &arguments, inputs);

        let changes = workdir.changes(&initial_files, session.env.shared.plan_files_limit);
        written = changes.map_err(|error| storage_failure(&error, &redactor, &sources))?;
    }

    let reported_tree = if is_reported { prepared.tree.as_ref() } else { None };
    let keys = &session.env.keys;
    let account = session.settings.service_account.as_deref();
    let path = workdir.path();
    let hashes = |account, inputs: &RunInputs| {
        provider_inputs::hashes(keys, account, inputs, &plan, &bundle, path, arguments.clone())
    };
    Ok(Created {
        is_from_last_applied: prepared.is_from_last_applied,
        exposure: reported_tree.map(|tree| Exposure::of_plan(&plan, tree, &schemas, unmarked_secrets)),
        provider_inputs: hashes(account, inputs),
        argument_hashes: hashes(None, &RunInputs::default()),
        provider_arguments: arguments,
        block_arguments: hooks.block_arguments(),
        provenance: recorder.take(),
        shared_values: recorder.shared_values(&plan),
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

fn engine_options(session: &RunSession, scope: &PlanScope, dialect: Dialect) -> Result<Options, RunError> {
    let workspace = &session.workspace.terraform_workspace;
    plan_options(&session.settings.plan, scope, workspace, dialect)
        .map_err(|error| RunError::failed(Reason::InvalidConfiguration, error.to_string()))
}

fn purpose(params: &PlanParams) -> Purpose {
    match params.check {
        Some(_) => Purpose::Check {
            inputs: params.inputs_digest.as_str().into(),
        },
        None => Purpose::Change,
    }
}

/// Warns about the `exec` plugins in the providers' `arguments` and credential files that cannot be started.
fn check_programs(
    session: &RunSession,
    settings: &Settings,
    working_directory: &Path,
    arguments: &BTreeMap<ProviderConfig, Value>,
    inputs: &RunInputs,
) -> Vec<Diag> {
    let programs = Programs {
        working_directory,
        readable: [&settings.writable[..], &session.env.shared.read_only].concat(),
        env: &inputs.process_env(),
    };

    // Skip the providers that run as sidecars, because their programs are in another container's file system.
    let mut launched = arguments.clone();
    launched.retain(|config, _| !settings.sidecars.contains_key(&config.provider));
    programs.warnings(&launched, inputs)
}
