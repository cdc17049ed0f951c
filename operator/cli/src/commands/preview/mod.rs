//! `ashlar plan -f`: previews a Workspace manifest in a temporary directory.
//!
//! The controller's [`Preview`] resolves files, variables, environment and plan options, so they have the same
//! meaning as in a cluster. The state is never locked or written.

mod download;
mod manifests;
mod workdir;

use std::{path::Path, process::ExitCode, sync::Arc};

use anyhow::{bail, ensure};
use ashlar_api::WorkspaceSpec;
use ashlar_command::manifest::bullets;
use ashlar_controller::{Preview, PreviewError};
use ashlar_diag::Sources;
use ashlar_provider::Redactor;
use ashlar_runner::{Extensions, Modules, PlanOutcome, PlanRequest, plan_with};
use ashlar_state::State;
use kube::ResourceExt;
use tokio::signal::unix::{SignalKind, signal};

use self::{download::Downloader, manifests::Manifests};
use super::status;
use crate::{
    args::{PlanArgs, PreviewArgs, StateArgs},
    local::{
        backend::is_unused_warning,
        inputs,
        workdir::{create_temp_dir, settings},
    },
    state_store,
    ui::{Printer, diagnostics::redact_diags, messages, plan_text, progress},
};

pub(crate) async fn run(args: &PlanArgs, printer: &Printer) -> anyhow::Result<ExitCode> {
    ensure!(
        !args.preview.filenames.is_empty(),
        "--name, --source-dir, --state, --namespace and --suffix apply only to a Workspace preview. Pass \
         the manifest with -f."
    );

    let manifests = manifests::load(&args.preview)?;
    let preview = resolve(&manifests, &args.preview)?;
    let spec = &manifests.workspace.spec;
    printer.note(&format!(
        "Previewing Workspace {:?} in mode {:?}.",
        manifests.workspace.name_any(),
        spec.mode
    ));
    let state = read_state(args, &spec.terraform_workspace, printer).await?;
    warn_about_differences(spec, printer);

    let scratch = create_temp_dir()?;
    let source_copy = create_temp_dir()?;
    remove_on_signal([scratch.path().to_owned(), source_copy.path().to_owned()])?;
    let workdir = source_copy.path().canonicalize()?;
    let downloader = Downloader::new(&manifests, scratch.path(), printer)?;
    let modules = Modules::Fetched(downloader.modules()?);
    let source_view = match (preview.files(), &args.preview.source_dir) {
        (Some(files), _) => {
            workdir::write(files, &workdir)?;
            Default::default()
        }
        (None, Some(checkout)) => {
            printer.note(&format!("Source: local directory {}", checkout.display()));
            workdir::copy(checkout, &workdir, printer)?.encode()
        }
        (None, None) => {
            let content = downloader.source().await?;
            workdir::copy(&content.folder, &workdir, printer)?.encode()
        }
    };

    let root = workdir::root_module(&workdir, spec.source.path.as_deref())?;
    ashlar_sources::check_unpacked(&root)?;
    let read_config = || inputs::read_config(&root, preview.options().dialect);
    ensure!(
        !read_config()?.is_empty(),
        "The root module has no configuration files. Check spec.source.path and spec.dialect."
    );
    workdir::add_extra_files(&spec.source.extra_files, &root)?;
    let files = read_config()?;

    let unresolved_root = workdir.join(spec.source.path.as_deref().unwrap_or_default());
    let has_state = !state.lineage.is_empty();
    let request = PlanRequest {
        files,
        modules,
        inputs: preview.variables(&unresolved_root).map_err(printer.reporter())?,
        sources: Sources::new(),
        env: preview.env(),
        options: preview.options().clone(),
        state,
        folder: root.clone(),
        // `confines` restricts file access to the copy of the source. The copy can lack some entries of the source, and
        // `held` describes which parts are present.
        confines: Some(workdir),
        held: source_view.into_iter().map(Into::into).collect(),
        upgrade: args.run.download.upgrade,
        generate: None,
    };

    let settings = settings(&args.run.root, scratch.path(), scratch.path(), printer)?;
    let public_env = preview.public_env();
    let extensions = Extensions::default()
        .with_public_env(&public_env)
        .with_version_check(preview.version_check());
    let mut outcome = plan_with(&settings, request, &*progress::reporter(printer), extensions).await;

    preview.suggest_variable_files(&unresolved_root, &mut outcome.diags);
    // The user has supplied a state, so omit the warning that the module's `backend` block has no effect.
    if has_state {
        outcome.diags = outcome
            .diags
            .into_iter()
            .filter(|diag| !is_unused_warning(diag))
            .collect();
    }
    Ok(report(outcome, preview, &root, args, printer))
}

