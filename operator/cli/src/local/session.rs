//! What plan and apply do alike: find the folder, take its lock, plan, show.

use std::{
    collections::BTreeMap,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::Context;
use ashlar_addr::Provider;
use ashlar_config::{Files, Input};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_plan::{Hooks, Mode, Options, Plan, Schemas, Selection, generated_file, text};
use ashlar_provider::{Fence, Launcher, REATTACH, Redactor, SchemaCache, Sidecar};
use ashlar_provisioner::{LocalPrograms, Rules};
use ashlar_runner::{
    Extensions, Modules, PlanOutcome, PlanRequest, Settings, THREAD_STACK, plan, plan_unsaved, plan_with,
};
use ashlar_sources::Reach;
use ashlar_state::State;
use ashlar_store::{
    Recovered,
    file::{FileStore, StateFile},
    kube::SecretStates,
};

use super::{
    asking, backend, identity::Identity, inputs, installing, messages, packages::Fetched, progress::teller,
    workspace,
};
use crate::{
    args::{Basics, Choices, Place},
    printer::{Printer, Told},
};

/// The summary of the error that another holds the lock.
const BUSY: &str = "Error acquiring the state lock";

/// How long after that it is looked again.
const LOOK_AGAIN: Duration = Duration::from_millis(500);

/// A folder at work.
pub(crate) struct Session<'a> {
    pub(crate) printer: &'a Printer,
    pub(crate) dir: PathBuf,
    /// The workspace that is selected.
    pub(crate) workspace: String,
    /// Where its state lies.
    pub(crate) state: StateFile,
    /// To be kept once its lock is taken.
    note: backend::Note,
    pub(crate) settings: Settings,
    pub(crate) identity: Identity,
    /// Removed when the command ends.
    _scratch: tempfile::TempDir,
}

/// A plan with its stored form, which is empty if it was not requested.
pub(crate) struct Ready {
    pub(crate) plan: Plan,
    pub(crate) bytes: Vec<u8>,
    /// The digest, if it has been computed. See [`Session::digest`].
    pub(crate) digest: Option<String>,
    /// The values of variables that it was made with, for those that are not kept with it, and their texts.
    pub(crate) inputs: BTreeMap<Arc<str>, Input>,
    pub(crate) sources: Sources,
}

/// What came of planning, with what is to be said of it.
pub(crate) struct Made {
    /// The plan; with errors it is as far as planning came, if it came to anything.
    pub(crate) ready: Option<Ready>,
    pub(crate) text: String,
    pub(crate) diags: Diags,
    pub(crate) sources: Sources,
}

/// What is to be planned.
pub(crate) struct Asked<'a> {
    pub(crate) basics: &'a Basics,
    pub(crate) choices: &'a Choices,
    pub(crate) destroy: bool,
    /// The file for what is made up of imported objects that nothing declares.
    pub(crate) generate: Option<&'a Path>,
    /// What these files add to the root module.
    pub(crate) more: Files,
    /// The digest of the last plan whose apply began.
    pub(crate) last_begun: Option<&'a str>,
    pub(crate) purpose: Purpose,
}

/// How a plan will be used.
#[derive(Clone, Copy)]
pub(crate) enum Purpose {
    /// It is only printed.
    Show,
    /// It is saved or applied.
    Store,
    /// It reads the objects that it imports, and does not compare them with the configuration.
    Import,
}

struct OnlyReads;

impl Hooks for OnlyReads {
    fn only_reads(&self) -> bool {
        true
    }
}

impl<'a> Session<'a> {
    pub(crate) fn open(place: &Place, scope: backend::Scope, printer: &'a Printer) -> anyhow::Result<Self> {
        let dir = folder(place)?;
        let scratch = scratch()?;
        let settings = settings(place, &dir, scratch.path(), printer)?;
        let (workspace, state, note) =
            workspace::selected_to_change(&dir, place.backends.elsewhere(), scope, printer)?;
        let identity = Identity::open(&dir)?;
        Ok(Self {
            printer,
            dir,
            workspace,
            state,
            note,
            settings,
            identity,
            _scratch: scratch,
        })
    }

    /// Takes the state's lock and reads the state. One that another holds is waited for, so long.
    pub(crate) async fn lock(
        &self,
        operation: &str,
        patience: Duration,
    ) -> anyhow::Result<(FileStore, Recovered)> {
        let until = Instant::now() + patience;
        let is_busy = |diags: &Diags| diags.iter().any(|diag| &*diag.summary == BUSY);
        let mut opened = FileStore::open(self.state.clone(), operation).await;
        if opened.as_ref().is_err_and(is_busy) && !patience.is_zero() {
            self.printer
                .note("Acquiring state lock. This may take a few moments...");
        }
        while opened.as_ref().is_err_and(is_busy) && Instant::now() < until {
            tokio::time::sleep(LOOK_AGAIN).await;
            opened = FileStore::open(self.state.clone(), operation).await;
        }
        let (store, recovered) = opened.map_err(|diags| self.told(&diags, &Sources::new()))?;
        self.printer.diags(&recovered.warnings, &Sources::new());
        self.note.keep()?;
        Ok((store, recovered))
    }

