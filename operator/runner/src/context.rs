//! The setup that all commands share.
//!
//! A command creates a [`RunContext`] and calls the steps that it needs, in the order in which they appear here. A step
//! that returns `None` has added its errors to [`RunContext::diags`].
//!
//! The order matters. Providers can be selected only after the module tree is loaded, because loading evaluates
//! `required_providers`. Secrets must be registered before providers are opened, because a provider's output can quote
//! them.

use std::{collections::BTreeMap, ffi::OsString, mem, path::Path, sync::Arc, time::Duration};

use ashlar_config::{
    Files, Input, MissingValuePolicy, ResolvedVariables, Tree, check_supported_features, resolve_variables,
};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_eval::with_run_budget;
use ashlar_install::InUse;
use ashlar_plan::{FunctionResults, ProviderPin, Schemas};
use ashlar_port::{HostServices, Providers};
use ashlar_provider::{Environment, LaunchOptions, PluginOptions, Plugins, Purpose, Redactor, Timeouts};
use ashlar_provisioner::LocalExecPolicy;
use ashlar_state::State;
use ashlar_value::Value;

use crate::{
    extensions::Extensions,
    filesystem::{RunFiles, RunMode},
    host::SystemHost,
    limits::report_limit_error,
    modules::{Modules, RootModule},
    provider_functions::ProviderFunctions,
    providers::{
        ConfirmingProviders, LockFile, SelectedProviders, installer_for_upgrade, load_schemas, select,
    },
    redaction::{RedactingHooks, Redaction, for_output, redactor},
    remote_state::{Backends, RemoteStates},
    settings::{ProviderReuse, Settings},
};

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(60);

/// The environment and the accumulated diagnostics of one run.
pub(crate) struct RunContext<'a> {
    pub(crate) settings: &'a Settings,
    mode: RunMode,
    /// The context of function calls. It also holds the run's directory and evaluation budget.
    pub(crate) files: RunFiles,
    pub(crate) host: Arc<SystemHost>,
    /// When the run started, in RFC 3339 format.
    pub(crate) started_at: String,
    /// Additional environment variables for providers, provisioners and remote state backends.
    pub(crate) env: Vec<(OsString, OsString)>,
    pub(crate) extensions: Extensions<'a>,
    /// Determines whether the run shares validation results or provider processes with other runs. Only a plan changes
    /// the default, so an apply never uses a process at the same time as another run.
    pub(crate) purpose: Purpose,
    redaction: Redaction,
    pub(crate) sources: &'a mut Sources,
    pub(crate) diags: Diags,
}

/// How provider selection uses the dependency lock file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LockFileUse {
    /// Uses the locked versions.
    Read,
    /// Uses the locked versions. A local run records new providers and checksums.
    Update,
    /// Ignores the locked versions. A local run records the new ones.
    Upgrade,
}

/// The providers of a run. Their processes start on demand, and run until [`RunProviders::close`].
pub(crate) struct RunProviders {
    pub(crate) plugins: Arc<Plugins>,
    /// The providers that the engine calls. Usually this is `plugins` wrapped in [`ConfirmingProviders`], which repeats
    /// a call with a new process if a reused process reports an error. `open_providers` explains the exception.
    pub(crate) for_engine: Arc<dyn Providers>,
    pub(crate) functions: Arc<ProviderFunctions>,
    /// The version and digest of each provider, as a plan records them.
    pub(crate) pins: Vec<ProviderPin>,
    /// Protects the executables from cache eviction.
    _in_use: Vec<InUse>,
}

impl RunProviders {
    pub(crate) async fn close(&self) {
        self.functions.close().await;
        self.plugins.close().await;
    }
}

impl<'a> RunContext<'a> {
    /// Starts a run of the root module in `directory`.
    pub(crate) fn new(
        settings: &'a Settings,
        directory: &Path,
        mode: RunMode,
        sources: &'a mut Sources,
    ) -> Self {
        let host = Arc::new(SystemHost::default());
        let started_at = host.now();
        let files = RunFiles {
            plan_timestamp: started_at.clone(),
            budget: settings.evaluation.budget(),
            ..RunFiles::new(directory, &mode)
        };

        Self {
            settings,
            mode,
            files,
            host,
            started_at,
            env: Vec::new(),
            extensions: Extensions::default(),
            purpose: Purpose::default(),
            redaction: Redaction::none(),
            sources,
            diags: Diags::new(),
        }
    }

    /// Returns `None` if the run has an error, so that `?` ends it.
    pub(crate) fn ensure_no_errors(&self) -> Option<()> {
        (!self.diags.has_errors()).then_some(())
    }

