//! The steps that `plan`, `apply` and `import` share: locking the state and creating a plan.
//!
//! An *uncertain change* is one that an interrupted run started, and whose outcome is unknown.

use std::{
    collections::BTreeMap,
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::Context;
use ashlar_config::{Files, Input};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_plan::{Hooks, Mode, Options, Plan, RefreshScope, Schemas, Selection, generated_file};
use ashlar_runner::{Extensions, Modules, PlanOutcome, PlanRequest, PlanUsage, THREAD_STACK, plan_for};
use ashlar_state::State;
use ashlar_store::{
    Recovered,
    file::{FileStore, OpenError, StateLock},
};

use super::{
    backend,
    identity::Identity,
    inputs,
    packages::ModuleDownloads,
    prompt,
    workdir::Workdir,
    workspace::{self, Selected},
};
use crate::{
    args::{PlanOptions, RootArgs, RunArgs},
    ui::{AlreadyReported, Printer, diagnostics::redact_diags, messages, plan_text, progress},
};

const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(500);
const MINIMAL_REFRESH_NOTICE: &str = "\nMinimal refresh: the plan did not check unchanged or deleted objects for drift. \
                                      To read them, omit --minimal-refresh.";

/// A root module and its selected workspace.
pub(crate) struct Session<'a> {
    pub(crate) printer: &'a Printer,
    pub(crate) workdir: Workdir,
    pub(crate) workspace: Selected,
    identity: Identity,
}

/// A plan, and the inputs that are needed to save or apply it.
pub(crate) struct PreparedPlan {
    pub(crate) plan: Plan,
    /// The encoded plan. Empty if its `Purpose` needs no encoding.
    pub(crate) bytes: Vec<u8>,
    /// The digest, if it has been computed. See [`Session::digest`].
    pub(crate) digest: Option<String>,
    /// The variable values and their source files. The apply needs them because plans omit ephemeral values.
    pub(crate) inputs: BTreeMap<Arc<str>, Input>,
    pub(crate) sources: Sources,
}

/// The result of planning. The text of the plan has already been printed, but the diagnostics have not.
pub(crate) struct PlanResult {
    /// After an error, the plan is partial or absent.
    pub(crate) prepared: Option<PreparedPlan>,
    pub(crate) diags: Diags,
    pub(crate) sources: Sources,
}

impl PlanResult {
    /// Prints the diagnostics. In JSON mode, prints the plan first. Fails if there is not even a partial plan.
    pub(crate) fn print(self, printer: &Printer) -> anyhow::Result<PreparedPlan> {
        if printer.is_json()
            && let Some(prepared) = &self.prepared
        {
            for message in messages::from_plan(&prepared.plan) {
                printer.message(message);
            }
        }

        printer.diags(&self.diags, &self.sources);
        Ok(self.prepared.ok_or(AlreadyReported)?)
    }
}

pub(crate) struct PlanParams<'a> {
    pub(crate) run: &'a RunArgs,
    pub(crate) options: &'a PlanOptions,
    pub(crate) destroy: bool,
    /// The file for `--generate-config-out`.
    pub(crate) generate: Option<&'a Path>,
    /// Generated files to add to the root module.
    pub(crate) extra_files: Files,
    /// The digest of the last plan whose apply began.
    pub(crate) last_begun: Option<&'a str>,
    /// Whether an interrupted run left changes with an unknown outcome.
    pub(crate) has_uncertain_changes: bool,
    pub(crate) purpose: Purpose,
}

/// How a plan will be used.
#[derive(Clone, Copy)]
pub(crate) enum Purpose {
    /// It is only printed.
    Show,
    /// It is saved.
    Store,
    /// It is applied by this process.
    Apply,
    /// It reads the objects that it imports, and does not compare them with the configuration.
    Import,
}

