//! Reads `spec.variableFiles` from a source on disk, and finds the variable files that a spec could list.
//!
//! In this file, `top` is the source's top directory on disk, and `root` is the path of the root module within it.

use std::{
    collections::{BTreeSet, VecDeque},
    fs,
    path::Path,
};

use ashlar_config::Files;
use ashlar_controller_model::sources::{
    bundle::text_file,
    listed_files::{is_optional_variable_file, missing_variable_file, variable_file_path},
    path::{prefix, source_path},
};
use ashlar_diag::{DiagKind, Diags};

use super::error::{FetchError, MAX_BUNDLE_BYTES};

const MAX_SEARCHED_DIRECTORIES: usize = 5000;
const MAX_SUGGESTIONS: usize = 8;

/// Reads the variable files `names`, whose paths are relative to the root module.
pub fn read(top: &Path, root: &str, names: &[String]) -> Result<Files, FetchError> {
    let mut files = Files::new();
    let mut total_bytes = 0;
    for name in names {
        let path = variable_file_path(root, name)?;
        let unreadable = |error| FetchError::Unreadable(path.clone(), error);
        let top = top.canonicalize().map_err(unreadable)?;
        let location = top.join(&path).canonicalize().ok();
        let location = location
            .filter(|location| location.starts_with(&top) && location.is_file())
            .ok_or_else(|| missing_variable_file(name, &path))?;

        total_bytes += location.metadata().map_err(unreadable)?.len();
        if total_bytes > MAX_BUNDLE_BYTES {
            return Err(FetchError::TooLarge(path));
        }
        files.push(text_file(name, &fs::read(location).map_err(unreadable)?));
    }
    Ok(files)
}

/// Searches the source in `top` for variable files. The result is only advice, so unreadable directories are skipped.
pub fn find(top: &Path, root: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let mut visited = BTreeSet::new();
    let mut pending = VecDeque::from([root.to_owned(), ".".to_owned()]);
    while let Some(directory) = pending.pop_front() {
        if visited.len() >= MAX_SEARCHED_DIRECTORIES || !visited.insert(directory.clone()) {
            continue;
        }
        for entry in fs::read_dir(top.join(&directory)).into_iter().flatten().flatten() {
            let path = format!("{}{}", prefix(&directory), entry.file_name().to_string_lossy());
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                pending.push_back(path);
            } else if is_optional_variable_file(&path) {
                found.insert(path);
            }
        }
    }
    found
}

/// Appends a list of unused variable files to the first error about a missing variable.
///
/// `paths` returns the candidates, and `listed` is `spec.variableFiles`. The files nearest to the root module come
/// first.
pub fn suggest(diags: &mut Diags, root: &str, listed: &[String], paths: impl FnOnce() -> BTreeSet<String>) {
    let Some(diag) = diags
        .since(0)
        .find(|diag| diag.kind() == Some(DiagKind::MissingVariable))
    else {
        return;
    };

    let listed: BTreeSet<_> = listed.iter().filter_map(|name| source_path(root, name)).collect();
    let paths = paths();
    let unused = paths
        .difference(&listed)
        .filter(|path| is_optional_variable_file(path));
    let mut unused: Vec<_> = unused
        .map(|path| format!("{:?}", from_root(root, path)))
        .collect();
    if unused.is_empty() {
        return;
    }

    unused.sort_by_key(|name| name.matches("../").count());
    if unused.len() > MAX_SUGGESTIONS {
        let omitted = unused.split_off(MAX_SUGGESTIONS).len();
        unused.push(format!("and {omitted} more"));
    }
    diag.detail = format!(
        "{} The source has unused variable files, which you can list in spec.variableFiles: {}.",
        diag.detail,
        unused.join(", ")
    );
}

/// Makes a path of the source relative to the root module.
fn from_root(root: &str, path: &str) -> String {
    let root: Vec<_> = root.split('/').filter(|name| *name != ".").collect();
    let names: Vec<_> = path.split('/').collect();
    let common = root
        .iter()
        .zip(&names)
        .take_while(|(one, other)| one == other)
        .count();
    format!(
        "{}{}",
        "../".repeat(root.len() - common),
        names[common..].join("/")
    )
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Diag;

    use super::*;

    #[test]
    fn unused_files_are_suggested_nearest_first() {
        let paths = [
            "envs/a.tfvars",
            "s/app/b.tfvars",
            "s/app/c.tfvars",
            "s/app/main.tf",
        ];
        let mut diags = Diags::from(Diag::error(DiagKind::MissingVariable, ""));
        suggest(&mut diags, "s/app", &["c.tfvars".to_owned()], || {
            paths.map(str::to_owned).into()
        });
        let detail = &diags.iter().next().unwrap().detail;
        assert!(
            detail.ends_with(r#": "b.tfvars", "../../envs/a.tfvars"."#),
            "{detail}"
        );
    }

    #[test]
    fn a_link_out_of_the_source_is_not_read() {
        let (top, outside) = (
            tempfile::tempdir().unwrap(),
            tempfile::NamedTempFile::new().unwrap(),
        );
        std::os::unix::fs::symlink(outside.path(), top.path().join("a.tfvars")).unwrap();
        let error = read(top.path(), ".", &["a.tfvars".to_owned()]).unwrap_err();
        assert!(error.to_string().contains("has no file"), "{error}");
    }
}