    /// Returns the module tree, which is incomplete after an error, and the files of all its modules.
    pub(crate) fn load(&mut self, root: RootModule<'_>, modules: &Modules) -> (Tree, Files) {
        let mut resolver = modules.resolver(&root, &self.files.folder, &self.mode);
        let (tree, files, diags) = with_run_budget(&self.files.budget, || {
            root.load(self.extensions.version_check, &mut *resolver, self.sources)
        });
        self.diags.extend(diags);
        (tree, files)
    }

    /// Fails if the configuration is invalid, uses an unsupported feature, or has a provisioner that is not allowed.
    pub(crate) fn ensure_applicable(&mut self, tree: &Tree) -> Option<()> {
        self.diags.extend(check_supported_features(tree));
        if let LocalExecPolicy::Refused(reason) = self.settings.provisioners.programs {
            let errors = tree
                .members
                .values()
                .flat_map(|member| member.module.provisioners())
                .filter(|provisioner| &*provisioner.kind == "local-exec")
                .map(|provisioner| Diag::error("Provisioner not allowed", reason).at(provisioner.header));
            self.diags.extend(errors);
        }
        self.ensure_no_errors()
    }

    /// Computes the values of the root module's variables from `inputs`.
    ///
    /// A value of the wrong type does not fail this step, because the planner can still plan everything that does not
    /// depend on it. Its errors are in [`ResolvedVariables::refused`].
    pub(crate) fn resolve_variables(
        &mut self,
        tree: &Tree,
        inputs: &BTreeMap<Arc<str>, Input>,
        absent: MissingValuePolicy,
    ) -> Option<ResolvedVariables> {
        let (variables, diags) = with_run_budget(&self.files.budget, || {
            resolve_variables(tree.root(), inputs, absent, self.sources)
        });
        self.diags.extend(diags);

        if self.diags.has_errors() {
            self.diags.extend(variables.refused.into_values().flatten());
            return None;
        }
        Some(variables)
    }

    pub(crate) fn read_lock_file(&mut self) -> Result<LockFile, Diags> {
        match self.mode {
            RunMode::Local => LockFile::read(&self.files.folder, self.sources),
            RunMode::Confined { .. } => LockFile::read_confined(&self.files, self.sources),
        }
    }

    /// Selects and installs the providers that the configuration and the state require.
    pub(crate) async fn select_providers(
        &mut self,
        tree: &Tree,
        state: &State,
        usage: LockFileUse,
    ) -> Option<SelectedProviders> {
        let lock_file = self.read_lock_file();
        let (selected, existing) = if usage == LockFileUse::Upgrade {
            // An upgrade discards the locked versions, but keeps using the registry that the lock file was written for. It
            // replaces an invalid lock file instead of failing.
            let existing = lock_file.unwrap_or_default();
            let mut settings = self.settings.clone();
            settings.installer = installer_for_upgrade(&settings.installer, tree.root().dialect, &existing);
            let selected = select(&settings, tree, self.sources, state, &LockFile::default()).await;
            (selected, existing)
        } else {
            let existing = self.diags.take(lock_file)?;
            let selected = select(self.settings, tree, self.sources, state, &existing).await;
            (selected, existing)
        };
        let selected = self.diags.take(selected)?;

        // Only a local run writes the lock file. A Workspace's run must not write to its directory, in which a provider
        // could have placed links.
        if usage != LockFileUse::Read && matches!(self.mode, RunMode::Local) {
            let updated = selected.locks.clone().with_unused(&existing);
            if updated != existing {
                self.diags.take(updated.write(&self.files.folder))?;
            }
        }

        self.diags.extend(selected.warnings.clone());
        Some(selected)
    }

    /// Registers the run's secrets for redaction. Must precede [`Self::open_providers`], which captures the redactor.
    pub(crate) fn register_secrets(&mut self, variables: &BTreeMap<Arc<str>, Value>, state: &State) {
        let budget = Arc::downgrade(&self.files.budget);
        self.redaction = redactor(variables.values(), state, &self.env, self.extensions, budget);
        if let Some(credentials) = &self.settings.credentials {
            let redact_files = credentials.redact.clone();
            let redact_values = self.redactor();
            self.redaction.redact = Arc::new(move |text| redact_values(&redact_files(text)));
        }
    }