    /// Plans and shows the plan; with errors as far as planning came, marked as errored.
    pub(crate) async fn plan(&self, state: State, asked: Asked<'_>) -> anyhow::Result<Ready> {
        let made = self.make_plan(state, asked).await?;
        match &made.ready {
            Some(ready) if self.printer.is_for_programs() => {
                for told in messages::of_plan(&ready.plan) {
                    self.printer.message(told);
                }
            }
            _ => self.printer.result(&made.text),
        }
        self.printer.diags(&made.diags, &made.sources);
        made.ready.ok_or_else(|| Told.into())
    }

    /// Plans and shows nothing.
    pub(crate) async fn make_plan(&self, state: State, asked: Asked<'_>) -> anyhow::Result<Made> {
        let Asked {
            basics,
            choices,
            destroy,
            generate,
            more,
            last_begun,
            purpose,
        } = asked;
        let dialect = basics.language.dialect;
        if let Some(why) = choices.conflict(destroy) {
            anyhow::bail!("{why}");
        }
        if generate.is_some() && (destroy || choices.refresh_only) {
            anyhow::bail!(
                "--generate-config-out cannot be combined with destroy mode or --refresh-only, because \
                 those plans do not import resources."
            );
        }
        // As with Terraform, it stands where the command is run, not in the module's folder.
        if let Some(file) = generate.filter(|file| file.exists()) {
            anyhow::bail!(
                "The file {} already exists, and --generate-config-out does not overwrite files. Move the \
                 file or choose another name.",
                file.display()
            );
        }
        let mut sources = Sources::new();
        let (mut given, faults) = inputs::gather(&self.dir, &basics.values, &mut sources)?;
        if faults.has_errors() {
            return Err(self.told(&faults, &sources));
        }
        let mode = if destroy {
            Mode::Destroy
        } else if choices.refresh_only || choices.invoke.is_some() {
            Mode::RefreshOnly
        } else {
            Mode::Normal
        };
        let mut files = inputs::files_in(&self.dir, dialect)?;
        if files.is_empty() && mode != Mode::Destroy && !choices.is_refresh {
            return Err(self.told(&unconfigured(&self.dir).into(), &sources));
        }
        if !self.printer.is_for_programs() {
            asking::fill(&basics.asking, &files, dialect, &mut given);
        }
        let fetched = Fetched::open(&self.dir, &basics.fetching, self.printer)?;
        let again = (given.clone(), sources.clone());
        files.extend(more);
        let request = PlanRequest {
            modules: Modules::Fetched(fetched.packages.clone()),
            files,
            inputs: given,
            sources,
            env: Vec::new(),
            options: Options {
                mode,
                refresh: choices.refresh,
                replace: choices.replace.clone(),
                parallelism: basics.parallelism,
                workspace: self.workspace.clone(),
                dialect,
                allow_deferral: choices.allow_deferral,
                invoke: choices.invoke.iter().cloned().collect(),
                selection: Selection {
                    targets: choices.limits.targets.clone(),
                    excludes: choices.limits.excludes.clone(),
                },
            },
            state,
            folder: self.dir.clone(),
            confines: None,
            held: Vec::new(),
            upgrade: basics.fetching.upgrade,
            generate: generate.map(generated_name),
        };
        let progress = teller(self.printer);
        let PlanOutcome {
            plan,
            schemas,
            sources,
            diags,
            redact,
        } = match purpose {
            Purpose::Show => plan_unsaved(&self.settings, request, &*progress).await,
            Purpose::Store => plan(&self.settings, request, &*progress).await,
            Purpose::Import => {
                let extensions = Extensions::default().with_hooks(&OnlyReads);
                plan_with(&self.settings, request, &*progress, extensions).await
            }
        };
        drop(progress);
        fetched.keep(plan.is_some())?;
        let diags = masked(
            backend::without_settled(diags, &self.dir, basics.place.backends.elsewhere()),
            &redact,
        );
        let made_up = plan.as_ref().and_then(|(plan, _)| generated_file(plan));
        if let Some((file, text)) = generate.zip(made_up) {
            std::fs::write(file, text).with_context(|| format!("Failed to write {}", file.display()))?;
        }
        let (text, digest) = plan.as_ref().map_or_else(Default::default, |(plan, _)| {
            let identity = &self.identity;
            std::thread::scope(|scope| {
                let hash = || plan.wants_apply().then(|| identity.digest(plan, last_begun));
                let thread = std::thread::Builder::new().stack_size(THREAD_STACK);
                let hashing = thread.spawn_scoped(scope, hash);
                let text = plan_text(plan, &self.dir, &schemas, self.printer.style());
                (text, hashing.ok().and_then(|thread| thread.join().ok()?))
            })
        });
        let ready = plan.map(|(plan, bytes)| Ready {
            digest,
            plan,
            bytes,
            inputs: again.0,
            sources: again.1,
        });
        Ok(Made {
            ready,
            text,
            diags,
            sources,
        })
    }