impl PlanParams<'_> {
    /// Fails if the options contradict each other, or would overwrite a file.
    fn check(&self) -> anyhow::Result<()> {
        if let Some(reason) = self.options.conflict(self.destroy) {
            anyhow::bail!("{reason}");
        }

        let Some(file) = self.generate else {
            return Ok(());
        };
        if self.destroy || self.options.refresh_only {
            anyhow::bail!(
                "--generate-config-out cannot be combined with destroy mode or --refresh-only, because \
                 those plans do not import resources."
            );
        }
        // As in Terraform, the path is relative to the working directory, not to `--dir`.
        if file.exists() {
            anyhow::bail!(
                "The file {} already exists, and --generate-config-out does not overwrite files. Move the \
                 file or choose another name.",
                file.display()
            );
        }
        Ok(())
    }

    fn engine_options(&self, workspace: &str) -> Options {
        let options = self.options;
        let mode = if self.destroy {
            Mode::Destroy
        } else if options.refresh_only || options.invoke.is_some() {
            Mode::RefreshOnly
        } else {
            Mode::Normal
        };

        Options {
            mode,
            refresh: options.refresh,
            replace: options.replace.clone(),
            parallelism: self.run.parallelism,
            workspace: workspace.to_owned(),
            dialect: self.run.language.dialect,
            allow_deferral: options.allow_deferral,
            invoke: options.invoke.iter().cloned().collect(),
            selection: Selection {
                targets: options.targeting.targets.clone(),
                excludes: options.targeting.excludes.clone(),
            },
        }
    }
}

struct ImportHooks;

impl Hooks for ImportHooks {
    fn only_reads(&self) -> bool {
        true
    }
}

struct MinimalRefreshHooks;

impl Hooks for MinimalRefreshHooks {
    fn refresh_scope(&self) -> RefreshScope {
        RefreshScope::Changed
    }
}

impl<'a> Session<'a> {
    pub(crate) fn open(root: &RootArgs, scope: backend::Scope, printer: &'a Printer) -> anyhow::Result<Self> {
        let workdir = Workdir::open(root, printer)?;
        Ok(Self {
            printer,
            workspace: workspace::selected(&workdir.path, root.backend_args, scope, printer)?,
            identity: Identity::open(&workdir.path)?,
            workdir,
        })
    }

    /// Locks and reads the state. Waits up to `timeout` if another process holds the lock.
    pub(crate) async fn lock(
        &self,
        operation: &str,
        timeout: Duration,
    ) -> anyhow::Result<(FileStore, Recovered)> {
        let open = || FileStore::try_open(self.workspace.state.clone(), operation);
        self.wait_for_lock(timeout, open).await
    }

    /// Like [`Self::lock`], for a command that does not write the state.
    pub(crate) async fn lock_read_only(
        &self,
        operation: &str,
        timeout: Duration,
    ) -> anyhow::Result<(StateLock, Recovered)> {
        let open = || StateLock::try_open(self.workspace.state.clone(), operation);
        self.wait_for_lock(timeout, open).await
    }

    async fn wait_for_lock<T, F>(
        &self,
        timeout: Duration,
        open: impl Fn() -> F,
    ) -> anyhow::Result<(T, Recovered)>
    where
        F: Future<Output = Result<(T, Recovered), OpenError>>,
    {
        let deadline = Instant::now() + timeout;
        let mut opened = open().await;
        if matches!(opened, Err(OpenError::Locked(_))) && !timeout.is_zero() {
            self.printer
                .note("Waiting for another process to release the state lock...");
        }
        while matches!(opened, Err(OpenError::Locked(_))) && Instant::now() < deadline {
            tokio::time::sleep(LOCK_RETRY_INTERVAL).await;
            opened = open().await;
        }

        let (store, recovered) = opened
            .map_err(OpenError::into_diags)
            .map_err(self.printer.reporter())?;
        self.printer.diags(&recovered.warnings, &Sources::new());
        self.workspace.record.save()?;
        Ok((store, recovered))
    }

