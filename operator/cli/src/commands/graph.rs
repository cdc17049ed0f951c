//! `ashlar graph`: prints the dependency graph. The graph is built in stages, called *passes*, and `--after` prints it
//! as it is after one of them.

use anyhow::bail;
use ashlar_config::read_root;
use ashlar_diag::Sources;
use ashlar_plan::graph::PASSES;
use ashlar_runner::{EvaluateRequest, evaluate_state_with};

use crate::{
    args::{BackendArgs, GraphArgs, VariableArgs},
    local::{inputs, packages::ModuleDownloads, workdir::Workdir, workspace},
    ui::{AlreadyReported, Printer, graph_text},
};

/// Prints the graph. This starts the providers, because their schemas are needed to find the references in resource blocks.
pub(crate) async fn run(args: &GraphArgs, printer: &Printer) -> anyhow::Result<()> {
    if let Some(after) = &args.after
        && !PASSES.iter().any(|(name, _)| name == after)
    {
        let names: Vec<&str> = PASSES.iter().map(|(name, _)| *name).collect();
        bail!(
            "Unknown pass {after:?} for --after. The passes are, in order: {}.",
            names.join(", ")
        );
    }

    let workdir = Workdir::open(&args.root, printer)?;
    let dir = &workdir.path;
    let mut sources = Sources::new();
    // Printing a graph is harmless even if the real state is remote.
    let backend_args = BackendArgs { ignore_backend: true };
    let (workspace, recovered) = workspace::read_state(dir, backend_args, printer).await?;
    let downloads = ModuleDownloads::open(dir, &args.download, printer)?;
    let files = inputs::require_config(dir, args.language.dialect)?;

    // Only const variables affect the graph, because they can select modules and providers.
    let (mut root, _) = read_root(&files, args.language.dialect, &mut Sources::new());
    root.variables.retain(|_, variable| variable.constant);
    let (mut constants, diags) = if root.variables.is_empty() {
        Default::default()
    } else {
        inputs::collect_variables(dir, &VariableArgs::default(), &mut sources)?
    };
    printer.check(&diags, &sources)?;
    constants.retain(|name, _| root.variables.contains_key(name));

    let request = EvaluateRequest {
        files,
        inputs: constants,
        env: Vec::new(),
        state: recovered.state,
        folder: dir.clone(),
        workspace,
        dialect: args.language.dialect,
        packages: Some(downloads.packages.clone()),
    };
    let (evaluation, diags) =
        evaluate_state_with(&workdir.settings, request, args.version.check(), &mut sources).await;
    downloads.save(evaluation.is_some())?;
    printer.diags(&diags, &sources);

    let evaluation = evaluation.ok_or(AlreadyReported)?;
    let graph = evaluation.graph(args.after.as_deref());
    evaluation.close().await;
    printer.result(&graph_text::write(&graph, args.format));
    Ok(())
}