    /// The digest that approves a plan.
    pub(crate) fn digest(&self, ready: &Ready, recovered: &Recovered) -> String {
        let compute = || self.identity.digest(&ready.plan, recovered.begun.as_deref());
        ready.digest.clone().unwrap_or_else(compute)
    }

    /// Prints diagnostics and gives the error that says so.
    pub(crate) fn told(&self, diags: &Diags, sources: &Sources) -> anyhow::Error {
        self.printer.told(diags, sources)
    }
}

/// Nothing but a destruction and a refresh is planned without a configuration.
///
/// Source: Terraform `internal/backend/local/backend_plan.go`, `backend_refresh.go`.
fn unconfigured(dir: &Path) -> Diag {
    let detail = format!(
        "The directory {} contains no .tf files. Select the root module with --dir. To destroy every \
         resource in the state, use `ashlar destroy` or `ashlar plan --destroy`.",
        dir.display()
    );
    Diag::error("No configuration files", detail)
}

/// What a file is called among those of the module: by its own name, as one that is read.
fn generated_name(file: &Path) -> Arc<str> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    if name.ends_with(".tf") {
        name.into()
    } else {
        format!("{name}.tf").into()
    }
}

/// The root module's folder, as an absolute path.
pub(crate) fn folder(place: &Place) -> anyhow::Result<PathBuf> {
    std::path::absolute(&place.dir)
        .with_context(|| format!("Failed to resolve directory {}", place.dir.display()))
}

/// A folder for what lasts as long as the command.
pub(crate) fn scratch() -> anyhow::Result<tempfile::TempDir> {
    let made = tempfile::Builder::new()
        .prefix("ashlar-")
        .permissions(PermissionsExt::from_mode(0o700))
        .tempdir();
    made.context("Failed to create a temporary directory (check TMPDIR)")
}

/// This executable's `launch` command.
pub(crate) fn launcher() -> anyhow::Result<Launcher> {
    Ok(Launcher {
        program: std::env::current_exe().context("Failed to locate the ashlar executable")?,
        arguments: vec!["launch".into()],
    })
}

/// How providers are found and started for a folder.
pub(crate) fn settings(
    place: &Place,
    dir: &Path,
    scratch: &Path,
    printer: &Printer,
) -> anyhow::Result<Settings> {
    let launcher = launcher()?;
    Ok(Settings {
        installer: installing::installer(place, dir, printer)?,
        scratch: scratch.to_owned(),
        writable: Vec::new(),
        launcher,
        fence: Fence::Off,
        bounds: Default::default(),
        inherit_environment: true,
        provisioners: Rules {
            programs: LocalPrograms::Allowed,
            reach: Reach::everything(),
            agent: std::env::var_os("SSH_AUTH_SOCK").map(PathBuf::from),
        },
        states: Some(Arc::new(SecretStates::OfPerson)),
        credentials: None,
        pinned_versions: Default::default(),
        allowed_providers: Default::default(),
        warm: None,
        sidecars: Arc::new(reattached()?),
        turns: Default::default(),
        evaluation: place.evaluation.settings(),
        schemas: Arc::new(SchemaCache::kept_in(cache_folder(dir).join("schemas"))),
    })
}

/// Providers that run already, as Terraform is told of them.
fn reattached() -> anyhow::Result<BTreeMap<Provider, Sidecar>> {
    let text = std::env::var(REATTACH).unwrap_or_default();
    Sidecar::of_variable(&text).map_err(|why| anyhow::anyhow!("Invalid {REATTACH}: {why}"))
}

/// Diagnostics without what is sensitive: a provider may quote it.
pub(crate) fn masked(diags: Diags, redact: &Redactor) -> Diags {
    diags.map(|mut diag| {
        diag.summary = redact(&diag.summary).into();
        diag.detail = redact(&diag.detail);
        for named in diag.values.iter_mut().flatten() {
            named.is = redact(&named.is);
        }
        diag
    })
}

/// Where what is the same for all folders is kept.
pub(crate) fn cache_folder(dir: &Path) -> PathBuf {
    let home = || std::env::home_dir().map(|home| home.join(".cache"));
    let base = std::env::var_os("XDG_CACHE_HOME")
        .map(PathBuf::from)
        .or_else(home);
    base.unwrap_or_else(|| dir.join(".ashlar")).join("ashlar")
}

/// Renders a plan with only its relevant drift, or with all drift if its configuration cannot be loaded.
pub(crate) fn plan_text(plan: &Plan, dir: &Path, schemas: &Schemas, style: text::Style) -> String {
    let config = if plan.drift.is_empty() {
        None
    } else {
        ashlar_runner::config_of_plan(dir, plan).ok()
    };
    text::render_with_config(plan, config.as_ref(), schemas, style)
}
