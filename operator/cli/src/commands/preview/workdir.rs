//! Fills a preview's temporary working directory. Providers can write files while planning, so they get a copy.

use std::{
    collections::BTreeMap,
    fs,
    path::{Component, Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context, ensure};
use ashlar_api::FileText;
use ashlar_runner::{Omission, SourceView};

use crate::ui::Printer;

/// Local tool data that is not part of a source.
const EXCLUDED: [&str; 3] = [".git", ".terraform", ".ashlar"];

/// Writes an inline or ConfigMap source. The controller has checked that its paths stay inside `workdir`.
pub(super) fn write(files: &BTreeMap<String, Arc<[u8]>>, workdir: &Path) -> anyhow::Result<()> {
    for (name, content) in files {
        let path = workdir.join(name);
        fs::create_dir_all(path.parent().unwrap_or(workdir))
            .and_then(|()| fs::write(&path, content))
            .with_context(|| format!("Failed to write source file {name:?}"))?;
    }
    Ok(())
}

/// Writes `spec.source.extraFiles` into the copy of the root module. An existing file is removed first: it may be a
/// symbolic link, and writing through the link would change its target.
pub(super) fn add_extra_files(files: &BTreeMap<String, FileText>, root: &Path) -> anyhow::Result<()> {
    for (name, text) in files {
        let mut parts = Path::new(name).components();
        ensure!(
            parts.all(|part| matches!(part, Component::Normal(_))),
            "spec.source.extraFiles has {name:?}, which is not a path below the root module. Use another path."
        );
        ensure!(
            !Path::new(name).starts_with(".terraform"),
            "spec.source.extraFiles has {name:?}, but .terraform is reserved for downloaded modules. Use another path."
        );

        let path = root.join(name);
        if path.is_file() {
            fs::remove_file(path).with_context(|| format!("Failed to replace source file {name:?}"))?;
        }
        write(&[(name.clone(), text.0.as_bytes().into())].into(), root)?;
    }
    Ok(())
}

/// Copies a directory tree into `workdir`, which must be canonical. Symbolic links are redirected into the copy.
///
/// The result lists the files, directories and submodules that are missing from the copy.
pub(super) fn copy(source: &Path, workdir: &Path, printer: &Printer) -> anyhow::Result<SourceView> {
    let mut view = SourceView::default();
    view.add_path(".");
    let context = |path: &Path| format!("Failed to copy the source from {}", path.display());
    let source = source.canonicalize().with_context(|| context(source))?;

    let mut pending = vec![source.clone()];
    while let Some(directory) = pending.pop() {
        for entry in fs::read_dir(&directory).with_context(|| context(&directory))? {
            let entry = entry.with_context(|| context(&directory))?;
            let path = entry.path();
            if path == workdir || EXCLUDED.iter().any(|name| entry.file_name() == *name) {
                continue;
            }

            let destination = workdir.join(path.strip_prefix(&source)?);
            let kind = entry.file_type().with_context(|| context(&path))?;
            if kind.is_dir() {
                fs::create_dir(destination).with_context(|| context(&path))?;
                pending.push(path);
            } else if kind.is_file() {
                fs::copy(&path, destination).with_context(|| context(&path))?;
            } else if kind.is_symlink()
                && let Ok(target) = path.canonicalize()
                && let Ok(target) = target.strip_prefix(&source)
            {
                std::os::unix::fs::symlink(workdir.join(target), destination)
                    .with_context(|| context(&path))?;
            } else {
                printer.note(&format!(
                    "Warning: skipped {path:?}, which does not resolve to a file or directory inside the \
                     source."
                ));
                if path.exists() {
                    view.omit(&path.strip_prefix(&source)?.to_string_lossy(), Omission::Entry);
                }
            }
        }
    }

    for path in ashlar_sources::omitted_entries(workdir).with_context(|| context(&source))? {
        view.omit(&path, Omission::Entry);
    }
    for path in ashlar_sources::missing_submodules(workdir).with_context(|| context(&source))? {
        view.omit(&path, Omission::Submodule);
    }
    Ok(view)
}

/// Resolves `spec.source.path` to the root module's directory.
pub(super) fn root_module(workdir: &Path, path: Option<&str>) -> anyhow::Result<PathBuf> {
    let Some(path) = path else {
        return Ok(workdir.to_owned());
    };
    let is_inside = Path::new(path)
        .components()
        .all(|part| matches!(part, Component::Normal(_) | Component::CurDir));
    ensure!(
        is_inside,
        "spec.source.path {path:?} must be a relative path without \"..\"."
    );

    let root = workdir.join(path).canonicalize().ok();
    root.filter(|root| root.is_dir()).with_context(|| {
        format!(
            "spec.source.path {path:?} is not a directory in the source. The path is relative to the root \
             of the repository, artifact or --source-dir."
        )
    })
}
