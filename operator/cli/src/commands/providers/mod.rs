//! `ashlar providers`: lists the providers that each module and the state require.
//!
//! Behavior reference: Terraform `internal/command/providers.go`.

mod lock;
mod mirror;
mod unpack;

use std::{collections::BTreeSet, path::Path};

use ashlar_addr::Module;
use ashlar_config::{Tree, VersionCheck, unmet_version_constraints};
use ashlar_diag::Sources;
use ashlar_runner::{DirectoryResolver, load_module_with};

use crate::{
    args::{DownloadArgs, LanguageArgs, ProvidersArgs, ProvidersCommand, VariableArgs},
    local::{inputs, packages::ModuleDownloads, workdir, workspace},
    ui::Printer,
};

/// Loads the root module and all of its descendants.
fn load(
    dir: &Path,
    values: &VariableArgs,
    download: &DownloadArgs,
    language: &LanguageArgs,
    version_check: VersionCheck,
    sources: &mut Sources,
    printer: &Printer,
) -> anyhow::Result<Tree> {
    let dialect = language.dialect;
    let (variables, _) = inputs::collect_variables(dir, values, sources)?;
    let downloads = ModuleDownloads::open(dir, download, printer)?;
    let mut resolver = DirectoryResolver {
        root: dir.to_owned(),
        dialect,
        confines: None,
        packages: Some(downloads.packages.clone()),
    };

    let files = inputs::require_config(dir, dialect)?;
    let (tree, _, diags) =
        load_module_with(&files, dialect, version_check, &variables, &mut resolver, sources);
    downloads.save(!diags.has_errors())?;
    if diags.has_errors() {
        return Err(printer.report(&diags, sources));
    }

    // Print only the warnings about unmet version constraints. A plan reports the others.
    let unmet = tree
        .members
        .values()
        .flat_map(|member| unmet_version_constraints(&member.module));
    let spans: Vec<_> = unmet.map(|(_, span)| Some(*span)).collect();
    let warnings = diags.into_iter().filter(|diag| spans.contains(&diag.subject));
    printer.diags(&warnings.collect(), sources);
    Ok(tree)
}

pub(crate) async fn run(args: &ProvidersArgs, printer: &Printer) -> anyhow::Result<()> {
    match &args.command {
        Some(ProvidersCommand::Lock(args)) => return lock::run(args, printer).await,
        Some(ProvidersCommand::Mirror(args)) => return mirror::run(args, printer).await,
        Some(ProvidersCommand::Unpack(args)) => return unpack::run(args, printer).await,
        None => {}
    }

    let dir = workdir::absolute(&args.root.dir)?;
    let mut sources = Sources::new();
    let tree = load(
        &dir,
        &args.values,
        &args.download,
        &args.language,
        args.version.check(),
        &mut sources,
        printer,
    )?;
    let mut out = "\nProviders required by configuration:\n.\n".to_owned();
    write_module(&tree, &Module::root(), "", &mut out);

    let (_, recovered) = workspace::read_state(&dir, args.root.backend_args, printer).await?;
    let resources = recovered.state.resources.values();
    let used: BTreeSet<_> = resources
        .map(|resource| resource.provider.provider.to_string())
        .collect();
    if !used.is_empty() {
        out.push_str("\nProviders required by state:\n\n");
        for provider in used {
            out.push_str(&format!("    provider[{provider}]\n\n"));
        }
    }
    printer.result(&out);
    Ok(())
}

/// Appends a module's providers to the tree in `out`, followed by its child modules.
fn write_module(tree: &Tree, path: &Module, indent: &str, out: &mut String) {
    let Some(member) = tree.members.get(path) else {
        return;
    };
    let providers: Vec<String> = member
        .module
        .requirements()
        .into_iter()
        .map(|(provider, constraints)| {
            let constraints = constraints.to_string();
            let gap = if constraints.is_empty() { "" } else { " " };
            format!("provider[{provider}]{gap}{constraints}")
        })
        .collect();

    let calls: Vec<_> = member.module.calls.keys().collect();
    let count = providers.len() + calls.len();
    // The prefix of an entry, and the indentation of its children.
    let prefixes = |index: usize| {
        if index + 1 == count {
            ("└── ", "    ")
        } else {
            ("├── ", "│   ")
        }
    };

    for (index, provider) in providers.iter().enumerate() {
        let (tee, _) = prefixes(index);
        out.push_str(&format!("{indent}{tee}{provider}\n"));
    }
    for (index, name) in calls.into_iter().enumerate() {
        let (tee, inner) = prefixes(providers.len() + index);
        out.push_str(&format!("{indent}{tee}module.{name}\n"));
        write_module(tree, &path.child(name.clone()), &format!("{indent}{inner}"), out);
    }
}