fn warn_about_differences(spec: &WorkspaceSpec, printer: &Printer) {
    let sidecars = spec
        .providers
        .as_ref()
        .and_then(|providers| providers.sidecars.as_ref());
    if sidecars.is_some_and(|sidecars| !sidecars.is_empty()) {
        printer.note("Warning: spec.providers.sidecars is not previewed. These providers run locally.");
    }
    if spec.suspend {
        printer.note("Warning: spec.suspend is true, so the operator would not plan this Workspace.");
    }
}

/// Removes the copy of the source if the command is interrupted. A preview holds no lock, so it can exit immediately.
fn remove_on_signal(directories: [std::path::PathBuf; 2]) -> std::io::Result<()> {
    for kind in [SignalKind::interrupt(), SignalKind::terminate()] {
        let mut signal = signal(kind)?;
        let directories = directories.clone();
        tokio::spawn(async move {
            signal.recv().await;
            for directory in directories {
                let _ = std::fs::remove_dir_all(directory);
            }
            // This is how a shell reports a process that a signal has ended.
            std::process::exit(128 + kind.as_raw_value());
        });
    }
    Ok(())
}

/// Resolves the Workspace's references, or reports all that are unresolved.
fn resolve(manifests: &Manifests, args: &PreviewArgs) -> anyhow::Result<Preview> {
    let source = &manifests.workspace.spec.source;
    ensure!(
        source.is_fetched() || (source.path.is_none() && args.source_dir.is_none()),
        "spec.source.path and --source-dir apply only to git, OCI and Flux sources."
    );

    let mut problems = String::new();
    if let (Some(flux), None) = (&source.source_ref, &args.source_dir) {
        problems += &bullets([format!(
            "spec.source.sourceRef: {} {:?} is available only in a cluster. Pass a local checkout with \
             --source-dir.",
            flux.kind.as_str(),
            flux.name
        )]);
    }

    match Preview::new(&manifests.workspace, &manifests.config_maps, &manifests.secrets) {
        Ok(preview) if problems.is_empty() => return Ok(preview),
        Ok(_) => {}
        Err(PreviewError::Invalid(error)) => problems += &bullets([error]),
        Err(PreviewError::Unresolved(errors)) => {
            problems += &bullets(errors);
            problems += &format!(
                "\n\nIf a ConfigMap or Secret is missing, add its manifest with another -f. Its namespace \
                 must be {:?} or unset.",
                manifests.workspace.namespace().unwrap_or_default()
            );
        }
    }
    bail!(
        "Cannot preview Workspace {:?}:{problems}",
        manifests.workspace.name_any()
    )
}

/// Reads the selected state and prints where it came from.
async fn read_state(args: &PlanArgs, workspace: &str, printer: &Printer) -> anyhow::Result<State> {
    let (state, origin) = match &args.preview {
        PreviewArgs {
            state: Some(path), ..
        } => (state_store::read_file(path, printer)?, path.display().to_string()),
        PreviewArgs {
            namespace: Some(namespace),
            suffix: Some(suffix),
            ..
        } => {
            let selector = StateArgs {
                dir: args.run.root.dir.clone(),
                backend_args: args.run.root.backend_args,
                namespace: Some(namespace.clone()),
                workspace: workspace.to_owned(),
                suffix: Some(suffix.clone()),
            };
            let pulled = state_store::pull(&selector, printer).await?;
            (
                pulled.recovered.state,
                format!(
                    "Secret {namespace}/{}{suffix}",
                    ashlar_store::kube::Slot::secret_prefix(workspace)
                ),
            )
        }
        _ => {
            printer
                .note("State: empty. To use an existing state, pass --state, or --namespace and --suffix.");
            return Ok(State::default());
        }
    };
    printer.note(&format!("State: {origin} (serial {})", state.serial));
    Ok(state)
}

/// Prints the plan and its diagnostics, and returns the exit status.
fn report(
    outcome: PlanOutcome,
    preview: Preview,
    root: &Path,
    args: &PlanArgs,
    printer: &Printer,
) -> ExitCode {
    let PlanOutcome {
        mut plan,
        schemas,
        sources,
        diags,
        redact,
    } = outcome;

    let wants_apply = plan.as_ref().is_some_and(|(plan, _)| plan.wants_apply());
    if let Some((plan, _)) = &mut plan {
        preview.mask(plan, redact.clone());
        if printer.is_json() {
            for message in messages::from_plan(plan) {
                printer.message(message);
            }
        } else {
            plan_text::print(plan, root, &schemas, printer);
        }
        if args.steps {
            printer.result(&plan_text::steps(plan));
        }
    }

    let redact: Redactor = Arc::new(move |text| preview.redact(&redact(text)));
    let diags = redact_diags(diags, &redact);
    printer.diags(&diags, &sources);
    if plan.is_none() || diags.has_errors() {
        return ExitCode::FAILURE;
    }

    printer.note("\nThis is a local preview. The operator creates its own plan and digest for approval.");
    printer.note("PlanPolicies were not evaluated, and their checks were not run.");
    if args.detailed_exitcode && wants_apply {
        status::has_differences()
    } else {
        ExitCode::SUCCESS
    }
}