    /// Creates a plan. Prints progress, invalid inputs and, except for an import, the text of the plan.
    pub(crate) async fn plan(&self, state: State, params: PlanParams<'_>) -> anyhow::Result<PlanResult> {
        params.check()?;
        let engine_options = params.engine_options(&self.workspace.name);
        let PlanParams {
            run,
            options,
            destroy,
            generate,
            extra_files,
            last_begun,
            has_uncertain_changes,
            purpose,
        } = params;
        let dialect = run.language.dialect;
        let dir = &self.workdir.path;

        let mut sources = Sources::new();
        let (mut variables, variable_diags) = inputs::collect_variables(dir, &run.values, &mut sources)?;
        if variable_diags.has_errors() {
            return Err(self.printer.report(&variable_diags, &sources));
        }

        let mut files = inputs::read_config(dir, dialect)?;
        if files.is_empty() && !destroy && !options.is_refresh {
            return Err(self.printer.report(&no_configuration_error(dir).into(), &sources));
        }

        if !self.printer.is_json() && run.prompt.is_allowed() {
            prompt::ask_for_variables(&files, dialect, &mut variables);
        }

        let downloads = ModuleDownloads::open(dir, &run.download, self.printer)?;
        let apply_inputs = variables.clone();
        let apply_sources = sources.clone();
        files.extend(extra_files);
        let request = PlanRequest {
            modules: Modules::Fetched(downloads.packages.clone()),
            files,
            inputs: variables,
            sources,
            env: Vec::new(),
            options: engine_options,
            state,
            folder: dir.clone(),
            confines: None,
            held: Vec::new(),
            upgrade: run.download.upgrade,
            generate: generate.map(generated_name),
        };

        let mut extensions = Extensions::default().with_version_check(run.version.check());
        // With uncertain changes, every object must be read, because approving the plan acknowledges those changes.
        let is_minimal = options.minimal_refresh && !has_uncertain_changes;
        if is_minimal {
            extensions = extensions.with_hooks(&MinimalRefreshHooks);
        } else if options.minimal_refresh {
            self.printer.note(
                "Reading every object despite --minimal-refresh, because an earlier run was interrupted.",
            );
        }

        let progress = progress::reporter(self.printer);
        let (usage, extensions) = match purpose {
            Purpose::Show => (PlanUsage::Show, extensions),
            Purpose::Store => (PlanUsage::Store, extensions),
            Purpose::Apply => (PlanUsage::Apply, extensions),
            Purpose::Import => (PlanUsage::Store, extensions.with_hooks(&ImportHooks)),
        };
        let PlanOutcome {
            plan,
            schemas,
            sources,
            diags,
            redact,
        } = plan_for(&self.workdir.settings, request, &*progress, extensions, usage).await;
        drop(progress);

        downloads.save(plan.is_some())?;
        let diags = redact_diags(
            backend::without_unused_warning(diags, dir, run.root.backend_args),
            &redact,
        );
        let generated = plan.as_ref().and_then(|(plan, _)| generated_file(plan));
        if let Some(file) = generate
            && let Some(text) = generated
        {
            std::fs::write(file, text).with_context(|| format!("Failed to write {}", file.display()))?;
        }

        let digest = match (&plan, purpose) {
            (None, _) | (_, Purpose::Import) => None,
            (Some((plan, _)), _) => self.print_and_hash(plan, &schemas, last_begun),
        };
        if is_minimal && plan.is_some() && !self.printer.is_json() {
            self.printer.note(MINIMAL_REFRESH_NOTICE);
        }

        let prepared = plan.map(|(plan, bytes)| PreparedPlan {
            digest,
            plan,
            bytes,
            inputs: apply_inputs,
            sources: apply_sources,
        });
        Ok(PlanResult {
            prepared,
            diags,
            sources,
        })
    }

    /// Prints the text of a plan, except in JSON mode, while another thread computes the plan's digest.
    ///
    /// Returns the digest, or `None` if the plan has nothing to apply or the thread fails. [`Self::digest`] computes a
    /// missing digest on demand.
    fn print_and_hash(&self, plan: &Plan, schemas: &Schemas, last_begun: Option<&str>) -> Option<String> {
        let identity = &self.identity;
        std::thread::scope(|scope| {
            let hash = || plan.wants_apply().then(|| identity.digest(plan, last_begun));
            let thread = std::thread::Builder::new().stack_size(THREAD_STACK);
            let hashing = thread.spawn_scoped(scope, hash);
            if !self.printer.is_json() {
                plan_text::print(plan, &self.workdir.path, schemas, self.printer);
            }
            hashing.ok()?.join().ok()?
        })
    }

    /// The digest that approves a plan.
    pub(crate) fn digest(&self, prepared: &PreparedPlan, recovered: &Recovered) -> String {
        let compute = || self.identity.digest(&prepared.plan, recovered.begun.as_deref());
        prepared.digest.clone().unwrap_or_else(compute)
    }
}

/// The error for a directory without configuration files. Only a destroy plan and the `refresh` command work without them.
///
/// Behavior reference: Terraform `internal/backend/local/backend_plan.go`, `backend_refresh.go`.
fn no_configuration_error(dir: &Path) -> Diag {
    let detail = format!(
        "Expected .tf files in {}, but found none. Select the root module with --dir. To destroy every \
         resource in the state, use `ashlar destroy` or `ashlar plan --destroy`.",
        dir.display()
    );
    Diag::error("No configuration files", detail)
}

/// The name under which generated configuration is loaded into the root module. It must end in `.tf`.
fn generated_name(file: &Path) -> Arc<str> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    if name.ends_with(".tf") {
        name.into()
    } else {
        format!("{name}.tf").into()
    }
}