    /// Makes the providers and their functions available.
    ///
    /// In an apply, `planned` has the results of provider functions that the plan recorded. Each recorded call must
    /// return the same result again.
    pub(crate) fn open_providers(
        &mut self,
        mut selected: SelectedProviders,
        tree: &Tree,
        planned: FunctionResults,
    ) -> RunProviders {
        let plugins = self.new_plugins(&mut selected, tree);

        let functions = ProviderFunctions::new(plugins.clone(), planned);
        self.files.functions = Some(functions.clone());

        // A *shared check* is a drift check that shares its provider processes with other Workspaces. It does not need
        // to repeat single calls: unless it finds no changes, the whole check is repeated with processes of its own.
        let for_engine: Arc<dyn Providers> = match self.purpose {
            Purpose::SharedCheck { .. } => plugins.clone(),
            _ => Arc::new(ConfirmingProviders {
                plugins: plugins.clone(),
                is_tested: self.extensions.is_hypothetical,
            }),
        };

        RunProviders {
            for_engine,
            plugins,
            functions,
            pins: selected.pins,
            _in_use: selected.in_use,
        }
    }

    /// Takes the executables and sidecars out of `selected`. No process starts yet.
    fn new_plugins(&self, selected: &mut SelectedProviders, tree: &Tree) -> Arc<Plugins> {
        let settings = self.settings;
        let secrets = &self.redaction.secrets;
        let dialect = tree.root().dialect;
        let options = PluginOptions {
            launch: self.launch_options(),
            timeouts: Timeouts::default(),
            terraform_version: dialect.version().to_owned(),
            secrets: secrets.clone(),
        };

        // The providers own this clone of `files`. It is taken before `files.functions` refers to the providers, to
        // avoid a reference cycle.
        let backends = Backends::new(settings, self.files.clone(), &self.env);
        let states = Arc::new(RemoteStates::new(
            backends,
            settings.states.clone(),
            secrets.clone(),
        ));

        let binaries = mem::take(&mut selected.binaries);
        let sidecars = mem::take(&mut selected.sidecars);
        let installer = settings.installer.clone();
        let private_inputs = settings.credentials.as_ref().map(|files| files.providers.clone());
        let mut plugins = Plugins::new(
            binaries,
            options,
            settings.schemas.clone(),
            self.host.clone(),
            states,
        )
        .with_file_digest(Arc::new(move |path| installer.digests().sha256(path)))
        .with_private_inputs(private_inputs.unwrap_or_default())
        .with_dialect(dialect)
        .with_purpose(self.purpose.clone())
        .with_sidecars(sidecars, settings.turns.clone());

        if let Some(ProviderReuse { pool, tenant, anchor }) = settings.warm.clone() {
            // A pooled process outlives the run, so it must also protect its executable from eviction.
            plugins = plugins.with_pool(pool, tenant, Arc::new((anchor, selected.in_use.clone())));
        }
        Arc::new(plugins)
    }

    /// Fetches the schemas that the configuration and the state require. Closes the providers if that fails.
    pub(crate) async fn schemas_or_close(
        &mut self,
        providers: &RunProviders,
        tree: &Tree,
        state: &State,
    ) -> Option<Schemas> {
        let schemas = load_schemas(&providers.plugins, tree, state, None).await;
        if schemas.is_err() {
            providers.close().await;
        }
        self.diags.take(schemas)
    }

    /// The sandbox and environment of providers and `local-exec` commands.
    pub(crate) fn launch_options(&self) -> LaunchOptions {
        let settings = self.settings;
        let source = self.mode.source_root().unwrap_or(&self.files.folder);
        let credentials = settings.credentials.iter().map(|files| files.directory.clone());
        LaunchOptions {
            launcher: settings.launcher.clone(),
            fence: settings.fence,
            bounds: settings.bounds,
            environment: if settings.inherit_environment {
                Environment::Inherited(self.env.clone())
            } else {
                Environment::Only(self.env.clone())
            },
            working_folder: self.files.folder.clone(),
            scratch: settings.scratch.clone(),
            readable: [source.to_owned()].into_iter().chain(credentials).collect(),
            writable: settings.writable.clone(),
            redact: for_output(self.redactor()),
            handshake: HANDSHAKE_TIMEOUT,
        }
    }

    /// The caller's engine hooks, extended to register sensitive arguments for redaction.
    pub(crate) fn hooks(&self) -> RedactingHooks<'a> {
        RedactingHooks {
            inner: self.extensions.hooks,
            secrets: self.redaction.secrets.clone(),
        }
    }

    pub(crate) fn redactor(&self) -> Redactor {
        self.redaction.redact.clone()
    }

    /// Returns the run's diagnostics. An exceeded limit is reported once, as the first error.
    pub(crate) fn finish(mut self) -> Diags {
        report_limit_error(&self.files.budget, self.sources, &mut self.diags);
        self.diags
    }
}
